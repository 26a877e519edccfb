package diagnose

import (
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// FailingToProto converts the record of a failing delegation to its gRPC message.
func FailingToProto(f *registry.FailingDelegation) *clusterpb.FailingDelegation {
	return &clusterpb.FailingDelegation{
		Name: string(f.Name), RegistrarId: string(f.Sponsor), SinceMs: f.Since.UnixMilli(), TestedAtMs: f.TestedAt.UnixMilli(),
		Nodes: f.Nodes, Findings: core.FindingsToProto(f.Findings),
	}
}

// failingOf returns the failure that the weekly tests have recorded for a domain, or nil if there
// is none.
func failingOf(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) *clusterpb.FailingDelegation {
	if domain, found := tx.Domain(name); found && tld.Policy.Automation.Checks {
		if f, isFailing := tx.Failing(domain); isFailing {
			return FailingToProto(f)
		}
	}
	return nil
}

// failingEvidence describes a failing delegation in lines for people.
func failingEvidence(f *clusterpb.FailingDelegation) []string {
	if f == nil {
		return nil
	}
	lines := []string{fmt.Sprintf("It has failed the registry's tests since %s, as seen from %s:", timeText(f.GetSinceMs()), strings.Join(f.GetNodes(), " and "))}
	for _, finding := range core.FindingsFromProto(f.GetFindings()) {
		lines = append(lines, finding.String())
	}
	return lines
}
