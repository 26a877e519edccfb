package dnsedge

import "time"

// Stuck returns for how long the secondary's answers have shown the same old serial.
func (s *SecondaryStatus) Stuck() time.Duration {
	if s.StuckSince.IsZero() {
		return 0
	}
	return time.Since(s.StuckSince)
}

// watchProgress updates StuckSince from the serial in a secondary's answer. The secondary of a busy
// zone is always a little behind, so the timer restarts with each update that it serves. A transfer
// does not count as progress, since the secondary may have discarded it.
func (z *followedZone) watchProgress(serial uint32, now time.Time) {
	switch {
	case int32(serial-z.Serial) >= 0:
		z.StuckSince = time.Time{}
	case z.StuckSince.IsZero(), serial != z.answered:
		z.StuckSince = now
	}
	z.answered = serial
}
