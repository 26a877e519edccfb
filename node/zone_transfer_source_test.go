package node

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestTransferDoesNotWaitForADiskThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var source zoneTransferSource
		var calls atomic.Int32
		thawed := make(chan struct{})
		sync := func() error {
			calls.Add(1)
			<-thawed
			return nil
		}
		for range 3 {
			if err := source.awaitDisk(sync); !errors.Is(err, errDiskHangs) {
				t.Errorf("while the disk hangs: %v", err)
			}
		}
		if calls.Load() != 1 {
			t.Errorf("%d calls wait for the disk, want one", calls.Load())
		}
		close(thawed)
		if err := source.awaitDisk(sync); err != nil {
			t.Errorf("once the disk answers: %v", err)
		}
	})
}
