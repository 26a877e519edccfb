package fsm

import (
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// accessCommands are the commands about people, their logins and tokens, and the two-person rule.
var accessCommands = map[protoreflect.Name]commandRow{
	"person_set": {
		title: "Person changed", since: 5, from: fromOperator | fromPerson, person: ownManager[*fsmpb.PersonSet], traits: ChangesRoles,
		subject: named((*fsmpb.PersonSet).GetName),
		second:  secondPerson{request: "Set the roles of", groups: always(registry.ApprovePeople), version: versionOfPerson[*fsmpb.PersonSet]},
		rules:   rulesOf((*checker).personSet, (*applier).personSet),
	},
	"person_remove": {
		title: "Person removed", since: 5, from: fromOperator | fromPerson, person: ownManager[*fsmpb.PersonRemove], traits: ChangesRoles,
		subject: named((*fsmpb.PersonRemove).GetName),
		second:  secondPerson{request: "Remove the person", groups: always(registry.ApprovePeople), version: versionOfPerson[*fsmpb.PersonRemove]},
		rules:   rulesOf((*checker).personRemove, (*applier).personRemove),
	},
	"session_open": {
		title: "Logged in", since: 5, from: fromCluster, relay: anyNode(),
		subject: named((*fsmpb.SessionOpen).GetName),
		rules:   rulesOf((*checker).sessionOpen, (*applier).sessionOpen),
	},
	"session_use": {
		title: "Login used", since: 5, from: fromCluster, relay: anyNode(),
		subject: named((*fsmpb.SessionUse).GetName),
		rules:   rulesOf((*checker).sessionUse, (*applier).sessionUse),
	},
	"login_refuse": {
		title: "Login refused", since: 5, from: fromCluster, relay: ownNode((*fsmpb.LoginRefuse).GetNode),
		subject: named((*fsmpb.LoginRefuse).GetWho),
		rules:   rulesOf((*checker).loginRefuse, (*applier).loginRefuse),
	},
	"login_end": {
		title: "Login ended", since: 5, from: fromOperator | forAnyStaff | fromPerson | fromSuspended, person: everyPerson,
		subject: named((*fsmpb.LoginEnd).GetName),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).loginEnd, (*applier).loginEnd),
	},
	"passkey_add": {
		title: "Passkey added", since: 5, from: fromOperatorCall | forAnyStaff | fromPerson | fromSuspended, person: everyPerson,
		subject: named((*fsmpb.PasskeyAdd).GetLabel),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).passkeyAdd, (*applier).passkeyAdd),
	},
	"api_token_create": {
		title: "API token created", since: 6, from: fromOperator | forAnyStaff | fromPerson, person: everyPerson,
		subject: named((*fsmpb.APITokenCreate).GetName),
		second:  secondPerson{request: "Create an API token for", groups: groupsOfAPIToken, version: versionOfPerson[*fsmpb.APITokenCreate]},
		rules:   rulesOf((*checker).apiTokenCreate, (*applier).apiTokenCreate),
	},
	"api_token_revoke": {
		title: "API token revoked", since: 6, from: fromOperator | forAnyStaff | fromPerson | fromSuspended, person: everyPerson,
		subject: named((*fsmpb.APITokenRevoke).GetName),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).apiTokenRevoke, (*applier).apiTokenRevoke),
	},
	"api_tokens_resume": {
		title: "API tokens resumed", since: 6, from: fromOperator,
		subject: noSubject(),
		second:  never(changesNoObject),
		rules:   rulesOf(nil, (*applier).apiTokensResume),
	},
	"secret_end": {
		title: "Secret ended", since: 7, from: fromOperator, roles: rolesToEndSecret, traits: TellsReason,
		subject: named((*fsmpb.SecretEnd).GetId),
		second:  never("it gives nobody a right, and a secret that has leaked cannot wait"),
		rules:   rulesOf((*checker).secretEnd, (*applier).secretEnd),
	},
	"answer_keep": {
		title: "Answer of the API kept", since: 7, from: fromCluster, relay: anyNode(),
		subject: noSubject(),
		rules:   rulesOf((*checker).answerKeep, (*applier).answerKeep),
	},
	"approval_rules": {
		title: "Rules for approvals set", since: 5, from: fromOperator,
		subject: noSubject(),
		second: secondPerson{
			request: "Set the rules for approvals", groups: always(registry.ApprovePeople),
			version: whole((*store.ReadTx).ApprovalRulesDigest),
		},
		rules: rulesOf((*checker).approvalRules, (*applier).approvalRules),
	},
	"approval_decide": {
		title: "Proposal decided", since: 5, from: fromOperatorCall | forAnyStaff,
		subject: noSubject(),
		event:   clusterEvent{text: "Proposal @ was approved", of: approvedProposal},
		second:  never("it is a step of the two-person rule itself"),
		rules:   rulesOf(nil, (*applier).approvalDecide),
	},
	"call_propose": {
		title: "Proposal made", since: 5, from: fromOperatorCall,
		subject: named((*fsmpb.CallPropose).GetMethod), tld: tldField[*fsmpb.CallPropose],
		second: never("it is a step of the two-person rule itself"),
		rules:  rulesOf((*checker).callPropose, (*applier).callPropose),
	},
	"call_end": {
		title: "Outcome of a proposal recorded", since: 6, from: fromOperatorCall | forAnyStaff,
		subject: noSubject(),
		second:  never("it is a step of the two-person rule itself"),
		rules:   rulesOf((*checker).callEnd, (*applier).callEnd),
	},
}

func groupsOfAPIToken(command *fsmpb.Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	return groupsIf(isTokenForOther(command), registry.ApprovePeople)
}

func versionOfPerson[C ofRegistrar](tx *store.ReadTx, command *fsmpb.Command) string {
	return tx.PersonDigest(registry.RegistrarID(bodyOf[C](command).GetRegistrar()), CommandSubject(command))
}

func approvedProposal(command *fsmpb.Command) (subject string, count int, isEvent bool) {
	c := command.GetApprovalDecide()
	return strconv.FormatUint(c.GetNumber(), 10), 0, c.GetApprove()
}
