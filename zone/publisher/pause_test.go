package publisher_test

import (
	"fmt"
	"math"
	"net/netip"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (n *signingNode) asOperator(t *testing.T, command *fsmpb.Command) {
	t.Helper()
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}
	n.mustPropose(t, command)
}

func (n *signingNode) raiseLevel(t *testing.T) {
	t.Helper()
	n.asOperator(t, &fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}})
}

func (n *signingNode) guard(t *testing.T) (guard store.ZoneGuard) {
	t.Helper()
	if err := n.View(func(tx *store.ReadTx) error { guard = tx.ZoneGuard("example"); return nil }); err != nil {
		t.Fatal(err)
	}
	return guard
}

// remove deletes domains from the registry, and so from the zone.
func (n *signingNode) remove(t *testing.T, first, end int) {
	t.Helper()
	for i := first; i < end; i++ {
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: fmt.Sprintf("d%d.example", i)}}})
	}
}

// pausingNode has a signed zone of twelve old names with DS records, of which three may be missing.
type pausingNode struct {
	*rollingNode
	t *testing.T
}

func newPausingNode(t *testing.T, signing registry.SigningPolicy) pausingNode {
	n := pausingNode{newRollingNode(t, signing), t}
	n.raiseLevel(t)
	n.policy.MaxRemovedDelegations, n.policy.MaxRemovedPercent = 3, 1
	n.sign(t, signing)
	for i := range 12 {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
		n.secure(t, fmt.Sprintf("d%d.example", i))
	}
	n.pass(2 * time.Hour)
	return n
}

func (n pausingNode) command(format string, args ...any) *fsmpb.Command {
	command := &fsmpb.Command{}
	if err := protojson.Unmarshal(fmt.Appendf(nil, "{"+format+"}", args...), command); err != nil {
		n.t.Fatal(err)
	}
	return command
}

func (n pausingNode) send(format string, args ...any) { n.asRegistrar(n.t, n.command(format, args...)) }

func (n pausingNode) order(format string, args ...any) {
	n.asOperator(n.t, n.command(`"reason": "an order", `+format, args...))
}

// hold adds or removes clientHold for some of the names.
func (n pausingNode) hold(verb string, first, end int) {
	for i := first; i < end; i++ {
		n.send(`"domain_update": {"name": "d%d.example", "%s_statuses": ["clientHold"]}`, i, verb)
	}
}

func (n pausingNode) pass(span time.Duration) { n.advance(n.t, span) }

// want checks whether the zone is paused, and which of the twelve names it lacks.
func (n pausingNode) want(isPaused bool, lacks string) {
	n.t.Helper()
	n.pass(time.Second)
	var missing []string
	for i := range 12 {
		if !strings.Contains(n.text(fmt.Sprintf("d%d.example", i)), "\tNS\t") {
			missing = append(missing, fmt.Sprint(i))
		}
	}
	if guard := n.guard(n.t); guard.HeldAt.IsZero() == isPaused || strings.Join(missing, " ") != lacks {
		n.t.Fatalf("the zone lacks %v and has the pause %q; want it to lack [%s], paused: %t", missing, guard.Limit, lacks, isPaused)
	}
	_ = n.View(func(tx *store.ReadTx) error {
		tx.VerifyCounters(func() bool { return true }, func(m store.CounterMismatch) { n.t.Errorf("%+v", m) })
		return nil
	})
}

func (n pausingNode) text(owner string) string {
	text, _, _ := n.published(n.t, registry.DomainName(owner))
	return text
}

func TestAPauseWithholdsOnlyRemovals(t *testing.T) {
	for _, denial := range []registry.Denial{registry.DenialNSEC3, registry.DenialNSEC} {
		n := newPausingNode(t, registry.SigningPolicy{Denial: denial})
		n.send(`"host_create": {"name": "ns.d5.example", "roid": "H5", "addresses": ["wAACBQ=="]}`)
		n.send(`"domain_update": {"name": "d5.example", "add_name_servers": ["ns.d5.example"]}`)
		n.hold("add", 0, 3)
		n.want(false, "0 1 2")
		n.hold("add", 3, 9)
		n.addDelegation(t, "new")
		n.send(`"domain_update": {"name": "d11.example", "remove_all_ds": true}`)
		n.hold("remove", 0, 1)
		n.order(`"case_open": {"id": "C1", "type": "court", "names": ["d3.example"]}`)
		n.order(`"case_act": {"id": "C1", "hold": true}`)
		n.order(`"domain_server_update": {"name": "d10.example", "add_statuses": ["serverHold"]}`)
		n.want(true, "1 2 3 10")
		n.staysSigned(t, 20)
		n.want(true, "1 2 3 10")
		if n.text("new.example") == "" || strings.Contains(n.text("d11.example"), "\tDS\t") || !strings.Contains(n.text("d5.example"), "\tDS\t") || n.text("ns.d5.example") == "" {
			t.Errorf("the paused zone has\n%s%s%s%s", n.text("new.example"), n.text("d11.example"), n.text("d5.example"), n.text("ns.d5.example"))
		}
		n.order(`"zone_release": {"tld": "example"}`)
		n.hold("add", 9, 10)
		if n.want(false, "1 2 3 4 5 6 7 8 9 10"); n.text("ns.d5.example") != "" {
			t.Error("the glue has stayed")
		}
	}
}

// TestHoldsOfAVerificationCount: one request holds all names of a contact.
func TestHoldsOfAVerificationCount(t *testing.T) {
	signing := registry.SigningPolicy{Denial: registry.DenialNSEC3}
	n := newPausingNode(t, signing)
	n.policy.VerifyHoldAfterDays = math.MaxUint32 // at once
	n.sign(t, signing)
	n.send(`"contact_create": {"id": "many", "roid": "C9", "email": "many@mail.test", "postal": [{"type": "int", "name": "Many Names", "city": "Ede", "country_code": "NL"}]}`)
	for i := range 6 {
		n.send(`"domain_update": {"name": "d%d.example", "registrant": "many"}`, i)
	}
	n.order(`"contact_verification_request": {"id": "many", "fields": ["name"]}`)
	n.want(true, "0 1 2")
	n.order(`"case_open": {"id": "C1", "type": "court", "names": ["d4.example"]}`)
	n.order(`"case_act": {"id": "C1", "hold": true}`)
	n.want(true, "0 1 2 4")
}

func TestAParkedNameThatIsWithheldHasNoAddresses(t *testing.T) {
	signing := registry.SigningPolicy{Denial: registry.DenialNSEC3}
	n := newPausingNode(t, signing)
	n.policy.Parking.Addresses = []netip.Addr{netip.MustParseAddr("192.0.2.80")}
	n.sign(t, signing)
	n.hold("add", 0, 3)
	n.send(`"domain_update": {"name": "d3.example", "remove_all_ds": true, "remove_name_servers": ["ns.d3.net"]}`)
	if n.want(true, "0 1 2"); n.text("www.d3.example") != "" {
		t.Errorf("below the delegation is %s", n.text("www.d3.example"))
	}
	n.order(`"zone_release": {"tld": "example"}`)
	if n.want(false, "0 1 2 3"); !strings.Contains(n.text("www.d3.example"), "192.0.2.80") {
		t.Error("the name is not parked after the pause")
	}
}

func TestAPauseEndsByItself(t *testing.T) {
	n := newPausingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true})
	n.hold("add", 0, 8)
	n.want(true, "0 1 2")
	n.hold("remove", 0, 7)
	n.want(false, "7")

	n.hold("add", 0, 4) // again at once: the names were there an hour ago
	n.want(true, "0 1 7")
	n.pass(70 * time.Minute) // those three no longer count
	n.want(false, "0 1 2 3 7")
}

func TestNamesThatAreNotMissingDoNotCount(t *testing.T) {
	n := newPausingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	for i := range 12 {
		n.hold("add", i, i+1)
		n.want(false, fmt.Sprint(i))
		n.hold("remove", i, i+1)
		n.addDelegation(t, fmt.Sprintf("young%d", i))
		n.rest(t)
		n.send(`"domain_delete": {"name": "young%d.example"}`, i)
	}
	n.hold("add", 0, 3)
	n.pass(2 * time.Hour)
	n.hold("remove", 0, 3)
	n.hold("add", 0, 6) // the first three were not there an hour ago
	n.want(false, "0 1 2 3 4 5")
}

// TestAPauseOfLevel7LastsUntilItsRelease: what it keeps back was never counted.
func TestAPauseOfLevel7LastsUntilItsRelease(t *testing.T) {
	n := newLimitedNode(t)
	n.remove(t, 0, 4)
	n.settle(t)
	n.raiseLevel(t)
	n.settle(t)
	if text, _, _ := n.published(t, "d0.example"); text == "" || n.guard(t).HeldAt.IsZero() {
		t.Fatalf("the upgrade has ended the pause: %+v", n.guard(t))
	}
	n.asOperator(t, &fsmpb.Command{Reason: "intended", Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: "example"}}})
	n.settle(t)
	if text, _, _ := n.published(t, "d0.example"); text != "" {
		t.Errorf("after the release the zone has %s", text)
	}
}
