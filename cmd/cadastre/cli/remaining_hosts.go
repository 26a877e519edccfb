package cli

import "cadastre/query/namestate"

// NoteRemainingHosts warns staff of the hosts below a name that a hold of the name does not take
// out of the DNS, if there are any.
func (a *App) NoteRemainingHosts(name string, hosts []string) {
	if len(hosts) > 0 {
		a.Printf("Warning: %s: %s.\n", name, namestate.RemainingHostsText(hosts))
	}
}
