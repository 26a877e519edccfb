package console_test

import (
	"net/url"
	"testing"
)

func TestStorySearchFindsNumbers(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	own, auditor := s.as(t, "tech-a"), s.as(t, "auditor")
	own.order("contact/create", "name", "abroad-1", "person", "Caller", "city", "Suva", "cc", "FJ", "email", "c@mail.invalid", "voice", "+679.3312345",
		"identity", "120174-3399", "identity_type", "national", "identity_country", "FJ").submit("Create")
	for _, typed := range []string{"+679 331 2345", "006793312345", "331-2345", "1201743399"} {
		own.get("/search?q=" + url.QueryEscape(typed)).has("abroad-1: Caller, Suva")
		auditor.get("/search?q="+url.QueryEscape(typed)).lacks("abroad-1", "Suva")
	}
	own.get("/search?q=012345").lacks("abroad-1")
}
