package core

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// tickJobs lists the core's jobs in the order in which a tick runs them. The jobs of subjects run
// between them. The order is part of the state machine: a new job may go anywhere if its Since is
// the unreleased level, but released jobs never change places.
var tickJobs = []Job{
	{
		// The end of the hold ends the tick, because the audit log records it only for a command that changes no object.
		Name: "period_hold", Title: "ending the hold on periods that followed a restore",
		Since: EveryLevel, Pending: isPeriodHoldOver, InEveryPart: true, Run: Exclusive((*Context).endPeriodHoldIfOver),
	},
	{
		Name: "thaw", Title: "resuming the periods that stood still during a freeze",
		Since: EveryLevel, Tasks: Tasks(store.TaskThaw), Run: Step((*Context).continueThaw),
	},
	{
		// Expiry notices are interleaved with everything else that is due, in the order of time.
		Name: "due", Title: "handling what has fallen due, such as expiries, renewals and transfers",
		Since: EveryLevel, Tasks: Tasks(store.TaskExpiryNotices), Pending: isAnythingDue, InEveryPart: true, Run: (*Tick).runDue,
	},
	{
		Name: "registrar_waits", Title: "giving time to the names that have waited for their registrar",
		Since: registry.LevelWaitsUnchanged, Tasks: Tasks(store.TaskWakeWaits), Run: Step((*Context).continueWaking),
	},
	{
		Name: "zone_moves", Title: "counting the names that have left zones, or publishing removals after a pause",
		Since: registry.LevelWithheldRemovals, Pending: hasZoneMovesToEnd, Run: Batch((*Context).endZoneMoves),
	},
	{
		Name: "republish", Title: "publishing a whole zone again after its TTLs or signing changed",
		Since: EveryLevel, Tasks: Tasks(store.TaskRepublish), Run: Step((*Context).republish),
	},
	{
		Name: "parking", Title: "publishing the names without name servers again after parking changed",
		Since: EveryLevel, Tasks: Tasks(store.TaskParking), Run: Step((*Context).continueParking),
	},
	{
		Name: "host_return", Title: "giving renamed hosts their former names back",
		Since: EveryLevel, onlyIf: isAllDueDone, Tasks: Tasks(store.TaskHostReturn), Run: Step((*Context).carryOnReturn),
	},
	{
		// This waits for all due items, because the settlement of a month is one and needs the
		// counts.
		Name: "add_grace_months", Routine: "nothing reads the counts of refunds of old months",
		Since: EveryLevel, onlyIf: isAllDueDone, Tasks: Tasks(store.TaskAddGraceMonths),
		Run: func(t *Tick) { t.tx.PurgeAddGraceMonths(t.now, tickAddGraceLimit) },
	},
	{
		// TaskOwned is for the stage of a move that fills an index that only moves use.
		Name: "registrar_move", Title: "moving the names and other objects of one registrar to another",
		Since: registry.LevelTickTasks, onlyIf: wasNothingDue, Tasks: Tasks(store.TaskOwned), Pending: isAnyRegistrarMoving,
		Run: Step((*Context).continueMoves),
	},
	{
		// A purge that is under way has hosts under two names, so it has to finish first.
		Name: "tld_removal", Title: "deleting the names and hosts of a TLD that is being removed",
		Since: registry.LevelRemovalWithNames, onlyIf: wasNothingDue, Tasks: Tasks(store.TaskRemoveTLD), Run: Batch((*Context).continueRemoval),
	},
	{
		Name: "removed_tld", Title: "deleting the zone and the premium and reserved labels of a removed TLD",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskForgetLists), Run: Step((*Context).forgetLists),
	},
	{
		Name: "followed_objects", Title: "forgetting which objects came from the registry that a TLD followed",
		Since: registry.LevelFollowing, Tasks: Tasks(store.TaskMirrored), Run: Step((*Context).forgetMirrored),
	},
	{
		Name: "cases", Title: "applying a case to its names, or lifting it",
		Since: registry.LevelTickTasks, onlyIf: wasNothingDue, Tasks: Tasks(store.TaskCase), Run: Step((*Context).continueCases),
	},
	{
		Name: "relock", Title: "bringing back registry locks that were lifted for a while",
		Since: registry.LevelTickTasks, onlyIf: wasNothingDue, Tasks: Tasks(store.TaskRelock), Pending: isRelockDue,
		Run: Step((*Context).relock),
	},
	{
		Name: "variant_keys", Title: "working out the variants of names after a change of IDN tables",
		Since: registry.LevelIDNTables, Tasks: Tasks(store.TaskVariantKeys), Run: Step((*Context).continueRekeying),
	},
	{
		Name: "contact_copies", Title: "giving the names of a TLD contacts of their own registrar",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskContactsCopy), Run: Step((*Context).continueContactCopies),
	},
	{
		Name: "transferred_contacts", Title: "replacing a transferred contact in the names that stay with its former registrar",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskContactLeft), Run: Step((*Context).continueLeftContacts),
	},
	{
		Name: "contact_secrets", Title: "ending the transfer codes of the names whose registrant has changed",
		Since: registry.LevelSecretsFollowHolder, Tasks: Tasks(store.TaskSecretsOfContact), Run: Step((*Context).continueSecretsOfContact),
	},
	{
		Name: "former_roles", Title: "replacing the contacts that the former holder of names had chosen",
		Since: registry.LevelWholeHandover, Tasks: Tasks(store.TaskFormerRoles), Run: Step((*Context).continueFormerRoles),
	},
	{
		Name: "person_codes", Title: "ending the transfer codes of somebody who has lost access",
		Since: registry.LevelCodeMakers, Tasks: Tasks(store.TaskCodesOfPerson), Run: Step((*Context).continueCodesOfPerson),
	},
	{
		Name: "host_adoption", Title: "looking for hosts that now lie in one of the registry's TLDs",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskHostsAdopt), Run: Step((*Context).continueAdoption),
	},
	{
		Name: "host_sponsors", Title: "giving the hosts below a name to its new registrar",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskHostsFollow), Run: Step((*Context).continueHostSponsors),
	},
	{
		Name: "host_addresses", Title: "publishing the addresses of all hosts again after an upgrade",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskHostsPublish), Run: Step((*Context).republishHosts),
	},
	{
		Name: "sponsor_index", Title: "indexing names by their registrar after an upgrade",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskSponsored), Run: storeStep((*store.Tx).BackfillSponsored),
	},
	{
		Name: "contact_name_index", Title: "indexing contacts for searches after an upgrade",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskContactNames), Run: storeStep((*store.Tx).BackfillContactNames),
	},
	{
		Name: "audit_index", Title: "indexing older changes for the audit log after an upgrade",
		Since: registry.LevelTickTasks, Tasks: Tasks(store.TaskAudit), Run: storeStep((*store.Tx).BackfillAudit),
	},
	{
		Name: "locked_names", Title: "indexing locked names and pausing their periods after an upgrade",
		Since: EveryLevel, Tasks: Tasks(store.TaskLockedNames), Run: Step((*Context).backfillLockedNames),
	},
	{
		Name: "extended_periods", Title: "writing the periods that a freeze has extended into the names",
		Since: EveryLevel, Tasks: Tasks(store.TaskStoppedTime), Run: Step((*Context).continueStoppedTime),
	},
	{
		Name: "repair", Title: "repairing what earlier releases left behind",
		Since: EveryLevel, Tasks: Tasks(store.TaskRepair), Run: Step((*Context).continueRepair),
	},
	{
		Name: "former_use_index", Title: "indexing where contacts were used after an upgrade; erasures wait for this",
		Since: registry.LevelErasure, Tasks: Tasks(store.TaskFormerUses), Run: storeStep((*store.Tx).BackfillFormerUses),
	},
	{
		Name: "ledger_text_index", Title: "indexing the reasons in the ledger for erasures after an upgrade",
		Since: registry.LevelAllTexts, Tasks: Tasks(store.TaskLedgerTexts), Run: storeStep((*store.Tx).BackfillLedgerTexts),
	},
	{
		Name: "registrant_counts", Title: "counting the names of each registrant for a TLD's new limit",
		Since: registry.LevelGate, Tasks: Tasks(store.TaskRegistrantCounts), Run: Step((*Context).continueRegistrantCounts),
	},
	{
		Name: "registrar_index", Title: "indexing hosts and requested transfers by registrar after an upgrade",
		Since: EveryLevel, Tasks: Tasks(store.TaskOfRegistrar), Run: storeStep((*store.Tx).BackfillOfRegistrar),
	},
	{
		Name: "archive", Title: "compressing the history",
		Since: registry.LevelArchive, Tasks: Tasks(store.TaskArchive), Pending: (*store.ReadTx).IsArchiving, changesNoAnswer: true,
		Run: storeStep((*store.Tx).ContinueArchive),
	},
	{
		Name: "ds_ttls", Routine: "a short TTL of DS records does no harm for a few seconds more",
		Since: EveryLevel, Run: Batch((*Context).forgetDSChanges),
	},
	{
		Name: "undone_proposals", Routine: "the hold is lifted already, and only its proposal is still listed",
		Since: registry.LevelProposalLife, Run: Step((*Context).endUndoneProposals),
	},
	{
		Name: "lapsed_proposals", Routine: "a decision looks at the proposal's time itself",
		Since: registry.LevelProposalLife, Run: Batch((*Context).lapseProposals),
	},
	{
		Name: "old_applications", Title: "removing launch applications that were decided long ago",
		Since: EveryLevel, Tasks: Tasks(store.TaskOldApplications), Pending: isWalkDue(store.TaskOldApplications),
		Run: Batch((*Context).forgetApplications),
	},
	{
		Name: "old_tokens", Title: "removing allocation tokens that can no longer be used",
		Since: EveryLevel, Tasks: Tasks(store.TaskOldTokens), Pending: isWalkDue(store.TaskOldTokens), Run: Batch((*Context).forgetTokens),
	},
	{
		Name: "old_releases", Title: "removing old records of released names",
		Since: registry.LevelDrops, Tasks: Tasks(store.TaskOldReleases), Pending: isWalkDue(store.TaskOldReleases),
		Run: Batch((*Context).forgetReleases),
	},
	{
		Name: "name_counts", Title: "counting the names of each TLD and registrar after an upgrade",
		Since: EveryLevel, Tasks: Tasks(store.TaskNameCounts),
		Run: Batch(func(r *Context) bool { return r.tx.BackfillNameCounts(tickNameLimit, r.repairPrices) }),
	},
	{
		Name: "verification", Title: "applying the verification of a contact to its names",
		Since: EveryLevel, Tasks: Tasks(store.TaskVerification), Run: Batch((*Context).continueChecks),
	},
	{
		Name: "deadline_index", Title: "indexing the deadlines for verification by registrant after an upgrade",
		Since: registry.LevelLargeHolders, Tasks: Tasks(store.TaskAwaitedChecks), Run: storeStep((*store.Tx).BackfillAwaitedChecks),
	},
	{
		Name: "contact_address_index", Title: "indexing contacts by e-mail address for the site for registrants after an upgrade",
		Since: registry.LevelPortal, Tasks: Tasks(store.TaskContactAddresses), Run: storeStep((*store.Tx).BackfillContactAddresses),
	},
	{
		Name: "address_keys", Title: "indexing e-mail addresses with internationalised domains after an upgrade",
		Since: registry.LevelMailboxKeys, Tasks: Tasks(store.TaskAddressKeys), Run: storeStep((*store.Tx).BackfillAddressKeys),
	},
	{
		Name: "contact_value_index", Title: "indexing contacts by their numbers after an upgrade",
		Since: registry.LevelConfirmedErasure, Tasks: Tasks(store.TaskContactValues), Run: storeStep((*store.Tx).BackfillContactValues),
	},
	{
		Name: "case_name_index", Title: "indexing cases by their names after an upgrade",
		Since: registry.LevelConfirmedErasure, Tasks: Tasks(store.TaskCasesOfNames), Run: storeStep((*store.Tx).BackfillCasesOfNames),
	},
	{
		Name: "old_results", Routine: "it only frees space",
		Since: EveryLevel, Run: Batch(func(r *Context) bool {
			return r.tx.PurgeResults(r.tx.LeaderNow().Add(-resultWindow), tickPurgeLimit) >= tickPurgeLimit
		}),
	},
	{
		Name: "old_join_tokens", Routine: "they expired a day ago",
		Since: EveryLevel, Run: func(t *Tick) { t.tx.PurgeJoinTokens(t.tx.LeaderNow().Add(-24*time.Hour), tickTokensLimit) },
	},
	{
		Name: "old_auth_failures", Routine: "it only frees space",
		Since: EveryLevel, Run: Batch(func(r *Context) bool {
			return r.tx.PurgeAuthFailures(r.tx.LeaderNow().Add(-policy.AuthFailureWindow), tickPurgeLimit) == tickPurgeLimit
		}),
	},
	{
		Name: "old_plans", Routine: "it only frees space",
		Since: registry.LevelPlans, Run: Batch((*Context).forgetOldPlan),
	},
	{
		// This job must stay the last. It calls Tx.Keep, after which HasVersion no longer sees what
		// the tick has written.
		Name: "plans", Title: "changing the names of a plan",
		Since: registry.LevelPlans, Pending: isAnyPlanRunning, InEveryPart: true, Run: Batch((*Context).continuePlans),
	},
}

func isPeriodHoldOver(tx *store.ReadTx) bool {
	hold, _ := tx.PeriodHold()
	return hold.EndsBy(tx.ClockGoal())
}

// isAnythingDue reports whether a tick has due items to handle. It is also true while a manual
// clock is advancing to a later time.
func isAnythingDue(tx *store.ReadTx) bool {
	goal := tx.ClockGoal()
	if look, found := tx.NoticeScan(); found && !look.Day.After(goal) {
		return true
	}
	return goal.After(tx.Now()) || len(tx.NextDue(goal)) > 0
}

func (t *Tick) runDue() {
	t.dueDone, t.isDueLeft, t.err = t.doDue(t.Share(tickDueLimit))
	t.more = t.more || t.isDueLeft
}

func isAnyRegistrarMoving(tx *store.ReadTx) bool {
	_, found := tx.FirstRegistrarMove()
	return found
}

func isRelockDue(tx *store.ReadTx) bool {
	_, _, isDue := tx.NextRelock(tx.ClockGoal())
	return isDue
}

func isWalkDue(kind store.TaskKind) func(*store.ReadTx) bool {
	return func(tx *store.ReadTx) bool { return tx.HasWalk(kind, tx.Now()) }
}
