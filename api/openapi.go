package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

const openAPIPath = "/v1/openapi.json"

const apiDescription = `The HTTP API of a Cadastre registry. A request is made as a person, with that person's roles: ` +
	`with a token from "cadastre api token create", or with the person's client certificate.

Amounts are decimal strings, times follow RFC 3339, and names are A-labels in answers. Requests must have no unknown members, ` +
	`and answers may gain members. Errors follow RFC 9457.

A body has at most %d bytes. Unless the node is set otherwise, a person may make %d requests a second there.`

// OpenAPI returns the description of all routes, by OpenAPI 3.0.
func OpenAPI() ([]byte, error) {
	s := &schemas{named: object{}, types: map[string]reflect.Type{}}
	paths := map[string]object{openAPIPath: {"get": object{
		"operationId": "getOpenAPI", "summary": "Get this file", "tags": []string{"me"}, "security": []any{},
		"responses": object{"200": response("The description of the API.", jsonType, object{"type": "object"}), "429": problemResponse(http.StatusTooManyRequests)},
	}}}
	for _, r := range routes() {
		if paths[r.path] == nil {
			paths[r.path] = object{}
		}
		paths[r.path][strings.ToLower(r.method)] = s.operation(&r)
	}
	problems := object{}
	for status, meaning := range problemStatuses {
		problems[problemName(status)] = response(meaning, problemType, s.of(reflect.TypeFor[Problem](), rules{}, false))
	}
	if s.err != nil {
		return nil, s.err
	}
	return json.MarshalIndent(object{
		"openapi":  "3.0.3",
		"info":     object{"title": "Cadastre", "version": "1", "description": fmt.Sprintf(apiDescription, maxBodyBytes, DefaultRequestsPerSecond)},
		"paths":    paths,
		"security": []any{object{"token": []any{}}},
		"components": object{
			"schemas": s.named, "responses": problems,
			"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer"}},
		},
	}, "", " ")
}

// problemStatuses are the statuses of errors, each with its meaning.
var problemStatuses = map[int]string{
	http.StatusBadRequest:            "The request is malformed.",
	http.StatusUnauthorized:          "The token or certificate is missing or not valid.",
	http.StatusPaymentRequired:       "The registrar's credit does not cover the charge.",
	http.StatusForbidden:             "The caller may not do this.",
	http.StatusNotFound:              "Something that the request names does not exist.",
	http.StatusConflict:              "The present state does not allow this.",
	http.StatusGone:                  "What the request asks for is no longer kept.",
	http.StatusPreconditionFailed:    "The object does not match If-Match.",
	http.StatusRequestEntityTooLarge: "The body is too large.",
	http.StatusUnsupportedMediaType:  "The body is not JSON.",
	http.StatusUnprocessableEntity:   "A rule refuses the request, or its Idempotency-Key was used for another.",
	http.StatusTooManyRequests:       "There were too many requests. Wait as Retry-After says.",
	http.StatusInternalServerError:   "The server has failed.",
	http.StatusServiceUnavailable:    "Try again as Retry-After says, with the same Idempotency-Key.",
}

func problemName(status int) string { return strings.ReplaceAll(http.StatusText(status), " ", "") }

func problemResponse(status int) object {
	return object{"$ref": "#/components/responses/" + problemName(status)}
}

func response(description, contentType string, schema object) object {
	return object{"description": description, "content": object{contentType: object{"schema": schema}}}
}

func (s *schemas) operation(r *route) object {
	operation := object{
		"operationId": r.id, "summary": r.summary, "description": strings.TrimSpace(r.description + " " + describeAccess(r.access)),
		"tags": []string{strings.Split(r.path, "/")[2]}, "parameters": s.parameters(r), "responses": s.responses(r),
	}
	if members := membersIn(r.input, inBody); len(members) > 0 {
		operation["requestBody"] = object{
			"required": slices.ContainsFunc(members, func(m member) bool { return m.isRequired }),
			"content":  object{jsonType: object{"schema": s.reference(upperFirst(r.id)+"Request", r.input, true)}},
		}
	}
	return operation
}

func (s *schemas) parameters(r *route) (parameters []object) {
	for _, m := range slices.Concat(membersIn(r.input, inPath), membersIn(r.input, inQuery)) {
		schema := s.ofMember(&m, true)
		parameter := object{"name": m.name, "in": m.place, "required": m.isRequired, "schema": schema}
		if doc := schema["description"]; doc != nil {
			parameter["description"] = doc
			delete(schema, "description")
		}
		parameters = append(parameters, parameter)
	}
	header := func(name, description string, schema object) {
		parameters = append(parameters, object{"name": name, "in": "header", "description": description, "schema": schema})
	}
	if r.isWrite() {
		header("Idempotency-Key", "A request that is repeated with the same key within 15 minutes, at any node, is carried out once.",
			object{"type": "string", "minLength": 1, "maxLength": maxKeyBytes})
	} else if r.contentType == "" {
		header("If-None-Match", "The ETag of an earlier answer.", object{"type": "string"})
	}
	if r.subject != 0 {
		header("If-Match", "The ETag with which the "+r.subject.String()+" was read. The request is refused if it has changed since.", object{"type": "string"})
	}
	return parameters
}

func (s *schemas) responses(r *route) object {
	responses := object{}
	success := strconv.Itoa(r.status)
	for status := range problemStatuses {
		responses[strconv.Itoa(status)] = problemResponse(status)
	}
	if r.contentType != "" {
		schema := object{"type": "string"}
		if !strings.HasPrefix(r.contentType, "text/") {
			schema["format"] = "binary"
		}
		mediaType, _, _ := strings.Cut(r.contentType, ";")
		responses[success] = response("The file.", mediaType, schema)
		return responses
	}
	answer := response("Success.", jsonType, s.of(r.output, rules{}, false))
	responses[success] = answer
	if !r.isWrite() {
		answer["headers"] = object{"ETag": object{"schema": object{"type": "string"}}}
		responses["304"] = object{"description": "The answer would match If-None-Match."}
		return responses
	}
	later := reflect.TypeFor[Outcome]()
	if reflect.PointerTo(r.output).Implements(reflect.TypeFor[hasOutcome]()) {
		later = r.output
	}
	responses["202"] = response("The change completes later, or waits for a second person.", jsonType, s.of(later, rules{}, false))
	return responses
}
