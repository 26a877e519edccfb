package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// Explanation is the output of "cadastre domain why --json".
type Explanation struct {
	Name     string `json:"name"`
	Domain   string `json:"domain,omitempty"`
	Resolves bool   `json:"resolves"`
	// Reason is one word for programs, and Sentence says the same for people.
	Reason   string   `json:"reason,omitempty"`
	Sentence string   `json:"sentence"`
	Evidence []string `json:"evidence"`
	Command  string   `json:"command,omitempty"`
	// State is the state of a registered domain, in the console's words.
	State string `json:"state,omitempty"`
}

// Text is the explanation for a terminal.
func (e *Explanation) Text() string {
	lines := append([]string{e.Sentence}, e.Evidence...)
	if e.State != "" {
		lines = append(lines, "state: "+e.State)
	}
	if e.Command != "" {
		lines = append(lines, "Next: "+e.Command)
	}
	return strings.Join(lines, "\n  ")
}

// Because sets the reason, its sentence, and the command that tells more. It returns e.
func (e *Explanation) Because(reason, message, command string) *Explanation {
	e.Reason = reason
	e.Sentence = message
	e.Command = command
	return e
}

// Explain says why a name does not resolve, from the facts that the registry knows. Reason is empty
// if there is no fault, or if the fault lies outside the registry.
func Explain(name string, f *clusterpb.ExplainNameResponse) *Explanation {
	e := explainState(name, f)
	if f.GetZoneHeldAtMs() == 0 {
		return e
	}
	e.Evidence = append(e.Evidence, e.Sentence)
	e.addDifference(f)
	return e.Because("zone_held", "Publication of the zone "+f.GetTld()+" is paused, so "+e.Domain+" has not left the DNS.", "cadastre zone status "+f.GetTld())
}

// explainState is Explain for a name that is not kept in the DNS by a pause of its zone.
func explainState(name string, f *clusterpb.ExplainNameResponse) *Explanation {
	e := &Explanation{Name: name, Domain: f.GetDomain(), Evidence: []string{}, State: f.GetState()}
	domain := f.GetDomain()
	deletion := f.GetDeletion()
	history := "cadastre history " + domain
	switch {
	case f.GetTld() == "":
		return e.Because("not_here", name+" is not under any TLD of this registry.", "")
	case len(f.GetOwnRecords()) > 0:
		e.Resolves = true
		e.Evidence = f.GetOwnRecords()
		return e.Because("own_records", name+" is not a registered domain: the policy of the TLD gives it records.", "cadastre tld show "+f.GetTld())
	case !f.GetRegistered():
		return e.unregistered(f, history)
	}
	e.Evidence = append(e.Evidence, "registrar: "+f.GetSponsor(), "statuses: "+strings.Join(f.GetStatuses(), ", "))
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
		if deletion != nil {
			e.Evidence = append(e.Evidence, "It also "+deletionText(deletion))
			e.addDeadlines(f)
		}
		return e.Because("hold", fmt.Sprintf("%s is on hold (%s), which takes it out of the DNS.", domain, hold), history)
	case has("pendingCreate") != "":
		return e.Because("pending_create", domain+" is waiting for the registry to approve its registration.", history)
	case has("pendingRestore") == "" && has("redemptionPeriod", "pendingDelete") != "":
		e.addDeadlines(f)
		return e.Because("deleted", domain+" "+deletionText(deletion), history)
	case len(f.GetServers()) == 0 && !f.GetParked():
		return e.Because("no_name_servers", domain+" has no name servers.", history)
	}
	for _, s := range f.GetServers() {
		e.Evidence = append(e.Evidence, strings.TrimSpace("name server "+s.GetName()+" "+strings.Join(s.GetAddresses(), " ")))
	}
	e.Evidence = append(e.Evidence, failingEvidence(f.GetFailing())...)
	if !slices.Equal(f.GetWanted(), f.GetPublished()) {
		e.addDifference(f)
		return e.Because("not_published",
			"The last change of "+domain+" is not published yet, which takes less than a second when all is well.", "cadastre zone status "+f.GetTld())
	}
	if f.GetParked() {
		return e.parked(f, history)
	}
	return e
}

func (e *Explanation) addDifference(f *clusterpb.ExplainNameResponse) {
	e.Evidence = append(e.Evidence, fmt.Sprintf("the zone has at serial %d: %s", f.GetSerial(), cmp.Or(strings.Join(f.GetPublished(), "; "), "nothing")),
		"it should have: "+cmp.Or(strings.Join(f.GetWanted(), "; "), "nothing"))
}

// parked explains a name at or below a parked domain.
func (e *Explanation) parked(f *clusterpb.ExplainNameResponse, history string) *Explanation {
	e.Evidence = append(e.Evidence, "the zone has: "+strings.Join(f.GetPublished(), "; "))
	e.Resolves = e.Name == e.Domain || e.Name == string(registry.ParkedWWW(registry.DomainName(e.Domain)))
	return e.Because("parked", e.Domain+" has no name servers and is parked: only the name itself and www resolve, to the registry's addresses.", history)
}

// unregistered explains a name that is not registered, and what became of it if it once was.
func (e *Explanation) unregistered(f *clusterpb.ExplainNameResponse, history string) *Explanation {
	command := ""
	if f.GetDeletion() != nil {
		e.Evidence = append(e.Evidence, "It "+deletionText(f.GetDeletion()))
		e.addDeadlines(f)
		command = history
	}
	if f.GetObstacle() != "" {
		e.Evidence = append(e.Evidence, f.GetObstacle())
		return e.Because("not_available", e.Domain+" is not registered, and nobody can register it now.", command)
	}
	return e.Because("absent", e.Domain+" is not registered.", command)
}

// addDeadlines adds the deadlines of a deleted domain to the evidence. It adds nothing if the node
// runs a release that does not report deletions.
func (e *Explanation) addDeadlines(f *clusterpb.ExplainNameResponse) {
	if d := f.GetDeletion(); d != nil {
		e.Evidence = append(e.Evidence, deadlines(d, f.GetRegistered())...)
	}
}
