package privacy

import (
	"math"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// erasureRepeat repeats, after a restore, an erasure that the backup lacks. Open cases do not block
// it, since they did not block it when it was ordered. A command without an erasure does one step
// of the erasures that are under way.
func erasureRepeat(ctx *core.Context, site SiteRequests, c *fsmpb.ErasureRepeat) (*fsmpb.Result, error) {
	if c.GetErasure() == nil {
		ctx.Tx().BackfillFormerUses()
		continueErasures(ctx)
		result := core.OK()
		result.MoreDue = ctx.Tx().IsErasing()
		return result, nil
	}
	if e := ErasureFromProto(c.GetErasure()); e.Kind == registry.ErasureOfContact {
		eraseContactAgain(ctx, site, e)
	} else {
		ctx.Tx().EraseRecord(e, ctx.Actor().GetId())
	}
	ctx.Tx().NoteErased(time.Time{})
	return core.OK(), nil
}

// eraseContactAgain repeats the erasure of a contact. In the restored state the contact may still
// be in use, or still have the erased values as its present ones. It then gets placeholders, and
// its registrar is asked for the data.
func eraseContactAgain(ctx *core.Context, site SiteRequests, e *registry.Erasure) {
	ctx.Tx().AvoidROID(e.ROID)
	extended := extendOverRepeats(ctx, e)
	if last := ctx.Tx().SubjectOf(e); last != nil && !last.Deleted {
		contact := last.Contact()
		fields := extended.FieldsAt(last.Place())
		switch {
		case slices.Contains(fields, registry.AllFields) && obstacleToDeletion(ctx.Read(), contact) == "":
			deleteContactFor(ctx, contact, registry.CauseErased)
		case contact.HasValuesIn(fields...):
			next := contact.Without(fields...)
			ctx.ServerUpdated(&next.Provenance)
			ctx.WriteContact(contact, next) // the person is the same, so its checks stay
			ctx.NotifyState(next.Sponsor, registry.KindContact, next.ROID, string(next.ID),
				registry.Change{State: registry.ChangeAfter, Operation: registry.ChangeUpdate, Cause: registry.CauseErasedAgain})
		}
	}
	if e.IsOfSomeVersions() {
		site.EraseOfVersions(ctx, extended, ctx.Tx().DeletePortalRequest)
	} else {
		site.EraseOfContact(ctx, e.ROID, ctx.Tx().DeletePortalRequest)
	}
	ctx.Tx().BeginExtendedErasure(e, extended, ctx.Actor().GetId())
}

// extendOverRepeats returns e with its ranges adjusted so that versions which other repeated
// erasures have just written are treated like the backup's last version. Those versions have the
// same values, but are at log positions where the lost log may have had other versions.
func extendOverRepeats(ctx *core.Context, e *registry.Erasure) *registry.Erasure {
	last := ctx.Tx().SubjectOf(e)
	if last == nil || !ctx.Has(registry.LevelListedErasures) {
		return e
	}
	var restored registry.LogPlace
	ctx.Tx().VersionsBack(e.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		restored = v.Place()
		return core.CauseVerb(&v.Cause) == "erasure_repeat"
	})
	extended := *e
	extended.Fields = slices.Clone(e.Fields)
	for i, f := range e.Fields {
		switch isErased := e.Covers(f, restored); {
		case isErased && !last.Place().Precedes(f.Before):
			extended.Fields[i].Before = ctx.Tx().Place()
		case !isErased && restored != last.Place() && restored.Precedes(f.Before): // the range has only lost versions
			extended.Fields[i].Before = restored
		}
	}
	return &extended
}

func checkErasureRepeat(k *core.Checker, c *fsmpb.ErasureRepeat) {
	e := c.GetErasure()
	if e == nil {
		return
	}
	if kind := registry.ErasureKind(e.GetKind()); kind != registry.ErasureOfContact {
		k.Require(slices.Contains(store.RecordErasureKinds(), kind), "kind", e.GetKind(),
			"this program knows no such kind of erasure: use the program that wrote the list")
		k.Require(len(e.GetSubject()) <= core.MaxTextChars && core.IsLine(e.GetSubject()) && e.GetRoid() == "" && len(e.GetFields()) == 0, "subject", e.GetSubject(),
			"this kind of erasure names one record, and no contact")
		return
	}
	known := append(slices.Concat(registry.PersonalFields(), registry.PersonalParts()), registry.AllFields)
	k.Require(e.GetRoid() != "" && len(e.GetRoid()) <= core.MaxTextChars && core.IsLine(e.GetRoid()),
		"roid", e.GetRoid(), "an erasure names a contact by its ROID")
	k.Count("fields", len(e.GetFields()), store.MaxErasedRanges)
	for _, f := range e.GetFields() {
		k.Require(slices.Contains(known, registry.PersonalField(f.GetField())), "field", f.GetField(),
			"this program knows no such field of a contact: use the program that wrote the list")
	}
}

// ErasureToProto returns an erasure as commands and calls carry it.
func ErasureToProto(e *registry.Erasure) *fsmpb.Erasure {
	out := &fsmpb.Erasure{
		Kind: string(e.Kind), Roid: string(e.ROID), AtMs: e.At.UnixMilli(), FromIndex: e.From.Index, FromInEntry: e.From.InEntry, Subject: e.Subject, Note: e.Note,
	}
	for _, f := range e.Fields {
		out.Fields = append(out.Fields, &fsmpb.ErasedField{
			Field: string(f.Field), Index: f.Before.Index, InEntry: f.Before.InEntry, FromIndex: f.From.Index, FromInEntry: f.From.InEntry,
		})
	}
	return out
}

// ErasureFromProto is the inverse of ErasureToProto.
func ErasureFromProto(e *fsmpb.Erasure) *registry.Erasure {
	out := &registry.Erasure{
		Kind: registry.ErasureKind(e.GetKind()), ROID: registry.ROID(e.GetRoid()), At: time.UnixMilli(e.GetAtMs()).UTC(),
		From: registry.LogPlace{Index: e.GetFromIndex(), InEntry: e.GetFromInEntry()}, Subject: e.GetSubject(), Note: e.GetNote(),
	}
	for _, f := range e.GetFields() {
		out.Fields = append(out.Fields, registry.ErasedField{
			Field: registry.PersonalField(f.GetField()), Before: registry.LogPlace{Index: f.GetIndex(), InEntry: f.GetInEntry()},
			From: registry.LogPlace{Index: f.GetFromIndex(), InEntry: f.GetFromInEntry()},
		})
	}
	return out
}
