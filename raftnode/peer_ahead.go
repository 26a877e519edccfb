package raftnode

import "github.com/hashicorp/raft"

// confirmAhead turns a peer's refusal into a success if the peer already has the entries, in a
// state that it fetched. That happens when a joining node gets a state from after the leader began
// to send. The peer's log then has no entry to compare. raft only ever searches backwards, so it
// would try its whole log entry by entry, for minutes, and then send a checkpoint.
//
// So confirmAhead asks the peer whether its last entry matches the leader's. If it does, all
// entries before it match too (Raft's log matching property).
func (t *peerTransport) confirmAhead(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	var last raft.Log
	if resp.Success || resp.Term != args.Term || len(args.Entries) == 0 || resp.LastLog <= args.PrevLogEntry || !t.holds(resp.LastLog, &last) {
		return nil
	}
	question := *args
	question.PrevLogEntry = last.Index
	question.PrevLogTerm = last.Term
	question.Entries = nil
	question.LeaderCommitIndex = 0
	var answer raft.AppendEntriesResponse
	if err := t.NetworkTransport.AppendEntries(id, dialTarget(id, target), &question, &answer); err != nil {
		return err
	}
	if answer.Success {
		args.Entries = args.Entries[:min(uint64(len(args.Entries)), last.Index-args.PrevLogEntry)]
		*resp = answer
	}
	return nil
}
