package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
)

// delegationCommands are the commands about what the prober sees at the name servers of domains.
var delegationCommands = map[protoreflect.Name]Row{
	"ds_follow": {
		Title: "DS records changed as its zone asked", Since: 6, From: FromCluster, Relay: OwnNode((*fsmpb.DSFollow).GetNode),
		Target:  Named((*fsmpb.DSFollow).GetName),
		Handler: Handle((*Checker).dsFollow, (*Context).dsFollow),
	},
	"ds_rollback": {
		Title: "Automatic change of DS records undone", Since: 6, From: FromCluster, Relay: AnyNode(),
		Target:  Named((*fsmpb.DSRollback).GetName),
		Handler: Handle((*Checker).dsRollback, (*Context).dsRollback),
	},
	"servers_follow": {
		Title: "Name servers changed as its zone asked", Since: 6, From: FromCluster, Relay: AnyNode(),
		Target:  Named((*fsmpb.ServersFollow).GetName),
		Handler: Handle((*Checker).serversFollow, (*Context).serversFollow),
	},
	"delegation_report": {
		Title: "Name servers tested", Since: 6, From: FromCluster, Relay: OwnNode(reportingNode),
		Target:  Named((*fsmpb.DelegationReport).GetName),
		Handler: Handle((*Checker).delegationReport, (*Context).delegationReport),
	},
}

// reportingNode returns the node that sends a report, which is the first node listed. The other
// listed nodes helped with the test.
func reportingNode(c *fsmpb.DelegationReport) string {
	if nodes := c.GetNodes(); len(nodes) > 0 {
		return nodes[0]
	}
	return ""
}
