package console

import (
	"errors"
	"fmt"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// launchDecision is a decision on an application. Its verb is also a subcommand of "cadastre
// launch".
type launchDecision struct {
	verb, effect string
	status       registry.ApplicationStatus
}

var launchDecisions = []launchDecision{
	{"validate", "The proof is accepted. The name can then be allocated.", registry.ApplicationValidated},
	{"allocate", "Allocating registers the name and charges its registrar. Rivals stay until you reject them.", registry.ApplicationAllocated},
	{"reject", "The price is given back. This is final.", registry.ApplicationRejected},
	{"invalidate", "The proof is refused, and the price is given back. This is final.", registry.ApplicationInvalid},
}

// blockingReason returns the reason why this decision cannot be made on the application, or "" if
// none is known.
func (d *launchDecision) blockingReason(tx *store.ReadTx, a *registry.Application) string {
	if d.status == registry.ApplicationAllocated && tx.HasDomain(a.Domain.Name) {
		return allocatedBy(tx, a.Domain.Name)
	}
	if refused, is := errors.AsType[*registry.Error](policy.CheckStep(a.Status, d.status)); is {
		return upperFirst(refused.Reason) + "."
	}
	return ""
}

func decideApplications(req *request) (*change, error) {
	at := slices.IndexFunc(launchDecisions, func(d launchDecision) bool { return d.verb == req.path("verb") })
	if at < 0 {
		return nil, notFound("There is no such decision")
	}
	d := launchDecisions[at]
	h := head{Title: upperFirst(d.verb) + " applications", Crumbs: []link{{Text: "Launch", URL: "/launch"}}, Subtitle: d.effect}
	return &change{Head: h, Back: "/launch", Fields: []field{{Name: "key", Kind: fieldHidden}}, Plan: func() (*plan, error) {
		ids := slices.Compact(slices.Sorted(slices.Values(req.values("key"))))
		if len(ids) == 0 || len(ids) > maxCompetitorsListed {
			return nil, invalid("key", fmt.Sprintf("Tick between 1 and %d applications in the list", maxCompetitorsListed))
		}
		p := &plan{Notes: []string{"Each registrar gets a message with your reason."}}
		return p, req.view(func(tx *store.ReadTx) error { return d.fill(req, tx, p, ids) })
	}}, nil
}

func (d *launchDecision) fill(req *request, tx *store.ReadTx, p *plan, ids []string) error {
	line := []string{"launch", d.verb}
	named := map[registry.DomainName]bool{}
	for _, id := range ids {
		a, found := req.visibleIn(tx).LaunchApplication(id)
		if !found {
			return notFound("There is no such application")
		}
		if named[a.Domain.Name] && d.status == registry.ApplicationAllocated {
			return invalid("key", "Only one application can get "+string(a.Domain.Name)+": tick one of them")
		}
		named[a.Domain.Name] = true
		r := difference{
			Subject: fmt.Sprintf("%s for %s", a.Domain.Name, a.Domain.Sponsor), Before: applicationState(a.Status, a.StatusName).Text, Problem: d.blockingReason(tx, a),
		}
		if r.Problem == "" {
			r.After = applicationState(d.status, "").Text
			line = append(line, id)
			p.Commands = append(p.Commands, &fsmpb.Command{Body: &fsmpb.Command_LaunchApplicationDecide{
				LaunchApplicationDecide: &fsmpb.LaunchApplicationDecide{ApplicationId: id, Status: uint32(d.status)},
			}})
		}
		p.Rows = append(p.Rows, r)
	}
	if n := len(p.Commands); n > 0 {
		p.Button, p.Lines = upperFirst(d.verb)+" "+counted(n, "application", "applications"), []string{req.reasoned(line...)}
		p.Done = counted(n, "application is ", "applications are ") + d.status.String() + "."
	}
	return nil
}
