package migration_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

func TestACorrectedZoneFileReplacesDelegations(t *testing.T) {
	for _, hasAttributes := range []bool{false, true} {
		w := newWorldWith(t, date("2027-03-01"), hasAttributes)
		w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
		w.enable("acme")
		w.do("operator", "host_import", `"registrar": "acme", "name": "ns.b.test", "roid": "x"`)
		load := func(servers, address string, keyTag int) string {
			result := w.Apply(command("operator", "domain_import", `"registrar": "acme", "name": "a.example", "roid": "x", "corrects": true, "name_servers": [%s],
				"hosts": [{"name": "ns.a.example", "roid": "y", "addresses": [%q]}], "ds": [{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": "%s="}]`,
				servers, address, keyTag, strings.Repeat("A", 43)))[0]
			return fmt.Sprint(fsm.ResultError(result) == nil, len(result.GetImported()) > 0)
		}
		const first, second = "wAACAQ==", "wAACAg==" // 192.0.2.1 and 192.0.2.2
		want(t, "true false", load(`"ns.a.example", "ns.b.test"`, first, 1))
		before := w.objects()
		want(t, "true false", load(`"ns.b.test", "ns.a.example"`, first, 1))
		sameLines(t, "the objects", before, w.objects())

		want(t, "true true", load(`"ns.a.example"`, second, 2))
		d := w.domain("a.example")
		want(t, "[ns.a.example] 1 2 true false", d.NameServerNames(), len(d.DS), d.DS[0].KeyTag, strings.Contains(w.zone(), "192.0.2.2"), strings.Contains(w.zone(), "192.0.2.1"))

		w.do("acme", "domain_update", `"name": "a.example", "add_statuses": ["clientDeleteProhibited"]`)
		before = w.objects()
		want(t, "false false", load(`"ns.a.example"`, first, 3))
		sameLines(t, "the objects that a registrar has changed", before, w.objects())
	}
}

// recreateTLD removes the TLD, which must be empty, and creates it again.
func (w *world) recreateTLD() {
	var p registry.TLDPolicy
	w.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
	w.decide("tld_remove", `"tld": "example"`)
	w.do("operator", "tld_put", `"name": "example", "roid": "T2", "policy": %s`, must(protojson.Marshal(core.PolicyToProto(&p))))
	w.do("operator", "registrar_update", `"id": "acme", "add_tlds": ["example"]`)
}

func TestAZoneFileDoesNotBringBackADeletedName(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.enable("acme")
	const name = `"registrar": "acme", "name": "a.example", "roid": "x", "charged": true`
	w.do("operator", "domain_import", name)
	w.decide("domain_server_delete", `"name": "a.example", "now": true`)
	w.wantRefusal("imported before", "operator", "domain_import", name)
	w.recreateTLD()
	w.do("operator", "domain_import", name)
}

func TestAZoneFileLeavesANameUndelegated(t *testing.T) {
	for _, hasAttributes := range []bool{false, true} {
		w := newWorldWith(t, date("2027-03-01"), hasAttributes)
		w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
		w.enable("acme")
		const (
			held      = `"registrar": "acme", "name": "a.example", "roid": "x", "corrects": true, "hosts": [{"name": "ns.a.example", "roid": "y", "addresses": ["wAACAQ=="]}], `
			none      = held + `"undelegated": true`
			delegated = held + `"name_servers": ["ns.a.example"]`
		)
		w.do("operator", "domain_import", none)
		w.do("operator", "domain_import", `"registrar": "acme", "name": "b.example", "roid": "z", "name_servers": ["ns.a.example"]`)
		for _, step := range []struct{ fields, want string }{
			{none, "false 0"},
			{delegated + `, "ds": [{"key_tag": 1, "algorithm": 13, "digest_type": 2, "digest": "` + strings.Repeat("A", 43) + `="}]`, "true 1"},
			{delegated, "true 0"},
		} {
			w.do("operator", "domain_import", "%s", step.fields)
			d := w.domain("a.example")
			want(t, step.want, d.IsDelegated(), len(d.DS))
			wantAll(t, w.zone(), "192.0.2.1")
		}
		w.wantRefusal("the file has none", "operator", "domain_import", none)
		want(t, "true", w.domain("a.example").IsDelegated())
		w.wantSound()
	}
}

func TestAPartOfAZoneFileLeavesTheGlueOfOthers(t *testing.T) {
	w := newWorldWith(t, date("2027-03-01"), true)
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.enable("acme")
	const (
		isp    = `"registrar": "acme", "name": "isp.example", "roid": "x", "corrects": true, "undelegated": true, "hosts": [%s]`
		first  = `{"name": "ns1.isp.example", "roid": "a", "addresses": ["wAACAQ=="]}`
		second = `{"name": "ns2.isp.example", "roid": "b", "addresses": ["wAACAg=="]}`
		unused = `{"name": "ns3.isp.example", "roid": "c", "addresses": ["wAACAw=="]}`
	)
	w.do("operator", "domain_import", isp, first+","+second+","+unused)
	w.do("operator", "domain_import", `"registrar": "acme", "name": "two.example", "roid": "z", "name_servers": ["ns2.isp.example"]`)
	w.do("operator", "domain_import", isp, first)
	const delegated = `"registrar": "acme", "name": "isp.example", "roid": "x", "complete": true, "name_servers": ["ns1.isp.example"], "hosts": [%s], "corrects": %t`
	for _, hosts := range []string{first, first + "," + second} { // an address without an NS record makes no attribute
		w.wantRefusal("other names use its name server ns2.isp.example", "operator", "domain_import", delegated, hosts, true)
		w.wantRefusal("registered with other name servers", "operator", "domain_import", delegated, hosts, false)
	}
	wantAll(t, w.zone(), "192.0.2.2")
	want(t, "false 2", w.domain("isp.example").IsDelegated(), len(w.domain("isp.example").HostAttributes))
	w.wantSound()
}

// TestCorrectedDSRecordsComeWithTheirNameServers: servers below another name need a second command, which may be refused.
func TestCorrectedDSRecordsComeWithTheirNameServers(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.enable("acme")
	shop := `"registrar": "acme", "name": "shop.example", "roid": "x", "corrects": true, ` +
		`"ds": [{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": "` + strings.Repeat("A", 43) + `="}]%s`
	w.do("operator", "domain_import", `"registrar": "acme", "name": "isp.example", "roid": "y", "hosts": [`+
		`{"name": "old.isp.example", "roid": "a", "addresses": ["wAACAQ=="]}, {"name": "new.isp.example", "roid": "b", "addresses": ["wAACAg=="]}]`)
	for _, step := range []struct {
		tag           int
		servers, want string
	}{
		{1, `, "name_servers": ["old.isp.example"]`, "[old.isp.example] 1"},
		{2, "", "[old.isp.example] 1"},
		{2, `, "name_servers": ["new.isp.example"], "complete": true`, "[new.isp.example] 2"},
	} {
		w.do("operator", "domain_import", shop, step.tag, step.servers)
		want(t, step.want, w.domain("shop.example").NameServers, w.domain("shop.example").DS[0].KeyTag)
	}
}

func TestCorrectedGlueComesWithItsDSRecords(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.enable("acme")
	shop := `"registrar": "acme", "name": "shop.example", "roid": "x", "corrects": true, "hosts": [{"name": "ns.shop.example", "roid": "y", "addresses": [%q]}], ` +
		`"ds": [{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": "` + strings.Repeat("A", 43) + `="}]%s`
	const servers = `, "name_servers": ["ns.shop.example"]`
	w.do("operator", "domain_import", shop, "wAACBQ==", 1, servers)
	w.do("operator", "domain_import", shop, "wAACBg==", 2, "")
	wantAll(t, w.zone(), "192.0.2.5")
	w.do("operator", "domain_import", shop, "wAACBg==", 2, servers+`, "complete": true`)
	wantAll(t, w.zone(), "192.0.2.6")
	want(t, "2", w.domain("shop.example").DS[0].KeyTag)
}
