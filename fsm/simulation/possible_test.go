package simulation_test

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// possible: once staff and registrars have lifted what they set, every living name can be renewed,
// transferred and corrected, whatever the policies have become.
const possible invariant = "possible"

// plenty is more money than any price.
const plenty = 10_000_000

// checkEnding uses the world up: it sends the commands that have to be possible.
func (w *world) checkEnding() {
	if !w.hasLevel(registry.LevelVerification) {
		return
	}
	w.books.isEnding, w.ended, w.kept = true, outcomes{}, nil
	w.settle()
	w.checkRestore()
	if w.closeCases() {
		w.checkErased(w.findMentions(), w.is, " and all cases closed")
	}
	cleared := map[string]bool{}
	if !w.clearTheWay(cleared) {
		return
	}
	for _, step := range []struct {
		what string
		try  func(*registry.Domain) *fsmpb.Result
	}{{"renewed", w.tryRenewal}, {"transferred", w.tryTransfer}, {"corrected", w.tryCorrection}} {
		for _, name := range w.is.domains.keys {
			w.clearRestoredNames(cleared)
			d := w.is.domains.get(name)
			if d == nil || !isLiving(d) || d.Statuses.Has(registry.StatusPendingCreate) {
				continue
			}
			if refused := step.try(d); refused != nil {
				w.books.fail(possible, "", "%s cannot be "+step.what+": %v", name, refused.GetErrors())
			}
		}
	}
}

// insist sends a command, has staff approve it if it waits for them, and lets ticks come to rest. It
// returns the refusal, nil if there was none.
func (w *world) insist(actor *fsmpb.Actor, body proto.Message, verb string) *fsmpb.Result {
	result := w.send(command(actor, body, verb))
	if !succeeded(result) {
		return result
	}
	number := result.GetProposal()
	if made := slices.Index(w.proposed, w.index); made >= 0 { // a registrar's result does not have the number
		number = uint64(made + 1)
	}
	for _, name := range append([]string{root, "second", "third"}, staffNames()...) {
		isOpen := false
		w.view(func(tx *store.ReadTx) {
			p, found := tx.Proposal(number)
			isOpen = found && p.IsOpen()
		})
		if isOpen {
			w.send(command(operator(name), &fsmpb.ApprovalDecide{Number: number, Approve: true}, "approval_decide"))
		}
	}
	w.settle()
	return nil
}

// clearTheWay lifts rules, freezes, locks and statuses, ends what waits, and gives registrars their
// rights and money. It reports false if nobody is left who could approve that.
// It adds the living names to cleared.
func (w *world) clearTheWay(cleared map[string]bool) bool {
	staff := func(body proto.Message, verb string) { w.insist(operator(root), body, verb) }
	if staff(&fsmpb.ApprovalRules{}, "approval_rules"); len(w.is.rules.Groups) > 0 {
		return false
	}
	for _, name := range []string{"second", "third"} {
		staff(&fsmpb.PersonSet{Name: name, Roles: numbers(registry.StaffRoles())}, "person_set")
	}
	for _, tld := range w.is.frozen {
		staff(&fsmpb.Freeze{Tld: string(tld)}, "freeze")
	}
	staff(&fsmpb.PeriodsResume{}, "periods_resume")
	for _, release := range w.listLostTimeReleases() {
		staff(release, "lost_time_release")
	}
	w.closeCases()
	for _, r := range w.is.registrars.rows {
		missing := slices.DeleteFunc(slices.Clone(w.is.tlds.keys), func(tld string) bool { return slices.Contains(r.TLDs, registry.DomainName(tld)) })
		for _, tld := range missing {
			staff(&fsmpb.RegistrarUpdate{Id: string(r.ID), AddTlds: []string{tld}}, "registrar_update")
		}
		staff(&fsmpb.RegistrarUpdate{Id: string(r.ID), State: new(uint32(registry.RegistrarActive)), ChangeLimit: new(uint32(0))}, "registrar_update")
		staff(&fsmpb.RegistrarUpdate{Id: string(r.ID), DepositMinor: new(int64(plenty))}, "registrar_update")
	}
	for _, name := range w.is.domains.keys {
		cleared[name] = w.hasLivingName(name)
		w.clearName(name)
	}
	for _, c := range w.is.contacts.rows {
		if c.Transfer.IsPending() {
			w.insist(actorOf(c.Sponsor), &fsmpb.ContactTransferReject{Id: string(c.ID)}, "contact_transfer_reject")
		}
		if set := texts(withPrefix(c.Statuses, "server")); len(set) > 0 {
			staff(&fsmpb.ContactServerUpdate{Id: string(c.ID), RemoveStatuses: set}, "contact_server_update")
		}
		if set := texts(withPrefix(c.Statuses, "client")); len(set) > 0 {
			w.insist(actorOf(c.Sponsor), &fsmpb.ContactUpdate{Id: string(c.ID), RemoveStatuses: set}, "contact_update")
		}
	}
	return true
}

// clearRestoredNames clears the names that a waiting payment has restored since clearTheWay: a registrar
// cannot lift the statuses of a deleted name. No living name is cleared twice, which could hide a wrong status.
func (w *world) clearRestoredNames(cleared map[string]bool) {
	for _, name := range w.is.domains.keys {
		if !cleared[name] && w.hasLivingName(name) {
			cleared[name] = true
			w.clearName(name)
		}
	}
}

func (w *world) hasLivingName(name string) bool {
	d := w.is.domains.get(name)
	return d != nil && isLiving(d)
}

func (w *world) clearName(name string) {
	for _, step := range []func(*registry.Domain){
		func(d *registry.Domain) {
			if d.HasRegistryLock {
				w.insist(operator(root), &fsmpb.DomainUnlock{Name: name}, "domain_unlock")
			}
		},
		func(d *registry.Domain) {
			if d.Pending != nil {
				w.insist(operator(root), &fsmpb.ApprovalDecide{Number: d.Pending.Proposal}, "approval_decide")
			}
		},
		func(d *registry.Domain) {
			if set := texts(withPrefix(d.OwnStatuses(), "server")); len(set) > 0 {
				w.insist(operator(root), &fsmpb.DomainServerUpdate{Name: name, RemoveStatuses: set}, "domain_server_update")
			}
		},
		func(d *registry.Domain) {
			if isAskedFor(d) {
				w.insist(actorOf(d.Transfer.Requester), &fsmpb.DomainTransferCancel{Name: name}, "domain_transfer_cancel")
			}
		},
		func(d *registry.Domain) {
			if set := texts(withPrefix(d.Statuses, "client")); len(set) > 0 {
				w.insist(actorOf(d.Sponsor), &fsmpb.DomainUpdate{Name: name, RemoveStatuses: set}, "domain_update")
			}
		},
	} {
		if d := w.is.domains.get(name); d != nil {
			step(d)
		}
	}
}

// unless returns a refusal for commands that were accepted and have not led to their goal.
func unless(isReached bool, goal string) *fsmpb.Result {
	if isReached {
		return nil
	}
	return &fsmpb.Result{Errors: []*fsmpb.FieldError{{Reason: "all steps were accepted, but " + goal}}}
}

func (w *world) tryRenewal(d *registry.Domain) *fsmpb.Result {
	years := w.is.policyOf(d.Name).MinPeriodYears
	if allowed("longest term", d.ExpiresAt.AddDate(int(years), 0, 1).After(w.is.now.AddDate(10, 0, 0))) {
		return nil
	}
	renew := &fsmpb.DomainRenew{Name: string(d.Name), CurrentExpiryDate: d.ExpiresAt.Format(time.DateOnly), PeriodYears: years}
	renew.Fee = &fsmpb.Fee{AmountMinor: plenty}
	return w.insist(actorOf(d.Sponsor), renew, "domain_renew")
}

func (w *world) tryTransfer(d *registry.Domain) *fsmpb.Result {
	name, secret := string(d.Name), &fsmpb.AuthInfo{Salt: []byte("some salt"), Hash: bytes.Repeat([]byte("z"), 32), Expires: true}
	all := w.is.registrars
	to := all.rows[(slices.Index(all.keys, string(d.Sponsor))+1)%len(all.rows)].ID
	if to == d.Sponsor { // there is no other
		return nil
	}
	if refused := w.insist(actorOf(d.Sponsor), &fsmpb.DomainUpdate{Name: name, AuthInfo: secret}, "domain_update"); refused != nil {
		return refused
	}
	request := &fsmpb.DomainTransferRequest{Name: name, AuthProof: &fsmpb.AuthProof{Salt: secret.GetSalt(), Hash: secret.GetHash()}}
	request.Fee = &fsmpb.Fee{AmountMinor: plenty}
	if refused := w.insist(actorOf(to), request, "domain_transfer_request"); refused != nil {
		return refused
	}
	if refused := w.insist(actorOf(d.Sponsor), &fsmpb.DomainTransferApprove{Name: name}, "domain_transfer_approve"); refused != nil {
		return refused
	}
	return unless(w.is.domain(d.Name).Sponsor == to, "it is where it was")
}

// tryCorrection gives the name a verified registrant with other data that meet all rules. The holder
// stays the same, and so does its number. All contacts without one turn out to be of one holder.
func (w *world) tryCorrection(d *registry.Domain) *fsmpb.Result {
	old := w.is.contact(d.Registrant)
	if old == nil || w.is.isThin(d.Name, d.Sponsor) {
		return nil
	}
	number := &fsmpb.IdentityNumber{Type: "tax", Country: "CH", Number: old.Identity.Number}
	if old.Identity.IsZero() {
		number.Number = "T1"
		if refused := w.insist(actorOf(old.Sponsor), &fsmpb.ContactUpdate{Id: string(old.ID), Identity: number}, "contact_update"); refused != nil {
			return refused
		}
	}
	c := &fsmpb.ContactCreate{
		Id: fmt.Sprint("true-", w.index%1e9), Roid: "X", Email: "true@example.net", Kind: "organisation", Identity: number,
		Postal: []*fsmpb.PostalInfo{{Type: "int", Name: "True", Street: []string{"T"}, City: "T", CountryCode: "CH"}}, Voice: &fsmpb.Phone{Number: "+41.2"},
		Checks: []*fsmpb.CheckReport{{Fields: texts(registry.CheckedFields()), Method: "document"}},
	}
	update := &fsmpb.DomainUpdate{Name: string(d.Name), Registrant: &c.Id, AddContacts: []*fsmpb.DomainContact{{Role: "tech", Id: c.GetId()}}}
	for _, link := range d.Contacts {
		update.RemoveContacts = append(update.RemoveContacts, &fsmpb.DomainContact{Role: string(link.Role), Id: string(link.ID)})
	}
	if refused := w.insist(actorOf(d.Sponsor), c, "contact_create"); refused != nil {
		return refused
	}
	if twin := w.is.twin(d); twin != nil && isLiving(twin) && slices.Contains(w.is.unmet(twin), "tech") { // it gets the registrant too
		complete := &fsmpb.DomainUpdate{Name: string(twin.Name), AddContacts: update.GetAddContacts()}
		if refused := w.insist(actorOf(d.Sponsor), complete, "domain_update"); refused != nil {
			return refused
		}
	}
	if refused := w.insist(actorOf(d.Sponsor), update, "domain_update"); refused != nil {
		return refused
	}
	next := w.is.domain(d.Name)
	return cmp.Or(unless(string(next.Registrant) == c.GetId(), "it keeps its registrant"), unless(next.Verification == nil, "it keeps its deadline"))
}
