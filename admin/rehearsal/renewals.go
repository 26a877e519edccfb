package rehearsal

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"cadastre/admin/calendar"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// ampleMinor is an amount that no renewal exceeds. It serves as the accepted fee and as a credit
// limit.
const ampleMinor = 1 << 56

// checkRenewalRate refuses a rate that would have no effect.
func (r *run) checkRenewalRate() {
	if r.job.RenewalPercent == 0 || len(r.job.Changes) > 0 {
		return
	}
	r.view(func(tx *store.ReadTx) {
		if !slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return !tld.Policy.AutoRenew || tld.Policy.DirectEnabled }) {
			r.fail(errors.New("--renewal-rate is for TLDs without auto_renew, and this registry has none: leave it out"))
		}
	})
}

// isRenewedAt reports whether the name is among the given percentage of names that are renewed. The
// choice differs from year to year, and is the same in the runs with and without changes.
func (d *dueName) isRenewedAt(percent int) bool {
	sum := sha256.Sum256(fmt.Append(nil, d.name, d.expiresAt.Year()))
	return int(binary.BigEndian.Uint32(sum[:])%100) < percent
}

// renew has the registrars renew their share of the names that are about to expire. As with automatic
// renewals, they may overdraw their accounts, so that the report can say how much money is missing.
func (r *run) renew(due []dueName) {
	if r.job.RenewalPercent == 0 {
		return
	}
	var restores []*fsmpb.Command
	for _, d := range due {
		var tld *registry.TLD
		renewsItself := false
		r.view(func(tx *store.ReadTx) {
			tld, _ = tx.TLD(d.name.Parent())
			domain, found := tx.Domain(d.name)
			renewsItself = found && core.ExpiryOf(tx, tld, domain).Action == core.ExpiryRenews
		})
		if !r.goesOn() || renewsItself || !d.willExpire || !d.isRenewedAt(r.job.RenewalPercent) {
			continue
		}
		renewal := &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(d.sponsor)},
			Body: &fsmpb.Command_DomainRenew{DomainRenew: &fsmpb.DomainRenew{
				Name: string(d.name), CurrentExpiryDate: d.expiresAt.Format(time.DateOnly), Fee: &fsmpb.Fee{AmountMinor: ampleMinor},
			}},
		}
		_, err := r.apply(renewal)
		if errors.Is(err, registry.CodeBilling) {
			if restore := r.liftCreditLimit(d.sponsor, tld.Policy.Currency); restore != nil {
				restores = append(restores, restore)
				_, err = r.apply(renewal)
			}
		}
		if z := r.zone(tld.Name); err != nil && z.examples["refused"] == "" {
			z.examples["refused"] = d.name
			r.event(d.expiresAt, calendar.KindNames, string(z.name), "some renewals are refused, such as that of %s: %v", d.name, err)
		}
	}
	for _, restore := range slices.Backward(restores) {
		r.must(restore)
	}
}

// liftCreditLimit raises a registrar's credit limit to ampleMinor. It returns the command that puts
// the old limit back, or nil if the limit could not be lifted.
func (r *run) liftCreditLimit(id registry.RegistrarID, currency string) (restore *fsmpb.Command) {
	r.view(func(tx *store.ReadTx) {
		registrar, _ := tx.Registrar(id)
		account, found := registrar.Account(currency)
		if currency == registrar.Currency {
			currency = "" // Every feature level understands "" as the registrar's main currency.
		}
		if found {
			restore = setCreditLimit(id, currency, account.CreditLimitMinor)
		}
	})
	if restore != nil {
		r.must(setCreditLimit(id, currency, ampleMinor))
	}
	return restore
}

func setCreditLimit(id registry.RegistrarID, currency string, minor int64) *fsmpb.Command {
	update := &fsmpb.RegistrarUpdate{Id: string(id), AccountCurrency: currency, CreditLimitMinor: &minor}
	return &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: update}}
}
