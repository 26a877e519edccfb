package core

import (
	"bytes"
	"math"
	"net/netip"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Nodes test delegations outside the state machine. This file records their results.

// maxReportingNodes allows for the node that found the failures and one node that confirmed them.
const maxReportingNodes = 2

func (k *Checker) delegationReport(c *fsmpb.DelegationReport) {
	k.Name("name", c.GetName())
	if len(c.GetFindings()) > 0 {
		k.SHA256("digest", c.GetDigest())
	}
	k.TimeInRange("since", c.GetSinceMs())
	k.TimeInRange("tested_at", c.GetTestedAtMs())
	k.Require(c.GetSinceMs() <= c.GetTestedAtMs(), "since", "", "the first failure is not later than the test")
	k.Require(len(c.GetNodes()) > 0, "nodes", "", "a report names the node that made it")
	k.Count("nodes", len(c.GetNodes()), maxReportingNodes)
	for _, node := range c.GetNodes() {
		k.Text("nodes", node)
	}
	k.findings(c.GetFindings())
}

func (k *Checker) delegationWarning(w *fsmpb.DelegationWarning) {
	if w != nil {
		k.Name("name", w.GetName())
		k.Require(len(w.GetFindings()) > 0, "findings", "", "a warning has a finding")
		k.findings(w.GetFindings())
	}
}

func (k *Checker) findings(list []*fsmpb.DelegationFinding) {
	k.Count("findings", len(list), registry.MaxStoredFindings)
	for _, f := range list {
		k.Require(f.GetFault() > 0 && f.GetFault() <= math.MaxUint8, "fault", "", "a fault is a number from 1 to 255")
		if f.GetServer() != "" {
			k.Name("server", f.GetServer())
		}
		if len(f.GetAddress()) > 0 {
			k.addresses("address", [][]byte{f.GetAddress()})
		}
		for _, evidence := range []string{f.GetGot(), f.GetWant()} {
			isPrintable := !strings.ContainsFunc(evidence, func(r rune) bool { return r < ' ' || r > '~' })
			k.Require(isPrintable && len(evidence) <= registry.MaxEvidenceBytes, "evidence",
				"", "evidence is at most %d printable ASCII characters", registry.MaxEvidenceBytes)
		}
	}
}

// delegationReport records that a delegation keeps failing or, if the report has no findings, that
// it works again. It sets a state and increments no counter, so a repeated report changes nothing
// more.
func (r *Context) delegationReport(c *fsmpb.DelegationReport) (*fsmpb.Result, error) {
	d, found := r.tx.Domain(registry.DomainName(c.GetName()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetName(), "the name is not registered")
	}
	tld, err := r.RequireTLD(d.TLD)
	if err != nil {
		return nil, err
	}
	old, wasFailing := r.tx.Failing(d)
	testedAt := time.UnixMilli(c.GetTestedAtMs()).UTC()
	isOfAnother := len(c.GetFindings()) > 0 && !bytes.Equal(c.GetDigest(), d.DelegationDigest())
	if isOfAnother || (wasFailing && testedAt.Before(old.TestedAt)) || testedAt.After(r.now) {
		return nil, Refuse(registry.CodeConflict, "name", c.GetName(), "the report is not about the present delegation")
	}
	toldAt, wasTold := r.tx.FailingNoticeAt(d.Name)
	mayTell := !wasTold || r.now.Sub(toldAt) >= registry.FailingNoticeGap
	if len(c.GetFindings()) == 0 {
		r.tx.DeleteFailing(d)
		if mayTell {
			r.tx.DeleteFailingNotice(d.Name)
		}
		return OK(), nil
	}
	if !tld.Policy.Automation.Checks || !d.IsTestable() {
		return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the delegation is not tested")
	}
	next := &registry.FailingDelegation{
		Name: d.Name, Sponsor: d.Sponsor, Since: time.UnixMilli(c.GetSinceMs()).UTC(), TestedAt: testedAt,
		Nodes: slices.Clone(c.GetNodes()), Findings: FindingsFromProto(c.GetFindings()),
	}
	if wasFailing {
		next.Since = old.Since
	}
	r.tx.PutFailing(next)
	if mayTell {
		r.tx.PutFailingNotice(d.Name, r.now)
		r.notifyDomain(d.Sponsor, d, registry.PollMessage{Kind: registry.PollDelegationFailing, ActAt: next.Since, Findings: next.Findings})
	}
	return OK(), nil
}

// updateFailing updates the record of a failing delegation when its domain is written. The record
// is deleted when the delegation changes, and moves with the domain to another registrar.
func (r *Context) updateFailing(old, next *registry.Domain) {
	if old == nil || !r.Has(registry.LevelDelegationChecks) {
		return
	}
	isMoved := next == nil || next.Sponsor != old.Sponsor
	if isMoved {
		r.tx.DeleteFailingNotice(old.Name)
	}
	isSame := next != nil && next.IsTestable() && slices.Equal(old.NameServerNames(), next.NameServerNames()) && sameSecurity(old, next)
	if !old.IsTestable() || (isSame && !isMoved) {
		return
	}
	if failing, found := r.tx.Failing(old); found {
		r.tx.DeleteFailing(old)
		if isSame {
			failing.Sponsor = next.Sponsor
			r.tx.PutFailing(failing)
		}
	}
}

// warnOfDelegation sends the registrar a poll message with the findings of the test that was made
// before its command, once the command has been accepted.
func (r *Context) warnOfDelegation(w *fsmpb.DelegationWarning) {
	if w == nil {
		return
	}
	if d, found := r.tx.Domain(registry.DomainName(w.GetName())); found && r.party == byRegistrar && d.Sponsor == r.RegistrarID() {
		r.notifyDomain(d.Sponsor, d, registry.PollMessage{Kind: registry.PollDelegationWarning, Findings: FindingsFromProto(w.GetFindings())})
	}
}

// FindingsToProto converts findings to their form in the log.
func FindingsToProto(findings []registry.Finding) (out []*fsmpb.DelegationFinding) {
	for _, f := range findings {
		out = append(out, &fsmpb.DelegationFinding{Fault: uint32(f.Fault), Server: string(f.Server), Address: f.Address.AsSlice(), Got: f.Got, Want: f.Want})
	}
	return out
}

// FindingsFromProto is the inverse of FindingsToProto.
func FindingsFromProto(findings []*fsmpb.DelegationFinding) (out []registry.Finding) {
	for _, f := range findings {
		address, _ := netip.AddrFromSlice(f.GetAddress())
		out = append(out, registry.Finding{
			Fault: registry.Fault(min(f.GetFault(), math.MaxUint8)), Server: registry.DomainName(f.GetServer()), Address: address, Got: f.GetGot(), Want: f.GetWant(),
		})
	}
	return out
}

func automationFromProto(a *fsmpb.Automation) (out registry.Automation) {
	if a != nil {
		copyMatchingFields(&out, a)
		out.Before = registry.BeforeChange(min(a.GetBefore(), math.MaxUint8))
	}
	return out
}

func automationToProto(a *registry.Automation) *fsmpb.Automation {
	if a.IsOff() {
		return nil // older nodes do not know this field
	}
	out := &fsmpb.Automation{}
	copyMatchingFields(out, a)
	return out
}
