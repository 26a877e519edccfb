package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// phasesPage is the tab of a TLD with its launch phases.
const phasesPage = "phases"

var phaseKinds = []option{
	{registry.PhaseSunrise, "Sunrise: for holders of trademarks"}, {registry.PhaseLandrush, "Landrush: for everybody, before the TLD opens"},
	{registry.PhaseClaims, "Claims: registrants are told of trademarks"}, {registry.PhaseOpen, "Open: ordinary registration"},
	{registry.PhaseCustom, "Custom: with a name of your own"},
}

func showLaunchPhases(req *request) error {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return err
	}
	t := table{Label: "Launch phases", Columns: []column{{Label: "Phase"}, {Label: "State"}, {Label: "From"}, {Label: "Until"}, {Label: "Who gets a name"}}}
	for _, p := range tld.Policy.LaunchPhases {
		cells := []cell{
			{Text: upperFirst(p.String())}, periodState(p.StartsAt, p.EndsAt, req.now),
			req.boundCell(p.StartsAt, "The beginning"), req.boundCell(p.EndsAt, "No end"), {Text: phaseRules(&p)},
		}
		t.Rows = append(t.Rows, row{Cells: append(cells, launchPhases().actions(req, tld, &p)...)})
	}
	h := head{Title: "Launch phases of " + string(tld.Name), Subtitle: "There are none, so registration is open.", Actions: launchPhases().addLink(req, tld)}
	if len(t.Rows) == 0 {
		return req.renderTLDSections(tld, h, nil)
	}
	h.Subtitle = "Names can be registered or applied for only while a phase runs."
	h.Actions = append(h.Actions, link{Text: "Applications", URL: "/launch"})
	return req.renderTLDSections(tld, h, []recordSection{{Title: "Phases", Tables: withActions(t), Text: phrase{{Text: req.closedText(tld)}}}})
}

func phaseRules(p *registry.LaunchPhase) string {
	rules := []string{"The first to ask"}
	if p.Applications {
		rules[0] = "Staff decide among applications"
	} else if p.IsFirstComeSunrise {
		rules[0] += " with a signed mark"
	}
	if p.NoticeRequired {
		rules = append(rules, "always with an accepted claims notice")
	}
	if p.IsQualifiedLaunch {
		rules = append(rules, "as ICANN's qualified launch")
	}
	return strings.Join(rules, ", ")
}

// closedText names the times to come in which no phase runs, "" if there are none.
func (req *request) closedText(tld *registry.TLD) string {
	if len(tld.Policy.LaunchPhases) == 0 {
		return ""
	}
	var gaps []string
	from := "from now"
	coveredUntil := req.now
	for _, p := range slices.SortedFunc(slices.Values(tld.Policy.LaunchPhases), func(a, b registry.LaunchPhase) int { return a.StartsAt.Compare(b.StartsAt) }) {
		if p.StartsAt.After(coveredUntil) {
			gaps = append(gaps, from+" until "+req.zone.minute(p.StartsAt))
		}
		if p.EndsAt.IsZero() {
			from = ""
			break
		}
		if p.EndsAt.After(coveredUntil) {
			coveredUntil, from = p.EndsAt, "from "+req.zone.minute(p.EndsAt)
		}
	}
	if from != "" {
		gaps = append(gaps, from+" on")
	}
	if len(gaps) == 0 {
		return ""
	}
	return "No phase runs " + strings.Join(gaps, ", and ") + ". No name can be registered then, unless you add a phase, such as an open one."
}

func launchPhases() schedule[registry.LaunchPhase] {
	return schedule[registry.LaunchPhase]{
		path: "launch-phases", page: phasesPage, add: "Add a phase", change: "Change the phase", remove: "Remove the phase",
		subtitle: "A TLD with phases takes new names only while one of them runs.",
		done:     "The phase is scheduled.",
		entries:  func(p *registry.TLDPolicy) *[]registry.LaunchPhase { return &p.LaunchPhases },
		blank:    func(*registry.TLD) registry.LaunchPhase { return registry.LaunchPhase{} },
		begins:   func(p *registry.LaunchPhase) time.Time { return p.StartsAt },
		fields:   phaseFields, read: readPhase,
		advise: func(req *request, p *plan, next *registry.TLD, _ *registry.LaunchPhase) error {
			if len(next.Policy.LaunchPhases) == 0 {
				p.Warnings = append(p.Warnings, "No phase is left, so registration is open to everybody at once.")
			} else if closed := req.closedText(next); closed != "" {
				p.Warnings = append(p.Warnings, closed)
			}
			return nil
		},
	}
}

func phaseFields(req *request, _ *registry.TLD, p *registry.LaunchPhase) ([]field, error) {
	rules := field{Name: "rule", Label: "Rules", Kind: fieldTicks, Hint: "Without applications, the first to ask gets a name.", Options: []option{
		{"applications", "Registrars apply, and staff decide who gets each name"}, {"notice", "Every registration needs an accepted claims notice"},
		{"qualified", "It is a qualified launch by ICANN's rules"},
	}}
	for i, holds := range []bool{p.Applications, p.NoticeRequired, p.IsQualifiedLaunch} {
		if holds {
			rules.Values = append(rules.Values, rules.Options[i].Value)
		}
	}
	hours := field{
		Name: "notice_hours", Label: "Hours for which an accepted claims notice counts", Kind: fieldNumber, Unit: "hour",
		Hint: "For a claims phase or a qualified launch. Empty is 48.",
	}
	if p.NoticeHours != 0 {
		hours.Value = fmt.Sprint(p.NoticeHours)
	}
	return []field{
		{Name: "type", Label: "Kind", Kind: fieldSelect, Options: append([]option{{"", "Choose"}}, phaseKinds...), Value: p.Type, Required: true},
		{Name: "name", Label: "Name", Hint: "A custom phase needs one. It also tells two phases of one kind apart.", Value: p.Name},
		req.timeField("from", "From", "A day, such as 2028-01-01, or a time, such as 2028-01-01 12:00. If it is empty, the phase runs at once.", p.StartsAt),
		req.timeField("until", "Until", "It ends when this day begins, or at this time. If it is empty, the phase does not end.", p.EndsAt),
		rules, hours,
	}, nil
}

func readPhase(req *request, _ *registry.TLD, p *registry.LaunchPhase, _ []registry.LaunchPhase) error {
	if err := cmp.Or(req.readTime("from", &p.StartsAt), req.readTime("until", &p.EndsAt)); err != nil {
		return err
	}
	isTicked := func(rule string) bool { return slices.Contains(req.values("rule"), rule) }
	p.Type, p.Name, p.NoticeHours = req.value("type"), req.value("name"), req.number32("notice_hours")
	p.Applications, p.NoticeRequired, p.IsQualifiedLaunch = isTicked("applications"), isTicked("notice"), isTicked("qualified")
	p.IsFirstComeSunrise = p.Type == registry.PhaseSunrise && !p.Applications
	switch {
	case p.Type == registry.PhaseCustom && p.Name == "":
		return invalid("name", "Give the custom phase a name, such as founders")
	case !p.EndsAt.IsZero() && !p.EndsAt.After(p.StartsAt):
		return invalid("until", "The phase has to end after it begins")
	case p.Type == registry.PhaseOpen && p.Applications:
		return invalid("rule", "The open phase takes no applications")
	case p.NoticeHours != 0 && p.Type != registry.PhaseClaims && !p.IsQualifiedLaunch:
		return invalid("notice_hours", "Leave the hours empty, unless this is a claims phase or a qualified launch")
	}
	return nil
}
