package disclose

import (
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// TestSearchesKnowWhatIsShown: the index of names is by consent, which must mean what the answers make of it.
func TestSearchesKnowWhatIsShown(t *testing.T) {
	closed, open := []*registry.RDDSPolicy{{}}, []*registry.RDDSPolicy{{Disclosed: []string{policy.FieldName}}}
	forms := [][]registry.PostalInfo{{{Type: "int", Name: "Int"}}, {{Type: "loc", Name: "Loc"}}, {{Type: "loc", Name: "Loc"}, {Type: "int", Name: "Int"}}, {{Type: "int", Name: "Int"}, {Type: "loc", Name: "Loc"}}}
	disclosures := []*registry.Disclose{nil}
	for _, flag := range []bool{false, true} {
		for _, fields := range [][]string{{"name.int"}, {"name.loc"}, {"name.loc", "name.int"}, {"org.int", "email"}, {"email", "name.loc"}} {
			disclosures = append(disclosures, &registry.Disclose{Flag: flag, Fields: fields})
		}
	}
	seen := map[registry.Consent]int{}
	for _, postal := range forms {
		for _, disclose := range disclosures {
			c := &registry.Contact{Postal: postal, Disclose: disclose}
			name, consent := c.ShownName()
			seen[consent]++
			if name != postalOf(c).Name || shows(closed, c, policy.FieldName) != (consent == registry.ConsentGiven) || shows(open, c, policy.FieldName) != (consent != registry.ConsentRefused) {
				t.Errorf("%+v with %+v is found as %q with consent %d", postal, disclose, name, consent)
			}
		}
	}
	if len(seen) != 3 {
		t.Errorf("the consents seen are %v", seen)
	}
}
