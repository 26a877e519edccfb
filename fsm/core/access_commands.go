package core

import (
	"strconv"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// accessCommands are the commands about people, their logins and tokens, and the two-person rule.
var accessCommands = map[protoreflect.Name]Row{
	"person_set": {
		Title: "Person changed", Since: 5, From: FromOperator | FromPerson, Person: ownManager[*fsmpb.PersonSet], Traits: ChangesRoles,
		Target:  Named((*fsmpb.PersonSet).GetName),
		Second:  SecondPerson{Request: "Set the roles of", Groups: Always(registry.ApprovePeople), Version: versionOfPerson[*fsmpb.PersonSet]},
		Handler: Handle((*Checker).personSet, (*Context).personSet),
	},
	"person_remove": {
		Title: "Person removed", Since: 5, From: FromOperator | FromPerson, Person: ownManager[*fsmpb.PersonRemove], Traits: ChangesRoles,
		Target:  Named((*fsmpb.PersonRemove).GetName),
		Second:  SecondPerson{Request: "Remove the person", Groups: Always(registry.ApprovePeople), Version: versionOfPerson[*fsmpb.PersonRemove]},
		Handler: Handle((*Checker).personRemove, (*Context).personRemove),
	},
	"session_open": {
		Title: "Logged in", Since: 5, From: FromCluster, Relay: AnyNode(),
		Target:  Named((*fsmpb.SessionOpen).GetName),
		Handler: Handle((*Checker).sessionOpen, (*Context).sessionOpen),
	},
	"session_use": {
		Title: "Login used", Since: 5, From: FromCluster, Relay: AnyNode(),
		Target:  Named((*fsmpb.SessionUse).GetName),
		Handler: Handle((*Checker).sessionUse, (*Context).sessionUse),
	},
	"login_refuse": {
		Title: "Login refused", Since: 5, From: FromCluster, Relay: OwnNode((*fsmpb.LoginRefuse).GetNode),
		Target:  Named((*fsmpb.LoginRefuse).GetWho),
		Handler: Handle((*Checker).loginRefuse, (*Context).loginRefuse),
	},
	"login_end": {
		Title: "Login ended", Since: 5, From: FromOperator | ForAnyStaff | FromPerson | FromSuspended, Person: everyPerson,
		Target:  Named((*fsmpb.LoginEnd).GetName),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).loginEnd, (*Context).loginEnd),
	},
	"passkey_add": {
		Title: "Passkey added", Since: 5, From: FromOperatorCall | ForAnyStaff | FromPerson | FromSuspended, Person: everyPerson,
		Target:  Named((*fsmpb.PasskeyAdd).GetLabel),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).passkeyAdd, (*Context).passkeyAdd),
	},
	"api_token_create": {
		Title: "API token created", Since: 6, From: FromOperator | ForAnyStaff | FromPerson, Person: everyPerson,
		Target:  Named((*fsmpb.APITokenCreate).GetName),
		Second:  SecondPerson{Request: "Create an API token for", Groups: groupsOfAPIToken, Version: versionOfPerson[*fsmpb.APITokenCreate]},
		Handler: Handle((*Checker).apiTokenCreate, (*Context).apiTokenCreate),
	},
	"api_token_revoke": {
		Title: "API token revoked", Since: 6, From: FromOperator | ForAnyStaff | FromPerson | FromSuspended, Person: everyPerson,
		Target:  Named((*fsmpb.APITokenRevoke).GetName),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).apiTokenRevoke, (*Context).apiTokenRevoke),
	},
	"api_tokens_resume": {
		Title: "API tokens resumed", Since: 6, From: FromOperator,
		Target:  NoTarget(),
		Second:  Never(ChangesNoObject),
		Handler: Handle(nil, (*Context).apiTokensResume),
	},
	"secret_end": {
		Title: "Secret ended", Since: 7, From: FromOperator, roles: rolesToEndSecret, Traits: TellsReason,
		Target:  Named((*fsmpb.SecretEnd).GetId),
		Second:  Never("it gives nobody a right, and a secret that has leaked cannot wait"),
		Handler: Handle((*Checker).secretEnd, (*Context).secretEnd),
	},
	"answer_keep": {
		Title: "Answer of the API kept", Since: 7, From: FromCluster, Relay: AnyNode(),
		Target:  NoTarget(),
		Handler: Handle((*Checker).answerKeep, (*Context).answerKeep),
	},
	"approval_rules": {
		Title: "Rules for approvals set", Since: 5, From: FromOperator,
		Target: NoTarget(),
		Second: SecondPerson{
			Request: "Set the rules for approvals", Groups: Always(registry.ApprovePeople),
			Version: Whole((*store.ReadTx).ApprovalRulesDigest),
		},
		Handler: Handle((*Checker).approvalRules, (*Context).approvalRules),
	},
	"approval_decide": {
		Title: "Proposal decided", Since: 5, From: FromOperatorCall | ForAnyStaff,
		Target:  NoTarget(),
		Event:   ClusterEvent{Text: "Proposal @ was approved", of: approvedProposal},
		Second:  Never("it is a step of the two-person rule itself"),
		Handler: Handle(nil, (*Context).approvalDecide),
	},
	"call_propose": {
		Title: "Proposal made", Since: 5, From: FromOperatorCall,
		Target: Named((*fsmpb.CallPropose).GetMethod), tld: tldField[*fsmpb.CallPropose],
		Second:  Never("it is a step of the two-person rule itself"),
		Handler: Handle((*Checker).callPropose, (*Context).callPropose),
	},
	"call_end": {
		Title: "Outcome of a proposal recorded", Since: 6, From: FromOperatorCall | ForAnyStaff,
		Target:  NoTarget(),
		Second:  Never("it is a step of the two-person rule itself"),
		Handler: Handle((*Checker).callEnd, (*Context).callEnd),
	},
}

func groupsOfAPIToken(command Command, _ *registry.ApprovalRules) []registry.ApprovalGroup {
	return GroupsIf(isTokenForOther(command), registry.ApprovePeople)
}

func versionOfPerson[C ofRegistrar](tx *store.ReadTx, command Command) string {
	return tx.PersonDigest(registry.RegistrarID(bodyOf[C](command).GetRegistrar()), command.Target())
}

func approvedProposal(command Command) (subject string, count int, isEvent bool) {
	c := command.GetApprovalDecide()
	return strconv.FormatUint(c.GetNumber(), 10), 0, c.GetApprove()
}
