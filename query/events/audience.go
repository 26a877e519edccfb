package events

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Audience says whose events are shown. The zero value sees none.
type Audience struct {
	// isStaff is set for staff, who see all events, or only those of tlds if that is not empty.
	isStaff bool
	name    string
	tlds    []registry.DomainName
	// isOutside is set for a webhook. It hides secret cases even from a receiver that staff have
	// set up.
	isOutside bool
	// onlyAuctions is set for an auction service, which sees only the events of auctions.
	onlyAuctions bool

	registrar            registry.RegistrarID
	seesNames, seesMoney bool
}

// AudienceOf returns what a person may see.
func AudienceOf(p *registry.Person) Audience {
	if p.Registrar == "" {
		return Audience{isStaff: !p.ReadsZoneOnly(), onlyAuctions: p.Has(registry.AuctionRole), name: p.Name, tlds: p.TLDs}
	}
	isManager := p.Has(registry.ManagerRole)
	return Audience{registrar: p.Registrar, seesNames: isManager || p.Has(registry.TechnicalRole), seesMoney: isManager || p.Has(registry.BillingRole)}
}

// AudienceOfWebhook returns what is sent to a webhook.
func AudienceOfWebhook(w *registry.Webhook) Audience {
	return Audience{isStaff: w.Registrar == "", isOutside: true, registrar: w.Registrar, seesNames: true, seesMoney: w.NamesPayments()}
}

// shape reports whether the audience may see the event, and removes from it the data that they may
// not see.
func (a *Audience) shape(tx *store.ReadTx, f *fact) bool {
	if a.isStaff {
		return a.showsStaff(tx, f)
	}
	if kindOf(f.Type) == "periods" {
		return a.registrar != ""
	}
	if a.registrar == "" || !slices.Contains(f.parties, a.registrar) {
		return false
	}
	switch kindOf(f.Type) {
	case "payment", "invoice":
		return a.seesMoney
	case "registrar":
		return true
	}
	// Registrars are told of the transfers that a secret case causes, and of nothing else.
	if !a.seesNames || (f.isSecret && f.Data.To == "") {
		return false
	}
	if f.isSecret || f.Data.Registrar != string(a.registrar) {
		f.Data.Statuses = nil
		f.Data.Changed = nil
		f.Data.ExpiresAt = ""
	}
	return true
}

func (a *Audience) showsStaff(tx *store.ReadTx, f *fact) bool {
	switch kind := kindOf(f.Type); {
	case a.onlyAuctions && kind != "auction":
		return false
	case a.isOutside:
		return kind != "case" || !f.isSecret
	case len(a.tlds) == 0, kind == "periods":
		return true
	case kind == "case":
		file, found := tx.CaseFile(f.Data.ID)
		return found && core.SeesCase(tx, a.name, a.tlds, file)
	case kind == "host":
		tld, found := tx.TLDOf(registry.DomainName(f.Data.Name))
		return found && slices.Contains(a.tlds, tld.Name)
	default:
		return slices.Contains(a.tlds, registry.DomainName(f.Data.TLD))
	}
}
