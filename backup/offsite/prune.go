package offsite

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"cadastre/backup/storage"
)

const (
	// pruneInterval is how often a node lists all chains of its cluster.
	pruneInterval = time.Hour
	// maxPruning is the time after which a node leaves the rest of the pruning for later, so that
	// its next copy is sent in time.
	maxPruning = 2 * time.Minute
)

// prune removes the chains, of any node, whose last object is more than Retain older than this
// node's newest copy. Both times are by the storage's clock. It removes nothing unless that newest
// copy is complete.
func (s *Sender) prune(ctx context.Context) error {
	from, err := s.cfg.Open(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	stored, err := openShelf(ctx, from, s.cfg.Credentials.ClusterID(), storage.AllVersions)
	if err != nil {
		return err
	}
	own := stored.versions[s.chain.last.Name]
	if len(own) == 0 {
		return fmt.Errorf("the storage does not list %s", s.chain.last.Name)
	}
	if err := stored.checkSizes(&s.chain.last); err != nil {
		return err
	}
	s.update(func(status *Status) { status.VersionsUnknown = own[0].VersionsUnknown })
	// Once Retain has passed, another node may remove the copy on which this pruning relies, so
	// stop well before.
	deadline := time.Now().Add(min(maxPruning, s.cfg.Retain/2))
	var failure error
	for _, objects := range stored.chainsEndedBefore(own[0].StoredAt.Add(-s.cfg.Retain)) {
		for i, object := range objects {
			if time.Now().After(deadline) || ctx.Err() != nil {
				return failure
			}
			if err := from.Remove(ctx, object); err != nil {
				failure = cmp.Or(failure, fmt.Errorf("%s: %w", object.Name, err))
				break
			}
			if i == len(objects)-1 {
				s.cfg.Log.Info("old copies were removed from the storage", "chain", path.Dir(object.Name))
			}
		}
	}
	if failure == nil {
		s.prunedAt = time.Now()
	}
	return failure
}

// chainsEndedBefore returns the objects of each chain to which nothing was added since limit.
// Manifests come first, so that an interrupted removal leaves no copy that lacks a piece.
func (s *shelf) chainsEndedBefore(limit time.Time) (ended [][]storage.Object) {
	chains := map[string][]storage.Object{}
	for _, suffix := range []string{manifestSuffix, pieceSuffix, storage.PartialSuffix} {
		for name, versions := range s.versions {
			if path.Ext(name) == suffix {
				chains[path.Dir(name)] = append(chains[path.Dir(name)], versions...)
			}
		}
	}
	isRecent := func(o storage.Object) bool { return !o.IsDeletion && !o.StoredAt.Before(limit) }
	for _, name := range slices.Sorted(maps.Keys(chains)) {
		if !slices.ContainsFunc(chains[name], isRecent) {
			ended = append(ended, chains[name])
		}
	}
	return ended
}
