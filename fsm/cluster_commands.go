package fsm

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
)

// clusterCommands are the commands about the cluster and its time.
var clusterCommands = map[protoreflect.Name]commandRow{
	"cluster_init": {
		title: "Cluster created", since: 4, from: fromCluster, relay: leaderOnly(),
		subject: named((*fsmpb.ClusterInit).GetClusterId),
		rules:   rulesOf((*checker).clusterInit, (*applier).clusterInit),
	},
	"node_join": {
		title: "Node joined", since: 4, from: fromCluster, relay: anyNode(), traits: isAlwaysAudited,
		subject: noSubject(),
		event:   clusterEvent{text: "@ joined", of: joinedNode},
		rules:   rulesOf((*checker).nodeJoin, (*applier).nodeJoin),
	},
	"node_update": {
		title: "Node's address changed", since: 4, from: fromCluster, relay: leaderOnly(), traits: isAlwaysAudited,
		subject: named((*fsmpb.NodeUpdate).GetNodeId),
		rules:   rulesOf((*checker).nodeUpdate, (*applier).nodeUpdate),
	},
	"node_remove": {
		title: "Node removed", since: 4, from: fromOperatorCall | fromOffline, traits: IsVital,
		subject: named((*fsmpb.NodeRemove).GetNodeId),
		event:   clusterEvent{text: "@ was removed"},
		second:  never(sentByCall),
		rules:   rulesOf(nil, (*applier).nodeRemove),
	},
	"node_role": {
		title: "Node's role changed", since: 4, from: fromOperatorCall | fromOffline,
		subject: named((*fsmpb.NodeRole).GetNodeId),
		event:   clusterEvent{text: "The role of @ was changed"},
		second:  never(sentByCall),
		rules:   rulesOf((*checker).nodeRole, (*applier).nodeRole),
	},
	"join_token_create": {
		title: "Join token created", since: 4, from: fromOperatorCall | fromOffline,
		subject: noSubject(),
		second:  never(sentByCall),
		rules:   rulesOf((*checker).joinTokenCreate, (*applier).joinTokenCreate),
	},
	"feature_level_raise": {
		title: "Feature level raised", since: 4, from: fromOperatorCall | fromOffline,
		subject: noSubject(),
		event:   clusterEvent{text: "The feature level was raised"},
		second:  never(sentByCall),
		rules:   rulesOf(nil, (*applier).featureLevelRaise),
	},
	"numbers_raise": {
		title: "Numbers raised by a restore", since: 6, from: fromOffline,
		subject: noSubject(),
		rules:   rulesOf((*checker).numbersRaise, (*applier).numbersRaise),
	},
	"periods_resume": {
		title: "Hold of periods ended or moved", since: 7, from: fromOperator,
		subject: noSubject(),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).periodsResume, (*applier).periodsResume),
	},
	"leader_transfer": {
		title: "Leadership handed over", since: 5, from: fromOperatorCall,
		subject: named((*fsmpb.NodeDeed).GetId),
		event:   clusterEvent{text: "Leadership was handed to @"},
		second:  never(sentByCall),
		rules:   rulesOf(nil, (*applier).nodeDeed),
	},
	"node_certificate": {
		title: "Node's certificate renewed", since: 5, from: fromOperatorCall,
		subject: named((*fsmpb.NodeDeed).GetId),
		event:   clusterEvent{text: "The certificate of @ was renewed"},
		second:  never(sentByCall),
		rules:   rulesOf(nil, (*applier).nodeDeed),
	},
	"trust_put": {
		title: "Trusted CAs changed", since: 4, from: fromOperatorCall | fromOffline,
		subject: noSubject(),
		second:  never(sentByCall),
		rules:   rulesOf((*checker).trustPut, (*applier).trustPut),
	},
	"operator_revoke": {
		title: "Certificate revoked", since: 4, from: fromOperatorCall,
		subject: named((*fsmpb.OperatorRevoke).GetName),
		second:  never(sentByCall),
		rules:   rulesOf((*checker).operatorRevoke, (*applier).operatorRevoke),
	},
	"tick": {
		title: "Changed automatically", since: 4, from: fromCluster, relay: leaderOnly(), traits: IsVital | MayChangeSponsor,
		subject: noSubject(),
		rules:   rulesOf((*checker).tick, (*applier).tick),
	},
	"clock_set": {
		title: "Clock set", since: 4, from: fromOperator,
		subject: noSubject(),
		second:  never(changesNoObject),
		rules:   rulesOf((*checker).clockSet, (*applier).clockSet),
	},
}

func joinedNode(command *fsmpb.Command) (subject string, count int, isEvent bool) {
	return command.GetNodeJoin().GetNode().GetId(), 0, true
}
