package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// variants are the registered names that look like the name.
func (m *Model) variants(name string) []*Domain {
	label := strings.TrimSuffix(name, "."+m.Policy.TLD)
	var out []*Domain
	for _, alike := range m.Policy.Alike {
		for _, other := range alike {
			if d := m.Domains[other+"."+m.Policy.TLD]; d != nil && other != label && slices.Contains(alike, label) {
				out = append(out, d)
			}
		}
	}
	return out
}

func (m *Model) isReserved(label string) bool {
	return slices.Contains(m.Policy.Reserved, label) || m.ReservedList[label]
}

// looksReserved reports whether the name looks like a reserved one.
func (m *Model) looksReserved(name string) bool {
	label := strings.TrimSuffix(name, "."+m.Policy.TLD)
	for _, alike := range m.Policy.Alike {
		for _, other := range alike {
			if slices.Contains(alike, label) && other != label && m.isReserved(other) {
				return true
			}
		}
	}
	return false
}

// distinct: what looks like a registered name is blocked, or goes to the same registrar only.
func (m *Model) distinct(actor, name string) registry.Code {
	isKept := slices.ContainsFunc(m.variants(name), func(v *Domain) bool { return v.Phase == "" })
	for _, d := range m.variants(name) {
		if !m.Policy.AlikeForRegistrar || !isKept || d.Sponsor != actor || d.Transfer.pending() {
			return registry.CodeObjectExists
		}
	}
	return registry.CodeOK
}

// hasOtherRegistrant reports whether a new name would give a set of variants a second registrant.
func (m *Model) hasOtherRegistrant(d *Domain) bool {
	return !m.IsThin(d.Sponsor) && slices.ContainsFunc(m.variants(d.Name), func(v *Domain) bool { return v.Registrant != d.Registrant })
}

func (m *Model) hasLockedVariant(d *Domain) bool {
	return slices.ContainsFunc(m.variants(d.Name), func(v *Domain) bool { return slices.Contains(v.Statuses, "serverTransferProhibited") })
}

// shareRegistrant gives all variants the new registrant of the name, or none of them.
func (m *Model) shareRegistrant(d *Domain) registry.Code {
	for _, v := range m.variants(d.Name) {
		if (v.Phase == "" && !mayUpdate(v.Statuses, nil, nil)) || (v.Phase != "pendingRestore" && slices.Contains(v.Statuses, "serverUpdateProhibited")) {
			return registry.CodeStatusProhibits
		}
	}
	for _, v := range m.variants(d.Name) {
		v.Registrant, v.Secret = d.Registrant, Secret{}
	}
	return registry.CodeOK
}

// moveVariants has the variants follow a transferred name, for nothing and with their own terms.
func (m *Model) moveVariants(d *Domain, at time.Time) {
	for _, v := range m.variants(d.Name) {
		t := &Transfer{Requester: d.Sponsor, Losing: v.Sponsor, RequestedAt: d.Transfer.RequestedAt, ExpiresAt: v.ExpiresAt}
		if v.Phase == "redemption" && m.Policy.RedemptionDays > 0 && !m.Registrars[v.Sponsor].mayRenew() && v.PhaseEndsAt.Before(at.Add(week)) {
			v.PhaseEndsAt = at.Add(week)
		}
		v.Sponsor, v.Registrant, v.Secret, v.Orgs = d.Sponsor, cmp.Or(d.Registrant, v.Registrant), Secret{}, nil
		for i, g := range v.Graces {
			if g.Kind == "autoRenew" && g.EndsAt.After(at) {
				m.undo("refund", g.Charge)
				v.Graces[i].Charge = m.charge("autoRenew", v.Sponsor, v.Name, 1, m.PricesOf(v).RenewMinor)
			}
		}
		if m.IsThin(v.Sponsor) {
			v.Registrant, v.Contacts = "", nil
		}
		for name, h := range m.Hosts {
			if domain, inside := m.superordinate(name); inside && domain == v.Name {
				h.Sponsor, h.Orgs = v.Sponsor, nil
			}
		}
		v.Transfer = m.ended(t, "serverApproved", at, v.Name)
		m.arrive(v, at)
	}
}
