package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
)

// Explanation is the output of "cadastre domain why --json".
type Explanation struct {
	Name     string `json:"name"`
	Domain   string `json:"domain,omitempty"`
	Resolves bool   `json:"resolves"`
	// Reason is one word for programs, Sentence the same for people.
	Reason   string   `json:"reason,omitempty"`
	Sentence string   `json:"sentence"`
	Evidence []string `json:"evidence"`
	Command  string   `json:"command,omitempty"`
}

// Text is the explanation for a terminal.
func (e *Explanation) Text() string {
	lines := append([]string{e.Sentence}, e.Evidence...)
	if e.Command != "" {
		lines = append(lines, "Next: "+e.Command)
	}
	return strings.Join(lines, "\n  ")
}

// Because gives the reason, and the command that tells more.
func (e *Explanation) Because(reason, message, command string) *Explanation {
	e.Reason, e.Sentence, e.Command = reason, message, command
	return e
}

// Explain judges by what the registry knows. Reason is empty if the fault, if there is one, lies
// further out.
func Explain(name string, f *clusterpb.ExplainNameResponse) *Explanation {
	e := &Explanation{Name: name, Domain: f.GetDomain(), Evidence: []string{}}
	domain := f.GetDomain()
	switch {
	case f.GetTld() == "":
		return e.Because("not_here", name+" is below no TLD of this registry.", "")
	case !f.GetRegistered() && f.GetObstacle() != "":
		e.Evidence = append(e.Evidence, f.GetObstacle())
		return e.Because("not_available", domain+" is not registered, and nobody can register it now.", "")
	case !f.GetRegistered():
		return e.Because("absent", domain+" is not registered.", "")
	}
	e.Evidence = append(e.Evidence, "sponsor: "+f.GetSponsor(), "statuses: "+strings.Join(f.GetStatuses(), ", "))
	history := "cadastre history " + domain
	has := func(statuses ...string) string {
		for _, s := range statuses {
			if slices.Contains(f.GetStatuses(), s) {
				return s
			}
		}
		return ""
	}
	switch hold := has("serverHold", "clientHold"); {
	case hold != "":
		return e.Because("hold", fmt.Sprintf("%s is on hold (%s), which takes it out of the zone.", domain, hold), history)
	case has("pendingCreate") != "":
		return e.Because("pending_create", domain+" is not allocated yet.", history)
	case has("pendingRestore") == "" && has("redemptionPeriod", "pendingDelete") != "":
		return e.Because("deleted", domain+" was deleted, and has left the zone.", history)
	case len(f.GetServers()) == 0:
		return e.Because("no_name_servers", domain+" has no name servers.", history)
	}
	for _, s := range f.GetServers() {
		e.Evidence = append(e.Evidence, strings.TrimSpace("name server "+s.GetName()+" "+strings.Join(s.GetAddresses(), " ")))
	}
	if !slices.Equal(f.GetWanted(), f.GetPublished()) {
		e.Evidence = append(e.Evidence, fmt.Sprintf("the zone has at serial %d: %s", f.GetSerial(), strings.Join(f.GetPublished(), "; ")), "it should have: "+strings.Join(f.GetWanted(), "; "))
		if f.GetZoneHeldAtMs() != 0 {
			return e.Because("zone_held", "The zone "+f.GetTld()+" is held, so that the last change of "+domain+" is not published.", "cadastre zone status "+f.GetTld())
		}
		return e.Because("not_published", "The last change of "+domain+" is not published yet, which takes less than a second when all is well.", "cadastre zone status "+f.GetTld())
	}
	return e
}
