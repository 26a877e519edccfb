package fsm

import (
	"fmt"
	"math"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// textErase erases one note or reason. Who wrote it and when stay, and so does what was changed.
func (r *applier) textErase(c *fsmpb.TextErase) (*fsmpb.Result, error) {
	e := erasureOfText(c, r.now)
	if !r.tx.HasRecordToErase(e) || e.From.Index >= r.tx.Place().Index {
		return nil, refuse(registry.CodeObjectDoesNotExist, "subject", c.GetSubject(), "there is no such %s, or it is erased already; see: cadastre history", e.Kind)
	}
	subjects := []string{c.GetSubject()}
	if last := r.tx.LastVersionOf(registry.ROID(c.GetSubject())); last != nil {
		subjects = append(subjects, last.Key)
	}
	for _, change := range r.tx.ChangesAt(e.From) {
		subjects = append(subjects, change.Key, change.Content.Case, change.Content.SecretCase)
		if change.Kind != registry.KindCase {
			continue
		}
		if _, isComplete := r.tx.VersionsOfCase(change.Key); !isComplete {
			return nil, refuse(registry.CodeParameterPolicy, "subject", c.GetSubject(),
				"the case %s has more than %d versions, which is more than this command covers: erase the contact that the reason quotes", change.Key, store.MaxErasedCaseVersions)
		}
	}
	for _, subject := range subjects {
		switch file := r.tx.OpenCaseAbout(subject); {
		case file == nil:
		case file.IsSecret:
			return nil, refuse(registry.CodeStatusProhibits, "subject", c.GetSubject(), "the %s may be evidence in a secret case: close that first", e.Kind)
		default:
			return nil, refuse(registry.CodeStatusProhibits, "subject", c.GetSubject(), "the %s may be evidence in the case %s: close that first", e.Kind, file.ID)
		}
	}
	r.tx.EraseRecord(e, r.actor.GetId())
	return ok(), nil
}

func erasureOfText(c *fsmpb.TextErase, at time.Time) *registry.Erasure {
	if c.GetNote() != 0 {
		return &registry.Erasure{Kind: registry.ErasureOfNote, Subject: c.GetSubject(), Note: c.GetNote(), At: at}
	}
	return &registry.Erasure{Kind: registry.ErasureOfReason, Subject: c.GetSubject(), From: registry.LogPlace{Index: c.GetIndex(), InEntry: c.GetInEntry()}, At: at}
}

// versionOfText is what a proposal to erase a text is bound to. Only an erasure changes a text.
func versionOfText(tx *store.ReadTx, command *fsmpb.Command) string {
	if tx.HasRecordToErase(erasureOfText(command.GetTextErase(), time.UnixMilli(math.MaxInt64))) {
		return "written"
	}
	return noObject
}

// ReasonErase returns the command that erases the reason of the version which the history of an
// object lists with the svTRID.
func ReasonErase(roid, svTRID string) (*fsmpb.TextErase, error) {
	var term uint64
	c := &fsmpb.TextErase{Subject: roid}
	if _, err := fmt.Sscanf(svTRID+"\n", "%d-%d-%d\n", &term, &c.Index, &c.InEntry); err != nil {
		return nil, refuse(registry.CodeParameterSyntax, "svtrid", svTRID, "give the svTRID that the history shows for the change, such as 2-1534-0")
	}
	return c, nil
}

func (k *checker) textErase(c *fsmpb.TextErase) {
	k.require(len(c.GetSubject()) <= maxTextChars && isLine(c.GetSubject()), "subject", c.GetSubject(), "give the name, id or ROID that the text is about")
	k.require((c.GetNote() == 0) != (c.GetIndex() == 0), "note", "", "give either the number of a note or the svTRID of a change")
	k.require(k.reason != "", "reason", "", "say why the text is erased")
}
