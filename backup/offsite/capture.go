package offsite

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"cadastre/backup"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// chainLifetime bounds the age of a chain, and so how long it carries erased rows along.
	chainLifetime = 24 * time.Hour
	// chainSpread ends a chain up to this much sooner, so that voters do not send all rows together.
	chainSpread = time.Hour
)

// chain is what a sender remembers about the chain that it is writing. A chain is a series of
// copies, of which the first has all rows and each later one adds the changes.
type chain struct {
	name        string
	endsAt      time.Time
	earlyCopies int
	// last is the manifest of the newest copy. unsent (below) holds the objects of that copy that
	// are not in the storage yet.
	last     Manifest
	position *backup.Position
	unsent   *spool
	// kit has the blobs with the erasures, keys and settings of the newest copy, by the checksums
	// of their content.
	kit map[string]Blob
}

func (c *chain) isOver() bool { return time.Now().After(c.endsAt) }

// capture puts the next copy into the spool, unless the state has not changed since the last copy.
func (s *Sender) capture(ctx context.Context) error {
	log := s.cfg.Store.UnsentLog()
	err := store.ErrChangesUnknown
	if s.chain != nil && len(s.chain.last.Parts) < backup.MaxSeriesParts {
		err = s.cfg.Store.View(func(tx *store.ReadTx) error {
			if index, _ := tx.Applied(); index == s.chain.last.Info.AppliedIndex {
				return nil
			}
			return s.extend(ctx, tx, *s.chain)
		})
	}
	if errors.Is(err, store.ErrChangesUnknown) {
		s.chain = nil
		if err = log.Begin(); err == nil {
			err = s.cfg.ReadAll(ctx, s.beginChain)
		}
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(s.cfg.SpoolDir))
	}
	// This trims the change log of what was logged before the previous copy. Later entries stay,
	// because a change that was logged just before this copy may have been committed after the
	// copy's view was taken.
	return errors.Join(log.Trim(), log.Begin())
}

func (s *Sender) beginChain(ctx context.Context, tx *store.ReadTx) error {
	self := s.cfg.Credentials.Identity()
	now := time.Now()
	return s.extend(ctx, tx, chain{
		name:   fmt.Sprintf("%s/%s-%s-%08x", self.ClusterID, now.UTC().Format(timeLayout), self.Name, rand.Uint32()),
		endsAt: now.Add(chainLifetime - rand.N(chainSpread)),
	})
}

// extend adds a copy of the view to c, which becomes the sender's chain if all goes well.
func (s *Sender) extend(ctx context.Context, tx *store.ReadTx, c chain) (err error) {
	if tx.Outbox().IsHeldByRestore() { // The state was replaced while this call waited for its turn.
		return errors.New("the registry has been restored")
	}
	number := len(c.last.Parts)
	if c.unsent, err = newSpool(&s.cfg, number); err != nil {
		return err
	}
	rows, err := c.unsent.add("rows", func(to io.Writer) (err error) {
		if c.position == nil {
			c.position, err = backup.WriteAllRows(ctx, tx, to)
		} else {
			c.position, err = c.position.WriteChanges(ctx, tx, s.cfg.Store.UnsentLog(), to)
		}
		return err
	})
	if err != nil {
		return err
	}
	info := *c.position.Info
	info.Node = s.cfg.Credentials.Identity().Name
	info.ProgramVersion = s.cfg.ProgramVersion
	info.TakenAt = time.Now().UTC()
	c.last = Manifest{
		Format:     manifestFormat,
		Name:       fmt.Sprintf("%s/%s-%03d%s", c.name, info.StateAt.UTC().Format(timeLayout), number, manifestSuffix),
		Info:       info,
		RestoredAt: s.cfg.RestoredAt(tx),
		Revoked:    tx.RevokedNodes(),
		Parts:      append(slices.Clip(c.last.Parts), rows),
	}
	for _, n := range tx.Nodes() {
		member := Member{ID: n.ID, Address: n.GRPCAddress, IsVoter: n.Role == registry.RoleVoter}
		c.last.Members = append(c.last.Members, member)
	}
	if err := s.addKit(tx, &c); err != nil {
		return err
	}
	if c.unsent.manifest, err = s.seal(&c.last); err != nil {
		return err
	}
	s.chain = &c
	return nil
}

// addKit adds the kit to a copy: the erasures, keys and settings that a restore needs besides the
// rows. An item that has not changed is not sent again.
func (s *Sender) addKit(tx *store.ReadTx, c *chain) error {
	sent := c.kit
	c.kit = map[string]Blob{}
	for _, item := range []struct {
		name  string
		value any
		blob  *Blob
	}{
		{"erasures", tx.Erasures(), &c.last.Erasures},
		{"keys", s.keys(tx), &c.last.Keys},
		{"settings", s.cfg.Settings(), &c.last.Settings},
	} {
		content, err := json.Marshal(item.value)
		if err != nil {
			return err
		}
		sum := checksum(content)
		blob := sent[sum]
		if blob == nil {
			blob, err = c.unsent.add(item.name, func(to io.Writer) error {
				_, err := to.Write(content)
				return err
			})
		}
		if err != nil {
			return err
		}
		c.kit[sum] = blob
		*item.blob = blob
	}
	return nil
}

// keys returns the keys in use, the oldest of each zone first.
func (s *Sender) keys(tx *store.ReadTx) (keys []Key) {
	for _, tld := range tx.TLDs() {
		byAge := func(a, b registry.ZoneKey) int { return a.CreatedAt.Compare(b.CreatedAt) }
		for _, k := range slices.SortedStableFunc(slices.Values(tx.ZoneKeys(tld.Name)), byAge) {
			if k.State == registry.KeyRemoved {
				continue
			}
			// A key that a voter lacks is reported by a separate health finding.
			private, err := s.cfg.Keys.Private(&k)
			keys = append(keys, Key{
				TLD: k.TLD, ID: k.ID, Tag: k.Tag, Role: k.Role, Algorithm: k.Algorithm, Public: k.PublicKey,
				Private: private, InHSM: err != nil && s.cfg.Keys.IsShared(&k),
			})
		}
	}
	return keys
}

func (s *Sender) seal(m *Manifest) ([]byte, error) {
	document, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	signed, err := s.cfg.Credentials.SignDocument(document)
	if err != nil {
		return nil, err
	}
	content, err := json.Marshal(signed)
	if err != nil {
		return nil, err
	}
	return encrypt(s.cfg.Recipient, content)
}
