package offsite

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"cadastre/backup/storage"
)

// maxAhead is how far the clocks of the nodes and of this machine may differ. A copy from a time with
// a wrong clock would otherwise pass for the newest.
const maxAhead = 10 * time.Minute

// maxBadHeads is how many of a chain's newest manifests may fail before the search skips to the
// chain's first manifest.
const maxBadHeads = 3

// ErrNoStorage is wrapped by the errors that say that the storage cannot be opened or listed.
var ErrNoStorage = errors.New("no access to the storage")

// Choice says which copy is wanted. The zero value asks for the newest.
type Choice struct {
	// Before asks for the newest copy whose data is older than this.
	Before time.Time
	// Copy names one copy, as CopyName does.
	Copy string
	// Excluded are nodes whose copies are not used.
	Excluded []string
	// TrustedCA is the SHA-256 of a CA that is newer than the recovery file.
	TrustedCA string
	// Progress is told how many bytes of a copy have been checked. It may be nil.
	Progress func(done, total int64)
	// Searching is called with the reason when the wanted copy is unusable, since the search for
	// another copy may take long. It may be nil.
	Searching func(fault error)
}

// CopyName returns the name by which people choose a copy.
func (m *Manifest) CopyName() string {
	return strings.TrimSuffix(strings.TrimPrefix(m.Name, m.Info.ClusterID+"/"), manifestSuffix)
}

// offer describes the copy for a message that suggests it, with the flag that selects it.
func (m *Manifest) offer() string {
	return fmt.Sprintf("%s from %s (--copy %s)", m.Info.StateAt.UTC().Format(time.RFC3339), m.Info.Node, m.CopyName())
}

// finder is one search of a storage.
type finder struct {
	*shelf
	file   *RecoveryFile
	choice Choice
	// names are the names of the manifests, the one with the newest data first.
	names []string
	// lastExcluded is the last element of the name of the newest manifest from an excluded node, or "".
	lastExcluded string
	// witnesses are the newest manifests of all chains. They tell which nodes have been revoked.
	witnesses []*Manifest
	// keys has the decryption keys of the pieces that were found intact. faults has the errors of
	// the objects that were not.
	keys   fileKeys
	faults map[string]error
}

// Find chooses a copy, and reads all of it to check that it is intact. It never falls back to
// another copy than the one asked for; instead its error names the newest intact copy. It writes
// nothing.
func Find(ctx context.Context, file *RecoveryFile, choice Choice) (*Found, error) {
	from, err := file.Storage.OpenForRestore(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w %s: %w", ErrNoStorage, file.Storage.Destination, err)
	}
	defer from.Close()
	return findIn(ctx, from, file, choice)
}

func findIn(ctx context.Context, from storage.Storage, file *RecoveryFile, choice Choice) (_ *Found, err error) {
	f := &finder{file: file, choice: choice, keys: fileKeys{}, faults: map[string]error{}}
	if f.shelf, err = openShelf(ctx, from, file.ClusterID, storage.AllVersions); err != nil {
		return nil, fmt.Errorf("%w %s: %w", ErrNoStorage, file.Storage.Destination, err)
	}
	found, err := f.find(ctx)
	if err != nil && f.versionsUnknown != "" {
		err = fmt.Errorf("%w. The storage may have deleted or overwritten copies that were not searched: %s", err, f.versionsUnknown)
	}
	if err := cmp.Or(f.outage, err); err != nil {
		return nil, err
	}
	found.VersionsUnknown = f.versions[found.Newest.Name][0].VersionsUnknown
	found.GoesBack = !choice.Before.IsZero() || found.Copy != found.Newest
	return found, nil
}

func (f *finder) find(ctx context.Context) (*Found, error) {
	if err := f.listManifests(); err != nil {
		return nil, err
	}
	candidates, err := f.candidates()
	if err != nil {
		return nil, err
	}
	f.witnesses = f.heads(ctx, f.names)
	chosen, fault := f.wholeCopy(ctx, candidates[0])
	if fault != nil && f.choice.Searching != nil {
		f.choice.Searching(fault)
	}
	if f.choice.Copy == "" {
		if rivals := competing(f.heads(ctx, candidates)); len(rivals) > 0 {
			return nil, competitionError(rivals)
		}
	}
	if fault == nil && f.choice.Copy == "" {
		if err := f.checkIsNewest(chosen); err != nil {
			return nil, err
		}
	}
	if fault == nil {
		return f.complete(ctx, chosen)
	}
	for _, name := range candidates[1:] {
		if whole, err := f.wholeCopy(ctx, name); err == nil {
			return nil, fmt.Errorf("the copy cannot be used: %w. The newest whole state is that of %s", fault, whole.offer())
		}
	}
	return nil, fmt.Errorf("the copy cannot be used: %w. No earlier one is whole. If you have a snapshot of the storage, name it with --storage", fault)
}

// checkIsNewest returns an error if the copy may only seem to be the newest.
func (f *finder) checkIsNewest(m *Manifest) error {
	if time.Until(m.Info.StateAt) > maxAhead {
		return fmt.Errorf("the copy of %s is dated in the future: check this machine's clock. "+
			"If that is right, a node's was wrong: add --before %s", m.offer(), time.Now().UTC().Format(time.RFC3339))
	}
	// An interrupted upload can leave the rows of the next copy without a manifest. Rows of the
	// copy after that mean that manifests have been lost.
	afterNext := path.Join(m.chain(), piecePrefix(len(m.Parts)+1, "rows")+"0"+pieceSuffix)
	if f.choice.Before.IsZero() && len(f.versions[afterNext]) > 0 {
		return fmt.Errorf("the manifests of later copies are missing from %s. The newest whole state is that of %s",
			m.chain(), m.offer())
	}
	return nil
}

func (f *finder) listManifests() error {
	senders := map[string]bool{}
	for name, versions := range f.versions {
		node := nodeOfChain(path.Dir(name))
		senders[node] = true
		_, hasTime := timeInName(name)
		exists := slices.ContainsFunc(versions, func(o storage.Object) bool { return !o.IsDeletion })
		switch {
		case path.Ext(name) != manifestSuffix || !hasTime || !exists:
		case slices.Contains(f.choice.Excluded, node):
			f.lastExcluded = max(f.lastExcluded, path.Base(name))
		default:
			f.names = append(f.names, name)
		}
	}
	if len(f.names) == 0 {
		return fmt.Errorf("%s has no complete copy of cluster %s. If it has sent its copies elsewhere, add --storage. "+
			"If it is new, \"cadastre status\" shows when it has one",
			f.file.Storage.Destination, f.file.ClusterID)
	}
	for _, node := range f.choice.Excluded {
		if !senders[node] {
			return fmt.Errorf("node %q cannot be excluded, because it has sent nothing: check its name", node)
		}
	}
	slices.SortFunc(f.names, func(a, b string) int {
		return cmp.Or(strings.Compare(path.Base(b), path.Base(a)), strings.Compare(b, a))
	})
	return nil
}

// candidates returns the name of the copy that was asked for, and then those of the older ones.
func (f *finder) candidates() ([]string, error) {
	if f.choice.Copy != "" {
		first := slices.Index(f.names, path.Join(f.file.ClusterID, f.choice.Copy)+manifestSuffix)
		if first < 0 {
			return nil, fmt.Errorf("the storage has no copy named %q", f.choice.Copy)
		}
		return f.names[first:], nil
	}
	var at time.Time
	for i, name := range f.names {
		at, _ = timeInName(name)
		if f.choice.Before.IsZero() || at.Before(f.choice.Before) {
			return f.names[i:], nil
		}
	}
	return nil, fmt.Errorf("no copy is from before %s: the oldest is of %s",
		f.choice.Before.UTC().Format(time.RFC3339), at.Format(time.RFC3339))
}

func (f *finder) manifest(ctx context.Context, name string) (m *Manifest, err error) {
	if i := slices.IndexFunc(f.witnesses, func(w *Manifest) bool { return w.Name == name }); i >= 0 {
		m = f.witnesses[i]
	} else if f.faults[name] == nil {
		_, f.faults[name] = f.read(ctx, name, func(sealed []byte) error {
			m, err = f.file.openManifest(name, sealed, f.choice.TrustedCA)
			return err
		})
	}
	if f.faults[name] == nil && m.CopyName() != f.choice.Copy {
		f.faults[name] = checkRevocation(m, f.witnesses)
	}
	return m, f.faults[name]
}

// heads returns the first good manifest of each chain among the names, in their order.
func (f *finder) heads(ctx context.Context, names []string) (heads []*Manifest) {
	seen := map[string]bool{}
	tries := map[string]int{}
	for _, name := range names {
		chain := path.Dir(name)
		tries[chain]++
		if seen[chain] || (tries[chain] > maxBadHeads && !strings.HasSuffix(name, "-000"+manifestSuffix)) {
			continue
		}
		if m, err := f.manifest(ctx, name); err == nil {
			seen[m.chain()] = true
			heads = append(heads, m)
		}
	}
	return heads
}

// competing finds registries that ran side by side. A history is the series of copies with the same
// RestoredAt. competing returns the newest copy of the newest history, followed by the newest copy
// of each history that went on beside it. It returns nil if all other histories had ended when the
// newest began.
func competing(heads []*Manifest) (rivals []*Manifest) {
	for _, m := range heads {
		isListed := slices.ContainsFunc(rivals, func(r *Manifest) bool { return r.RestoredAt.Equal(m.RestoredAt) })
		if len(rivals) == 0 || (!isListed && m.Info.StateAt.After(heads[0].RestoredAt)) {
			rivals = append(rivals, m)
		}
	}
	if len(rivals) == 1 {
		return nil
	}
	return rivals
}

func competitionError(rivals []*Manifest) error {
	text := "the storage has copies of registries that ran side by side, so choose the real one"
	for _, m := range rivals {
		origin := "was never restored"
		if !m.RestoredAt.IsZero() {
			origin = "was restored at " + m.RestoredAt.UTC().Format(time.RFC3339)
		}
		text += fmt.Sprintf(". One %s, and has a state of %s", origin, m.offer())
	}
	return errors.New(text)
}

func (f *finder) wholeCopy(ctx context.Context, name string) (*Manifest, error) {
	m, err := f.manifest(ctx, name)
	if err != nil {
		return nil, err
	}
	if err := f.checkSizes(m); err != nil {
		return nil, err
	}
	return m, f.checkPieces(ctx, m.chain(), m.pieces())
}

// checkPieces reads and checks the pieces that it has not seen yet, and notes their decryption
// keys.
func (f *finder) checkPieces(ctx context.Context, chain string, pieces Blob) error {
	var done, total int64
	for _, piece := range pieces {
		total += piece.Bytes
	}
	for _, piece := range pieces {
		name := path.Join(chain, piece.Name)
		if f.keys[name] == nil && f.faults[name] == nil {
			f.keys[name], f.faults[name] = f.keyOf(ctx, chain, piece)
		}
		if f.faults[name] != nil {
			return f.faults[name]
		}
		done += piece.Bytes
		if f.choice.Progress != nil && total > pieceBytes {
			f.choice.Progress(done, total)
		}
	}
	return nil
}

func (f *finder) keyOf(ctx context.Context, chain string, piece Piece) ([]byte, error) {
	sealed, err := f.readPiece(ctx, chain, piece)
	if err != nil {
		return nil, err
	}
	header, err := age.ExtractHeader(bytes.NewReader(sealed))
	if err != nil {
		return nil, err
	}
	return age.DecryptHeader(header, f.file.keys...)
}
