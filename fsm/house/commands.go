package house

import (
	"cmp"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// commands are the commands of the site for registrants and of direct sales.
var commands = map[protoreflect.Name]core.Row{
	"portal_link": {
		Title: "Login link asked for", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalLink).GetContact),
		Handler: core.Handle(checkPortalLink, portalLink),
	},
	"portal_login": {
		Title: "Registrant logged in", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalLogin).GetContact),
		Handler: core.Handle(checkPortalLogin, portalLogin),
	},
	"portal_logout": {
		Title: "Registrant logged out", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.NoTarget(),
		Handler: core.Handle(checkPortalLogout, portalLogout),
	},
	"portal_verify": {
		Title: "E-mail address confirmed", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalVerify).GetContact),
		Handler: core.Handle(checkPortalVerify, portalVerify),
	},
	"portal_request": {
		Title: "Request made on the site", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalRequest).GetId),
		Handler: core.Handle(checkPortalRequest, portalRequest),
	},
	"portal_confirm": {
		Title: "Confirmed by mail", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalConfirm).GetId),
		Handler: core.Handle(checkPortalConfirm, portalConfirm),
	},
	"portal_renew": {
		Title: "Payment request asked for on the site", Since: 7, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.NoTarget(),
		Handler: core.Handle(checkPortalRenew, portalRenew),
	},
	"portal_cancel": {
		Title: "Order cancelled on the site", Since: registry.LevelOneOrder, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalCancel).GetPaymentRequest),
		Handler: core.Handle(checkPortalCancel, portalCancel),
	},
	"portal_withdraw": {
		Title: "Request withdrawn", Since: 6, From: core.FromCluster, Relay: core.AnyNode(),
		Target:  core.Named((*fsmpb.PortalWithdraw).GetId),
		Handler: core.Handle(checkPortalWithdraw, portalWithdraw),
	},
	"applications_dismiss": {
		Title: "Applications dismissed", Since: 7, From: core.FromOperator | core.ForSupport,
		Target:  core.Named(core.DismissedText[*fsmpb.ApplicationsDismiss]),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkApplicationsDismiss, applicationsDismiss),
	},
	"portal_decide": {
		Title: "Request from the site decided", Since: 6, From: core.FromOperator | core.ForSupport,
		Target:  core.Named((*fsmpb.PortalDecide).GetId),
		Second:  core.Never("like any registration, it comes under manual review"),
		Handler: core.Handle(checkPortalDecide, portalDecide),
	},
	"billing_waive": {
		Title: "Shortfall waived", Since: 9, From: core.FromOperator | core.ForFinance,
		Target:  core.Named((*fsmpb.BillingWaive).GetPaymentRequest),
		Second:  core.SecondPerson{Request: "Waive the shortfall of", Groups: groupsOfWaiver, Version: versionOfWaiver},
		Handler: core.Handle(checkBillingWaive, billingWaive),
	},
	"billing_release": {
		Title: "Names released ahead of the books", Since: 9, From: core.FromOperator | core.ForFinance,
		Target: core.NoTarget(),
		Second: core.SecondPerson{
			Request: "Release names ahead of the books", Groups: core.Always(registry.ApproveMoney), Version: versionOfRelease,
		},
		Handler: core.Handle(checkBillingRelease, billingRelease),
	},
	"billing_request": {
		Title: "Payment request made", Since: 7, From: core.FromOperator | core.ForSupport,
		Target:  core.Named(func(c *fsmpb.BillingRequest) string { return cmp.Or(c.GetNames()...) }),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkBillingRequest, billingRequest),
	},
	"billing_cancel": {
		Title: "Order cancelled", Since: registry.LevelOneOrder, From: core.FromOperator | core.ForSupport,
		Target:  core.Named((*fsmpb.BillingCancel).GetPaymentRequest),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkBillingCancel, billingCancel),
	},
	"customer_join": {
		Title: "Customers joined", Since: 8, From: core.FromOperator | core.ForFinance,
		Target: core.Named(targetOfJoin),
		Second: core.SecondPerson{
			Request: "Give another customer all that belongs to",
			Groups:  core.Always(registry.ApproveMoney),
			Version: versionOfJoin,
		},
		Handler: core.Handle(checkCustomerJoin, customerJoin),
	},
}
