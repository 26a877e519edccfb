package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
)

const twoLabels = "at least two labels"

func TestNameServerNeedsTwoLabels(t *testing.T) {
	s := newOlderScenario(t, registry.LevelHostNames)
	for _, host := range []string{"ns1", "ns2", "ns1.host.test", "ns2.host.test"} {
		s.do(`reg-a host_create {"name": %q}`, host)
	}
	s.do(`reg-a domain_create {"name": "old.example", "registrant": "c-one", "name_servers": ["ns1", "ns2"]}`)
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelHostNames)
	s.do(`operator! case_open {"id": "C", "type": "court", "names": ["old.example"]}`)
	for _, line := range []string{
		`reg-a host_create {"name": "ns3"}`,
		`reg-a host_update {"name": "ns1.host.test", "new_name": "ns3"}`,
		`reg-a domain_create {"name": "new.example", "registrant": "c-one", "name_servers": ["ns1", "ns1.host.test"]}`,
		`operator! case_act {"id": "C", "redirect": {"names": ["ns1", "ns2.urs.test"]}}`,
	} {
		if answer := s.run(line); !strings.Contains(answer, twoLabels) {
			t.Errorf("%s: %s", line, answer)
		}
	}
	s.do(`reg-a domain_update {"name": "old.example", "add_name_servers": ["ns1.host.test"], "remove_name_servers": ["ns1"]}`)
	s.do(`reg-a host_delete {"name": "ns1"}`)
	s.do(`reg-a host_update {"name": "ns2", "new_name": "ns3.host.test"}`)
	want(s, "the corrected name servers", fmt.Sprint(slices.Sorted(slices.Values(s.domain("old.example").NameServers))), "[ns1.host.test ns3.host.test]")
}

func TestHostAttributeNeedsTwoLabels(t *testing.T) {
	s := newScenario(t, "")
	s.addAttributeTLD()
	answer := s.run(`reg-a domain_create {"name": "bank.other", "registrant": "c-one", "host_attributes": [{"name": "ns.host.test"}, {"name": "and"}]}`)
	want(s, "the refusal names the rule", strings.Contains(answer, twoLabels), true)
}
