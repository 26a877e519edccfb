package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cadastre/internal/durable"
	"cadastre/internal/pause"
	"cadastre/registry"
)

// drainedFile returns the path of the file that marks the node as drained, which means that
// resolvers are to be led away from it. As a file, the mark needs neither a running node nor a
// majority, and outlasts restarts and rebuilds.
func (c *Config) drainedFile() string { return filepath.Join(c.DataDir, "DRAINED") }

func (c *Config) isDrained() (bool, error) {
	_, err := os.Stat(c.drainedFile())
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// checkDrained reports whether drainedFile exists. If the disk fails, it returns the last known
// answer.
func (n *node) checkDrained() bool {
	isDrained, err := n.cfg.isDrained()
	if err != nil {
		return n.isDrained.Load()
	}
	n.isDrained.Store(isDrained)
	return isDrained
}

// drainInterval is how often a node looks for drainedFile to keep its status up to date.
const drainInterval = time.Second

// watchDrain keeps n.isDrained up to date, so that the node's status does not wait for a disk that hangs.
func (n *node) watchDrain(ctx context.Context) error {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = drainInterval {
		n.checkDrained()
	}
	return nil
}

// SetDrained makes the node's health check /dnsz fail, or pass again, whether or not the node is
// running. It reports whether that was a change.
func SetDrained(cfg *Config, drained bool) (changed bool, err error) {
	if _, err := os.Stat(cfg.storeDir()); errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("%s holds no data of node %s: run this on the node's own machine", cfg.DataDir, cfg.NodeID)
	} else if err != nil {
		return false, fmt.Errorf("look into the data directory: %w", err)
	}
	wasDrained, err := cfg.isDrained()
	switch {
	case err != nil:
		return false, fmt.Errorf("look into the data directory: %w", err)
	case wasDrained == drained:
		return false, nil
	case !drained:
		err = errors.Join(os.Remove(cfg.drainedFile()), durable.SyncDir(cfg.DataDir))
	case len(cfg.DNS.Listen) == 0 || cfg.Metrics.Listen == "":
		return false, fmt.Errorf(`node %s has no /dnsz that could fail: that needs "dns.listen" and "metrics.listen"`, cfg.NodeID)
	default:
		err = durable.WriteFile(cfg.drainedFile(), []byte("This node's /dnsz fails until you run: cadastre node undrain\n"), 0o644)
	}
	return err == nil, err
}

// serveDNSHealth answers /dnsz, for all zones or for the one that the parameter "zone" names.
func (n *node) serveDNSHealth(w http.ResponseWriter, r *http.Request) {
	now := time.Now()
	var reasons []string
	if zones, isNamed := r.URL.Query()["zone"]; !isNamed {
		reasons = n.dns.Unfit(now)
	} else {
		for _, text := range zones {
			zone, err := registry.ParseDomainName(text)
			if err != nil {
				http.Error(w, "the parameter zone needs the name of a TLD: "+err.Error(), http.StatusBadRequest)
				return
			}
			reasons = append(reasons, n.dns.UnfitFor(string(zone), now)...)
		}
	}
	if n.checkDrained() {
		reasons = append(reasons, "the node is drained; cadastre node undrain ends that")
	}
	writeHealth(w, slices.Concat(reasons, n.farBehind(now), n.tooOld(now)))
}
