package dnssec_test

import (
	"context"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/zone/dnssec"
)

// TestSignaturesAfterTheirTimesBeginAnew: the 32 bits for the times of a signature run over in
// 2106; those made around then, and after, are renewed when they near their end, not at once.
func TestSignaturesAfterTheirTimesBeginAnew(t *testing.T) {
	view, req, _ := builtZone(t, registry.DenialNSEC3)
	for _, now := range []time.Time{
		time.Date(2106, 2, 1, 0, 0, 0, 0, time.UTC), time.Date(2106, 2, 8, 0, 0, 0, 0, time.UTC), time.Date(2190, 1, 1, 0, 0, 0, 0, time.UTC),
	} {
		req.Now = now
		changes, err := dnssec.Build(context.Background(), view, req)
		if err != nil {
			t.Fatal(err)
		}
		if err := dnssec.Verify(context.Background(), view, req, changes); err != nil {
			t.Errorf("at %v: %v", now, err)
		}
		for i := range changes {
			if at := changes[i].ResignAt; !at.IsZero() && (!at.After(now) || at.After(now.AddDate(0, 1, 0))) {
				t.Errorf("at %v signatures of %s are to be renewed at %v", now, changes[i].Owner, at)
			}
		}
	}
}
