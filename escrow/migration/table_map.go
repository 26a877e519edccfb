package migration

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/language"

	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
	"cadastre/query/typed"
	"cadastre/registry"
)

const (
	// ignoreKey is the key in the map that lists the columns to leave out. It is written like a
	// field.
	ignoreKey = "ignore"
	// maxMapBytes limits the size of a map. It is enough for some 15,000 translations of values.
	maxMapBytes = 1 << 20
	// The values of the map's key "backslashes", which says whether a backslash in a cell begins an
	// escape or is plain text.
	backslashEscapes, backslashText = "escapes", "text"
)

// tableMap is the map: a TOML file from the operator that translates the headings and values in
// another registry's tables to those of the import.
type tableMap struct {
	columns                   []*mappedColumn
	statusNames, registrarIDs map[string]string
	dateFormats               []dateFormat
	months                    typed.Months
	encoding                  string
	backslashes, struck       string
	// place is the time zone for times that have none. days is set if the map names no time zone
	// either.
	place *time.Location
	days  days
	// accepted has the names of the accepted losses, and defaults the values to use for missing
	// ones.
	accepted []string
	defaults map[string]string
	// values has the translations of cells, by field and folded value.
	values map[string]map[string]string
	// listedRegistrars has the ids in the table of registrars, and foldedRegistrars the ids here by
	// the foldRegistrar of what tables may call them.
	listedRegistrars map[string]bool
	foldedRegistrars map[string]string
	// idleKeys says which keys have no effect, and why.
	idleKeys []string
}

// idleKeyError says why a key of the map has no effect. It is reported, and stops no import.
type idleKeyError string

func (e idleKeyError) Error() string { return string(e) }

type mappedColumn struct {
	kind           registry.ObjectKind // 0 for a mapping that applies to all files
	field, heading string
	isFound        bool
}

func readTableMap(file string) (*tableMap, error) {
	w := &tableMap{statusNames: map[string]string{}, registrarIDs: map[string]string{}, defaults: map[string]string{}}
	w.values = map[string]map[string]string{}
	w.listedRegistrars = map[string]bool{}
	if file == "" {
		return w, nil
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, fmt.Errorf("read the map: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	content, err := io.ReadAll(io.LimitReader(f, maxMapBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the map: %w", err)
	}
	if len(content) > maxMapBytes {
		return nil, fmt.Errorf("%s: a map has at most %d bytes: translate the values of the largest section in the tables themselves", file, maxMapBytes)
	}
	var document map[string]any
	if err := tomlfile.DecodeManyKeys(bytes.NewReader(content), file, &document); err != nil {
		return nil, err
	}
	for _, key := range slices.Sorted(maps.Keys(document)) {
		section, isSection := document[key].(map[string]any)
		if !isSection {
			key, section = "", map[string]any{key: document[key]}
		}
		for _, inner := range slices.Sorted(maps.Keys(section)) {
			name := strings.TrimPrefix(key+"."+inner, ".")
			err := w.takeAll(key, inner, section[inner])
			if _, isIdle := errors.AsType[idleKeyError](err); isIdle {
				w.idleKeys = append(w.idleKeys, fmt.Sprintf("key %q: %v", name, err))
			} else if err != nil {
				return nil, fmt.Errorf("%s: key %q: %w", file, name, err)
			}
		}
	}
	if d := w.defaults; d["country_code"] == "" && d["calling_code"]+d["identity_type"]+d["organisation_identity_type"] != "" {
		return nil, fmt.Errorf("%s: a calling code or a type of identity number belongs to a country: add country_code under [defaults]", file)
	}
	_, hasTrunk := w.defaults["trunk_prefix"]
	if w.defaults["calling_code"] == "" && (hasTrunk || w.defaults["phone_digits"] != "") {
		w.idleKeys = append(w.idleKeys, "trunk_prefix and phone_digits have no effect without a calling code: add calling_code under [defaults], or remove them")
	}
	return w, nil
}

func (w *tableMap) takeAll(section, key string, value any) error {
	if section == "values" {
		return w.takeValues(key, value)
	}
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	if len(list) == 0 && key != ignoreKey && key != "accept" && section != "status_names" {
		return idleKeyError("the list is empty, so the key has no effect: give it a value, or remove it")
	}
	if len(list) > 1 && takesOneValue(section, key) {
		return errors.New("it takes one value, and not a list: keep one")
	}
	for _, item := range list {
		text, isText := item.(string)
		if !isText {
			return errors.New("the value must be a quoted string, or a list of them")
		}
		if err := w.take(section, key, text); err != nil {
			return err
		}
	}
	return nil
}

func takesOneValue(section, key string) bool {
	isSetting := section == "" && slices.Contains([]string{"time_zone", "language", "encoding", "backslashes", struckKey}, key)
	return isSetting || section == "defaults" || section == "registrar_ids"
}

func (w *tableMap) take(section, key, value string) (err error) {
	kind, isOfFile := map[string]registry.ObjectKind{
		"": 0, "domains": registry.KindDomain, "hosts": registry.KindHost, "contacts": registry.KindContact, "registrars": registry.KindRegistrar,
	}[section]
	switch {
	case section == "status_names" && strings.ContainsAny(key, statusDividers):
		return idleKeyError("it has no effect, since a cell is first divided at commas, semicolons and bars: give each status a line of its own")
	case section == "status_names":
		w.statusNames[normalizeWord(key)] += " " + value
	case section == "registrar_ids":
		w.registrarIDs[key] = value
	case section == "defaults":
		err = w.takeDefault(key, value)
	case section == "" && key == "accept":
		w.accepted, err = append(w.accepted, value), CheckLossName(value)
	case !isOfFile:
		return errors.New("the sections are domains, hosts, contacts, registrars, defaults, values.FIELD, status_names and registrar_ids")
	case section == "" && key == "date_format":
		err = w.takeDateFormat(value)
	case section == "" && key == "time_zone":
		w.place, err = time.LoadLocation(value)
	case section == "" && key == "language":
		base, err := language.ParseBase(value)
		if err != nil {
			return errors.New("want the code of a language, such as 'fr'")
		}
		w.months.Language = base.String()
	case section == "" && key == "encoding":
		w.encoding = value
		_, err = textfile.Legacy(value)
	case section == "" && key == "backslashes":
		w.backslashes = value
		if value != backslashEscapes && value != backslashText {
			return fmt.Errorf("want %q or %q", backslashEscapes, backslashText)
		}
	case section == "" && key == struckKey:
		w.struck = value
		if value != struckDrop && value != struckKeep {
			return fmt.Errorf("want %q or %q", struckDrop, struckKeep)
		}
	case key == ignoreKey, canMap(kind, key):
		w.columns = append(w.columns, &mappedColumn{kind: kind, field: key, heading: value})
	default:
		return errors.New("there is no such fact; see: cadastre import csv --help")
	}
	return err
}

// ignores reports whether the map leaves the column out.
func (w *tableMap) ignores(kind registry.ObjectKind, heading string) bool {
	return slices.ContainsFunc(w.columns, func(c *mappedColumn) bool {
		return c.field == ignoreKey && (c.kind == 0 || c.kind == kind) && c.isCalled(heading)
	})
}

func (c *mappedColumn) isCalled(heading string) bool {
	spaced := func(s string) string { return strings.ReplaceAll(printable(s), "\u00a0", " ") }
	return normalizeWord(spaced(heading)) == normalizeWord(spaced(c.heading))
}

func hasField(kind registry.ObjectKind, field string) bool {
	if own, isOfHolder := strings.CutPrefix(field, holderPrefix); isOfHolder && kind == registry.KindDomain {
		return own != "id" && hasField(registry.KindContact, own)
	}
	return (&record{}).sibling(kind, "", roleObject).set(field, "any")
}

// canMap reports whether a table of the kind can use a field. Kind 0 stands for any kind. hasField
// is not enough, because it accepts every date field for every kind.
func canMap(kind registry.ObjectKind, field string) bool {
	if kind == 0 {
		return slices.ContainsFunc(tableKinds, func(k registry.ObjectKind) bool { return canMap(k, field) })
	}
	own, isOfHolder := strings.CutPrefix(field, holderPrefix)
	switch {
	case !hasField(kind, field):
		return false
	case isOfHolder:
		return canMap(registry.KindContact, own)
	case kind == registry.KindDomain, !strings.HasSuffix(field, "_at"), field == "created_at", field == "updated_at":
		return true
	case field == "transferred_at":
		return kind != registry.KindRegistrar
	default:
		return kind == registry.KindContact && strings.HasPrefix(field, "transfer_")
	}
}

// columnFields returns the fields that each column supplies. These are the fields that the map
// assigns to the column. A column without any supplies the field that its heading names, unless the
// map takes that field from another column.
func (w *tableMap) columnFields(kind registry.ObjectKind, headings []string) [][]string {
	fields := make([][]string, len(headings))
	isMapped := map[string]bool{}
	for _, of := range []registry.ObjectKind{kind, 0} {
		before := maps.Clone(isMapped)
		for _, c := range w.columns {
			for i, heading := range headings {
				if c.kind == of && !before[c.field] && c.isCalled(heading) && hasField(kind, c.field) {
					fields[i] = append(fields[i], c.field)
					isMapped[c.field] = true
					c.isFound = true
				}
			}
		}
	}
	for i, heading := range headings {
		field := strings.Join(strings.FieldsFunc(strings.ToLower(heading), func(c rune) bool { return (unicode.IsSpace(c) && c != '\t') || c == '-' }), "_")
		if len(fields[i]) == 0 && !isMapped[field] && hasField(kind, field) && !w.ignores(kind, heading) {
			fields[i] = []string{field}
		}
	}
	return fields
}

// statusDividers stand between the statuses in a cell.
const statusDividers = "\n,;|"

func statusPhrases(cell string) iter.Seq[string] {
	return strings.FieldsFuncSeq(cell, func(c rune) bool { return strings.ContainsRune(statusDividers, c) })
}

// translate returns the statuses in a cell in the words of EPP. The source's statuses may contain
// spaces, as those of RDAP do.
func (w *tableMap) translate(cell string) string {
	var words []string
	for phrase := range statusPhrases(cell) {
		parts := items(phrase)
		if len(parts) > 1 {
			object := (&record{}).sibling(registry.KindDomain, "", roleObject)
			object.addStatus(phrase)
			if object.problem == "" || w.statusNames[normalizeWord(phrase)] != "" {
				parts = []string{normalizeWord(phrase)}
			}
		}
		for _, word := range parts {
			if ours, found := w.statusNames[normalizeWord(word)]; found {
				word = ours
			}
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}
