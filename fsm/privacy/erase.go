package privacy

import (
	"encoding/hex"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// tickErasureBudget bounds the work that one tick does for erasures, in rows read: some
// milliseconds. With five ticks a second, a million messages are searched in four minutes.
const tickErasureBudget = 1000

// CountUnrelatedQuotes returns how many notes, reasons and cases about other objects a plan would
// change because they quote the erased data.
func CountUnrelatedQuotes(rules *core.Rules, tx *store.ReadTx, plan []PlannedErasure) uint64 {
	var erasures []registry.Erasure
	for _, planned := range plan {
		erasures = append(erasures, planned.erasures...)
	}
	return tx.CountUnrelatedQuotes(erasures, proposalRedactor(rules))
}

// obstacleToDeletion says why the registry cannot delete a contact, "" if it can.
func obstacleToDeletion(tx *store.ReadTx, c *registry.Contact) string {
	if users := tx.ContactUsers(c.ID, 1); len(users) > 0 {
		return "the domain " + string(users[0]) + " uses the contact"
	}
	switch a, isApplicant := tx.OpenApplicationOf(c.ID); {
	case isApplicant:
		return "the undecided application " + a.ID + " names the contact"
	case tx.ContactIsOfOrg(c.ID):
		return "an organisation names the contact"
	case c.Transfer.IsPending():
		return "a transfer of the contact is pending"
	case c.Statuses.Has(registry.StatusServerDeleteProhibited):
		return "the contact has the status " + string(registry.StatusServerDeleteProhibited)
	default:
		return ""
	}
}

// contactErase deletes the contacts of the plan at once. The following ticks erase their history
// and what quotes them.
func contactErase(ctx *core.Context, site SiteRequests, c *fsmpb.ContactErase) (*fsmpb.Result, error) {
	plan, err := PlanErasure(ctx.Read(), c)
	if err == nil {
		err = RequireSomethingToErase(c.GetId(), plan)
	}
	if err != nil {
		return nil, err
	}
	erase := func(request *registry.PortalRequest) { EraseRequest(ctx, request) }
	var spared []store.SparedVersion
	for _, planned := range plan {
		spared = append(spared, planned.spared...)
		if contact, found := ctx.Tx().Contact(planned.ID); found && planned.IsDeleted {
			deleteContactFor(ctx, contact, registry.CauseErased)
		} else if len(planned.erasures) > 0 && ctx.Has(registry.LevelAllEffects) {
			ctx.Tx().RecordEffect(string(planned.ROID))
		}
		for _, e := range planned.erasures {
			e.At = ctx.Now()
			if e.Fields[0].Before.Index == untilDeletion {
				e.Fields[0].Before = ctx.Tx().Place()
			}
			ctx.Tx().BeginErasure(&e, ctx.Actor().GetId())
			site.EraseOriginsOf(ctx, &e, erase)
			if e.IsOfSomeVersions() {
				site.EraseOfVersions(ctx, &e, erase)
			}
		}
		if planned.Extent == ErasesAll {
			site.EraseOrigin(ctx, &planned, erase)
		}
		if planned.Extent == ErasesAll || planned.Extent == ErasesFormer {
			site.EraseOfContact(ctx, planned.ROID, erase)
		}
	}
	// If a former holder is erased, or the latest version is left, the contact now stands for
	// somebody else. Its spared versions are then not recorded.
	if len(spared) > 0 && !c.GetFormer() && !plan[0].leavesLatest {
		ctx.Tx().PutSparedVersions(plan[0].ROID, spared)
	}
	result := core.OK()
	result.Roid = string(plan[0].ROID)
	return result, nil
}

func checkContactErase(k *core.Checker, c *fsmpb.ContactErase) {
	k.Require(c.GetId() != "" && len(c.GetId()) <= core.MaxTextChars && core.IsLine(c.GetId()), "id", c.GetId(), "name a contact by its id or its ROID")
	k.Count("keep", len(c.GetKeep()), store.MaxRelatedContacts(k.Level))
	for _, kept := range c.GetKeep() {
		k.Require(len(kept) <= core.MaxTextChars && core.IsLine(kept), "keep", kept, "name a contact by its id or its ROID")
	}
	k.Count("contacts", len(c.GetContacts()), 1+store.MaxRelatedContacts(k.Level))
	k.Require(len(c.GetContacts()) == 0 || len(c.GetKeep()) == 0, "keep", "", "an order that lists its contacts leaves none out")
	for _, confirmed := range c.GetContacts() {
		k.Require(len(confirmed.GetRoid()) <= core.MaxTextChars && core.IsLine(confirmed.GetRoid()), "contacts", confirmed.GetRoid(), "name a contact by its ROID")
		k.Count("versions", len(confirmed.GetVersions())+len(confirmed.GetSpared()), maxRelatedVersions)
	}
	k.Require(k.Reason != "", "reason", "", "say why the data are erased")
}

// deleteContactFor deletes a contact that nothing uses, and tells its registrar.
func deleteContactFor(ctx *core.Context, c *registry.Contact, cause registry.ChangeCause) {
	ctx.PutContact(c, nil)
	ctx.NotifyState(c.Sponsor, registry.KindContact, c.ROID, string(c.ID),
		registry.Change{State: registry.ChangeBefore, Operation: registry.ChangeDelete, Cause: cause})
}

// continueErasures does a step of the erasures that are under way.
func continueErasures(ctx *core.Context) {
	ctx.Tx().ContinueErasures(tickErasureBudget, proposalRedactor(ctx.Rules()))
}

// EachQuote calls store.ReadTx.EachQuote so that it also searches the commands in proposals.
func EachQuote(rules *core.Rules, tx *store.ReadTx, roid registry.ROID, isOwn func(registry.ContactID) bool, fn func(*store.Quote) bool) {
	tx.EachQuote(roid, isOwn, proposalRedactor(rules), fn)
}

// proposalRedactor returns the function that redacts the command in a proposal. Proposals of admin
// calls are skipped: they are about nodes and keys, and have no free text.
func proposalRedactor(rules *core.Rules) store.RedactProposal {
	return func(p *registry.Proposal, r *store.Redaction) (subject string) {
		if p.Method != "" {
			return ""
		}
		command := rules.Proposed(p)
		redactMessage(command.ProtoReflect(), r)
		p.Command, r.Case = core.Marshal(command), core.CitedCase(command).GetId()
		return command.Target()
	}
}

// redactMessage redacts the free texts, transaction ids, marks and references to evidence anywhere in a message.
func redactMessage(m protoreflect.Message, r *store.Redaction) {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		switch {
		case !m.Has(field):
		case field.Message() != nil && field.IsList():
			for list, j := m.Get(field).List(), 0; j < list.Len(); j++ {
				redactMessage(list.Get(j).Message(), r)
			}
		case field.Message() != nil:
			redactMessage(m.Get(field).Message(), r)
		case m.Descriptor().Name() == "ClaimsNotice" && field.Kind() == protoreflect.StringKind:
			text := m.Get(field).String()
			r.Whole(&text)
			m.Set(field, protoreflect.ValueOfString(text))
		case field.Name() == "mark":
			mark := m.Get(field).Bytes()
			r.Document(&mark)
			m.Set(field, protoreflect.ValueOfBytes(mark))
		case field.Name() == "evidence_sha256":
			digest := []byte(hex.EncodeToString(m.Get(field).Bytes()))
			r.Document(&digest)
			if digest == nil {
				m.Clear(field)
			}
		case isFreeText(field.Name(), r):
			text := m.Get(field).String()
			r.Words(&text)
			m.Set(field, protoreflect.ValueOfString(text))
		}
	}
}

// isFreeText reports whether the fields of commands that have this name may quote a person.
func isFreeText(name protoreflect.Name, r *store.Redaction) bool {
	switch name {
	case "reason", "cltrid", "reference":
		return true
	case "text", "payer", "purpose":
		return r.HasLevel(registry.LevelAllTexts)
	default:
		return false
	}
}

// effectsOfErasure returns core.EffectUnlock if an erasure may forget a wrong value of a contact that stays.
func effectsOfErasure(ctx *core.Context, command core.Command) core.Effect {
	c := command.GetContactErase()
	hasFindings := func(listed *fsmpb.ConfirmedContact) bool {
		last := ctx.Tx().LastVersionOf(registry.ROID(listed.GetRoid()))
		return last != nil && core.HasFindings(ctx.Read(), registry.ContactID(last.Key))
	}
	if !ctx.Has(registry.LevelWrongValues) || (!c.GetFormer() && !slices.ContainsFunc(c.GetContacts(), hasFindings)) {
		return 0
	}
	plan, _ := PlanErasure(ctx.Read(), c) // the command itself is refused with the error
	return core.When(slices.ContainsFunc(plan, func(p PlannedErasure) bool {
		return (c.GetFormer() || (p.Stays && len(p.erasures) > 0)) && core.HasFindings(ctx.Read(), p.ID)
	}), core.EffectUnlock)
}

// EraseRequest deletes a request that was made on the site for registrants, and lists this as an
// erasure of its own. A backup may have the request without the contact that leads to it.
func EraseRequest(ctx *core.Context, request *registry.PortalRequest) {
	ctx.Tx().EraseRecord(&registry.Erasure{Kind: registry.ErasureOfPortalRequest, Subject: request.ID, At: core.Later(ctx.Now(), request.CreatedAt)},
		ctx.Actor().GetId())
}

func continueKeptTexts(ctx *core.Context) {
	ctx.Tx().ContinueKeptTexts(tickErasureBudget, proposalRedactor(ctx.Rules()))
}
