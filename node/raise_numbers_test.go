package node

import (
	"testing"
	"time"
)

// TestNumberFloor: a second is room for 100,000 rows, and spreadsheets keep the numbers exact.
func TestNumberFloor(t *testing.T) {
	at := time.Date(2300, 1, 1, 0, 0, 0, 0, time.UTC)
	if floor, next := numberFloor(at), numberFloor(at.Add(time.Second)); floor >= 1e15 || next-floor != 100_000 || numberFloor(time.Unix(0, 0)) != 0 {
		t.Errorf("the floor is %d, and a second later %d", floor, next)
	}
}
