package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/health"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

// keyOperator does to the letter what "cadastre status" says about keys, and plays the parent.
type keyOperator struct {
	t   *testing.T
	c   *devtest.Cluster
	now time.Time
	// parent has the tags in the parent's DS set, and seen all that resolvers may have fetched.
	parent []uint16
	seen   []trustChain
}

// trustChain is what was served at a time: the tags in the DS set, and those that sign the DNSKEY set.
type trustChain struct {
	at              time.Time
	parent, signers []uint16
}

// look requires that EPP takes a name, and that any DS set of the last day leads to any DNSKEY set of it.
func (o *keyOperator) look() {
	o.t.Helper()
	registerSigned(o.c, fmt.Sprintf("name%d.example", len(o.seen)))
	chain := trustChain{at: o.now, parent: slices.Clone(o.parent)}
	query := new(dns.Msg).SetQuestion("example.", dns.TypeDNSKEY).SetEdns0(4096, true)
	reply, _, err := (&dns.Client{Net: "tcp", Timeout: clientTimeout}).Exchange(query, o.c.Node("n1").DNS)
	noError(o.t, err)
	for _, rr := range reply.Answer {
		if sig, is := rr.(*dns.RRSIG); is && sig.ValidityPeriod(o.now) {
			chain.signers = append(chain.signers, sig.KeyTag)
		}
	}
	o.seen = append(o.seen, chain)
	leads := func(from, to trustChain) bool {
		return slices.ContainsFunc(from.parent, func(tag uint16) bool { return slices.Contains(to.signers, tag) })
	}
	for _, cached := range o.seen {
		if o.now.Sub(cached.at) <= 24*time.Hour && (!leads(cached, chain) || !leads(chain, cached)) {
			o.t.Fatalf("validation fails between %+v and %+v", cached, chain)
		}
	}
}

func (o *keyOperator) wait(span time.Duration) {
	o.t.Helper()
	result := o.c.CLI("clock", "advance", span.String())
	if result.Code != 0 && !strings.Contains(result.Stderr, "the zone cannot be signed") {
		o.t.Fatal(result.Stderr)
	}
	o.now = o.now.Add(span)
	o.look()
}

// advice returns what the status asks for, or "".
func (o *keyOperator) advice() string {
	o.wait(time.Minute) // the leader does what it can
	var status struct {
		ToDo []health.Finding `json:"to_do"`
	}
	noError(o.t, json.Unmarshal([]byte(o.c.CLI("status", "--json").Stdout), &status))
	for _, finding := range status.ToDo {
		if finding.Alert == "CadastreZoneKeys" {
			return finding.Command
		}
	}
	return ""
}

// follow takes steps until there is none, and returns the verbs of their commands.
func (o *keyOperator) follow() (verbs []string) {
	for range 20 {
		advice := o.advice()
		if advice == "" {
			return verbs
		}
		o.t.Log(advice)
		part := func(pattern string) []string { return regexp.MustCompile(pattern).FindStringSubmatch(advice) }
		if m := part(`parent add "(.*)"`); m != nil {
			record, err := dns.NewRR(m[1])
			noError(o.t, err)
			o.parent = append(o.parent, record.(*dns.DS).KeyTag)
		}
		if m := part(`parent remove the DS record of key (\d+)`); m != nil {
			o.parent = slices.DeleteFunc(o.parent, func(tag uint16) bool { return fmt.Sprint(tag) == m[1] })
		}
		if m := part(`have had it for (\d+) h`); m != nil {
			span, err := time.ParseDuration(m[1] + "h")
			noError(o.t, err)
			o.wait(span)
		}
		if m := part(`wait until (\S+)`); m != nil {
			until, err := time.Parse(time.RFC3339, m[1])
			noError(o.t, err)
			o.wait(until.Sub(o.now))
		}
		if m := part(`cadastre (key (\S+) .*)`); m != nil {
			o.c.MustCLI(strings.Fields(m[1])...)
			verbs = append(verbs, m[2])
		}
	}
	o.t.Fatalf("the steps do not end: %v", verbs)
	return nil
}

// requireReplaced follows the status, after which neither the zone nor the parent may have the old key.
func (o *keyOperator) requireReplaced(wantVerbs ...string) {
	o.t.Helper()
	old := o.parent[0]
	if verbs := o.follow(); !slices.Equal(verbs, wantVerbs) {
		o.t.Errorf("the status asked for %v, want %v", verbs, wantVerbs)
	}
	o.wait(48 * time.Hour)
	for _, k := range keyList(o.t, o.c).Keys {
		if k.Tag == uint32(old) && (k.State != "removed" || slices.Contains(o.parent, old)) {
			o.t.Errorf("the old key %d is %s, and the parent points to %v", old, k.State, o.parent)
		}
	}
	awaitDSAt(o.t, o.c.Node("n1").DNS, fmt.Sprintf("name%d.example", len(o.seen)-1))
}

func TestStoryStatusLeadsThroughAStolenAndALostKey(t *testing.T) {
	t.Parallel()
	start := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", start.Format(time.RFC3339))
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	await.True(t, catchUpTime, "a signed zone", func() bool { return keyList(t, c).SignedAs != "" })
	o := &keyOperator{t: t, c: c, now: start, parent: []uint16{uint16(keyList(t, c).Keys[0].Tag)}}
	o.wait(48 * time.Hour)
	first := fmt.Sprint(o.parent[0])
	c.MustCLI("key", "ds-seen", "example", first)
	if result := c.CLI("key", "ds-removed", "example", first); !strings.Contains(result.Stderr, "that has been replaced") {
		t.Errorf("the DS record of the active key is confirmed as removed: %+v", result)
	}

	c.MustCLI("key", "generate", "example")
	for _, k := range keyList(t, c).Keys { // the parent has dropped the standby key's record since
		c.MustCLI("key", "ds-seen", "example", k.ID)
	}
	c.MustCLI("key", "roll", "example", "--emergency", "--role", "csk")
	o.wait(time.Minute)
	c.Eventually(catchUpTime, "the old and the new DS record are offered to the parent", func() error {
		cds, err := devcmd.QueryDNS(t.Context(), c.Node("n1").DNS, "example", dns.TypeCDS)
		if err != nil {
			return err
		}
		printed := c.MustCLI("key", "ds", "example")
		if strings.Count(printed, "\tDS\t") != 2 || strings.Count(fmt.Sprint(cds.Answer), "\tCDS\t") != 2 {
			return fmt.Errorf("key ds prints %q, and the zone has %v", printed, cds.Answer)
		}
		return nil
	})
	o.requireReplaced("ds-seen", "ds-removed")

	keys := filepath.Join(c.Node("n1").Data, "keys")
	c.Stop()
	noError(t, os.RemoveAll(keys))
	c.Run()
	o.requireReplaced("generate", "ds-seen", "roll", "ds-removed")
}
