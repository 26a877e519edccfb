package events

import (
	"reflect"
	"slices"
	"strconv"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// fact is an event together with the data that decides who may see it.
type fact struct {
	Event
	// parties are the registrars that the event concerns, as of its time.
	parties []registry.RegistrarID
	// isSecret is set for an event about a secret case, or caused by a secret case.
	isSecret bool
}

// isImport reports whether the change brings data from another registry. The command that reads a
// bank's file is also called an import, but does not count, because its payments are news.
func isImport(c *store.Change) bool {
	return fsm.Rules().Describe(core.CauseVerb(&c.Cause)).Has(core.IsImport)
}

// wasCopy reports whether the version is of a domain or host in a TLD that followed another
// registry at the time of the change. When such a TLD is removed, its names still exist in the
// other registry.
func wasCopy(tx *store.ReadTx, c *store.Change, v *store.Version) bool {
	var name registry.DomainName
	switch c.Kind {
	case registry.KindDomain:
		name = v.Domain().TLD
	case registry.KindHost:
		name = v.Host().Superordinate.Parent()
	default:
		return false
	}
	tld, found := tx.TLDBefore(name, c.Index, c.InEntry)
	return found && tld.IsFollowing()
}

func isByStaff(c *store.Change) bool {
	return fsmpb.ActorKind(c.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_OPERATOR
}

// factOf returns the event of a change, or nil if it is none.
func factOf(tx *store.ReadTx, c *store.Change) *fact {
	f := &fact{Event: Event{Timestamp: timeText(c.At), Data: EventData{By: "registry"}}, isSecret: c.SecretCase != ""}
	if isByStaff(c) {
		f.Data.By = "staff"
	} else if fsmpb.ActorKind(c.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
		f.Data.By = "registrar"
	}
	if c.Kind == 0 {
		return f.ofCluster(tx, c)
	}
	before := tx.VersionBefore(c)
	what, last := "updated", c.Content // last is the latest version that has content
	switch {
	case before != nil && before.Deleted, before == nil:
		if c.Deleted { // it came and went within one command
			return nil
		}
		what = "created"
		before = nil
	case c.Deleted:
		what = "deleted"
		last = before
	}
	what = f.describe(c, what, before, last)
	if what == "erased" {
		f.erased(tx, c.ROID, c)
	}
	if f.IsImport = isImport(c) || (c.Deleted && wasCopy(tx, c, last)); f.IsImport && !c.Deleted {
		what = "imported"
	}
	f.Type = c.Kind.String() + "." + what
	if what == "" {
		return nil
	}
	return f
}

// describe fills in the data of an object's change, and returns what happened to it.
func (f *fact) describe(c *store.Change, what string, before, last *store.Version) string {
	d := &f.Data
	isUpdate := what == "updated"
	switch c.Kind {
	case registry.KindDomain:
		return f.domain(what, before, last)
	case registry.KindHost:
		d.Name = c.Key
		if isUpdate && before.Key != c.Key {
			d.FormerName = before.Key
		}
		f.own(&last.Host().Provenance)
		if isUpdate {
			return f.moved(before.Host().Sponsor, nil, nil, what)
		}
	case registry.KindOrg:
		d.ID = c.Key
		f.own(&last.Org().Provenance)
		if isUpdate {
			return f.moved(before.Org().Sponsor, nil, nil, what)
		}
	case registry.KindContact:
		next := last.Contact()
		d.ID = c.Key
		f.own(&next.Provenance)
		if core.CauseVerb(&c.Cause) == "contact_erase" {
			return "erased"
		} else if isUpdate {
			old := before.Contact()
			return f.moved(old.Sponsor, old.Transfer, next.Transfer, what)
		}
	case registry.KindApplication:
		domain := &last.Application(string(c.ROID)).Domain
		f.own(&domain.Provenance)
		d.ID = string(c.ROID)
		d.ROID = ""
		d.Name = c.Key
		d.TLD = string(domain.TLD)
	case registry.KindRegistrar:
		d.ID, d.Registrar, f.parties = c.Key, c.Key, []registry.RegistrarID{registry.RegistrarID(c.Key)}
	case registry.KindTLD:
		d.Name = c.Key
		d.TLD = c.Key
	case registry.KindMaintenance:
		d.ID = c.Key
	case registry.KindCase:
		file := last.CaseFile()
		d.ID = c.Key
		f.isSecret = file.IsSecret
		if before == nil {
			return "opened"
		} else if !file.ClosedAt.IsZero() && before.CaseFile().ClosedAt.IsZero() {
			return "closed"
		}
	default:
		return ""
	}
	return what
}

// own sets the event's ROID and registrar from the object, and makes the sponsor the event's only
// party.
func (f *fact) own(p *registry.Provenance) {
	f.Data.ROID = string(p.ROID)
	f.Data.Registrar = string(p.Sponsor)
	f.parties = []registry.RegistrarID{p.Sponsor}
}

// moved returns the step of a transfer that an update represents, such as "transferred", and adds
// the registrars involved to the event. If the update is no such step, it returns otherwise.
func (f *fact) moved(former registry.RegistrarID, old, next *registry.Transfer, otherwise string) string {
	sponsor := f.parties[0]
	between := func(from, to registry.RegistrarID) {
		f.Data.From = string(from)
		f.Data.To = string(to)
		f.parties = append(f.parties, from, to)
	}
	switch {
	case former != sponsor:
		between(former, sponsor)
		if old.IsPending() { // the registry may have given it to another
			f.parties = append(f.parties, old.Requester)
		}
		return "transferred"
	case next.IsPending() && (!old.IsPending() || old.Requester != next.Requester):
		between(sponsor, next.Requester)
		return "transfer_requested"
	case old.IsPending() && !next.IsPending():
		between(sponsor, old.Requester)
		if next != nil && next.Status == registry.TransferClientRejected {
			return "transfer_rejected"
		}
		return "transfer_cancelled"
	}
	return otherwise
}

func (f *fact) domain(what string, before, last *store.Version) string {
	next := last.Domain()
	f.own(&next.Provenance)
	f.Data.Name = string(next.Name)
	f.Data.TLD = string(next.TLD)
	if what == "deleted" {
		f.Data.Purged = true
		if next.Transfer.IsPending() {
			f.parties = append(f.parties, next.Transfer.Requester)
		}
		if next.Phase != registry.PhaseNone {
			return "purged"
		}
		return what
	}
	f.Data.ExpiresAt = timeText(next.ExpiresAt)
	for _, status := range next.Statuses {
		f.Data.Statuses = append(f.Data.Statuses, string(status))
	}
	if before == nil {
		return what
	}
	old := before.Domain()
	f.Data.Changed = changedParts(old, next)
	what = f.moved(old.Sponsor, old.Transfer, next.Transfer, what)
	switch {
	case what == "transferred":
	case old.Phase == registry.PhaseNone && next.Phase != registry.PhaseNone:
		return "deleted"
	case old.Phase != registry.PhaseNone && next.Phase == registry.PhaseNone:
		return "restored"
	case old.Phase != next.Phase && next.Phase == registry.PhasePendingRestore:
		return "restore_requested"
	case next.ExpiresAt.After(old.ExpiresAt):
		return "renewed"
	case old.ExpiryGraceEndsAt.IsZero() && !next.ExpiryGraceEndsAt.IsZero():
		return "expired"
	}
	return what
}

// changedParts names what differs between two versions of a domain.
func changedParts(old, next *registry.Domain) (parts []string) {
	for _, part := range []struct {
		name   string
		isSame bool
	}{
		{"registrar", old.Sponsor == next.Sponsor},
		{"registrant", old.Registrant == next.Registrant},
		{"contacts", slices.Equal(old.Contacts, next.Contacts)},
		{"name_servers", slices.Equal(old.NameServers, next.NameServers) && reflect.DeepEqual(old.HostAttributes, next.HostAttributes)},
		{"dnssec", reflect.DeepEqual(old.DS, next.DS) && reflect.DeepEqual(old.Keys, next.Keys)},
		{"statuses", slices.Equal(old.Statuses, next.Statuses)},
		{"expires_at", old.ExpiresAt.Equal(next.ExpiresAt)},
		{"auth_info", slices.Equal(old.AuthInfo.Hash, next.AuthInfo.Hash)},
		{"deletion_phase", old.Phase == next.Phase},
		{"redirect", reflect.DeepEqual(old.Redirect, next.Redirect)},
		{"registry_lock", old.HasRegistryLock == next.HasRegistryLock && old.UnlockedUntil.Equal(next.UnlockedUntil)},
		{"review", (old.Pending == nil) == (next.Pending == nil)},
		{"verification", reflect.DeepEqual(old.Verification, next.Verification)},
	} {
		if !part.isSame {
			parts = append(parts, part.name)
		}
	}
	return parts
}

// ofCluster returns the event for a change that wrote no version of an object, or nil if the change
// has no event. The subject of a proposal is left out, because it may be a person or a secret case.
func (f *fact) ofCluster(tx *store.ReadTx, c *store.Change) *fact {
	switch verb := core.CauseVerb(&c.Cause); {
	case c.Proposal != 0 && (verb == "approval_decide" || verb == "call_end"):
		f.Type = "approval.decided"
		f.Data.ID = strconv.FormatUint(c.Proposal, 10)
	case c.Proposal != 0 && c.Key == core.ProposalLapsed && (verb == "tick" || verb == "operator_revoke"):
		f.Type = "approval.lapsed"
		f.Data.ID = strconv.FormatUint(c.Proposal, 10)
	case c.Proposal != 0:
		f.Type = "approval.requested"
		f.Data.ID = strconv.FormatUint(c.Proposal, 10)
		f.Data.Command = verb
	case c.Key == core.PeriodsResumed && (verb == "periods_resume" || verb == "tick"):
		f.Type = "periods.resumed"
	case (verb == "numbers_raise" && c.Key != "") || verb == "periods_resume":
		f.Type = "periods.held"
		f.Data.ExpiresAt = c.Key
	case verb == "contact_erase": // of a contact that stays, or was deleted before
		f.Type = "contact.erased"
		f.Data.ID = c.Key
		f.erased(tx, registry.ROID(c.Key), c)
	default:
		return nil
	}
	return f
}

// erased fills in the event with the contact that a change has erased. Every registrar that ever
// sponsored the contact becomes a party, because each may have kept its data.
func (f *fact) erased(tx *store.ReadTx, roid registry.ROID, c *store.Change) {
	tx.VersionsBack(roid, c.Index, c.InEntry, func(v *store.Version) bool {
		if v.Kind != registry.KindContact || v.Deleted {
			return v.Deleted
		}
		if p := &v.Contact().Provenance; len(f.parties) == 0 {
			f.Data.ID = v.Key
			f.own(p)
		} else if !slices.Contains(f.parties, p.Sponsor) {
			f.parties = append(f.parties, p.Sponsor)
		}
		return true
	})
}

// mayBookPayments reports false if the change's command cannot have booked one. Only staff book
// payments, and an import from another registry brings none, so each payment is news.
func mayBookPayments(c *store.Change) bool { return isByStaff(c) && !isImport(c) }

// paymentsOf returns the events for the payments that an entry booked.
func paymentsOf(tx *store.ReadTx, index uint64, changes []store.Change) (payments []*fact) {
	if !slices.ContainsFunc(changes, func(c store.Change) bool { return mayBookPayments(&c) }) {
		return nil
	}
	for _, row := range tx.PostingsOf(index) {
		if !row.IsPayment() {
			continue
		}
		amount := row.Amount
		registrar, isPaidIn := row.To.Registrar()
		if !isPaidIn {
			amount = amount.Neg()
			registrar, _ = row.From.Registrar()
		}
		data := EventData{ID: strconv.FormatUint(row.Number, 10), Registrar: string(registrar), By: "staff", Amount: amount.Format(row.Currency),
			Currency: row.Currency}
		event := Event{Type: "payment.booked", Timestamp: timeText(row.At), Data: data}
		payments = append(payments, &fact{Event: event, parties: []registry.RegistrarID{registrar}})
	}
	return payments
}
