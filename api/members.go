package api

import (
	"cmp"
	"encoding"
	"errors"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/internal/timetext"
	"cadastre/registry"
)

// The exported fields of an input or an answer are its members. One of three tags names each:
//
//	path:"id"        a wildcard of the path
//	query:"tld"      a parameter of the query, which is optional unless it has required:"yes"
//	json:"amount"    a member of the body, which is required unless it has omitempty
//
// Further tags describe it, and for inputs they are checked: doc, example, format, enum (values with
// commas between them), pattern, and max (the largest number, or the most characters or items). On
// a list, enum and pattern are about the items, and itemmax is the max of each item.

// The places of a member.
const (
	inPath  = "path"
	inQuery = "query"
	inBody  = "json"
)

const (
	// defaultMaxChars bounds a text whose member has no max tag. A long DNSKEY record fits.
	defaultMaxChars = 1024
	// defaultMaxItems bounds a list whose member has no max tag.
	defaultMaxItems = 100
)

type member struct {
	reflect.StructField
	name, place string
	isRequired  bool
}

// membersOf lists the members of a struct, with those of the structs that it embeds.
func membersOf(t reflect.Type) (members []member) {
	for _, field := range reflect.VisibleFields(t) {
		if field.Anonymous || !field.IsExported() {
			continue
		}
		name, options, _ := strings.Cut(field.Tag.Get(inBody), ",")
		switch {
		case field.Tag.Get(inPath) != "":
			members = append(members, member{field, field.Tag.Get(inPath), inPath, true})
		case field.Tag.Get(inQuery) != "":
			members = append(members, member{field, field.Tag.Get(inQuery), inQuery, field.Tag.Get("required") != ""})
		case name != "-":
			members = append(members, member{field, cmp.Or(name, field.Name), inBody, !strings.Contains(options, "omit")})
		}
	}
	return members
}

func membersIn(t reflect.Type, place string) []member {
	return slices.DeleteFunc(membersOf(t), func(m member) bool { return m.place != place })
}

// rules are the tags of a member that bound its value.
type rules struct {
	enum    []string
	pattern string
	// limit is the value of the tag max, 0 without one.
	limit int64
	// itemLimit is the value of the tag itemmax, which bounds each item of a list.
	itemLimit int64
	// needsValue refuses an empty text or list.
	needsValue bool
	// hasLines admits line breaks and tabs in a text.
	hasLines bool
}

func (m *member) rules() rules {
	limit, _ := strconv.ParseInt(m.Tag.Get("max"), 10, 64) // 0 without the tag
	itemLimit, _ := strconv.ParseInt(m.Tag.Get("itemmax"), 10, 64)
	return rules{
		enum:    strings.FieldsFunc(m.Tag.Get("enum"), func(r rune) bool { return r == ',' }),
		pattern: m.Tag.Get("pattern"), limit: limit, itemLimit: itemLimit, hasLines: m.Tag.Get("lines") != "",
		// A query parameter must not be empty, because an empty filter would select everything. The
		// exception is the cursor, which is empty for the first page.
		needsValue: m.isRequired || (m.place == inQuery && m.name != "after"),
	}
}

func (r rules) ofItems() rules {
	return rules{enum: r.enum, pattern: r.pattern, limit: r.itemLimit, needsValue: true, hasLines: r.hasLines}
}

// largest returns the largest value allowed for an integer of type t. JSON numbers are exact only
// up to 2^53.
func (r rules) largest(t reflect.Type) int64 {
	bits := min(t.Bits(), 53)
	if t.Kind() == reflect.Int32 {
		bits--
	}
	return cmp.Or(r.limit, 1<<bits-1)
}

func isInteger(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 }

// isText reports whether the type reads itself from a JSON string.
func isText(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// amount is money, written as a decimal string. Its currency says how many decimals it may have.
type amount struct{ text string }

const amountPattern = `^-?[0-9]{1,15}(\.[0-9]{1,3})?$`

// UnmarshalText implements encoding.TextUnmarshaler.
func (a *amount) UnmarshalText(text []byte) error {
	a.text = string(text)
	if !regexp.MustCompile(amountPattern).Match(text) {
		return refuse(registry.CodeParameterSyntax, "amount", a.text, "an amount is digits with at most as many decimals as its currency has")
	}
	return nil
}

// in parses the amount in a currency. member names the input's member in errors. It returns nil if
// the amount was left out.
func (a *amount) in(member, currency string) (*int64, error) {
	if a == nil {
		return nil, nil
	}
	minor, err := registry.ParseAmount(a.text, currency)
	if refused, is := errors.AsType[*registry.Error](err); is {
		refused.Field = member
	}
	return &minor, err
}

// instant is a time by RFC 3339, or a date, which stands for its beginning in UTC.
type instant struct{ at time.Time }

// UnmarshalText implements encoding.TextUnmarshaler.
func (i *instant) UnmarshalText(text []byte) (err error) {
	i.at, err = timetext.Parse(string(text))
	return err
}

// unixMilli returns 0 for a time that was not given.
func (i *instant) unixMilli() int64 {
	if i.at.IsZero() {
		return 0
	}
	return i.at.UnixMilli()
}
