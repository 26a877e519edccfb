package privacy

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Subject is what this package adds to the state machine.
func Subject(site SiteRequests) core.Subject {
	return core.Subject{
		Commands: commands(site),
		Jobs: []core.Job{
			{
				Name: "erasures", Title: "erasing personal data",
				After: "former_use_index", Since: registry.LevelErasure, Tasks: core.Tasks(store.TaskErase), Run: core.Step(continueErasures),
			},
			{
				Name: "kept_texts", Title: "erasing the personal data that a closed case had kept",
				After: "former_use_index", Since: registry.LevelKeptTexts, Tasks: core.Tasks(store.TaskKeptTexts),
				Run: core.Step(continueKeptTexts),
			},
			{
				Name: "plan_reasons", Title: "erasing the reason of a plan from the changes that it has made",
				After: "former_use_index", Since: registry.LevelReasonsOfPlans, Tasks: core.Tasks(store.TaskPlanReason),
				Run: core.Step(continuePlanReason),
			},
			{
				Name: "retention", Title: "looking for data whose retention period is over",
				After: "ledger_text_index", Since: registry.LevelErasure, Tasks: core.Tasks(store.TaskRetention), Pending: (*store.ReadTx).IsRetentionDue,
				Run: core.Step(continueRetention),
			},
		},
	}
}

// SiteRequests is the part of an erasure that concerns what people have asked for on the site for
// registrants. The methods that take a function call it for each request that has to go.
type SiteRequests interface {
	// EraseOfContact finds the requests of a contact that was always the same person's.
	EraseOfContact(ctx *core.Context, contact registry.ROID, erase func(*registry.PortalRequest))
	// EraseOfVersions finds the requests of one person, for a contact that has stood for several
	// people.
	EraseOfVersions(ctx *core.Context, e *registry.Erasure, erase func(*registry.PortalRequest))
	// EraseOriginsOf finds the recorded requests that have led to the erased versions of a contact,
	// if only backups still have them.
	EraseOriginsOf(ctx *core.Context, e *registry.Erasure, erase func(*registry.PortalRequest))
	// EraseOrigin finds such a request by the id of a contact that is erased entirely.
	EraseOrigin(ctx *core.Context, planned *PlannedErasure, erase func(*registry.PortalRequest))
}
