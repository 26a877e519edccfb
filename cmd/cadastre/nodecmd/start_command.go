package nodecmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/internal/shellword"
	"cadastre/node"
)

const startService = "systemctl enable --now cadastre"

// StartCommand returns the command that starts a node whose data directory was just written.
func StartCommand(configPath string, cfg *node.Config) string {
	return startCommandFor(UnitDirs(), configPath, cfg.DataDir, os.Geteuid() == 0)
}

func startCommandFor(unitDirs []string, configPath, dataDir string, isRoot bool) string {
	if !isService(unitDirs, configPath) {
		return "cadastre server --config " + shellword.Quote(configPath)
	}
	if !isRoot {
		return startService
	}
	if strings.HasPrefix(dataDir, SetupDataDir+"/") { // the node's certificates lie there too
		dataDir = SetupDataDir
	}
	// The service cannot read what root has written.
	return "chown -R " + setupUser + ": '" + strings.ReplaceAll(dataDir, "'", `'\''`) + "' && " + startService
}

// isService reports whether the systemd unit is installed and runs the node of this configuration.
func isService(unitDirs []string, configPath string) bool {
	path, err := filepath.Abs(configPath)
	return err == nil && path == filepath.Join(SetupConfigDir, setupConfigFile) && slices.ContainsFunc(unitDirs, func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, "cadastre.service"))
		return err == nil
	})
}
