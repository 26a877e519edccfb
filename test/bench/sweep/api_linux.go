package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// parameter is one of an operation in the OpenAPI file.
type parameter struct {
	Name     string `json:"name"`
	In       string `json:"in"`
	Required bool   `json:"required"`
	Schema   struct {
		Type string   `json:"type"`
		Enum []string `json:"enum"`
	} `json:"schema"`
}

// timeAPI times every GET route of the OpenAPI file, plain and with each of its filters.
func (s *sweep) timeAPI(ctx context.Context) error {
	staff, staffErr := s.logInToAPI(ctx, "API", "--person", "operator")
	manager, managerErr := s.logInToAPI(ctx, "API (registrar)", "--person", "manager-a", "--registrar", largeRegistrar)
	if err := errors.Join(staffErr, managerErr); err != nil {
		return err
	}
	a, err := staff.send(ctx, http.MethodGet, "/v1/openapi.json", nil)
	if err != nil {
		return err
	}
	var file struct {
		Paths map[string]map[string]struct {
			Parameters []parameter `json:"parameters"`
		} `json:"paths"`
	}
	if err := json.Unmarshal(a.body, &file); err != nil || len(file.Paths) == 0 {
		return errors.Join(fmt.Errorf("the OpenAPI file came with status %d and without routes", a.status), err)
	}
	for _, pattern := range slices.Sorted(maps.Keys(file.Paths)) {
		operation, hasGet := file.Paths[pattern]["get"]
		if !hasGet {
			continue
		}
		for _, request := range s.requestsOf(pattern, operation.Parameters) {
			s.timeRequest(ctx, request, staff, manager)
		}
	}
	return nil
}

// requestsOf returns the pattern with each of the choices in its path and with its required
// parameters, and the first of those with each filter.
func (s *sweep) requestsOf(pattern string, parameters []parameter) []string {
	requests := []string{pattern}
	var filters []string
	for _, p := range parameters {
		values := p.Schema.Enum
		switch sample := s.samples.filter(p.Name); {
		case p.In == "header" || p.Name == "limit":
			continue
		case p.Schema.Type == "boolean":
			values = []string{"true"}
		case len(values) == 0 && p.In == "query" && sample != "":
			values = []string{sample}
		}
		switch {
		case p.In == "path" && len(values) > 0:
			requests = nil
			for _, value := range values {
				requests = append(requests, strings.Replace(pattern, "{"+p.Name+"}", value, 1))
			}
		case p.In == "path":
		case len(values) == 0:
			s.leaveOut("API ?"+p.Name, "there is no sample for this parameter")
		case p.Required:
			for i := range requests {
				requests[i] = withParameter(requests[i], p.Name+"="+url.QueryEscape(values[0]))
			}
		default:
			for _, value := range values[:min(len(values), choicesOfFilter)] {
				filters = append(filters, p.Name+"="+url.QueryEscape(value))
			}
		}
	}
	for _, filter := range filters {
		requests = append(requests, withParameter(requests[0], filter))
	}
	return requests
}

func withParameter(address, pair string) string {
	if strings.Contains(address, "?") {
		return address + "&" + pair
	}
	return address + "?" + pair
}

// timeRequest times a request for each person. It fails if it is there for none of them.
func (s *sweep) timeRequest(ctx context.Context, request string, people ...*client) {
	pattern, query, _ := strings.Cut(request, "?")
	address, problem := s.samples.fillPath(pattern)
	if problem != nil {
		s.fail(people[0].name+" "+request, problem)
		return
	}
	if strings.HasSuffix(pattern, "/dry-run") {
		address = strings.Replace(address, closedMonth, openMonth, 1)
	}
	isTimed := false
	for _, person := range people {
		feature := person.name + " " + request
		if !s.wants(feature) {
			continue
		}
		if f, _ := s.timeGet(ctx, person, feature, address+"?"+query); !errors.Is(f.err, errNotThere) {
			s.record(f)
			isTimed = true
		}
	}
	if !isTimed {
		s.fail(people[0].name+" "+request, errNotThere)
	}
}
