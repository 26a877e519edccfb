package core

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Renaming a host rewrites all delegations to it at once, which can cost as much as thousands of
// other commands. No node does anything else meanwhile, so many renames at the same time would hold
// up the registry. These constants limit their rate.
const (
	// A rename of a host with at most fewRenameUsers domains is not counted, because it costs
	// little more than other commands.
	fewRenameUsers = 100
	// renameWindow is the time in which renames rewrite at most maxRenamedInWindow domains, which
	// takes a second or two.
	renameWindow       = 10 * time.Second
	maxRenamedInWindow = 5 * maxRenameUsers
)

// requireRenameCapacity counts the rename of a host that the given number of domains use. It
// refuses the rename if too many domains have been rewritten in the current renameWindow.
func (r *Context) requireRenameCapacity(host *registry.Host, users int) error {
	if users <= fewRenameUsers || !r.Has(registry.LevelRenameRules) {
		return nil
	}
	window := r.tx.LeaderNow().Truncate(renameWindow).Unix()
	// The note has the form "window/count", followed by the ids of registrars, each after a space.
	note, _ := r.tx.Task(store.TaskHostsRenamed, "")
	counts, _, _ := strings.Cut(note, " ")
	registrars := note[len(counts):]
	start := int64(0)
	renamed := 0
	if _, err := fmt.Sscanf(counts, "%d/%d", &start, &renamed); err != nil || start != window {
		renamed = 0
		registrars = ""
	}
	room := maxRenamedInWindow
	if slices.Contains(strings.Split(registrars, " "), string(host.Sponsor)) {
		room -= maxRenameUsers // this room is kept for a registrar that has had no turn
	} else if r.Has(registry.LevelSharedBounds) {
		registrars += " " + string(host.Sponsor)
	}
	if renamed+users > room {
		return Refuse(registry.CodeConflict, "name", string(host.Name),
			"other hosts of many domains have just been renamed; send the command again in %s", renameWindow)
	}
	r.tx.PutTask(store.TaskHostsRenamed, "", fmt.Sprintf("%d/%d%s", window, renamed+users, registrars))
	return nil
}
