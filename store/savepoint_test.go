package store

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"
)

// TestTryForgetsOnlyItsOwnWrites compares random parts of one command with a map, on both sides of searchedRows.
func TestTryForgetsOnlyItsOwnWrites(t *testing.T) {
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	random, want, refused := rand.New(rand.NewPCG(1, 2)), map[string]string{}, errors.New("refused")
	err = st.Update(func(tx *Tx) error {
		tx.BeginEntry(1, 1)
		for part := range 400 {
			next, rows := maps.Clone(want), tx.LedgerLength()
			if tx.Try(func() error {
				for range random.IntN(2 * searchedRows) {
					if subject := fmt.Sprint(random.IntN(3 * searchedRows)); random.IntN(3) == 0 {
						delete(next, subject)
						tx.EndTask(TaskCase, subject)
					} else {
						next[subject] = fmt.Sprint(part)
						tx.PutTask(TaskCase, subject, next[subject])
					}
				}
				tx.PostLedger(creditRow(tx))
				return []error{nil, refused}[random.IntN(2)]
			}) == nil {
				want, rows = next, rows+1
			}
			for n := range 3 * searchedRows {
				if have, _ := tx.Task(TaskCase, fmt.Sprint(n)); have != want[fmt.Sprint(n)] {
					return fmt.Errorf("after part %d, row %d is %q, want %q", part, n, have, want[fmt.Sprint(n)])
				}
			}
			if _, hasMore := tx.LedgerRow(rows + 1); hasMore || tx.LedgerLength() != rows || len(tx.Tasks(TaskCase, 1000)) != len(want) {
				return fmt.Errorf("after part %d, the ledger or a scan has what was forgotten", part)
			}
			if posted := tx.AccountRowsSince(RegistrarAccount("house"), time.Time{}); uint64(len(posted)) != rows {
				return fmt.Errorf("after part %d, the account has %d rows, want %d", part, len(posted), rows)
			}
			if part%5 == 0 {
				tx.Keep()
			}
		}
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
