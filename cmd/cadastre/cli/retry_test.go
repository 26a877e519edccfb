package cli

import (
	"errors"
	"testing"

	"cadastre/registry"
)

// TestDevOutlastsElections: a start goes on when the cluster has no leader for a moment, and ends
// at any other refusal.
func TestDevOutlastsElections(t *testing.T) {
	final := errors.New("no such folder")
	answers := []error{&registry.Error{Code: registry.CodeUnavailable}, &registry.Error{Code: registry.CodeOutcomeUnknown}, final, nil}
	calls := 0
	err := RetryWithoutLeader(t.Context(), func() error {
		calls++
		return answers[calls-1]
	})
	if !errors.Is(err, final) || calls != 3 {
		t.Errorf("after %d calls: %v, want 3 and the first error that does not pass", calls, err)
	}
}
