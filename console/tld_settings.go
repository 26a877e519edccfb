package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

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

// unit returns the one that the key ends with, "" for none.
func (s policySetting) unit() string {
	last := s.Key[strings.LastIndexAny(s.Key, "._")+1:]
	if slices.Contains([]string{"seconds", "days", "years"}, last) {
		return last
	}
	return ""
}

// Label is the key in words, without its unit. Those that say too little by themselves have words of their own.
func (s policySetting) Label() string {
	if own, found := map[string]string{
		"purge_time_seconds": "Names become free", "expiry_notices": "Expiry notices, days before", "allow_weak_auth_info": "Allow weak codes",
		"auth_info_characters": "Fewest characters", "auth_info_days": "Valid for", "keep_application_days": "Keep applications for", "keep_token_days": "Keep tokens for",
		"max_delegation_signers": "Max DS records", "approval.people": "People who must agree", "approval.days": "Refused after",
		"approval.verified_passes": "Verified registrants need none", "rdds.availability": "WHOIS says if a name is free", "rdds.disclosed": "Public contact fields",
		"signing.denial": "Proof of absence", "signing.layout": "First keys", "signing.validity_days": "Signatures last", "signing.refresh_days": "Renewed before their end",
	}[s.Key]; found {
		return own
	}
	words := " " + strings.NewReplacer("signing.", "", "publication.", "", "approval.", "", "rdds.", "", "_", " ", ".", " ").Replace(strings.TrimSuffix(s.Key, "_"+s.unit())) + " "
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
		return s.withUnit(strings.Replace(meant, "apex_ttl_seconds", "The apex TTL", 1)) + " (default)"
	}
	if _, meant, has := strings.Cut(s.Comment, "; 0: "); has && s.Value == "0" {
		return upperFirst(meant)
	}
	if s.IsNested {
		s.Value = nestedInWords(s.Value)
	}
	if text := []rune(s.Value); len(text) > settingRunes {
		return string(text[:settingRunes]) + "…"
	}
	return cmp.Or(s.withUnit(s.Value), "None")
}

func (s policySetting) withUnit(value string) string {
	n, err := strconv.ParseUint(value, 10, 32)
	if err != nil || s.unit() == "" {
		return value
	}
	return counted(n, strings.TrimSuffix(s.unit(), "s"), s.unit())
}

// nestedInWords turns "type landrush, ends_at 2027-06-01T00:00:00Z, applications true" into "landrush, ends at 1 Jun 2027, 00:00, applications".
func nestedInWords(tables string) string {
	lines := strings.Split(tables, "\n")
	for i, line := range lines {
		pairs := strings.Split(line, ", ")
		for j, pair := range pairs {
			key, value, _ := strings.Cut(pair, " ")
			if at, err := time.Parse(time.RFC3339, value); err == nil {
				value = formatMinute(at)
			}
			switch key = strings.ReplaceAll(key, "_", " "); {
			case value == "true":
				pairs[j] = key
			case j == 0 && (key == "type" || key == "name" || key == "label"):
				pairs[j] = value
			case value != "":
				pairs[j] = key + " " + value
			}
		}
		lines[i] = strings.Join(pairs, ", ")
	}
	return strings.Join(lines, "\n")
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
		if s.unit() != "" {
			f.Label += " (" + s.unit() + ")"
		}
		if f.Options = s.choices(); f.Options != nil {
			f.Kind = fieldSelect
		}
		if !s.IsNested {
			fields = append(fields, f)
		}
	}
	return fields
}

// choices returns the values of a setting that has only a few, the present one always among them.
func (s policySetting) choices() []option {
	if s.IsFlag {
		return []option{{"true", "Yes"}, {"false", "No"}}
	}
	values := map[string][]string{
		"data_model": {"thick", "thin", "per-registrar"}, "contacts_at_transfer": {"stay", "copy"}, "signing.denial": {"nsec3", "nsec", "none"}, "signing.layout": {"csk", "ksk-zsk"},
	}[s.Key]
	var options []option
	if values != nil && !slices.Contains(values, s.Value) {
		options = append(options, option{s.Value, cmp.Or(s.Value, "Not set")})
	}
	for _, value := range values {
		options = append(options, option{Value: value})
	}
	return options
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
		what := policySetting{next}.Label()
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
