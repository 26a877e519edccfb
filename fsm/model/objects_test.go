package model_test

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/model"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// compare requires both sides to hold the same money, messages and objects, and the ledger to
// sum to zero, after the command, if it was one.
func (p *pair) compare(after string, c *fsmpb.Command) {
	p.t.Helper()
	var want, got []string
	var sum int64
	err := p.store.View(func(tx *store.ReadTx) error {
		want, got = p.moneyAndMessages(tx)
		for _, r := range registrars() {
			got = append(got, fmt.Sprintf("balance %s %d", r, tx.Balance(registry.RegistrarID(r)).Minor()))
		}
		tx.EachBalance(func(_ store.Account, _ string, balance money.Amount) { sum += balance.Minor() })
		got = append(got, storeObjects(tx)...)
		p.compared = tx.StateHash()
		return nil
	})
	if err != nil {
		p.t.Fatal(err)
	}
	if sum != 0 {
		p.t.Fatalf("after %s, %v, all accounts sum to %d", after, c, sum)
	}
	if want = append(want, p.modelObjects()...); !slices.Equal(want, got) {
		p.t.Fatalf("after %s, %v (-model +state machine):\n%s", after, c, cmp.Diff(want, got))
	}
}

// hash is that of everything in the state.
func (p *pair) hash() []byte {
	var hash []byte
	if err := p.store.View(func(tx *store.ReadTx) error { hash = tx.StateHash(); return nil }); err != nil {
		p.t.Fatal(err)
	}
	return hash
}

func (p *pair) modelObjects() []string {
	var out []string
	for _, r := range registrars() {
		out = append(out, fmt.Sprintf("balance %s %d", r, p.model.Registrars[r].BalanceMinor))
	}
	var objects []string
	for _, c := range p.model.Contacts {
		objects = append(objects, fmt.Sprintf("contact %s %s %v secret=%s transfer=%s %v", c.ID, c.Sponsor, c.Statuses, modelSecretText(c.Secret), c.Transfer, modelLinks(c.Orgs)))
	}
	for _, h := range p.model.Hosts {
		objects = append(objects, fmt.Sprintf("host %s %s %v %v ttl=%s %v", h.Name, h.Sponsor, h.Addresses, h.Statuses, modelTTLText(h.TTLs), modelLinks(h.Orgs)))
	}
	for _, d := range p.model.Domains {
		objects = append(objects, modelDomain(d))
	}
	for _, a := range p.model.Applications {
		objects = append(objects, fmt.Sprintf("application %s %s/%s %s since %s, %d years: %s", a.ID, a.Type, a.Name, a.Status, day(a.StatusAt), a.Years, modelDomain(a.Domain)))
	}
	for _, o := range p.model.Orgs {
		objects = append(objects, fmt.Sprintf("org %s %s below %q %v roles=%v contacts=%v", o.ID, o.Sponsor, o.Parent, o.Statuses, o.Roles, o.Contacts))
	}
	for hash, t := range p.model.Tokens {
		objects = append(objects, fmt.Sprintf("token %d uses=%d revoked=%v", hash[0], t.Uses, t.Revoked))
	}
	sort.Strings(objects)
	return append(out, objects...)
}

func modelDomain(d *model.Domain) string {
	var graces []string
	for _, g := range d.Graces {
		graces = append(graces, g.EndsAt.Format(time.RFC3339))
	}
	return fmt.Sprintf("domain %s %s %s %s ns=%v contacts=%v %v graces=%v phase=%s %s secret=%s transfer=%s ds=%v glue=%v ttl=%s %v", d.Name, d.Sponsor, day(d.ExpiresAt),
		d.Registrant, d.NameServers, d.Contacts, d.Statuses, graces, d.Phase, phaseEnd(d.Phase != "", d.PhaseEndsAt), modelSecretText(d.Secret), d.Transfer, d.DS, d.Attributes, modelTTLText(d.TTLs), modelLinks(d.Orgs))
}

func phaseEnd(in bool, at time.Time) string {
	if !in {
		return "-"
	}
	return at.Format(time.RFC3339)
}

func storeObjects(tx *store.ReadTx) []string {
	var out []string
	for _, id := range contactIDs() {
		if c, found := tx.Contact(registry.ContactID(id)); found {
			out = append(out, fmt.Sprintf("contact %s %s %v secret=%s transfer=%s %v", c.ID, c.Sponsor, c.Statuses, secretText(c.AuthInfo), transferText(c.Transfer), c.Orgs))
		}
	}
	for _, id := range orgIDs() {
		if o, found := tx.Org(registry.OrgID(id)); found {
			out = append(out, orgText(o))
		}
	}
	tx.EachHostFrom("", "", func(name registry.DomainName) bool {
		if h, found := tx.Host(name); found {
			out = append(out, fmt.Sprintf("host %s %s %v %v ttl=%s %v", name, h.Sponsor, h.Addresses, h.Statuses, ttlText(h.TTLs), h.Orgs))
		}
		return true
	})
	tx.EachDomainFrom("", "", func(name registry.DomainName) bool {
		if d, found := tx.Domain(name); found {
			out = append(out, storeDomain(d))
		}
		return true
	})
	tx.EachApplication(func(a *registry.Application) bool {
		out = append(out, fmt.Sprintf("application %s %s/%s %s since %s, %d years: %s", a.ID, a.Phase.Type, a.Phase.Name, a.Status, day(a.StatusAt), a.PeriodYears, storeDomain(&a.Domain)))
		return true
	})
	tx.EachAllocationToken(func(t *registry.AllocationToken) bool {
		out = append(out, fmt.Sprintf("token %d uses=%d revoked=%v", t.SHA256[0], t.Uses, !t.RevokedAt.IsZero()))
		return true
	})
	sort.Strings(out)
	return out
}

func storeDomain(d *registry.Domain) string {
	var graces, contacts []string
	for _, g := range d.Graces {
		graces = append(graces, g.EndsAt.Format(time.RFC3339))
	}
	for _, c := range d.Contacts {
		contacts = append(contacts, string(c.Role)+":"+string(c.ID))
	}
	phase := map[registry.DeletionPhase]string{registry.PhaseRedemption: "redemption", registry.PhasePendingDelete: "pendingDelete", registry.PhasePendingRestore: "pendingRestore"}[d.Phase]
	return fmt.Sprintf("domain %s %s %s %s ns=%v contacts=%v %v graces=%v phase=%s %s secret=%s transfer=%s ds=%v glue=%v ttl=%s %v", d.Name, d.Sponsor, day(d.ExpiresAt),
		d.Registrant, d.NameServers, contacts, d.Statuses, graces, phase, phaseEnd(d.Phase != 0, d.PhaseEndsAt), secretText(d.AuthInfo), transferText(d.Transfer), dsTexts(d.DS), d.HostAttributes, ttlText(d.TTLs), d.Orgs)
}
