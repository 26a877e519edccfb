package mail

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// commands are the commands about webhooks and mail.
var commands = map[protoreflect.Name]core.Row{
	"outbox_lease": {
		Title: "Sending node chosen", Since: 6, From: core.FromCluster, Relay: core.OwnNode((*fsmpb.OutboxLease).GetNode),
		Target:  core.Named((*fsmpb.OutboxLease).GetJob),
		Handler: core.Handle(checkOutboxLease, outboxLease),
	},
	"outbox_hold": {
		Title: "Webhooks and mail stopped or resumed", Since: 6, From: core.FromOperator,
		Target:  core.NoTarget(),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(nil, outboxHold),
	},
	"webhook_set": {
		Title: "Webhook set", Since: 6, From: core.FromOperatorCall | core.FromPerson, Person: core.OwnKeeperOfNames[*fsmpb.WebhookSet],
		Target:  core.Named((*fsmpb.WebhookSet).GetName),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkWebhookSet, webhookSet),
	},
	"webhook_remove": {
		Title: "Webhook removed", Since: 6, From: core.FromOperator | core.FromPerson | core.FromSuspended, Person: core.OwnKeeperOfNames[*fsmpb.WebhookName],
		Target:  core.Named((*fsmpb.WebhookName).GetName),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkWebhookName, webhookRemove),
	},
	"webhook_test": {
		Title: "Webhook tested", Since: 6, From: core.FromOperator | core.FromPerson | core.FromSuspended, Person: core.OwnKeeperOfNames[*fsmpb.WebhookName],
		Target:  core.Named((*fsmpb.WebhookName).GetName),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkWebhookName, webhookTest),
	},
	"webhook_progress": {
		Title: "Webhooks delivered", Since: 6, From: core.FromCluster, Relay: core.OwnNode((*fsmpb.WebhookProgress).GetNode),
		Target:  core.Named((*fsmpb.WebhookProgress).GetNode),
		Handler: core.Handle(checkWebhookProgress, webhookProgress),
	},
	"mail_step": {
		Title: "Mail sent or queued", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.NoTarget(),
		Handler: core.Handle(checkMailStep, mailStep),
	},
	"mail_confirm": {
		Title: "E-mail address confirmed", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.MailConfirm).GetId),
		Handler: core.Handle(checkMailConfirm, mailConfirm),
	},
	"mail_decide": {
		Title: "Mail retried or dropped", Since: 6, From: core.FromOperator | core.ForSupport,
		Target:  core.Named((*fsmpb.MailDecide).GetRecipient),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkMailDecide, mailDecide),
	},
	"mail_set": {
		Title: "Mail settings changed", Since: 6, From: core.FromOperator | core.ForAnyStaff | core.FromPerson, Person: core.MaySetOwnMail,
		Target:  core.Named((*fsmpb.MailSet).GetRecipient),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkMailSet, mailSet),
	},
}
