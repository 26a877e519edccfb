package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"cadastre/internal/durable"
	"cadastre/registry"
)

// erasureListMode lets nodes that share the directory read the list whatever their user ids.
const erasureListMode = 0o644

// erasureList is the file beside the backups that tells a restore which erasures to repeat. It holds
// no personal data, and only ever grows.
type erasureList struct {
	ClusterID string             `json:"cluster_id"`
	Erasures  []registry.Erasure `json:"erasures"`
}

// ErasureListPath returns the path of a cluster's list of erasures in a directory of backups.
func ErasureListPath(dir, clusterID string) string {
	return filepath.Join(dir, "cadastre-"+clusterID+".erasures")
}

// ReadErasureList reads a list of erasures, which must be that of the given cluster. The error
// wraps fs.ErrNotExist if there is no file.
func ReadErasureList(path, clusterID string) ([]registry.Erasure, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the list of erasures: %w", err)
	}
	var list erasureList
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&list); err != nil {
		return nil, fmt.Errorf("%s is not a list of erasures, or is damaged (%w): replace it with a copy, or move it away", path, err)
	}
	if list.ClusterID != clusterID {
		return nil, fmt.Errorf("%s lists the erasures of cluster %q, not of %s", path, list.ClusterID, clusterID)
	}
	return list.Erasures, nil
}

// MissingErasures returns the erasures in wanted that are not in have, without duplicates.
func MissingErasures(have, wanted []registry.Erasure) (missing []registry.Erasure) {
	known := map[string][]registry.Erasure{}
	for _, e := range have {
		known[e.About()] = append(known[e.About()], e)
	}
	for _, e := range wanted {
		if !slices.ContainsFunc(known[e.About()], func(other registry.Erasure) bool { return e.Equal(&other) }) {
			known[e.About()], missing = append(known[e.About()], e), append(missing, e)
		}
	}
	return missing
}

// SaveErasureList adds the erasures to the cluster's list in the directory, and creates the list if
// there is none. It never removes an entry, even if the given erasures lack it, as those of a state
// that was restored without the list do.
func SaveErasureList(dir, clusterID string, erasures []registry.Erasure) (path string, err error) {
	path = ErasureListPath(dir, clusterID)
	have, err := ReadErasureList(path, clusterID)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return path, err
	}
	missing := MissingErasures(have, erasures)
	if err == nil && len(missing) == 0 {
		// Earlier releases made the file private. The error is ignored because only the file's
		// owner can change its mode.
		_ = os.Chmod(path, erasureListMode)
		return path, nil
	}
	content, err := json.MarshalIndent(erasureList{ClusterID: clusterID, Erasures: append(append([]registry.Erasure{}, have...), missing...)}, "", " ")
	if err == nil {
		err = durable.WriteFile(path, append(content, '\n'), erasureListMode)
	}
	if err != nil {
		return path, fmt.Errorf("save the list of erasures: %w", err)
	}
	return path, nil
}
