package store

import (
	"fmt"
	"slices"
	"testing"

	"cadastre/registry"
	"cadastre/registry/money"
)

// TestVerifyFindsLostRows removes rows that no method removes alone. Package check has the tests of
// all other damage.
func TestVerifyFindsLostRows(t *testing.T) {
	st, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	waiting := &registry.Proposal{Group: registry.ApproveNames, State: registry.ProposalWaits, Author: "alice"}
	entries := []func(*Tx){
		func(tx *Tx) {
			tx.SetFeatureLevel(registry.MaxFeatureLevel)
			tx.PutRegistrar(&registry.Registrar{ID: "reg-a", ROID: "R1-REG"})
			tx.PostLedger(LedgerRow{Kind: LedgerDeposit, From: AccountBank, To: RegistrarAccount("reg-a"), Amount: money.Of(1), Currency: "EUR"})
			tx.PutPollMessage(&registry.PollMessage{Registrar: "reg-a"})
			tx.PutPollMessage(&registry.PollMessage{Registrar: "reg-a"})
			tx.AddProposal(waiting, 1)
			tx.PutCaseName("c1", CaseName{Name: "a.example"})
		},
		func(tx *Tx) {
			tx.del(pollKey("reg-a", 1))
			tx.del(postingsByAccountKey(RegistrarAccount("reg-a"), 1))
			tx.del(QueueOfStaff.key().uint(1))
			tx.del(proposalCountKey(waiting))
			tx.del(caseOfNameRow("a.example", "c1"))
			tx.set(caseOfNameRow("b.example", "c1"), nil)
		},
	}
	wants := [][]string{nil, {
		"a.example in the case c1 missing: true", "b.example in the case c1 missing: false",
		"proposal 1 missing: true", "messages for reg-a: 2, not 1", "open proposals of alice: 0, not 1", "registrar:reg-a",
	}}
	for i, entry := range entries {
		var got []string
		err := st.Update(func(tx *Tx) error {
			tx.BeginEntry(uint64(i+1), 1)
			entry(tx)
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		err = st.View(func(tx *ReadTx) error {
			next := func() bool { return true }
			tx.VerifyIndexes(next, func(m IndexMismatch) { got = append(got, fmt.Sprint(m.Key, " missing: ", m.IsMissing)) })
			tx.VerifyCounters(next, func(m CounterMismatch) {
				got = append(got, fmt.Sprintf("%s: %d, not %d", m.Counter, m.Stored, m.Actual))
			})
			tx.EachUnindexedAccount(next, func(account Account) { got = append(got, string(account)) })
			return nil
		})
		if err != nil || !slices.Equal(got, wants[i]) {
			t.Errorf("after entry %d: %q, %v; want %q", i+1, got, err, wants[i])
		}
	}
}
