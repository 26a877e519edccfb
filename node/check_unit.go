package node

import (
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// systemctlTimeout keeps a systemd that hangs from holding up the check.
const systemctlTimeout = 5 * time.Second

// serviceUnit is the systemd unit that starts a node. Its rights may differ from those of the user
// who runs Check.
type serviceUnit struct {
	name            string
	mayBindLowPorts bool
}

// findUnit returns the unit that runs a node with the configuration file, or nil if systemd shows none.
func findUnit(configFile string) *serviceUnit {
	if _, err := os.Stat("/run/systemd/system"); err != nil { // see sd_booted(3)
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), systemctlTimeout)
	defer cancel()
	// A pattern finds only the units that are loaded. Without an answer, the rights of this process count.
	shown, _ := exec.CommandContext(ctx, "systemctl", "show", "--property=Id,ExecStart,User,AmbientCapabilities,CapabilityBoundingSet,NoNewPrivileges",
		"cadastre.service", "cadastre*.service").Output()
	return parseUnit(string(shown), configFile)
}

// parseUnit reads the output of "systemctl show", which has a paragraph for each unit.
func parseUnit(shown, configFile string) *serviceUnit {
	config, _ := os.Stat(configFile) // On an error, config matches no file.
	isConfig := func(argument string) bool {
		named, err := os.Stat(strings.TrimPrefix(argument, "--config="))
		return err == nil && os.SameFile(named, config)
	}
	for paragraph := range strings.SplitSeq(shown, "\n\n") {
		values := map[string]string{}
		for line := range strings.SplitSeq(paragraph, "\n") {
			key, value, _ := strings.Cut(line, "=")
			values[key] = value
		}
		command := strings.Fields(values["ExecStart"])
		if !slices.ContainsFunc(command, isConfig) {
			continue
		}
		hasRight := func(key string) bool { return slices.Contains(strings.Fields(values[key]), "cap_net_bind_service") }
		isGranted := hasRight("AmbientCapabilities") || slices.Contains([]string{"", "root", "0"}, values["User"]) ||
			(values["NoNewPrivileges"] != "yes" && slices.ContainsFunc(command, namesProgramWithCapabilities))
		return &serviceUnit{name: values["Id"], mayBindLowPorts: isGranted && hasRight("CapabilityBoundingSet")}
	}
	return nil
}

// namesProgramWithCapabilities reports whether a word of ExecStart is the path of a program that setcap(8) was used on.
func namesProgramWithCapabilities(word string) bool {
	program, isProgram := strings.CutPrefix(word, "path=")
	size, err := unix.Getxattr(program, "security.capability", nil)
	return isProgram && err == nil && size > 0
}
