package calls

import (
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

const (
	// viewer is for calls that only read, and for calls that send a command, because a command is
	// authorised where it is applied.
	viewer = registry.ViewerRole
	// support is for calls that hand out personal data.
	support = registry.SupportRole
	// keeper is for calls that change the cluster itself, its keys or its clock, or take all of its data away.
	keeper = registry.KeeperRole
)

// rows has a row for each method of the Admin service.
var rows = map[string]Row{
	// Commands, and calls that every program needs.
	clusterpb.Admin_InParts_FullMethodName:      {staff: viewer, registrar: registry.RegistrarRoles(), WrapsCall: true},
	clusterpb.Admin_WaitSettled_FullMethodName:  {staff: viewer},
	clusterpb.Admin_ClockConfirm_FullMethodName: {staff: keeper},
	clusterpb.Admin_Execute_FullMethodName: {
		staff: viewer, scoped: true, auction: true, registrar: registry.RegistrarRoles(),
		within: bothByHandler("the command is judged where it is applied"),
	},
	clusterpb.Admin_DryRun_FullMethodName: {
		staff: viewer, scoped: true, registrar: registry.RegistrarRoles(), InParts: true,
		within: bothByHandler("each command is tried with the caller's rights"),
	},
	clusterpb.Admin_HouseOrder_FullMethodName: {
		staff: viewer, scoped: true,
		within: within{tlds: byHandler("the order is judged by the EPP server and where it is applied")},
	},
	clusterpb.Admin_StateHash_FullMethodName: {
		staff: viewer, scoped: true, zone: true, auction: true, registrar: registry.RegistrarRoles(), IsProbe: true,
		within: bothByHandler("a hash shows no data"),
	},
	clusterpb.Admin_ClockGet_FullMethodName: {
		staff: viewer, scoped: true,
		within: within{tlds: byHandler("the time is the same for all TLDs")},
	},
	clusterpb.Admin_Features_FullMethodName: { // the command line asks before it sends a command of a new level
		staff: viewer, scoped: true,
		within: within{tlds: byHandler("the feature level is the same for all TLDs")},
	},

	// The cluster and its nodes.
	clusterpb.Admin_Members_FullMethodName:        {staff: viewer},
	clusterpb.Admin_CreateToken_FullMethodName:    {staff: keeper},
	clusterpb.Admin_TransferLeader_FullMethodName: {staff: keeper},
	clusterpb.Admin_DryRunCall_FullMethodName:     {staff: keeper},
	clusterpb.Admin_FindPeers_FullMethodName:      {staff: keeper},
	clusterpb.Admin_Backup_FullMethodName:         {staff: keeper},
	clusterpb.Admin_RecordDrill_FullMethodName:    {staff: keeper},
	clusterpb.Admin_Check_FullMethodName:          {staff: keeper},
	clusterpb.Admin_HeldPeriods_FullMethodName:    {staff: viewer, InParts: true},
	clusterpb.Admin_LostTime_FullMethodName:       {staff: viewer, InParts: true},
	clusterpb.Admin_Overview_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.OverviewRequest).GetTld)},
	},
	clusterpb.Admin_Remove_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveNodes, title: "Remove the node", subject: aboutNode((*clusterpb.RemoveRequest).GetNodeId)},
	},
	clusterpb.Admin_SetRole_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveNodes, title: "Change the role of node", subject: aboutNode((*clusterpb.SetRoleRequest).GetNodeId)},
	},
	clusterpb.Admin_RaiseLevel_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveNodes, title: "Raise the feature level", subject: aboutCluster},
	},
	clusterpb.Admin_RotateGossip_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveNodes, title: "Replace the gossip key", subject: aboutCluster},
	},

	// Certificates.
	clusterpb.Admin_Trust_FullMethodName:              {staff: viewer},
	clusterpb.Admin_ListRevoked_FullMethodName:        {staff: viewer, InParts: true},
	clusterpb.Admin_RequestCertificate_FullMethodName: {staff: keeper},
	clusterpb.Admin_RenewCertificate_FullMethodName:   {staff: keeper},
	clusterpb.Admin_InstallCertificate_FullMethodName: {staff: keeper},
	clusterpb.Admin_PutTrust_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveNodes, title: "Change the trusted CAs", subject: aboutCluster},
	},
	clusterpb.Admin_RevokeOperator_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveNodes, title: "Revoke certificates of", subject: aboutOperator((*clusterpb.RevokeOperatorRequest).GetName)},
	},

	// People, and what they did or propose.
	clusterpb.Admin_ListPeople_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_Audit_FullMethodName:      {staff: viewer, InParts: true},
	clusterpb.Admin_Secrets_FullMethodName:    {staff: viewer, InParts: true},
	clusterpb.Admin_APITokens_FullMethodName: {
		staff: viewer, scoped: true, registrar: registry.RegistrarRoles(), InParts: true,
		within: bothByHandler("package visible shows the tokens that the caller may see"),
	},
	clusterpb.Admin_ConsoleTicket_FullMethodName: {
		staff: viewer, scoped: true, registrar: registry.RegistrarRoles(),
		within: bothByHandler("the ticket is the caller's own"),
	},
	clusterpb.Admin_ListProposals_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("package visible shows what lies in the caller's TLDs")},
	},
	clusterpb.Admin_DecideProposal_FullMethodName: {
		staff: viewer, scoped: true,
		within: within{tlds: byHandler("the command is judged where it is applied")},
	},

	// TLDs, their lists and launches.
	clusterpb.Admin_AllocationTokens_FullMethodName: {staff: viewer},
	clusterpb.Admin_TmchStatus_FullMethodName:       {staff: viewer, InParts: true},
	clusterpb.Admin_TmchEntries_FullMethodName:      {staff: viewer, InParts: true},
	clusterpb.Admin_ListTLDs_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("it lists the caller's TLDs")},
	},
	clusterpb.Admin_GetTLD_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.GetTLDRequest).GetName)},
	},
	clusterpb.Admin_ListLabels_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.ListLabelsRequest).GetTld)},
	},
	clusterpb.Admin_ListIDNTables_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("it lists the caller's TLDs")},
	},
	clusterpb.Admin_PreviewIDNTable_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_CountMisfits_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.CountMisfitsRequest).GetTld)},
	},
	clusterpb.Admin_Applications_FullMethodName: {
		staff: viewer, scoped: true,
		within: within{tlds: inOwnTLD((*clusterpb.ApplicationsRequest).GetTld)},
	},
	clusterpb.Admin_Auctions_FullMethodName: {
		staff: viewer, scoped: true, auction: true, InParts: true,
		within: within{tlds: byHandler("it lists the auctions of the caller's TLDs")},
	},

	// Zones and their keys.
	clusterpb.Admin_ZoneSecondaries_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_ZoneImport_FullMethodName:      {staff: keeper},
	clusterpb.Admin_ListFollowed_FullMethodName:    {staff: keeper, InParts: true},
	clusterpb.Admin_KeyImport_FullMethodName:       {staff: keeper},
	clusterpb.Admin_ZoneStatus_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.ZoneStatusRequest).GetTld)},
	},
	clusterpb.Admin_ZoneExport_FullMethodName: {
		staff: viewer, scoped: true,
		within: within{tlds: inOwnTLD((*clusterpb.ZoneExportRequest).GetTld)},
	},
	clusterpb.Admin_KeyList_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.KeyListRequest).GetTld)},
	},
	clusterpb.Admin_KeyGenerate_FullMethodName: {
		staff:  keeper,
		second: second{group: registry.ApproveKeys, title: "Create a standby key for", subject: aboutTLD((*clusterpb.KeyGenerateRequest).GetTld)},
	},
	clusterpb.Admin_KeyRoll_FullMethodName: {
		staff: keeper,
		second: second{
			group: registry.ApproveKeys, title: "Roll a key of", subject: aboutTLD((*clusterpb.KeyRollRequest).GetTld),
			unless: field((*clusterpb.KeyRollRequest).GetDryRun),
		},
	},

	// Domains, hosts and contacts.
	clusterpb.Admin_HostUsers_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_ServerWarnings_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("it says only that a name is registered, which is public")},
	},
	clusterpb.Admin_UnconfirmedContacts_FullMethodName: {
		staff: support, scoped: true, InParts: true,
		within: within{tlds: byHandler("it lists the contacts whose names all lie in the caller's TLDs")},
	},
	clusterpb.Admin_ReadObject_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: limitOf(requireOwnObject)},
	},
	clusterpb.Admin_History_FullMethodName: {
		staff: viewer, scoped: true, InParts: true, // one version of a TLD can exceed a message
		within: within{tlds: inOwnTLD((*clusterpb.HistoryRequest).GetName)},
	},
	clusterpb.Admin_ExplainName_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.ExplainNameRequest).GetName)},
	},
	clusterpb.Admin_ListObjects_FullMethodName: {
		staff: viewer, scoped: true, registrar: Technicians(),
		within: byParameters(func(r *clusterpb.ListObjectsRequest) *[]*clusterpb.ListParameter { return &r.Parameters }),
	},
	clusterpb.Admin_CountDomains_FullMethodName: {
		staff: viewer, scoped: true, registrar: Technicians(), InParts: true,
		within: byParameters(func(r *clusterpb.CountDomainsRequest) *[]*clusterpb.ListParameter { return &r.Parameters }),
	},
	clusterpb.Admin_Search_FullMethodName: {
		staff: viewer, scoped: true, registrar: Technicians(), InParts: true,
		within: bothByHandler("package search finds what the caller may see, and contacts only with the role for that"),
	},
	clusterpb.Admin_TestDelegation_FullMethodName: {
		staff: viewer, scoped: true, registrar: Technicians(), InParts: true,
		within: within{
			registrar: byHandler("another registrar's name is tested as if it were free"),
			tlds:      inOwnTLD((*clusterpb.TestDelegationRequest).GetName),
		},
	},
	clusterpb.Admin_ZoneHealth_FullMethodName: {
		staff: viewer, scoped: true, registrar: Technicians(), InParts: true,
		within: within{
			registrar: ownRegistrar(func(r *clusterpb.ZoneHealthRequest) *string { return &r.RegistrarId }),
			tlds:      inOwnTLD((*clusterpb.ZoneHealthRequest).GetTld),
		},
	},

	// Changes to many names.
	clusterpb.Admin_Surges_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_PlanPreview_FullMethodName: {
		staff: support, scoped: true, InParts: true,
		within: within{tlds: byHandler("each change is tried with the caller's rights")},
	},
	clusterpb.Admin_Plans_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("it shows only the plans within the caller's TLDs")},
	},

	// Cases, personal data and requests from the public.
	clusterpb.Admin_AbuseReports_FullMethodName:      {staff: viewer, InParts: true},
	clusterpb.Admin_DisclosureGrants_FullMethodName:  {staff: viewer, InParts: true},
	clusterpb.Admin_Disclosures_FullMethodName:       {staff: viewer, InParts: true},
	clusterpb.Admin_DataRequests_FullMethodName:      {staff: viewer, InParts: true},
	clusterpb.Admin_ExportContact_FullMethodName:     {staff: support, InParts: true},
	clusterpb.Admin_ErasurePlan_FullMethodName:       {staff: viewer, InParts: true},
	clusterpb.Admin_Erasures_FullMethodName:          {staff: viewer, InParts: true},
	clusterpb.Admin_Retention_FullMethodName:         {staff: viewer, isSlow: true},
	clusterpb.Admin_PortalRequests_FullMethodName:    {staff: viewer, InParts: true},
	clusterpb.Admin_PortalRequestShow_FullMethodName: {staff: support},
	clusterpb.Admin_ListCases_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("package visible shows what lies in the caller's TLDs")},
	},
	clusterpb.Admin_CaseNames_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: byHandler("package visible shows what lies in the caller's TLDs")},
	},

	// Registrars and their money.
	clusterpb.Admin_GetRegistrar_FullMethodName:    {staff: viewer, InParts: true},
	clusterpb.Admin_ListRegistrars_FullMethodName:  {staff: viewer, InParts: true},
	clusterpb.Admin_MaintenanceList_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_MaintenanceShow_FullMethodName: {staff: viewer, InParts: true},
	clusterpb.Admin_Ledger_FullMethodName: {
		staff: viewer, registrar: Accountants(),
		within: within{registrar: namesOwnRegistrar((*clusterpb.LedgerRequest).GetRegistrarId)},
	},
	clusterpb.Admin_Billing_FullMethodName: {
		staff: viewer, registrar: Accountants(),
		within: within{registrar: ownRegistrar(func(r *clusterpb.BillingRequest) *string { return &r.RegistrarId })},
	},

	// Reports and deposits.
	clusterpb.Admin_ReportSend_FullMethodName:  {staff: keeper},
	clusterpb.Admin_EscrowWrite_FullMethodName: {staff: keeper},
	// An export with personal data also needs the role keeper.
	clusterpb.Admin_ExportTables_FullMethodName: {staff: viewer},
	clusterpb.Admin_EscrowStatus_FullMethodName: {
		staff: viewer, scoped: true, InParts: true,
		within: within{tlds: inOwnTLD((*clusterpb.EscrowStatusRequest).GetTld)},
	},
	clusterpb.Admin_ReportShow_FullMethodName: {
		staff: viewer, scoped: true, registrar: Accountants(),
		// Only a statement may name a registrar, and it may name no TLD.
		within: within{registrar: namesOwnRegistrar((*clusterpb.ReportRequest).GetRegistrarId), tlds: inOwnTLD((*clusterpb.ReportRequest).GetTld)},
	},

	// Events, webhooks and mail.
	clusterpb.Admin_OutboxStatus_FullMethodName: {staff: viewer},
	clusterpb.Admin_MailNotices_FullMethodName:  {staff: viewer, InParts: true},
	clusterpb.Admin_MailTest_FullMethodName:     {staff: keeper},
	clusterpb.Admin_Events_FullMethodName: {
		staff: viewer, scoped: true, zone: true, auction: true, registrar: registry.RegistrarRoles(), InParts: true,
		within: bothByHandler("events are filtered by their audience"),
	},
	clusterpb.Admin_Webhooks_FullMethodName: {
		// Staff need the role keeper because the address of a webhook may hold a secret.
		staff: keeper, registrar: Technicians(), InParts: true,
		within: within{registrar: ownRegistrar(func(r *clusterpb.WebhooksRequest) *string { return &r.RegistrarId })},
	},
	clusterpb.Admin_SetWebhook_FullMethodName: {
		staff: viewer, registrar: Technicians(), // The command that this call sends needs a further role.
		within: within{registrar: ownRegistrar(func(r *clusterpb.SetWebhookRequest) *string { return &r.RegistrarId })},
	},
	clusterpb.Admin_MailSettings_FullMethodName: {
		staff: viewer, scoped: true, registrar: registry.RegistrarRoles(),
		within: within{registrar: byHandler("it refuses any recipient but the caller's registrar"), tlds: limitOf(requireOwnMail)},
	},
}
