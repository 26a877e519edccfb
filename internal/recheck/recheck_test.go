package recheck_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/internal/recheck"
)

func TestADownloadEndsWithItsRight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		revoked, began := errors.New("revoked"), time.Now()
		check := func() error {
			if time.Since(began) > time.Minute {
				return revoked
			}
			return nil
		}
		var file strings.Builder
		err := recheck.Run(t.Context(), check, func(ctx context.Context) error {
			w := recheck.Writer(ctx, &file)
			if _, err := io.WriteString(w, "before"); err != nil {
				return err
			}
			<-ctx.Done()
			_, _ = io.WriteString(w, "after")
			return ctx.Err()
		})
		if took := time.Since(began); !errors.Is(err, revoked) || file.String() != "before" || took != time.Minute+time.Second {
			t.Errorf("after %s the file has %q, and the error is %v", took, file.String(), err)
		}
	})
}

func TestChecksEndWithTheRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var checks atomic.Int32
		err := recheck.Run(t.Context(), func() error { checks.Add(1); return nil }, func(context.Context) error {
			<-time.After(2500 * time.Millisecond)
			return nil
		})
		if <-time.After(time.Minute); err != nil || checks.Load() != 2 {
			t.Errorf("%d checks, and the error %v", checks.Load(), err)
		}
	})
}
