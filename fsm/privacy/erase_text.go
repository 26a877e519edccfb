package privacy

import (
	"fmt"
	"math"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// textErase erases the text of one note or reason. The author, the time and the change that the
// text belongs to all stay.
func textErase(ctx *core.Context, c *fsmpb.TextErase) (*fsmpb.Result, error) {
	e := erasureOfText(c, ctx.Now())
	if !ctx.Tx().HasRecordToErase(e) || e.From.Index >= ctx.Tx().Place().Index {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "subject", c.GetSubject(),
			"there is no such %s, or it is erased already; see: cadastre history", e.Kind)
	}
	subjects := []string{c.GetSubject()}
	if last := ctx.Tx().LastVersionOf(registry.ROID(c.GetSubject())); last != nil {
		subjects = append(subjects, last.Key)
	}
	if c.GetIsPlan() {
		subjects = append(subjects, listSubjectsOfPlan(ctx.Read(), registry.ParsePlanSubject(c.GetSubject()))...)
	} else if v := ctx.Tx().VersionMadeAt(registry.ROID(c.GetSubject()), e.From); v != nil {
		subjects = append(subjects, listSubjectsOfPlan(ctx.Read(), v.Plan)...)
	}
	for _, change := range ctx.Tx().ChangesAt(e.From) {
		subjects = append(subjects, change.Key, change.Content.Case, change.Content.SecretCase)
		if change.Kind != registry.KindCase {
			continue
		}
		if _, isComplete := ctx.Tx().VersionsOfCase(change.Key); !isComplete {
			return nil, core.Refuse(registry.CodeParameterPolicy, "subject", c.GetSubject(),
				"the case %s has more than %d versions, which is more than this command covers: erase the contact that the reason quotes",
				change.Key, store.MaxErasedCaseVersions)
		}
	}
	for _, subject := range subjects {
		switch file := ctx.Tx().OpenCaseAbout(subject); {
		case file == nil:
		case file.IsSecret:
			return nil, core.Refuse(registry.CodeStatusProhibits, "subject", c.GetSubject(), "the %s may be evidence in a secret case: close that first", e.Kind)
		default:
			return nil, core.Refuse(registry.CodeStatusProhibits, "subject", c.GetSubject(), "the %s may be evidence in the case %s: close that first", e.Kind, file.ID)
		}
	}
	ctx.Tx().EraseRecord(e, ctx.Actor().GetId())
	return core.OK(), nil
}

func erasureOfText(c *fsmpb.TextErase, at time.Time) *registry.Erasure {
	if c.GetIsPlan() {
		return &registry.Erasure{Kind: registry.ErasureOfPlanReason, Subject: c.GetSubject(), At: at}
	}
	if c.GetNote() != 0 {
		return &registry.Erasure{Kind: registry.ErasureOfNote, Subject: c.GetSubject(), Note: c.GetNote(), At: at}
	}
	return &registry.Erasure{
		Kind: registry.ErasureOfReason, Subject: c.GetSubject(), From: registry.LogPlace{Index: c.GetIndex(), InEntry: c.GetInEntry()}, At: at,
	}
}

// versionOfText returns the version to which a proposal to erase a text is bound. Only an erasure
// changes a text, so the version just says whether the text is still there.
func versionOfText(tx *store.ReadTx, command core.Command) string {
	if tx.HasRecordToErase(erasureOfText(command.GetTextErase(), time.UnixMilli(math.MaxInt64))) {
		return "written"
	}
	return core.NoObject
}

// ReasonErase returns the command that erases the reason given for one change. The change is named
// by the object's ROID and by the svTRID that the history shows.
func ReasonErase(roid, svTRID string) (*fsmpb.TextErase, error) {
	var term uint64
	c := &fsmpb.TextErase{Subject: roid}
	if _, err := fmt.Sscanf(svTRID+"\n", "%d-%d-%d\n", &term, &c.Index, &c.InEntry); err != nil {
		return nil, core.Refuse(registry.CodeParameterSyntax, "svtrid", svTRID, "give the svTRID that the history shows for the change, such as 2-1534-0")
	}
	return c, nil
}

func checkTextErase(k *core.Checker, c *fsmpb.TextErase) {
	k.Require(len(c.GetSubject()) <= core.MaxTextChars && core.IsLine(c.GetSubject()),
		"subject", c.GetSubject(), "give the name, id or ROID that the text is about")
	if c.GetIsPlan() {
		isPlan := registry.PlanSubject(registry.ParsePlanSubject(c.GetSubject())) == c.GetSubject()
		k.Require(isPlan && c.GetNote() == 0 && c.GetIndex() == 0, "subject", c.GetSubject(), "give only the plan, such as \"plan 9\"")
	} else {
		k.Require((c.GetNote() == 0) != (c.GetIndex() == 0), "note", "", "give either the number of a note or the svTRID of a change")
	}
	k.Require(k.Reason != "", "reason", "", "say why the text is erased")
}
