package core

import (
	"crypto/sha256"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (k *Checker) tick(c *fsmpb.Tick) {
	k.Count("parts", int(c.GetParts()), MaxTickParts)
	k.Require(c.GetPart() < max(1, c.GetParts()), "part", "", "the parts of a tick are numbered from 0")
	k.Count("counts", len(c.GetActivity().GetCounts()), registry.MaxActivityCounts)
	k.Count("uptimes", len(c.GetActivity().GetUptimes()), registry.MaxUptimes)
	for _, count := range c.GetActivity().GetCounts() {
		if count.GetTld() != "" {
			k.Name("tld", count.GetTld())
		}
		if count.GetRegistrar() != "" {
			k.registrarID("registrar", count.GetRegistrar())
		}
	}
}

// addActivity adds a batch of a node's counts to the monthly totals. A batch that has been added
// before is ignored.
func (r *Context) addActivity(batch *fsmpb.ActivityBatch) *fsmpb.Result {
	if _, isMember := r.tx.Node(batch.GetNodeId()); !isMember || batch.GetNumber() <= r.tx.LastActivityBatch(batch.GetNodeId()) {
		return OK()
	}
	r.tx.PutLastActivityBatch(batch.GetNodeId(), batch.GetNumber())
	for _, c := range batch.GetCounts() {
		if r.isCountable(c) {
			r.tx.AddActivity(registry.DomainName(c.GetTld()), time.UnixMilli(c.GetMonthMs()), registry.Activity(c.GetActivity()),
				registry.RegistrarID(c.GetRegistrar()), c.GetCount())
		}
	}
	for _, uptime := range batch.GetUptimes() {
		r.addUptime(batch.GetNodeId(), uptime)
	}
	return OK()
}

// addUptime records a period of uptime, split among the months that it touches. An implausible
// period is ignored, as implausible counts are.
func (r *Context) addUptime(nodeID string, u *fsmpb.Uptime) {
	from := time.UnixMilli(u.GetFromMs()).UTC()
	to := time.UnixMilli(u.GetToMs()).UTC()
	isKnown := u.GetService() >= 1 && u.GetService() <= uint32(registry.LastService)
	if !r.Has(registry.LevelServiceLevels) || !isKnown || !r.mayBeCounted(from) || !r.mayBeCounted(to) {
		return
	}
	for from.Before(to) {
		end := time.Date(from.Year(), from.Month()+1, 1, 0, 0, 0, 0, time.UTC)
		if to.Before(end) {
			end = to
		}
		r.tx.AddUptime(registry.Service(u.GetService()), nodeID, from, end)
		from = end
	}
}

func (r *Context) mayBeCounted(at time.Time) bool {
	return !at.Before(r.now.AddDate(-activityYears, 0, 0)) && !at.After(r.tx.ClockGoal().AddDate(0, 0, 1)) // the node's clock may be ahead
}

// activityYears limits how late counts may arrive: from a node that was down, or after a manual
// clock jumped.
const activityYears = 10

// isCountable reports whether a count refers to a TLD, registrar and activity that exist, so that
// no node can fill the state with rows. Other counts are dropped rather than refused, because after
// a refusal the node would offer its batch again for ever.
func (r *Context) isCountable(c *fsmpb.ActivityCount) bool {
	if !r.mayBeCounted(time.UnixMilli(c.GetMonthMs())) {
		return false
	}
	if _, found := r.tx.TLD(registry.DomainName(c.GetTld())); !found && c.GetTld() != "" {
		return false
	}
	if c.GetRegistrar() != "" {
		_, found := r.tx.Registrar(registry.RegistrarID(c.GetRegistrar()))
		return found && c.GetActivity() == uint32(registry.ActivityDomainCreate)
	}
	if _, _, isTiming := registry.TimingOf(c.GetActivity()); isTiming {
		return r.Has(registry.LevelServiceLevels)
	}
	return c.GetActivity() >= 1 && c.GetActivity() <= uint32(registry.LastActivity)
}

func (k *Checker) reportSent(c *fsmpb.ReportSent) {
	k.Name("tld", c.GetTld())
	k.TimeInRange("month", c.GetMonthMs())
	k.Require(c.GetKind() == uint32(registry.ReportTransactions) || c.GetKind() == uint32(registry.ReportActivity),
		"kind", "", "ICANN accepts only the transactions report and the activity report")
	k.Require(len(c.GetSha256()) == sha256.Size, "sha256", "", "a digest must have %d bytes", sha256.Size)
}

// reportSent notes that ICANN has accepted a monthly report.
func (r *Context) reportSent(c *fsmpb.ReportSent) (*fsmpb.Result, error) {
	if err := r.requireSender(c.GetLease()); err != nil {
		return nil, err
	}
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	delivery := &store.ReportDelivery{At: r.now, By: r.actor.GetId(), SHA256: c.GetSha256()}
	r.tx.PutReportDelivery(tld.Name, time.UnixMilli(c.GetMonthMs()), registry.ReportKind(c.GetKind()), delivery)
	return OK(), nil
}
