package privacy

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxRelatedVersions bounds the versions of one contact among which an erasure looks for the person.
const maxRelatedVersions = 1000

// ContactVersion is a version of a contact, and whether it describes the person who is erased.
type ContactVersion struct {
	Contact *registry.Contact
	Place   registry.LogPlace
	IsOwn   bool
}

// LatestVersions returns up to maxRelatedVersions versions of a contact, latest first, leaving out
// the version that records its deletion. isComplete reports whether there are no older versions.
func LatestVersions(tx *store.ReadTx, roid registry.ROID) (versions []ContactVersion, isComplete bool) {
	isComplete = true
	tx.VersionsBack(roid, math.MaxUint64, 0, func(v *store.Version) bool {
		if isComplete = len(versions) < maxRelatedVersions; isComplete && !v.Deleted {
			versions = append(versions, ContactVersion{Contact: v.Contact(), Place: v.Place()})
		}
		return isComplete
	})
	return versions, isComplete
}

// ContactToErase returns the contact that a command names, or why nothing can be erased now.
func ContactToErase(tx *store.ReadTx, c *fsmpb.ContactErase) (registry.ROID, error) {
	if tx.FeatureLevel() < registry.LevelErasure {
		return "", core.Refuse(registry.CodeFeatureLevel, "id", c.GetId(), "erasure needs feature level %d: run cadastre cluster raise-level", registry.LevelErasure)
	}
	if !tx.KnowsFormerUses() || tx.IsIndexingForErasures() {
		return "", core.Refuse(registry.CodeConflict, "id", c.GetId(), "the history is still being indexed since the feature level was raised: try again later")
	}
	return namedContact(tx, c)
}

func namedContact(tx *store.ReadTx, c *fsmpb.ContactErase) (registry.ROID, error) {
	roid, err := FindContact(tx, "id", c.GetId())
	if all := tx.ROIDsOf(registry.KindContact, registry.ContactID(c.GetId()).Key()); err != nil && len(all) > 0 && tx.FeatureLevel() < registry.LevelOwnContactID {
		return contactAtLevel6(tx, c, all)
	}
	return roid, err
}

// FindContact returns the contact that has the ROID or has had the id. An id that several contacts have
// had is not enough, since they may be different people.
func FindContact(tx *store.ReadTx, field, name string) (registry.ROID, error) {
	if v := tx.LastVersionOf(registry.ROID(name)); v != nil && v.Kind == registry.KindContact {
		return registry.ROID(name), nil
	}
	switch all := tx.ROIDsOf(registry.KindContact, registry.ContactID(name).Key()); len(all) {
	case 0:
		return "", core.Refuse(registry.CodeObjectDoesNotExist, field, name, "no contact ever had this id or ROID")
	case 1:
		return all[0], nil
	default:
		return "", core.Refuse(registry.CodeConflict, field, name,
			"%d contacts have had this id, the latest being %s and the one before it %s: name one by its ROID; see: cadastre history",
			len(all), all[len(all)-1], all[len(all)-2])
	}
}

// ContactsToKeep resolves names, which are ids or ROIDs, to contacts in related. It refuses a name
// that matches none of them.
func ContactsToKeep(tx *store.ReadTx, related []registry.ROID, names []string) (kept []registry.ROID, err error) {
	for _, name := range names {
		hadID := tx.ROIDsOf(registry.KindContact, registry.ContactID(name).Key())
		count := len(kept)
		for _, roid := range related {
			if string(roid) == name || slices.Contains(hadID, roid) {
				kept = append(kept, roid)
			}
		}
		if len(kept) == count {
			return nil, core.Refuse(registry.CodeParameterPolicy, "keep", name,
				"only a copy or an original of the contact can be left out: give an id or a ROID from its list")
		}
	}
	return kept, nil
}

// VersionRanges returns ascending numbers as ranges, such as "1-3" and "5".
func VersionRanges(numbers []int) (ranges []string) {
	for from, to := 0, 0; from < len(numbers); from = to + 1 {
		for to = from; to+1 < len(numbers) && numbers[to+1] == numbers[to]+1; {
			to++
		}
		text := strconv.Itoa(numbers[from])
		if to > from {
			text += "-" + strconv.Itoa(numbers[to])
		}
		ranges = append(ranges, text)
	}
	return ranges
}

// NameVersions returns words such as "version 2" or "versions 1-3, 5".
func NameVersions(numbers []int) string {
	if len(numbers) == 1 {
		return "version " + strconv.Itoa(numbers[0])
	}
	return "versions " + strings.Join(VersionRanges(numbers), ", ")
}
