package zones

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/devtest"
	"cadastre/zone/caches"
)

type backup struct {
	file  string
	at    time.Time
	zones []savedZone
}

type savedZone struct {
	policy policy
	pause  pause
	served []dns.RR
	active []key
}

func (s *story) backUp() {
	b := backup{file: filepath.Join(s.dir, fmt.Sprint(s.looks, ".backup")), at: s.now}
	s.must("backup", "--out", b.file)
	for _, z := range s.zones {
		b.zones = append(b.zones, savedZone{z.policy, z.pause.copy(), z.served, s.keys(z, "active")})
	}
	s.backups = append(s.backups, b)
}

// dropBackupsWithShorterTTLs leaves out those from which a registry cannot know how long caches keep the present zone.
func (s *story) dropBackupsWithShorterTTLs() {
	s.backups = slices.DeleteFunc(s.backups, func(b backup) bool {
		for i, z := range s.zones {
			old := b.zones[i].policy.ttls
			for kind, ttl := range z.ttls {
				if cmp.Or(old[kind], old[0]) < cmp.Or(ttl, z.ttls[0]) {
					return true
				}
			}
		}
		return false
	})
}

// restore takes any backup, and perhaps another at once. The operator confirms the parents' keys now, or in a later step.
func (s *story) restore() {
	if len(s.backups) == 0 {
		s.backUp()
		s.roll()
		s.wait()
		s.followKeys()
		s.look()
	}
	for range pick(s, 1, 1, 2) {
		s.restoreFrom(pick(s, s.backups...))
	}
	if s.oneIn(2) {
		s.confirmParents()
	}
}

func (s *story) restoreFrom(b backup) {
	s.note("%s of %s is restored", filepath.Base(b.file), stamp(b.at))
	s.counts["restores"]++
	for _, z := range s.zones {
		s.keys(z)
	}
	for _, n := range s.nodes {
		s.KillNode(n.ID)
	}
	found := map[*zone][]key{}
	for i, z := range s.zones {
		saved, at := b.zones[i], s.now
		z.policy, z.pause, z.served = saved.policy, saved.pause.copy(), saved.served
		z.isUnconfirmed = true
		found[z], z.kept = slices.DeleteFunc(slices.Clone(z.known), func(k key) bool { return !s.hasPrivateKey(z, k) }), nil
		z.excuses = append(z.excuses, func(f caches.Fault) bool {
			return lacksOnlyAnAlgorithm(f) && (wasServedBy(f.Set, at) || wasServedBy(f.KeySet, at))
		})
	}
	s.replaceData(b.file)
	s.must("periods", "resume", "--reason", "done")
	s.dropBackupsWithShorterTTLs()
	s.look()
	for i, z := range s.zones {
		s.checkRestoredKeys(z, found[z], b.zones[i].active)
	}
}

// lacksOnlyAnAlgorithm reports whether only resolvers fail that insist on each algorithm. A restore publishes all at once.
func lacksOnlyAnAlgorithm(f caches.Fault) bool {
	return f.HasOtherWay || (f.IsEntry && slices.ContainsFunc(f.KeySet.Sigs, func(sig *dns.RRSIG) bool {
		return sig.Algorithm != f.Algorithm && slices.Contains(keyTags(f.Set.RRs), sig.KeyTag)
	}))
}

// replaceData follows docs/reference/restore-by-hand.md: the first node keeps its keys, and the others join it.
func (s *story) replaceData(file string) {
	run := func(args ...string) {
		if r := devtest.Run(s.t, s.program, args...); r.Code != 0 {
			s.t.Fatalf("cadastre %q: %s%s", args, r.Stdout, r.Stderr)
		}
	}
	first, kept := s.nodes[0], filepath.Join(s.dir, "keys")
	keys := filepath.Join(first.Data, "keys")
	s.require(errors.Join(os.Rename(keys, kept), os.RemoveAll(first.Data), os.Mkdir(first.Data, 0o700), os.Rename(kept, keys)))
	run("restore", "--new-cluster", "--from", file, "--config", first.Config)
	s.require(s.Running().StartNode(s.t.Context(), first.ID))
	for _, n := range s.nodes[1:] {
		s.require(os.RemoveAll(n.Data))
		run("cluster", "join", "--config", n.Config, "--peer", first.Admin, "--token", strings.TrimSpace(s.MustCLI("cluster", "token", "--role", "voter")))
		s.require(s.Running().StartNode(s.t.Context(), n.ID))
	}
	if len(s.nodes) > 1 {
		s.Eventually(timeout, "the others vote", func() error {
			if status := s.CLI("status").Stdout; !strings.Contains(status, "survives the loss of 1") {
				return errors.New(status)
			}
			return nil
		})
	}
	s.login()
}

// checkRestoredKeys requires that all keys are published, and that each KSK and CSK signs the DNSKEY set. The
// backup's active key signs the zone if it was found, and otherwise the newest.
func (s *story) checkRestoredKeys(z *zone, found, wereActive []key) {
	signs := func(k key, rrtype uint16) bool {
		return slices.ContainsFunc(z.published.Set(z.name+".", dns.TypeRRSIG), func(rr dns.RR) bool {
			return rr.(*dns.RRSIG).TypeCovered == rrtype && rr.(*dns.RRSIG).KeyTag == k.Tag
		})
	}
	var signer key
	for _, k := range found {
		if !slices.Contains(z.published.KeyTags(), k.Tag) || (k.isEntry() && !signs(k, dns.TypeDNSKEY)) {
			s.t.Fatalf("key %d is not in the restored DNSKEY set, or does not sign it:\n%s", k.Tag, s.MustCLI("key", "list", z.name))
		}
		if k.isSigner() && !signer.isAmong(wereActive) {
			signer = k
		}
	}
	if !signs(signer, dns.TypeSOA) {
		s.t.Fatalf("key %d does not sign the restored zone:\n%s", signer.Tag, s.MustCLI("key", "list", z.name))
	}
	active := s.keys(z, "active")
	z.kept = slices.DeleteFunc(found, func(k key) bool { return k.isAmong(active) })
}

// confirmParents names the key that each parent has. The zone example has several of co.example meanwhile.
func (s *story) confirmParents() {
	for _, z := range s.zones {
		keys := slices.DeleteFunc(s.keys(z), func(k key) bool { return !slices.Contains(keyTags(z.ds), k.Tag) })
		keys = slices.DeleteFunc(keys, func(k key) bool {
			isGone := k.State == "restored" && !s.hasPrivateKey(z, k)
			if isGone && s.CLI("key", "ds-seen", z.name, fmt.Sprint(k.Tag)).Code == 0 {
				s.t.Fatalf("key %d was confirmed, which cannot sign", k.Tag)
			}
			return isGone
		})
		if len(keys) == 0 {
			s.t.Fatalf("the parent points to no key of %s", z.name)
		}
		s.must("key", "ds-seen", z.name, fmt.Sprint(pick(s, keys[len(keys)-1], keys[0]).Tag))
		z.kept, z.isUnconfirmed = nil, false
	}
}
