package console

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/query/person"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const erasuresPath = "/erasures"

func erasureRoutes() []route {
	return []route{
		{Path: erasuresPath, Access: access{Staff: registry.ViewerRole}, List: listErasures},
		{Path: erasuresPath + "/new", Access: calls.AccessToSend(&fsmpb.ContactErase{}), Change: eraseContact},
		{Path: eraseTextPath, Access: access{Staff: registry.SupportRole}, Change: eraseText},
		{Path: erasuresPath + "/retention", Access: calls.AccessToSend(&fsmpb.RetentionSet{}), Change: changeRetention},
	}
}

func erasureCrumbs() []link { return []link{{Text: "Erasure", URL: erasuresPath}} }

// erasureLink returns the link from the page of a contact to the form that erases it.
func erasureLink(roid registry.ROID) link {
	return link{Text: "Erase personal data", URL: withQuery(erasuresPath+"/new", "contact", string(roid))}
}

// retentionSetting is one of the retention periods, as forms and the command line name it.
type retentionSetting struct {
	name, label, hint string
	period            func(*fsmpb.RetentionSet) *string
	older             func(*clusterpb.RetentionResponse) uint64
	// one and many say what happens to data that is older than the period, in the singular and the
	// plural.
	one, many string
}

var retentionSettings = []retentionSetting{
	{"unused_contacts", "Unused contacts", "Counted from when a contact was last used or changed. Its registrar is told first.",
		func(s *fsmpb.RetentionSet) *string { return &s.UnusedContacts }, (*clusterpb.RetentionResponse).GetUnusedContacts,
		"unused contact is deleted after notice", "unused contacts are deleted after notice"},
	{"history", "Former personal data", "Counted from when a value was replaced or its contact was deleted.",
		func(s *fsmpb.RetentionSet) *string { return &s.History }, (*clusterpb.RetentionResponse).GetContactsWithOldVersions,
		"contact loses former values now", "contacts lose former values now"},
	{"disclosure_log", "Records of who saw personal data", "",
		func(s *fsmpb.RetentionSet) *string { return &s.DisclosureLog }, (*clusterpb.RetentionResponse).GetDisclosures,
		"record is deleted now", "records are deleted now"},
	{"messages", "Unread messages of registrars", "",
		func(s *fsmpb.RetentionSet) *string { return &s.Messages }, (*clusterpb.RetentionResponse).GetMessages,
		"message is deleted now", "messages are deleted now"},
}

// retentionText puts a period into words.
func retentionText(text string) string {
	switch period, _ := registry.ParseRetentionPeriod("", text); { // cannot fail: the text comes from the state
	case period.Years > 0:
		return counted(int(period.Years), "year", "years")
	case period.Days > 0:
		return counted(int(period.Days), "day", "days")
	default:
		return "for ever"
	}
}

func (req *request) retention() (periods *fsmpb.RetentionSet, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		periods = privacy.RetentionToProto(tx.Retention())
		return nil
	})
	return periods, err
}

func listErasures(req *request) (*list, error) {
	periods, err := req.retention()
	if err != nil {
		return nil, err
	}
	var kept []string
	for _, s := range retentionSettings {
		kept = append(kept, strings.ToLower(s.label)+": "+retentionText(*s.period(periods)))
	}
	first := link{Text: "Erase a contact", URL: erasuresPath + "/new", Main: true}
	return &list{
		Head: head{Title: "Erasure", Subtitle: "What is kept: " + strings.Join(kept, "; ") + ".", Actions: []link{
			first, {Text: "Erase a note or a reason", URL: eraseTextPath}, {Text: "Change the retention periods", URL: erasuresPath + "/retention"},
		}},
		Empty: "Staff has not ordered any erasure.", First: first,
		Columns: []column{{Name: "number", Label: "Number", Right: true}, {Name: "roid", Label: "Contact"}, {Name: "fields", Label: "What"},
			{Name: "by", Label: "By"}, {Name: "at", Label: "Ordered"}, {Name: "done_at", Label: "Done"}, {Name: "left", Label: "Left in"}},
		Each: func(after string, yield func(row) bool) error {
			number, err := strconv.ParseUint(cmp.Or(after, "0"), 10, 63)
			if err != nil {
				return invalid("after", "The address names no place in this list")
			}
			return req.view(func(tx *store.ReadTx) error {
				tx.EachErasure(number, func(r *store.ErasureRecord) bool { return yield(erasureRow(req.zone, tx, r)) })
				return nil
			})
		},
	}, nil
}

func erasureRow(tz timeZone, tx *store.ReadTx, r *store.ErasureRecord) row {
	fields := r.FieldNames()
	what := cell{Text: "Former values: " + strings.Join(fields, ", "), Value: strings.Join(fields, " ")}
	switch {
	case r.Kind != registry.ErasureOfContact:
		what = cell{Text: "The " + r.About(), Value: r.About()}
		if r.Kind == registry.ErasureOfReason {
			what.Text = "The reason for a change of " + r.Subject
		}
	case r.IsWhole():
		what.Text = "All personal data"
	case r.IsOfSomeVersions():
		what.Text = "One person's versions: " + strings.Join(fields, ", ")
	}
	done := cell{Text: "Under way", Class: "st wait", Blank: true}
	if !r.DoneAt.IsZero() {
		done = tz.minuteCell(r.DoneAt)
	}
	number := strconv.FormatUint(r.Number, 10)
	about := cell{Value: string(r.ROID)}
	if first := tx.FirstVersionOf(r.ROID); first != nil {
		about.Text, about.Class = first.Key, "m"
		if first.Kind == registry.KindContact { // its id may have passed to somebody else since
			about.URL = withQuery(objectAddress(first.Kind, first.Key), "at", tz.inField(r.At.Add(time.Minute)))
		}
	}
	cells := []cell{{Text: number}, about, what, {Text: r.By}, tz.minuteCell(r.At), done, {Text: strings.Join(tx.LeftOf(r.ROID), ", ")}}
	return row{Cursor: number, Cells: cells}
}

// erasureView is the viewer's view together with the guesses of package person.
type erasureView struct {
	*visible.View
	tx *store.ReadTx
}

func (req *request) readForErasure(read func(erasureView) error) error {
	return req.view(func(tx *store.ReadTx) error { return read(erasureView{req.visibleIn(tx), tx}) })
}

func (v erasureView) suggest(asked *fsmpb.ContactErase, take []string) (*person.Erasure, error) {
	return person.SuggestErasure(v.tx, asked, take)
}

func (v erasureView) countUnrelatedQuotes(planned *person.Erasure) uint64 {
	return privacy.CountUnrelatedQuotes(fsm.Rules(), v.tx, planned.Contacts)
}

// doublesLeft returns the contacts that have the name and address of a contact, and that its erasure
// does not reach.
func (v erasureView) doublesLeft(named registry.ROID, planned *person.Erasure) []*registry.Contact {
	versions, _ := privacy.LatestVersions(v.tx, named)
	if len(versions) == 0 {
		return nil
	}
	return slices.DeleteFunc(person.Doubles(v.tx, versions[0].Contact), func(double *registry.Contact) bool {
		return slices.ContainsFunc(planned.Contacts, func(c privacy.PlannedErasure) bool { return c.ROID == double.ROID })
	})
}

func changeRetention(req *request) (*change, error) {
	periods, err := req.retention()
	if err != nil {
		return nil, err
	}
	c := &change{
		Head: head{
			Title: "Change the retention periods", Subtitle: "Write days or years, such as 180d or 7y, or off to keep the data for ever.", Crumbs: erasureCrumbs(),
		},
		Back: erasuresPath, Plan: func() (*plan, error) { return req.planRetention(periods) },
	}
	for _, s := range retentionSettings {
		c.Fields = append(c.Fields, field{Name: s.name, Label: s.label, Hint: s.hint, Value: *s.period(periods), Required: true})
		c.BaseVersion += *s.period(periods) + " "
	}
	return c, nil
}

func (req *request) planRetention(periods *fsmpb.RetentionSet) (*plan, error) {
	set := &fsmpb.RetentionSet{}
	line := []string{"retention", "set"}
	p := &plan{Button: "Change the periods", Done: "The retention periods are changed.", Dangerous: true,
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_RetentionSet{RetentionSet: set}}}}
	for _, s := range retentionSettings {
		period, err := registry.ParseRetentionPeriod(s.name, req.value(s.name))
		if err != nil {
			return nil, err
		}
		if period.String() != *s.period(periods) {
			*s.period(set) = period.String()
			line = append(line, "--"+strings.ReplaceAll(s.name, "_", "-"), period.String())
		}
	}
	p.Rows = retentionRows(periods, set)
	if len(p.Rows) == 0 {
		return &plan{Notes: []string{"Nothing: the periods are so already."}}, nil
	}
	p.Lines = []string{req.reasoned(line...)}
	if req.isConfirmed() { // skip the count: it reads all contacts, and the preview has shown it
		return p, nil
	}
	counts, err := req.admin.Retention(req.ctx, &clusterpb.RetentionRequest{DryRun: set})
	if err != nil {
		p.Warnings = []string{"What is older could not be counted just now. To see how much would go, show the changes again."}
	}
	for _, s := range retentionSettings {
		if older := s.older(counts); older > 0 {
			p.Warnings = append(p.Warnings, counted(int(older), s.one, s.many)+". Nobody can undo that.")
		}
	}
	return p, nil
}
