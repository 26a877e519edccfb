package api

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"cadastre/registry"
)

// maxDepth bounds the nesting of a body. No input type is nested that deeply.
const maxDepth = 16

// readBody returns the request's JSON object, which is empty if there is no body.
func (c *call) readBody() (map[string]any, error) {
	content, err := io.ReadAll(http.MaxBytesReader(c.w.ResponseWriter, c.r.Body, maxBodyBytes))
	if _, isLarge := errors.AsType[*http.MaxBytesError](err); isLarge {
		return nil, &Problem{Status: http.StatusRequestEntityTooLarge, Code: "too_large", Detail: fmt.Sprintf("a body has at most %d bytes", maxBodyBytes)}
	}
	if err != nil {
		return nil, invalid("", fmt.Sprintf("the body did not arrive within %s", bodyTimeout))
	}
	// This fails only if the connection has failed.
	_ = http.NewResponseController(c.w.ResponseWriter).SetReadDeadline(time.Time{})
	if len(content) == 0 {
		return map[string]any{}, nil
	}
	if mediaType, _, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type")); mediaType != jsonType {
		return nil, &Problem{Status: http.StatusUnsupportedMediaType, Code: "not_json", Field: "Content-Type", Detail: "send the body as " + jsonType}
	}
	return parseObject(content)
}

// parseObject parses a JSON object. It is stricter than encoding/json: it refuses a member that is
// given twice, and bytes that are not UTF-8.
func parseObject(content []byte) (map[string]any, error) {
	if !utf8.Valid(content) || !json.Valid(content) {
		return nil, invalid("", "the body is not valid JSON in UTF-8")
	}
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	value, err := parseValue(decoder, 0)
	object, isObject := value.(map[string]any)
	if err == nil && !isObject {
		err = invalid("", "the body must be a JSON object")
	}
	return object, err
}

// parseValue reads the next value from a decoder whose input is known to be valid JSON.
func parseValue(decoder *json.Decoder, depth int) (any, error) {
	token, err := decoder.Token()
	opening, isNested := token.(json.Delim)
	if err != nil || !isNested {
		return token, err
	}
	if depth == maxDepth {
		return nil, invalid("", "the body is nested too deeply")
	}
	var items []any
	for decoder.More() {
		item, err := parseValue(decoder, depth+1)
		if err != nil {
			return nil, err
		}
		items = append(items, item)
	}
	if _, err := decoder.Token(); err != nil || opening == '[' {
		return items, err
	}
	object := map[string]any{}
	for pair := range slices.Chunk(items, 2) {
		name := pair[0].(string)
		if _, isTwice := object[name]; isTwice {
			return nil, invalid(name, "the member is given twice")
		}
		object[name] = pair[1]
	}
	return object, nil
}

// bindRequest fills an input from the path, the query and the body.
func bindRequest(r *http.Request, body map[string]any, input reflect.Value) error {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return invalid("", "the query cannot be read: "+err.Error())
	}
	wildcards := map[string]any{}
	parameters := map[string]any{}
	for _, m := range membersIn(input.Type(), inPath) {
		wildcards[m.name] = parameter{r.PathValue(m.name)}
	}
	for name, values := range query {
		parameters[name] = parameter(values)
	}
	return cmp.Or(bindMembers(wildcards, input, inPath, ""), bindMembers(parameters, input, inQuery, ""), bindMembers(body, input, inBody, ""))
}

// parameter holds the values that a path or a query has for one name.
type parameter []string

// as converts the parameter to the value that a JSON body would have for a field of type t.
func (p parameter) as(t reflect.Type, name string) (any, error) {
	switch {
	case t.Kind() == reflect.Slice:
		return converted(p, func(text string) any { return parameter{text} }), nil
	case len(p) > 1:
		return nil, invalid(name, "the parameter is given twice")
	case isText(t):
		return p[0], nil
	case isInteger(t):
		return json.Number(p[0]), nil
	case t.Kind() == reflect.Bool && (p[0] == "true" || p[0] == "false"):
		return p[0] == "true", nil
	default:
		return p[0], nil
	}
}

// bindMembers stores the given values in the struct's members of one place (path, query or body).
// It refuses unknown members and missing required ones. prefix precedes the member names in errors.
func bindMembers(given map[string]any, into reflect.Value, place, prefix string) error {
	members := membersIn(into.Type(), place)
	known := converted(members, func(m member) string { return m.name })
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(known, name) {
			what := map[string]string{inQuery: "parameter", inBody: "member"}[place]
			return invalid(prefix+name, fmt.Sprintf("there is no such %s; this request takes %s", what, cmp.Or(strings.Join(known, ", "), "none")))
		}
	}
	for _, m := range members {
		value, isGiven := given[m.name]
		if !isGiven && m.isRequired {
			return refuse(registry.CodeParameterMissing, prefix+m.name, "", prefix+m.name+" is required")
		}
		if !isGiven {
			continue
		}
		if err := bind(value, into.FieldByIndex(m.Index), m.rules(), prefix+m.name); err != nil {
			return err
		}
	}
	return nil
}

// bind checks a value against the rules and stores it in into. Errors do not quote the value, since
// it may be a secret.
func bind(value any, into reflect.Value, r rules, name string) (err error) {
	if into.Kind() == reflect.Pointer {
		into.Set(reflect.New(into.Type().Elem()))
		into = into.Elem()
	}
	t := into.Type()
	if p, isParameter := value.(parameter); isParameter {
		if value, err = p.as(t, name); err != nil {
			return err
		}
	}
	switch {
	case isText(t) || t.Kind() == reflect.String:
		if text, is := value.(string); is {
			return bindText(text, into, r, name)
		}
		return invalid(name, "want a string")
	case isInteger(t):
		text, _ := value.(json.Number)
		number, err := text.Int64()
		if err != nil || number < 0 || number > r.largest(t) {
			return invalid(name, fmt.Sprintf("want a whole number from 0 to %d", r.largest(t)))
		}
		into.Set(reflect.ValueOf(number).Convert(t))
		return nil
	case t.Kind() == reflect.Bool:
		if flag, is := value.(bool); is {
			into.SetBool(flag)
			return nil
		}
		return invalid(name, "want true or false")
	case t.Kind() == reflect.Slice:
		return bindList(value, into, r, name)
	default:
		if object, is := value.(map[string]any); is {
			return bindMembers(object, into, inBody, name+".")
		}
		return invalid(name, "want an object")
	}
}

// bindList checks a list and stores it. The stored slice is never nil, so that an empty list
// differs from a list that was left out.
func bindList(value any, into reflect.Value, r rules, name string) error {
	items, isList := value.([]any)
	switch limit := cmp.Or(r.limit, defaultMaxItems); {
	case !isList:
		return invalid(name, "want a list")
	case int64(len(items)) > limit:
		return invalid(name, fmt.Sprintf("the list has at most %d items", limit))
	case len(items) == 0 && r.needsValue:
		return invalid(name, "the list must not be empty")
	}
	into.Set(reflect.MakeSlice(into.Type(), len(items), len(items)))
	for i, item := range items {
		if err := bind(item, into.Index(i), r.ofItems(), fmt.Sprintf("%s[%d]", name, i)); err != nil {
			return err
		}
	}
	return nil
}

func bindText(text string, into reflect.Value, r rules, name string) (err error) {
	switch limit := cmp.Or(r.limit, defaultMaxChars); {
	case text == "" && (r.needsValue || isText(into.Type())):
		return invalid(name, "the value must not be empty")
	case int64(utf8.RuneCountInString(text)) > limit:
		return invalid(name, fmt.Sprintf("the value has at most %d characters", limit))
	case r.hasLines && (!utf8.ValidString(text) ||
		strings.ContainsFunc(text, func(c rune) bool { return unicode.IsControl(c) && !strings.ContainsRune("\r\n\t", c) })):
		return invalid(name, "want text in UTF-8, without control characters other than line breaks and tabs")
	case !r.hasLines && (!utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl)):
		return invalid(name, "want one line of text in UTF-8, without control characters")
	case len(r.enum) > 0 && !slices.Contains(r.enum, text):
		return invalid(name, "want one of "+strings.Join(r.enum, ", "))
	case r.pattern != "" && !regexp.MustCompile(r.pattern).MatchString(text):
		return invalid(name, "the value must match "+r.pattern)
	}
	switch target := into.Addr().Interface().(type) {
	case encoding.TextUnmarshaler:
		err = target.UnmarshalText([]byte(text))
	case *registry.DomainName:
		*target, err = registry.ParseTypedName(text)
	case *registry.RegistrarID:
		*target, err = registry.ParseRegistrarID(text)
	case *registry.ContactID:
		*target, err = registry.ParseContactID(text)
	default:
		into.SetString(text)
	}
	if refused, isRefusal := errors.AsType[*registry.Error](err); isRefusal {
		return invalid(name, refused.Reason)
	}
	if err != nil {
		return invalid(name, err.Error())
	}
	return nil
}
