package fsm_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// usualRows is how many rows a command reads, and how many it writes, at most.
	usualRows = 2500
	// grantRows is the bound of a grant of access: of the grants there are so many at most, and
	// those that ended go first.
	grantRows = 20_100
	// renameRows is the bound of a rename, which takes all delegations to the host along:
	// renamedUsers at most.
	renameRows, renamedUsers = 20_000, 2000
)

// manyObjects stands for any number: far above all bounds of one command. -objects raises it.
func manyObjects() int { return flag.Lookup("objects").Value.(flag.Getter).Get().(int) }

// crowdedRegistry has that many objects of each kind around the same few names.
func crowdedRegistry(t *testing.T, around int) *world {
	w := registryWith(t, "tld_expire.json")
	sacrificing, err := os.ReadFile("testdata/tld_sacrificial.json")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer("kept.example", "live.kept", ".example", ".kept", `"example"`, `"kept"`, `"T1"`, `"T2"`, "\n", " ").Replace(string(sacrificing))
	w.must("operator tld_put " + text)
	w.must(`operator registrar_update {"id": "reg-a", "add_tlds": ["kept"], "deposit_minor": 1000000000}`)
	w.must(`operator registrar_update {"id": "reg-b", "add_tlds": ["kept"]}`)
	w.must(`reg-b contact_create {"id": "c-two", "postal": [{"type": "int", "name": "B", "city": "Berlin", "country_code": "DE"}], "email": "b@b"}`)
	for _, name := range []string{"hoster.example", "hoster.kept", "changed.example", "gone.kept", "plain.example"} {
		w.must(fmt.Sprintf(`reg-a domain_create {"name": %q, "registrant": "c-one", "period_years": 2, "auth_info": $AUTH}`, name))
	}
	for _, line := range []string{
		`host_create {"name": "ns0.hoster.example", "addresses": ["wAACCg=="]}`, `host_create {"name": "ns0.hoster.kept", "addresses": ["wAACCg=="]}`,
		`host_create {"name": "busy.hoster.example", "addresses": ["wAACCg=="]}`,
		`host_create {"name": "ns1.hoster.kept", "addresses": ["wAACCg=="]}`, `contact_create {"id": "many-0", "postal": [{"type": "int", "name": "A", "city": "B", "country_code": "CH"}], "email": "a@b"}`,
		`domain_create {"name": "user0.example", "registrant": "c-one", "period_years": 5, "name_servers": ["ns0.hoster.example", "ns0.hoster.kept", "ns1.hoster.kept"]}`,
	} {
		w.must("reg-a " + line)
	}
	w.multiply(around)
	return w
}

// multiply has so many of each kind where crowdedRegistry has one, and as many versions of one
// domain.
func (w *world) multiply(around int) {
	var host, moved *registry.Host
	var contact *registry.Contact
	var user, changed *registry.Domain
	w.view(func(tx *store.ReadTx) {
		host, _ = tx.Host("ns0.hoster.example")
		moved, _ = tx.Host("ns0.hoster.kept")
		contact, _ = tx.Contact("many-0")
		user, _ = tx.Domain("user0.example")
		changed, _ = tx.Domain("changed.example")
	})
	w.bulk(around, func(tx *store.Tx, n int) {
		h, m, c, d := *host, *moved, *contact, *user
		h.Name, h.ROID = registry.DomainName(fmt.Sprintf("ns%d.hoster.example", n+1)), registry.ROID(fmt.Sprintf("BH%d-EX", n))
		tx.PutHost(nil, &h)
		m.Name, m.ROID = registry.DomainName(fmt.Sprintf("ns%d.hoster.kept", n+2)), registry.ROID(fmt.Sprintf("BM%d-EX", n))
		tx.PutHost(nil, &m)
		c.ID, c.ROID = registry.ContactID(fmt.Sprintf("many-%d", n+1)), registry.ROID(fmt.Sprintf("BC%d-EX", n))
		tx.PutContact(nil, &c)
		d.Name, d.ROID = registry.DomainName(fmt.Sprintf("user%d.example", n+1)), registry.ROID(fmt.Sprintf("BD%d-EX", n))
		if n < renamedUsers {
			d.NameServers = append(slices.Clone(d.NameServers), "busy.hoster.example")
		}
		tx.PutDomain(nil, &d)
	})
	w.bulk(around, func(tx *store.Tx, _ int) { tx.PutDomain(changed, changed) })
}

// TestWorkOfACommandIsBounded counts the rows that each command reads and writes beside ten objects
// and beside thousands.
func TestWorkOfACommandIsBounded(t *testing.T) {
	for _, around := range []int{10, manyObjects()} {
		t.Run(fmt.Sprint(around), func(t *testing.T) {
			w := crowdedRegistry(t, around)
			for _, line := range boundedCommands() {
				line, isRename := strings.CutPrefix(line, "rename ")
				line, mayFail := strings.CutPrefix(line, "refused ")
				if at, isTime := strings.CutPrefix(line, "until "); isTime {
					w.run("at " + at)
					w.ticksWithin(usualRows)
					continue
				}
				before := w.store.Work()
				answer := w.run(line)
				if !mayFail && !strings.HasPrefix(answer, "ok") && !strings.HasPrefix(answer, "accepted") {
					t.Errorf("%s: %s", line, answer)
				}
				limit := uint64(usualRows)
				if isRename {
					limit = renameRows
				}
				w.checkWork(line, before, limit)
			}
		})
	}
}

func (w *world) checkWork(what string, before store.Work, limit uint64) {
	w.t.Helper()
	after := w.store.Work()
	if read, written := after.Read-before.Read, after.Written-before.Written; read > limit || written > limit {
		w.t.Errorf("%s read %d rows and wrote %d, allowed are %d", what, read, written, limit)
	}
}

// ticksWithin ticks until nothing is due. A tick does more than one command, but not more for more
// objects.
func (w *world) ticksWithin(limit uint64) {
	w.t.Helper()
	const perTick = 20 // things that one tick may do, each as costly as a command
	for ticks := 0; ; ticks++ {
		before := w.store.Work()
		more := w.tick().GetMoreDue()
		w.checkWork("a tick", before, perTick*limit)
		due := false
		w.view(func(tx *store.ReadTx) { due = fsm.Rules().HasWork(tx) })
		if !more && !due {
			return
		}
		if ticks > manyObjects() {
			w.t.Fatal("work is due for ever")
		}
	}
}

// boundedCommands touch the names that have so many objects around them. "rename" marks those that
// may do more.
func boundedCommands() []string {
	return []string{
		`reg-a contact_create {"id": "c-new", "postal": [{"type": "int", "name": "A", "city": "B", "country_code": "CH"}], "email": "a@b"}`,
		`reg-a contact_update {"id": "c-one", "email": "new@b"}`,
		`refused reg-a contact_delete {"id": "c-one"}`,
		`reg-a contact_delete {"id": "c-new"}`,
		`reg-a host_create {"name": "new.hoster.example", "addresses": ["wAACCg=="]}`,
		`reg-a host_update {"name": "ns1.hoster.example", "add_addresses": ["wAACCw=="]}`,
		`refused reg-a host_delete {"name": "ns0.hoster.example"}`,
		`reg-a host_delete {"name": "new.hoster.example"}`,
		`rename reg-a host_update {"name": "busy.hoster.example", "new_name": "idle.hoster.example"}`,
		`refused reg-a host_update {"name": "ns0.hoster.example", "new_name": "moved.hoster.example"}`,
		`reg-a domain_create {"name": "new.example", "registrant": "c-one", "name_servers": ["ns2.hoster.example", "ns3.hoster.example"]}`,
		`reg-a domain_update {"name": "hoster.example", "add_name_servers": ["ns2.hoster.example", "ns3.hoster.example"]}`,
		`reg-a domain_update {"name": "changed.example", "add_name_servers": ["ns2.hoster.example", "ns3.hoster.example"]}`,
		`reg-a domain_renew {"name": "changed.example", "current_expiry_date": "2002-01-01"}`,
		`refused reg-a domain_delete {"name": "hoster.example"}`,
		`operator! domain_server_update {"name": "hoster.example", "add_statuses": ["serverHold"]}`,
		`operator! host_server_update {"name": "ns2.hoster.example", "add_statuses": ["serverDeleteProhibited"]}`,
		`reg-b domain_transfer_request {"name": "hoster.example", "auth_proof": $AUTH}`,
		`reg-a domain_transfer_approve {"name": "hoster.example"}`,
		`reg-b host_update {"name": "ns9.hoster.example", "add_addresses": ["wAACCw=="]}`,
		`refused reg-a host_update {"name": "ns8.hoster.example", "add_addresses": ["wAACCw=="]}`,
		`reg-b domain_transfer_request {"name": "changed.example", "auth_proof": $AUTH}`,
		`reg-b domain_transfer_request {"name": "hoster.kept", "auth_proof": $AUTH}`,
		`operator! domain_server_set {"name": "hoster.example", "name_servers": {"names": ["ns1.court.test", "ns2.court.test"]}}`,
		`operator! domain_server_transfer {"name": "hoster.example", "to": "reg-a"}`,
		`until 2000-01-20T00:00:00Z`,
		`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`,
		`until 2000-02-20T00:00:00Z`,
		`operator! domain_server_delete {"name": "hoster.example", "now": true}`,
		`reg-b domain_delete {"name": "hoster.kept"}`,
		`reg-b domain_delete {"name": "changed.example"}`,
		`until 2000-04-20T00:00:00Z`,
		`reg-b domain_create {"name": "hoster.kept", "registrant": "c-two"}`,
	}
}
