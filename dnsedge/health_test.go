package dnsedge

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

func TestUnfit(t *testing.T) {
	t.Parallel() // it waits most of the time
	source := newMemSource()
	s := serve(t, source, nil)
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	wants := func(what string) {
		t.Helper()
		eventually(t, what, func() bool {
			got := strings.Join(s.Unfit(now), "; ")
			return what == "" && got == "" || what != "" && strings.Contains(got, what)
		})
	}
	wants("no zone is served")
	source.publish("example", 7, ownersOf(t, signZone(t, "example.", signing{}, parseRRs(t, signedZoneText))))
	wants("")
	source.change(func() { source.broken = errors.New("gone") })
	wants("cannot be followed")
	source.change(func() { source.broken = nil })
	wants("")
	now = time.Date(2036, 12, 31, 23, 30, 0, 0, time.UTC) // signatures end at the end of 2036
	wants("the first signature of example ends at 2036-12-31T23:59:59Z")
}

// TestUnfitWhileAnySignatureHasEnded: after an outage the first publication renews the SOA, and the others follow for a while.
func TestUnfitWhileAnySignatureHasEnded(t *testing.T) {
	ended := time.Date(2029, 12, 1, 0, 0, 0, 0, time.UTC)
	rrs := signZone(t, "example.", signing{}, parseRRs(t, signedZoneText))
	stale := 0
	for _, rr := range rrs {
		if sig, ok := rr.(*dns.RRSIG); ok && sig.TypeCovered == dns.TypeDS && stale == 0 {
			sig.Expiration = uint32(ended.Unix())
			stale++
		}
	}
	source := newMemSource()
	s := serve(t, source, nil)
	source.publish("example", 7, ownersOf(t, rrs))
	eventually(t, "the zone is served", func() bool { return s.view.Load().Zone("example") != nil })
	if got := s.Unfit(ended.Add(-2 * time.Hour)); len(got) != 0 {
		t.Errorf("before the signature of one DS record ends: %v", got)
	}
	if got := s.Unfit(ended.AddDate(0, 1, 0)); len(got) != 1 || stale != 1 {
		t.Errorf("a month after %d signature has ended: %v", stale, got)
	}
}

func TestUnfitForOneZone(t *testing.T) {
	t.Parallel() // it waits most of the time
	source := newMemSource()
	s := serve(t, source, nil)
	plain := ownersOf(t, parseRRs(t, "test. 60 IN SOA a.test. b.test. 1 1 1 1 1\ntest. 60 IN NS a.example.\n"))
	source.publish("example", 7, ownersOf(t, signZone(t, "example.", signing{}, parseRRs(t, signedZoneText))))
	source.publish("test", 1, plain)
	early, late := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2037, 1, 2, 0, 0, 0, 0, time.UTC)
	wants := func(tld string, now time.Time, what string) {
		t.Helper()
		eventually(t, tld+": "+what, func() bool {
			got := strings.Join(s.UnfitFor(tld, now), "; ")
			return (what == "") == (got == "") && strings.Contains(got, what)
		})
	}
	wants("example", late, "signatures of example have ended")
	wants("test", late, "")
	wants("other", late, "the zone other is not served")
	source.publish("test", 2, []Owner{{Name: "test", RRs: []byte("no record")}})
	wants("test", early, "cannot be followed")
	wants("example", early, "")
	source.change(func() { source.broken = errors.New("gone") })
	wants("example", early, "cannot be followed")
}
