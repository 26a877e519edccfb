package privacy

import (
	"cmp"
	"math"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// maxRelatedVersions bounds the versions of one contact among which an erasure looks for the person.
const maxRelatedVersions = 1000

// contactVersion is a version of a contact, and whether it describes the person who is erased.
type contactVersion struct {
	Contact *registry.Contact
	Place   registry.LogPlace
	isOwn   bool
}

// LatestVersions returns the latest versions of a contact without its deletion, the latest first, and
// whether those are all.
func LatestVersions(tx *store.ReadTx, roid registry.ROID) (versions []contactVersion, isComplete bool) {
	isComplete = true
	tx.VersionsBack(roid, math.MaxUint64, 0, func(v *store.Version) bool {
		if isComplete = len(versions) < maxRelatedVersions; isComplete && !v.Deleted {
			versions = append(versions, contactVersion{Contact: v.Contact(), Place: v.Place()})
		}
		return isComplete
	})
	return versions, isComplete
}

// tenure is the versions of a contact that follow one another and describe one person, the latest first.
type tenure []contactVersion

// tenuresOf cuts the versions, given the latest first, wherever the person may have changed. A version
// whose name is erased has only values that the next one has too, so it goes with that.
func tenuresOf(versions []contactVersion) (tenures []tenure) {
	for len(versions) > 0 {
		person, count := &registry.KnownPerson{}, 0
		for ; count < len(versions); count++ {
			c := versions[count].Contact
			if count > 0 && !c.IsNameless() && (person.SignIn(c) == "" || person.HasOtherNumberThan(c)) {
				break
			}
			person.Add(c)
		}
		tenures, versions = append(tenures, versions[:count]), versions[count:]
	}
	return tenures
}

// giveTo marks the versions as the person's, who is then known by their values too.
func (t tenure) giveTo(person *registry.KnownPerson) {
	for i := range t {
		t[i].isOwn = true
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
		sign, hasOtherNumber := "", false
		for _, v := range t {
			sign, hasOtherNumber = cmp.Or(sign, person.SignIn(v.Contact)), hasOtherNumber || person.HasOtherNumberThan(v.Contact)
		}
		switch {
		case t[0].isOwn || sign == "":
		case hasOtherNumber:
			doubt = "the " + sign + " is the same, but the identity number differs"
		default:
			t.giveTo(person)
			found = cmp.Or(found, "recognised by the "+sign)
		}
	}
	return cmp.Or(found, doubt)
}

// personToErase returns the person whom a contact describes now, or did when it was deleted, and the
// contact's versions with theirs marked. Once those are erased, the person is known by the versions
// that the erasure has spared in related contacts.
func personToErase(tx *store.ReadTx, roid registry.ROID, onlyFormer bool) (person *registry.KnownPerson, versions []contactVersion, isComplete bool) {
	person = &registry.KnownPerson{}
	versions, isComplete = LatestVersions(tx, roid)
	if tenures := tenuresOf(versions); len(tenures) > 0 && !tx.IsErased(roid) {
		tenures[0].giveTo(person)
		recognise(person, tenures)
	}
	if onlyFormer { // which may be meant for an earlier person of the contact
		return person, versions, isComplete
	}
	for _, spared := range tx.SparedVersions(roid) {
		if v := tx.VersionMadeAt(spared.ROID, spared.Place); v != nil && !v.Contact().IsNameless() {
			person.Add(v.Contact())
		}
	}
	return person, versions, isComplete
}
