package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// changingCase turns a function that describes a form for a case into a route's Change function. It
// loads the case that the URL's path names.
func changingCase(describe func(*request, *visible.Case) *change) func(*request) (*change, error) {
	return func(req *request) (*change, error) {
		var file *visible.Case
		if err := req.viewCase(func(_ *store.ReadTx, c *visible.Case) { file = c }); err != nil {
			return nil, err
		}
		c := describe(req, file)
		c.Head.Crumbs, c.Back, c.Subject = caseCrumbs(file.ID), pathTo("cases", file.ID), file.ROID()
		return c, nil
	}
}

func writeCaseNote(req *request, c *visible.Case) *change { return req.noteForm(c.ID) }

func reviewField() field {
	return field{Name: "review", Label: "Review by", Kind: fieldDay}
}

// newCaseFields returns the fields of a new case. Its type is the first of the choices at first.
func newCaseFields(types []option) []field {
	return []field{
		{Name: "id", Label: "Number of the case", Hint: "As the court or provider has it. If that case is open already, the names join it.", Required: true},
		{Name: "type", Label: "Type", Kind: fieldSelect, Options: types, Value: types[0].Value},
		{Name: "secret", Label: "Registrars", Kind: fieldSelect, Options: []option{{"", secrecyText(false)}, {"true", secrecyText(true)}}},
		reviewField(),
	}
}

func openCase(req *request) (*change, error) {
	lock := field{Name: "lock", Label: "At once", Kind: fieldTicks, Options: []option{{"true", "Lock the names"}}, Values: []string{"true"}}
	choice, chosen := req.choiceOfNames()
	return &change{
		Head: head{Title: "Open a case", Subtitle: chosen, Crumbs: caseCrumbs("")[:1]}, Back: "/cases",
		Fields: append(newCaseFields(append([]option{{Label: "Choose"}}, caseTypes...)), choice, lock),
		Plan: func() (*plan, error) {
			names, err := req.chosenNames(maxBulkNames)
			if err != nil {
				return nil, err
			}
			p, err := req.planCase("Open the case", req.value("id"), names, req.value("lock") != "")
			if err == nil {
				p.Rows = append(newCaseRows(p.Commands[0].GetCaseOpen()), p.Rows...)
			}
			return p, err
		},
	}, nil
}

// newCaseRows shows the type and the secrecy of a new case. It returns nil if names join an open one.
func newCaseRows(open *fsmpb.CaseOpen) []difference {
	if open.GetType() == "" {
		return nil
	}
	return []difference{{Subject: "Type", After: caseTypeText(open.GetType())}, {Subject: "Registrars", After: secrecyText(open.GetSecret())}}
}

// lockForCase returns the form that locks a record for a case. The case's fields stand below the
// preview, beside the reason. If they name an open case that changes what will happen, the preview
// is shown again.
func lockForCase(req *request, r *record) *change {
	fields := newCaseFields(caseTypes)
	for i := range fields {
		fields[i].Late = true
	}
	return &change{
		Head: head{Title: "Lock " + r.Key + " for a case"}, Fields: fields,
		Plan: func() (*plan, error) { return req.planCase("Lock "+r.Key, req.value("id"), []string{r.Key}, true) },
	}
}

func extendCase(req *request, c *visible.Case) *change {
	return &change{
		Head: head{Title: "Add names or a date to " + caseTitle(c)}, Fields: []field{req.pastedNamesField(), reviewField()},
		Plan: func() (p *plan, err error) {
			var names []string
			if req.value("names") != "" || req.value("review") == "" {
				if names, err = req.pastedNames(); err != nil {
					return nil, err
				}
			}
			if p, err = req.planCase("Change the case", c.ID, names, false); err == nil && req.value("review") != "" {
				p.Rows = append(p.Rows, difference{Subject: "Review by", Before: timeZone{}.format(c.ReviewAt, time.DateOnly), After: req.value("review")})
			}
			return p, err
		},
	}
}

// planCase returns the plan that opens a case or adds names to it. If locks is set, the plan also
// makes the case lock its names.
func (req *request) planCase(button, id string, names []string, locks bool) (*plan, error) {
	open, flags, err := req.caseOpening(id, names)
	if err != nil {
		return nil, err
	}
	p := &plan{Button: button, Done: "Case " + id + " is up to date.", Notes: []string{"What a case does to its names ends when it is closed."}}
	return p, req.view(func(tx *store.ReadTx) error {
		v := req.visibleIn(tx)
		c, found := v.Case(id)
		switch {
		case !found && v.IsCaseIDTaken(id):
			return invalid("id", "The number “"+id+"” is that of a case beyond your TLDs")
		case !found && id != "" && req.value("type") == "":
			return invalid("type", "Choose the type of the new case")
		case !found:
			c, open.Type, flags, p.Done = &visible.Case{}, req.value("type"), append(flags, "--type", req.value("type")), "Case "+id+" is open."
		case !c.ClosedAt.IsZero():
			return invalid("id", "The case “"+id+"” is closed")
		case open.GetSecret() && !c.IsSecret:
			return invalid("secret", "The case “"+id+"” is open already, and registrars are told of it")
		}
		p.Commands, p.Lines = []*fsmpb.Command{{Body: &fsmpb.Command_CaseOpen{CaseOpen: open}}}, []string{
			req.lineAbout([]string{"case", "open"}, flags, cmp.Or(id, "NUMBER")),
		}
		if locks && !c.Locks {
			act := &fsmpb.CaseAct{Id: id, Lock: true}
			c.Locks = true
			if found {
				p.Rows = commandEffects(req.zone, tx, v, act)
			}
			p.Commands = append(p.Commands, &fsmpb.Command{Body: &fsmpb.Command_CaseAct{CaseAct: act}})
			p.Lines = append(p.Lines, req.lineAbout([]string{"case", "act"}, nil, cmp.Or(id, "NUMBER"), "lock"))
		}
		for _, name := range names {
			if tld, isInside := tx.TLDOf(registry.DomainName(name)); isInside && !req.seesTLD(tld.Name) {
				return invalid("names", "Your roles are not for ."+string(tld.Name))
			}
			p.Rows = append(p.Rows, joiningCase(req.zone, tx, c, registry.DomainName(name)))
		}
		return nil
	})
}

func (req *request) caseOpening(id string, names []string) (open *fsmpb.CaseOpen, flags []string, err error) {
	open = &fsmpb.CaseOpen{Id: id, Names: names, Secret: req.value("secret") == "true"}
	if len(names) > 0 {
		flags = append(flags, "--name", strings.Join(names, ","))
	}
	if open.GetSecret() {
		flags = append(flags, "--secret")
	}
	review, err := timeZone{}.parse("review", req.value("review")) // a day, as on the command line
	if !review.IsZero() {
		open.ReviewAtMs, flags = review.UnixMilli(), append(flags, "--review", review.Format(time.DateOnly))
	}
	return open, flags, err
}

// joiningCase describes the effect of adding a name to a case.
func joiningCase(tz timeZone, tx *store.ReadTx, c *visible.Case, name registry.DomainName) difference {
	if tld, isInside := tx.TLDOf(name); !isInside || name.Parent() != tld.Name {
		return difference{Subject: string(name), Problem: "No domain of this registry can have this name"}
	}
	d, found := tx.Domain(name)
	if !found {
		return difference{Subject: string(name), Before: "Not registered", After: "Reserved until the case is closed"}
	}
	after := "In the case. " + caseMeasures(tz, c)
	if c.Locks && d.Transfer.IsPending() {
		after += "; its transfer ends"
	}
	return difference{Subject: string(name), Before: locksText(d.Statuses), After: after}
}

func actInCase(req *request, c *visible.Case) *change {
	measures := []option{
		{"lock", "Lock"}, {"hold", "Take out of the DNS"}, {"redirect", "Redirect to the name servers below"}, {"renew", "Renew for a year; registrars pay"},
	}
	redirect := delegationFields(&registry.Domain{})
	for i := range redirect {
		redirect[i].Hint = "Only for a redirect. " + redirect[i].Hint
	}
	return &change{
		Head:   head{Title: "Take an action in " + caseTitle(c), Subtitle: "It holds for all names of the case, and for those that are added later."},
		Fields: append([]field{{Name: "measure", Label: "Action", Kind: fieldSelect, Options: measures, Value: "lock"}}, redirect...),
		Plan: func() (*plan, error) {
			measure := req.value("measure")
			act := &fsmpb.CaseAct{Id: c.ID, Lock: measure == "lock", Hold: measure == "hold", Renew: measure == "renew"}
			if measure != "redirect" && req.value("ns")+req.value("ds") != "" {
				return nil, invalid("measure", "Name servers and DS records go with a redirect only")
			}
			var flags []string
			if measure == "redirect" {
				servers, serversErr := req.serverSet()
				signers, err := req.signerSet("")
				if err = cmp.Or(serversErr, err); err != nil {
					return nil, err
				}
				act.Redirect, act.Ds, flags = servers, signers.GetRecords(), req.flagForEachLine("ns")
				if len(act.GetDs()) > 0 {
					flags = append(flags, req.flagForEachLine("ds")...)
				}
			}
			leavesDNS := act.GetHold() || act.GetRedirect() != nil
			button, warnings := keyText(measure)+" "+counted(c.Names, "name", "names"), []string(nil)
			if act.GetHold() {
				button, warnings = "Take "+counted(c.Names, "name", "names")+" out of the DNS", []string{holdsWarning}
			}
			return req.withEffects(act, &plan{
				Button: button, Warnings: warnings,
				Done: "The action has been taken.", Dangerous: leavesDNS, UrgentUnder: holdRule(act.GetHold()),
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseAct{CaseAct: act}}}, Lines: []string{req.lineAbout([]string{"case", "act"}, flags, c.ID, measure)},
			})
		},
	}
}

func releaseNames(req *request, c *visible.Case) *change {
	return &change{
		Head: head{Title: "Release names from " + caseTitle(c), Subtitle: "The case goes on for its other names."}, Fields: []field{req.pastedNamesField()},
		Plan: func() (*plan, error) {
			names, err := req.pastedNames()
			if err != nil {
				return nil, err
			}
			release := &fsmpb.CaseRelease{Id: c.ID, Names: names}
			p, err := req.withEffects(release, &plan{
				Button: "Release " + counted(len(names), "name", "names"), Done: "Released " + counted(len(names), "name", "names") + " from the case.",
				Dangerous: len(measuresInForce(c)) > 0, Notes: []string{"Locks that have another cause stay."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseRelease{CaseRelease: release}}},
				Lines:    []string{req.lineAbout([]string{"case", "release"}, []string{"--name", strings.Join(names, ",")}, c.ID)},
			})
			for _, row := range p.Rows {
				if row.Problem != "" { // the command is refused as a whole
					return nil, invalid("names", row.Subject+" is not in the case")
				}
			}
			return p, err
		},
	}
}

// measuresInForce returns the actions of a case that are in force and can be taken back. A renewal
// cannot be taken back.
func measuresInForce(c *visible.Case) (measures []option) {
	if c.Locks {
		measures = append(measures, option{"lock", "The lock"})
	}
	if c.Holds {
		measures = append(measures, option{"hold", "Taking the names out of the DNS"})
	}
	if c.Redirect != nil {
		measures = append(measures, option{"redirect", "The redirect"})
	}
	return measures
}

func liftMeasure(req *request, c *visible.Case) *change {
	h := head{Title: "Undo an action of " + caseTitle(c), Subtitle: "It ends for all names of the case."}
	measures := measuresInForce(c)
	if len(measures) == 0 {
		return &change{Head: h, Plan: func() (*plan, error) {
			return &plan{Notes: []string{"Nothing: no action of the case can be undone."}}, nil
		}}
	}
	return &change{
		Head: h, Fields: []field{{Name: "measure", Label: "Action", Kind: fieldSelect, Options: measures, Value: measures[0].Value}},
		Plan: func() (*plan, error) {
			measure := req.value("measure")
			if !slices.ContainsFunc(measures, func(o option) bool { return o.Value == measure }) {
				return nil, invalid("measure", "The case has not taken this action")
			}
			release := &fsmpb.CaseRelease{Id: c.ID, Lock: measure == "lock", Hold: measure == "hold", Redirect: measure == "redirect"}
			button, done := "Lift the "+measure, "The "+measure+" is lifted."
			if release.GetHold() {
				button, done = "Put the names back into the DNS", "The case no longer keeps its names out of the DNS."
			}
			return req.withEffects(release, &plan{
				Button: button, Done: done, Dangerous: true, Notes: []string{"Locks that have another cause stay."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseRelease{CaseRelease: release}}},
				Lines:    []string{req.lineAbout([]string{"case", "release"}, nil, c.ID, measure)},
			})
		},
	}
}

func closeCase(req *request, c *visible.Case) *change {
	return &change{Head: head{Title: "Close " + caseTitle(c)}, Plan: func() (*plan, error) {
		closing := &fsmpb.CaseClose{Id: c.ID}
		return req.withEffects(closing, &plan{
			Button: "Close the case", Done: "The case is closed.", Dangerous: c.Locks || c.Holds || c.Redirect != nil,
			Notes:    []string{"Locks that have another cause stay. A closed case cannot be opened again."},
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseClose{CaseClose: closing}}}, Lines: []string{req.lineAbout([]string{"case", "close"}, nil, c.ID)},
		})
	}}
}
