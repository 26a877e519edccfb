package years_test

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// anySigning returns a way to sign a zone.
func (z *zone) anySigning() registry.SigningPolicy {
	w := z.w
	s := registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: w.chance(2), Algorithm: pick(w, []uint8{0, 13, 15})}
	if w.chance(3) {
		s.Denial, s.OptOut = registry.DenialNSEC, false
	}
	if w.chance(2) {
		s.Layout = registry.LayoutSplit
		s.ZSKLifetimeDays = pick(w, []uint32{0, 0, 90, 365})
	}
	validity := pick(w, [][2]uint32{{0, 0}, {30, 10}, {90, 20}, {120, 30}, {150, 20}, {180, 20}, {180, 30}, {180, 60}}) // mostly long: signatures cost the most
	s.ValidityDays, s.RefreshDays = validity[0], validity[1]
	s.DNSKEYTTLSeconds = pick(w, []uint32{0, 600, 86400})
	s.DSTTLSeconds = pick(w, []uint32{0, 3600, 172800})
	s.PropagationSeconds = pick(w, []uint32{0, 600, 7200})
	if w.chance(2) {
		s.ParentServer = "parent.invalid:53"
	}
	return s
}

// operate has an operator do one thing to the zone.
func (z *zone) operate() {
	w := z.w
	roles := append(z.policy.Signing.Layout.Roles(), 0)
	switch w.random.IntN(18) {
	case 0, 1, 2, 3:
		z.roll(pick(w, roles), 0, false)
	case 4, 5:
		z.roll(0, pick(w, []uint8{13, 15}), false)
	case 6:
		z.roll(pick(w, roles), 0, true)
	case 7:
		z.roll(0, pick(w, []uint8{13, 15}), true)
	case 8:
		z.generate()
	case 9, 10:
		z.changeDenial()
	case 11, 12:
		z.changeTimes()
	case 13, 14:
		z.leave()
	case 15:
		z.giveUp()
	case 16, 17:
		z.lose()
	}
}

// changeDenial proves absence in another way, or lists other names.
func (z *zone) changeDenial() {
	if z.policy.Signing.Denial == registry.DenialNone || z.leaving {
		return
	}
	z.change("another proof of absence", func(p *registry.TLDPolicy) {
		p.Signing.Denial, p.Signing.OptOut = registry.DenialNSEC3, z.w.chance(2)
		if z.w.chance(3) {
			p.Signing.Denial, p.Signing.OptOut = registry.DenialNSEC, false
		}
	})
}

// changeTimes sets other TTLs and lives of signatures.
func (z *zone) changeTimes() {
	z.change("other times", func(p *registry.TLDPolicy) {
		other := z.anySigning()
		s := &p.Signing
		s.ValidityDays, s.RefreshDays, s.DNSKEYTTLSeconds, s.ParentServer = other.ValidityDays, other.RefreshDays, other.DNSKEYTTLSeconds, other.ParentServer
		p.ApexTTLSeconds = pick(z.w, []uint32{3600, 600, 86400})
		p.DelegationTTLSeconds = pick(z.w, []uint32{3600, 600, 86400})
		p.SOAMinimumSeconds = pick(z.w, []uint32{900, 60, 3600, 86400})
	})
}

// generate makes a key that stands by.
func (z *zone) generate() {
	roles := z.policy.Signing.Layout.Roles()
	_ = z.add(&fsmpb.ZoneKeyAdd{}, pick(z.w, roles), pick(z.w, []uint8{13, 15}))
}

// add makes a key for the zone, as a voter does whom an operator asks.
func (z *zone) add(c *fsmpb.ZoneKeyAdd, role registry.KeyRole, algorithm uint8) error {
	w := z.w
	k, err := w.vault.Generate(z.name, role, algorithm)
	if err != nil {
		w.fail("make a key: %v", err)
	}
	c.Tld, c.Id, c.Role, c.Algorithm, c.PublicKey = string(z.name), k.ID, uint32(role), uint32(algorithm), k.PublicKey
	err = w.do(&fsmpb.Command{Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: c}})
	w.note("%s: key %s%d/%d for %.6s, emergency %t: %v", z.name, role, algorithm, k.Tag, c.GetReplaces(), c.GetEmergency(), err)
	if err != nil {
		_ = w.vault.Delete(k)
	}
	return err
}

// roll does what "cadastre key roll" does.
func (z *zone) roll(role registry.KeyRole, algorithm uint8, emergency bool) {
	for _, k := range z.keys() { // the last step of earlier emergencies
		if k.AwaitsDSRemoval && !z.parent.pointsTo(&k) {
			gone := &fsmpb.ZoneKeyDSRemoved{Tld: string(z.name), Id: k.ID}
			if err := z.w.do(&fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsRemoved{ZoneKeyDsRemoved: gone}}); err != nil {
				z.w.fail("key ds-removed %d: %v", k.Tag, err)
			}
		}
	}
	successions, err := z.successions(role, algorithm, emergency)
	if err != nil && emergency && z.tellOfReady() { // as the refusal says
		successions, err = z.successions(role, algorithm, emergency)
	}
	z.w.note("%s: key roll, role %s, algorithm %d, emergency %t: %v", z.name, role, algorithm, emergency, err)
	for _, next := range successions {
		if z.succeed(&next, emergency) != nil {
			return
		}
		if emergency {
			z.caches.hurry(&next.Old)
		}
		if next.GivesUp != nil && z.w.vault.isLost(next.GivesUp.ID) { // the parent may point to it by now, without anybody having said so
			z.caches.lose(next.GivesUp)
		}
	}
}

// successions asks how the active keys are to be replaced.
func (z *zone) successions(role registry.KeyRole, algorithm uint8, emergency bool) ([]dnssec.Succession, error) {
	var input dnssec.RolloverInput
	var err error
	z.w.view(func(tx *store.ReadTx) {
		tld, _ := tx.TLD(z.name)
		input, err = dnssec.ReadRolloverInput(tx, tld)
	})
	if err != nil {
		return nil, err
	}
	input.Lost = z.w.vault.isLost
	return dnssec.BeginRollover(&input, role, algorithm, emergency)
}

// tellOfReady looks at the parent and says which successors it points to; the others that it was
// given are given up. It reports whether there were any.
func (z *zone) tellOfReady() (found bool) {
	for _, k := range z.keys() {
		if k.State != registry.KeyReady || !k.Role.IsEntryPoint() || !k.DSSeenAt.IsZero() {
			continue
		}
		found = true
		if z.parent.pointsTo(&k) {
			z.parent.say(&k)
		} else {
			z.retire(&k)
		}
	}
	return found
}

// succeed begins to replace a key.
func (z *zone) succeed(next *dnssec.Succession, emergency bool) error {
	c := &fsmpb.ZoneKeyAdd{Rolling: true, Replaces: next.Old.ID, Emergency: emergency}
	k := next.Takes
	if k == nil {
		return z.add(c, next.Old.Role, next.Algorithm)
	}
	c.Tld, c.Id, c.Role, c.Algorithm, c.PublicKey = string(z.name), k.ID, uint32(k.Role), uint32(k.Algorithm), k.PublicKey
	err := z.w.do(&fsmpb.Command{Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: c}})
	z.w.note("%s: key %s, which is known, for %.6s: %v", z.name, signerName(k.Algorithm, k.Tag), next.Old.ID, err)
	return err
}

// label returns a new label.
func (w *world) label(prefix string) string {
	w.count++
	return fmt.Sprintf("%s%d", prefix, w.count)
}
