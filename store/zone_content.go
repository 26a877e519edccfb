package store

import (
	"bytes"

	"cadastre/internal/dnswire"
)

// Types of records that tell what a published owner is (IANA registry).
const (
	rrtypeA          = 1
	rrtypeNS         = 2
	rrtypeAAAA       = 28
	rrtypeDS         = 43
	rrtypeSOA        = 6
	rrtypeRRSIG      = 46
	rrtypeNSEC       = 47
	rrtypeDNSKEY     = 48
	rrtypeNSEC3PARAM = 51
	rrtypeCDS        = 59
	rrtypeCDNSKEY    = 60
)

// cutRecord splits the first of published records off, all of them if they are malformed.
func cutRecord(rrs []byte) (rrtype uint16, record, rest []byte) {
	r, rest, err := dnswire.CutRecord(rrs)
	if err != nil {
		return 0, rrs, nil
	}
	return r.Type, r.Octets, rest
}

// IsDelegation says whether published records of an owner below the apex hold NS records.
func IsDelegation(rrs []byte) bool { return hasType(rrs, rrtypeNS) }

// IsSecure says whether published records of an owner hold DS records.
func IsSecure(rrs []byte) bool { return hasType(rrs, rrtypeDS) }

func hasType(rrs []byte, wanted uint16) bool {
	for len(rrs) > 0 {
		var rrtype uint16
		if rrtype, _, rrs = cutRecord(rrs); rrtype == wanted {
			return true
		}
	}
	return false
}

// SameContent says whether published records of an owner differ in nothing but what signing brings along: serial, keys,
// signatures and denial records.
func SameContent(a, b []byte) bool {
	for len(a) > 0 || len(b) > 0 {
		var x, y []byte
		x, a = cutContent(a)
		y, b = cutContent(b)
		if !bytes.Equal(x, y) {
			return false
		}
	}
	return true
}

// cutContent splits the first record off that signing does not bring along.
func cutContent(rrs []byte) (record, rest []byte) {
	for len(rrs) > 0 {
		var rrtype uint16
		rrtype, record, rrs = cutRecord(rrs)
		switch rrtype {
		case rrtypeSOA, rrtypeRRSIG, rrtypeNSEC, rrtypeDNSKEY, rrtypeNSEC3PARAM, rrtypeCDS, rrtypeCDNSKEY:
		default:
			return record, rrs
		}
	}
	return nil, nil
}
