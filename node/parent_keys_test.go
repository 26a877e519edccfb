package node

import (
	"errors"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone/dnssec"
)

// TestKeysOfTheParent asks a parent that has a DS record of a key and one of a key that nobody here
// knows.
func TestKeysOfTheParent(t *testing.T) {
	tld := &registry.TLD{Name: "example"}
	var keys []registry.ZoneKey
	var records []dns.RR
	for _, id := range []string{"known", "also known", "forgotten"} {
		k, _, err := dnssec.NewZoneKey(tld.Name, registry.KeyCSK, 13)
		if err != nil {
			t.Fatal(err)
		}
		k.ID = id
		if id != "also known" {
			records = append(records, dnssec.DelegationSigner(tld, k))
		}
		if id != "forgotten" {
			keys = append(keys, *k)
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &dns.Server{Listener: listener, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		reply.Authoritative = true
		reply.Answer = records
		_ = w.WriteMsg(reply)
	})}
	stopped := make(chan error, 1)
	go func() { stopped <- server.ActivateAndServe() }()
	seen, ttlSeconds, err := parentKeys(t.Context(), listener.Addr().String(), tld, keys)
	if err != nil || !slices.Equal(seen, []string{"known", ""}) || ttlSeconds != 86400 {
		t.Errorf("the parent points to %q for %d seconds, %v", seen, ttlSeconds, err)
	}
	if err := server.Shutdown(); err != nil {
		t.Error(err)
	}
	if err := <-stopped; err != nil {
		t.Error(err)
	}
}

// TestAnswersOfAParent: a DS record of another key counts as one of an unknown key, none as none,
// and a refusal or silence is an error.
func TestAnswersOfAParent(t *testing.T) {
	soa := func(name string) []dns.RR {
		return []dns.RR{&dns.SOA{Hdr: dns.RR_Header{Name: name, Rrtype: dns.TypeSOA, Class: dns.ClassINET}, Ns: ".", Mbox: "."}}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &dns.Server{Listener: listener, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		reply.Authoritative = true
		switch name := query.Question[0].Name; name {
		case "other.":
			reply.Answer = []dns.RR{&dns.DS{Hdr: dns.RR_Header{Name: name, Rrtype: dns.TypeDS, Class: dns.ClassINET, Ttl: 60}, KeyTag: 1, Algorithm: 13, DigestType: dns.SHA256, Digest: strings.Repeat("00", 32)}}
		case "bare.":
			reply.Ns = soa(".")
		case "resolved.":
			reply.Authoritative, reply.RecursionAvailable, reply.Ns = false, true, soa(".")
		case "lame.":
			reply.Authoritative, reply.Ns = false, soa(".")
		case "child.", "unrelated.test.":
			reply.Ns = soa("child.")
		case "referral.":
			reply.Authoritative, reply.RecursionAvailable = false, true
			reply.Ns = []dns.RR{&dns.NS{Hdr: dns.RR_Header{Name: ".", Rrtype: dns.TypeNS, Class: dns.ClassINET}, Ns: "a.root."}}
		case "header.":
			reply.Question = nil
		case "absent.":
			reply.Rcode = dns.RcodeNameError
		}
		_ = w.WriteMsg(reply)
	})}
	stopped := make(chan error, 1)
	go func() { stopped <- server.ActivateAndServe() }()
	address := listener.Addr().String()
	key := registry.ZoneKey{TLD: "other", ID: "1", Role: registry.KeyCSK, Algorithm: 13, PublicKey: []byte(strings.Repeat("k", 64))}
	for tld, want := range map[registry.DomainName][]string{"other": {""}, "bare": nil, "resolved": nil} {
		seen, _, err := parentKeys(t.Context(), address, &registry.TLD{Name: tld}, []registry.ZoneKey{key})
		if err != nil || !slices.Equal(seen, want) {
			t.Errorf("the DS record of %s that is another key's, or none: %q, %v", tld, seen, err)
		}
	}
	if _, _, err := parentKeys(t.Context(), address, &registry.TLD{Name: "absent"}, []registry.ZoneKey{key}); err == nil || !strings.Contains(err.Error(), "NXDOMAIN") {
		t.Errorf("a zone that the parent does not have: %v", err)
	}
	for _, tld := range []registry.DomainName{"lame", "child", "unrelated.test", "referral", "header", "empty"} {
		if _, _, err := parentKeys(t.Context(), address, &registry.TLD{Name: tld}, nil); err == nil {
			t.Errorf("%s: the answer was taken to mean that the parent has no DS record", tld)
		}
	}
	if err := errors.Join(server.Shutdown(), <-stopped); err != nil {
		t.Fatal(err)
	}
	if _, _, err := parentKeys(t.Context(), address, &registry.TLD{Name: "other"}, []registry.ZoneKey{key}); err == nil {
		t.Error("a parent that is down answered")
	}
}
