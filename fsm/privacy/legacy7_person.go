package privacy

import (
	"cmp"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// tenure is a series of consecutive versions of a contact that describe one person, latest first.
type tenure []ContactVersion

// tenuresOf splits the versions, given latest first, wherever the person may have changed. A
// version whose name is erased has only values that the next version has too, so it joins that
// version's tenure.
func tenuresOf(versions []ContactVersion) (tenures []tenure) {
	for len(versions) > 0 {
		person := &registry.KnownPerson{}
		count := 0
		for ; count < len(versions); count++ {
			c := versions[count].Contact
			if count > 0 && !c.IsNameless() && (person.SignIn(c) == "" || person.HasOtherNumberThan(c)) {
				break
			}
			person.Add(c)
		}
		tenures = append(tenures, versions[:count])
		versions = versions[count:]
	}
	return tenures
}

// giveTo marks the versions as the person's, and adds their values to those by which the person is
// recognised.
func (t tenure) giveTo(person *registry.KnownPerson) {
	for i := range t {
		t[i].IsOwn = true
		person.Add(t[i].Contact)
	}
}

// recognise marks the tenures that are the person's, and says on what grounds. It goes back in time and
// then forward, because one tenure may show the name under which another is known.
func recognise(person *registry.KnownPerson, tenures []tenure) (grounds string) {
	var found, doubt string
	forward := slices.Clone(tenures)
	slices.Reverse(forward)
	for _, t := range slices.Concat(tenures, forward) {
		sign := ""
		hasOtherNumber := false
		for _, v := range t {
			sign = cmp.Or(sign, person.SignIn(v.Contact))
			hasOtherNumber = hasOtherNumber || person.HasOtherNumberThan(v.Contact)
		}
		switch {
		case t[0].IsOwn || sign == "":
		case hasOtherNumber:
			doubt = "the " + sign + " is the same, but the identity number differs"
		default:
			t.giveTo(person)
			found = cmp.Or(found, "recognised by the "+sign)
		}
	}
	return cmp.Or(found, doubt)
}

// personToErase returns the person whom a contact describes now, or described when it was deleted.
// It also returns the contact's versions, with IsOwn set on the person's. Once those versions are
// erased, the person is recognised by the versions that the erasure has spared in related contacts.
func personToErase(tx *store.ReadTx, roid registry.ROID, onlyFormer bool) (person *registry.KnownPerson, versions []ContactVersion, isComplete bool) {
	person = &registry.KnownPerson{}
	versions, isComplete = LatestVersions(tx, roid)
	if tenures := tenuresOf(versions); len(tenures) > 0 && !tx.IsErased(roid) {
		tenures[0].giveTo(person)
		recognise(person, tenures)
	}
	if onlyFormer { // An erasure of former values may be meant for an earlier person of the contact.
		return person, versions, isComplete
	}
	for _, spared := range tx.SparedVersions(roid) {
		if v := tx.VersionMadeAt(spared.ROID, spared.Place); v != nil && !v.Contact().IsNameless() {
			person.Add(v.Contact())
		}
	}
	return person, versions, isComplete
}
