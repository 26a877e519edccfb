package contactcopy

import (
	"cmp"
	_ "embed" // for the page
	"fmt"
	"html/template"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/query/invoice"
	"cadastre/registry"
)

//go:embed page.html
var page string

// Section is a part of the copy as people read it: a table, or the sentence Empty if the table has
// no rows.
type Section struct {
	Title, Empty string
	Columns      []string
	Rows         [][]string
}

// WriteHTML writes the copy as a page that prints well and needs no other file.
func (c *Copy) WriteHTML(w io.Writer) error {
	t, err := template.New("copy").Parse(page)
	if err != nil {
		return fmt.Errorf("parse the page: %w", err)
	}
	return t.Execute(w, c)
}

// Summary says in a sentence what the copy is.
func (c *Copy) Summary() string {
	return fmt.Sprintf("This is what %s held on %s about the contact %s. All times are UTC.", cmp.Or(c.Registry, "the registry"), minute(c.MadeAt), c.Contact)
}

// Sections returns all of the copy as tables.
func (c *Copy) Sections() []Section {
	return []Section{
		c.present(), c.changes(),
		section("Domain names and other uses", "Nothing names or named this contact.", []string{"Name", "Kind", "Role", "Until"}, c.Uses,
			func(u Use) []string {
				return []string{u.Name, u.Kind, roleWords.Replace(strings.Join(u.Roles, ", ")), minute(u.Until)}
			}),
		section("Copies made at transfers, and their originals", "There are none.", []string{"Contact", "Number in the register"}, c.Related,
			func(r Related) []string { return []string{r.Contact, r.ROID} }),
		section("Other records that mention you", "There are none.", []string{"Time", "Kind", "About", "By", "Text"}, c.Mentions,
			func(m Mention) []string {
				return []string{minute(m.At), words(m.Kind), m.Subject, m.By, strings.Join(m.Texts, "\n")}
			}),
		section("Mail from the registry", "None is on record.", []string{"Time", "Notice", "About", "State", "Problem"}, c.Mail,
			func(m Mail) []string { return []string{minute(m.At), words(m.Kind), m.Subject, m.State, m.Problem} }),
		section("Requests on the site for registrants", "None is on record.", []string{"Time", "Reference", "Kind", "Name", "State", "Data"}, c.SiteRequests, SiteRequest.cells),
		section("Payment requests, payments and invoices", "None is on record.",
			[]string{"Day", "Reference", "For", "State", "Payments", "Invoices"}, c.Payments, paymentCells),
		section("Requests for your data", "None is on record.", []string{"Received", "From", "About", "Purpose", "State"}, c.Requests,
			func(r Request) []string { return []string{minute(r.At), r.Requester, r.Subject, r.Purpose, r.State} }),
		section("Who was shown your data", "Nobody is on record.", []string{"Time", "Who", "About", "How", "Purpose"}, c.Looks,
			func(l Look) []string { return []string{minute(l.At), l.Who, l.Subject, viaText(l.Via), l.Purpose} }),
		section("Deposits, backups and long lists that staff took", "None is on record.", []string{"Who", "What", "How many", "First", "Last"}, c.Transfers,
			func(b BulkLook) []string {
				return []string{b.Who, b.what(), fmt.Sprint(b.Count), minute(b.First), minute(b.Last)}
			}),
	}
}

func paymentCells(r invoice.PaymentRequest) []string {
	var items, payments, invoices []string
	for _, i := range r.Items {
		items = append(items, fmt.Sprintf("%s %s: %s %s (%s)", i.Operation, i.Name, i.Price, r.Currency, i.State))
	}
	for _, p := range r.Payments {
		payments = append(payments, strings.TrimSpace(fmt.Sprintf("%s: %s %s %s", p.Day, p.Amount, r.Currency, p.Reference)))
	}
	for _, i := range r.Invoices {
		invoices = append(invoices, fmt.Sprintf("%s: %s %s, %s %s", i.IssuedOn, words(i.Type), i.Number, i.Total, i.Currency))
	}
	return []string{
		r.CreatedOn, r.Reference, strings.Join(items, "\n"),
		fmt.Sprintf("%s\ndue: %s\nbalance: %s", r.State, r.Due, r.Balance),
		strings.Join(payments, "\n"), strings.Join(invoices, "\n"),
	}
}

func section[T any](title, empty string, columns []string, items []T, cells func(T) []string) Section {
	s := Section{Title: title, Empty: empty, Columns: columns}
	for _, item := range items {
		s.Rows = append(s.Rows, cells(item))
	}
	return s
}

func (c *Copy) present() Section {
	var data []Fact
	if len(c.Versions) > 0 {
		data = c.Versions[len(c.Versions)-1].Data
	}
	return section("Your data now", "The contact is deleted.", []string{"Field", "Value"}, data, func(f Fact) []string {
		return []string{label(f.Name), c.readable(f)}
	})
}

// changes returns the section that shows, for each version, the values that it added, changed or
// removed.
func (c *Copy) changes() Section {
	var before []Fact
	return section("Changes", "There are none.", []string{"Time", "Action", "By", "New values"}, c.Versions, func(v Version) []string {
		var lines []string
		for _, f := range v.Data {
			if !slices.Contains(before, f) {
				lines = append(lines, label(f.Name)+": "+c.readable(f))
			}
		}
		for _, f := range before {
			if !v.Deleted && !slices.ContainsFunc(v.Data, func(other Fact) bool { return other.Name == f.Name }) {
				lines = append(lines, label(f.Name)+": removed")
			}
		}
		before = v.Data
		return []string{minute(v.At), actionText(v.Action), cmp.Or(c.Registrars[v.By], v.By), strings.Join(lines, "\n")}
	})
}

// label names a fact for somebody who does not know EPP.
func label(name string) string {
	if known, found := map[string]string{
		"sponsor": "registrar", "creator": "created by", "updater": "changed by", "updated_at": "changed at", "voice": "telephone", "email": "e-mail",
		"auth_info_set": "transfer code set", "identity": "identity number", "disclosed": "public by consent", "not_disclosed": "never public",
		"auth_info_expires_at": "transfer code valid until", "statuses": "locks", "is_copy": "copy made at a transfer",
	}[name]; found {
		return known
	}
	return strings.NewReplacer("check_", "check of ", "_int", "", "_loc", " (local script)", "_", " ").Replace(name)
}

var (
	roleWords = strings.NewReplacer("admin", "administrative contact", "tech", "technical contact", "billing", "billing contact")
	instant   = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ`)
)

// readable writes the registrars, times and truth values of a fact as people do. The person's own
// texts stay as they are.
func (c *Copy) readable(f Fact) string {
	switch {
	case f.Name == "sponsor" || f.Name == "creator" || f.Name == "updater":
		return cmp.Or(c.Registrars[f.Value], f.Value)
	case f.Name == "auth_info_set" || strings.HasPrefix(f.Name, "is_") || strings.HasPrefix(f.Name, "has_"):
		return strings.NewReplacer("true", "yes", "false", "no").Replace(f.Value)
	case strings.HasSuffix(f.Name, "_at") || strings.HasPrefix(f.Name, "check_") || f.Name == "verified" || f.Name == "accepted_terms":
		return instant.ReplaceAllStringFunc(f.Value, func(text string) string {
			at, _ := time.Parse(time.RFC3339, text) // the zero time gives no text
			return cmp.Or(minute(at), text)
		})
	default:
		return f.Value
	}
}

// actionText names the command behind a version.
func actionText(verb string) string {
	if verb == "tick" {
		return "Changed automatically"
	}
	return cmp.Or(fsm.Rules().Describe(verb).Title, words(verb))
}

func words(code string) string { return strings.ReplaceAll(code, "_", " ") }

func (b *BulkLook) what() string {
	if b.Via == string(registry.ViaText) {
		return "notes and reasons, which need not have been about you"
	}
	return b.Via
}

func viaText(via string) string {
	if text, found := map[string]string{
		"rdap": "Authorised query", "console": "Staff read the data", "status": "Staff read the data", "history": "Staff read the history",
		"search": "Staff searched by name", "export": "Staff made a copy like this one", "request": "Answer to a request",
		"text": "Staff read a note or a reason",
	}[via]; found {
		return text
	}
	return via
}

func minute(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format("2 Jan 2006, 15:04")
}
