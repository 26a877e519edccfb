package rehearsal

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"time"

	"cadastre/admin/calendar"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// fineStep is the step of the clock while so many names are due that the publication guard
	// could pause the zone. The guard counts the names that leave the zone per hour.
	fineStep = 5 * time.Minute
	// A day is listed in the calendar if at least one in waveShare of a TLD's names is affected.
	waveShare = 100
	// A purge needs attention if one in purgeShare of a TLD's names is purged by a tried change, or
	// within purgeDays. The second rule applies only to TLDs with at least minNamesForPurge names.
	purgeShare, purgeDays, minNamesForPurge = 10, 7, 100
)

// dueName is a name as it is before a step in which something is due for it.
type dueName struct {
	name                    registry.DomainName
	expiresAt               time.Time
	sponsor                 registry.RegistrarID
	isDelegated, willExpire bool
	// isUnverified is set if the deadline for the deletion of an unverified name has passed.
	isUnverified bool
}

func (r *run) beginNames() {
	if r.job.Names != nil {
		r.names = csv.NewWriter(r.job.Names)
		r.fail(r.names.Write([]string{"date", "event", "name", "registrar"}))
	}
	r.view(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			r.addZone(tld.Name)
		}
		counts := r.namesByTLD(tx)
		for _, z := range r.zones {
			z.figures.NamesAtStart = counts[z.name]
		}
	})
}

func (r *run) namesByTLD(tx *store.ReadTx) map[registry.DomainName]int64 {
	counts := map[registry.DomainName]int64{}
	if tx.HasNameCounts() {
		for _, registrar := range tx.Registrars() {
			for _, z := range r.zones {
				counts[z.name] += int64(tx.NamesOf(z.name, registrar.ID))
			}
		}
		// The counts above include open applications, so subtract them.
		tx.EachApplication(func(a *registry.Application) bool {
			if !a.Status.IsFinal() {
				counts[a.Domain.TLD]--
			}
			return r.goesOn()
		})
		return counts
	}
	tx.EachDomainFrom("", "", func(name registry.DomainName) bool {
		counts[name.Parent()]++
		return r.goesOn()
	})
	return counts
}

// countChange calls change, and adds to today's figures the names that it has added, purged or
// taken out of the zones.
func (r *run) countChange(change func()) {
	var names map[registry.DomainName]int64
	delegations := map[registry.DomainName]int64{}
	r.view(func(tx *store.ReadTx) {
		names = r.namesByTLD(tx)
		for _, z := range r.zones {
			delegations[z.name] = int64(tx.ZoneGuard(z.name).Delegations)
		}
	})
	change()
	r.view(func(tx *store.ReadTx) {
		after := r.namesByTLD(tx)
		today := len(r.report.Dates) - 1
		for _, z := range r.zones {
			z.figures.Names[today] += max(0, after[z.name]-names[z.name])
			z.figures.Purged[today] += max(0, names[z.name]-after[z.name])
			z.figures.LeftZone[today] += max(0, delegations[z.name]-int64(tx.ZoneGuard(z.name).Delegations))
		}
	})
}

// stopForGuard returns the end of a step that begins at start, and ends at end or earlier. The step
// is short enough for the publication guard to count as it would if every name were published at
// its own time.
func (r *run) stopForGuard(tx *store.ReadTx, start, end time.Time) time.Time {
	for _, stop := range []time.Time{end, earliest(end, start.Add(policy.PublicationWindow))} {
		room := map[registry.DomainName]uint64{}
		for _, tld := range tx.TLDs() {
			room[tld.Name] = policy.MaxRemoved(tld, tx.ZoneGuard(tld.Name).Delegations) / 2
		}
		fits := true
		tx.EachDueDomain(r.now, "", func(at time.Time, name registry.DomainName) bool {
			if at.After(stop.Add(policy.PublicationWindow)) { // the guard's next window begins at the stop
				return false
			}
			fits = room[name.Parent()] > 0
			room[name.Parent()]--
			return fits
		})
		if fits {
			return stop
		}
	}
	return earliest(end, start.Add(fineStep))
}

// readDue returns the names for which something is due between now and until.
func (r *run) readDue(until time.Time) (due []dueName) {
	from := r.now
	if until.Equal(r.report.From) {
		from = time.UnixMilli(0) // The copied state may have work that was already overdue.
	}
	r.view(func(tx *store.ReadTx) {
		tx.EachDueDomain(from, "", func(at time.Time, name registry.DomainName) bool {
			if at.After(until) {
				return false
			}
			if d, found := tx.Domain(name); found {
				due = append(due, dueName{
					name: name, expiresAt: d.ExpiresAt, sponsor: d.Sponsor, isDelegated: d.IsDelegated(),
					willExpire:   d.Phase == registry.PhaseNone && d.ExpiresAt.After(from) && !d.ExpiresAt.After(until) && d.ExpiryGraceEndsAt.IsZero(),
					isUnverified: d.Verification != nil && d.Verification.DeletionWaits,
				})
			}
			return r.goesOn()
		})
	})
	return due
}

// countNames counts what has become of the names in a step.
func (r *run) countNames(due []dueName) {
	r.view(func(tx *store.ReadTx) {
		for _, was := range due {
			z := r.zone(was.name.Parent())
			d, exists := tx.Domain(was.name)
			count := func(happens bool, event string, series []int64) {
				if !happens {
					return
				}
				series[len(series)-1]++
				z.examples[event] = cmp.Or(z.examples[event], was.name)
				if r.names != nil {
					r.fail(r.names.Write([]string{calendar.Date(r.now), event, string(was.name), string(was.sponsor)}))
				}
			}
			isRenewed := was.willExpire && exists && d.ExpiresAt.After(was.expiresAt)
			if was.willExpire && !isRenewed {
				z.examples["lapses"] = cmp.Or(z.examples["lapses"], was.name)
			}
			if !exists && was.isUnverified {
				z.unverifiedPurges[len(z.unverifiedPurges)-1]++
			}
			count(was.willExpire, "expires", z.figures.Expired)
			count(isRenewed, "renewed", z.figures.Renewed)
			count(was.isDelegated && (!exists || !d.IsDelegated()), "leaves-zone", z.figures.LeftZone)
			count(!exists, "purged", z.figures.Purged)
		}
	})
}

func (z *zoneWatch) beginDay() {
	f := z.figures
	f.Names = append(f.Names, f.NamesAtEnd())
	f.Expired = append(f.Expired, 0)
	f.Renewed = append(f.Renewed, 0)
	f.LeftZone = append(f.LeftZone, 0)
	f.Purged = append(f.Purged, 0)
	z.unverifiedPurges = append(z.unverifiedPurges, 0)
	clear(z.examples)
}

// endDayOfNames puts the day into the calendar if a noticeable part of the names is affected.
func (r *run) endDayOfNames(z *zoneWatch) {
	f := z.figures
	today := len(f.Names) - 1
	f.Names[today] -= f.Purged[today]
	renewal := "automatic renewal"
	r.view(func(tx *store.ReadTx) {
		if tld, found := tx.TLD(z.name); found && (!tld.Policy.AutoRenew || tld.Policy.DirectEnabled) {
			renewal = "renewal"
		}
	})
	for _, wave := range []struct {
		event, text string
		count       int64
	}{
		{"lapses", "expiry", f.Expired[today] - f.Renewed[today]},
		{"renewed", renewal, f.Renewed[today]},
		{"leaves-zone", "removal from the zone", f.LeftZone[today]},
		{"purged", "purge", f.Purged[today]},
	} {
		switch {
		case wave.count == 0 || wave.count*waveShare < f.NamesAtStart:
		case z.examples[wave.event] == "": // There is no example if a tried change was the cause.
			r.event(r.now, calendar.KindNames, f.TLD, "%s of %s", wave.text, counted(wave.count, "name"))
		case wave.count == 1:
			r.event(r.now, calendar.KindNames, f.TLD, "%s of %s", wave.text, z.examples[wave.event])
		default:
			r.event(r.now, calendar.KindNames, f.TLD, "%s of %d names, such as %s", wave.text, wave.count, z.examples[wave.event])
		}
	}
	var purged, unverified int64
	for i := max(0, today+1-purgeDays); i <= today; i++ {
		purged = purged + f.Purged[i]
		unverified = unverified + z.unverifiedPurges[i]
	}
	names := max(f.NamesAtStart, f.Names[today]+purged) // a change may have added some
	if names >= minNamesForPurge && purged*purgeShare >= names {
		r.find("", calendar.Date(r.now), calendar.KindPurge, f.TLD,
			fmt.Sprintf("%d of the %d names are purged within %d days, up to this one", purged, names, purgeDays),
			purgeAdvice(purged, unverified, "have their registrars renew them, or check auto_renew and the grace periods of the policy"))
	}
}

// purgeAdvice returns the given advice, unless most of the names were deleted for a missing verification.
func purgeAdvice(purged, unverified int64, advice string) string {
	if 2*unverified > purged {
		advice = "have their registrants verified in time, withdraw the requests, or check verification.delete_after_days in the policy"
	}
	return advice + "; cadastre rehearse --names FILE lists them"
}

func (r *run) endNames() {
	if r.names != nil {
		r.names.Flush()
		r.fail(r.names.Error())
	}
}

// comparePurges adds a finding for the day by which the changes have purged a tenth of a TLD's
// names, counting only names that would still exist without the changes.
func (r *run) comparePurges(without *calendar.Report) {
	for _, z := range r.report.Zones {
		other := without.Zone(z.TLD)
		var unverified int64
		for i := 0; other != nil && i < len(z.Names); i++ {
			unverified += r.zone(registry.DomainName(z.TLD)).unverifiedPurges[i]
			if lost := other.Names[i] - z.Names[i]; lost > 0 && lost*purgeShare >= z.NamesAtStart {
				r.find("change", r.report.Dates[i], calendar.KindPurge, z.TLD,
					fmt.Sprintf("by this day the changes have purged %d of the %d names, which would be there without them", lost, z.NamesAtStart),
					purgeAdvice(lost, unverified, "leave the change out, or have the registrars renew these names first"))
				break
			}
		}
	}
}
