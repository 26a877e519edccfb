package zones

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/await"
	"cadastre/zone/caches"
)

// key is a row of `key list`.
type key struct {
	ID, Role, State, DS string
	Tag                 uint16
	WaitsUntil          time.Time `json:"waits_until"`
	DSSeenAt            time.Time `json:"ds_seen_at"`
}

func (k key) isAmong(keys []key) bool {
	return slices.ContainsFunc(keys, func(o key) bool { return o.ID == k.ID })
}

func (k key) isEntry() bool  { return k.Role != "ZSK" }
func (k key) isSigner() bool { return k.Role != "KSK" }

// keys returns the keys that are not removed, or those in some states.
func (s *story) keys(z *zone, states ...string) []key {
	keys := ask[struct{ Keys []key }](s, "key", "list", z.name).Keys
	for _, k := range keys {
		if !k.isAmong(z.known) {
			z.known = append(z.known, k)
		}
	}
	return slices.DeleteFunc(keys, func(k key) bool {
		return k.State == "removed" || (len(states) > 0 && !slices.Contains(states, k.State))
	})
}

func (z *zone) roles() []string { return strings.Split(z.layout, "-") }

func (s *story) roll() {
	z := pick(s, s.zones...)
	how := pick(s, nil, nil, []string{"--role", z.roles()[0]}, []string{"--algorithm", pick(s, "8", "13", "15")})
	s.try(append([]string{"key", "roll", z.name}, how...)...)
}

func (s *story) generate() {
	z := pick(s, s.zones...)
	s.try("key", "generate", z.name, "--role", pick(s, z.roles()...))
}

// newKeys returns the keys that have not taken over, and that the operator can give up without the parent.
func (s *story) newKeys(z *zone) []key {
	keys := s.keys(z, "standby", "signing", "published", "ready")
	if z.isUnconfirmed || slices.ContainsFunc(keys, func(k key) bool { return slices.Contains(keyTags(z.ds), k.Tag) }) {
		return nil
	}
	return keys
}

func (s *story) retire() {
	z := pick(s, s.zones...)
	if keys := s.newKeys(z); len(keys) > 0 {
		s.try("key", "retire", z.name, fmt.Sprint(pick(s, keys...).Tag))
	}
}

func (s *story) parseDS(text string) dns.RR {
	rr, err := dns.NewRR(text)
	s.require(err)
	rr.Header().Ttl = uint32(rootTTL.Seconds())
	return rr
}

// followKeys has the operator confirm the parents' keys after a restore, and otherwise pass on what `key ds` prints.
func (s *story) followKeys() {
	if s.zones[0].isUnconfirmed {
		s.confirmParents()
		return
	}
	z, text := s.zones[0], s.MustCLI("key", "ds", "example")
	if strings.Contains(text, "not yet") {
		return
	}
	if ds := []dns.RR{s.parseDS(text)}; !slices.Equal(keyTags(ds), keyTags(z.ds)) {
		z.ds = ds
		s.must("key", "ds-seen", z.name, fmt.Sprint(keyTags(ds)[0]))
		s.counts["changes at the root"]++
	}
}

// finishRollovers goes on until the zone has only active keys, apart from standby keys, which it retires.
func (s *story) finishRollovers(z *zone) (active []key) {
	for range 20 {
		s.followKeys()
		s.look()
		keys := s.keys(z)
		switch i := slices.IndexFunc(keys, func(k key) bool { return k.State != "active" }); {
		case i < 0:
			return keys
		case len(s.keys(z, "active", "standby")) == len(keys):
			s.must("key", "retire", z.name, fmt.Sprint(keys[i].Tag))
		default:
			s.advance(day)
		}
		if z.zskDays > 0 {
			z.zskDays = 0
			s.must("tld", "apply", "-f", s.policyFile(z.policy), "--yes")
		}
	}
	s.t.Fatalf("the rollovers do not end:\n%s%s", s.MustCLI("key", "list", z.name), s.MustCLI("zone", "status"))
	return nil
}

// wasServedBy reports whether a version was served by a time, and has been replaced.
func wasServedBy(v *caches.Version, at time.Time) bool { return !v.From.After(at) && !v.Until.IsZero() }

// requireReplaced requires that keys stop being active while the clock stands still.
func (s *story) requireReplaced(z *zone, old []key) (active []key) {
	await.True(s.t, timeout, "the emergency rollover does not wait", func() bool {
		active = s.keys(z, "active")
		return len(active) == len(z.roles()) && !slices.ContainsFunc(active, func(k key) bool { return k.isAmong(old) })
	})
	s.look()
	return active
}

// rollInEmergency replaces a stolen key. What caches have from before may fail.
func (s *story) rollInEmergency() {
	z := pick(s, s.zones...)
	stolen, at := pick(s, s.finishRollovers(z)...), s.now
	z.excuses = append(z.excuses, func(f caches.Fault) bool {
		if f.IsEntry {
			return stolen.isEntry() && (slices.Contains(keyTags(f.Set.RRs), stolen.Tag) || wasServedBy(f.KeySet, at))
		}
		return wasServedBy(f.Set, at) || wasServedBy(f.KeySet, at)
	})
	s.must("key", "roll", z.name, "--emergency", "--role", stolen.Role, "--reason", "stolen")
	s.settle()
	s.followKeys()
	if s.requireReplaced(z, []key{stolen}); slices.Contains(keyTags(z.ds), stolen.Tag) {
		s.t.Fatalf("the parent of %s points to the stolen key", z.name)
	}
	s.counts["stolen keys"]++
}

func (s *story) deleteKeys(z *zone, keys ...key) {
	s.Stop()
	for _, k := range keys {
		s.note("%s %s %d of %s is lost", k.State, k.Role, k.Tag, z.name)
		z.lost[k.Tag] = true
		for _, n := range s.nodes {
			for _, file := range s.keyFiles(n.Data, z, k) {
				s.require(os.Remove(file))
			}
		}
		s.counts[fmt.Sprint("lost ", k.State, " ", k.Role)]++
	}
	s.Run()
	s.login()
}

func (s *story) keyFiles(data string, z *zone, k key) []string {
	files, err := filepath.Glob(filepath.Join(data, "keys", z.name, k.ID+".*"))
	s.require(err)
	return files
}

// hasPrivateKey reports whether the first node has the key. A node that is killed while it deletes one leaves only its note.
func (s *story) hasPrivateKey(z *zone, k key) bool {
	files := s.keyFiles(s.nodes[0].Data, z, k)
	return slices.ContainsFunc(files, func(file string) bool { return filepath.Ext(file) == ".key" })
}

// loseNewKey loses a key before it has taken over. No resolver may notice.
func (s *story) loseNewKey() {
	z := pick(s, s.zones...)
	keys := s.newKeys(z)
	if len(keys) == 0 {
		s.roll()
		return
	}
	lost := pick(s, keys...)
	s.deleteKeys(z, lost)
	s.changeNames()
	s.look()
	s.must("key", "retire", z.name, fmt.Sprint(lost.Tag))
}

// loseActiveKeys takes the steps that the status gives, which avoid an outage.
func (s *story) loseActiveKeys() {
	z := pick(s, s.zones...)
	s.release()
	lost := s.finishRollovers(z)
	if s.oneIn(2) {
		lost = []key{pick(s, lost...)}
	}
	s.deleteKeys(z, lost...)
	z.isStuck = slices.ContainsFunc(lost, key.isSigner)
	s.createDomain()
	s.advance(pick(s, time.Hour, day))
	switch {
	case !slices.ContainsFunc(lost, key.isEntry):
		s.replaceLost(z, lost)
	case z == s.zones[0]:
		s.takeStep(z, "generate", "--role", strings.ToLower(z.roles()[0]))
		standby := s.keys(z, "standby")[0]
		z.ds = append(z.ds, s.parseDS(standby.DS))
		s.takeStep(z, "ds-seen", fmt.Sprint(standby.Tag))
		s.advance(rootTTL + propagation)
		s.replaceLost(z, lost)
		s.advance(2*day + propagation) // the old DS record stays while caches may have the old DNSKEY set
		s.followKeys()
		s.takeStep(z, "ds-removed", fmt.Sprint(lost[slices.IndexFunc(lost, key.isEntry)].Tag))
	default:
		s.takeStep(z, "ds-gone")
		s.advance(rootTTL + propagation)
		tag := s.replaceLost(z, lost)
		s.advance(2*day + propagation) // the longest TTL that the zone may have had
		s.takeStep(z, "ds-seen", tag)
		if s.look(); len(z.ds) == 0 {
			s.t.Fatalf("%s has no DS record", z.name)
		}
	}
}

// replaceLost returns the tag to which the parent is to point.
func (s *story) replaceLost(z *zone, lost []key) string {
	at, signsZone := s.now, z.isStuck
	z.excuses = append(z.excuses, func(f caches.Fault) bool { // the old DNSKEY set does not have the key that signs from now on
		isForParent := len(f.Set.RRs) > 0 && slices.Contains([]uint16{dns.TypeCDS, dns.TypeCDNSKEY}, f.Set.RRs[0].Header().Rrtype)
		return (signsZone || isForParent) && !f.IsEntry && wasServedBy(f.KeySet, at) && !f.Set.From.Before(at)
	})
	s.takeStep(z, "roll", "--emergency")
	z.isStuck = false
	active := s.requireReplaced(z, lost)
	return fmt.Sprint(active[slices.IndexFunc(active, key.isEntry)].Tag)
}

// takeStep runs a command on the zone's keys, which the status must be asking for.
func (s *story) takeStep(z *zone, verb string, more ...string) {
	args := append([]string{"key", verb, z.name}, more...)
	if status := s.MustCLI("zone", "status", z.name); !strings.Contains(status, "cadastre "+strings.Join(args, " ")) {
		s.t.Fatalf("the status does not ask for %v:\n%s", args, status)
	}
	s.must(args...)
}
