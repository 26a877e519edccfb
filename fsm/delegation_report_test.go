package fsm_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// TestRecordOfAFailingDelegation sends reports as a prober would, late and twice too, and changes
// the domain under them.
func TestRecordOfAFailingDelegation(t *testing.T) {
	w := newWorld(t)
	const servers = `["ns1.host.test", "ns2.host.test"]`
	for _, line := range []string{
		`operator tld_put @tld.json {"automation": {"checks": true}}`,
		`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`,
		`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`,
		`reg-a contact_create @contact.json`,
		`reg-a host_create {"name": "ns1.host.test"}`, `reg-a host_create {"name": "ns2.host.test"}`, `reg-a host_create {"name": "ns3.host.test"}`,
		`reg-a domain_create {"name": "shop.example", "registrant": "c-one", "name_servers": ` + servers + `, "auth_info": $AUTH}`,
	} {
		w.must(line)
	}
	report := func() (line string) {
		w.view(func(tx *store.ReadTx) {
			d, _ := tx.Domain("shop.example")
			line = fmt.Sprintf(`system delegation_report {"name": "shop.example", "digest": %q, "since_ms": 1, "tested_at_ms": %d, "nodes": ["n1"], "findings": [{"fault": 3, "server": "ns1.host.test"}]}`,
				base64.StdEncoding.EncodeToString(d.DelegationDigest()), w.now.UnixMilli())
		})
		return line
	}
	step := func(line string, isAccepted bool, want string) {
		t.Helper()
		if answer := w.run(line); strings.HasPrefix(answer, "ok") != isAccepted {
			t.Fatalf("%s: %s", line, answer)
		}
		var got []string
		w.view(func(tx *store.ReadTx) {
			tx.EachFailing("", "", "", func(f *registry.FailingDelegation) bool {
				got = append(got, "listed for "+string(f.Sponsor))
				return true
			})
			for _, id := range []registry.RegistrarID{"reg-a", "reg-b"} {
				for n := range tx.PollQueue(id).Count {
					if m, _ := tx.PollMessage(id, n+1); m.Kind == registry.PollDelegationFailing {
						got = append(got, "told "+string(id))
					}
				}
			}
		})
		if strings.Join(got, ", ") != want {
			t.Fatalf("after %s: %q, want %q", line, got, want)
		}
		w.now = w.now.Add(time.Hour)
	}
	first := report()
	step(first, true, "listed for reg-a, told reg-a")
	step(first, true, "listed for reg-a, told reg-a")
	step(report(), true, "listed for reg-a, told reg-a")
	step(`system delegation_report {"name": "shop.example", "nodes": ["n2"], "tested_at_ms": 946684800000}`, false, "listed for reg-a, told reg-a")
	step(`reg-a domain_renew {"name": "shop.example", "current_expiry_date": "2001-01-01"}`, true, "listed for reg-a, told reg-a")

	outdated := report()
	step(`reg-a domain_update {"name": "shop.example", "add_name_servers": ["ns3.host.test"]}`, true, "told reg-a")
	step(outdated, false, "told reg-a")
	step(report(), true, "listed for reg-a, told reg-a")
	step(`reg-a domain_update {"name": "shop.example", "add_statuses": ["clientHold"]}`, true, "told reg-a")
	step(report(), false, "told reg-a")
	step(`reg-a domain_update {"name": "shop.example", "remove_statuses": ["clientHold"]}`, true, "told reg-a")
	step(report(), true, "listed for reg-a, told reg-a")

	step(`operator! domain_server_transfer {"name": "shop.example", "to": "reg-b"}`, true, "listed for reg-b, told reg-a")
	step(report(), true, "listed for reg-b, told reg-a, told reg-b")
	step(strings.Replace(report(), `"server"`, `"got": "\u001b[2J", "server"`, 1), false, "listed for reg-b, told reg-a, told reg-b")
	step(`reg-b domain_delete {"name": "shop.example"}`, true, "told reg-a, told reg-b")
	w.checkInvariants()
}
