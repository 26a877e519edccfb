package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// changingCase makes the form of a route out of one for the case that the path names.
func changingCase(describe func(*visit, *store.CaseFile) *change) func(*visit) (*change, error) {
	return func(v *visit) (*change, error) {
		var file *store.CaseFile
		if err := v.viewCase(func(_ *store.ReadTx, c *store.CaseFile) { file = c }); err != nil {
			return nil, err
		}
		c := describe(v, file)
		c.Head.Crumbs, c.Back, c.About = caseCrumbs(file.ID), pathTo("cases", file.ID), store.CaseROID(file.ID)
		return c, nil
	}
}

func reviewField() field {
	return field{Name: "review", Label: "Review by", Hint: "A date, such as 2027-06-01."}
}

func newCaseFields() []field {
	return []field{
		{Name: "id", Label: "Number of the case", Hint: "As the court or provider has it. If that case is open already, the names join it.", Required: true},
		{Name: "type", Label: "Type", Kind: fieldSelect, Options: caseTypes, Value: registry.CaseUDRP},
		{Name: "secret", Label: "Registrars", Kind: fieldSelect, Options: []option{{"", secrecyInWords(false)}, {"true", secrecyInWords(true)}}},
		reviewField(),
	}
}

func openCase(v *visit) (*change, error) {
	lock := field{Name: "lock", Label: "At once", Kind: fieldTicks, Options: []option{{"true", "Lock the names"}}, Values: []string{"true"}}
	return &change{
		Head: head{Title: "Open a case", Crumbs: caseCrumbs("")[:1]}, Back: "/cases", Fields: append(newCaseFields(), v.pastedNamesField(), lock),
		Plan: func() (*plan, error) {
			names, err := v.pastedNames()
			if err != nil {
				return nil, err
			}
			return v.planCase("Open the case", v.value("id"), names, v.value("lock") != "")
		},
	}, nil
}

// lockForCase asks for the case beside the reason. Where that is an open one that changes what will
// happen, the preview comes again.
func lockForCase(v *visit, r *record) *change {
	fields := newCaseFields()
	for i := range fields {
		fields[i].Late = true
	}
	return &change{
		Head: head{Title: "Lock " + r.Key + " for a case"}, Fields: fields,
		Plan: func() (*plan, error) { return v.planCase("Lock "+r.Key, v.value("id"), []string{r.Key}, true) },
	}
}

func extendCase(v *visit, c *store.CaseFile) *change {
	return &change{
		Head: head{Title: "Add names or a date to " + caseTitle(c)}, Fields: []field{v.pastedNamesField(), reviewField()},
		Plan: func() (p *plan, err error) {
			var names []string
			if v.value("names") != "" || v.value("review") == "" {
				if names, err = v.pastedNames(); err != nil {
					return nil, err
				}
			}
			if p, err = v.planCase("Change the case", c.ID, names, false); err == nil && v.value("review") != "" {
				p.Rows = append(p.Rows, difference{What: "Review by", Before: formatTime(c.ReviewAt, time.DateOnly), After: v.value("review")})
			}
			return p, err
		},
	}
}

// planCase opens a case or adds to it.
func (v *visit) planCase(button, id string, names []string, locks bool) (*plan, error) {
	open, flags, err := v.caseOpening(id, names)
	if err != nil {
		return nil, err
	}
	p := &plan{Button: button, Done: "Case " + id + " is up to date.", Notes: []string{"What a case does to its names ends when it is closed."}}
	return p, v.view(func(tx *store.ReadTx) error {
		c, found := tx.CaseFile(id)
		switch {
		case !found:
			c, open.Type, flags, p.Done = &store.CaseFile{}, v.value("type"), append(flags, "--type", v.value("type")), "Case "+id+" is open."
		case !v.seesCase(tx, c):
			return invalid("id", "The number "+id+" is that of a case beyond your TLDs")
		case !c.ClosedAt.IsZero():
			return invalid("id", "The case "+id+" is closed")
		case open.GetSecret() && !c.IsSecret:
			return invalid("secret", "The case "+id+" is open already, and registrars are told of it")
		}
		p.Commands, p.Lines = []*fsmpb.Command{{Body: &fsmpb.Command_CaseOpen{CaseOpen: open}}}, []string{v.lineAbout([]string{"case", "open"}, flags, cmp.Or(id, "NUMBER"))}
		if locks && !c.Locks {
			act := &fsmpb.CaseAct{Id: id, Lock: true}
			if c.Locks = true; found {
				p.Rows = effectsOf(tx, act)
			}
			p.Commands = append(p.Commands, &fsmpb.Command{Body: &fsmpb.Command_CaseAct{CaseAct: act}})
			p.Lines = append(p.Lines, v.lineAbout([]string{"case", "act"}, nil, cmp.Or(id, "NUMBER"), "lock"))
		}
		for _, name := range names {
			if tld, isInside := tx.TLDOf(registry.DomainName(name)); isInside && !v.seesTLD(tld.Name) {
				return invalid("names", "Your roles are not for ."+string(tld.Name))
			}
			p.Rows = append(p.Rows, joiningCase(tx, c, registry.DomainName(name)))
		}
		return nil
	})
}

func (v *visit) caseOpening(id string, names []string) (open *fsmpb.CaseOpen, flags []string, err error) {
	open = &fsmpb.CaseOpen{Id: id, Names: names, Secret: v.value("secret") == "true"}
	if len(names) > 0 {
		flags = append(flags, "--name", strings.Join(names, ","))
	}
	if open.GetSecret() {
		flags = append(flags, "--secret")
	}
	review, err := v.dayFilter("review", time.Time{})
	if !review.IsZero() {
		open.ReviewAtMs, flags = review.UnixMilli(), append(flags, "--review", v.value("review"))
	}
	return open, flags, err
}

// joiningCase describes the effect of adding a name to a case.
func joiningCase(tx *store.ReadTx, c *store.CaseFile, name registry.DomainName) difference {
	if tld, isInside := tx.TLDOf(name); !isInside || name.Parent() != tld.Name {
		return difference{What: string(name), Problem: "No domain of this registry can have this name"}
	}
	d, found := tx.Domain(name)
	if !found {
		return difference{What: string(name), Before: "Not registered", After: "Reserved until the case is closed"}
	}
	after := "In the case. " + caseMeasures(c)
	if c.Locks && d.Transfer.IsPending() {
		after += "; its transfer ends"
	}
	return difference{What: string(name), Before: locksInWords(d.Statuses), After: after}
}

func actInCase(v *visit, c *store.CaseFile) *change {
	measures := []option{{"lock", "Lock"}, {"hold", "Take out of the DNS"}, {"redirect", "Redirect to the name servers below"}, {"renew", "Renew for a year; registrars pay"}}
	redirect := replaceableFields(&registry.Domain{})[1:]
	for i := range redirect {
		redirect[i].Hint = "Only for a redirect. " + redirect[i].Hint
	}
	return &change{
		Head:   head{Title: "Take an action in " + caseTitle(c), How: "It holds for all names of the case, and for those that are added later."},
		Fields: append([]field{{Name: "measure", Label: "Action", Kind: fieldSelect, Options: measures, Value: "lock"}}, redirect...),
		Plan: func() (*plan, error) {
			measure := v.value("measure")
			act := &fsmpb.CaseAct{Id: c.ID, Lock: measure == "lock", Hold: measure == "hold", Renew: measure == "renew"}
			if measure != "redirect" && v.value("ns")+v.value("ds") != "" {
				return nil, invalid("measure", "Name servers and DS records go with a redirect only")
			}
			var flags []string
			if measure == "redirect" {
				servers, serversErr := v.serverSet()
				signers, err := v.signerSet()
				if err = cmp.Or(serversErr, err); err != nil {
					return nil, err
				}
				if act.Redirect, act.Ds, flags = servers, signers.GetRecords(), v.flagForEachLine("ns"); len(act.GetDs()) > 0 {
					flags = append(flags, v.flagForEachLine("ds")...)
				}
			}
			leavesDNS := act.GetHold() || act.GetRedirect() != nil
			return v.withEffects(act, &plan{
				Button: keyInWords(measure) + " " + counted(c.Names, "name", "names"), Done: "The action has been taken.", Dangerous: leavesDNS, MayBeUrgent: act.GetHold(),
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseAct{CaseAct: act}}}, Lines: []string{v.lineAbout([]string{"case", "act"}, flags, c.ID, measure)},
			})
		},
	}
}

func releaseNames(v *visit, c *store.CaseFile) *change {
	return &change{
		Head: head{Title: "Release names from " + caseTitle(c), How: "The case goes on for its other names."}, Fields: []field{v.pastedNamesField()},
		Plan: func() (*plan, error) {
			names, err := v.pastedNames()
			if err != nil {
				return nil, err
			}
			release := &fsmpb.CaseRelease{Id: c.ID, Names: names}
			p, err := v.withEffects(release, &plan{
				Button: "Release " + counted(len(names), "name", "names"), Done: "Released " + counted(len(names), "name", "names") + " from the case.",
				Dangerous: len(measuresInForce(c)) > 0, Notes: []string{"Locks that have another cause stay."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseRelease{CaseRelease: release}}},
				Lines:    []string{v.lineAbout([]string{"case", "release"}, []string{"--name", strings.Join(names, ",")}, c.ID)},
			})
			for _, row := range p.Rows {
				if row.Problem != "" { // the command is refused as a whole
					return nil, invalid("names", row.What+" is not in the case")
				}
			}
			return p, err
		},
	}
}

// measuresInForce are those of a case that can be taken back. A renewal cannot.
func measuresInForce(c *store.CaseFile) (measures []option) {
	if c.Locks {
		measures = append(measures, option{"lock", "The lock"})
	}
	if c.Holds {
		measures = append(measures, option{"hold", "The hold"})
	}
	if c.Redirect != nil {
		measures = append(measures, option{"redirect", "The redirect"})
	}
	return measures
}

func liftMeasure(v *visit, c *store.CaseFile) *change {
	h, measures := head{Title: "Undo an action of " + caseTitle(c), How: "It ends for all names of the case."}, measuresInForce(c)
	if len(measures) == 0 {
		return &change{Head: h, Plan: func() (*plan, error) {
			return &plan{Notes: []string{"Nothing: the case has no lock, hold or redirect."}}, nil
		}}
	}
	return &change{
		Head: h, Fields: []field{{Name: "measure", Label: "Action", Kind: fieldSelect, Options: measures, Value: measures[0].Value}},
		Plan: func() (*plan, error) {
			measure := v.value("measure")
			if !slices.ContainsFunc(measures, func(o option) bool { return o.Value == measure }) {
				return nil, invalid("measure", "The case has not taken this action")
			}
			release := &fsmpb.CaseRelease{Id: c.ID, Lock: measure == "lock", Hold: measure == "hold", Redirect: measure == "redirect"}
			return v.withEffects(release, &plan{
				Button: "Lift the " + measure, Done: "The " + measure + " is lifted.", Dangerous: true, Notes: []string{"Locks that have another cause stay."},
				Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseRelease{CaseRelease: release}}}, Lines: []string{v.lineAbout([]string{"case", "release"}, nil, c.ID, measure)},
			})
		},
	}
}

func closeCase(v *visit, c *store.CaseFile) *change {
	return &change{Head: head{Title: "Close " + caseTitle(c)}, Plan: func() (*plan, error) {
		closing := &fsmpb.CaseClose{Id: c.ID}
		return v.withEffects(closing, &plan{
			Button: "Close the case", Done: "The case is closed.", Dangerous: c.Locks || c.Holds || c.Redirect != nil,
			Notes:    []string{"Locks that have another cause stay. A closed case cannot be opened again."},
			Commands: []*fsmpb.Command{{Body: &fsmpb.Command_CaseClose{CaseClose: closing}}}, Lines: []string{v.lineAbout([]string{"case", "close"}, nil, c.ID)},
		})
	}}
}
