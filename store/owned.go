package store

import "cadastre/registry"

// tableOwned has the organisations and applications of each registrar, from
// registry.LevelRegistrarIndex on.
const tableOwned table = 0x18 // registrar, kind, id

// TaskOwned adds the organisations and applications that have no row in tableOwned yet. Its cursor
// is the key of the next object, and is empty once none is left. Only a move between registrars
// needs the index, so the first move finishes what was not indexed when the level was raised.
const TaskOwned TaskKind = 183

func ownedPrefix(id registry.RegistrarID, kind registry.ObjectKind) key {
	return append(tableOwned.key().str(string(id)), byte(kind))
}

func ownedOrgKeys(o *registry.Org) []key {
	if o == nil {
		return nil
	}
	return []key{ownedPrefix(o.Sponsor, registry.KindOrg).tail(o.ID.Key())}
}

func ownedApplicationKeys(a *registry.Application) []key {
	if a == nil {
		return nil
	}
	return []key{ownedPrefix(a.Domain.Sponsor, registry.KindApplication).tail(a.ID)}
}

// moveOwnedApplication updates the application's row in tableOwned. It is called before the
// application is written. a is nil if the application is deleted.
func (tx *Tx) moveOwnedApplication(id string, a *registry.Application) {
	old, _ := tx.Application(id)
	tx.moveOfRegistrar(ownedApplicationKeys(old), ownedApplicationKeys(a))
}

// FindsOwned reports whether tableOwned is complete, so that EachOrgOf and EachApplicationOf find
// every object.
func (tx *ReadTx) FindsOwned() bool {
	cursor, isBegun := tx.Task(TaskOwned, "")
	return isBegun && cursor == ""
}

// BackfillOwned adds up to ofRegistrarStep more organisations and applications to tableOwned,
// unless the table is complete.
func (tx *Tx) BackfillOwned() {
	if tx.FindsOwned() {
		return
	}
	cursor, _ := tx.Task(TaskOwned, "")
	var rows []key // collected first, so that writes do not disturb the scan
	next := ""
	for _, t := range []table{tableApplication, tableOrg} {
		if next != "" || (cursor != "" && table(cursor[0]) > t) {
			continue
		}
		tx.scan(t.key(), key(max(cursor, string(t.key()))), func(rest, value []byte) bool {
			switch {
			case len(rows) == ofRegistrarStep:
				next = string(t.key().bytes(rest))
			case t == tableOrg:
				rows = append(rows, ownedOrgKeys(decodeOrg(value))...)
			default:
				rows = append(rows, ownedApplicationKeys(decodeApplication(string(rest), value))...)
			}
			return next == ""
		})
	}
	tx.moveIndexes(nil, rows)
	tx.PutTask(TaskOwned, "", next)
}

// EachOrgOf calls fn for a registrar's organisations after the given one, by the keys of their ids,
// until it returns false.
func (tx *ReadTx) EachOrgOf(id registry.RegistrarID, after string, fn func(place string, o *registry.Org) bool) {
	tx.eachNameIn(ownedPrefix(id, registry.KindOrg), after, func(place registry.DomainName) bool {
		o, found := tx.Org(registry.OrgID(place))
		return !found || fn(string(place), o)
	})
}

// EachApplicationOf is EachOrgOf for applications.
func (tx *ReadTx) EachApplicationOf(id registry.RegistrarID, after string, fn func(place string, a *registry.Application) bool) {
	tx.eachNameIn(ownedPrefix(id, registry.KindApplication), after, func(place registry.DomainName) bool {
		a, found := tx.Application(string(place))
		return !found || fn(string(place), a)
	})
}
