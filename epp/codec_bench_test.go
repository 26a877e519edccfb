package epp

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
)

const benchedCreate = `<?xml version="1.0" encoding="UTF-8"?><epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command><create>
<domain:create xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"><domain:name>example.example</domain:name><domain:period unit="y">2</domain:period>
<domain:ns><domain:hostObj>ns1.example.net</domain:hostObj><domain:hostObj>ns2.example.net</domain:hostObj></domain:ns><domain:registrant>jd1234</domain:registrant>
<domain:contact type="admin">sh8013</domain:contact><domain:contact type="tech">sh8014</domain:contact><domain:contact type="billing">sh8015</domain:contact>
<domain:authInfo><domain:pw></domain:pw></domain:authInfo></domain:create></create>
<extension><secDNS:create xmlns:secDNS="urn:ietf:params:xml:ns:secDNS-1.1"><secDNS:dsData><secDNS:keyTag>12345</secDNS:keyTag><secDNS:alg>13</secDNS:alg>
<secDNS:digestType>2</secDNS:digestType><secDNS:digest>38EC35D5B3A34B33C99B3A34B33C99B38EC35D5B3A34B33C99B3A34B33C99BAA</secDNS:digest></secDNS:dsData></secDNS:create></extension>
<clTRID>ABC-12345</clTRID></command></epp>`

// BenchmarkCreate is what a create costs beside the log and the state: its frame decoded, the command made
// and validated, the answer encoded.
func BenchmarkCreate(b *testing.B) {
	all := services{objects: objectURIs, extensions: extensionURIs()}
	var decoder eppxml.Decoder
	frame, at := []byte(benchedCreate), time.Date(2026, 1, 15, 10, 0, 0, 0, time.UTC)
	b.ReportAllocs()
	for b.Loop() {
		request, err := decoder.Decode(frame)
		if err != nil {
			b.Fatal(err)
		}
		c := &call{services: &all}
		if c.extensions, err = all.readExtensions(request.Command); err != nil {
			b.Fatal(err)
		}
		body, _ := request.Command.Body.(*eppxml.DomainCreate)
		create, err := c.domainCreateCommand(body)
		if err != nil {
			b.Fatal(err)
		}
		if err := fsm.Lookup(&fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}}).Validate(); err != nil {
			b.Fatal(err)
		}
		encoded(b, codeOK, eppxml.AppendDomainCreData(nil, &eppxml.DomainCreData{Name: create.GetName(), CrDate: at, ExDate: at}))
	}
}

// BenchmarkCheck is the same for a check of twenty names.
func BenchmarkCheck(b *testing.B) {
	var names strings.Builder
	for i := range 20 {
		fmt.Fprintf(&names, "<domain:name>%c-name-to-check.example</domain:name>", 'a'+i)
	}
	frame := []byte(`<epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command><check><domain:check xmlns:domain="urn:ietf:params:xml:ns:domain-1.0">` +
		names.String() + `</domain:check></check><clTRID>ABC-12345</clTRID></command></epp>`)
	var decoder eppxml.Decoder
	b.ReportAllocs()
	for b.Loop() {
		request, err := decoder.Decode(frame)
		if err != nil {
			b.Fatal(err)
		}
		body, _ := request.Command.Body.(*eppxml.DomainCheck)
		results := make([]eppxml.CheckResult, 0, len(body.Names))
		for _, name := range body.Names {
			canonical, err := canonicalName("name", name)
			if err != nil {
				b.Fatal(err)
			}
			results = append(results, eppxml.CheckResult{ID: canonical, Avail: true})
		}
		encoded(b, codeOK, eppxml.AppendDomainChkData(nil, results))
	}
}

func encoded(b *testing.B, code int, data []byte) {
	response := eppxml.AppendResponse(nil, &eppxml.Response{Results: []eppxml.Result{{Code: code, Msg: message(code)}}, ResData: data, ClTRID: "ABC-12345", SvTRID: "n1-1"})
	if len(response) < len(data) {
		b.Fatal("the answer lacks its data")
	}
}
