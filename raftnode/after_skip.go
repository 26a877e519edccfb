package raftnode

import (
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// tryAfterSkip makes a trial run of a command, and refuses the command if it would halt the nodes
// again. It does so only from the skipping of an entry until an operator resumes. The command that
// was skipped is likely to come again: the nodes repeat their own commands, such as the publication
// of a zone, and staff repeat theirs.
func (n *Node) tryAfterSkip(command *fsmpb.Command) error {
	return n.cfg.Store.View(func(tx *store.ReadTx) error {
		if hold, _ := tx.PeriodHold(); hold.SkippedEntry == 0 {
			return nil
		}
		if _, fails := fsm.Rules().Try(tx, command, tx.LeaderNow()); fails {
			return overloaded("this command would stop the registry, as an entry that was skipped did; nothing was done, and it needs a program without the bug")
		}
		return nil
	})
}
