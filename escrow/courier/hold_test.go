package courier_test

import (
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
)

func TestDepositsWaitOnlyUnderTheHoldOfARestore(t *testing.T) {
	w := newWorld(t)
	hold := func(on bool) {
		check(w.do(&fsmpb.Command{Body: &fsmpb.Command_OutboxHold{OutboxHold: &fsmpb.OutboxHold{Hold: on}}}))
	}
	wantFiles := func(when, date string, want int) {
		t.Helper()
		w.n1.SendNext(t.Context())
		if files := w.files("example_" + date + "_*"); len(files) != want {
			t.Fatalf("%s, the agent has %q, want %d files", when, files, want)
		}
	}
	hold(true)
	wantFiles("under a hold by staff", w.midnight(), 2)

	check(fsm.ResultError(w.apply(&fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE, Id: "restore"},
		Body:  &fsmpb.Command_NumbersRaise{NumbersRaise: &fsmpb.NumbersRaise{Floor: 1000}},
	}, 0)))
	date := w.midnight()
	wantFiles("after a restore", date, 0)
	hold(true)
	wantFiles("after staff have held the restored outbox too", date, 0)
	hold(false)
	wantFiles("after the outbox is resumed", date, 2)
}
