package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"cadastre/backup"
	"cadastre/backup/offsite"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A restore of an older copy compares it with the newest one. An intruder may have written the newest copy, so
// nothing of it is restored: it only names the registrars to shut out, and the names to keep.

// lostTime is the result of that comparison.
type lostTime struct {
	registrars []*fsmpb.LostAccess
	sales      []*fsmpb.LostSale
	// fault says why there may be further sales. All registrations then wait for manual review.
	fault error
}

var (
	errNoNewest     = errors.New("the storage has no later copy that can be read")
	errNewestNotAll = errors.New("the latest copies are damaged, or from an excluded node")
	errTooManySales = fmt.Errorf("the newest copy has more than %d names that the restored one lacks", registry.MaxLostSales)
)

// readLostTime fetches the newest copy into a directory below dir, compares the restored state with it, and removes it
// again. What is wrong with the newest copy never stops the restore.
func readLostTime(ctx context.Context, plan *offsite.Plan, dir string, restored *store.Store, sizes store.Sizes) (lost lostTime, err error) {
	if !plan.HasNewestRows {
		return lostTime{fault: errNoNewest}, nil
	}
	dir = filepath.Join(dir, "newest")
	defer func() {
		if reason := recover(); reason != nil { // the rows can have any content
			lost.fault = fmt.Errorf("the newest copy cannot be read: %v", reason)
		}
		err = errors.Join(ctx.Err(), os.RemoveAll(dir))
	}()
	if fault := lost.compareWithNewest(ctx, plan, dir, restored, sizes); fault != nil {
		lost.fault = fault
	} else if !plan.KnowsLostSales() {
		lost.fault = errNewestNotAll
	}
	return lost, nil
}

func (l *lostTime) compareWithNewest(ctx context.Context, plan *offsite.Plan, dir string, restored *store.Store, sizes store.Sizes) error {
	if err := makeDataDir(dir); err != nil {
		return err
	}
	fetched, err := plan.FetchNewest(ctx, dir)
	if err != nil {
		return fmt.Errorf("fetch the newest copy: %w", err)
	}
	stateDir := filepath.Join(dir, "state")
	if _, err := backup.Unpack(fetched, stateDir); err != nil {
		return err
	}
	newest, err := store.OpenReadOnly(stateDir, sizes)
	if err != nil {
		return fmt.Errorf("open the newest copy: %w", err)
	}
	defer func() { _ = newest.Close() }() // it is only read
	return restored.View(func(restoredTx *store.ReadTx) error {
		return newest.View(func(newestTx *store.ReadTx) error { return l.compare(ctx, restoredTx, newestTx) })
	})
}

// compare finds the registrars to shut out, and the names to keep.
func (l *lostTime) compare(ctx context.Context, restored, newest *store.ReadTx) (err error) {
	peopleThen, peopleNow := listLogins(restored), listLogins(newest)
	hasEndedToken := findEndedTokens(restored, newest)
	for _, then := range restored.Registrars() {
		now, found := newest.Registrar(then.ID)
		if !found {
			now = &registry.Registrar{}
		}
		changes := listAccessChanges(then, now)
		if !reflect.DeepEqual(peopleThen[then.ID], peopleNow[then.ID]) || hasEndedToken[then.ID] {
			changes = append(changes, string(registry.AccessPeople))
		}
		for _, held := range registry.AccessChanges() { // an earlier restore may have held it in the lost time
			if slices.Contains(now.LostAccessChanges, held) && !slices.Contains(changes, string(held)) {
				changes = append(changes, string(held))
			}
		}
		if len(changes) > 0 {
			l.registrars = append(l.registrars, &fsmpb.LostAccess{Registrar: string(then.ID), Changes: changes})
		}
	}
	newest.EachDomainAfter("", func(d *registry.Domain) bool {
		if err = ctx.Err(); err == nil && isLostSale(restored, d) {
			err = l.addSale(d.Name, d.Sponsor)
		}
		return err == nil
	})
	for _, sale := range newest.LostSales() { // an earlier restore has kept these
		if err == nil && !restored.HasDomain(sale.Name) {
			err = l.addSale(sale.Name, sale.Registrar)
		}
	}
	if err != nil {
		l.sales = nil
	}
	return err
}

// isLostSale reports whether the restored state lacks a registration. A deleted one counts, since the intruder may have deleted it.
func isLostSale(restored *store.ReadTx, d *registry.Domain) bool {
	earlier, found := restored.Domain(d.Name)
	return !found || earlier.ROID != d.ROID
}

func (l *lostTime) addSale(name registry.DomainName, sponsor registry.RegistrarID) error {
	if len(l.sales) == registry.MaxLostSales {
		return errTooManySales
	}
	parsed, errName := registry.ParseDomainName(string(name))
	_, errSponsor := registry.ParseRegistrarID(string(sponsor))
	if errName != nil || errSponsor != nil || parsed != name {
		return errors.New("the newest copy has a malformed name")
	}
	l.sales = append(l.sales, &fsmpb.LostSale{Name: string(name), Registrar: string(sponsor)})
	return nil
}

// listAccessChanges compares the access of a registrar, apart from its people. A further accreditation takes nothing away.
func listAccessChanges(then, now *registry.Registrar) (changes []string) {
	note := func(change registry.AccessChange, differs bool) {
		if differs {
			changes = append(changes, string(change))
		}
	}
	switch {
	case now.State == then.State:
	case now.State == registry.RegistrarDisabled:
		note(registry.AccessDisabled, true)
	case now.State == registry.RegistrarSuspended:
		note(registry.AccessSuspended, true)
	default:
		note(registry.AccessState, true)
	}
	note(registry.AccessPassword, now.PasswordHash != then.PasswordHash)
	hasSameCertificates := slices.EqualFunc(now.CertificateSHA256, then.CertificateSHA256, bytes.Equal)
	note(registry.AccessCertificates, !hasSameCertificates || now.PinsCertificates != then.PinsCertificates)
	note(registry.AccessNetworks, !slices.Equal(now.Sources, then.Sources))
	note(registry.AccessAccreditation, slices.ContainsFunc(then.TLDs, func(tld registry.DomainName) bool { return !slices.Contains(now.TLDs, tld) }))
	return changes
}

// findEndedTokens returns the registrars that have lost an API token between the two copies. A token that has only expired does not count.
func findEndedTokens(restored, newest *store.ReadTx) map[registry.RegistrarID]bool {
	hasEnded := map[registry.RegistrarID]bool{}
	restored.EachLogins(func(then *registry.Logins) {
		left := newest.LoginsOf(then.Registrar, then.Name).APITokens
		for _, token := range then.APITokens {
			isLeft := slices.ContainsFunc(left, func(t registry.APIToken) bool { return bytes.Equal(t.SHA256, token.SHA256) })
			if !isLeft && token.ExpiresAt.After(newest.Now()) {
				hasEnded[then.Registrar] = true
			}
		}
	})
	return hasEnded
}

// login is what lets one of a registrar's people into the console.
type login struct {
	person   registry.Person
	passkeys [][]byte
}

func listLogins(tx *store.ReadTx) map[registry.RegistrarID][]login {
	logins := map[registry.RegistrarID][]login{}
	for _, p := range tx.People() {
		l := login{person: *p}
		for _, key := range tx.LoginsOf(p.Registrar, p.Name).Passkeys {
			l.passkeys = append(l.passkeys, key.PublicKey)
		}
		logins[p.Registrar] = append(logins[p.Registrar], l)
	}
	return logins
}

// holdLostTime shuts out the registrars and keeps the names.
func (t *takeover) holdLostTime(ctx context.Context) error {
	var parts []*fsmpb.LostTimeHold
	for registrars := range slices.Chunk(t.terms.lost.registrars, core.MaxLostTimeRows) {
		parts = append(parts, &fsmpb.LostTimeHold{Registrars: registrars})
	}
	for sales := range slices.Chunk(t.terms.lost.sales, core.MaxLostTimeRows) {
		parts = append(parts, &fsmpb.LostTimeHold{Sales: sales})
	}
	for _, part := range parts {
		if err := t.commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_LostTimeHold{LostTimeHold: part}}); err != nil {
			return fmt.Errorf("hold what has changed in the lost time: %w", err)
		}
	}
	return nil
}
