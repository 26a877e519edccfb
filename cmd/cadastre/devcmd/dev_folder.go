package devcmd

import (
	"encoding/json"
	"fmt"
	"time"

	"cadastre/internal/durable"
)

// Names in the folder of a dev cluster, besides devcluster.InfoFile.
const (
	devSettingsFile = "cluster.json" // what the cluster was made with
	devLockFile     = "dev.lock"     // locked by the `cadastre dev` that runs the cluster
	devCADir        = "ca"
	devCertsDir     = "certs"
	devMailDir      = "mail" // gets each mail as a file
	devOperator     = "operator"
)

// devMailInterval lets whoever tries something see its mail within seconds.
const devMailInterval = 5 * time.Second

// writeJSONFile replaces a file as a whole; only its owner may read it, as it may hold
// passwords.
func writeJSONFile(path string, value any) error {
	content, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	if err := durable.WriteFile(path, append(content, '\n'), 0o600); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}
