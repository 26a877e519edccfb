package disclose

import (
	"slices"
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
)

func TestOrganisationsArePublicWhereThePolicySaysSo(t *testing.T) {
	publishes, withholds := &registry.RDDSPolicy{PublishOrganisations: true}, &registry.RDDSPolicy{}
	objection := &registry.Disclose{Fields: []string{"name.int", "addr.int", "voice"}}
	for _, test := range []struct {
		title    string
		policies []*registry.RDDSPolicy
		contact  registry.Contact
		withheld []string
	}{
		{"an organisation", []*registry.RDDSPolicy{publishes}, registry.Contact{Kind: registry.ContactOrganisation}, []string{"id", "fax", "email"}},
		{"one that objects", []*registry.RDDSPolicy{publishes}, registry.Contact{Kind: registry.ContactOrganisation, Disclose: objection}, []string{"id", "fax", "email"}},
		{"a person", []*registry.RDDSPolicy{publishes}, registry.Contact{Kind: registry.ContactPerson}, policy.ContactFields()},
		{"no kind", []*registry.RDDSPolicy{publishes}, registry.Contact{}, policy.ContactFields()},
		{"another TLD withholds it", []*registry.RDDSPolicy{publishes, withholds}, registry.Contact{Kind: registry.ContactOrganisation}, policy.ContactFields()},
		{"no TLD", nil, registry.Contact{Kind: registry.ContactOrganisation}, policy.ContactFields()},
	} {
		if got := withheldFields(test.policies, &test.contact, false, false); !slices.Equal(got, test.withheld) {
			t.Errorf("%s: %v are withheld, want %v", test.title, got, test.withheld)
		}
	}
}
