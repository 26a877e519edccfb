package person

import (
	"slices"

	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

// Each transfer copies a name's contacts. A contact that many people share, such as a privacy
// service, thus has copies into which registrars have written the data of as many strangers. So a
// name alone identifies the person only along the copies that were made of the person's versions.

// family is all contacts that copies connect with the contacts that staff have named.
type family struct {
	tx     *store.ReadTx
	person *Person
	// all has every contact of the family, the nearest first.
	all      []registry.ROID
	isListed map[registry.ROID]bool
	// members are the contacts whose versions are compared with the person, the named contact first.
	members []*candidate
	member  map[registry.ROID]*candidate
	// kept are the contacts that staff leave out.
	kept map[registry.ROID]bool
	// namesakes are the other contacts that look like the person, but not enough, with the reason.
	namesakes map[registry.ROID]string
	// room is how many more members one erasure can cover. It is negative if there are too many.
	room int
}

func newFamily(tx *store.ReadTx) *family {
	return &family{
		tx: tx, person: &Person{}, room: 1 + store.MaxRelatedContacts(tx.FeatureLevel()),
		isListed: map[registry.ROID]bool{}, member: map[registry.ROID]*candidate{}, kept: map[registry.ROID]bool{},
	}
}

// add makes a contact that staff have named a member, and lists all that copies connect it with.
func (f *family) add(roid registry.ROID) *candidate {
	list := func(other registry.ROID) bool {
		if !f.isListed[other] {
			f.isListed[other] = true
			f.all = append(f.all, other)
		}
		return true
	}
	next := len(f.all)
	list(roid)
	for ; next < len(f.all); next++ {
		f.tx.EachLinkedContact(f.all[next], list)
	}
	if f.member[roid] == nil {
		f.admit(f.load(roid))
	}
	return f.member[roid]
}

func (f *family) load(roid registry.ROID) *candidate {
	c := &candidate{roid: roid, isKept: f.kept[roid]}
	c.versions, c.isComplete = privacy.LatestVersions(f.tx, roid)
	return c
}

func (f *family) admit(c *candidate) {
	f.member[c.roid] = c
	f.members = append(f.members, c)
	if !c.isDone {
		f.room--
	}
}

// grow admits the contacts that are the person's by what is known so far, and reports whether there were any.
func (f *family) grow() bool { return f.followOwnCopies() || f.searchOtherCopies() }

// join admits a contact that staff have not named.
func (f *family) join(c *candidate) {
	c.isDone = f.tx.IsErased(c.roid)
	f.admit(c)
}

// followOwnCopies admits the copies of the person's versions, and the contacts from which a version
// of the person was copied.
func (f *family) followOwnCopies() (hasGrown bool) {
	for i := 0; i < len(f.members) && f.room >= 0; i++ {
		c := f.members[i]
		f.tx.EachLinkedContact(c.roid, func(roid registry.ROID) bool {
			if f.member[roid] != nil {
				return true
			}
			if other := f.load(roid); f.wasPersonCopied(c, other) {
				f.join(other)
				hasGrown = true
			}
			return f.room >= 0
		})
	}
	return hasGrown
}

// wasPersonCopied reports whether two contacts described the person when the younger was made as a
// copy of the older. It asks both, because the version of either may be erased.
func (f *family) wasPersonCopied(a, b *candidate) bool {
	copiedAt := a.createdAt(f.tx)
	if other := b.createdAt(f.tx); copiedAt.Precedes(other) {
		copiedAt = other
	}
	return slices.ContainsFunc([]*candidate{a, b}, func(c *candidate) bool {
		i := slices.IndexFunc(c.versions, func(v privacy.ContactVersion) bool { return !copiedAt.Precedes(v.Place) })
		return i >= 0 && (c.versions[i].IsOwn || f.person.Compare(c.versions[i].Contact).MayBeSame())
	})
}

// createdAt returns the place of the contact's first version.
func (c *candidate) createdAt(tx *store.ReadTx) (place registry.LogPlace) {
	if c.isComplete && len(c.versions) > 0 {
		return c.versions[len(c.versions)-1].Place
	}
	if first := tx.FirstVersionOf(c.roid); first != nil {
		return first.Place()
	}
	return place
}

// searchOtherCopies admits the contacts that came from somebody else's version, and were then given
// more of the person's data than the name.
func (f *family) searchOtherCopies() (hasGrown bool) {
	f.namesakes = map[registry.ROID]string{}
	predecessors := f.predecessors()
	for _, roid := range f.all {
		if f.member[roid] != nil || f.room < 0 {
			continue
		}
		c := f.load(roid)
		alike := slices.IndexFunc(c.versions, func(v privacy.ContactVersion) bool { return f.person.Compare(v.Contact).Sign != "" })
		if alike < 0 {
			continue
		}
		if slices.ContainsFunc(c.versions, func(v privacy.ContactVersion) bool { return f.person.isSurely(v.Contact, predecessors) }) {
			f.join(c)
			hasGrown = true
		} else {
			f.namesakes[roid] = f.doubtAbout(c, f.person.Compare(c.versions[alike].Contact))
		}
	}
	return hasGrown
}

// doubtAbout says why a contact that is like the person stays, and how to erase it. It names the
// versions, because the whole contact includes that of the stranger from whom it was copied.
func (f *family) doubtAbout(c *candidate, like Likeness) string {
	var numbers []int
	for i, v := range slices.Backward(c.versions) {
		if f.person.Compare(v.Contact).MayBeSame() {
			numbers = append(numbers, len(c.versions)-i)
		}
	}
	if len(numbers) == 0 {
		return otherNumberRemark(like)
	}
	remark := "the " + like.Sign + " is the same, but no address that is only this person's; if it is theirs, add"
	for _, versions := range privacy.VersionRanges(numbers) {
		remark += " --take " + string(c.roid) + ":" + versions
	}
	return remark
}

// predecessors returns what is known of those whom the members described when they were made, if that
// was not the person.
func (f *family) predecessors() *Person {
	others := &Person{}
	for _, c := range f.members {
		if len(c.versions) == 0 {
			continue
		}
		if first := c.versions[len(c.versions)-1]; !first.IsOwn && !f.person.Compare(first.Contact).MayBeSame() {
			others.Add(first.Contact)
		}
	}
	return others
}
