package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// watchedBalance is how the balance of a registrar stood before the command.
type watchedBalance struct {
	registrar registry.RegistrarID
	currency  string
	wasLow    bool
}

// Post appends a ledger row and returns its number. All money moves through it, so that
// registrars hear of a low balance.
func (r *Context) Post(row store.LedgerRow) uint64 {
	for _, account := range []store.Account{row.From, row.To} {
		if id, is := account.Registrar(); is {
			r.watchBalance(id, row.Currency)
		}
	}
	return r.tx.PostLedger(row)
}

// watchBalance remembers how the registrar's balance stands, once for each command: what
// matters is where it is when the command is done, not on the way.
func (r *Context) watchBalance(id registry.RegistrarID, currency string) {
	for _, w := range r.watched {
		if w.registrar == id && w.currency == currency {
			return
		}
	}
	registrar, found := r.tx.Registrar(id)
	// To a registrar that is being made nothing has fallen.
	wasLow := !found || isLow(r.tx, registrar, currency)
	r.watched = append(r.watched, watchedBalance{registrar: id, currency: currency, wasLow: wasLow})
}

func isLow(tx *store.Tx, registrar *registry.Registrar, currency string) bool {
	account, _ := registrar.Account(currency)
	if account.LowBalanceMinor == 0 { // which spares most sales the reading
		return false
	}
	_, is := tx.LowBalance(registrar, account)
	return is
}

// tellLowBalances puts a message into the queue of every registrar whose balance fell below
// its threshold by the command, or whose threshold was set above its balance.
func (r *Context) tellLowBalances() {
	for _, w := range r.watched {
		registrar, found := r.tx.Registrar(w.registrar)
		if !found || w.wasLow || !isLow(r.tx, registrar, w.currency) {
			continue
		}
		account, _ := registrar.Account(w.currency)
		balance, _ := r.tx.LowBalance(registrar, account)
		r.Notify(registry.PollMessage{
			Registrar: registrar.ID, Kind: registry.PollLowBalance, Object: registry.KindRegistrar, Key: string(registrar.ID), ROID: registrar.ROID,
			LowBalance: &balance,
		})
	}
}
