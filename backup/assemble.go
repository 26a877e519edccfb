package backup

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"cadastre/internal/durable"
	"cadastre/raftnode"
)

const (
	// partsPerMerge is how many parts of changes are merged into one. Each takes about 2 MB of
	// memory while it is open.
	partsPerMerge = 16
	// MaxSeriesParts is the number of parts in the longest series that fits into one backup.
	MaxSeriesParts = 1 + (maxParts-1)*partsPerMerge
)

// PartSource writes the bytes of one part.
type PartSource func(to io.Writer) error

// Assemble makes an incremental backup in the new directory dir from a series of parts. info
// describes the state after the last part. Assemble does not check the rows; Unpack does.
func Assemble(dir string, info Info, parts []PartSource) error {
	if len(parts) == 0 || len(parts) > MaxSeriesParts {
		return fmt.Errorf("%w: it cannot have %d parts", ErrBad, len(parts))
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	first, err := receivePart(dir, partName(0), parts[0])
	if err != nil {
		return err
	}
	info.Files = []raftnode.CheckpointFile{first}
	info.ArchiveBytes = first.Bytes
	for batch := range slices.Chunk(parts[1:], partsPerMerge) {
		merged, err := mergeParts(dir, partName(len(info.Files)), batch)
		if err != nil {
			return err
		}
		info.Files = append(info.Files, merged)
		info.ArchiveBytes += merged.Bytes
	}
	manifest, err := json.Marshal(info)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, manifestName), appendFooter(manifest), 0o600)
}

func receivePart(dir, name string, source PartSource) (raftnode.CheckpointFile, error) {
	file, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return raftnode.CheckpointFile{}, err
	}
	sum := sha256.New()
	counted := &progressWriter{to: io.MultiWriter(file, sum)}
	err = errors.Join(source(counted), file.Close())
	return raftnode.CheckpointFile{Name: name, Bytes: counted.done, SHA256: hex.EncodeToString(sum.Sum(nil))}, err
}

// mergeParts merges several parts into one file. It keeps the deletions, since they apply to
// earlier parts.
func mergeParts(dir, name string, sources []PartSource) (merged raftnode.CheckpointFile, err error) {
	files := make([]raftnode.CheckpointFile, len(sources))
	for i, source := range sources {
		if files[i], err = receivePart(dir, fmt.Sprint("unmerged-", i), source); err != nil {
			return merged, err
		}
	}
	rows, err := openLayers(dir, files)
	if err != nil {
		return merged, err
	}
	out, err := createPart(filepath.Join(dir, name))
	if err != nil {
		return merged, errors.Join(err, rows.close())
	}
	for rows.advance(); len(rows.key) > 0 && out.err == nil; rows.advance() {
		if rows.isDeleted {
			out.put(rows.key, nil, true)
		} else {
			out.put(rows.key, rows.value, false)
		}
	}
	merged, err = out.close()
	err = errors.Join(err, rows.close())
	for _, file := range files {
		err = errors.Join(err, os.Remove(filepath.Join(dir, file.Name)))
	}
	return merged, err
}
