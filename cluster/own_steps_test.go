package cluster

import (
	"testing"

	"cadastre/fsm/fsmpb"
)

func TestANodeSpeaksOfDelegationsForItselfOnly(t *testing.T) {
	for _, command := range []*fsmpb.Command{
		{Body: &fsmpb.Command_DsFollow{DsFollow: &fsmpb.DSFollow{Node: "n1"}}},
		{Body: &fsmpb.Command_DelegationReport{DelegationReport: &fsmpb.DelegationReport{Nodes: []string{"n1", "n2"}}}},
	} {
		if commands := []*fsmpb.Command{command}; requireOwnSteps("n1", commands) != nil || requireOwnSteps("n2", commands) == nil {
			t.Errorf("%v is not accepted from n1 alone", command)
		}
	}
}
