package house

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Holders are asked once a year to check their details. At the start of each month, ticks go through the house
// registrar's names, and remind the holders whose contact was made in the same month of an earlier year.

// detailsStep bounds the names that one tick looks at.
const detailsStep = 200

const reminderMonthLayout = "2006-01"

func remindsOfDetails(tld *registry.TLD) bool { return tld.Policy.PortalYearlyReminder }

// reminderScan returns the month whose reminders come next, and the place of the last name seen.
func reminderScan(tx *store.ReadTx) (month time.Time, place string, found bool) {
	cursor, _ := tx.Task(store.TaskDetailsReminders, "")
	text, place, _ := strings.Cut(cursor, " ")
	month, err := time.Parse(reminderMonthLayout, text)
	return month, place, err == nil
}

func putReminderScan(ctx *core.Context, month time.Time, place string) {
	ctx.Tx().PutTask(store.TaskDetailsReminders, "", month.Format(reminderMonthLayout)+" "+place)
}

// monthAfter returns the start of the month that follows t, in UTC.
func monthAfter(t time.Time) time.Time {
	year, month, _ := t.UTC().Date()
	return time.Date(year, month+1, 1, 0, 0, 0, 0, time.UTC)
}

// beginDetailsReminders schedules the first reminders for next month, when the first TLD switches them on.
func beginDetailsReminders(ctx *core.Context, tld *registry.TLD) {
	_, _, hasBegun := reminderScan(ctx.Read())
	if !hasBegun && tld != nil && remindsOfDetails(tld) {
		putReminderScan(ctx, monthAfter(ctx.Now()), "")
	}
}

func areDetailsRemindersDue(tx *store.ReadTx) bool {
	month, _, found := reminderScan(tx)
	return found && !month.After(tx.Now())
}

// continueDetailsReminders reminds the holders of the next batch of names. It ends the task if no TLD wants reminders.
func continueDetailsReminders(ctx *core.Context) {
	if !areDetailsRemindersDue(ctx.Read()) {
		return
	}
	if !slices.ContainsFunc(ctx.Tx().TLDs(), remindsOfDetails) {
		ctx.Tx().EndTask(store.TaskDetailsReminders, "")
		return
	}
	month, place, _ := reminderScan(ctx.Read())
	var names []registry.DomainName
	most := ctx.Bound(detailsStep)
	if house, found := ctx.Tx().HouseRegistrar(); found {
		ctx.Tx().EachNameOf(house.ID, place, func(at string, name registry.DomainName) bool {
			names = append(names, name)
			place = at
			return len(names) < most
		})
	}
	for _, name := range names {
		remindOfDetails(ctx, name, month)
	}
	if len(names) < most {
		month = monthAfter(month)
		place = ""
	}
	putReminderScan(ctx, month, place)
}

// remindOfDetails reminds the holder of a name if this is their month. A holder with many names gets one notice.
func remindOfDetails(ctx *core.Context, name registry.DomainName, month time.Time) {
	d, found := ctx.Tx().Domain(name)
	if !found || d.Phase != registry.PhaseNone {
		return
	}
	tld, hasTLD := ctx.Tx().TLD(d.TLD)
	holder, hasHolder := ctx.Tx().Contact(d.Registrant)
	if !hasTLD || !remindsOfDetails(tld) || !hasHolder || !core.ActsFor(holder, d.Sponsor) {
		return
	}
	isAnniversary := holder.CreatedAt.UTC().Month() == month.Month() && holder.CreatedAt.Before(month)
	if !isAnniversary {
		return
	}
	n := &registry.Notice{
		Recipient: registry.ContactRecipient(holder.ID),
		Kind:      registry.NoticeDetails,
		Key:       month.Format(reminderMonthLayout),
		Subject:   string(name),
	}
	if _, isQueued := ctx.Tx().Notice(n.Recipient, n.Kind, n.Key); !isQueued {
		ctx.QueueNotice(n, ctx.Tx().LeaderNow())
	}
}
