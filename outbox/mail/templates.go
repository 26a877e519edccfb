package mail

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"text/template"
	"time"

	"cadastre/internal/smallfile"
	"cadastre/query/namestate"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/idn"
)

//go:embed templates
var builtIn embed.FS

// Templates that belong to no notice. The footer ends every mail.
const (
	kindTest     = "test"
	kindFindings = "findings"
	footer       = "footer"
)

// fallbackLanguage has every template.
const fallbackLanguage = "en"

// letter is the data that a template is executed with. Operators' templates rely on its fields and
// on those of Item.
type letter struct {
	Registry, Recipient, Console, Node string
	Items                              []Item
	// MayRepeat says that a restore may have lost the record of an earlier mail about the same
	// matter.
	MayRepeat bool
	// locale is the recipient's locale. It may lack a catalogue.
	locale texts.Locale
}

// Item is one thing that a mail tells of. docs/reference/mail-templates.md says what its fields mean for each kind.
type Item struct {
	Name, Registrar, Text  string
	Amount, Limit, Urgency string
	Reference, State       string
	Date, Until            time.Time
	// IsOver says that Date has passed: the name is on hold or deleted, or the finding has ended.
	IsOver bool
	Lines  []string
	Count  uint64
	Link   string
	// IsRenewable says that a plain renewal brings a deleted name back.
	IsRenewable bool
	// IsReminder says that a finding was mailed before, and still holds.
	IsReminder bool
	// EndsCode and RejectsTransfer say that a change on the site ended the transfer code or
	// rejected a transfer. They are not among the Lines, because a template of an earlier release
	// takes a line that it does not know for a deletion.
	EndsCode, RejectsTransfer bool
	// IsOwn says that a change on the site was made with the recipient's own login, and IsLeaving that a
	// transfer of the name is still pending.
	IsOwn, IsLeaving bool
	Changes          []Change
	// OtherNames are the further names that the same change of a contact concerns. Their own items have IsRepeat.
	OtherNames []string
	IsRepeat   bool
	// IsTaken says that an application has lapsed and its name is registered.
	IsTaken bool
	// RegistrarURL and RegistrarEmail are what the name's registrar publishes. Each may be empty.
	RegistrarURL, RegistrarEmail string

	// IsDirect is set for a name of the house registrar, whose holder pays the registry itself.
	IsDirect bool
	Payment  Payment
	// Status is the state of the name in the words of the site. It is made from states.
	Status string
	states []namestate.State
	// zone is the time zone for the recipient's dates, or nil for UTC.
	zone *time.Location

	// address and language, if set, take the place of the recipient's.
	address, language string
	// tldLanguage is for a recipient who has no language.
	tldLanguage string
	// wantsLink asks for a link that verifies the recipient's address.
	wantsLink bool
	// linkWithoutSecret, if set, becomes Link, with a new secret at its end.
	linkWithoutSecret string
	// fault is why the mail cannot be written.
	fault error
	// withheld, if set, is the code with which the notice fails, because its recipient must not see it.
	withheld uint32
	// makeLink, if set, returns Link, and the hash that the notice is to keep of it.
	makeLink func() (link string, hash []byte)
	// mayRepeat sets letter.MayRepeat.
	mayRepeat bool
	// attach, if set, makes the attachments. It is called outside of any view of the state.
	attach func() ([]Attachment, error)
}

// templates holds the parsed templates by language and kind.
type templates map[string]map[string]*template.Template

// BuiltInTemplates returns the files LANGUAGE/KIND.txt that the program has.
func BuiltInTemplates() fs.FS {
	files, _ := fs.Sub(builtIn, "templates") // the name is valid
	return files
}

// loadTemplates reads the built-in templates, and over them those of the directory, if one is named.
func loadTemplates(dir string) (templates, error) {
	t := templates{}
	if err := t.read(BuiltInTemplates(), nil); err != nil || dir == "" {
		return t, err
	}
	if err := t.read(os.DirFS(dir), t[fallbackLanguage]); err != nil {
		return nil, fmt.Errorf("mail.template_dir %s: %w", dir, err)
	}
	return t, nil
}

// CheckTemplates returns an error if the templates cannot be read, or if none is in the language.
// Both arguments may be empty.
func CheckTemplates(dir, language string) error {
	t, err := loadTemplates(dir)
	if err != nil {
		return fmt.Errorf("no notice can be sent: %w", err)
	}
	if general, _, _ := strings.Cut(language, "-"); language != "" && t[language] == nil && t[general] == nil {
		return fmt.Errorf("there are no templates in %q, so mail is in English; correct mail.language, or add them to mail.template_dir", language)
	}
	return nil
}

// read adds the templates in files. Unless known is nil, each must be of a kind that is in known.
func (t templates) read(files fs.FS, known map[string]*template.Template) error {
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch isHidden := name != "." && strings.HasPrefix(path.Base(name), "."); {
		case err == nil && isHidden && entry.IsDir():
			return fs.SkipDir
		case err != nil || entry.IsDir() || isHidden || !strings.HasSuffix(name, ".txt"):
			return err
		}
		language := path.Dir(name)
		kind := strings.TrimSuffix(path.Base(name), ".txt")
		if !registry.IsLanguage(language) || (known != nil && known[kind] == nil) {
			return fmt.Errorf("%s is no template: name it LANGUAGE/KIND.txt like those that cadastre mail templates writes", name)
		}
		content, err := smallfile.ReadIn(files, name)
		if err != nil {
			return err
		}
		if t[language] == nil {
			t[language] = map[string]*template.Template{}
		}
		t[language][kind], err = parseTemplate(name, string(content), kind != footer)
		return err
	})
}

// templateFunctions are those that templates can call. Operators' templates rely on them.
func templateFunctions(l texts.Locale) template.FuncMap {
	zone := cmp.Or(l.Zone, time.UTC)
	date := func(at time.Time) string { return at.In(zone).Format(time.DateOnly) }
	localDate := l.Date
	localAmount := l.Number
	if l.Catalogue == nil {
		localDate = date
		localAmount = func(amount string) string { return amount }
	}
	return template.FuncMap{
		"date":        date,
		"time":        func(at time.Time) string { return at.In(zone).Format("2006-01-02 15:04 MST") },
		"localDate":   localDate,
		"localTime":   func(at time.Time) string { return localDate(at) + at.In(zone).Format(" 15:04 MST") },
		"localAmount": localAmount,
		"unicode":     idn.Display,
		"domain":      bothForms,
	}
}

// parseTemplate parses a template and executes it with sample data, so that a wrong field is found
// before a mail needs the template.
func parseTemplate(name, content string, hasSubject bool) (*template.Template, error) {
	content = strings.ReplaceAll(strings.TrimPrefix(content, "\ufeff"), "\r\n", "\n")
	parsed, err := template.New(name).Funcs(templateFunctions(texts.Locale{})).Parse(content)
	if err != nil {
		return nil, err
	}
	at := time.Unix(1, 0)
	full := Item{
		Name: "a.example", Registrar: "r", Text: "t", Amount: "1", Limit: "1", Date: at, Until: at, IsOver: true, Lines: []string{"email"}, Count: 2, Link: "l",
	}
	full.RegistrarURL = "u"
	full.RegistrarEmail = "e"
	full.IsDirect = true
	full.Changes = []Change{{Part: "email", Before: "b", After: "a"}}
	full.OtherNames = []string{"b.example"}
	full.Payment = Payment{Payee: "p", IBAN: "i", BIC: "b", Link: "l", Covered: "1", Names: []BilledName{{Name: "a.example", Years: 2}}}
	for _, items := range [][]Item{{full}, {full, {}}} {
		var out strings.Builder
		if err := parsed.Execute(&out, &letter{Registry: "r", Recipient: "r", Console: "c", Items: items, MayRepeat: len(items) > 1}); err != nil {
			return nil, err
		}
		if _, _, err := cutSubject(out.String()); hasSubject && err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return parsed, nil
}

// bothForms writes an internationalised name with its ASCII form, by which it can be told from a
// name that looks the same.
func bothForms(name string) string {
	if shown := idn.Display(name); shown != name {
		return shown + " (" + name + ")"
	}
	return name
}

func cutSubject(text string) (subject, body string, err error) {
	head, body, isCut := strings.Cut(text, "\n\n")
	subject, hasSubject := strings.CutPrefix(head, "Subject:")
	if !isCut || !hasSubject || strings.Contains(subject, "\n") {
		return "", "", errors.New(`a template begins with one line "Subject: ..." and an empty line`)
	}
	return subject, body, nil
}

// languageOf returns the first of the languages that has the kind. "de" stands in for "de-ch".
func (t templates) languageOf(kind string, wanted ...string) string {
	for _, language := range wanted {
		general, _, _ := strings.Cut(language, "-")
		for _, candidate := range []string{language, general} {
			if t[candidate][kind] != nil {
				return candidate
			}
		}
	}
	return fallbackLanguage
}

// maxValueChars bounds one value in the text of a mail.
const maxValueChars = 1000

// fill executes the template of a kind, and the footer. It first reduces the items' texts to one
// line each, so that no value can pass for a part of the mail's own text.
func (t templates) fill(kind, language string, data *letter) (subject, body string, err error) {
	data.Items = slices.Clone(data.Items)
	for i := range data.Items {
		item := &data.Items[i]
		data.MayRepeat = data.MayRepeat || item.mayRepeat
		item.Name, item.Registrar, item.Text = oneLine(item.Name, maxValueChars), oneLine(item.Registrar, maxValueChars), oneLine(item.Text, maxValueChars)
		item.RegistrarURL, item.RegistrarEmail = oneLine(item.RegistrarURL, maxValueChars), oneLine(idn.DisplayText(item.RegistrarEmail), maxValueChars)
		item.Changes = slices.Clone(item.Changes)
		for j := range item.Changes {
			c := &item.Changes[j]
			c.Before, c.After = oneLine(idn.DisplayText(c.Before), maxValueChars), oneLine(idn.DisplayText(c.After), maxValueChars)
		}
		item.Lines = slices.Clone(item.Lines)
		for j, line := range item.Lines {
			item.Lines[j] = oneLine(idn.DisplayText(line), maxValueChars)
		}
	}
	if t[language][kind] == nil {
		return "", "", fmt.Errorf("there is no template for %s", kind)
	}
	var out strings.Builder
	for _, shared := range []*template.Template{t[language][kind], t[t.languageOf(footer, language)][footer]} {
		own, err := shared.Clone()
		if err != nil {
			return "", "", err
		}
		if err := own.Funcs(templateFunctions(data.locale)).Execute(&out, data); err != nil {
			return "", "", err
		}
	}
	return cutSubject(out.String())
}
