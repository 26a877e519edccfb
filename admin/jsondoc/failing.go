package jsondoc

import (
	"cadastre/admin/diagnose"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
)

// FailingDelegation is a domain whose name servers keep failing their tests.
type FailingDelegation struct {
	Name      string             `json:"name"`
	Registrar string             `json:"registrar"`
	Since     string             `json:"since"`
	TestedAt  string             `json:"tested_at"`
	Nodes     []string           `json:"nodes"`
	Findings  []diagnose.Finding `json:"findings"`
	// Codes names the faults in a few words, for tables.
	Codes string `json:"-"`
}

// FailingDelegationOf converts the record of a failing delegation.
func FailingDelegationOf(f *clusterpb.FailingDelegation) FailingDelegation {
	return FailingDelegation{
		Name: f.GetName(), Registrar: f.GetRegistrarId(), Since: Time(f.GetSinceMs()), TestedAt: Time(f.GetTestedAtMs()),
		Nodes: f.GetNodes(), Findings: diagnose.Findings(f.GetFindings()), Codes: registry.FaultCodes(core.FindingsFromProto(f.GetFindings())),
	}
}
