package store

import (
	"slices"
	"strings"

	"cadastre/registry"
)

// idleMark stands before a domain's name in tableHostUse and tableAttributeOf if its own name servers
// are not in the zone. It sorts after all names, so that those who need a server's addresses come first.
// A domain gets the mark when it is written from registry.LevelIdleUsers on; one without may be idle too.
const idleMark = "~\x01"

func isIdle(d *registry.Domain) bool { return d != nil && (d.Redirect != nil || !d.IsDelegated()) }

// serverUseKeys calls fn with the row for each name server of a domain, without and with the mark.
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

// moveIdleUses follows the moves of the other indexes, which know only rows without the mark. old or d
// is nil where there is none.
func (tx *Tx) moveIdleUses(old, d *registry.Domain) {
	wasIdle := isIdle(old)
	isIdleNow := isIdle(d)
	if !wasIdle && !isIdleNow || tx.FeatureLevel() < registry.LevelIdleUsers {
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

// withIdleMarks returns the index rows of a domain with the marks that they may have and have.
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

// EachActiveAttributeUser is that for EachAttributeUser.
func (tx *ReadTx) EachActiveAttributeUser(server registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachUnmarkedUser(tableAttributeOf.key().str(string(server)), "", fn)
}

func (tx *ReadTx) eachUnmarkedUser(prefix key, after string, fn func(registry.DomainName) bool) {
	tx.eachNameIn(prefix, after, func(name registry.DomainName) bool {
		return !strings.HasPrefix(string(name), idleMark) && fn(name)
	})
}

// eachServerUser calls fn for the users of a name server in one of the two tables, with and without the
// mark, by name and after the given one, until it returns false.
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
