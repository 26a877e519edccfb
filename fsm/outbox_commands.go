package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
)

// outboxCommands are the commands about webhooks and mail.
var outboxCommands = map[protoreflect.Name]commandRow{
	"outbox_lease": {
		title: "Sending node chosen", since: 6, from: fromCluster, relay: ownNode((*fsmpb.OutboxLease).GetNode),
		subject: named((*fsmpb.OutboxLease).GetJob),
		rules:   rulesOf((*checker).outboxLease, (*applier).outboxLease),
	},
	"outbox_hold": {
		title: "Webhooks and mail stopped or resumed", since: 6, from: fromOperator,
		subject: noSubject(),
		second:  never(changesNoObject),
		rules:   rulesOf(nil, (*applier).outboxHold),
	},
	"webhook_set": {
		title: "Webhook set", since: 6, from: fromOperatorCall | fromPerson, person: ownKeeperOfNames[*fsmpb.WebhookSet],
		subject: named((*fsmpb.WebhookSet).GetName),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).webhookSet, (*applier).webhookSet),
	},
	"webhook_remove": {
		title: "Webhook removed", since: 6, from: fromOperator | fromPerson | fromSuspended, person: ownKeeperOfNames[*fsmpb.WebhookName],
		subject: named((*fsmpb.WebhookName).GetName),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).webhookName, (*applier).webhookRemove),
	},
	"webhook_test": {
		title: "Webhook tested", since: 6, from: fromOperator | fromPerson | fromSuspended, person: ownKeeperOfNames[*fsmpb.WebhookName],
		subject: named((*fsmpb.WebhookName).GetName),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).webhookName, (*applier).webhookTest),
	},
	"webhook_progress": {
		title: "Webhooks delivered", since: 6, from: fromCluster, relay: ownNode((*fsmpb.WebhookProgress).GetNode),
		subject: named((*fsmpb.WebhookProgress).GetNode),
		rules:   rulesOf((*checker).webhookProgress, (*applier).webhookProgress),
	},
	"mail_step": {
		title: "Mail sent or queued", since: 6, from: fromCluster, relay: anyNode(),
		subject: noSubject(),
		rules:   rulesOf((*checker).mailStep, (*applier).mailStep),
	},
	"mail_confirm": {
		title: "E-mail address confirmed", since: 6, from: fromCluster, relay: anyNode(),
		subject: named((*fsmpb.MailConfirm).GetId),
		rules:   rulesOf((*checker).mailConfirm, (*applier).mailConfirm),
	},
	"mail_decide": {
		title: "Mail retried or dropped", since: 6, from: fromOperator | forSupport,
		subject: named((*fsmpb.MailDecide).GetRecipient),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).mailDecide, (*applier).mailDecide),
	},
	"mail_set": {
		title: "Mail settings changed", since: 6, from: fromOperator | forAnyStaff | fromPerson, person: maySetOwnMail,
		subject: named((*fsmpb.MailSet).GetRecipient),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).mailSet, (*applier).mailSet),
	},
}
