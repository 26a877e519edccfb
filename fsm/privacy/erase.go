package privacy

import (
	"encoding/hex"
	"math"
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

// PlannedErasure is what an erasure does to one contact.
type PlannedErasure struct {
	ID      registry.ContactID
	ROID    registry.ROID
	Sponsor registry.RegistrarID
	Extent  ErasureExtent
	// IsDeleted is set if the contact still exists and is deleted, and Stays if it keeps its present
	// values. If neither is, it was deleted before.
	IsDeleted, Stays bool
	// isKept is set if staff have left it out, and isDone if the person's versions are erased already.
	isKept, isDone bool
	// ownVersions counts the versions that describe the person, and otherVersions the rest that have personal data.
	ownVersions, otherVersions, versions int
	// remark says why versions are taken for the person's, or why they stay.
	remark string
	// spared has the last version of each of the person's tenures that the erasure leaves.
	spared []store.SparedVersion
	// erasures lack their time, and have untilDeletion for the place of a deletion that is to come.
	erasures []registry.Erasure
}

const untilDeletion = math.MaxUint64

// PlanErasure returns what the command would do, first to the contact that it names and then to its
// copies and originals, or why it would be refused.
func PlanErasure(tx *store.ReadTx, c *fsmpb.ContactErase) ([]PlannedErasure, error) {
	refusal := func(code registry.Code, why string, args ...any) error {
		return core.Refuse(code, "id", c.GetId(), why, args...)
	}
	if !tx.KnowsFormerUses() {
		if tx.FeatureLevel() < registry.LevelErasure {
			return nil, refusal(registry.CodeFeatureLevel, "erasure needs feature level %d: run cadastre cluster raise-level", registry.LevelErasure)
		}
		return nil, refusal(registry.CodeConflict, "the history is still being indexed since the feature level was raised: try again later")
	}
	named, err := contactToErase(tx, c)
	if err != nil {
		return nil, err
	}
	related, isComplete := tx.RelatedContacts(named)
	if !isComplete {
		return nil, refusal(registry.CodeParameterPolicy, "the contact has more than %d copies, which is more than one erasure covers: set a retention period instead", len(related))
	}
	kept, err := contactsToKeep(tx, related, c.GetKeep())
	if err != nil {
		return nil, err
	}
	return planErasureOfAll(tx, c, append([]registry.ROID{named}, related...), kept)
}

// planErasureOfAll is given the named contact first.
func planErasureOfAll(tx *store.ReadTx, c *fsmpb.ContactErase, contacts, kept []registry.ROID) (plan []PlannedErasure, err error) {
	named, isLimited := contacts[0], tx.FeatureLevel() >= registry.LevelOwnVersions
	person, versions, isComplete := personToErase(tx, named, c.GetFormer())
	for _, roid := range contacts {
		isErased := tx.IsErased(roid)
		if isErased && (roid != named || !isLimited) {
			continue
		}
		planned, obstacle := planErasureOf(tx, roid, c.GetFormer())
		if planned.isDone, planned.isKept = isErased, slices.Contains(kept, roid); planned.isDone || planned.isKept {
			planned.leaveAlone()
		}
		switch {
		case roid == named && obstacle != "":
			return nil, core.Refuse(registry.CodeAssociationForbids, "id", c.GetId(), "%s; to erase only its former values, use --former", obstacle)
		case isErased || !isLimited:
		case roid == named:
			planned.limitNamed(versions, isComplete, c.GetFormer())
		default:
			if err := planned.limitRelated(tx, person); err != nil {
				return nil, err
			}
		}
		if name, isHeld := tx.NameInOpenCase(roid); isHeld && planned.Extent != ErasesNone {
			return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(),
				"%s uses or used the contact %s and is in an open case: close the case first", name, planned.ID)
		}
		plan = append(plan, planned)
	}
	if !slices.ContainsFunc(plan, func(p PlannedErasure) bool { return len(p.erasures) > 0 }) {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(),
			"there is nothing to erase: the contact has no former values, or is erased already%s", whatStays(plan))
	}
	return plan, nil
}

// whatStays names the first contact with versions that are not taken for the person's.
func whatStays(plan []PlannedErasure) string {
	for i, p := range plan {
		switch {
		case p.Extent != ErasesNone || p.isKept:
		case i == 0 && p.remark != "":
			return "; " + p.remark
		case p.otherVersions > 0:
			return "; the related contact " + string(p.ROID) + " may be another person's, and stays unless you erase it by that ROID"
		}
	}
	return ""
}

// CountUnrelatedQuotes returns how many notes, reasons and cases about other objects a plan would
// change.
func CountUnrelatedQuotes(rules *core.Rules, tx *store.ReadTx, plan []PlannedErasure) uint64 {
	var erasures []registry.Erasure
	for _, planned := range plan {
		erasures = append(erasures, planned.erasures...)
	}
	return tx.CountUnrelatedQuotes(erasures, proposalRedactor(rules))
}

// contactToErase returns the contact that a command means. An id that several contacts have had is
// not enough, since they may be different people.
func contactToErase(tx *store.ReadTx, c *fsmpb.ContactErase) (registry.ROID, error) {
	if v := tx.LastVersionOf(registry.ROID(c.GetId())); v != nil && v.Kind == registry.KindContact {
		return registry.ROID(c.GetId()), nil
	}
	all := tx.ROIDsOf(registry.KindContact, registry.ContactID(c.GetId()).Key())
	if len(all) > 1 && tx.FeatureLevel() >= registry.LevelOwnContactID {
		return "", core.Refuse(registry.CodeConflict, "id", c.GetId(),
			"%d contacts have had this id, the latest being %s and the one before it %s: name one by its ROID; see: cadastre history", len(all), all[len(all)-1], all[len(all)-2])
	}
	if present, found := tx.Contact(registry.ContactID(c.GetId())); found && c.GetFormer() {
		return present.ROID, nil
	}
	if len(all) == 0 {
		return "", core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "no contact ever had this id or ROID")
	}
	left := slices.DeleteFunc(slices.Clone(all), tx.IsErased)
	switch len(left) {
	case 0:
		return all[len(all)-1], nil
	case 1:
		return left[0], nil
	default:
		return "", core.Refuse(registry.CodeConflict, "id", c.GetId(),
			"%d contacts have had this id, the latest being %s: name one by its ROID; see: cadastre history", len(left), left[len(left)-1])
	}
}

// planErasureOf also returns what keeps the contact from being deleted, if it was to be.
func planErasureOf(tx *store.ReadTx, roid registry.ROID, onlyFormer bool) (planned PlannedErasure, obstacle string) {
	last := tx.LastVersionOf(roid)
	planned = PlannedErasure{ID: registry.ContactID(last.Key), ROID: roid, Extent: ErasesAll}
	if !last.Deleted {
		contact := last.Contact()
		if !onlyFormer {
			obstacle = obstacleToDeletion(tx, contact)
		}
		planned.Sponsor, planned.Stays = contact.Sponsor, onlyFormer || obstacle != ""
		planned.IsDeleted = !planned.Stays
	}
	fields := []registry.ErasedField{{Field: registry.AllFields, Before: registry.LogPlace{Index: untilDeletion}}}
	if !planned.IsDeleted {
		fields = tx.FormerFields(roid, last)
	}
	if len(fields) > 0 {
		planned.erasures = []registry.Erasure{{ROID: roid, Fields: fields}}
	}
	if planned.Stays {
		planned.Extent = ErasesFormer
	}
	return planned, obstacle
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
			if e.At = ctx.Now(); e.Fields[0].Before.Index == untilDeletion {
				e.Fields[0].Before = ctx.Tx().Place()
			}
			ctx.Tx().BeginErasure(&e, ctx.Actor().GetId())
			if e.IsOfSomeVersions() {
				site.EraseOfVersions(ctx, &e, erase)
			}
		}
		if planned.Extent == ErasesAll || planned.Extent == ErasesFormer {
			site.EraseOrigin(ctx, &planned, erase)
			site.EraseOfContact(ctx, planned.ROID, erase)
		}
	}
	if len(spared) > 0 && !c.GetFormer() {
		ctx.Tx().PutSparedVersions(plan[0].ROID, spared)
	}
	result := core.OK()
	result.Roid = string(plan[0].ROID)
	return result, nil
}

func checkContactErase(k *core.Checker, c *fsmpb.ContactErase) {
	k.Require(c.GetId() != "" && len(c.GetId()) <= core.MaxTextChars && core.IsLine(c.GetId()), "id", c.GetId(), "name a contact by its id or its ROID")
	k.Count("keep", len(c.GetKeep()), store.MaxRelatedContacts)
	for _, kept := range c.GetKeep() {
		k.Require(len(kept) <= core.MaxTextChars && core.IsLine(kept), "keep", kept, "name a contact by its id or its ROID")
	}
	k.Require(k.Reason != "", "reason", "", "say why the data are erased")
}

// deleteContactFor deletes a contact that nothing uses, and tells its registrar.
func deleteContactFor(ctx *core.Context, c *registry.Contact, cause registry.ChangeCause) {
	ctx.PutContact(c, nil)
	ctx.NotifyState(c.Sponsor, registry.KindContact, c.ROID, string(c.ID), registry.Change{State: registry.ChangeBefore, Operation: registry.ChangeDelete, Cause: cause})
}

// continueErasures does a step of the erasures that are under way.
func continueErasures(ctx *core.Context) {
	ctx.Tx().ContinueErasures(tickErasureBudget, proposalRedactor(ctx.Rules()))
}

// EachQuote calls fn for the records that quote a contact, until it returns false.
func EachQuote(rules *core.Rules, tx *store.ReadTx, roid registry.ROID, fn func(*store.Quote) bool) {
	tx.EachQuote(roid, proposalRedactor(rules), fn)
}

// proposalRedactor returns what redacts a proposed command. Calls are about nodes and keys, and have no free text.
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
			if r.Document(&digest); digest == nil {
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
	if !ctx.Has(registry.LevelWrongValues) || !c.GetFormer() {
		return 0
	}
	plan, _ := PlanErasure(ctx.Read(), c) // the command itself is refused with the error
	return core.When(slices.ContainsFunc(plan, func(p PlannedErasure) bool { return core.HasFindings(ctx.Read(), p.ID) }), core.EffectUnlock)
}

// EraseRequest deletes a request from the site and lists that by itself, because a backup may have the request
// without the contact that leads to it.
func EraseRequest(ctx *core.Context, request *registry.PortalRequest) {
	ctx.Tx().EraseRecord(&registry.Erasure{Kind: registry.ErasureOfPortalRequest, Subject: request.ID, At: core.Later(ctx.Now(), request.CreatedAt)}, ctx.Actor().GetId())
}

func continueKeptTexts(ctx *core.Context) {
	ctx.Tx().ContinueKeptTexts(tickErasureBudget, proposalRedactor(ctx.Rules()))
}
