package epp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// scriptedProber finds what the names say: a server that begins with "lame", or has the address
// 192.0.2.66, does not serve the domain, none serves a domain that begins with "broken", and only a DS
// record with key tag 1 fits. Real servers are in test/dnslab.
type scriptedProber struct{ tests atomic.Int32 }

func (p *scriptedProber) Test(_ context.Context, d *registry.Delegation) (*registry.DelegationTest, error) {
	p.tests.Add(1)
	if strings.HasPrefix(string(d.Name), "untested") {
		return nil, errors.New("no prober")
	}
	test := &registry.DelegationTest{}
	for _, s := range d.Servers {
		addr := netip.MustParseAddr("192.0.2.1")
		if len(s.Addresses) > 0 {
			addr = s.Addresses[len(s.Addresses)-1]
		}
		if s.Name == "late.test" {
			test.Findings = append(test.Findings, registry.Finding{Fault: registry.FaultNotTested, Server: s.Name})
			continue
		}
		if strings.HasPrefix(string(s.Name), "lame") || strings.HasPrefix(string(d.Name), "broken") || addr.String() == "192.0.2.66" {
			test.Findings = append(test.Findings, registry.Finding{Fault: registry.FaultNotAuthoritative, Server: s.Name, Address: addr, Got: "<REFUSED>"})
			continue
		}
		test.Answers = append(test.Answers, registry.ServerAnswer{Server: s.Name, Address: addr})
		if len(d.DS) > 0 && !slices.ContainsFunc(d.DS, func(ds registry.DelegationSigner) bool { return ds.KeyTag == 1 }) {
			test.Findings = append(test.Findings, registry.Finding{Fault: registry.FaultDSMismatch, Server: s.Name, Address: addr})
		}
	}
	return test, nil
}

func TestDelegationIsTestedBeforeAChange(t *testing.T) {
	h, prober, frames := newHarness(t, Limits{}, io.Discard), &scriptedProber{}, &frameCollector{}
	h.server.cfg.Prober, h.server.cfg.Delegations = prober, &DelegationCounts{}
	a, b := h.dial(t, registrarA), h.login(t, registrarB, passwordB)
	a.want(codeOK, loginCommand(&eppxml.Login{ClID: registrarA, Password: passwordA, Version: "1.0", Lang: "en", ObjURIs: objectURIs, ExtURIs: []string{eppxml.NSSecDNS}}, "LOGIN-1"))
	before := func(choice registry.BeforeChange) {
		policy := testPolicy("example")
		policy.Automation = &fsmpb.Automation{Before: uint32(choice)}
		h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T", Policy: policy}}})
	}
	exchange := func(c *client, frame []byte) string {
		c.send(frame)
		answer := c.read()
		frames.add("delegation", answer)
		return string(answer)
	}
	// step wants a result code, whether a test was made, and the fault in a refusal or else in a message.
	step := func(c *client, body, code string, isTested bool, fault string) {
		t.Helper()
		answer := exchange(c, []byte(commandFrame(body, 1)))
		if !strings.Contains(answer, `code="`+code+`"`) || (prober.tests.Swap(0) > 0) != isTested || (code == "2306" && !strings.Contains(answer, "["+fault+"] ")) {
			t.Fatalf("%s\nwant %s, tested: %v, %s\n%s", body, code, isTested, fault, answer)
		}
		poll := eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.Poll{Op: eppxml.PollRequest}})
		if message := exchange(c, poll); code == "1000" && fault != "" {
			if !strings.Contains(message, `faults="`+fault+`"`) || !strings.Contains(message, "Your command was accepted") {
				t.Fatalf("%s\nwant a message about %s\n%s", body, fault, message)
			}
			c.want(codeOK, eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.Poll{Op: eppxml.PollAck, MsgID: c.exchange(poll).MsgQ.ID}}))
		} else if !strings.Contains(message, `code="1300"`) {
			t.Fatalf("%s\nwant no message\n%s", body, message)
		}
	}
	ns := func(hosts string) string {
		return "<domain:ns><domain:hostObj>" + strings.ReplaceAll(hosts, " ", "</domain:hostObj><domain:hostObj>") + "</domain:hostObj></domain:ns>"
	}
	create := func(name, hosts string) string {
		return "<create><domain:create><domain:name>" + name + "</domain:name>" + ns(hosts) + "<domain:registrant>con-1</domain:registrant><domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>"
	}
	update := func(change string) string {
		return "<update><domain:update><domain:name>shop.example</domain:name>" + change + "</domain:update></update>"
	}
	add, remove := func(hosts string) string { return "<domain:add>" + ns(hosts) + "</domain:add>" }, func(hosts string) string { return "<domain:rem>" + ns(hosts) + "</domain:rem>" }
	secure := func(verb, tag string) string {
		return update("") + "<extension><secDNS:update><secDNS:" + verb + "><secDNS:dsData><secDNS:keyTag>" + tag + "</secDNS:keyTag><secDNS:alg>13</secDNS:alg><secDNS:digestType>2</secDNS:digestType>" +
			"<secDNS:digest>" + strings.Repeat("AB", 32) + "</secDNS:digest></secDNS:dsData></secDNS:" + verb + "></secDNS:update></extension>"
	}
	host := func(verb, name, rest string) string {
		return "<" + verb + "><host:" + verb + "><host:name>" + name + "</host:name>" + rest + "</host:" + verb + "></" + verb + ">"
	}
	a.want(codeOK, contactFrame("con-1", ""))
	for _, name := range []string{"one.test", "two.test", "lame1.test", "lame2.test", "late.test"} {
		step(a, host("create", name, ""), "1000", false, "")
	}
	step(a, create("off.example", "lame1.test"), "1000", false, "")
	before(registry.BeforeWarn)
	step(a, create("shop.example", "one.test lame1.test"), "1000", true, "not_authoritative")
	step(a, strings.Replace(create("new.example", "lame1.test"), "con-1", "con-9", 1), "2303", false, "") // it is refused anyway

	before(registry.BeforeRefuse)
	step(a, create("new.example", "one.test lame1.test"), "2306", true, "not_authoritative")
	step(a, create("new.example", "one.test two.test"), "1000", true, "")
	step(a, create("untested.example", "lame1.test"), "1000", true, "")
	step(a, create("new.example", "lame1.test"), "2302", false, "")
	step(a, create("other.example", "missing.test"), "2303", false, "")
	step(b, update(add("lame2.test")), "2201", false, "")
	step(a, update(`<domain:add><domain:status s="clientTransferProhibited"/></domain:add>`), "1000", false, "")
	step(a, update(add("lame2.test")), "2306", true, "not_authoritative")
	step(a, update(remove("one.test")), "2306", true, "not_authoritative") // none that works would be left
	step(a, update(add("two.test")), "1000", true, "not_authoritative")    // the old fault blocks nothing
	step(a, update(add("late.test")), "1000", true, "not_authoritative")   // and hides no incomplete test
	step(a, update(remove("lame1.test late.test")), "1000", true, "")

	step(a, secure("add", "2"), "2306", true, "ds_mismatch")
	step(a, secure("add", "1"), "1000", true, "")
	step(a, secure("add", "2"), "1000", true, "")
	step(a, secure("rem", "1"), "1000", true, "ds_mismatch") // a removal is never refused
	step(a, secure("rem", "2"), "1000", false, "")

	step(a, host("create", "ns.shop.example", "<host:addr>192.0.2.2</host:addr>"), "1000", false, "")
	step(a, update(add("ns.shop.example")), "1000", true, "")
	step(a, host("update", "ns.shop.example", "<host:add><host:addr>192.0.2.66</host:addr></host:add>"), "2306", true, "not_authoritative")
	step(a, host("update", "ns.shop.example", "<host:chg><host:name>lame.shop.example</host:name></host:chg>"), "2306", true, "not_authoritative")
	step(a, host("update", "ns.shop.example", "<host:add><host:addr>192.0.2.3</host:addr></host:add>"), "1000", true, "")
	step(a, update(remove("one.test two.test ns.shop.example")), "1000", false, "")
	if counts := h.server.cfg.Delegations; counts.Refused.Load() != 6 || counts.Untested.Load() != 2 {
		t.Errorf("%d commands count as refused and %d as untested, want 6 and 2", counts.Refused.Load(), counts.Untested.Load())
	}
	frames.validate(t)
}

// TestChangeOfAHostIsTestedForItsUsers changes hosts that do not lie below the names that use them.
func TestChangeOfAHostIsTestedForItsUsers(t *testing.T) {
	h, prober := newHarness(t, Limits{}, io.Discard), &scriptedProber{}
	h.server.cfg.Prober, h.server.cfg.Delegations = prober, &DelegationCounts{}
	a, b := h.login(t, registrarA, passwordA), h.login(t, registrarB, passwordB)
	step := func(c *client, body, code string, tests int32) {
		t.Helper()
		c.send([]byte(commandFrame(body, 1)))
		if answer, made := string(c.read()), prober.tests.Swap(0); !strings.Contains(answer, `code="`+code+`"`) || made != tests {
			t.Fatalf("%s\nwant %s after %d tests, got after %d:\n%s", body, code, tests, made, answer)
		}
	}
	host := func(verb, name, rest string) string {
		return fmt.Sprintf("<%s><host:%[1]s><host:name>%s</host:name>%s</host:%[1]s></%[1]s>", verb, name, rest)
	}
	rename := func(old, next string) string {
		return host("update", old, "<host:chg><host:name>"+next+"</host:name></host:chg>")
	}
	register := func(c *client, contact, server string, names ...string) {
		for _, name := range names {
			step(c, "<create><domain:create><domain:name>"+name+"</domain:name><domain:ns><domain:hostObj>"+server+"</domain:hostObj></domain:ns>"+
				"<domain:registrant>"+contact+"</domain:registrant><domain:authInfo><domain:pw/></domain:authInfo></domain:create></create>", "1000", 0)
		}
	}
	a.want(codeOK, contactFrame("con-1", ""))
	b.want(codeOK, contactFrame("con-2", ""))
	for _, name := range []string{"one.test", "many.test", "unused.test"} {
		step(a, host("create", name, ""), "1000", 0)
	}
	register(a, "con-1", "one.test", "hoster.example")
	register(a, "con-1", "many.test", "broken.example", "c.example", "d.example", "e.example")
	step(a, host("create", "own.hoster.example", "<host:addr>192.0.2.2</host:addr>"), "1000", 0)
	step(a, host("create", "lent.hoster.example", "<host:addr>192.0.2.3</host:addr>"), "1000", 0)
	register(a, "con-1", "own.hoster.example", "shop.example")
	register(b, "con-2", "lent.hoster.example", "theirs.example")
	policy := testPolicy("example")
	policy.Automation = &fsmpb.Automation{Before: uint32(registry.BeforeRefuse)}
	h.registry.operator(t, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T", Policy: policy}}})

	const lameAddress = "<host:add><host:addr>192.0.2.66</host:addr></host:add>"
	step(a, rename("one.test", "lame.test"), "2306", 1)
	step(a, rename("one.test", "two.test"), "1000", 1) // neither the trial nor the refusal has renamed it
	step(a, rename("unused.test", "lame1.test"), "1000", 0)
	step(a, rename("many.test", "lame.test"), "2306", 3)
	step(a, rename("many.test", "more.test"), "1000", 3) // one broken name does not stop it
	step(a, host("update", "own.hoster.example", lameAddress), "2306", 1)
	step(a, host("update", "lent.hoster.example", lameAddress), "1000", 0) // the name is another registrar's
	step(a, "<delete><domain:delete><domain:name>c.example</domain:name></domain:delete></delete>", "1000", 0)
	a.send(eppxml.AppendCommand(nil, &eppxml.Command{Body: &eppxml.Poll{Op: eppxml.PollRequest}}))
	if message := string(a.read()); !strings.Contains(message, "broken.example") || !strings.Contains(message, `faults="not_authoritative"`) {
		t.Errorf("want a warning about broken.example:\n%s", message)
	}
}
