package console

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A preview tries its plan in the state machine, with the viewer's rights and on a transaction that
// is never committed. So a form need not know the rules by which its commands are refused.

const (
	// trialTimeout is how long a viewer waits for a trial, before the preview is shown untried.
	trialTimeout = 10 * time.Second
	// standInReason takes the place of the reason, which is typed below the preview.
	standInReason = "Tried for a preview"
)

// triedAlready is the Try of a plan whose rows come from a trial.
func triedAlready() error { return nil }

// offersChoice reports whether any row has a box to tick.
func (p *plan) offersChoice() bool {
	return slices.ContainsFunc(p.Rows, func(r difference) bool { return r.Key != "" })
}

// hasTrial reports whether the plan can be tried.
func (p *plan) hasTrial() bool { return p.Try != nil || len(p.Commands) > 0 }

// Untried returns what a preview says if its button has not been tried, and otherwise "".
func (page *changePage) Untried() string {
	switch {
	case page.Plan.Button == "":
		return ""
	case !page.Plan.hasTrial():
		return "This cannot be tried beforehand, so it may still be refused."
	case page.trialFailed:
		return "This is untried, because the registry did not answer in time. It may still be refused."
	default:
		return ""
	}
}

// try tries the page's plan. If the registry would refuse it, the plan loses its button, and the
// error names the form's field.
func (req *request) try(page *changePage) error {
	p := page.Plan
	// A confirmation goes straight to the registry, which may have seen its first steps before. Rows
	// with ticks are tried again, so that the result says why some were left out.
	isAsShown := req.value("_entries") == page.Entries && req.value("_rows") == page.Rows
	if p.Button == "" || !p.hasTrial() || (req.isConfirmed() && isAsShown && !p.offersChoice()) {
		return nil
	}
	err := req.tryPlan(p, false)
	if isRefused(err) && p.UrgentUnder != 0 && req.tryPlan(p, true) == nil {
		return nil
	}
	if !isRefused(err) {
		if page.trialFailed = err != nil; page.trialFailed && !req.isReadOnly {
			req.server.cfg.Logger.Warn("a preview is shown untried", "route", req.r.Pattern, "error", err)
		}
		return nil
	}
	refusal := atField(err, slices.Concat(page.Early, page.Late))
	if slices.ContainsFunc(page.Late, func(f field) bool { return f.Name == refusal.Field && f.Value == "" && f.Required }) {
		return nil // it is filled in below the preview
	}
	if refusal.Code == registry.CodeObjectDoesNotExist {
		refusal.Code = registry.CodeParameterPolicy // the page itself exists
	}
	p.Button = ""
	if !p.StartsUnticked || !p.offersChoice() { // otherwise another choice among the rows may pass
		page.Plan = nil
	}
	return refusal
}

// isRefused reports whether the error is the verdict of a rule, and not a failure to get one.
func isRefused(err error) bool { return err != nil && httpStatus(err) < http.StatusInternalServerError }

func (req *request) tryPlan(p *plan, isUrgent bool) error {
	if req.isReadOnly {
		return errReadOnly()
	}
	ctx, cancel := context.WithTimeout(req.ctx, trialTimeout)
	defer cancel()
	defer func(ctx context.Context, admin clusterpb.AdminClient) { req.ctx, req.admin = ctx, admin }(req.ctx, req.admin)
	req.ctx, req.admin = ctx, req.server.cfg.Cluster.Admin(Caller{Registrar: req.Registrar, Name: req.Name, IsUrgent: isUrgent})
	if p.Try != nil {
		return p.Try()
	}
	_, err := req.tryCommands(p.Commands...)
	return err
}

// tryCommands tries commands one after the other, up to the first refusal. It returns how many have
// passed.
func (req *request) tryCommands(commands ...*fsmpb.Command) (passed int, err error) {
	request := &clusterpb.DryRunRequest{}
	for _, c := range commands {
		request.Commands = append(request.Commands, &fsmpb.Command{Body: c.GetBody(), Reason: cmp.Or(c.GetReason(), req.reason(), standInReason)})
	}
	response, err := req.admin.DryRun(req.ctx, request)
	if err != nil {
		return 0, err
	}
	for passed, result := range response.GetResults() {
		if err := cmp.Or(fsm.ResultError(result), doomedProposal(result)); err != nil {
			return passed, err
		}
	}
	return len(commands), nil
}

// doomedProposal returns an error if the result is that of an approval which could only end the
// proposal without carrying it out.
func doomedProposal(result *fsmpb.Result) error {
	if core.DecisionError(result) == nil {
		return nil
	}
	why := registry.Code(result.GetProposalCode()).String()
	if details := result.GetErrors(); len(details) > 0 {
		why = details[0].GetReason()
	}
	return conflicting("The proposal cannot be carried out any more, so refuse it: " + why)
}

// tryRows is the Try of a plan with a command for each row that has a tick. It gives each refused
// row its problem, and calls left with the number of the others, if there are any.
func (req *request) tryRows(p *plan, commands map[string]*fsmpb.Command, left func(count int)) error {
	var rows []*difference
	var waiting []*fsmpb.Command
	for i := range p.Rows {
		if command := commands[p.Rows[i].Key]; command != nil {
			rows, waiting = append(rows, &p.Rows[i]), append(waiting, command)
		}
	}
	count := 0
	for len(waiting) > 0 {
		passed, err := req.tryCommands(waiting...)
		count += passed
		if err == nil {
			break
		} else if !isRefused(err) {
			return err
		}
		rows[passed].Problem = req.explain(inPlainWords(err))
		rows, waiting = rows[passed+1:], waiting[passed+1:]
	}
	if count == 0 {
		p.Button = ""
	} else {
		left(count)
	}
	return nil
}

// inPlainWords returns a copy of a refusal. If a status is the cause, it says what the status means.
func inPlainWords(err error) *registry.Error {
	refused, _ := errors.AsType[*registry.Error](err)
	plain := *refused
	if plain.Code == registry.CodeStatusProhibits && plain.Field == "status" && plain.Value != "" {
		plain.Field, plain.Value, plain.Reason = "", "", "Not possible in this state: "+explainedStatuses([]string{plain.Value})[0]
	}
	return &plain
}
