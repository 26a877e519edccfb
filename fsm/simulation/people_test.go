package simulation_test

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// isDone reports whether the executed command took effect: an approval can also end it as failed or void.
func (e *event) isDone() bool {
	return e.executed != nil && (e.approver == "" || e.decided.State == registry.ProposalApproved)
}

// rights sees that whoever acts, and whoever agrees, may do so at that moment.
func (b *books) rights(e *event) {
	if !e.isDone() {
		return
	}
	from := b.senders[e.does]
	b.require(e, from.kind != fsmpb.ActorKind_ACTOR_KIND_REGISTRAR || e.by != "", rights, "it is for registrars, and %v sent it", e.executed.GetActor())
	if e.by != "" {
		b.rightsOfRegistrar(e, from)
	}
	b.tokens(e)
	b.secretsEnd(e)
	if e.does == "approval_decide" {
		return
	}
	for _, name := range []string{e.staff, e.approver} {
		if name == "" {
			continue
		}
		set := e.executed.GetPersonSet()
		isSecondOfARule := name == e.approver && set.GetInvitation() != nil && set.GetRegistrar() == "" &&
			!e.was.rules.Asks(registry.ApprovePeople) &&
			slices.ContainsFunc(e.was.rules.Groups, func(g registry.ApprovalGroup) bool { return e.was.hasRole(name, g.Role(), "") })
		for _, role := range rolesFor(e, from) {
			b.require(e, isSecondOfARule || e.was.hasRole(name, role, ""), rights, "%s does not have the role %v", name, role)
		}
		for _, t := range e.touched {
			b.require(e, e.was.hasRole(name, 0, t.domain().TLD) || t.effects&^glue == 0, rights, "%s has no role where %s is", name, t.domain().Name)
		}
	}
	if e.approver != "" && e.staff != "" {
		b.require(e, b.revokedAt[e.staff] < b.proposedAt[e.proposal.Number], rights, "its author %s has been revoked since", e.staff)
	}
}

func rolesFor(e *event, from sender) []registry.PersonRole {
	c := e.executed.GetRegistrarUpdate()
	switch {
	case e.by != "":
		return []registry.PersonRole{registry.SupportRole}
	case e.does == "registrar_create": // they all come with money
		return []registry.PersonRole{registry.PolicyRole, registry.FinanceRole}
	case e.does == "secret_end":
		return []registry.PersonRole{roleToEnd(e.executed.GetSecretEnd().GetId())}
	case c == nil:
		return []registry.PersonRole{from.role}
	case c.DepositMinor != nil || c.LowBalanceMinor != nil || c.Billing != nil:
		return []registry.PersonRole{registry.FinanceRole}
	default:
		return []registry.PersonRole{registry.PolicyRole}
	}
}

func keepsNames(p *registry.Person) bool {
	return p != nil && (p.Has(registry.TechnicalRole) || p.Has(registry.ManagerRole))
}

func (b *books) rightsOfRegistrar(e *event, from sender) {
	if allowed("transfer without the loser's rights", e.verb == "approval_decide" && e.does == "domain_transfer_approve") {
		return
	}
	state := e.was.registrar(e.by).State
	isForSuspended := slices.Contains([]string{"poll_ack", "auth_info_failure", "login_end", "passkey_add", "api_token_revoke", "person_remove", "webhook_remove", "webhook_test"}, e.does)
	isAnswer := slices.Contains([]string{"domain_transfer_approve", "domain_transfer_reject", "contact_transfer_approve", "contact_transfer_reject"}, e.does)
	isForSuspended = isForSuspended || (isAnswer && e.tx.FeatureLevel() >= registry.LevelSuspendedAnswers)
	isSettingUp := state == registry.RegistrarTesting && from.kind != fsmpb.ActorKind_ACTOR_KIND_REGISTRAR && e.does != "domain_unlock"
	b.require(e, state == registry.RegistrarActive || (state == registry.RegistrarSuspended && isForSuspended) || isSettingUp, rights, "%s is %v", e.by, state)
	name := e.executed.GetActor().GetPerson()
	person := e.was.person(e.by, name)
	switch {
	case from.kind == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		b.require(e, name == "" || keepsNames(person), rights, "%s of %s has no role for this", name, e.by)
	case strings.HasPrefix(e.does, "person_"):
		of := cmp.Or(e.executed.GetPersonSet().GetRegistrar(), e.executed.GetPersonRemove().GetRegistrar())
		b.require(e, person != nil && person.Has(registry.ManagerRole) && of == string(e.by), rights, "%q of %s changed a person of %q", name, e.by, of)
	case strings.HasPrefix(e.does, "webhook_"):
		of := cmp.Or(e.executed.GetWebhookSet().GetRegistrar(), e.executed.GetWebhookRemove().GetRegistrar(), e.executed.GetWebhookTest().GetRegistrar())
		b.require(e, keepsNames(person) && of == string(e.by), rights, "%q of %s changed a webhook of %q", name, e.by, of)
	case e.does == "mail_set":
		to := registry.Recipient(e.executed.GetMailSet().GetRecipient())
		b.require(e, person != nil && person.Has(registry.ManagerRole) && to == registry.RegistrarRecipient(e.by), rights, "%q of %s changed the mail of %q", name, e.by, to)
	default:
		isForPeople := slices.Contains([]string{"domain_unlock", "registrar_update", "login_end", "passkey_add", "api_token_create", "api_token_revoke"}, e.does)
		b.require(e, person != nil && isForPeople, rights, "%q of %s may not send this", name, e.by)
	}
}

// approvals sees that a proposal is decided by somebody else, once, in time, and for what it
// showed.
func (b *books) approvals(e *event) {
	p, decision := e.proposal, e.command.GetApprovalDecide()
	if decision == nil {
		return
	}
	if p.IsUnsettled() {
		b.require(e, e.sender() != p.Author || e.decided.IsUnsettled(), twoPeople, "%s has settled what %[1]s did at once", p.Author)
		return
	}
	if !decision.GetApprove() || (e.decided.State != registry.ProposalApproved && e.decided.State != registry.ProposalRunning) {
		return
	}
	b.require(e, p.IsOpen(), once, "proposal %d was %v, and is approved again", p.Number, p.State)
	if p.Group == registry.ApproveRegistration {
		isAboutIt := func(t touch) bool { return t.old != nil && t.old.Pending != nil && t.old.Pending.Proposal == p.Number }
		b.require(e, slices.ContainsFunc(e.touched, isAboutIt), endings, "proposal %d is approved, and nothing waited for it", p.Number)
		return
	}
	b.require(e, e.sender() != p.Author, twoPeople, "%s has approved a proposal of %[1]s", p.Author)
	lapse := time.Duration(cmp.Or(e.was.rules.LapseDays, 7)) * day
	b.require(e, e.tx.LeaderNow().Sub(p.At) <= lapse || !p.IsOpen(), once, "proposal %d of %s is approved after its time", p.Number, p.At)
	if p.Method != "" {
		isRevoked := b.revokedAt[p.Author] > b.proposedAt[p.Number]
		b.require(e, e.was.hasRole(p.Author, p.Group.Role(), "") && !isRevoked, rights, "%s has lost the right to the call", p.Author)
	} else if e.approver != "" {
		subject := subjectOf(e.executed, e.does)
		id := cmp.Or(e.executed.GetCaseOpen().GetId(), e.executed.GetCaseRelease().GetId())
		isAsSeen := subject == measuresOf(id) && sameMeasures(b.proposedFor[p.Number].cases.get(id), e.was.cases.get(id)) // taken back and taken again
		if put := e.executed.GetTldPut(); put != nil {                                                                    // made by another proposal, and removed again
			name := put.GetName()
			isAsSeen = b.proposedFor[p.Number].tlds.get(name) == nil && e.was.tlds.get(name) == nil
		}
		b.require(e, b.changedAt[subject] <= b.proposedAt[p.Number] || isAsSeen, versions, "%s has changed since it was proposed", subject.key)
	}
}

// measuresOf stands for what a case does to its names. The parts of a long list of names are
// proposed for that, and do not void each other.
func measuresOf(id string) object { return object{key: "the measures of " + id} }

func sameMeasures(a, b *openCase) bool {
	return a != nil && b != nil && a.Locks == b.Locks && a.Holds == b.Holds && a.Renews == b.Renews && reflect.DeepEqual(a.Redirect, b.Redirect)
}

// subjectOf returns the object that a command names, the zero value if it names none.
func subjectOf(c *fsmpb.Command, verb string) object {
	if open := c.GetCaseOpen(); open != nil {
		return measuresOf(open.GetId())
	}
	if release := c.GetCaseRelease(); len(release.GetNames()) > 0 {
		return measuresOf(release.GetId())
	}
	u := c.GetRegistrarUpdate()
	if allowed("payment outlives changes", u.GetDepositMinor() != 0 && proto.Equal(u, &fsmpb.RegistrarUpdate{Id: u.GetId(), DepositMinor: u.DepositMinor})) {
		return object{key: "a payment"}
	}
	first, _, _ := strings.Cut(verb, "_")
	kind := map[string]registry.ObjectKind{
		"domain": registry.KindDomain, "host": registry.KindHost, "contact": registry.KindContact, "org": registry.KindOrg,
		"case": registry.KindCase, "registrar": registry.KindRegistrar, "tld": registry.KindTLD,
	}[first]
	body := bodyOf(c)
	for _, name := range []protoreflect.Name{"id", "name", "tld"} {
		if field := body.Descriptor().Fields().ByName(name); field != nil && kind != 0 {
			return object{kind, body.Get(field).String()}
		}
	}
	return object{}
}

// secondPerson sees that one person alone never achieves what the rules want two for.
func (b *books) secondPerson(e *event) {
	if e.by != "" {
		b.unlockedByRegistrar(e)
	}
	if e.staff == "" || e.isApproved() || e.does == "approval_decide" || len(e.was.rules.Groups) == 0 {
		return
	}
	isUrgent := e.isUrgent()
	for _, group := range append(b.groupsOfEffects(e), groupOfCommand(e)) {
		mayBeUrgent := allowed("urgent command", group == registry.ApproveHold || group == registry.ApproveKeys || group == registry.ApproveNodes)
		b.require(e, !e.was.rules.Asks(group) || (isUrgent && mayBeUrgent), twoPeople, "%s alone did what the rule %v is for", e.staff, group)
	}
}

func losesServerStatus(old, next registry.Statuses) bool {
	return slices.ContainsFunc(withPrefix(old, "server"), func(s registry.Status) bool { return !next.Has(s) })
}

// groupsOfEffects returns the rules that are for what the command did to domains, hosts and
// contacts.
func (b *books) groupsOfEffects(e *event) (groups []registry.ApprovalGroup) {
	add := func(holds bool, group registry.ApprovalGroup) {
		if holds {
			groups = append(groups, group)
		}
	}
	for _, t := range e.touched {
		if t.old == nil || allowed("correction of a fresh import", e.isImport() && e.is.now.Sub(b.names[t.old.ROID].importedAt) <= day) {
			continue
		}
		isRedirected := t.effects.has(redirect) && !allowed("end of a redirect", t.next.Redirect == nil || e.does == "case_close" || e.does == "case_release")
		add(t.effects.has(delegation|glue|registrant|sponsor|term|ends|returns) || isRedirected, registry.ApproveNames)
		if t.next == nil {
			continue
		}
		add(losesServerStatus(t.old.Shown().Statuses, t.next.Shown().Statuses) || (e.was.isLocked(t.old) && !e.is.isLocked(t.next)), registry.ApproveUnlock)
		add(e.was.hasRegistryLock(t.old) && !e.is.hasRegistryLock(t.next), registry.ApproveUnlock)
		add((t.old.IsDelegated() && !t.next.IsDelegated()) || isRedirected, registry.ApproveHold)
	}
	for _, c := range e.hosts {
		add(c.old != nil && c.next != nil && losesServerStatus(c.old.Statuses, c.next.Statuses), registry.ApproveUnlock)
	}
	for _, c := range e.contacts {
		add(c.old != nil && c.next != nil && losesServerStatus(c.old.Statuses, c.next.Statuses), registry.ApproveUnlock)
	}
	return groups
}

// groupOfCommand returns the rule for a command whose effects are not on domains, or come later.
func groupOfCommand(e *event) registry.ApprovalGroup {
	rules, c := &e.was.rules, e.executed
	rows := len(c.GetPremiumLoad().GetNames()) + len(c.GetPremiumRemove().GetLabels()) + len(c.GetReservedLoad().GetLabels()) + len(c.GetReservedRemove().GetLabels())
	if slices.ContainsFunc(slices.Concat(c.GetReservedLoad().GetLabels(), c.GetReservedRemove().GetLabels()), registry.IsLabelPattern) {
		rows = 250 // as many as any rule asks for
	}
	minor := registry.Sum(c.GetRegistrarCreate().GetOpeningDepositMinor(), c.GetRegistrarUpdate().GetDepositMinor(), c.GetBillingBook().GetAmountMinor(), bankMinor(c))
	switch {
	case e.result.GetWaitingPayment() != 0: // nothing is booked yet
		return 0
	case c.GetBillingDecide().GetTakeBack():
		return registry.ApproveMoney
	case e.isBilling() && minor == 0 && c.GetBillingImport() == nil, c.GetRegistrarUpdate().GetBilling() != nil:
		return registry.ApproveMoney
	case e.does == "registrar_move" && !c.GetRegistrarMove().GetCheck(), e.does == "host_return", e.does == "contact_erase", e.does == "text_erase":
		return registry.ApproveNames
	case e.does == "tld_put", e.does == "tld_remove", e.does == "import_finish", e.does == "retention_set":
		return registry.ApproveTLD
	case rows > 0 && rows >= int(rules.ListRows):
		return registry.ApproveLists
	case minor != 0 && !registry.IsLess(max(minor, -minor), rules.MoneyMinor):
		return registry.ApproveMoney
	case e.does == "api_token_create" && c.GetApiTokenCreate().GetName() != e.staff:
		return registry.ApprovePeople
	case e.does == "person_set", e.does == "person_remove", e.does == "approval_rules":
		return registry.ApprovePeople
	case slices.Contains([]string{"zone_key_retire", "zone_key_import", "zone_key_ds_seen", "zone_key_ds_removed", "zone_ds_gone", "zone_serial_raise"}, e.does):
		return registry.ApproveKeys
	}
	return 0
}

// unlockedByRegistrar sees that it takes two of its people, within a day, to lift a registry lock
// for a while.
func (b *books) unlockedByRegistrar(e *event) {
	for _, t := range e.touched {
		if t.old == nil || t.next == nil || !e.was.hasRegistryLock(t.old) || e.is.hasRegistryLock(t.next) {
			continue
		}
		first, second := t.old.UnlockAsk, e.executed.GetActor().GetPerson()
		areTwo := first != nil && first.Person != second && first.Registrar == e.by && e.is.now.Sub(first.At) <= day &&
			keepsNames(e.was.person(e.by, first.Person)) && keepsNames(e.was.person(e.by, second))
		b.require(e, areTwo && e.by == t.old.Sponsor && t.next.HasRegistryLock, twoPeople, "%q of %s has lifted the lock of %s", second, e.by, t.old.Name)
	}
}

// isApproved reports whether a second person has agreed to the command, or to the plan whose step it is.
func (e *event) isApproved() bool {
	return e.approver != "" || (e.ofPlan != nil && e.ofPlan.State == registry.ProposalApproved)
}

func (e *event) isUrgent() bool {
	return (e.ofPlan != nil && e.ofPlan.State == registry.ProposalUrgent) ||
		slices.ContainsFunc(e.made, func(p *registry.Proposal) bool { return p.State == registry.ProposalUrgent })
}
