package report

import (
	"context"
	"encoding/csv"
	"io"
	"strconv"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// Entry is a row of the ledger as a registrar sees it.
type Entry struct {
	*store.LedgerRow
	// Change is negative for a charge; Balance is the balance after it.
	Change, Balance money.Amount
	Counterparty    store.Account
}

// Statement has the balances of an account before and after a span of time, and now.
type Statement struct {
	Currency                  string
	Opening, Closing, Balance money.Amount
}

// ReadStatement calls fn for the entries of a registrar's account whose time is at or after from
// and before to, the oldest first. A zero time means no bound, and an empty currency selects the
// main account.
func ReadStatement(
	ctx context.Context, tx *store.ReadTx, id registry.RegistrarID, currency string, from, to time.Time, fn func(*Entry) error,
) (Statement, error) {
	return ContinueStatement(ctx, tx, id, currency, from, to, Place{}, fn)
}

// Place is the number of an entry, and the balance after it.
type Place struct {
	Number  uint64
	Balance money.Amount
}

// ContinueStatement is like ReadStatement, but begins after the given place and reads no entry
// before it. With a zero place, it is the same as ReadStatement.
func ContinueStatement(
	ctx context.Context, tx *store.ReadTx, id registry.RegistrarID, currency string, from, to time.Time, after Place, fn func(*Entry) error,
) (s Statement, err error) {
	registrar, found := tx.Registrar(id)
	if !found {
		return s, refuse(registry.CodeObjectDoesNotExist, "registrar", string(id), "there is no such registrar")
	}
	terms, err := registrar.RequireAccount(currency)
	if err != nil {
		return s, err
	}
	account := store.RegistrarAccount(id)
	s.Currency, s.Balance = terms.Currency, tx.AccountBalance(account, terms.Currency)
	if after.Number == 0 {
		if after, err = placeBefore(ctx, tx, registrar, s, from); err != nil {
			return s, err
		}
	}
	s.Opening = after.Balance
	s.Closing = after.Balance
	tx.AccountRowsAfter(account, after.Number, func(row *store.LedgerRow) bool {
		if err = ctx.Err(); err != nil || (!to.IsZero() && !row.At.Before(to)) {
			return false
		}
		if row.Currency != s.Currency {
			return true
		}
		change := row.Amount
		counterparty := row.From
		if row.From == account {
			change = change.Neg()
			counterparty = row.To
		}
		s.Closing = s.Closing.Plus(change)
		if row.At.Before(from) {
			s.Opening = s.Closing
			return true
		}
		err = fn(&Entry{LedgerRow: row, Change: change, Balance: s.Closing, Counterparty: counterparty})
		return err == nil
	})
	return s, err
}

// placeBefore returns a place from which to read an account: at or before its last entry that
// precedes at. That is the end of the last closed month before at, unless the present is nearer. In
// that case it goes back from the present balance, so that an account whose months are not closed
// is not read from its first day.
func placeBefore(ctx context.Context, tx *store.ReadTx, registrar *registry.Registrar, s Statement, at time.Time) (Place, error) {
	closed, isClosed := tx.ClosedMonth(min(tx.Books().Closed, tx.Calendar().MonthOf(at).Add(-1)))
	known := registrar.CreatedAt
	if isClosed {
		known = tx.Calendar().End(closed.Month)
	}
	if at.Sub(known) <= max(0, tx.Now().Sub(at)) {
		before, _ := tx.AccountMonth(registrar.ID, s.Currency, closed.Month)
		return Place{Number: closed.LastRow, Balance: before.Closing}, nil
	}
	account := store.RegistrarAccount(registrar.ID)
	place := Place{Balance: s.Balance}
	tx.AccountRowsBefore(account, tx.LedgerLength()+1, func(row *store.LedgerRow) bool {
		switch {
		case row.At.Before(at):
			place.Number = row.Number
		case row.Currency != s.Currency:
		case row.From == account:
			place.Balance = place.Balance.Plus(row.Amount)
		default:
			place.Balance = place.Balance.Minus(row.Amount)
		}
		return place.Number == 0 && ctx.Err() == nil
	})
	return place, ctx.Err()
}

// timeLayout is RFC 3339 with the precision of registry time.
const timeLayout = "2006-01-02T15:04:05.000Z07:00"

func writeStatement(ctx context.Context, tx *store.ReadTx, r *Request, w io.Writer) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	calendar := tx.Calendar()
	begin := calendar.Begin(r.Month)
	end := calendar.End(r.Month)
	balance := func(kind string, at time.Time, amount money.Amount, currency string) []string {
		return []string{"", calendar.In(at).Format(timeLayout), kind, "", "", "", amount.Format(currency), currency, "", "", "", ""}
	}
	isOpen := false
	open := func(amount money.Amount, currency string) error {
		if isOpen {
			return nil
		}
		isOpen = true
		return out.WriteAll([][]string{
			{"number", "at", "kind", "object", "years", "amount", "balance", "currency", "undoes", "reference", "reason", "invoice"},
			balance("opening balance", begin, amount, currency),
		})
	}
	s, err := ReadStatement(ctx, tx, r.Registrar, r.Currency, begin, end, func(e *Entry) error {
		if err := open(e.Balance.Minus(e.Change), e.Currency); err != nil {
			return err
		}
		return out.Write([]string{
			unlessZero(e.Number), calendar.In(e.At).Format(timeLayout), e.Kind.String(), listing.Inert(e.Object), unlessZero(uint64(e.Years)),
			e.Change.Format(e.Currency), e.Balance.Format(e.Currency), e.Currency, unlessZero(e.Undoes),
			listing.Inert(e.Reference), listing.Inert(e.Text), e.Invoice,
		})
	})
	if err != nil {
		return err
	}
	if err := open(s.Opening, s.Currency); err != nil {
		return err
	}
	return out.WriteAll([][]string{balance("closing balance", earlier(end, tx.Now()), s.Closing, s.Currency)})
}

func unlessZero(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}
