package store

import "cadastre/registry"

const tableDelegationPace table = 0xaf // registrar → how many delegations it changes

// DelegationPace returns the counts of a registrar, which are zero if it has none.
func (tx *ReadTx) DelegationPace(id registry.RegistrarID) registry.DelegationPace {
	value, _ := tx.get(tableDelegationPace.key().tail(string(id)))
	pace := readValue("pace of changes", value, delegationPaceFields)
	pace.Registrar = id
	return pace
}

// PutDelegationPace writes the counts of a registrar's changes to delegations.
func (tx *Tx) PutDelegationPace(pace *registry.DelegationPace) {
	tx.set(tableDelegationPace.key().tail(string(pace.Registrar)), writeRow(pace, delegationPaceFields))
}

// Surges returns the counts of the registrars that have a surge.
func (tx *ReadTx) Surges() (surges []registry.DelegationPace) {
	now := tx.Now()
	tx.scan(tableDelegationPace.key(), nil, func(rest, value []byte) bool {
		if pace := readValue("pace of changes", value, delegationPaceFields); pace.HasSurge(now) {
			pace.Registrar = registry.RegistrarID(rest)
			surges = append(surges, pace)
		}
		return true
	})
	return surges
}

func delegationPaceFields(f *fields, p *registry.DelegationPace) {
	messages(f, 1, &p.Recent, changesAtFields)
	messages(f, 2, &p.Peaks, changesAtFields)
	message(f, 3, &p.Dismissed, p.Dismissed.Changes > 0, changesAtFields)
	f.time(4, &p.Surge.Since)
	f.time(5, &p.Surge.Last)
	number(f, 6, &p.Surge.Changes)
	number(f, 7, &p.Surge.Usual)
	f.flag(8, &p.Surge.IsUndone)
}

func changesAtFields(f *fields, c *registry.ChangesAt) {
	f.time(1, &c.At)
	number(f, 2, &c.Changes)
}
