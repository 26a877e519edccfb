package core

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
)

// clusterCommands are the commands about the cluster and its time.
var clusterCommands = map[protoreflect.Name]Row{
	"cluster_init": {
		Title: "Cluster created", Since: 4, From: FromCluster, Relay: LeaderOnly(),
		Target:  Named((*fsmpb.ClusterInit).GetClusterId),
		Handler: Handle((*Checker).clusterInit, (*Context).clusterInit),
	},
	"node_join": {
		Title: "Node joined", Since: 4, From: FromCluster, Relay: AnyNode(), Traits: isAlwaysAudited,
		Target:  NoTarget(),
		Event:   ClusterEvent{Text: "@ joined", of: joinedNode},
		Handler: Handle((*Checker).nodeJoin, (*Context).nodeJoin),
	},
	"node_update": {
		Title: "Node's address changed", Since: 4, From: FromCluster, Relay: LeaderOnly(), Traits: isAlwaysAudited,
		Target:  Named((*fsmpb.NodeUpdate).GetNodeId),
		Handler: Handle((*Checker).nodeUpdate, (*Context).nodeUpdate),
	},
	"node_remove": {
		Title: "Node removed", Since: 4, From: FromOperatorCall | FromOffline, Traits: IsVital,
		Target:  Named((*fsmpb.NodeRemove).GetNodeId),
		Event:   ClusterEvent{Text: "@ was removed"},
		Second:  Never(SentByCall),
		Handler: Handle(nil, (*Context).nodeRemove),
	},
	"node_role": {
		Title: "Node's role changed", Since: 4, From: FromOperatorCall | FromOffline,
		Target:  Named((*fsmpb.NodeRole).GetNodeId),
		Event:   ClusterEvent{Text: "The role of @ was changed"},
		Second:  Never(SentByCall),
		Handler: Handle((*Checker).nodeRole, (*Context).nodeRole),
	},
	"join_token_create": {
		Title: "Join token created", Since: 4, From: FromOperatorCall | FromOffline,
		Target:  NoTarget(),
		Second:  Never(SentByCall),
		Handler: Handle((*Checker).joinTokenCreate, (*Context).joinTokenCreate),
	},
	"feature_level_raise": {
		Title: "Feature level raised", Since: 4, From: FromOperatorCall | FromOffline,
		Target:  NoTarget(),
		Event:   ClusterEvent{Text: "The feature level was raised"},
		Second:  Never(SentByCall),
		Handler: Handle(nil, (*Context).featureLevelRaise),
	},
	"numbers_raise": {
		Title: "Numbers raised by a restore", Since: 6, From: FromOffline,
		Target:  NoTarget(),
		Handler: Handle((*Checker).numbersRaise, (*Context).numbersRaise),
	},
	"periods_resume": {
		Title: "Hold of periods ended or moved", Since: 7, From: FromOperator,
		Target:  NoTarget(),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).periodsResume, (*Context).periodsResume),
	},
	"lost_time_hold": {
		Title: "Held by a restore because of the lost time", Since: 13, From: FromOffline,
		Target:  NoTarget(),
		Handler: Handle((*Checker).lostTimeHold, (*Context).lostTimeHold),
	},
	"lost_time_release": {
		Title: "Released after a restore", Since: 13, From: FromOperator,
		Target:  Named(subjectOfLostTime),
		Second:  Never("it only ends what a restore has held, as the other holds are ended"),
		Handler: Handle((*Checker).lostTimeRelease, (*Context).lostTimeRelease),
	},
	"leader_transfer": {
		Title: "Leadership handed over", Since: 5, From: FromOperatorCall,
		Target:  Named((*fsmpb.NodeDeed).GetId),
		Event:   ClusterEvent{Text: "Leadership was handed to @"},
		Second:  Never(SentByCall),
		Handler: Handle(nil, (*Context).nodeDeed),
	},
	"node_certificate": {
		Title: "Node's certificate renewed", Since: 5, From: FromOperatorCall,
		Target:  Named((*fsmpb.NodeDeed).GetId),
		Event:   ClusterEvent{Text: "The certificate of @ was renewed"},
		Second:  Never(SentByCall),
		Handler: Handle(nil, (*Context).nodeDeed),
	},
	"trust_put": {
		Title: "Trusted CAs changed", Since: 4, From: FromOperatorCall | FromOffline,
		Target:  NoTarget(),
		Second:  Never(SentByCall),
		Handler: Handle((*Checker).trustPut, (*Context).trustPut),
	},
	"operator_revoke": {
		Title: "Certificate revoked", Since: 4, From: FromOperatorCall,
		Target:  Named((*fsmpb.OperatorRevoke).GetName),
		Second:  Never(SentByCall),
		Handler: Handle((*Checker).operatorRevoke, (*Context).operatorRevoke),
	},
	"tick": {
		Title: "Changed automatically", Since: 4, From: FromCluster, Relay: LeaderOnly(), Traits: IsVital | MayChangeSponsor,
		Target:  NoTarget(),
		Handler: Handle((*Checker).tick, (*Context).tick),
	},
	"clock_set": {
		Title: "Clock set", Since: 4, From: FromOperator,
		Target:  NoTarget(),
		Second:  Never(ChangesNoObject),
		Handler: Handle((*Checker).clockSet, (*Context).clockSet),
	},
}

func joinedNode(command Command) (subject string, count int, isEvent bool) {
	return command.GetNodeJoin().GetNode().GetId(), 0, true
}
