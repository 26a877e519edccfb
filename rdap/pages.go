package rdap

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"net/http"
	"strings"
	"time"

	"cadastre/internal/webstyle"
	"cadastre/query/disclose"
	"cadastre/registry/policy"
	"cadastre/store"
)

// pageHTML is the one page, and styleCSS how it looks. There are no scripts.
//
//go:embed page.html
var pageHTML string

// styleCSS is served beside it.
//
//go:embed style.css
var styleCSS []byte

const sansFont, monoFont = "plex-sans.woff2", "plex-mono.woff2"

// maxAskedOctets bounds what is taken from the form.
const maxAskedOctets = 1024

// pages makes the web look-up.
type pages struct {
	template *template.Template
	// files are the style sheet and its fonts, by name.
	files map[string][]byte
}

func newPages() (*pages, error) {
	t, err := template.New("page").Parse(pageHTML)
	if err != nil {
		return nil, fmt.Errorf("read the page of the web look-up: %w", err)
	}
	files := map[string][]byte{}
	for name, source := range map[string]string{"style.css": "tokens.css", sansFont: sansFont, monoFont: monoFont} {
		if files[name], err = webstyle.Files.ReadFile(source); err != nil {
			return nil, fmt.Errorf("read the style of the web look-up: %w", err)
		}
	}
	files["style.css"] = append(files["style.css"], styleCSS...)
	return &pages{template: t, files: files}, nil
}

// handler returns what answers the path, nil for none.
func (p *pages) handler(s *Server, path []string) http.HandlerFunc {
	if len(path) != 1 {
		return nil
	}
	if content, isFile := p.files[path[0]]; isFile {
		kind := "font/woff2"
		if path[0] == "style.css" {
			kind = "text/css; charset=utf-8"
		}
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", kind)
			w.Header().Set("Cache-Control", "max-age=3600")
			_, _ = w.Write(content) // the client may be gone
		}
	}
	return func(w http.ResponseWriter, r *http.Request) { p.show(s, w, r, path[0]) }
}

// page is what the template shows.
type page struct {
	// Root is where the service is on its host, with a slash at both ends.
	Root                     string
	Title, Asked, ExampleTLD string
	DataTime, Age            string
	Problem                  problem
	// TermsURI is the page with the terms of the domain's TLD, "" for the usual ones.
	TermsURI string
	Terms    bool
	Domain   *pageDomain
}

type pageDomain struct {
	Unicode, ASCII, ROID                   string
	Created, Expires, Updated, Transferred string
	// RestorableUntil and FreeAt are of a deleted name.
	RestorableUntil, FreeAt string
	// Address is the name in a web address that was asked for, which belongs to the domain; "" for none.
	Address     string
	Security    string
	Statuses    []pageStatus
	NameServers []string
	Registrar   *disclose.Registrar
	Reseller    string // "" for none
	Contacts    []pageContact
}

// problem is why there is nothing to show, with the name to look up instead between what is before and after it, "" for none.
type problem struct{ Text, Name, After string }

type pageStatus struct{ Name, Meaning string }

type pageContact struct {
	Title  string
	Fields []pageField
	// Withheld says what is not shown, "" for nothing.
	Withheld string
}

type pageField struct{ Name, Value, Link string }

func (p *pages) show(s *Server, w http.ResponseWriter, r *http.Request, path string) {
	v := &page{Title: "Registration data", ExampleTLD: "example", Terms: path == "terms"}
	status := http.StatusOK
	err := s.cfg.Viewer.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			v.ExampleTLD = string(tld.Name)
			break
		}
		fresh := disclose.FreshnessOf(tx, s.cfg.Now())
		if v.DataTime = pageTime(fresh.At); fresh.Age > 0 {
			v.Age = fresh.Age.String()
		}
		if name := r.URL.Query().Get("name"); path == "lookup" {
			if status = v.lookUp(tx, name); strings.TrimSpace(name) != "" {
				s.counters.webLookups.Add(1)
			}
		}
		return nil
	})
	if err != nil {
		s.cfg.Logger.Error("page failed", "error", err)
		status, v.Problem = http.StatusInternalServerError, problem{Text: "The service has a fault; try again later."}
	}
	p.write(s, w, r, status, v)
}

// refuse shows a page that says why there is no other.
func (p *pages) refuse(s *Server, w http.ResponseWriter, r *http.Request, status int, why string) {
	p.write(s, w, r, status, &page{Title: "Registration data", ExampleTLD: "example", Problem: problem{Text: why}})
}

func (p *pages) write(s *Server, w http.ResponseWriter, r *http.Request, status int, v *page) {
	v.Root = s.root
	var out bytes.Buffer
	if err := p.template.Execute(&out, v); err != nil {
		s.cfg.Logger.Error("page failed", "error", err)
		status = http.StatusInternalServerError
	}
	head := w.Header()
	head.Set("Content-Type", "text/html; charset=utf-8")
	head.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; font-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
	head.Set("X-Content-Type-Options", "nosniff")
	head.Set("Referrer-Policy", "no-referrer")
	head.Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		_, _ = w.Write(out.Bytes()) // the client may be gone
	}
}

func pageDomainOf(d *disclose.Domain) *pageDomain {
	p := &pageDomain{
		Unicode: d.Unicode, ASCII: string(d.Name), ROID: string(d.ROID), Created: pageTime(d.CreatedAt), Expires: pageTime(d.ExpiresAt),
		Updated: pageTime(d.UpdatedAt), Transferred: pageTime(d.TransferredAt), Registrar: d.Sponsor,
		Security: "not signed", RestorableUntil: pageTime(d.RestorableUntil), FreeAt: pageTime(d.FreeAt),
	}
	if len(d.Signers) > 0 {
		p.Security = fmt.Sprintf("signed, with %d DS records", len(d.Signers))
		if len(d.Signers) == 1 {
			p.Security = "signed, with one DS record"
		}
	}
	for _, status := range d.Statuses {
		p.Statuses = append(p.Statuses, pageStatus{Name: rdapStatus(status), Meaning: statusMeaning(status)})
	}
	for _, server := range d.NameServers {
		name := server.Unicode
		if name != string(server.Name) {
			name += " (" + string(server.Name) + ")"
		}
		p.NameServers = append(p.NameServers, name)
	}
	for _, org := range d.Orgs {
		if org.Role == disclose.RoleReseller {
			p.Reseller = org.Name
		}
	}
	for _, c := range d.Contacts {
		p.Contacts = append(p.Contacts, pageContactOf(c))
	}
	return p
}

func pageContactOf(c *disclose.Contact) pageContact {
	out := pageContact{Title: map[disclose.Role]string{
		disclose.RoleRegistrant: "Registrant", disclose.RoleTechnical: "Technical contact", disclose.RoleAdministrative: "Administrative contact", disclose.RoleBilling: "Billing contact",
	}[c.Role]}
	var withheld []string
	add := func(field, name, value string) {
		if field != "" && c.Withholds(field) {
			withheld = append(withheld, strings.ToLower(name))
		} else if value != "" {
			out.Fields = append(out.Fields, pageField{Name: name, Value: value})
		}
	}
	add(policy.FieldName, "Name", c.Postal.Name)
	add(policy.FieldOrg, "Organisation", c.Postal.Organization)
	add(policy.FieldStreet, "Street", strings.Join(c.Postal.Street, ", "))
	add(policy.FieldCity, "City", c.Postal.City)
	add("", "State or province", c.Postal.StateProvince)
	add(policy.FieldPostalCode, "Postal code", c.Postal.PostalCode)
	add("", "Country", c.Postal.CountryCode)
	add(policy.FieldPhone, "Phone", c.Voice.Number)
	add(policy.FieldEmail, "E-mail address", c.Email)
	if c.Email == "" && c.ContactURI != "" {
		out.Fields = append(out.Fields, pageField{Name: "Reached by", Value: strings.TrimPrefix(c.ContactURI, "mailto:"), Link: c.ContactURI})
	}
	switch n := len(withheld); n {
	case 0:
	case 1:
		out.Withheld = "The " + withheld[0] + " is withheld for privacy."
	default:
		out.Withheld = "The " + strings.Join(withheld[:n-1], ", ") + " and " + withheld[n-1] + " are withheld for privacy."
	}
	return out
}

func pageTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2 January 2006, 15:04:05 UTC")
}

// statusMeaning explains a status to people.
func statusMeaning(epp string) string {
	switch epp {
	case "ok":
		return "Registered, with nothing pending and nothing locked."
	case "inactive":
		return "Registered without name servers, so that it does not work on the internet."
	case "clientHold", "serverHold":
		return "Taken out of the DNS on purpose: the name does not work at present."
	case "clientTransferProhibited", "serverTransferProhibited":
		return "Locked against a move to another registrar; usual, and a protection."
	case "clientUpdateProhibited", "serverUpdateProhibited":
		return "Locked against changes."
	case "clientDeleteProhibited", "serverDeleteProhibited":
		return "Locked against deletion."
	case "clientRenewProhibited", "serverRenewProhibited":
		return "Not to be renewed, often because of a dispute or a pending deletion."
	case "pendingCreate":
		return "Applied for; the registration waits for a decision."
	case "pendingDelete":
		return "Deleted; it becomes free for others when the deletion is complete."
	case "pendingTransfer":
		return "On its way to another registrar."
	case "pendingUpdate", "pendingRenew":
		return "A change waits for a decision."
	case "pendingRestore":
		return "Being brought back after a deletion."
	case "redemptionPeriod":
		return "Deleted a short time ago; until this period ends the registrar can bring it back."
	case "addPeriod":
		return "Registered a few days ago."
	case "autoRenewPeriod":
		return "Renewed automatically a short time ago."
	case "renewPeriod":
		return "Renewed a short time ago."
	case "transferPeriod":
		return "Moved to its registrar a short time ago."
	default:
		return "See the list of status codes."
	}
}
