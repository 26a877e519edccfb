package store

import "cadastre/registry"

// EachChanged calls fn with the name, or the key of the id, of each domain, host and contact that
// was made, changed or deleted since the instant. A host comes with all the names that it has had
// since, and a name may come more than once. isComplete is false if fn returned false, or if
// changes were not yet being recorded at the instant.
func (p *Past) EachChanged(fn func(kind registry.ObjectKind, key string) bool) (isComplete bool) {
	goesOn := true
	visit := func(roid registry.ROID, v *Version) bool {
		switch v.Kind {
		case registry.KindDomain:
			goesOn = fn(v.Kind, v.Key)
		case registry.KindContact:
			goesOn = fn(v.Kind, registry.ContactID(v.Key).Key())
		case registry.KindHost:
			then, _ := p.version(roid)
			goesOn = fn(v.Kind, v.Key) && (then == nil || fn(v.Kind, then.Key))
		}
		return goesOn
	}
	isComplete = p.eachEntrySince(func(index uint64, changes []Change) bool {
		for i := range changes {
			if c := &changes[i]; c.ROID != "" && !visit(c.ROID, p.tx.versionOfChange(index, c)) {
				return false
			}
		}
		return true
	})
	if isComplete {
		p.eachMadeSince(visit)
	}
	return isComplete && goesOn
}

// Host returns the host object that had the name.
func (p *Past) Host(name registry.DomainName) (*registry.Host, bool) {
	for _, roid := range p.tx.ROIDsOf(registry.KindHost, string(name)) {
		if h, found := p.hostNamed(string(name), roid); found {
			return h, true
		}
	}
	return nil, false
}

// hostNamed returns the host with the ROID if it existed at the instant and had the name.
func (p *Past) hostNamed(name string, roid registry.ROID) (*registry.Host, bool) {
	switch v, isPresent := p.version(roid); {
	case v != nil && v.Key == name:
		return v.Host(), true
	case v == nil && isPresent:
		return p.tx.Host(registry.DomainName(name))
	default:
		return nil, false
	}
}

// Contact returns the contact that had the id.
func (p *Past) Contact(id registry.ContactID) (*registry.Contact, bool) {
	for _, roid := range p.tx.ROIDsOf(registry.KindContact, id.Key()) {
		v, isPresent := p.version(roid)
		if v != nil {
			p.hasReadErased = p.hasReadErased || v.IsErased
			return v.Contact(), true
		}
		if isPresent {
			return p.tx.Contact(id)
		}
	}
	return nil, false
}

// HasReadErased reports whether Contact has returned a version that an erasure has changed.
func (p *Past) HasReadErased() bool { return p.hasReadErased }

// LastLateEntry returns the index of the latest log entry that did, to one of the domains read so
// far, something that was due before the instant. It returns 0 if there is none. A Past for the
// same instant gave different results before that entry was applied.
func (p *Past) LastLateEntry() uint64 { return p.lastLateEntry }
