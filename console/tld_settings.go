package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/policy/document"
	"cadastre/registry"
)

// policyPart is settings that are shown and changed together.
type policyPart struct {
	Title    string
	Settings []policySetting
}

// policySetting is an entry of the document in words.
type policySetting struct{ document.Entry }

// Label is the key in words.
func (s policySetting) Label() string {
	words := " " + strings.NewReplacer("signing.", "", "publication.", "", "approval.", "", "rdds.", "", "_", " ", ".", " ").Replace(s.Key) + " "
	for _, short := range []string{"roid", "ttl", "idn", "soa", "uri", "dnskey", "zsk", "ds"} {
		words = strings.ReplaceAll(words, " "+short+" ", " "+strings.ToUpper(short)+" ")
	}
	if s.Key == "premium_names" || s.Key == "reserved_labels" {
		words += "beside the list"
	}
	return upperFirst(strings.TrimSpace(words))
}

// Text is the value in words.
func (s policySetting) Text() string {
	if s.IsFlag {
		return map[string]string{"true": "Yes", "false": "No"}[s.Value]
	}
	if _, meant, has := strings.Cut(s.Comment, "0 stands for "); has && s.Value == "0" {
		meant, _, _ = strings.Cut(meant, ",")
		return meant + " (default)"
	}
	if text := []rune(s.Value); len(text) > settingRunes {
		return string(text[:settingRunes]) + "…"
	}
	return cmp.Or(s.Value, "None")
}

// policyParts sorts the settings by what their keys contain, so that a new one appears by itself.
func policyParts(tld *registry.TLD) []policyPart {
	topics := [][]string{ // the last that fits counts
		{"Prices", "currency", "price", "premium_"},
		{"Life of a name", "_days", "_years", "auto_renew", "purge_", "expiry_"},
		{"Names, hosts and contacts"},
		{"Transfer codes", "auth_info"},
		{"Internationalised names", "idn_"},
		{"Launch", "launch_", "keep_"},
		{"Consent of the registry", "approval."},
		{"RDAP and WHOIS", "rdds."},
		{"Zone", "ttl_", "soa.", "apex_", "publication.", "first_serial"},
		{"Signing", "signing."},
		{"Escrow", "escrow"},
	}
	const rest = 2
	parts := make([]policyPart, len(topics))
	for _, e := range document.Entries(tld) {
		at := rest
		for i, topic := range topics {
			if slices.ContainsFunc(topic[1:], func(word string) bool { return strings.Contains(e.Key, word) }) {
				at = i
			}
		}
		parts[at].Title, parts[at].Settings = topics[at][0], append(parts[at].Settings, policySetting{e})
	}
	return slices.DeleteFunc(parts, func(p policyPart) bool { return p.Title == "" })
}

func (p *policyPart) fields() (fields []field) {
	for _, s := range p.Settings {
		f := field{Name: s.Key, Label: s.Label(), Hint: s.Comment, Value: s.Value}
		if s.IsFlag {
			f.Kind, f.Options = fieldSelect, []option{{"true", "Yes"}, {"false", "No"}}
		}
		if !s.IsNested {
			fields = append(fields, f)
		}
	}
	return fields
}

// HasForm says whether any of it can be changed without the document.
func (p *policyPart) HasForm() bool { return len(p.fields()) > 0 }

// policyDifferences compares two policies. Of long lists it gives only the items that differ.
func policyDifferences(before, after []document.Entry) (rows []difference) {
	for i, next := range after {
		old := before[i]
		if old.Value == next.Value {
			continue
		}
		what := next.Key
		if max(len(old.Value), len(next.Value)) > settingRunes {
			differing := map[byte][]string{}
			if !next.IsNested {
				old.Value, next.Value = strings.ReplaceAll(old.Value, ", ", "\n"), strings.ReplaceAll(next.Value, ", ", "\n")
			}
			for _, line := range document.DiffLines(old.Value, next.Value) {
				differing[line[0]] = append(differing[line[0]], line[2:])
			}
			old.Value, next.Value = strings.Join(differing['-'], "; "), strings.Join(differing['+'], "; ")
			what += fmt.Sprintf(" (%d out, %d in)", len(differing['-']), len(differing['+']))
		}
		rows = append(rows, difference{What: what, Before: policySetting{old}.Text(), After: policySetting{next}.Text()})
	}
	return rows
}
