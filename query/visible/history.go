package visible

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// Objects returns the objects that the name stands for or stood for, as history.Objects does. Staff
// who are limited to some TLDs get only objects that belong to a TLD. Their access is checked by
// the name alone, and a contact or a hidden case may have that name as its id.
func (v *View) Objects(name string) []history.Object {
	if !v.isStaff() {
		return nil
	}
	return slices.DeleteFunc(history.Objects(v.tx, name), func(o history.Object) bool { return !v.seesAllTLDs() && !v.isOfTLD(o.ROID) })
}

func (v *View) isOfTLD(roid registry.ROID) bool {
	last := v.tx.LastVersionOf(roid)
	if last == nil {
		return true // it has no history to show
	}
	if last.Kind == registry.KindCase {
		_, isSeen := v.Case(last.Key)
		return isSeen
	}
	return slices.Contains([]registry.ObjectKind{registry.KindDomain, registry.KindHost, registry.KindTLD, registry.KindApplication}, last.Kind)
}

// Present is history.Present with the cases that the viewer sees.
func (v *View) Present(kind registry.ObjectKind, key string, look history.Look) (string, registry.ROID, history.Facts, error) {
	var cases []string
	if kind == registry.KindDomain {
		for _, c := range v.CasesOf(registry.DomainName(key)) {
			cases = append(cases, c.ID)
		}
	}
	return history.Present(v.tx, kind, key, look, cases)
}

// FactsOf is history.FactsOf with the reason of a case, as Read returns it.
func (v *View) FactsOf(version *store.Version, roid registry.ROID, look history.Look) history.Facts {
	facts := history.FactsOf(version, roid, look)
	if version.Kind != registry.KindCase {
		return facts
	}
	if _, isSeen := v.Case(version.Key); !isSeen {
		return nil
	}
	if reason := v.Read(caseOf(version.CaseFile()).Reason); reason != "" {
		at := slices.IndexFunc(facts, func(f history.Fact) bool { return f.Name == "opened_by" })
		facts = slices.Insert(facts, max(at, 0), history.Fact{Name: "reason", Value: reason})
	}
	return facts
}

// ReasonOf returns why a version was made, as far as the viewer may know.
func (v *View) ReasonOf(version *store.Version) Text {
	if !v.seesReason(&version.Cause) && !v.isToldOfCase(version) {
		return Text{}
	}
	subject, reason := version.Key, reasonIn(&version.Cause)
	if version.Kind == registry.KindContact && reason != "" {
		subject = v.keyOfVersion(version)
	}
	return textAbout(version.Kind, subject, reason)
}

// keyOfVersion returns the history.KeyOfLook of the contact that has the version.
func (v *View) keyOfVersion(version *store.Version) string {
	id := registry.ContactID(version.Key)
	// try each ROID that had the id, because the version of a deletion has no row that tells the
	// ROID
	for _, roid := range v.tx.ROIDsOf(registry.KindContact, id.Key()) {
		if v.tx.VersionMadeAt(roid, version.Place()) != nil {
			return history.KeyOfLook(v.tx, id, roid)
		}
	}
	return version.Key
}

// ReasonAt returns ReasonOf for the version of an object that the command at a place of the log
// made. It reports false if that command made no version of the object.
func (v *View) ReasonAt(roid registry.ROID, place registry.LogPlace) (Text, bool) {
	version := v.tx.VersionMadeAt(roid, place)
	if version == nil {
		return Text{}, false
	}
	return v.ReasonOf(version), true
}

// ReasonOfChange returns the reason that came with the command of an entry of the audit log.
func (v *View) ReasonOfChange(c *store.Change) Text { return v.textOfChange(c, c.Reason) }

// ExplanationOfChange is like ReasonOfChange, but for a restore without a reason it returns the
// reason in the restore report.
func (v *View) ExplanationOfChange(c *store.Change) Text {
	return v.textOfChange(c, reasonIn(&c.Cause))
}

// textOfChange returns reason as a Text about the subject of the change, or an empty Text if the
// viewer may not see it. The reason for a decision on a proposal counts as being about what was
// proposed.
func (v *View) textOfChange(c *store.Change, reason string) Text {
	if reason == "" || !v.seesReason(&c.Cause) {
		return Text{}
	}
	subject := c.Key
	if subject == "" && c.Proposal != 0 {
		if p, found := v.tx.Proposal(c.Proposal); found {
			_, body := history.Proposed(p)
			subject = history.SubjectOf(body)
		}
	}
	return textAbout(c.Kind, subject, reason)
}

func reasonIn(c *store.Cause) string {
	if c.Report != nil {
		return cmp.Or(c.Reason, c.Report.Reason)
	}
	return c.Reason
}

// seesReason reports whether the viewer may know why a change was made. A registrar sees its own
// reasons, and the reasons that its poll messages tell it anyway.
func (v *View) seesReason(c *store.Cause) bool {
	if v.person.Registrar == "" {
		return v.isStaff() && core.SeesSecret(v.tx, v.person.Name, v.person.TLDs, c.SecretCase)
	}
	isOwn := fsmpb.ActorKind(c.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR && c.Actor == string(v.person.Registrar)
	return isOwn || (c.SecretCase == "" && fsm.Rules().Describe(core.CauseVerb(c)).Has(core.TellsReason))
}

// isToldOfCase reports whether the version was made by an action of a case whose reason the
// viewer's registrar got in a message. Older versions are not marked when their case is secret, so
// the case must be one that the registrar sees now.
func (v *View) isToldOfCase(version *store.Version) bool {
	if v.person.Registrar == "" || version.Kind != registry.KindDomain || version.SecretCase != "" {
		return false
	}
	isItsAction := func(c *Case) (is bool) {
		v.tx.HistoryBack(c.ROID(), func(step *store.Version) bool {
			is = step.Index == version.Index && step.InEntry == version.InEntry
			return !is && step.Index >= version.Index
		})
		return is
	}
	return core.CauseVerb(&version.Cause) == "case_act" && slices.ContainsFunc(v.CasesOf(registry.DomainName(version.Key)), isItsAction)
}

// Note is what a member of staff wrote about an object.
type Note struct {
	By   string
	At   time.Time
	Text Text
	// Name is what the note was written about, and Number distinguishes the note from other notes.
	Name   string
	Number uint64
}

// NotesOf returns up to limit notes on a name, an id or a ROID, the oldest first. Only staff see any.
func (v *View) NotesOf(name string, limit int) (notes []Note) {
	if !v.isStaff() {
		return nil
	}
	kind := registry.ObjectKind(0)
	subject := name
	if last := v.tx.LastVersionOf(registry.ROID(name)); last != nil {
		kind = last.Kind
		subject = last.Key
	}
	for _, n := range v.tx.NotesOf(name, limit) {
		notes = append(notes, Note{Name: name, Number: n.Number, By: n.By, At: n.At, Text: textAbout(kind, subject, n.Text)})
	}
	return notes
}

// NotesOfHistory returns the notes on a name and on the contacts among its objects, the oldest
// first. Notes are filed under what staff typed. So a contact's notes are those under its ROID, and
// those under its id from the time when it had that id.
func (v *View) NotesOfHistory(name string, objects []history.Object, limit int) []Note {
	notes := v.NotesOf(name, limit)
	for _, o := range objects {
		first := v.tx.FirstVersionOf(o.ROID)
		if first == nil || first.Kind != registry.KindContact {
			continue
		}
		if string(o.ROID) != name {
			notes = append(notes, v.NotesOf(string(o.ROID), limit)...)
		}
		if first.Key != name {
			notes = append(notes, slices.DeleteFunc(v.NotesOf(first.Key, limit), func(n Note) bool {
				return v.tx.ContactWithID(registry.ContactID(first.Key), n.At) != o.ROID
			})...)
		}
	}
	slices.SortStableFunc(notes, func(a, b Note) int { return a.At.Compare(b.At) })
	return notes
}

// ContactArgument returns the argument that names a contact in a command that takes an id or a
// ROID. That is the id, or the contact's ROID if the id would be read as the ROID of another
// object.
func (v *View) ContactArgument(id registry.ContactID) string {
	if holders := v.tx.ROIDsOf(registry.KindContact, id.Key()); len(holders) > 0 && v.tx.FirstVersionOf(registry.ROID(id)) != nil {
		return string(holders[len(holders)-1])
	}
	return string(id)
}
