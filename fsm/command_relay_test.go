package fsm

import (
	"errors"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func bySystem(command *fsmpb.Command) *fsmpb.Command {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "test"}
	return command
}

func TestANodeSpeaksForItselfOnly(t *testing.T) {
	lease := &fsmpb.OutboxLease{Node: "n1"}
	for _, command := range []*fsmpb.Command{
		{Body: &fsmpb.Command_DsFollow{DsFollow: &fsmpb.DSFollow{Node: "n1"}}},
		{Body: &fsmpb.Command_DelegationReport{DelegationReport: &fsmpb.DelegationReport{Nodes: []string{"n1", "n2"}}}},
		{Body: &fsmpb.Command_LoginRefuse{LoginRefuse: &fsmpb.LoginRefuse{Node: "n1"}}},
		{Body: &fsmpb.Command_DisclosureRecord{DisclosureRecord: &fsmpb.DisclosureRecord{Node: "n1"}}},
		{Body: &fsmpb.Command_OutboxLease{OutboxLease: lease}},
		{Body: &fsmpb.Command_ReportSent{ReportSent: &fsmpb.ReportSent{Lease: lease}}},
	} {
		if Lookup(bySystem(command)).CheckForwarded("n1") != nil || !errors.Is(Lookup(command).CheckForwarded("n2"), registry.CodeAuthorization) {
			t.Errorf("%v is not accepted from n1 alone", command)
		}
	}
}

func TestWhatNoNodeMayForward(t *testing.T) {
	for _, command := range []*fsmpb.Command{
		bySystem(&fsmpb.Command{Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}),
		bySystem(&fsmpb.Command{Body: &fsmpb.Command_ZonePublish{ZonePublish: &fsmpb.ZonePublish{}}}),
		bySystem(&fsmpb.Command{Body: &fsmpb.Command_ReportSent{ReportSent: &fsmpb.ReportSent{}}}),
		bySystem(&fsmpb.Command{Body: &fsmpb.Command_PortalDecide{PortalDecide: &fsmpb.PortalDecide{}}}),
		bySystem(&fsmpb.Command{}),
		{ // This actor needs no role, so it must never arrive over the network.
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE, Id: "offline"},
			Body:  &fsmpb.Command_NodeRemove{NodeRemove: &fsmpb.NodeRemove{NodeId: "n2"}},
		},
	} {
		if err := Lookup(command).CheckForwarded("n2"); !errors.Is(err, registry.CodeAuthorization) {
			t.Errorf("%v: %v", command, err)
		}
	}
}
