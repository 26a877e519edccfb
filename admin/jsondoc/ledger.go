package jsondoc

import (
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// Statement is a statement of a registrar's account. Amounts are decimal.
type Statement struct {
	Registrar string        `json:"registrar"`
	Currency  string        `json:"currency"`
	Opening   string        `json:"opening_balance"`
	Entries   []LedgerEntry `json:"entries"`
	Closing   string        `json:"closing_balance"`
	Balance   string        `json:"balance_now"`
}

// LedgerEntry is a row of an account with the balance after it.
type LedgerEntry struct {
	Number       uint64 `json:"number"`
	At           string `json:"at"`
	Kind         string `json:"kind"`
	Object       string `json:"object"`
	Years        uint32 `json:"years"`
	Amount       string `json:"amount"`
	Balance      string `json:"balance"`
	Counterparty string `json:"counterparty"`
	Undoes       uint64 `json:"undoes"`
	RaftIndex    uint64 `json:"raft_index"`
	Reference    string `json:"reference"`
	Reason       string `json:"reason"`
	Invoice      string `json:"invoice"`
}

// LedgerEntryOf converts a row of an account.
func LedgerEntryOf(e *clusterpb.LedgerEntry) LedgerEntry {
	return LedgerEntry{
		Number: e.GetNumber(), At: Time(e.GetAtMs()), Kind: store.LedgerKind(e.GetKind()).String(), Object: e.GetObject(), Years: e.GetYears(),
		Amount: registry.FormatAmount(e.GetAmountMinor(), e.GetCurrency()), Balance: registry.FormatAmount(e.GetBalanceMinor(), e.GetCurrency()),
		Counterparty: e.GetCounterparty(), Undoes: e.GetUndoes(), RaftIndex: e.GetIndex(), Reference: e.GetReference(), Reason: e.GetText(), Invoice: e.GetInvoice(),
	}
}
