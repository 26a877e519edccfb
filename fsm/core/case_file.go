package core

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// maxCaseNames limits the names that one command adds to a case. An order that lists thousands
	// of names is sent in several commands.
	maxCaseNames = 500
	// caseStep bounds the names of a case that one command or tick changes.
	caseStep = 100
	// maxRedirectServers is the same as the limit on the name servers of a delegation.
	maxRedirectServers = 13
)

// caseOpen opens a case, or adds names to an open case. Names that are not registered stay reserved
// until the case closes.
func (r *Context) caseOpen(c *fsmpb.CaseOpen) (*fsmpb.Result, error) {
	file, found := r.tx.CaseFile(c.GetId())
	switch {
	case found && !file.ClosedAt.IsZero():
		return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the case is closed")
	case found && c.GetType() != "" && c.GetType() != file.Type:
		return nil, Refuse(registry.CodeObjectExists, "id", c.GetId(), "a case with this id already exists and has the type %s", file.Type)
	case found && c.GetSecret() && !file.IsSecret && r.Has(registry.LevelCaseRules):
		return nil, Refuse(registry.CodeStatusProhibits, "secret", c.GetId(), "the case is open and not secret, and registrars may know of it: open another case")
	case !found && c.GetType() == "":
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the case does not exist yet: give its type with --type to open it")
	case !found:
		file = &store.CaseFile{CaseFile: registry.CaseFile{
			ID: c.GetId(), Type: c.GetType(), IsSecret: c.GetSecret(), Reason: r.reason, OpenedBy: r.actor.GetId(), OpenedAt: r.now,
		}}
	}
	if c.GetReviewAtMs() != 0 {
		file.ReviewAt = time.UnixMilli(c.GetReviewAtMs()).UTC()
	}
	result := OK()
	for _, text := range c.GetNames() {
		name := registry.DomainName(text)
		if r.tx.HasCaseName(file.ID, name) {
			continue
		}
		tld, inside := r.tx.TLDOf(name)
		if !inside || name.Parent() != tld.Name {
			result.Errors = append(result.Errors, &fsmpb.FieldError{Field: "name", Value: text, Reason: "no domain of this registry can have this name"})
			continue
		}
		if r.Has(registry.LevelCaseRules) && servesRedirect(name, file.Redirect) {
			result.Errors = append(result.Errors, &fsmpb.FieldError{Field: "name", Value: text, Reason: "the case redirects its names to a name server below this name"})
			continue
		}
		if !c.GetCheck() {
			r.tx.PutCaseName(file.ID, store.CaseName{Name: name, IsRenewed: r.tx.WasRenewedInCase(file.ID, name)})
			r.indexCaseName(tld, name)
			file.Names++
		}
	}
	if !c.GetCheck() {
		r.putCase(file)
	}
	return result, nil
}

// caseAct applies one measure (lock, hold, renewal or redirect) to all names of a case, including
// names that are added later.
func (r *Context) caseAct(c *fsmpb.CaseAct) (*fsmpb.Result, error) {
	file, err := r.openCase(c.GetId())
	if err != nil {
		return nil, err
	}
	switch {
	case len(c.GetDs()) > 0 && c.GetRedirect() == nil && r.Has(registry.LevelCaseRules):
		return nil, Refuse(registry.CodeParameterPolicy, "ds", "", "DS records go with a redirect: give its name servers too")
	case c.GetLock():
		file.Locks = true
	case c.GetHold():
		file.Holds = true
	case c.GetRenew():
		if file.Renews {
			return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the case's names have already been renewed for a year")
		}
		file.Renews = true
	default:
		if file.Redirect, err = r.redirectOf(file, c); err != nil {
			return nil, err
		}
	}
	r.putCase(file)
	return OK(), nil
}

// redirectOf builds the redirect that the command asks for: a delegation that is published for the
// names of the case instead of their own. It must meet the same rules as any other delegation.
func (r *Context) redirectOf(file *store.CaseFile, c *fsmpb.CaseAct) (*registry.Redirect, error) {
	redirect := &registry.Redirect{At: r.now}
	for _, name := range c.GetRedirect().GetNames() {
		redirect.NameServers = append(redirect.NameServers, registry.DomainName(name))
	}
	if !r.Has(registry.LevelCaseRules) {
		return withUncheckedDS(redirect, c), nil
	}
	for i, name := range redirect.NameServers {
		if err := r.requireHostName("ns", name); err != nil {
			return nil, err
		}
		if slices.Contains(redirect.NameServers[:i], name) {
			return nil, Refuse(registry.CodeParameterPolicy, "ns", string(name), "the name server is given twice")
		}
		if err := r.requireRedirectServer(file, name); err != nil {
			return nil, err
		}
	}
	var signed registry.Domain // a case spans TLDs, so the limits are those of a TLD without settings
	err := r.addSecurity(&registry.TLD{}, &signed, c.GetDs(), nil)
	redirect.DS = signed.DS
	return redirect, err
}

// requireRedirectServer checks a name server of a redirect that lies inside the registry. It
// refuses a server whose domain anybody could register, and a server that could not be resolved,
// because a redirect has no glue.
func (r *Context) requireRedirectServer(file *store.CaseFile, name registry.DomainName) error {
	if _, isTLD := r.tx.TLD(name); isTLD {
		return Refuse(registry.CodeParameterPolicy, "ns", string(name), "a TLD is not a host name")
	}
	parent, inside := NameAbove(&r.tx.ReadTx, name)
	if !inside {
		return nil
	}
	d, found := r.tx.Domain(parent)
	switch {
	case !found || IsUngranted(d) || d.Phase != registry.PhaseNone:
		return Refuse(registry.CodeObjectDoesNotExist, "ns", string(name),
			"%s is not registered or is being deleted, and whoever gets it would have the redirected names: register it first", parent)
	case r.tx.HasCaseName(file.ID, parent):
		return Refuse(registry.CodeParameterPolicy, "ns", string(name),
			"%s is a name of this case, so the name server would have no address: choose one elsewhere", parent)
	case !d.IsDelegated() && r.Has(registry.LevelDelegatedRedirects):
		return Refuse(registry.CodeParameterPolicy, "ns", string(name),
			"%s is not delegated, so the name server would have no address: give that name servers or lift its hold first", parent)
	}
	return nil
}

// servesRedirect reports whether a name server of the redirect lies in or below the name.
func servesRedirect(name registry.DomainName, redirect *registry.Redirect) bool {
	return redirect != nil && slices.ContainsFunc(redirect.NameServers, func(server registry.DomainName) bool { return isInOrBelow(server, name) })
}

// caseRelease takes names out of a case, or undoes a measure for all its names. A renewal is not
// undone.
func (r *Context) caseRelease(c *fsmpb.CaseRelease) (*fsmpb.Result, error) {
	file, err := r.openCase(c.GetId())
	if err != nil {
		return nil, err
	}
	if (c.GetLock() && !file.Locks) || (c.GetHold() && !file.Holds) || (c.GetRedirect() && file.Redirect == nil) {
		return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the case has not taken this action; see: cadastre case show")
	}
	file.Locks = file.Locks && !c.GetLock()
	file.Holds = file.Holds && !c.GetHold()
	if c.GetRedirect() {
		file.Redirect = nil
	}
	file.Cause = r.tx.Cause()
	for _, text := range c.GetNames() {
		name := registry.DomainName(text)
		if !r.tx.HasCaseName(file.ID, name) {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "name", text, "the name is not in the case, or is given twice")
		}
		r.tx.DeleteCaseName(file.ID, name)
		file.Names--
		if d, found := r.tx.Domain(name); found {
			r.layCases(d, changeOfCase(file), file.IsSecret)
		}
	}
	r.putCase(file)
	return OK(), nil
}

// changeOfCase returns the description of the latest action in a case, for the messages to
// registrars.
func changeOfCase(file *store.CaseFile) registry.Change {
	return registry.Change{Operation: registry.ChangeUpdate, Who: file.Cause.Actor, Reason: file.Cause.Reason, Case: file.Reference()}
}

// caseClose closes a case, which removes its locks, hold and redirect from its names.
func (r *Context) caseClose(c *fsmpb.CaseClose) (*fsmpb.Result, error) {
	file, err := r.openCase(c.GetId())
	if err != nil {
		return nil, err
	}
	file.ClosedAt = r.now
	r.putCase(file)
	return OK(), nil
}

// openCase returns the case with the id. It refuses a case that does not exist or is closed.
func (r *Context) openCase(id string) (*store.CaseFile, error) {
	file, found := r.tx.CaseFile(id)
	switch {
	case !found:
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", id, "there is no such case; see: cadastre case list")
	case !file.ClosedAt.IsZero():
		return nil, Refuse(registry.CodeStatusProhibits, "id", id, "the case is closed")
	}
	return file, nil
}

// putCase writes a case and applies it to its names: to the first caseStep names now, and to the
// others in the next ticks.
func (r *Context) putCase(file *store.CaseFile) {
	file.Cause = r.tx.Cause()
	old, _ := r.tx.CaseFile(file.ID)
	r.tx.MoveRedirectServers(old, file)
	r.tx.PutCaseFile(file)
	r.applyCaseToNames(file, "")
}

// continueCases applies one case to its next batch of names, if a case has names left to update.
func (r *Context) continueCases() {
	task, found := r.tx.FirstTask(store.TaskCase)
	if !found {
		return
	}
	file, found := r.tx.CaseFile(task.Subject)
	if !found {
		r.tx.EndTask(store.TaskCase, task.Subject)
		return
	}
	if file.IsSecret && r.Has(registry.LevelSecretReason) {
		file.Cause.SecretCase = file.ID
	}
	if r.Has(registry.LevelCaseOfReason) {
		file.Cause.Case = file.ID
	}
	defer r.actAs(&file.Cause)()
	r.applyCaseToNames(file, registry.DomainName(task.Cursor))
}

// applyCaseToNames applies the measures of a case to up to caseStep of its names that follow after.
// If more names may be left, it stores a task for the next tick.
func (r *Context) applyCaseToNames(file *store.CaseFile, after registry.DomainName) {
	names := r.tx.CaseNamesAfter(file.ID, after, caseStep)
	for i := range names {
		n := &names[i]
		if !file.ClosedAt.IsZero() {
			r.tx.LeaveCase(file.ID, n.Name)
		}
		d, found := r.tx.Domain(n.Name)
		if !found {
			continue
		}
		if file.Renews && !n.IsRenewed && file.ClosedAt.IsZero() {
			isRenewable := IsRenewableByCase(d, r.level, r.now)
			if isRenewable {
				d = r.renewForCase(file, r.WithStoppedTime(d))
			}
			// a skipped name is marked too, so that it is not charged later
			if isRenewable || r.Has(registry.LevelCaseRules) {
				n.IsRenewed = true
				r.tx.PutCaseName(file.ID, *n)
			}
		}
		r.layCases(d, changeOfCase(file), file.IsSecret)
	}
	if len(names) < caseStep {
		r.tx.EndTask(store.TaskCase, file.ID)
		return
	}
	r.tx.PutTask(store.TaskCase, file.ID, string(names[len(names)-1].Name))
}

// layCases recomputes the statuses and the redirect that a domain gets from its open cases, its
// registry lock and a verification hold, and writes the domain if they have changed. If several
// cases redirect the domain, the newest redirect applies. The registrar is told unless isSecret is
// set.
func (r *Context) layCases(d *registry.Domain, change registry.Change, isSecret bool) {
	var statuses registry.Statuses
	var redirect *registry.Redirect
	if d.IsLocked() && d.UnlockedUntil.IsZero() {
		statuses = registry.CaseLocks()
	}
	if d.Verification.Holds() {
		statuses = statuses.With(registry.StatusServerHold)
	}
	files := r.tx.CasesOf(d.Name)
	if slices.ContainsFunc(files, func(file *store.CaseFile) bool { return file.Holds }) {
		defer r.leaveUncounted(d.Name)
	}
	for _, file := range files {
		if file.Locks {
			for _, status := range registry.CaseLocks() {
				statuses = statuses.With(status)
			}
		}
		if file.Holds {
			statuses = statuses.With(registry.StatusServerHold)
		}
		if file.Redirect != nil && (redirect == nil || file.Redirect.At.After(redirect.At)) {
			redirect = file.Redirect
		}
	}
	if slices.Equal(statuses, d.CaseStatuses) && r.showsRedirect(d, redirect) {
		// A case that changes no status may still have stopped or restarted the periods of the
		// domain.
		if r.StandsStill(gracePeriods, d) == d.PausedAt.IsZero() || r.resumesDeletion(d) {
			d = r.WithStoppedTime(d)
			next := *d
			r.putDomain(d, &next)
		}
		return
	}
	d = r.WithStoppedTime(d)
	if statuses.Has(registry.StatusServerTransferProhibited) && d.Transfer.IsPending() {
		d = r.FailDomainTransfer(d, registry.TransferServerCancelled, r.now)
	}
	next := *d
	next.SetStatuses(d.OwnStatuses(), statuses)
	next.Redirect = redirect
	r.ServerUpdated(&next.Provenance)
	r.setDelegation(d, &next)
	if d.IsDelegated() && !next.IsDelegated() {
		r.expectRemoval(d.TLD)
	}
	if !isSecret {
		r.notifyChangeBy(registry.KindDomain, &next.Provenance, string(next.Name), change)
	}
}

// showsRedirect reports whether the domain has the redirect already. Below registry.LevelCaseRules,
// two redirects that differ only in their DS records count as the same.
func (r *Context) showsRedirect(d *registry.Domain, redirect *registry.Redirect) bool {
	if !r.Has(registry.LevelCaseRules) && redirect != nil && d.Redirect != nil {
		return sameRedirectAtLevel5(redirect, d.Redirect)
	}
	return sameRedirect(redirect, d.Redirect)
}

func sameRedirect(a, b *registry.Redirect) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.At.Equal(b.At) && slices.Equal(a.NameServers, b.NameServers) &&
		slices.EqualFunc(a.DS, b.DS, func(x, y registry.DelegationSigner) bool { return x.SameAs(&y) })
}

// renewForCase renews the domain by the one year that the winner of a case may ask for, even if the
// name is locked. The domain's registrar pays.
func (r *Context) renewForCase(file *store.CaseFile, d *registry.Domain) *registry.Domain {
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return d
	}
	until := policy.CapTerm(r.now, d.ExpiresAt, policy.AddYears(d.ExpiresAt, autoRenewYears))
	next := r.renew(tld, d, until, autoRenewYears, policy.Price(r.tx, tld, policy.Renewal(d, autoRenewYears, r.now)).Amount, nil)
	if !r.Has(registry.LevelCaseRules) { // at older levels, the grace period after expiry keeps running
		next.ExpiryGraceEndsAt = d.ExpiryGraceEndsAt
		next.ExpiryWaits = d.ExpiryWaits
	}
	r.ServerUpdated(&next.Provenance)
	r.putDomain(d, next)
	if !file.IsSecret {
		r.notifyDomain(d.Sponsor, next, registry.PollMessage{Kind: registry.PollAutoRenew, ExpiresAt: next.ExpiresAt, ActAt: r.now})
	}
	return next
}

// IsRenewableByCase reports whether a case may renew the domain. The domain must not be deleted,
// and must be able to get the whole year for which its registrar pays.
func IsRenewableByCase(d *registry.Domain, level uint32, now time.Time) bool {
	if d.Phase != registry.PhaseNone || level < registry.LevelCaseRules {
		return d.Phase == registry.PhaseNone
	}
	until := policy.AddYears(d.ExpiresAt, autoRenewYears)
	if d.Transfer.IsPending() {
		until = policy.AddYears(until, d.Transfer.PeriodYears)
	}
	return !IsUngranted(d) && policy.CheckTerm(now, until) == nil
}

func (k *Checker) caseID(id string) {
	k.Require(IsLine(id) && len(id) <= MaxCaseOctets, "id", id, "a case needs an identifier: one line of at most %d bytes", MaxCaseOctets)
}

func (k *Checker) caseOpen(c *fsmpb.CaseOpen) {
	k.caseID(c.GetId())
	switch c.GetType() {
	case "", registry.CaseUDRP, registry.CaseURS, registry.CaseCourt, registry.CaseAbuse:
	case registry.CaseDispute:
		k.Require(k.Level >= registry.LevelDisputeCase, "type", c.GetType(),
			"this type needs feature level %d: run cadastre cluster raise-level", registry.LevelDisputeCase)
	default:
		k.fail(registry.CodeParameterSyntax, "type", c.GetType(), "a case is of type udrp, urs, dispute, court or abuse")
	}
	k.Require(c.GetType() == "" || k.Reason != "", "reason", "", "a case needs a reason")
	k.Count("name", len(c.GetNames()), maxCaseNames)
	for _, name := range c.GetNames() {
		k.Name("name", name)
	}
	k.TimeInRange("review", c.GetReviewAtMs())
}

func (k *Checker) caseAct(c *fsmpb.CaseAct) {
	k.caseID(c.GetId())
	acts := 0
	for _, is := range []bool{c.GetLock(), c.GetHold(), c.GetRenew(), c.GetRedirect() != nil} {
		if is {
			acts++
		}
	}
	k.Require(acts == 1, "id", c.GetId(), "give exactly one action: lock, hold, redirect or renew")
	k.Require(k.Reason != "", "reason", "", "a change by the registry needs a reason, which the registrar is told")
	if servers := c.GetRedirect(); servers != nil {
		k.Require(len(servers.GetNames()) > 0, "ns", "", "give the name servers to which the names are redirected")
		k.Count("ns", len(servers.GetNames()), maxRedirectServers)
		for _, name := range servers.GetNames() {
			k.Name("ns", name)
		}
	}
	k.delegationSigners(c.GetDs())
}

func (k *Checker) caseClose(c *fsmpb.CaseClose) {
	k.caseID(c.GetId())
	k.Require(k.Reason != "", "reason", fmt.Sprint(c.GetId()), "give a reason for closing the case")
}

func (k *Checker) caseRelease(c *fsmpb.CaseRelease) {
	k.caseID(c.GetId())
	k.Require(len(c.GetNames()) > 0 || c.GetLock() || c.GetHold() || c.GetRedirect(),
		"id", c.GetId(), "give the names to remove from the case, or the action to undo")
	k.Require(k.Reason != "", "reason", "", "a change by the registry needs a reason, which the registrar is told")
	k.Count("name", len(c.GetNames()), maxCaseNames)
	for _, name := range c.GetNames() {
		k.Name("name", name)
	}
}
