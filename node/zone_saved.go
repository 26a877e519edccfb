package node

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"cadastre/dnsedge"
	"cadastre/registry"
	"cadastre/store"
)

// savedZonesDir holds the name server's copies of large zones.
func (c *Config) savedZonesDir() string { return filepath.Join(c.DataDir, "saved-zones") }

// saveConfig returns the settings with which the name server saves large zones for the next start.
// It returns nil if this build cannot be told from others.
func (n *node) saveConfig(source *zoneSource) *dnsedge.SaveConfig {
	build, err := buildStamp()
	if err != nil {
		n.logger.Warn("zones are not saved, so starts take longer", "error", err)
		return nil
	}
	return &dnsedge.SaveConfig{
		Dir:    n.cfg.savedZonesDir(),
		Mark:   func(tld string, serial uint32) (string, error) { return source.mark(build, tld, serial) },
		InTurn: n.inTurn,
		HasRoom: func(bytes uint64) bool {
			disk := n.raft.Disk()
			return disk.FreeBytes > bytes+2*disk.LowWaterBytes
		},
	}
}

// buildStamp returns a text that distinguishes this build from others, even from builds of the same
// version.
func buildStamp() (string, error) {
	path, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find the program's file: %w", err)
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", fmt.Errorf("find the program's file: %w", err)
	}
	return fmt.Sprintln(BuildVersion(), info.Size(), info.ModTime().UnixNano()), nil
}

// mark returns the hash that identifies a saved zone. It covers the publication with the given
// serial (its number, time and records), and the build, cluster and TLD. A state that diverged
// after a restore has a different publication under that serial, or none. The mark is empty if the
// journal does not have the serial.
func (s *zoneSource) mark(build, tld string, serial uint32) (mark string, err error) {
	name := registry.DomainName(tld)
	err = s.store.View(func(tx *store.ReadTx) (err error) {
		number, found := tx.PublicationOf(name, serial)
		zone, exists := tx.TLD(name)
		if !found || !exists {
			return nil
		}
		tx.EachPublication(name, number-1, func(p store.Publication) bool {
			sum := sha256.New()
			err = json.NewEncoder(sum).Encode([]any{build, tx.ClusterID(), zone.ROID, tld, p})
			mark = hex.EncodeToString(sum.Sum(nil))
			return false
		})
		return err
	})
	if err == nil && mark != "" {
		err = s.settle() // a zone may be served on the strength of its mark
	}
	return mark, err
}
