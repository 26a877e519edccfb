package offsite

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"time"

	"cadastre/backup"
	"cadastre/backup/storage"
	"cadastre/registry"
)

// Plan has what a node needs to fetch one copy. Its file keys decrypt only that copy and the newest, but it does
// contain the storage's login and the DNSSEC keys.
type Plan struct {
	Storage storage.Config `json:"storage"`
	// Copy is the source of the rows. Newest is the source of the erasures, keys and settings,
	// because going back to an older copy undoes neither an erasure nor a change of the parent's DS
	// record. Keys has the keys of both, since the parent may point to either.
	Copy     *Manifest `json:"copy"`
	Newest   *Manifest `json:"newest"`
	Keys     []Key     `json:"keys"`
	FileKeys fileKeys  `json:"file_keys"`
	// GoesBack is set if an earlier state was asked for, which knowingly drops later changes.
	GoesBack bool `json:"goes_back,omitempty"`
	// HasNewestRows is set if Newest is later than Copy, and FetchNewest can read it. IsNewestLast is set if
	// the storage has no later copy than Newest, not even a damaged or an excluded one.
	HasNewestRows bool `json:"has_newest_rows,omitempty"`
	IsNewestLast  bool `json:"is_newest_last,omitempty"`
	// LoginsFrom is when the restore was decided. Earlier logins of staff are held. It is zero if
	// the plan is carried out at once.
	LoginsFrom time.Time `json:"logins_from,omitzero"`
}

// Found is a plan, with what a person should see before it is carried out.
type Found struct {
	Plan
	// Senders has the newest settings of each voter, beginning with the voter that sent the newest
	// copy. Unknown says, for each voter not in Senders, why its settings are missing.
	Senders []SenderSettings
	Unknown []string
	// LaterErasures and LaterKeys are what the newest copy has beyond the chosen one.
	LaterErasures []registry.Erasure
	LaterKeys     []Key
	// EndedKeys are the keys of the chosen copy that the newest copy no longer has.
	EndedKeys []Key
	// Skipped says why the erasures and keys of an even newer copy could not be used. It is nil if
	// there is no such copy.
	Skipped error
	// NewestFault says why the rows of the newest copy cannot be read. It is nil if they can, or are not needed.
	NewestFault error
	// VersionsUnknown says why the search saw no old versions of objects, if it did not. It then
	// also saw no copy that somebody has deleted under Object Lock.
	VersionsUnknown string
}

// SenderSettings are the settings that one node has sent.
type SenderSettings struct {
	Node string
	Settings
}

// complete builds the result for an intact copy, and adds the newest erasures, keys and settings.
func (f *finder) complete(ctx context.Context, chosen *Manifest) (*Found, error) {
	found := &Found{Plan: Plan{Storage: f.file.Storage, Copy: chosen, Newest: chosen, FileKeys: fileKeys{}}}
	heads := f.heads(ctx, f.names)
	hasRivals := len(competing(heads)) > 0
	follows := func(m *Manifest) bool {
		if m.RestoredAt.Equal(chosen.RestoredAt) {
			return m.Info.AppliedIndex > chosen.Info.AppliedIndex
		}
		return !hasRivals
	}
	for _, name := range f.names[:slices.Index(f.names, chosen.Name)] {
		m, err := f.manifest(ctx, name)
		if err == nil && !follows(m) {
			continue
		}
		if err == nil {
			err = f.checkPieces(ctx, m.chain(), m.kit())
		}
		if err == nil {
			found.Newest = m
			break
		}
		if found.Skipped == nil {
			found.Skipped = err
		}
	}
	if err := f.readKit(ctx, found); err != nil {
		return nil, err
	}
	f.borrowKeys(ctx, found.Keys, heads)
	f.readOtherSettings(ctx, found, heads)
	grant := func(m *Manifest, pieces Blob) {
		for _, piece := range pieces {
			name := path.Join(m.chain(), piece.Name)
			found.FileKeys[name] = f.keys[name]
		}
	}
	grant(chosen, slices.Concat(chosen.Parts...))
	grant(found.Newest, found.Newest.Erasures)
	if found.Newest != chosen {
		_, found.NewestFault = f.wholeCopy(ctx, found.Newest.Name)
		found.HasNewestRows = found.NewestFault == nil
	}
	if found.HasNewestRows {
		grant(found.Newest, slices.Concat(found.Newest.Parts...))
	}
	found.IsNewestLast = found.Skipped == nil && f.lastExcluded < path.Base(found.Newest.Name)
	return found, nil
}

func (f *finder) readKit(ctx context.Context, found *Found) error {
	var oldErasures, newErasures []registry.Erasure
	var oldKeys []Key
	sender := SenderSettings{Node: found.Newest.Info.Node}
	err := errors.Join(
		f.readJSON(ctx, found.Copy, found.Copy.Erasures, f.keys, &oldErasures),
		f.readJSON(ctx, found.Copy, found.Copy.Keys, f.keys, &oldKeys),
		f.readJSON(ctx, found.Newest, found.Newest.Erasures, f.keys, &newErasures),
		f.readJSON(ctx, found.Newest, found.Newest.Keys, f.keys, &found.Keys),
		f.readJSON(ctx, found.Newest, found.Newest.Settings, f.keys, &sender.Settings),
	)
	found.Senders = []SenderSettings{sender}
	found.LaterErasures = backup.MissingErasures(oldErasures, newErasures)
	for _, old := range oldKeys {
		if !slices.ContainsFunc(found.Keys, func(key Key) bool { return key.ID == old.ID }) {
			found.EndedKeys = append(found.EndedKeys, old)
		}
	}
	found.Keys = slices.Concat(found.EndedKeys, found.Keys)
	for _, key := range found.Keys {
		// The TLD and the id become parts of a file name.
		if !filepath.IsLocal(string(key.TLD)) || !filepath.IsLocal(key.ID) {
			return fmt.Errorf("%s has a key with the id %q in zone %q", found.Newest.Name, key.ID, key.TLD)
		}
		if !slices.ContainsFunc(oldKeys, func(old Key) bool { return old.ID == key.ID }) {
			found.LaterKeys = append(found.LaterKeys, key)
		}
	}
	return err
}

// readOtherSettings adds the settings of the voters other than the sender of the newest copy.
func (f *finder) readOtherSettings(ctx context.Context, found *Found, heads []*Manifest) {
	for _, member := range found.Newest.Members {
		if !member.IsVoter || member.ID == found.Newest.Info.Node {
			continue
		}
		settings, err := f.newestSettings(ctx, member.ID, found.Newest, heads)
		if err != nil {
			found.Unknown = append(found.Unknown, fmt.Sprintf("%s: %v", member.ID, err))
			continue
		}
		found.Senders = append(found.Senders, SenderSettings{Node: member.ID, Settings: settings})
	}
}

// newestSettings returns the last settings that a node has sent within the same history as the
// newest copy, that is, since the same restore.
func (f *finder) newestSettings(ctx context.Context, node string, newest *Manifest, heads []*Manifest) (settings Settings, err error) {
	if slices.Contains(f.choice.Excluded, node) {
		return settings, errors.New("it is excluded")
	}
	for _, m := range heads {
		if m.Info.Node != node || !m.RestoredAt.Equal(newest.RestoredAt) {
			continue
		}
		if err := f.checkPieces(ctx, m.chain(), m.Settings); err != nil {
			return settings, err
		}
		err = f.readJSON(ctx, m, m.Settings, f.keys, &settings)
		return settings, err
	}
	return settings, errors.New("the storage has no copy from it")
}

// IsMissing reports whether the private key is neither here nor in an HSM.
func (k Key) IsMissing() bool { return len(k.Private) == 0 && !k.InHSM }

// borrowKeys looks in other chains for the private keys that the sender lacked. A new voter may
// lack some.
func (f *finder) borrowKeys(ctx context.Context, keys []Key, heads []*Manifest) {
	for _, m := range heads {
		if !slices.ContainsFunc(keys, Key.IsMissing) {
			return
		}
		var others []Key
		if f.checkPieces(ctx, m.chain(), m.Keys) != nil || f.readJSON(ctx, m, m.Keys, f.keys, &others) != nil {
			continue
		}
		for _, other := range others {
			if i := slices.IndexFunc(keys, func(k Key) bool { return k.ID == other.ID && k.IsMissing() }); i >= 0 {
				keys[i].Private = other.Private
				keys[i].InHSM = other.InHSM
			}
		}
	}
}

func (s *shelf) readJSON(ctx context.Context, m *Manifest, blob Blob, keys fileKeys, into any) error {
	var content bytes.Buffer
	if err := s.readBlob(ctx, m.chain(), blob, keys, &content); err != nil {
		return err
	}
	return json.Unmarshal(content.Bytes(), into)
}

// Bytes returns the size of the copy in the storage.
func (p *Plan) Bytes() (total int64) {
	for _, piece := range p.Copy.pieces() {
		total += piece.Bytes
	}
	return total
}

// KnowsLostSales reports whether the newest copy tells all sales that going back drops.
func (p *Plan) KnowsLostSales() bool { return p.HasNewestRows && p.IsNewestLast }

// Fetch writes an ordinary backup into dir, with the list of erasures beside it, and returns its path.
func (p *Plan) Fetch(ctx context.Context, dir string) (string, error) {
	return p.fetch(ctx, p.Copy, dir)
}

// FetchNewest is Fetch for the newest copy. It needs HasNewestRows.
func (p *Plan) FetchNewest(ctx context.Context, dir string) (string, error) {
	return p.fetch(ctx, p.Newest, dir)
}

func (p *Plan) fetch(ctx context.Context, m *Manifest, dir string) (string, error) {
	from, err := p.Storage.OpenForRestore(ctx)
	if err != nil {
		return "", fmt.Errorf("open %s: %w", p.Storage.Destination, err)
	}
	defer from.Close()
	stored, err := openShelf(ctx, from, p.Copy.Info.ClusterID, storage.AllVersions)
	if err != nil {
		return "", err
	}
	var erasures []registry.Erasure
	if err := stored.readJSON(ctx, p.Newest, p.Newest.Erasures, p.FileKeys, &erasures); err != nil {
		return "", err
	}
	if _, err := backup.SaveErasureList(dir, p.Copy.Info.ClusterID, erasures); err != nil {
		return "", err
	}
	var parts []backup.PartSource
	for _, blob := range m.Parts {
		parts = append(parts, func(to io.Writer) error { return stored.readBlob(ctx, m.chain(), blob, p.FileKeys, to) })
	}
	fetched := filepath.Join(dir, "registry.backup")
	return fetched, backup.Assemble(fetched, m.Info, parts)
}
