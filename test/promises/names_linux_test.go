package promises

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/zonecheck"
)

// name is what the registry has confirmed about a name.
type name struct {
	sponsor, server string
	// holder is 0 for a direct customer's name, and for one without a registrant.
	holder person
	// keyTag is that of its DS record, or 0.
	keyTag               int
	isHeld               bool
	createdAt, paidUntil time.Time
	// deletedAt is the earliest time at which its redemption period can have begun, or zero.
	deletedAt time.Time
	// graceFrom is the time before which a hold lets no grace period after expiry begin.
	graceFrom time.Time
	// keptUntil is the end of the week after its registrar's suspension. delay is the most that suspensions add to its periods.
	keptUntil time.Time
	delay     time.Duration
	// transfersAt is the time at which a pending transfer ends by itself, or zero. reserved is its price.
	transfersAt time.Time
	reserved    amount
	isStolen    bool
}

// dnssec returns the name's DS records as the API takes them.
func (n name) dnssec() []string {
	if n.keyTag == 0 {
		return []string{}
	}
	return []string{fmt.Sprint(n.keyTag, " 13 2 ", strings.Repeat("ab", 32))}
}

// domain is a name as the API lists it.
type domain struct {
	Name, Sponsor, Registrant string
	Statuses                  []string
	ExpiresAt                 time.Time               `json:"expires_at"`
	NameServers               []struct{ Name string } `json:"name_servers"`
}

func (d domain) has(status string) bool { return slices.Contains(d.Statuses, status) }

func (d domain) server() string {
	var names []string
	for _, each := range d.NameServers {
		names = append(names, each.Name)
	}
	return strings.Join(names, " ")
}

// member returns a text member of a JSON object, or "".
func member(body, key string) string {
	var members object
	if json.Unmarshal([]byte(body), &members) != nil {
		return ""
	}
	text, _ := members[key].(string)
	return text
}

// addYears makes 28 February of a 29th that the year lacks.
func addYears(t time.Time, years int) time.Time {
	later := t.AddDate(years, 0, 0)
	if later.Month() != t.Month() {
		return later.Add(-day)
	}
	return later
}

func (n name) renewsByItself(text string) bool {
	return n.sponsor != house && strings.HasSuffix(text, "."+renewingTLD)
}

// deadline returns when time may next act on the name.
func (n name) deadline(text string) time.Time {
	switch {
	case !n.transfersAt.IsZero():
		return n.transfersAt
	case !n.deletedAt.IsZero():
		return n.afterSuspension(n.deletedAt.Add(redemption)).Add(pendingDelete)
	case n.renewsByItself(text):
		return n.paidUntil
	case n.graceFrom.After(n.paidUntil):
		return n.afterSuspension(n.graceFrom.Add(expiryGrace))
	}
	return n.afterSuspension(n.paidUntil.Add(expiryGrace))
}

// latestDeadline returns when time must have acted on the name. A direct customer's name waits for the books
// before its deletion and before its release, each time until the next statement and the step after that.
func (n name) latestDeadline(text string) time.Time {
	if n.sponsor == house {
		return n.deadline(text).Add(4 * longestStep * day)
	}
	if n.transfersAt.IsZero() && (!n.deletedAt.IsZero() || !n.renewsByItself(text)) {
		return n.deadline(text).Add(n.delay)
	}
	return n.deadline(text)
}

// afterHold gives the name's periods back the time of a hold. A term that ends during the hold, or right after it,
// can be renewed for as long again.
func (n name) afterHold(from time.Time, length time.Duration) name {
	if !n.transfersAt.IsZero() {
		n.transfersAt = n.transfersAt.Add(length)
	}
	if !n.deletedAt.IsZero() {
		n.deletedAt = n.deletedAt.Add(length)
	}
	if n.paidUntil.After(from) {
		n.graceFrom = from.Add(2 * length)
	} else {
		n.graceFrom = n.paidUntil.Add(length)
	}
	return n
}

func (s *story) deadlinesBefore(limit time.Time) (deadlines []time.Time) {
	for _, text := range slices.Sorted(maps.Keys(s.names)) {
		if at := s.names[text].deadline(text); at.After(s.now.Add(day)) && at.Before(limit) {
			deadlines = append(deadlines, at)
		}
	}
	return deadlines
}

// auditNames requires of each sound node the names as they were confirmed, but for what time may have done to them.
func (s *story) auditNames() {
	for _, node := range s.soundNodes() {
		listed := map[string]domain{}
		for _, d := range listAt[domain](s, node, "/domains?") {
			listed[d.Name] = d
			_, isKnown := s.names[d.Name]
			s.hold(onlyOwnersChange, isKnown, d.Name, "nobody has registered it, and %s has %+v", node.ID, d)
		}
		for _, text := range slices.Sorted(maps.Keys(s.names)) {
			s.auditTransfer(node.ID, text, listed[text])
			s.auditName(node.ID, text, listed[text])
		}
	}
}

// auditName takes a domain without a name for one that is not listed.
func (s *story) auditName(node, text string, d domain) {
	n, isFree := s.names[text], d.Name == ""
	holdDeadline := func(event string) {
		s.note(event, text)
		p := periodsAreKept
		if n.deletedAt.IsZero() && s.now.Add(longestStep*day).Before(n.paidUntil) {
			p = changesAreKept
		}
		s.hold(p, !s.now.Before(n.deadline(text)), text, "on %s it %s before %s", node, event, n.deadline(text))
	}
	if n.deletedAt.IsZero() && (isFree || d.has("pendingDelete")) {
		holdDeadline("expires")
		s.hold(periodsAreKept, !n.renewsByItself(text), text, "%s has deleted it instead of renewing it", node)
		n.deletedAt = n.deadline(text)
	}
	if isFree {
		holdDeadline("becomes free")
		if delete(s.names, text); n.holder != 0 {
			s.formerHolders = append(s.formerHolders, n.holder)
		}
		return
	}
	if n.renewsByItself(text) && d.ExpiresAt.After(n.paidUntil) && !s.now.Before(n.paidUntil) {
		s.note("renews by itself", text)
		n.paidUntil = addYears(n.paidUntil, 1)
		s.charge(n.sponsor, text, s.prices["renew"])
	}
	s.names[text] = n
	isSame := d.Sponsor == n.sponsor && d.ExpiresAt.Equal(n.paidUntil) && d.server() == n.server && d.has("serverHold") == n.isHeld &&
		d.has("pendingDelete") != n.deletedAt.IsZero() && d.has("pendingTransfer") != n.transfersAt.IsZero() &&
		!d.has("pendingCreate") && (n.holder == 0 || d.Registrant == n.holder.id())
	s.hold(changesAreKept, isSame, text, "%+v was confirmed, and %s has %+v", n, node, d)
	latest := n.latestDeadline(text)
	s.hold(periodsAreKept, !s.now.After(latest), text, "its period ended at %s, and %s still has %+v", latest, node, d)
}

// auditDNS requires each sound node and the secondary to serve the confirmed delegations and no others, in a zone that a
// verifier accepts. It follows auditNames.
func (s *story) auditDNS() {
	delegations := map[string]string{}
	for text, n := range s.names {
		if n.isHeld || !n.deletedAt.IsZero() || n.server == "" {
			continue
		}
		if delegations[dns.Fqdn(text)] = dns.Fqdn(n.server); n.keyTag != 0 {
			delegations["DS of "+dns.Fqdn(text)] = fmt.Sprint(n.keyTag)
		}
	}
	s.holdSoon(dnsIsTrue, "the zones", func() error {
		for server, address := range s.nameServerAddresses() {
			keys, err := s.compareZones(address, delegations)
			if err == nil {
				err = s.resolve(address, keys, delegations)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", server, err)
			}
		}
		return nil
	})
}

// compareZones also returns the zones' keys.
func (s *story) compareZones(address string, want map[string]string) (keys []*dns.DNSKEY, err error) {
	served := map[string]string{}
	for _, tld := range s.cluster.Info().TLDs {
		records, err := zonecheck.Transfer(address, new(dns.Msg).SetAxfr(dns.Fqdn(tld)))
		if err != nil {
			return nil, err
		}
		if err := zonecheck.Verify(zonecheck.File(records), s.now); err != nil {
			return nil, err
		}
		trusted, err := s.trustedKeys(tld, records)
		if err != nil {
			return nil, err
		}
		keys = append(keys, trusted...)
		addDelegations(served, records)
	}
	return keys, differences(served, want)
}

// resolve asks for every registered name, as a resolver does.
func (s *story) resolve(address string, keys []*dns.DNSKEY, want map[string]string) error {
	served := map[string]string{}
	for text := range s.names {
		reply, _, err := (&dns.Client{Timeout: attemptTimeout}).Exchange(new(dns.Msg).SetQuestion("www."+dns.Fqdn(text), dns.TypeA).SetEdns0(1232, true), address)
		if err != nil {
			return err
		}
		if addDelegations(served, reply.Ns); served[dns.Fqdn(text)] == "" && reply.Rcode != dns.RcodeNameError {
			return fmt.Errorf("neither a referral nor a denial: %v", reply)
		}
		if !s.hasSignedProof(reply.Ns, keys) {
			return fmt.Errorf("neither DS nor NSEC3 records with valid signatures: %v", reply)
		}
	}
	return differences(served, want)
}

// hasSignedProof reports whether there are DS or NSEC3 records, and one of the keys has signed each. They are sets of one record.
func (s *story) hasSignedProof(records []dns.RR, keys []*dns.DNSKEY) (hasProof bool) {
	for _, rr := range records {
		if kind := rr.Header().Rrtype; kind != dns.TypeDS && kind != dns.TypeNSEC3 {
			continue
		}
		if hasProof = s.isSigned([]dns.RR{rr}, records, keys); !hasProof {
			return false
		}
	}
	return hasProof
}

func addDelegations(to map[string]string, records []dns.RR) {
	add := func(key string, value any) { to[key] = strings.TrimSpace(fmt.Sprint(to[key], " ", value)) }
	for _, rr := range records {
		if ns, isNS := rr.(*dns.NS); isNS && dns.CountLabel(ns.Hdr.Name) > 1 {
			add(ns.Hdr.Name, ns.Ns)
		}
		if ds, isDS := rr.(*dns.DS); isDS {
			add("DS of "+ds.Hdr.Name, ds.KeyTag)
		}
	}
}

// differences returns an error for the first key whose values differ.
func differences[T comparable](got, want map[string]T) error {
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want))) {
		if got[key] != want[key] {
			return fmt.Errorf("%s has %v, and should have %v", key, got[key], want[key])
		}
	}
	return nil
}
