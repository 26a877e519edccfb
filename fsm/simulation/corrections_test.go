package simulation_test

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// correctedFile sends an imported name again with other values, whoever has changed it since.
func (g *dice) correctedFile() proto.Message {
	d := find(g, g.domains.rows, func(d *registry.Domain) bool { return !g.w.books.names[d.ROID].importedAt.IsZero() })
	if d == nil {
		return nil
	}
	if !g.oneIn(4) {
		g.by = d.Sponsor
	}
	o := &fsmpb.ImportedObject{Sponsor: string(g.by), Untold: uint32(pick(g, 0, 0, core.FactState, core.FactNameServers|core.FactPrices))}
	g.describeImported(o, d.Name)
	return &fsmpb.ObjectImport{Objects: []*fsmpb.ImportedObject{o}}
}

// priceClass mostly returns the one under which the name is listed.
func (g *dice) priceClass(name registry.DomainName) *string {
	if listed := g.listed(name); listed != nil && !g.oneIn(4) {
		return &listed.Class
	}
	return new(pick(g, "", "A"))
}

// corrects writes down a name that an import has corrected as a new one, if nothing but imports
// had touched it, and reports whether it did.
func (b *books) corrects(e *event, t *touch) bool {
	if t.old == nil || t.next == nil || t.old == t.next {
		return false
	}
	r := b.names[t.old.ROID]
	if c := e.executed.GetDomainServerSet(); c != nil && c.PriceClass != nil {
		b.require(e, t.next.PriceClass == c.GetPriceClass(), prices, "%s has the class %q, not %q", t.next.Name, t.next.PriceClass, c.GetPriceClass())
		r.agreeToClass(e.is, t.next)
	}
	if e.does != "object_import" {
		r.isOnlyImported = r.isOnlyImported && e.isImport() && e.tx.FeatureLevel() >= registry.LevelOneImport
		return false
	}
	b.require(e, r.isOnlyImported, imports, "%s was corrected, which others had changed", t.old.Name)
	b.locks(e, t)
	r.paidUntil, r.periods, r.request = t.next.ExpiresAt, [periodKinds]period{}, nil
	if t.old.PriceClass != t.next.PriceClass || t.old.Agreed != t.next.Agreed {
		r.agreeToClass(e.is, t.next)
	}
	if isAskedFor(t.next) {
		r.request = &request{isImported: true}
	}
	b.periods(e, &touch{change: change[registry.Domain]{next: t.next}})
	return true
}

func isOnlyImported(tx *store.ReadTx, roid registry.ROID) (is bool) {
	tx.History(roid, func(v *store.Version) bool {
		is = core.CauseVerb(&v.Cause) == "object_import"
		return is
	})
	return is
}

func (r *registration) agreeToClass(s *state, d *registry.Domain) {
	if r.agree(s, d.Name); d.PriceClass == "" {
		r.agreed = nil
	}
}

// importedPeriods sees that an import leaves no name to be deleted or purged at once.
func (b *books) importedPeriods(e *event, t *touch) {
	d := t.next
	if e.does != "object_import" || d == nil || t.old == d {
		return
	}
	end := d.PhaseEndsAt
	switch {
	case d.Phase != registry.PhaseNone:
	case !d.ExpiryGraceEndsAt.IsZero():
		end = d.ExpiryGraceEndsAt
	case e.isRenewedFree(d.Name):
		return
	case e.is.policyOf(d.Name).AutoRenew && !e.isBilled(d) && !e.hasNobodyToAsk(d):
		isTold := slices.ContainsFunc(e.result.GetErrors(), func(f *fsmpb.FieldError) bool { return f.GetField() == string(core.LossRenewal) })
		b.require(e, isTold || d.ExpiresAt.After(e.is.now), imports, "%s will be charged at once, and the import does not say so", d.Name)
		return
	default:
		end = d.ExpiresAt
	}
	b.require(e, end.After(e.is.now), imports, "%s was imported with a period that ended at %s", d.Name, end)
}
