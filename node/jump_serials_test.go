package node

import (
	"testing"
	"time"
)

// TestSerialJump: twenty publications a second since the state was current, and for a day that
// clocks may differ.
func TestSerialJump(t *testing.T) {
	const day = 86_400 * 20
	for lost, want := range map[time.Duration]uint32{
		0: day, 10 * time.Second: day + 200, -time.Hour: day, 9 * 24 * time.Hour: 10 * day,
		10 * 365 * 24 * time.Hour: 1<<31 - 1 - 1<<24, // with the next publications, a longer step would be one back
	} {
		if got := serialJump(lost); got != want {
			t.Errorf("after %s serials grow by %d, want %d", lost, got, want)
		}
	}
}
