package document

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// MaxBytes bounds a policy document: ten thousand reserved labels fit well.
const MaxBytes = 1 << 20

// File is a policy document that is decoded. What the keys that it omits mean depends on the
// policies in force.
type File struct {
	// TLD is the name of the TLD.
	TLD registry.DomainName

	name string
	doc  reflect.Value
	// tables has the keys that the document gives.
	tables map[string]any
}

// Read reads and checks the policy document of a new TLD without a parent; name is for messages.
func Read(r io.Reader, name string) (*registry.TLD, error) {
	f, err := Decode(r, name)
	if err != nil {
		return nil, err
	}
	return f.Policy(nil, nil)
}

// Decode reads a policy document; name is for messages.
func Decode(r io.Reader, name string) (*File, error) {
	f := &File{name: name, doc: reflect.New(Type()).Elem()}
	if err := setDefaults(f.doc); err != nil {
		return nil, err
	}
	input, err := io.ReadAll(textfile.Reader(textfile.Limit(r, MaxBytes)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	text := dropExtendedLists(string(input))
	if err := tomlfile.Decode(strings.NewReader(text), name, f.doc.Addr().Interface()); err != nil {
		return nil, err
	}
	if f.TLD, err = parseName(f.doc); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err := tomlfile.Decode(strings.NewReader(text), name, &f.tables); err != nil {
		return nil, err
	}
	return f, nil
}

// Policy returns the checked policy that the document stands for. inForce is nil for a new TLD, and
// parent is nil unless the TLD is a second level.
func (f *File) Policy(inForce, parent *registry.TLD) (*registry.TLD, error) {
	doc := reflect.New(f.doc.Type()).Elem()
	doc.Set(f.doc)
	if err := f.fillOmitted(doc, inForce, parent); err != nil {
		return nil, fmt.Errorf("%s: %w", f.name, err)
	}
	tld, err := parse(doc)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.name, err)
	}
	recordEmpty(f.tables, &tld.Policy)
	includeAllRegistrars(f.tables, tld)
	return tld, nil
}

// Rules returns the policy for a reader that needs no prices, so the document may omit them.
func (f *File) Rules() (*registry.TLD, error) {
	free := Default(f.TLD, []registry.ApexServer{{}})
	p := &free.Policy
	p.Currency = f.doc.FieldByName("Currency").String()
	p.AutoRenew = false // which fits any expiry_grace_days
	p.CreatePriceMinor, p.RenewPriceMinor, p.TransferPriceMinor, p.RestorePriceMinor = 0, 0, 0, 0
	return f.Policy(free, nil)
}

// dropExtendedLists blanks the line "key = []" of each list to which [[key]] entries were appended.
// TOML forbids having both, but the documents of every release show an empty list that way, and
// appending is how people extend a document. Line numbers stay the same.
func dropExtendedLists(text string) string {
	for _, f := range reflect.VisibleFields(Type()) {
		if !isTables(reflect.Zero(f.Type)) {
			continue
		}
		key := regexp.QuoteMeta(f.Tag.Get("json"))
		if regexp.MustCompile(`(?m)^[ \t]*\[\[[ \t]*` + key + `[ \t]*\]\]`).MatchString(text) {
			text = regexp.MustCompile(`(?m)^`+key+` = \[\]`).ReplaceAllString(text, "")
		}
	}
	return text
}

// recordEmpty distinguishes the settings that a document sets to empty from those that it leaves
// out, where the latter keep their value.
func recordEmpty(keys map[string]any, p *registry.TLDPolicy) {
	if isGiven(keys, "sacrificial_domain") && p.SacrificialDomain == "" {
		p.NoSacrificialDomain = true
	}
	p.Approval.IsGiven = isGiven(keys, "approval")
}

func parseName(doc reflect.Value) (registry.DomainName, error) {
	name, err := registry.ParseTypedName(strings.TrimPrefix(doc.FieldByName(nameField).String(), "."))
	if err != nil {
		return "", &KeyError{Key: "name", Err: err}
	}
	return name, nil
}

// parse converts the document and checks the policy as the cluster will.
func parse(doc reflect.Value) (*registry.TLD, error) {
	name, err := parseName(doc)
	if err != nil {
		return nil, err
	}
	tld := &registry.TLD{Name: name}
	p := &tld.Policy
	if err := readSettings(doc, reflect.ValueOf(p).Elem(), "", formsUnder(name, doc.FieldByName("Currency").String())); err != nil {
		return nil, err
	}
	if p.ReservedLabels, err = parseReservedLabels(p.ReservedLabels, name); err != nil {
		return nil, err
	}
	for _, host := range []struct {
		key  string
		name registry.DomainName
	}{{"soa.mname", p.SOAMName}, {"soa.rname", p.SOARName}} {
		if _, err := registry.ParseDomainName(string(host.name)); err != nil { // there is none
			return nil, &KeyError{Key: host.key, Err: err}
		}
	}
	if err := cmp.Or(policy.CheckBounds(p), policy.CheckPatterns(tld)); err != nil {
		return nil, err
	}
	return tld, policy.CheckPolicy(tld.Name, p)
}

// parseReservedLabels reads the labels as ParseReservedLabel does, each once.
func parseReservedLabels(input []string, tld registry.DomainName) ([]string, error) {
	var labels []string
	seen := map[string]bool{}
	for _, text := range input {
		label, err := ParseReservedLabel(text, tld)
		if err != nil {
			return nil, &KeyError{Key: "reserved_labels", Err: err}
		}
		if !seen[label] {
			labels = append(labels, label)
		}
		seen[label] = true
	}
	return labels, nil
}

// Of returns the policies of TLDs as documents, which are of the type that Type returns.
func Of(tlds ...*registry.TLD) []any {
	docs, kind := []any{}, Type()
	for _, tld := range tlds {
		doc := reflect.New(kind)
		doc.Elem().FieldByName(nameField).SetString(string(tld.Name))
		showSettings(doc.Elem(), reflect.ValueOf(&tld.Policy).Elem(), formsUnder(tld.Name, tld.Policy.Currency))
		docs = append(docs, doc.Interface())
	}
	return docs
}

// TOML writes the policy of a TLD so that it can be edited and applied again: Read gives the policy
// back.
func TOML(tld *registry.TLD) (string, error) {
	var b bytes.Buffer
	if err := toml.NewEncoder(&b).SetIndentTables(false).Encode(Of(tld)[0]); err != nil {
		return "", fmt.Errorf("write the policy of %s: %w", tld.Name, err)
	}
	return b.String(), nil
}
