package escrow

import (
	"bufio"
	"errors"
	"fmt"
	"os"
)

const (
	watermark = "2027-03-01T00:00:00Z"
	nextDay   = "2027-03-02"
	// Each domain has a contact of its own and two name servers of a provider. One in signedEvery
	// is signed, and one in glueEvery has a name server of its own.
	registrars  = 20
	providers   = 500
	signedEvery = 10
	glueEvery   = 50
)

const (
	domainXML = `<rdeDomain:domain><rdeDomain:name>%s</rdeDomain:name><rdeDomain:roid>D%d-OLD</rdeDomain:roid><rdeDomain:status s="clientTransferProhibited"/>` +
		`<rdeDomain:registrant>holder-%[2]d</rdeDomain:registrant><rdeDomain:contact type="admin">holder-%[2]d</rdeDomain:contact>` +
		`<rdeDomain:ns><domain:hostObj>ns1.provider%d.test</domain:hostObj><domain:hostObj>%s</domain:hostObj></rdeDomain:ns>%s` +
		`<rdeDomain:exDate>%d-%02d-03T22:00:00Z</rdeDomain:exDate>%s</rdeDomain:domain>`
	signedXML = `<rdeDomain:secDNS><secDNS:dsData><secDNS:keyTag>7</secDNS:keyTag><secDNS:alg>13</secDNS:alg><secDNS:digestType>2</secDNS:digestType>` +
		`<secDNS:digest>%064X</secDNS:digest></secDNS:dsData></rdeDomain:secDNS>`
	contactXML = `<rdeContact:contact><rdeContact:id>holder-%d</rdeContact:id><rdeContact:roid>C%[1]d-OLD</rdeContact:roid><rdeContact:status s="ok"/>` +
		`<rdeContact:postalInfo type="int"><contact:name>Holder %[1]d</contact:name><contact:addr><contact:street>%[1]d Main Street</contact:street>` +
		`<contact:city>Springfield</contact:city><contact:pc>20166</contact:pc><contact:cc>US</contact:cc></contact:addr></rdeContact:postalInfo>` +
		`<rdeContact:voice>+1.%[1]d</rdeContact:voice><rdeContact:email>holder%[1]d@mail.test</rdeContact:email>%s</rdeContact:contact>`
	hostXML      = `<rdeHost:host><rdeHost:name>%s</rdeHost:name><rdeHost:roid>H%d-OLD</rdeHost:roid><rdeHost:status s="ok"/>%s%s</rdeHost:host>`
	registrarXML = `<rdeRegistrar:registrar><rdeRegistrar:id>reg-%d</rdeRegistrar:id><rdeRegistrar:name>Registrar %[1]d</rdeRegistrar:name>` +
		`<rdeRegistrar:gurid>10%[1]d</rdeRegistrar:gurid></rdeRegistrar:registrar>`
)

// On a busy day one name in renewedEvery is renewed. One in replacedEvery is deleted with its contact,
// and as many are new.
const renewedEvery, replacedEvery = 100, 1000

type depositWriter struct{ *bufio.Writer }

func (w depositWriter) line(format string, args ...any) {
	_, _ = fmt.Fprintf(w, format+"\n", args...) // Flush says what failed
}

func made(prefix string, i int) string {
	return fmt.Sprintf(`<%s:clID>reg-%d</%[1]s:clID><%[1]s:crRr>reg-%d</%[1]s:crRr><%[1]s:crDate>2019-04-03T22:00:00Z</%[1]s:crDate>`, prefix, i%registrars)
}

func domainName(i int) string {
	return fmt.Sprintf("n%08x.example", uint32(i)*2654435761) // odd, so that all differ
}

// domain writes the i-th domain with its contact and, if it has one, its own host.
func (w depositWriter) domain(i, expiryYear int) {
	server := fmt.Sprintf("ns2.provider%d.test", i%providers)
	signed := ""
	if i%glueEvery == 1 {
		server = "ns." + domainName(i)
		w.line(hostXML, server, i, `<rdeHost:addr>192.0.2.1</rdeHost:addr>`, made("rdeHost", i))
	}
	if i%signedEvery == 0 {
		signed = fmt.Sprintf(signedXML, i)
	}
	w.line(domainXML, domainName(i), i, i%providers, server, made("rdeDomain", i), expiryYear, 1+i%12, signed)
	w.line(contactXML, i, made("rdeContact", i))
}

// writeDocument writes a deposit around what body writes. body must open the element rde:contents
// and leave it open.
func writeDocument(path, attributes, at string, domains int, body func(depositWriter)) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := depositWriter{bufio.NewWriterSize(f, 1<<16)}
	w.line(`<rde:deposit %s xmlns:secDNS="urn:ietf:params:xml:ns:secDNS-1.1"`, attributes)
	for _, prefix := range []string{"rde", "rdeHeader", "rdeDomain", "rdeHost", "rdeContact", "rdeRegistrar", "domain", "contact"} {
		w.line(`xmlns:%s="urn:ietf:params:xml:ns:%[1]s-1.0"`, prefix)
	}
	w.line(`><rde:watermark>%s</rde:watermark>`, at)
	body(w)
	w.line(`<rdeHeader:header><rdeHeader:tld>example</rdeHeader:tld><rdeHeader:count uri="urn:ietf:params:xml:ns:rdeDomain-1.0">%d</rdeHeader:count>`, domains)
	w.line(`</rdeHeader:header></rde:contents></rde:deposit>`)
	return errors.Join(w.Flush(), f.Close())
}

// writeDeposit writes a full deposit as another registry might: in the order in which the names
// were registered.
func writeDeposit(path string, domains int) error {
	return writeDocument(path, `type="FULL" id="1"`, watermark, domains, func(w depositWriter) {
		w.line(`<rde:contents>`)
		for i := range domains {
			w.domain(i, 2028)
		}
		for i := range 2 * providers {
			w.line(hostXML, fmt.Sprintf("ns%d.provider%d.test", 1+i%2, i/2), domains+i, "", made("rdeHost", i))
		}
		for i := range registrars {
			w.line(registrarXML, i)
		}
	})
}

// writeNextDay writes the differential deposit that follows the full deposit of writeDeposit.
func writeNextDay(path string, domains int) error {
	return writeDocument(path, `type="DIFF" id="2" prevId="1"`, nextDay+"T00:00:00Z", domains, func(w depositWriter) {
		w.line(`<rde:deletes>`)
		for i := 0; i < domains; i += replacedEvery {
			w.line(`<rdeDomain:delete><rdeDomain:name>%s</rdeDomain:name></rdeDomain:delete>`, domainName(i))
			w.line(`<rdeContact:delete><rdeContact:id>holder-%d</rdeContact:id></rdeContact:delete>`, i)
		}
		w.line(`</rde:deletes><rde:contents>`)
		for i := 0; i < domains; i += replacedEvery {
			w.domain(domains+2*providers+i, 2028)
		}
		for i := 2; i < domains; i += renewedEvery {
			w.domain(i, 2029)
		}
	})
}
