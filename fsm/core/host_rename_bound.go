package core

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// A rename of a host takes all delegations to it along at once, which costs as much as thousands of
// other commands. While it is applied no node does anything else, so that renames of many hosts at
// the same time would hold up the registry.
const (
	// fewRenameUsers are not counted: such a rename costs little more than other commands.
	fewRenameUsers = 100
	// renameWindow is the time in which renames rewrite at most maxRenamedInWindow domains, which
	// takes a second or two.
	renameWindow       = 10 * time.Second
	maxRenamedInWindow = 5 * maxRenameUsers
)

// requireRenameCapacity refuses the rename of a host with so many users while others of the kind
// have just been done, and counts it.
func (r *Context) requireRenameCapacity(host *registry.Host, users int) error {
	if users <= fewRenameUsers || !r.Has(registry.LevelRenameRules) {
		return nil
	}
	window := r.tx.LeaderNow().Truncate(renameWindow).Unix()
	note, _ := r.tx.Task(store.TaskHostsRenamed, "") // the window, the count, and a space before each registrar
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
		room -= maxRenameUsers // which is kept for a registrar that has had no turn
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
