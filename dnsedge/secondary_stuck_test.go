package dnsedge

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSecondaryOfABusyZoneIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		z := &followedZone{}
		f := &follower{zones: map[string]*followedZone{"example": z}}
		minutes := time.Tick(time.Minute)
		for _, step := range []struct {
			served, answered uint32
			stuck            time.Duration
		}{
			{served: 5, answered: 5},
			{served: 6, answered: 5},
			{served: 7, answered: 5, stuck: time.Minute},
			{served: 8, answered: 5, stuck: 2 * time.Minute},
			{served: 9, answered: 8},
			{served: 9, answered: 9},
			{served: 9, answered: 9},
		} {
			<-minutes
			z.Serial = step.served
			z.Held = step.served // as after a transfer that it may throw away
			f.checked("example", step.answered, nil)
			if z.Stuck() != step.stuck {
				t.Errorf("%+v: it is stuck for %s", step, z.Stuck())
			}
		}
	})
}
