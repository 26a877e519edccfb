package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
)

// delegationCommands are the commands about what the prober sees at the name servers of domains.
var delegationCommands = map[protoreflect.Name]commandRow{
	"ds_follow": {
		title: "DS records changed as its zone asked", since: 6, from: fromCluster, relay: ownNode((*fsmpb.DSFollow).GetNode),
		subject: named((*fsmpb.DSFollow).GetName),
		rules:   rulesOf((*checker).dsFollow, (*applier).dsFollow),
	},
	"ds_rollback": {
		title: "Automatic change of DS records undone", since: 6, from: fromCluster, relay: anyNode(),
		subject: named((*fsmpb.DSRollback).GetName),
		rules:   rulesOf((*checker).dsRollback, (*applier).dsRollback),
	},
	"servers_follow": {
		title: "Name servers changed as its zone asked", since: 6, from: fromCluster, relay: anyNode(),
		subject: named((*fsmpb.ServersFollow).GetName),
		rules:   rulesOf((*checker).serversFollow, (*applier).serversFollow),
	},
	"delegation_report": {
		title: "Name servers tested", since: 6, from: fromCluster, relay: ownNode(reportingNode),
		subject: named((*fsmpb.DelegationReport).GetName),
		rules:   rulesOf((*checker).delegationReport, (*applier).delegationReport),
	},
}

// reportingNode returns the node that sends a report. The others that it names have helped.
func reportingNode(c *fsmpb.DelegationReport) string {
	if nodes := c.GetNodes(); len(nodes) > 0 {
		return nodes[0]
	}
	return ""
}
