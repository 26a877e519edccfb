package api_test

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// description is the OpenAPI file as a client reads it.
type description struct {
	root map[string]any
	// mux finds the path of a request, and operations has each by its pattern there.
	mux        *http.ServeMux
	operations map[string]map[string]any
}

func readDescription(t *testing.T, content []byte) *description {
	d := &description{mux: http.NewServeMux(), operations: map[string]map[string]any{}}
	must(t, json.Unmarshal(content, &d.root))
	for path := range d.at(d.root, "paths") {
		for method := range d.at(d.root, "paths", path) {
			pattern := strings.ToUpper(method) + " " + path
			d.mux.Handle(pattern, http.NotFoundHandler())
			d.operations[pattern] = d.at(d.root, "paths", path, method)
		}
	}
	return d
}

// at follows names and references, and returns nil if there is nothing.
func (d *description) at(from map[string]any, names ...string) map[string]any {
	if target, isReference := from["$ref"].(string); isReference {
		from = d.at(d.root, strings.Split(target, "/")[1:]...)
	}
	if len(names) == 0 {
		return from
	}
	next, _ := from[names[0]].(map[string]any)
	return d.at(next, names[1:]...)
}

// check returns in what an answer differs from the file.
func (d *description) check(request *http.Request, a *answer) []string {
	_, pattern := d.mux.Handler(request)
	if pattern == "" {
		return nil
	}
	response := d.at(d.operations[pattern], "responses", strconv.Itoa(a.StatusCode))
	if response != nil && a.StatusCode == http.StatusNotModified {
		return nil
	}
	mediaType, _, _ := strings.Cut(a.Header.Get("Content-Type"), ";")
	schema := d.at(response, "content", mediaType, "schema")
	switch {
	case schema == nil:
		return []string{"the file does not have this status with the type " + mediaType}
	case !strings.HasSuffix(mediaType, "json"):
		return nil
	default:
		return d.faults(schema, a.body, "the answer")
	}
}

// faults also reports members that the schema does not name, although it would allow them.
func (d *description) faults(schema map[string]any, value any, where string) (found []string) {
	if all, isCombined := schema["allOf"].([]any); isCombined && (value != nil || schema["nullable"] == nil) {
		return d.faults(d.at(all[0].(map[string]any)), value, where)
	}
	kind := ""
	switch value := value.(type) {
	case nil:
		if schema["nullable"] != nil {
			return nil
		}
	case bool:
		kind = "boolean"
	case float64:
		if kind = "number"; schema["type"] == "integer" && value == math.Trunc(value) {
			kind = "integer"
		}
	case string:
		values, isEnum := schema["enum"].([]any)
		_, notTime := time.Parse(time.RFC3339, value)
		if kind = "string"; (isEnum && !slices.Contains(values, any(value))) || (schema["format"] == "date-time" && notTime != nil) {
			found = append(found, fmt.Sprintf("%s is %q", where, value))
		}
	case []any:
		kind = "array"
		for _, item := range value {
			found = append(found, d.faults(d.at(schema, "items"), item, where+"[]")...)
		}
	case map[string]any:
		kind, found = "object", d.faultsOfMembers(schema, value, where)
	}
	if schema["type"] != nil && schema["type"] != kind {
		found = append(found, fmt.Sprintf("%s is no %s", where, schema["type"]))
	}
	return found
}

func (d *description) faultsOfMembers(schema, object map[string]any, where string) (found []string) {
	required, _ := schema["required"].([]any)
	for _, name := range required {
		if _, isThere := object[name.(string)]; !isThere {
			found = append(found, fmt.Sprintf("%s lacks %s", where, name))
		}
	}
	for name, value := range object {
		if member := d.at(schema, "properties", name); member != nil {
			found = append(found, d.faults(member, value, where+"."+name)...)
		} else if schema["properties"] != nil {
			found = append(found, where+" has the undescribed member "+name)
		}
	}
	return found
}
