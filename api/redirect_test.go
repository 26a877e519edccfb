package api_test

import (
	"strings"
	"testing"
)

func TestStoryWritingBackARedirectKeepsTheOwnDelegation(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	a := s.as("manager-a")
	const (
		path = " /v1/domains/meadow.example"
		own  = `"name_servers": [{"name": "ns.own.invalid"}]`
		sink = `"name_servers": [{"name": "ns2.sink.invalid"}, {"name": "ns1.sink.invalid"}]`
	)
	ownDS, sinkDS := "7 13 2 "+strings.Repeat("AB", 32), "8 13 2 "+strings.Repeat("CD", 32)
	a.call("PATCH"+path, `{`+own+`, "dnssec": ["`+ownDS+`"], "client_statuses": ["clientHold"]}`).is(200)
	s.run("case open U --type abuse --name meadow.example --reason test")
	const redirect = "case act U redirect --ns ns1.sink.invalid,ns2.sink.invalid --reason test --yes"
	s.run(redirect)
	a.call("GET"+path, "").is(200, `{"statuses": ["addPeriod", "clientHold"]}`)
	a.call("PATCH"+path, `{`+sink+`, "dnssec": [], "contacts": [{"role": "billing", "id": "holder-a"}]}`).is(200)
	a.call("PATCH"+path, `{"name_servers": [{"name": "ns1.sink.invalid"}, {"name": "ns.more.invalid"}]}`).is(409, `{"field": "name_servers"}`)
	a.call("PATCH"+path, `{"dnssec": []}`).is(409, `{"field": "dnssec"}`)

	s.MustCLI(append(strings.Fields(redirect), "--ds", sinkDS)...)
	a.call("PATCH"+path, `{"dnssec": ["`+sinkDS+`"]}`).is(200, `{"raft_index": null}`)
	a.call("PATCH"+path, `{"dnssec": ["`+sinkDS+`", "`+ownDS+`"]}`).is(409, `{"field": "dnssec"}`)
	s.run("case release U redirect --reason test")
	a.call("GET"+path, "").is(200, `{`+own+`, "dnssec": ["`+ownDS+`"], "contacts": [{"role": "billing"}]}`)

	s.run(redirect)
	const moved = `{"name_servers": [{"name": "ns.new.invalid"}]}`
	a.call("PATCH"+path, moved).is(200)
	s.run("case close U --reason test --yes")
	a.call("GET"+path, "").is(200, moved, `{"dnssec": ["`+ownDS+`"]}`)
}
