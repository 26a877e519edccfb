package privacy

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// These constants measure the work of the daily walk for retention, in rows read.
const (
	// tickRetentionBudget is about a millisecond, so that few commands of registrars wait for a tick.
	tickRetentionBudget = 600
	// costUnusedLook is for finding out whether anything uses a contact, and costUnusedChange for a
	// notice or a deletion.
	costUnusedLook, costUnusedChange = 4, 16
)

// ChangedRetention returns the periods as the command leaves them.
func ChangedRetention(periods registry.Retention, c *fsmpb.RetentionSet) (registry.Retention, error) {
	for _, change := range []struct {
		field, text string
		period      *registry.RetentionPeriod
	}{
		{"unused_contacts", c.GetUnusedContacts(), &periods.UnusedContacts},
		{"history", c.GetHistory(), &periods.History},
		{"disclosure_log", c.GetDisclosureLog(), &periods.DisclosureLog},
		{"messages", c.GetMessages(), &periods.Messages},
	} {
		if change.text == "" {
			continue
		}
		var err error
		if *change.period, err = registry.ParseRetentionPeriod(change.field, change.text); err != nil {
			return periods, err
		}
	}
	return periods, nil
}

// RetentionToProto returns the command that sets all of the periods.
func RetentionToProto(r registry.Retention) *fsmpb.RetentionSet {
	return &fsmpb.RetentionSet{
		UnusedContacts: r.UnusedContacts.String(), History: r.History.String(), DisclosureLog: r.DisclosureLog.String(), Messages: r.Messages.String(),
	}
}

// versionOfRetention returns all retention periods as one text, for proposals and the audit log.
// The text is stored in the state.
func versionOfRetention(tx *store.ReadTx) string {
	r := tx.Retention()
	return "unused-contacts=" + r.UnusedContacts.String() + ",history=" + r.History.String() +
		",disclosure-log=" + r.DisclosureLog.String() + ",messages=" + r.Messages.String()
}

// retentionSet changes how long personal data is kept.
func retentionSet(ctx *core.Context, c *fsmpb.RetentionSet) (*fsmpb.Result, error) {
	periods, err := ChangedRetention(ctx.Tx().Retention(), c)
	if err != nil {
		return nil, err
	}
	ctx.Tx().PutRetention(&periods)
	ctx.Tx().RecordClusterChange(versionOfRetention(ctx.Read()))
	return core.OK(), nil
}

func checkRetentionSet(k *core.Checker, c *fsmpb.RetentionSet) {
	k.Require(c.GetUnusedContacts()+c.GetHistory()+c.GetDisclosureLog()+c.GetMessages() != "", "retention", "", "name a period to set")
}

// continueRetention does a step of the daily walk.
func continueRetention(ctx *core.Context) {
	period := ctx.Tx().Retention().UnusedContacts
	ctx.Tx().ContinueRetention(tickRetentionBudget, func(c *registry.Contact) int { return retireContact(ctx, c, period) })
}

// UnusedUntil returns when the retention period of a contact ends. It reports false if the contact
// is in use or protected, or if the period ends after the horizon.
func UnusedUntil(tx *store.ReadTx, c *registry.Contact, period registry.RetentionPeriod, horizon time.Time) (end time.Time, isDue bool) {
	since := core.Later(c.CreatedAt, core.Later(c.UpdatedAt, c.TransferredAt))
	if !period.IsOver(since, horizon) || c.Statuses.Has(registry.StatusClientDeleteProhibited) || obstacleToDeletion(tx, c) != "" {
		return end, false
	}
	if end = period.End(core.Later(since, tx.LastUse(c.ID))); end.After(horizon) {
		return end, false
	}
	_, isHeld := tx.NameInOpenCase(c.ROID)
	return end, !isHeld
}

// retireContact announces the deletion of an unused contact, or deletes it once the announced time
// has come. It returns the cost of its work, in the unit of tickRetentionBudget.
func retireContact(ctx *core.Context, c *registry.Contact, period registry.RetentionPeriod) (cost int) {
	horizon := ctx.Now().Add(period.Notice())
	end, isDue := UnusedUntil(ctx.Read(), c, period, horizon)
	if !isDue || ctx.Tx().IsTimeStopped("") || ctx.HasVersion(c.ROID) || core.ContactsMirroringTLD(ctx.Read(), c) != "" {
		return costUnusedLook
	}
	switch announced, found := ctx.Tx().UnusedNotice(c.ID); {
	case !found || announced.Before(end): // it was used or changed after that notice
		ctx.Tx().PutUnusedNotice(c.ID, horizon)
		ctx.Notify(registry.PollMessage{
			Registrar: c.Sponsor, Kind: registry.PollUnusedContact, Object: registry.KindContact, Key: string(c.ID), ROID: c.ROID, ActAt: horizon,
		})
	case !afterFreezes(ctx, announced, period.Notice()).After(ctx.Now()):
		deleteContactFor(ctx, c, registry.CauseUnused)
		ctx.Tx().CountRetiredContact()
	default:
		return 3 * costUnusedLook
	}
	return 3*costUnusedLook + costUnusedChange
}

// afterFreezes returns the end of a notice period, extended by the time in which the registrar
// could not act on the notice. end is the original end, and notice is the length of the period.
func afterFreezes(ctx *core.Context, end time.Time, notice time.Duration) time.Time {
	begin := end.Add(-notice)
	if !ctx.Has(registry.LevelRestoreHolds) {
		return afterFreezesAtLevel6(ctx, begin, end)
	}
	return store.Postpone(end, ctx.FrozenTimes("", begin)) // a freeze and a hold can overlap
}
