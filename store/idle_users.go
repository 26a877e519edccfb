package store

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// idleMark precedes a domain's name in tableHostUse and tableAttributeOf if the domain is idle,
// which means that its own name servers are not in the zone. The mark sorts after all names, so
// that the domains which need a server's addresses come first. A domain gets the mark when it is
// written from registry.LevelIdleUsers on, so a domain without the mark may be idle too.
const idleMark = "~\x01"

func isIdle(d *registry.Domain) bool { return d != nil && (d.Redirect != nil || !d.IsDelegated()) }

// serverUseKeys calls fn for each name server of a domain, with the key of the index row without
// idleMark (plain) and with it (idle).
func serverUseKeys(d *registry.Domain, fn func(plain, idle key)) {
	both := func(prefix key) {
		fn(slices.Clone(prefix).tail(string(d.Name)), prefix.tail(idleMark).tail(string(d.Name)))
	}
	for _, host := range d.NameServers {
		both(tableHostUse.key().str(string(host)))
	}
	for i := range d.HostAttributes {
		both(tableAttributeOf.key().str(string(d.HostAttributes[i].Name)))
	}
}

// moveIdleUses adds or removes idleMark in a domain's rows. It runs after the other indexes were
// updated, because their code knows only rows without the mark. old is nil for a new domain, and d
// is nil for a deleted one.
func (tx *Tx) moveIdleUses(old, d *registry.Domain) {
	wasIdle := isIdle(old)
	isIdleNow := isIdle(d)
	if (!wasIdle && !isIdleNow) || tx.FeatureLevel() < registry.LevelIdleUsers {
		return
	}
	if wasIdle {
		serverUseKeys(old, func(_, idle key) { tx.del(idle) })
	}
	if d == nil {
		return
	}
	serverUseKeys(d, func(plain, idle key) {
		if isIdleNow {
			tx.del(plain)
			tx.set(idle, nil)
		} else {
			tx.set(plain, nil)
		}
	})
}

// withIdleMarks returns keys, the index rows of a domain, with each key replaced by its marked form
// if the domain is idle and the marked row exists.
func (tx *ReadTx) withIdleMarks(d *registry.Domain, keys []key) []key {
	if !isIdle(d) {
		return keys
	}
	serverUseKeys(d, func(plain, idle key) {
		for i := range keys {
			if slices.Equal(keys[i], plain) && tx.has(idle) {
				keys[i] = idle
			}
		}
	})
	return keys
}

// EachActiveHostUser is EachHostUser without most of the domains that are redirected or not delegated.
func (tx *ReadTx) EachActiveHostUser(name registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachUnmarkedUser(tableHostUse.key().str(string(name)), "", fn)
}

// EachActiveAttributeUser is EachAttributeUser without most of the domains that are redirected or
// not delegated.
func (tx *ReadTx) EachActiveAttributeUser(server registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachUnmarkedUser(tableAttributeOf.key().str(string(server)), "", fn)
}

func (tx *ReadTx) eachUnmarkedUser(prefix key, after string, fn func(registry.DomainName) bool) {
	tx.eachNameIn(prefix, after, func(name registry.DomainName) bool {
		return !strings.HasPrefix(string(name), idleMark) && fn(name)
	})
}

// eachServerUser calls fn for the domains that use a name server according to t, which is
// tableHostUse or tableAttributeOf, until fn returns false. It merges the rows with and without
// idleMark in the order of their names, and begins after the name after.
func (tx *ReadTx) eachServerUser(t table, server registry.DomainName, after string, fn func(registry.DomainName) bool) {
	nextIdle := func(after string) (next registry.DomainName) {
		tx.eachNameIn(t.key().str(string(server)).tail(idleMark), after, func(name registry.DomainName) bool {
			next = name
			return false
		})
		return next
	}
	idle := nextIdle(after)
	goesOn := true
	idleBefore := func(name registry.DomainName) bool {
		for goesOn && idle != "" && idle < name {
			if goesOn = fn(idle); goesOn {
				idle = nextIdle(string(idle))
			}
		}
		return goesOn
	}
	tx.eachUnmarkedUser(t.key().str(string(server)), after, func(name registry.DomainName) bool {
		goesOn = idleBefore(name) && fn(name)
		return goesOn
	})
	if goesOn && idle != "" && fn(idle) {
		tx.eachNameIn(t.key().str(string(server)).tail(idleMark), string(idle), fn)
	}
}
