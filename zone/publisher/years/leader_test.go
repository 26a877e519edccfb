package years_test

import (
	"context"
	"errors"
	"log/slog"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/publisher"
)

// maxRounds bounds what a leader does at one instant: the longest rollover has some thirty steps.
const maxRounds = 200

// leader is the node that publishes and looks after keys. It may be gone before or after any of its
// proposals.
type leader struct {
	w         *world
	publisher *publisher.Publisher
	keeper    *publisher.Keeper
	gone      bool
	nested    bool // a proposal of the other loop is under way
}

// elect lets a new leader begin, who knows nothing but the state.
func (w *world) elect() {
	l := &leader{w: w}
	logger := slog.New(slog.DiscardHandler)
	l.publisher = publisher.New(l, w.state, publisher.NewKeyring(w.vault), logger)
	l.keeper = publisher.NewKeeper(publisher.KeeperConfig{
		Proposer: l, Viewer: w.state, Custody: w.vault, ParentTags: w.askParent, Logger: logger,
		Held: func(_ context.Context, id string) bool { return !w.vault.isLost(id) }, Lost: func(_ context.Context, id string) bool { return w.vault.isLost(id) },
	})
	w.leader = l
}

// Propose puts a command of the leader's loops into the log, if it still leads.
func (l *leader) Propose(_ context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	lost := &registry.Error{Code: registry.CodeOutcomeUnknown, Reason: "leadership was lost"}
	if l.gone {
		return nil, lost
	}
	if l.w.chance(50) {
		l.gone = true
		applied := l.w.chance(2)
		l.w.note("the leader is gone at %T, applied: %t", c.GetBody(), applied)
		if applied {
			l.w.apply(c)
		}
		return nil, lost
	}
	result := l.w.apply(c)
	if c.GetZonePublish() != nil && !l.nested && l.w.chance(4) { // the other loop does not wait until all is published
		l.nested = true
		_, _ = l.keeper.Step(background())
		l.nested = false
	}
	return result, nil
}

// work has leaders do all that can be done now. What keeps them from it is returned.
func (w *world) work() error {
	for range maxRounds {
		if w.leader.gone || w.chance(100) {
			w.elect()
		}
		l := w.leader
		moved, keeping := l.keeper.Step(background())
		publishing := l.publisher.Settle(background())
		w.vault.forget()
		if l.gone || moved {
			continue
		}
		if publishing == nil && !errors.Is(keeping, errNoAnswer) {
			return keeping
		}
		return publishing
	}
	w.fail("the keys do not come to rest: %s", w.describe())
	return nil
}
