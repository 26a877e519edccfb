package dnssec

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/miekg/dns"

	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/zone"
)

// maxRecordsOfType is the most records of one type at a name that BIND takes from a primary unless
// it is told otherwise (max-records-per-type).
const maxRecordsOfType = 100

// checkReadable refuses records that would make a secondary refuse the zone. A record that is
// published already is accepted: an earlier release may have let it in, and it must not stop the
// publications that renew the signatures around it or that replace it.
func (c *checker) checkReadable(name registry.DomainName, records []wireRecord) error {
	for i := range records {
		r := &records[i]
		err := r.checkReadable()
		if err != nil && !c.isPublished(name, r) {
			return fmt.Errorf("check %s %s: other name servers cannot read the record: %w", name, dns.Type(r.rrtype), err)
		}
	}
	if len(records) <= maxRecordsOfType {
		return nil
	}
	counts := make(map[uint16]int)
	for i := range records {
		rrtype := records[i].rrtype
		// BIND counts signatures by the type that they cover
		if counts[rrtype]++; counts[rrtype] > maxRecordsOfType && rrtype != wireRRSIG {
			return fmt.Errorf("check %s %s: BIND takes at most %d records of a type", name, dns.Type(rrtype), maxRecordsOfType)
		}
	}
	return nil
}

func (c *checker) isPublished(name registry.DomainName, r *wireRecord) bool {
	rrs, _ := c.view.Published(c.req.TLD.Name, name)
	published, err := parseWire(rrs)
	return err == nil && slices.ContainsFunc(published, func(p wireRecord) bool {
		return p.rrtype == r.rrtype && p.ttl == r.ttl && bytes.Equal(p.rdata, r.rdata)
	})
}

// checkReadable checks the form of a record of each type that a zone can hold.
func (r *wireRecord) checkReadable() error {
	data := r.rdata
	switch r.rrtype {
	case wireA:
		return requireBytes(data, 4)
	case wireAAAA:
		return requireBytes(data, 16)
	case wireNS:
		return namesThenBytes(data, 1, 0)
	case wireSOA:
		return namesThenBytes(data, 2, 20)
	case dns.TypeMX:
		return bytesThenName(data, 2)
	case dns.TypeSRV:
		return bytesThenName(data, 6)
	case zone.TypeDSYNC:
		return bytesThenName(data, 5)
	case dns.TypeTXT:
		return checkStrings(data)
	case wireDS, dns.TypeCDS:
		if len(data) < 4 {
			return errWire
		}
		return registry.CheckDigest(data[3], len(data)-4)
	case dns.TypeDNSKEY, dns.TypeCDNSKEY:
		if len(data) <= 4 {
			return errors.New("it has no key")
		}
		return nil
	case wireRRSIG:
		sig, err := parseSignature(data)
		if err == nil && len(sig.signature) == 0 {
			return errors.New("it has no signature")
		}
		return err
	case wireNSEC:
		return checkNSEC(data)
	case wireNSEC3, dns.TypeNSEC3PARAM:
		return checkNSEC3(data, r.rrtype == dns.TypeNSEC3PARAM)
	default:
		return errors.New("a zone of this registry has no records of this type")
	}
}

func requireBytes(data []byte, want int) error {
	if len(data) != want {
		return fmt.Errorf("it has %d bytes where %d belong", len(data), want)
	}
	return nil
}

// namesThenBytes checks data that consists of some domain names and a fixed number of bytes.
func namesThenBytes(data []byte, names, fixed int) error {
	for range names {
		n, err := dnswire.NameLen(data)
		if err != nil {
			return err
		}
		data = data[n:]
	}
	return requireBytes(data, fixed)
}

// bytesThenName checks data that consists of a fixed number of bytes and a domain name.
func bytesThenName(data []byte, fixed int) error {
	if len(data) < fixed {
		return errWire
	}
	return namesThenBytes(data[fixed:], 1, 0)
}

// checkStrings follows RFC 1035 section 3.3.14: there is at least one string.
func checkStrings(data []byte) error {
	for {
		if len(data) == 0 || len(data) < 1+int(data[0]) {
			return errWire
		}
		if data = data[1+int(data[0]):]; len(data) == 0 {
			return nil
		}
	}
}

// checkNSEC follows RFC 4034 section 4.1.
func checkNSEC(data []byte) error {
	n, err := dnswire.NameLen(data)
	if err != nil {
		return err
	}
	if n == len(data) {
		return errors.New("it lists no types")
	}
	return checkBitmap(data[n:])
}

// checkNSEC3 follows RFC 5155 sections 3.2 and 4.2: an NSEC3PARAM record ends after the salt.
func checkNSEC3(data []byte, isParameters bool) error {
	const beforeSalt, sha1Bytes = 5, 20
	if len(data) < beforeSalt || len(data) < beforeSalt+int(data[beforeSalt-1]) {
		return errWire
	}
	rest := data[beforeSalt+int(data[beforeSalt-1]):]
	if isParameters {
		return requireBytes(rest, 0)
	}
	if len(rest) < 1+sha1Bytes || rest[0] != sha1Bytes {
		return fmt.Errorf("the hash of the next name does not have %d bytes", sha1Bytes)
	}
	return checkBitmap(rest[1+sha1Bytes:])
}

// checkBitmap follows RFC 4034 section 4.1.2: windows ascend, and none ends with a zero byte.
func checkBitmap(bitmap []byte) error {
	if _, err := typesOf(bitmap); err != nil {
		return err
	}
	for previous := math.MinInt; len(bitmap) > 0; {
		window := int(bitmap[0])
		end := 2 + int(bitmap[1])
		if window <= previous || bitmap[end-1] == 0 {
			return fmt.Errorf("type bitmap: %w", errWire)
		}
		previous = window
		bitmap = bitmap[end:]
	}
	return nil
}
