package publisher_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/publisher"
)

// costlyTask takes 8 ms for each step, beside the time of a commit. It runs on the clock of synctest.
type costlyTask struct {
	hooks           fsm.Machine
	commit, left    time.Duration
	registrarsUntil time.Time
	lastWork        time.Duration
	stop            func()
}

func (c *costlyTask) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if time.Now().Before(c.registrarsUntil) {
		c.hooks.Before(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR}})
	}
	<-time.After(c.commit)
	c.hooks.Before(command)
	c.lastWork = 8 * time.Millisecond / time.Duration(max(1, command.GetTick().GetParts()))
	<-time.After(c.lastWork)
	c.hooks.After(command, time.Now())
	if c.left -= c.lastWork; c.left <= 0 {
		c.stop()
	}
	return &fsmpb.Result{Code: uint32(registry.CodeOK), MoreDue: true}, nil
}

func TestTicksYieldToRegistrars(t *testing.T) {
	const ms, steps = time.Millisecond, 500
	for name, c := range map[string]struct {
		level              uint32
		commit, registrars time.Duration
		isDivided          bool
		least, most        time.Duration // for each step
	}{
		"idle":           {registry.LevelTickParts, ms, 0, false, 9 * ms, 9 * ms},
		"busy":           {registry.LevelTickParts, ms, time.Hour, true, 33 * ms, 34 * ms},
		"idle again":     {registry.LevelTickParts, ms, ms, false, 10 * ms, 11 * ms},
		"distant voters": {registry.LevelTickParts, 100 * ms, time.Hour, false, 131 * ms, 132 * ms},
		"earlier level":  {registry.LevelTickParts - 1, ms, time.Hour, false, 32 * ms, 33 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			state := newNode(t)
			state.mustPropose(t, &fsmpb.Command{
				Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
				Body:  &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: c.level}},
			})
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				began, meter := time.Now(), &publisher.TickMeter{}
				task := &costlyTask{commit: c.commit, left: steps * 8 * ms, registrarsUntil: began.Add(c.registrars), stop: cancel}
				meter.Watch(&task.hooks)
				ticker := publisher.NewTicker(task, state, time.Now, slog.New(slog.DiscardHandler))
				ticker.YieldWith(meter)
				err := ticker.Run(ctx)
				if each := time.Since(began) / steps; err != nil || each < c.least || each > c.most {
					t.Errorf("a step took %v, want %v to %v: %v", each, c.least, c.most, err)
				}
				if (c.isDivided && task.lastWork > 4*ms) || (!c.isDivided && task.lastWork != 8*ms) {
					t.Errorf("the last entry had %v of work", task.lastWork)
				}
			})
		})
	}
}
