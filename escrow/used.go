package escrow

import (
	"errors"
	"iter"

	"cadastre/internal/linesort"
	"cadastre/registry"
)

// domainKey, hostKey and contactKey are the prefixes of objects' keys. They sort in the order in
// which a deposit has the kinds, so that hosts and contacts can share one sorter and its limit on
// memory.
const domainKey, hostKey, contactKey = "0", "1", "2"

// keysUsedBy yields the keys of the contacts and hosts of a domain, some of them more than once.
func keysUsedBy(d *registry.Domain) iter.Seq[string] {
	return func(yield func(string) bool) {
		if d.Registrant != "" && !yield(contactKey+d.Registrant.Key()) {
			return
		}
		for _, link := range d.Contacts {
			if !yield(contactKey + link.ID.Key()) {
				return
			}
		}
		for _, host := range d.NameServers {
			if !yield(hostKey + string(host)) {
				return
			}
		}
	}
}

// usedKeys holds the keys of the hosts and contacts that domains use. They are added in any order
// and queried in key order.
type usedKeys struct {
	sorter linesort.Sorter
	recent map[string]bool
	next   func() (string, bool)
	stop   func()
	key    string
	more   bool
	err    error
}

func (u *usedKeys) add(key string) error {
	if u.recent[key] {
		return nil
	}
	if len(u.recent) == recentNames {
		clear(u.recent)
	}
	u.recent[key] = true
	return u.sorter.Add([]byte(key), "")
}

// has reports whether the key was added. It must be called with keys in ascending order.
func (u *usedKeys) has(key string) bool {
	if u.next == nil {
		u.next, u.stop = iter.Pull(u.each)
		u.key, u.more = u.next()
	}
	for u.more && u.key < key {
		u.key, u.more = u.next()
	}
	return u.more && u.key == key
}

func (u *usedKeys) each(yield func(string) bool) {
	enough := errors.New("enough")
	err := u.sorter.Each(func(key []byte, _ string) error {
		if !yield(string(key)) {
			return enough
		}
		return nil
	})
	if !errors.Is(err, enough) {
		u.err = err
	}
}

func (u *usedKeys) close() {
	if u.stop != nil {
		u.stop()
	}
	u.sorter.Remove()
}
