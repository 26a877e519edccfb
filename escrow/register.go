package escrow

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// register gives access to the registry's objects at one instant, either the present or a past
// midnight.
type register interface {
	EachDomain(fn func(*registry.Domain) bool)
	EachHost(fn func(*registry.Host) bool)
	EachContact(fn func(*registry.Contact) bool)
	EachReserved(tld registry.DomainName, after string, fn func(registry.ReservedLabel) bool)
	LabelsInCases(tld registry.DomainName) []string
	Domain(name registry.DomainName) (*registry.Domain, bool)
	TLD(name registry.DomainName) (*registry.TLD, bool)
	TLDs() []*registry.TLD
	Registrars() []*registry.Registrar
}

// present is the register of the present state.
type present struct{ *store.ReadTx }

// EachContact calls fn for the contacts, by the keys of their ids, until it returns false.
func (p present) EachContact(fn func(*registry.Contact) bool) { p.EachContactFrom("", "", fn) }

// registerAt returns the register as it was just before an instant, or as it is for the zero time.
func registerAt(tx *store.ReadTx, at time.Time) (register, error) {
	if at.IsZero() {
		return present{tx}, nil
	}
	if !at.Equal(at.Truncate(24 * time.Hour)) {
		return nil, &registry.Error{
			Code: registry.CodeParameterRange, Field: "date", Value: at.UTC().Format(time.RFC3339), Reason: "a deposit must be as of a midnight (UTC)",
		}
	}
	date := at.UTC().Format(time.DateOnly)
	if tx.Now().Before(at) {
		return nil, &registry.Error{Code: registry.CodeParameterRange, Field: "date", Value: date,
			Reason: "registry time is " + tx.Now().UTC().Format(time.RFC3339) + ": that day has not begun"}
	}
	if len(tx.DueUntil(at.Add(-time.Millisecond), 1)) > 0 {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Field: "date", Value: date,
			Reason: "the registry is still busy with what was due before that midnight; ask again in a minute"}
	}
	return tx.Before(at), nil
}
