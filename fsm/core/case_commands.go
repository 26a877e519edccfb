package core

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// caseCommands are the commands about cases, abuse reports and notes.
var caseCommands = map[protoreflect.Name]Row{
	"case_release": {
		Title: "Released from a case or its action", Since: 6, From: FromOperator | ForSupport,
		Target: About(registry.KindCase, (*fsmpb.CaseRelease).GetId), within: caseStaysWithin,
		Second: SecondPerson{
			Request: "Release names or undo an action in case", Groups: Always(registry.ApproveUnlock), Version: versionOfRelease, takesParts: true,
		},
		Handler: Handle((*Checker).caseRelease, (*Context).caseRelease),
	},
	"case_open": {
		Title: "Added to a case", Since: 5, From: FromOperator | ForSupport,
		Target: About(registry.KindCase, (*fsmpb.CaseOpen).GetId), within: caseStaysWithin,
		Second: SecondPerson{
			Request: "Add names to case", Later: (*Context).effectsOfWidening,
			isHoldInForce: (*Context).isWideningInForce, Version: versionOfWidening, takesParts: true,
		},
		Handler: Handle((*Checker).caseOpen, (*Context).caseOpen),
	},
	"case_act": {
		Title: "Case action taken", Since: 5, From: FromOperator | ForSupport,
		Target: About(registry.KindCase, (*fsmpb.CaseAct).GetId), within: caseStaysWithin,
		Second: SecondPerson{
			Request: "Take an action in case", Groups: groupsOfCaseAction,
			Later: (*Context).effectsOfCaseAction, isHoldInForce: (*Context).isCaseActionInForce, Version: versionOfSubject,
		},
		Handler: Handle((*Checker).caseAct, (*Context).caseAct),
	},
	"case_close": {
		Title: "Case closed", Since: 5, From: FromOperator | ForSupport,
		Target: About(registry.KindCase, (*fsmpb.CaseClose).GetId), within: caseStaysWithin,
		Second:  SecondPerson{Request: "Close case", Groups: Always(registry.ApproveUnlock), Version: versionOfSubject},
		Handler: Handle((*Checker).caseClose, (*Context).caseClose),
	},
	"abuse_report_add": {
		Title: "Abuse report recorded", Since: 6, From: FromCluster | FromOperator | ForSupport, Relay: AnyNode(),
		Target:  Named((*fsmpb.AbuseReportAdd).GetName),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).abuseReportAdd, (*Context).abuseReportAdd),
	},
	"abuse_report_decide": {
		Title: "Abuse report decided", Since: 6, From: FromOperator | ForSupport,
		Target:  Named((*fsmpb.AbuseReportDecide).GetId),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).abuseReportDecide, (*Context).abuseReportDecide),
	},
	"abuse_reports_dismiss": {
		Title: "Abuse reports dismissed", Since: 7, From: FromOperator | ForSupport,
		Target:  Named(DismissedText[*fsmpb.AbuseReportsDismiss]),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).abuseReportsDismiss, (*Context).abuseReportsDismiss),
	},
	"abuse_report_erase": {
		Title: "Abuse report erased", Since: 6, From: FromOperator | ForSupport,
		Target:  Named((*fsmpb.AbuseReportErase).GetId),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).abuseReportErase, (*Context).abuseReportErase),
	},
	"note_add": {
		Title: "Note written", Since: 5, From: FromOperator | ForSupport,
		Target: Named((*fsmpb.NoteAdd).GetName), within: noteStaysWithin,
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).noteAdd, (*Context).noteAdd),
	},
}

func noteStaysWithin(tx *store.ReadTx, _ string, tlds []registry.DomainName, command Command) bool {
	subject := command.Target()
	isWithin := slices.Contains(tlds, registry.DomainName(subject)) || slices.Contains(tlds, tldAbove(tx, subject))
	return isWithin && tx.FeatureLevel() >= registry.LevelOwnTLD
}

func caseStaysWithin(tx *store.ReadTx, operator string, tlds []registry.DomainName, command Command) bool {
	if tx.FeatureLevel() < registry.LevelOwnTLD {
		return false
	}
	isOutside := func(name string) bool {
		tld := tldAbove(tx, name)
		return tld != "" && !slices.Contains(tlds, tld)
	}
	file, found := tx.CaseFile(command.Target())
	return (!found || SeesCase(tx, operator, tlds, file)) && !slices.ContainsFunc(command.GetCaseOpen().GetNames(), isOutside)
}

func groupsOfCaseAction(command Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetCaseAct()
	return GroupsIf(c.GetHold() || c.GetRedirect() != nil, registry.ApproveHold)
}

func (*Context) effectsOfCaseAction(command Command) Effect {
	c := command.GetCaseAct()
	return When(c.GetRedirect() != nil, effectRedirect) | When(c.GetRenew(), effectTerm)
}

func (r *Context) isCaseActionInForce(_ *registry.Proposal, command Command) bool {
	c := command.GetCaseAct()
	file, found := r.tx.CaseFile(c.GetId())
	return found && file.ClosedAt.IsZero() && ((c.GetHold() && file.Holds) || (c.GetRedirect() != nil && file.Redirect != nil))
}

// widenedCase returns the existing case to which the command adds names. It returns nil if the case
// is new or gains no name.
func (r *Context) widenedCase(c *fsmpb.CaseOpen) *store.CaseFile {
	if len(c.GetNames()) == 0 || c.GetCheck() {
		return nil
	}
	file, found := r.tx.CaseFile(c.GetId())
	isNew := func(name string) bool { return !r.tx.HasCaseName(file.ID, registry.DomainName(name)) }
	if !found || !slices.ContainsFunc(c.GetNames(), isNew) {
		return nil
	}
	return file
}

func (r *Context) effectsOfWidening(command Command) Effect {
	file := r.widenedCase(command.GetCaseOpen())
	if file == nil {
		return 0
	}
	return When(file.Holds, effectHold) | When(file.Redirect != nil, effectRedirect) | When(file.Renews, effectTerm)
}

func (r *Context) isWideningInForce(_ *registry.Proposal, command Command) bool {
	c := command.GetCaseOpen()
	file, found := r.tx.CaseFile(c.GetId())
	isInCase := func(name string) bool { return r.tx.HasCaseName(file.ID, registry.DomainName(name)) }
	return found && file.ClosedAt.IsZero() && (file.Holds || file.Redirect != nil) && slices.ContainsFunc(c.GetNames(), isInCase)
}

func versionOfWidening(tx *store.ReadTx, command Command) string {
	return versionOfMeasures(tx, command.Target())
}

// versionOfRelease returns the version for a proposal to release names or undo an action. If an
// action is undone, the version covers the whole case. Otherwise the approval would also affect
// names that were added to the case meanwhile.
func versionOfRelease(tx *store.ReadTx, command Command) string {
	if c := command.GetCaseRelease(); !c.GetLock() && !c.GetHold() && !c.GetRedirect() {
		return versionOfMeasures(tx, c.GetId())
	}
	return versionOfSubject(tx, command)
}

// versionOfMeasures returns a version of a case that covers its measures but not its names. A long
// list of names arrives in several proposals, which must not make each other void.
func versionOfMeasures(tx *store.ReadTx, id string) string {
	file, found := tx.CaseFile(id)
	if !found {
		return NoObject
	}
	var redirectedAtMs int64
	if file.Redirect != nil {
		redirectedAtMs = file.Redirect.At.UnixMilli()
	}
	return fmt.Sprintf("%s %t %t %t %t %d", store.CaseROID(id), file.ClosedAt.IsZero(), file.Locks, file.Holds, file.Renews, redirectedAtMs)
}
