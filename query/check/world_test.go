package check_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/zone"
)

// world is a state machine with the TLDs .example, .bank (where staff review registrations and
// delegations) and .old (which renews nothing by itself), and the registrars reg-a and reg-b.
type world struct {
	*logtest.Registry
	commands int
}

const policyJSON = `{"name": %q, "roid": "T%[1]s", "policy": {"roid_suffix": "EX", "currency": "EUR", "create_price_minor": 1000,
 "renew_price_minor": 1000, "transfer_price_minor": 1000, "min_period_years": 1, "max_period_years": 10, "max_name_servers": 13, "max_contacts": 4,
 "redemption_days": 30, "pending_delete_days": 5, "allow_private_addresses": true, "soa_mname": "a.nic.%[1]s", "soa_rname": "h.nic.%[1]s",
 "apex_servers": [{"name": "a.nic.%[1]s", "addresses": ["wAACAQ=="]}], "soa_refresh_seconds": 60, "soa_retry_seconds": 60,
 "soa_expire_seconds": 60, "soa_minimum_seconds": 60, "apex_ttl_seconds": 60, "delegation_ttl_seconds": 60, %s}}`

func newWorld(t testing.TB, level uint32) *world {
	start := logtest.At(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
	w := &world{Registry: logtest.New(t, logtest.Empty(), logtest.Level(level), logtest.InDir(t.TempDir()), start)}
	w.do("operator", "tld_put", policyJSON, "example", `"auto_renew": true, "no_sacrificial_domain": true`)
	w.do("operator", "tld_put", policyJSON, "bank", `"approval": {"needed_for": [1, 4], "days": 10}, "auto_renew": true, "sacrificial_domain": "kept.bank"`)
	w.do("operator", "tld_put", policyJSON, "old", `"expiry_grace_days": 30, "no_sacrificial_domain": true`)
	for _, id := range []string{"reg-a", "reg-b"} {
		w.do("operator", "registrar_create", `{"id": %q, "roid": "R%s", "currency": "EUR", "tlds": ["example", "bank", "old"], "opening_deposit_minor": 10000000000}`, id, id[4:])
	}
	w.settle()
	return w
}

// command makes a command of a registrar, of "system", or of an operator of any other name.
func (w *world) command(actor, verb, format string, args ...any) *fsmpb.Command {
	w.T.Helper()
	c, err := logtest.Parse(actor, fmt.Sprintf("%q: %s", verb, fmt.Sprintf(format, args...)))
	logtest.Check(w.T, err)
	w.commands++
	body := c.ProtoReflect().Mutable(c.ProtoReflect().WhichOneof(c.ProtoReflect().Descriptor().Oneofs().ByName("body"))).Message()
	if roid := body.Descriptor().Fields().ByName("roid"); roid != nil && !body.Has(roid) {
		body.Set(roid, protoreflect.ValueOfString(fmt.Sprint("X", w.commands)))
	}
	if actor != "system" && !strings.HasPrefix(actor, "reg-") {
		c.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_OPERATOR
		c.Reason = "a reason"
	}
	return c
}

func (w *world) do(actor, verb, format string, args ...any) {
	w.T.Helper()
	w.MustApply(w.command(actor, verb, format, args...))
}

// write changes the state past all rules.
func (w *world) write(fn func(tx *store.Tx)) {
	w.T.Helper()
	index := w.Index() + 1
	err := w.Store.Update(func(tx *store.Tx) error {
		tx.BeginEntry(index, 1)
		fn(tx)
		tx.Keep()
		tx.EndEntry()
		return nil
	})
	if err != nil {
		w.T.Fatal(err)
	}
}

// raise raises the feature level as far as it goes, and ticks until the repair has finished.
func (w *world) raise() {
	w.T.Helper()
	w.write(func(tx *store.Tx) { // whatever roles there are
		if _, hasRoles := tx.StaffPerson("upgrader"); hasRoles {
			tx.PutPerson(&registry.Person{Name: "upgrader", Roles: []registry.PersonRole{registry.KeeperRole}})
		}
	})
	w.RaiseLevel("upgrader")
	w.tickWhile((*store.ReadTx).IsRepairing)
}

// maxTicks is above the longest work in a kept history: at level 10, the erasure of 201 copies of a contact takes 8289 ticks.
const maxTicks = 20_000

func (w *world) tickWhile(condition func(*store.ReadTx) bool) {
	w.T.Helper()
	for ticks, isDue := 0, true; isDue; ticks++ {
		if ticks > maxTicks {
			w.T.Fatal("work is due for ever")
		}
		w.do("system", "tick", "{}")
		w.View(func(tx *store.ReadTx) { isDue = condition(tx) })
	}
}

// settle does what is due and publishes the zones.
func (w *world) settle() {
	w.T.Helper()
	w.tickWhile(fsm.Rules().HasWork)
	var tlds []*registry.TLD
	w.View(func(tx *store.ReadTx) { tlds = tx.TLDs() })
	for _, tld := range tlds {
		for w.publish(tld.Name) {
		}
	}
}

// publish publishes some of the names that await it, and reports whether there were any.
func (w *world) publish(name registry.DomainName) bool {
	w.T.Helper()
	p := &fsmpb.ZonePublish{Tld: string(name), ReadIndex: w.Index()}
	w.View(func(tx *store.ReadTx) {
		tld, _ := tx.TLD(name)
		p.BaseSerial = tx.ZoneState(name).Serial
		p.Serial = p.GetBaseSerial() + 1
		for _, owner := range tx.Dirty(name, 500) {
			records, err := zone.Records(tx, tld, owner, p.GetSerial())
			if err != nil {
				w.T.Fatal(err)
			}
			p.Cleaned = append(p.Cleaned, string(owner))
			p.Changes = append(p.Changes, &fsmpb.OwnerChange{Owner: string(owner), Rrs: records})
		}
	})
	if len(p.GetCleaned()) == 0 {
		return false
	}
	w.MustApply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM}, Body: &fsmpb.Command_ZonePublish{ZonePublish: p}})
	return true
}

func (w *world) passDays(days int) {
	w.T.Helper()
	w.Now = w.Now.AddDate(0, 0, days)
	w.settle()
}

func (w *world) domain(name registry.DomainName) (d *registry.Domain) {
	w.View(func(tx *store.ReadTx) { d, _ = tx.Domain(name) })
	return d
}

// decide is the decision of staff about what waits at a domain.
func (w *world) decide(name registry.DomainName, approve bool) {
	w.T.Helper()
	w.do("clerk", "approval_decide", `{"number": %d, "approve": %t}`, w.domain(name).Pending.Proposal, approve)
}

func (w *world) problems(skip ...check.Part) (found []check.Problem) {
	w.T.Helper()
	w.View(func(tx *store.ReadTx) {
		if err := check.Run(w.T.Context(), tx, check.Options{Skip: skip}, func(p check.Problem) { found = append(found, p) }); err != nil {
			w.T.Fatal(err)
		}
	})
	return found
}

// expect requires exactly these problems, each given as "kind: object".
func (w *world) expect(want ...string) {
	w.T.Helper()
	var got []string
	found := w.problems()
	for _, p := range found {
		got = append(got, fmt.Sprintf("%s: %s", p.Kind, p.Object))
		if p.Message == "" || p.Fix == "" {
			w.T.Errorf("%+v does not say what is wrong and what to do", p)
		}
	}
	slices.Sort(got)
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Compact(got), cmpopts.EquateEmpty()); diff != "" {
		w.T.Errorf("problems (-want +got):\n%s\n%v", diff, found)
	}
}
