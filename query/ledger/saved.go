package ledger

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"os"

	"cadastre/internal/durable"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// SaveRows is the number of new rows for which it is worth writing the file again: a starting
	// node reads that many rows in a second.
	SaveRows = 100_000
	// savedFormat changes whenever the sums or their fields do. A file of another format is passed over.
	savedFormat = 3
)

// saved is the content of Ledger.File. In the file, it is gob-encoded and preceded by its SHA-256.
type saved struct {
	Format int
	// Last is the number of the last row that was read. LastRow describes that row, because after a
	// restore another row may have the same number.
	Last      uint64
	LastRow   string
	Accounts  []savedAccount
	Transfers []savedTransfer
	Revenue   []savedSum
	Renewed   []savedCount
	Created   []savedCount
}

type savedAccount struct {
	Name     store.Account
	Currency string
	Account  Account
	Marks    []savedMark
	Rows     int
	Kinds    uint64
}

type savedMark struct {
	Number, Kinds uint64
	BalanceMinor  int64
}

type savedTransfer struct {
	Row    uint64
	Name   registry.DomainName
	Losing registry.RegistrarID
}

type savedSum struct {
	Month         registry.Month
	Currency, TLD string
	Operation     store.LedgerKind
	IsGift        bool
	Sum           int64
}

type savedCount struct {
	Month registry.Month
	TLD   string
	Sum   int64
}

func describe(row *store.LedgerRow) string {
	return fmt.Sprintln(row.Index, row.At.UnixMilli(), uint64(row.Kind), row.From, row.To, row.Amount.HundredthsText(), row.Currency)
}

// Save writes the sums to File, if File is set and lacks at least minRows of the rows that were
// read.
func (b *Ledger) Save(minRows uint64) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.File == "" || b.unsaved < max(minRows, 1) {
		return nil
	}
	b.unsaved = 0 // a disk that fails is not tried again at once
	s := saved{Format: savedFormat, Last: b.last, LastRow: describe(&b.lastRow)}
	for _, a := range b.accounts {
		account := savedAccount{Name: a.name, Currency: a.currency, Account: *a, Rows: a.rows, Kinds: a.kinds}
		for _, m := range a.marks {
			account.Marks = append(account.Marks, savedMark{Number: m.number, Kinds: m.kinds, BalanceMinor: m.balance.Minor()})
		}
		s.Accounts = append(s.Accounts, account)
	}
	for row, t := range b.transfers {
		s.Transfers = append(s.Transfers, savedTransfer{row, t.name, t.losing})
	}
	for k, sum := range b.revenue {
		s.Revenue = append(s.Revenue, savedSum{k.month, k.currency, k.tld, k.operation, k.isGift, sum.Minor()})
	}
	s.Renewed, s.Created = savedTerms(b.renewed), savedTerms(b.registered)
	var content bytes.Buffer
	if err := gob.NewEncoder(&content).Encode(&s); err != nil {
		return fmt.Errorf("save the sums of the ledger: %w", err)
	}
	sum := sha256.Sum256(content.Bytes())
	if err := durable.WriteFile(b.File, append(sum[:], content.Bytes()...), 0o600); err != nil {
		return fmt.Errorf("save the sums of the ledger: %w", err)
	}
	return nil
}

func savedTerms(counts map[termKey]int64) (all []savedCount) {
	for k, count := range counts {
		all = append(all, savedCount{Month: k.month, TLD: k.tld, Sum: count})
	}
	return all
}

// load reads the sums from File. If the file is missing, damaged or belongs to another ledger, it
// loads nothing, and reading begins with the first row.
func (b *Ledger) load(tx *store.ReadTx) {
	content, err := os.ReadFile(b.File)
	if err != nil || len(content) < sha256.Size || sha256.Sum256(content[sha256.Size:]) != [sha256.Size]byte(content) {
		return
	}
	var s saved
	if gob.NewDecoder(bytes.NewReader(content[sha256.Size:])).Decode(&s) != nil || s.Format != savedFormat {
		return
	}
	if row, found := tx.LedgerRow(s.Last); !found || describe(row) != s.LastRow {
		return
	}
	b.last = s.Last
	for _, account := range s.Accounts {
		a := &account.Account
		a.accountKey = accountKey{account.Name, account.Currency}
		a.rows = account.Rows
		a.kinds = account.Kinds
		for _, m := range account.Marks {
			a.marks = append(a.marks, mark{m.Number, money.Of(m.BalanceMinor), m.Kinds})
		}
		b.accounts[a.accountKey] = a
	}
	for _, t := range s.Transfers {
		b.transfers[t.Row] = transfer{t.Name, t.Losing}
	}
	for _, r := range s.Revenue {
		b.revenue[revenueKey{r.Month, r.Currency, r.TLD, r.Operation, r.IsGift}] = money.Of(r.Sum)
	}
	for _, r := range s.Renewed {
		b.renewed[termKey{r.Month, r.TLD}] = r.Sum
	}
	for _, r := range s.Created {
		b.registered[termKey{r.Month, r.TLD}] = r.Sum
	}
}
