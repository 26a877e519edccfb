package history

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The command line and the console get the personal data of a contact only from this package, and
// only with a Look. Staff get a Look only after their access has been recorded in the disclosure
// log.

const (
	// LookLasts is how long a contact's data stays visible to a member of staff who gave a reason
	// in the console.
	LookLasts = 15 * time.Minute
	// maxRecentLooks is the number of the latest entries of the disclosure log that are searched
	// for such an access.
	maxRecentLooks = 1000
	// maxRecordsAtOnce lets the records of one page of a list take one round trip.
	maxRecordsAtOnce = 64
	// recordTimeout makes a read give up on a cluster without a leader long before the read's own
	// deadline.
	recordTimeout = 5 * time.Second
)

// Look is the permission to see the personal data of a contact; it is said to "open" the contact.
// The zero value opens no contact.
type Look struct {
	// contact is the key of the contact's id.
	contact string
	// sponsor is the registrar whose own contacts are open.
	sponsor registry.RegistrarID
	// isOwn is set for a contact's look at itself. It leaves out what was written for staff and
	// registrars, because nobody reviews the copy before the person gets it.
	isOwn bool
}

// Opens reports whether the look is for the contact.
func (l Look) Opens(c *registry.Contact) bool {
	return l.contact == c.ID.Key() || (l.sponsor != "" && l.sponsor == c.Sponsor)
}

// SponsorLook is the look of a registrar at its own contacts, which needs no record.
func SponsorLook(id registry.RegistrarID) Look { return Look{sponsor: id} }

// OwnLook is the look of a contact at itself, which needs no record.
func OwnLook(c *registry.Contact) Look { return Look{contact: c.ID.Key(), isOwn: true} }

// RecentLook returns the look of a member of staff who has given a reason for the contact within
// LookLasts, and otherwise the zero value.
func RecentLook(tx *store.ReadTx, staff string, c *registry.Contact) Look {
	key := KeyToDisclose(tx, c)
	if slices.ContainsFunc(tx.Disclosures("", 0, maxRecentLooks), func(d registry.Disclosure) bool {
		return d.GrantID == "" && d.Via == "" && d.Requester == staff && strings.EqualFold(d.Key, key) && !d.At.Before(c.CreatedAt) && tx.Now().Sub(d.At) < LookLasts
	}) {
		return Look{contact: c.ID.Key()}
	}
	return Look{}
}

// Sight is what one record of the disclosure log says that its reader has seen, and why.
type Sight struct {
	Kind         registry.ObjectKind
	Key, Purpose string
}

// RecordAll records that the reader sees the present data of several objects, as on a page of a
// list. A record counts for LookLasts, so that filtering and reloading do not fill the log.
func (r *Reader) RecordAll(ctx context.Context, tx *store.ReadTx, sights []Sight) error {
	isRecorded := map[Sight]bool{}
	for _, d := range tx.Disclosures("", 0, maxRecentLooks) {
		if d.GrantID == "" && d.Requester == r.Staff && tx.Now().Sub(d.At) < LookLasts {
			isRecorded[Sight{d.Kind, d.Key, d.Purpose}] = true
		}
	}
	var all errgroup.Group
	all.SetLimit(maxRecordsAtOnce)
	for _, sight := range sights {
		if !isRecorded[sight] {
			isRecorded[sight] = true
			reader := *r
			reader.Purpose = sight.Purpose
			all.Go(func() error { return reader.Record(ctx, sight.Kind, sight.Key, registry.ViaStatus) })
		}
	}
	return all.Wait()
}

// KeyOfLook returns the key under which a look at a contact is recorded. An id stands for the last
// contact that has had it, so an earlier contact is recorded under its ROID. roid is "" if it is
// not known.
func KeyOfLook(tx *store.ReadTx, id registry.ContactID, roid registry.ROID) string {
	if all := tx.ROIDsOf(registry.KindContact, id.Key()); roid != "" && len(all) > 0 && all[len(all)-1] != roid {
		return string(roid)
	}
	return string(id)
}

// KeyToDisclose is KeyOfLook for the command contact_disclose, which takes no ROID at older levels.
func KeyToDisclose(tx *store.ReadTx, c *registry.Contact) string {
	if tx.FeatureLevel() < registry.LevelOwnContactID {
		return string(c.ID)
	}
	return KeyOfLook(tx, c.ID, c.ROID)
}

// Proposer commits a command.
type Proposer interface {
	Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error)
}

// Reader is a member of staff who is about to read personal data on a node.
type Reader struct {
	Cluster     Proposer
	Node, Staff string
	// Level is the cluster's feature level. Below registry.LevelRecordedLooks the log has no command
	// for the record, and nothing is recorded.
	Level uint32
	// Purpose is the reason given, if any.
	Purpose string
}

// PurposeOfRequest returns the purpose of a look at a request from the site for registrants.
func PurposeOfRequest(id string) string { return "request " + id }

// Open records that the reader sees the contact that has the id, and only then returns the look.
func (r *Reader) Open(ctx context.Context, id registry.ContactID, via registry.Via) (Look, error) {
	return r.OpenAs(ctx, id, string(id), via)
}

// OpenAs is Open for any of the contacts that have had the id. key is its KeyOfLook.
func (r *Reader) OpenAs(ctx context.Context, id registry.ContactID, key string, via registry.Via) (Look, error) {
	if err := r.Record(ctx, registry.KindContact, key, via); err != nil {
		return Look{}, err
	}
	return Look{contact: id.Key()}, nil
}

// Record records in the disclosure log that the reader gets the personal data of an object. Kind 0
// stands for all objects.
func (r *Reader) Record(ctx context.Context, kind registry.ObjectKind, key string, via registry.Via) error {
	if r.Level < registry.LevelRecordedLooks {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	result, err := r.Cluster.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "admin"},
		Body: &fsmpb.Command_DisclosureRecord{DisclosureRecord: &fsmpb.DisclosureRecord{
			Staff: r.Staff, Via: string(via), Purpose: r.Purpose, Kind: uint32(kind), Key: key, Node: r.Node,
		}},
	})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil {
		return fmt.Errorf("record who reads personal data: %w", err)
	}
	return nil
}

// ChangesBetween returns the facts in which two versions of an object differ. For personal data
// that the look does not open, it gives only the names of the facts, without their values.
func ChangesBetween(old, next *store.Version, roid registry.ROID, look Look) []Difference {
	if next.Kind != registry.KindContact {
		return Compare(FactsOf(old, roid, look), FactsOf(next, roid, look))
	}
	whole := Look{contact: next.Contact().ID.Key()}
	all := Compare(FactsOf(old, roid, whole), FactsOf(next, roid, whole))
	shown := Compare(FactsOf(old, roid, look), FactsOf(next, roid, look))
	for i := range all {
		all[i].Before = nil
		all[i].After = nil
		if at := slices.IndexFunc(shown, func(d Difference) bool { return d.Name == all[i].Name }); at >= 0 {
			all[i] = shown[at]
		}
	}
	return all
}
