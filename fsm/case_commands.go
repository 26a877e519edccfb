package fsm

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// caseCommands are the commands about cases, abuse reports and notes.
var caseCommands = map[protoreflect.Name]commandRow{
	"case_release": {
		title: "Released from a case or its action", since: 6, from: fromOperator | forSupport,
		subject: about(registry.KindCase, (*fsmpb.CaseRelease).GetId), within: caseStaysWithin,
		second: secondPerson{request: "Release names or undo an action in case", groups: always(registry.ApproveUnlock), version: versionOfRelease},
		rules:  rulesOf((*checker).caseRelease, (*applier).caseRelease),
	},
	"case_open": {
		title: "Added to a case", since: 5, from: fromOperator | forSupport,
		subject: about(registry.KindCase, (*fsmpb.CaseOpen).GetId), within: caseStaysWithin,
		second: secondPerson{
			request: "Add names to case", later: (*applier).effectsOfWidening,
			holds: (*applier).isWideningInForce, version: versionOfWidening,
		},
		rules: rulesOf((*checker).caseOpen, (*applier).caseOpen),
	},
	"case_act": {
		title: "Case action taken", since: 5, from: fromOperator | forSupport,
		subject: about(registry.KindCase, (*fsmpb.CaseAct).GetId), within: caseStaysWithin,
		second: secondPerson{
			request: "Take an action in case", groups: groupsOfCaseAction,
			later: (*applier).effectsOfCaseAction, holds: (*applier).isCaseActionInForce, version: versionOfSubject,
		},
		rules: rulesOf((*checker).caseAct, (*applier).caseAct),
	},
	"case_close": {
		title: "Case closed", since: 5, from: fromOperator | forSupport,
		subject: about(registry.KindCase, (*fsmpb.CaseClose).GetId), within: caseStaysWithin,
		second: secondPerson{request: "Close case", groups: always(registry.ApproveUnlock), version: versionOfSubject},
		rules:  rulesOf((*checker).caseClose, (*applier).caseClose),
	},
	"abuse_report_add": {
		title: "Abuse report recorded", since: 6, from: fromCluster | fromOperator | forSupport, relay: anyNode(),
		subject: named((*fsmpb.AbuseReportAdd).GetName),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).abuseReportAdd, (*applier).abuseReportAdd),
	},
	"abuse_report_decide": {
		title: "Abuse report decided", since: 6, from: fromOperator | forSupport,
		subject: named((*fsmpb.AbuseReportDecide).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).abuseReportDecide, (*applier).abuseReportDecide),
	},
	"abuse_reports_dismiss": {
		title: "Abuse reports dismissed", since: 7, from: fromOperator | forSupport,
		subject: named(dismissedText[*fsmpb.AbuseReportsDismiss]),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).abuseReportsDismiss, (*applier).abuseReportsDismiss),
	},
	"abuse_report_erase": {
		title: "Abuse report erased", since: 6, from: fromOperator | forSupport,
		subject: named((*fsmpb.AbuseReportErase).GetId),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).abuseReportErase, (*applier).abuseReportErase),
	},
	"note_add": {
		title: "Note written", since: 5, from: fromOperator | forSupport,
		subject: named((*fsmpb.NoteAdd).GetName), within: noteStaysWithin,
		second: never(changesNoObject),
		rules:  rulesOf((*checker).noteAdd, (*applier).noteAdd),
	},
}

func noteStaysWithin(tx *store.ReadTx, _ string, tlds []registry.DomainName, command *fsmpb.Command) bool {
	subject := CommandSubject(command)
	isWithin := slices.Contains(tlds, registry.DomainName(subject)) || slices.Contains(tlds, tldAbove(tx, subject))
	return isWithin && tx.FeatureLevel() >= registry.LevelOwnTLD
}

func caseStaysWithin(tx *store.ReadTx, operator string, tlds []registry.DomainName, command *fsmpb.Command) bool {
	if tx.FeatureLevel() < registry.LevelOwnTLD {
		return false
	}
	isOutside := func(name string) bool {
		tld := tldAbove(tx, name)
		return tld != "" && !slices.Contains(tlds, tld)
	}
	file, found := tx.CaseFile(CommandSubject(command))
	return (!found || SeesCase(tx, operator, tlds, file)) && !slices.ContainsFunc(command.GetCaseOpen().GetNames(), isOutside)
}

func groupsOfCaseAction(command *fsmpb.Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	c := command.GetCaseAct()
	return groupsIf(c.GetHold() || c.GetRedirect() != nil, registry.ApproveHold)
}

func (*applier) effectsOfCaseAction(command *fsmpb.Command) effect {
	c := command.GetCaseAct()
	return when(c.GetRedirect() != nil, effectRedirect) | when(c.GetRenew(), effectTerm)
}

func (r *applier) isCaseActionInForce(_ *registry.Proposal, command *fsmpb.Command) bool {
	c := command.GetCaseAct()
	file, found := r.tx.CaseFile(c.GetId())
	return found && file.ClosedAt.IsZero() && (c.GetHold() && file.Holds || c.GetRedirect() != nil && file.Redirect != nil)
}

// widenedCase returns the case to which the command adds names, nil if it is new or gets none.
func (r *applier) widenedCase(c *fsmpb.CaseOpen) *store.CaseFile {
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

func (r *applier) effectsOfWidening(command *fsmpb.Command) effect {
	file := r.widenedCase(command.GetCaseOpen())
	if file == nil {
		return 0
	}
	return when(file.Holds, effectHold) | when(file.Redirect != nil, effectRedirect) | when(file.Renews, effectTerm)
}

func (r *applier) isWideningInForce(_ *registry.Proposal, command *fsmpb.Command) bool {
	c := command.GetCaseOpen()
	file, found := r.tx.CaseFile(c.GetId())
	isInCase := func(name string) bool { return r.tx.HasCaseName(file.ID, registry.DomainName(name)) }
	return found && file.ClosedAt.IsZero() && (file.Holds || file.Redirect != nil) && slices.ContainsFunc(c.GetNames(), isInCase)
}

func versionOfWidening(tx *store.ReadTx, command *fsmpb.Command) string {
	return versionOfMeasures(tx, CommandSubject(command))
}

// versionOfRelease covers the whole case if an action is undone, which would otherwise reach names that came meanwhile.
func versionOfRelease(tx *store.ReadTx, command *fsmpb.Command) string {
	if c := command.GetCaseRelease(); !c.GetLock() && !c.GetHold() && !c.GetRedirect() {
		return versionOfMeasures(tx, c.GetId())
	}
	return versionOfSubject(tx, command)
}

// versionOfMeasures leaves out the names of the case: a long list of them comes in several
// proposals, which must not make each other void.
func versionOfMeasures(tx *store.ReadTx, id string) string {
	file, found := tx.CaseFile(id)
	if !found {
		return noObject
	}
	var redirectedAtMs int64
	if file.Redirect != nil {
		redirectedAtMs = file.Redirect.At.UnixMilli()
	}
	return fmt.Sprintf("%s %t %t %t %t %d", store.CaseROID(id), file.ClosedAt.IsZero(), file.Locks, file.Holds, file.Renews, redirectedAtMs)
}
