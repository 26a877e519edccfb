package console

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// policyPart is a group of policy settings that are shown and changed together.
type policyPart struct {
	Title    string
	Settings []policySetting
	// Changed and Unchanged divide the Settings. The Unchanged settings equal the default policy's,
	// and the page folds them away.
	Changed, Unchanged []policySetting
}

// policySetting is an entry of the policy document, with methods that put it into words.
type policySetting struct {
	document.Entry
	zone timeZone
}

// unit returns the unit that the setting's key ends with, such as "days", or "" if it has none.
func (s policySetting) unit() string {
	last := s.Key[strings.LastIndexAny(s.Key, "._")+1:]
	if slices.Contains([]string{"seconds", "days", "years"}, last) {
		return last
	}
	return ""
}

// Text is the value in words.
func (s policySetting) Text() string {
	if s.IsFlag {
		return map[string]string{"true": "Yes", "false": "No"}[s.Value]
	}
	if s.Default != "" && s.Value == s.Default {
		return s.withUnit(s.Value) + " (default)"
	}
	if s.Off != "" && s.Value == "0" {
		return s.Off
	}
	if s.Key == purgeTimeKey {
		return timeOfDay(s.Value) + " UTC"
	}
	if s.IsNested {
		s.Value = nestedText(s.zone, s.Value)
	}
	if text := []rune(s.Value); len(text) > settingRunes {
		return string(text[:settingRunes]) + "…"
	}
	return cmp.Or(s.withUnit(s.Value), "None")
}

// purgeTimeKey is the key of a setting that policy documents give in seconds and the console shows
// as a time of day.
const purgeTimeKey = "purge_time_seconds"

// timeOfDay turns the seconds of purgeTimeKey into "14:00", and 0 into "".
func timeOfDay(seconds string) string {
	n, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil || n == 0 {
		return ""
	}
	return strings.TrimSuffix(time.Unix(n, 0).UTC().Format(time.TimeOnly), ":00")
}

// secondsOfDay is the inverse of timeOfDay. It returns midnight as 86400, the end of the day,
// because 0 means "at any time".
func secondsOfDay(text string) (string, error) {
	if text == "" {
		return "0", nil
	}
	for _, layout := range []string{"15:04", time.TimeOnly} {
		if at, err := time.Parse(layout, text); err == nil {
			return strconv.Itoa(cmp.Or(at.Hour()*3600+at.Minute()*60+at.Second(), 24*3600)), nil
		}
	}
	return "", invalid(purgeTimeKey, "Enter a time of day such as 14:00, or leave the field empty")
}

func (s policySetting) withUnit(value string) string {
	n, err := strconv.ParseUint(value, 10, 32)
	if err != nil || s.unit() == "" {
		return value
	}
	return counted(n, strings.TrimSuffix(s.unit(), "s"), s.unit())
}

// nestedText turns "type landrush, ends_at 2027-06-01T00:00:00Z, applications true" into
// "landrush, ends at 1 Jun 2027, 00:00, applications".
func nestedText(tz timeZone, tables string) string {
	lines := strings.Split(tables, "\n")
	for i, line := range lines {
		isEmptyList := func(pair string) bool { return strings.HasSuffix(pair, " ") }
		pairs := slices.DeleteFunc(strings.Split(line, ", "), isEmptyList)
		for j, pair := range pairs {
			key, value, _ := strings.Cut(pair, " ")
			if at, err := time.Parse(time.RFC3339, value); err == nil {
				value = tz.minute(at)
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

// policyParts groups a TLD's settings into parts. It goes by substrings of their keys, so that a
// new setting appears without a change here.
func policyParts(tz timeZone, tld *registry.TLD) []policyPart {
	// each topic is a title followed by substrings of keys; the last topic that matches wins
	topics := [][]string{
		{"Prices", "currency", "price", "premium_", "promotions"},
		{"Life of a name", "_days", "_years", "auto_renew", "purge_", "expiry_"},
		{"Names, hosts and contacts"},
		{"Names that become free", "drop_", "auction_"},
		{"Rules for labels", "_label_length", "refuse_digits_only", "reserved_labels"},
		{"Who may hold a name", "registrant", "required_", "local_contact", "require_ds"},
		{"Transfer codes", "auth_info", "transfer_codes"},
		{"Internationalised names", "idn_"},
		{"Launch", "launch_", "keep_"},
		{"Manual review", "approval."},
		{"RDAP and WHOIS", "rdds."},
		{"Zone", "ttl_", "soa.", "apex_", "publication.", "first_serial", "records", "parking."},
		{"Signing", "signing."},
		{"Name server tests and automation", "automation."},
		{"Escrow", "escrow"},
	}
	const rest = 2
	parts := make([]policyPart, len(topics))
	defaults := document.Entries(document.Default(tld.Name, []registry.ApexServer{{}}))
	for n, e := range document.Entries(tld) {
		at := rest
		for i, topic := range topics {
			if slices.ContainsFunc(topic[1:], func(word string) bool { return strings.Contains(e.Key, word) }) {
				at = i
			}
		}
		parts[at].Title, parts[at].Settings = topics[at][0], append(parts[at].Settings, policySetting{e, tz})
		if e.Value == defaults[n].Value && !isAlwaysShown(e.Key) {
			parts[at].Unchanged = append(parts[at].Unchanged, policySetting{e, tz})
		} else {
			parts[at].Changed = append(parts[at].Changed, policySetting{e, tz})
		}
	}
	return slices.DeleteFunc(parts, func(p policyPart) bool { return p.Title == "" })
}

// isAlwaysShown reports whether a setting is shown even at its default value. These settings decide
// what happens to a name, when and at what price, which staff always need to know.
func isAlwaysShown(key string) bool {
	return strings.HasSuffix(key, "_grace_days") || strings.HasSuffix(key, "_period_years") ||
		slices.Contains([]string{"auto_renew", "redemption_days", "pending_delete_days", "transfer_pending_days"}, key) ||
		slices.Contains([]string{"create_price", "renew_price", "transfer_price", "restore_price"}, key)
}

func (p *policyPart) fields() (fields []field) {
	for _, s := range p.Settings {
		f := field{Name: s.Key, Label: s.Label, Hint: s.Comment, IsMessage: true, Value: s.Value}
		if s.Key == purgeTimeKey {
			f.Label, f.Hint, f.Value = s.Label+
				" (UTC)", "Enter a time of day such as 14:00. If it is empty, each name becomes available as soon as its periods end.", timeOfDay(s.Value)
		} else if s.unit() != "" {
			f.Label += " (" + s.unit() + ")"
			if _, notNumber := strconv.ParseUint(s.Value, 10, 32); notNumber == nil {
				f.Kind, f.Unit = fieldNumber, strings.TrimSuffix(s.unit(), "s")
			}
		} else if strings.HasSuffix(s.Key, "_price") {
			f.Kind = fieldAmount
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

// choices returns the options for a setting that has only a few possible values, and nil for other
// settings. The present value is always among the options.
func (s policySetting) choices() []option {
	if s.IsFlag {
		return []option{{"true", "Yes"}, {"false", "No"}}
	}
	values := map[string][]string{
		"data_model": {"thick", "thin", "per-registrar"}, "contacts_at_transfer": {"stay", "copy"},
		"signing.denial": {"none", "nsec3", "nsec"}, "signing.layout": {"csk", "ksk-zsk"},
		"automation.before": {"off", "warn", "refuse"}, "transfer_codes": {"own", "contacts"},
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

// HasForm reports whether any setting of the part can be changed in a form, without editing the
// TOML document.
func (p *policyPart) HasForm() bool { return len(p.fields()) > 0 }

// policyDifferences compares two policies. Of lists of tables, and of long lists, it gives only the items that differ.
func policyDifferences(tz timeZone, before, after []document.Entry) (rows []difference) {
	for i, next := range after {
		old := before[i]
		if old.Value == next.Value {
			continue
		}
		what := next.Label
		if old.Value != "" && next.Value != "" && (next.IsNested || max(len(old.Value), len(next.Value)) > settingRunes) {
			separator := "\n"
			if !next.IsNested {
				separator = ", "
			}
			differing := map[byte][]string{}
			for _, line := range document.DiffLines(strings.ReplaceAll(old.Value, separator, "\n"), strings.ReplaceAll(next.Value, separator, "\n")) {
				differing[line[0]] = append(differing[line[0]], line[2:])
			}
			if kept := strings.Count(old.Value, separator) + 1 - len(differing['-']); kept > 0 {
				what += " (" + counted(kept, "other stays", "others stay") + ")"
			}
			old.Value, next.Value = strings.Join(differing['-'], separator), strings.Join(differing['+'], separator)
		}
		oneLine := func(e document.Entry) string { return strings.ReplaceAll(policySetting{e, tz}.Text(), "\n", "; ") }
		rows = append(rows, difference{Subject: what, Before: oneLine(old), After: oneLine(next)})
	}
	return rows
}
