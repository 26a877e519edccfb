package api

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"
)

// object is a part of the OpenAPI file.
type object = map[string]any

// schemas collects the named schemas of the OpenAPI file.
type schemas struct {
	named object
	// types has the Go type behind each name. It detects two types with the same name, which err
	// then reports.
	types map[string]reflect.Type
	err   error
}

// of returns the schema of a type. The schema of an input has the bounds that bind checks, and
// allows no further members. The schema of an answer allows them, since later releases add members.
func (s *schemas) of(t reflect.Type, r rules, isInput bool) object {
	switch {
	case t.Kind() == reflect.Pointer:
		return s.of(t.Elem(), r, isInput)
	case t == reflect.TypeFor[json.RawMessage]() || t.Kind() == reflect.Interface:
		return object{}
	case isText(t) || t.Kind() == reflect.String || t == reflect.TypeFor[[]byte]():
		return textSchema(t, r, isInput)
	case isInteger(t) && isInput:
		return object{"type": "integer", "format": "int64", "minimum": 0, "maximum": r.largest(t)}
	case isInteger(t):
		return object{"type": "integer", "format": "int64"}
	case t.Kind() == reflect.Float64:
		return object{"type": "number"}
	case t.Kind() == reflect.Bool:
		return object{"type": "boolean"}
	case t.Kind() == reflect.Map:
		return object{"type": "object", "additionalProperties": s.of(t.Elem(), rules{}, isInput)}
	case t.Kind() == reflect.Slice:
		schema := object{"type": "array", "items": s.of(t.Elem(), r.ofItems(), isInput)}
		if isInput {
			schema["maxItems"] = cmp.Or(r.limit, defaultMaxItems)
			if r.needsValue {
				schema["minItems"] = 1
			}
		}
		return schema
	case isInput:
		return s.reference(schemaName(t)+"Input", t, isInput)
	default:
		return s.reference(schemaName(t), t, isInput)
	}
}

func textSchema(t reflect.Type, r rules, isInput bool) object {
	schema := object{"type": "string"}
	if len(r.enum) > 0 {
		schema["enum"] = r.enum
		return schema
	}
	switch t {
	case reflect.TypeFor[amount]():
		r.pattern = amountPattern
	case reflect.TypeFor[time.Time]():
		schema["format"] = "date-time"
	case reflect.TypeFor[instant]():
		schema["description"] = "A time by RFC 3339, or a date."
	}
	if isInput && r.pattern == "" {
		r.pattern = `^[^\x00-\x1f\x7f-\x9f]*$` // no control characters
		if r.hasLines {
			r.pattern = `^[^\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]*$` // the same, except for tabs and line breaks
		}
	}
	if r.pattern != "" {
		schema["pattern"] = r.pattern
	}
	if isInput {
		schema["maxLength"] = cmp.Or(r.limit, defaultMaxChars)
		if r.needsValue {
			schema["minLength"] = 1
		}
	}
	return schema
}

// schemaName returns the name of a type's schema. For example, Page[jsondoc.Case] is CasePage.
func schemaName(t reflect.Type) string {
	name, argument, _ := strings.Cut(strings.TrimSuffix(t.Name(), "]"), "[")
	return upperFirst(argument[strings.LastIndexByte(argument, '.')+1:]) + upperFirst(name)
}

func upperFirst(name string) string {
	first := min(1, len(name))
	return strings.ToUpper(name[:first]) + name[first:]
}

// reference adds the schema of a struct under a name, if it is not there yet, and returns a $ref to
// it.
func (s *schemas) reference(name string, t reflect.Type, isInput bool) object {
	switch known := s.types[name]; {
	case name == "" || (known != nil && known != t):
		s.err = fmt.Errorf("the types %v and %v need names of their own for the OpenAPI file", known, t)
	case known == nil:
		s.types[name] = t
		s.named[name] = s.ofStruct(t, isInput)
	}
	return object{"$ref": "#/components/schemas/" + name}
}

func (s *schemas) ofStruct(t reflect.Type, isInput bool) object {
	properties := object{}
	required := []string{}
	for _, m := range membersIn(t, inBody) {
		properties[m.name] = s.ofMember(&m, isInput)
		if m.isRequired {
			required = append(required, m.name)
		}
	}
	schema := object{"type": "object", "properties": properties}
	if len(required) > 0 {
		schema["required"] = required
	}
	if isInput {
		schema["additionalProperties"] = false
	}
	return schema
}

func (s *schemas) ofMember(m *member, isInput bool) object {
	schema := s.of(m.Type, m.rules(), isInput)
	isNullable := !isInput && m.isRequired && m.Type.Kind() == reflect.Pointer
	if schema["$ref"] != nil && (isNullable || m.Tag.Get("doc") != "") { // A $ref cannot have sibling keys.
		schema = object{"allOf": []any{schema}}
	}
	if isNullable {
		schema["nullable"] = true
	}
	if doc := m.Tag.Get("doc"); doc != "" {
		always, _ := schema["description"].(string)
		schema["description"] = strings.TrimSpace(doc + " " + always)
	}
	if format := m.Tag.Get("format"); format != "" {
		schema["format"] = format
	}
	switch example := m.Tag.Get("example"); {
	case example == "":
	case schema["type"] == "string":
		schema["example"] = example
	default:
		schema["example"] = json.RawMessage(example)
	}
	return schema
}
