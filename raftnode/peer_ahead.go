package raftnode

import "github.com/hashicorp/raft"

// confirmAhead turns a refusal into a success where the peer holds the entries already, in a state
// that it fetched: a node that joins gets a state from after the leader began to send. Its log has
// no entry to compare, and raft, which only ever goes back, would try its whole log entry by entry,
// for minutes, and then send a checkpoint.
//
// So the peer is asked whether its last entry is the leader's. If it is, all before it are too
// (Raft's log matching).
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
