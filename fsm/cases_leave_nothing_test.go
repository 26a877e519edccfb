package fsm_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/size"
)

// TestCasesLeaveNothing opens and closes cases at random among random commands. Once all are
// closed, every object is as in a registry that got the same accepted commands and no cases.
func TestCasesLeaveNothing(t *testing.T) {
	for seed := range size.Of[uint64](2, 6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { workWithCases(t, rand.New(rand.NewPCG(seed, 23)), 300) })
	}
}

func workWithCases(t *testing.T, random *rand.Rand, steps int) {
	with, without := newWorld(t), newWorld(t)
	both := func(line string) string {
		answer := with.run(line)
		if strings.HasPrefix(answer, "ok") || strings.HasPrefix(answer, "accepted") || strings.HasPrefix(answer, "ticked") {
			if other := without.run(line); strings.Fields(other)[0] != strings.Fields(answer)[0] {
				t.Fatalf("%s: %s with cases, %s without", line, answer, other)
			}
		}
		return answer
	}
	both("operator tld_put @tld_sacrificial.json")
	for i, id := range []string{"reg-a", "reg-b"} {
		both(fmt.Sprintf(`operator registrar_create {"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000000}`, id, i))
		both(fmt.Sprintf(`%s contact_create {"id": "c-%s", "postal": [{"type": "int", "name": "A", "city": "B", "country_code": "CH"}], "email": "a@b"}`, id, id))
		both(fmt.Sprintf(`%s host_create {"name": "ns%d.elsewhere.test"}`, id, i))
	}
	names := []string{"a.example", "b.example", "c.example", "d.example", "e.example"}
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	cases, opened := []string{}, 0
	for range steps {
		with.now = with.now.Add(time.Hour)
		without.now = with.now
		name, registrar := pick(names...), pick("reg-a", "reg-b")
		switch random.IntN(9) {
		case 0:
			both(fmt.Sprintf(`%s domain_create {"name": %q, "registrant": "c-%s", "name_servers": ["ns0.elsewhere.test", "ns1.elsewhere.test"], "period_years": 5, "auth_info": $AUTH}`, registrar, name, registrar))
		case 1:
			both(fmt.Sprintf(`%s domain_update {"name": %q, "%s_statuses": [%q]}`, registrar, name, pick("add", "remove"), pick("clientHold", "clientTransferProhibited", "clientDeleteProhibited")))
		case 2:
			both(fmt.Sprintf(`%s domain_update {"name": %q, "%s_name_servers": ["ns0.elsewhere.test", "ns1.elsewhere.test"]}`, registrar, name, pick("add", "remove")))
		case 3:
			both(fmt.Sprintf(`operator! domain_server_update {"name": %q, "%s_statuses": [%q]}`, name, pick("add", "remove"), pick("serverHold", "serverUpdateProhibited", "serverTransferProhibited")))
		case 4:
			both(fmt.Sprintf(`operator! domain_server_transfer {"name": %q, "to": %q}`, name, registrar))
		case 5:
			opened++
			cases = append(cases, fmt.Sprint("C", opened))
			with.must(fmt.Sprintf(`operator! case_open {"id": "C%d", "type": "urs", "names": [%q, %q]}`, opened, name, pick(names...)))
		case 6, 7:
			if len(cases) > 0 {
				act := pick(`"lock": true`, `"hold": true`, `"redirect": {"names": ["ns1.urs.test", "ns2.urs.test"]}`)
				with.must(fmt.Sprintf(`operator! case_act {"id": %q, %s}`, pick(cases...), act))
			}
		case 8:
			if len(cases) > 0 {
				at := random.IntN(len(cases))
				with.must(fmt.Sprintf(`operator! case_close {"id": %q}`, cases[at]))
				cases = append(cases[:at], cases[at+1:]...)
			}
		}
		both("tick")
	}
	for _, id := range cases {
		with.must(fmt.Sprintf(`operator! case_close {"id": %q}`, id))
	}
	if got, want := with.shownObjects(), without.shownObjects(); got != want {
		t.Errorf("after all cases:\n%s\nwithout any:\n%s", got, want)
	}
}

// shownObjects is what there is to be seen of all domains, hosts and contacts but for when and by
// which command they changed.
func (w *world) shownObjects() string {
	var out strings.Builder
	w.view(func(tx *store.ReadTx) {
		tx.EachDomainAfter("", func(d *registry.Domain) bool {
			fmt.Fprintln(&out, d.Name, d.Sponsor, d.ExpiresAt, d.Registrant, d.Contacts, d.NameServers, d.Statuses, d.CaseStatuses, d.Redirect, d.IsDelegated(), d.Phase)
			return true
		})
		tx.EachHost(func(h *registry.Host) bool {
			fmt.Fprintln(&out, h.Name, h.Sponsor, h.Addresses, h.Statuses, tx.HostUsers(h.Name, 9))
			return true
		})
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			fmt.Fprintln(&out, c.ID, c.Sponsor, c.Postal, c.Statuses)
			return true
		})
	})
	return out.String()
}
