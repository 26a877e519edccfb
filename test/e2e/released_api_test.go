package e2e

import (
	"encoding/json"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"cadastre/api"
	"cadastre/test/released"
)

// The parts of the OpenAPI file on which clients rely.
type (
	apiDescription struct {
		Paths      map[string]map[string]apiOperation
		Components struct {
			Schemas   map[string]*apiSchema
			Responses map[string]apiContent
		}
	}
	apiOperation struct {
		OperationID string
		Parameters  []struct {
			Name, In string
			Required bool
			Schema   *apiSchema
		}
		RequestBody *apiContent
		Responses   map[string]apiContent
	}
	// apiContent is the body of a request, or a response.
	apiContent struct {
		Required bool
		Headers  map[string]any
		Content  map[string]struct{ Schema *apiSchema }
	}
	apiSchema struct {
		Ref            string `json:"$ref"`
		Type, Format   string
		Nullable       bool
		Enum, Required []string
		AllOf          []*apiSchema
		Items          *apiSchema
		Properties     map[string]*apiSchema
		// AdditionalProperties is false for an input, and the schema of the values for a map.
		AdditionalProperties json.RawMessage
	}
)

// apiPromises are lines that stay true when the API only gains something.
type apiPromises struct {
	t     *testing.T
	lines []string
	// required has the route or schema of each input that a request must have.
	required map[string]string
}

func promisesOf(t *testing.T, file []byte) *apiPromises {
	var d apiDescription
	noError(t, json.Unmarshal(file, &d))
	p := &apiPromises{t: t, required: map[string]string{}}
	for route, operations := range d.Paths {
		for method, operation := range operations {
			p.operation(strings.ToUpper(method)+" "+route, &operation)
		}
	}
	for name, response := range d.Components.Responses {
		p.content("response "+name, response)
	}
	for name, schema := range d.Components.Schemas {
		name = "schema " + name
		p.lines = append(p.lines, name)
		for member, kind := range schema.Properties {
			p.schema(name+"."+member, kind)
			switch isRequired := slices.Contains(schema.Required, member); {
			case string(schema.AdditionalProperties) == "false":
				p.input(name, name+"."+member, isRequired)
			case isRequired && kind.Nullable:
				p.lines = append(p.lines, name+"."+member+" is present")
			case isRequired:
				p.lines = append(p.lines, name+"."+member+" is present", name+"."+member+" is not null")
			}
		}
	}
	return p
}

func (p *apiPromises) operation(route string, o *apiOperation) {
	p.lines = append(p.lines, route, route+" is "+o.OperationID)
	for _, parameter := range o.Parameters {
		name := route + " " + parameter.In + " " + parameter.Name
		p.input(route, name, parameter.Required)
		p.schema(name, parameter.Schema)
	}
	if o.RequestBody != nil {
		p.input(route, route+" body", o.RequestBody.Required)
		p.content(route+" body", *o.RequestBody)
	}
	for status, response := range o.Responses {
		p.content(route+" "+status, response)
	}
}

func (p *apiPromises) input(owner, name string, isRequired bool) {
	if p.lines = append(p.lines, name); isRequired {
		p.required[name] = owner
	} else {
		p.lines = append(p.lines, name+" is optional")
	}
}

func (p *apiPromises) content(name string, c apiContent) {
	p.lines = append(p.lines, name)
	for header := range c.Headers {
		p.lines = append(p.lines, name+" header "+header)
	}
	for mediaType, content := range c.Content {
		p.schema(name+" "+mediaType, content.Schema)
	}
}

func (p *apiPromises) schema(name string, s *apiSchema) {
	switch {
	case len(s.AllOf) == 1:
		p.schema(name, s.AllOf[0])
	case s.Ref != "":
		p.lines = append(p.lines, name+": "+path.Base(s.Ref))
	case s.Items != nil:
		p.schema(name+"[]", s.Items)
	case strings.HasPrefix(string(s.AdditionalProperties), "{"):
		var values apiSchema
		noError(p.t, json.Unmarshal(s.AdditionalProperties, &values))
		p.schema(name+"{}", &values)
	default:
		p.lines = append(p.lines, strings.TrimSpace(name+": "+s.Type))
		if s.Format != "" {
			p.lines = append(p.lines, name+" as "+s.Format)
		}
		for _, value := range s.Enum {
			p.lines = append(p.lines, name+" = "+value)
		}
	}
}

// newlyRequired returns the required inputs that were added to a route or schema of the earlier lines.
func (p *apiPromises) newlyRequired(earlier []string) (names []string) {
	for name, owner := range p.required {
		if slices.Contains(earlier, owner) && !slices.Contains(earlier, name) {
			names = append(names, name)
		}
	}
	return names
}

// TestReleasedAPI: the OpenAPI file has every route, parameter, status, member, type and enum value of
// a release, and a request that was complete still is.
func TestReleasedAPI(t *testing.T) {
	const list = releasedDir + "openapi.txt"
	file, err := api.OpenAPI()
	noError(t, err)
	present := promisesOf(t, file)
	earlier, _ := os.ReadFile(list) // Require reports a missing list
	if names := present.newlyRequired(strings.Split(string(earlier), "\n")); len(names) > 0 {
		t.Fatalf("%q are new and required, so the requests of released clients fail: make them optional", names)
	}
	released.Require(t, list, present.lines)
}

// TestWhatBreaksClientsOfTheAPI changes a small file in ways that do and do not.
func TestWhatBreaksClientsOfTheAPI(t *testing.T) {
	const file = `{"paths": {"/a": {"post": {"parameters": [{"name": "q", "in": "query", "schema": {"type": "string", "enum": ["x", "y"]}}],
		"responses": {"201": {}, "404": {"$ref": "#/NotFound"}}}}}, "components": {"schemas": {
		"In": {"additionalProperties": false, "required": ["name"], "properties": {"name": {"type": "string"}, "years": {"type": "integer"}}},
		"Out": {"required": ["id"], "properties": {"id": {"type": "string"}}}}}}`
	earlier := promisesOf(t, []byte(file)).lines
	for _, tt := range []struct {
		from, to string
		breaks   bool
	}{
		{`"/a"`, `"/b"`, true},
		{`"q"`, `"p"`, true},
		{`"in": "query"`, `"in": "query", "required": true`, true},
		{`"parameters": [`, `"parameters": [{"name": "p", "in": "query", "required": true, "schema": {}}, `, true},
		{`"responses"`, `"requestBody": {"required": true}, "responses"`, true},
		{`"x", `, ``, true},
		{`"201"`, `"200"`, true},
		{`"404"`, `"410"`, true},
		{`"integer"`, `"string"`, true},
		{`["name"]`, `["name", "years"]`, true},
		{`["name"], "properties": {`, `["name", "more"], "properties": {"more": {}, `, true},
		{`["id"]`, `[]`, true},
		{`"id": {`, `"id": {"nullable": true, `, true},
		{`"x", `, `"w", "x", `, false},
		{`["name"]`, `[]`, false},
		{`"years": {`, `"more": {}, "years": {`, false},
		{`["id"], "properties": {`, `["id", "more"], "properties": {"more": {}, `, false},
		{`"/a"`, `"/b": {"post": {"requestBody": {"required": true}}}, "/a"`, false},
	} {
		p := promisesOf(t, []byte(strings.Replace(file, tt.from, tt.to, 1)))
		hasLost := slices.ContainsFunc(earlier, func(line string) bool { return !slices.Contains(p.lines, line) })
		if breaks := hasLost || len(p.newlyRequired(earlier)) > 0; breaks != tt.breaks {
			t.Errorf("%s in the place of %s: breaks is %t", tt.to, tt.from, breaks)
		}
	}
}
