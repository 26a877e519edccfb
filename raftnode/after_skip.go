package raftnode

import (
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// tryAfterSkip refuses a command that would halt the nodes again, from a skipped entry until an operator resumes.
// The nodes repeat their own commands, such as the publication of a zone, and so do staff.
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
