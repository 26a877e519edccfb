package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/admin/diagnose"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxVersionsRead bounds how far one page looks into the past of an object.
	maxVersionsRead = 300
	// maxNotesRead is as many notes as the command line shows; a page has the latest notesShown of
	// them.
	maxNotesRead, notesShown = 1000, 50
	// usersShown is the number of names that an object's page lists as its users.
	usersShown = 15
)

// phrase is a sentence of which parts are links.
type phrase []link

// recordFact is a line of what holds for an object.
type recordFact struct {
	Label string
	Says  phrase
	Mono  bool
}

// recordSection is a part of a record's page.
type recordSection struct {
	Title  string
	Aside  link
	Facts  []recordFact
	Tables []table
	Text   phrase
	// Code follows Text, as typed.
	Code  string
	Links []link
}

// recordPage is the data for record.html, with the records that it is built from.
type recordPage struct {
	v  *visit
	tx *store.ReadTx
	r  *record
	// versions are r and those before it, the latest first.
	versions []*record
	// isPresent is set if the current version is shown, and isOpen if its personal data are.
	isPresent, isOpen bool
	cases             []*store.CaseFile
	// told are the rows of the ledger that the timeline has: one entry of the log may hold several
	// versions.
	told map[uint64]bool

	head     head
	Address  string
	At       string
	How      phrase
	Sections []recordSection
	Timeline timeline
}

func (k recordKind) page(v *visit) error {
	p, err := k.read(v)
	if err != nil {
		return err
	}
	return v.render("record.html", p.head, p)
}

// extract is the record for somebody outside: without cases, notes, reasons and history.
func (k recordKind) extract(v *visit) error {
	p, err := k.read(v)
	if err != nil {
		return err
	}
	if p.r.End != nil {
		return notFound("The name is not registered. For an extract, choose a date on which it was")
	}
	return v.render("extract.html", head{
		Title: "Extract from the register: " + p.r.Key, Crumbs: []link{{Text: k.Title, URL: k.Path}, {Text: p.r.Key, URL: p.Address}},
		How: fmt.Sprintf("As of %s. Made by %s on %s UTC, from entry %d of the log.", cmp.Or(p.At, formatDay(v.now)), v.Name, formatMinute(v.now), p.r.Index),
	}, p.extractFacts())
}

func (k recordKind) read(v *visit) (*recordPage, error) {
	at, err := v.endOfDay("at")
	if err != nil {
		return nil, err
	}
	key, _ := k.keyOf(v.path("name"))
	p := &recordPage{v: v, At: v.value("at"), told: map[uint64]bool{}}
	return p, v.view(func(tx *store.ReadTx) error {
		if p.tx, p.r = tx, v.findRecord(tx, k.Kind, key, at); p.r == nil {
			return k.absent(v, tx, key, at)
		}
		p.Address, p.isPresent = p.r.address(), at.IsZero() && p.r.End == nil
		p.versions, _ = p.versionsBefore(p.r.Index, p.r.InEntry+1)
		p.head = head{Title: objectCell(k.Kind, p.r.Key).Text, Crumbs: []link{{Text: k.Title, URL: k.Path}}}
		describe := p.describeObject
		if p.r.Domain != nil {
			describe = p.describeDomain
		}
		if err := describe(); err != nil {
			return err
		}
		if p.r.End != nil {
			p.How = phrase{{Text: "Gone since " + formatDay(p.r.End.At) + ". This is how it was last."}}
		} else if !p.isPresent {
			p.How = phrase{{Text: "This is how it was on " + formatMinute(at) + " UTC. "}, {Text: "Show it as it is today", URL: p.Address}}
		}
		return p.addTimeline()
	})
}

// absent answers in the same way for an object that does not exist and one that the viewer may not
// see.
func (k recordKind) absent(v *visit, tx *store.ReadTx, key string, at time.Time) error {
	switch {
	case !at.IsZero():
		return notFound("There was no such " + k.OneWord + " on " + formatDay(at))
	case !v.seesEverything():
		return notFound("There is no such " + k.OneWord + " among those that you may see")
	case k.Kind != registry.KindDomain || key == "":
		return notFound("There is no such " + k.OneWord)
	}
	facts, err := diagnose.Facts(tx, registry.DomainName(key))
	if err != nil {
		return err
	}
	if facts.GetRegistered() {
		return notFound(key + " is not registered itself: it is under " + facts.GetDomain())
	}
	e := diagnose.Explain(key, facts)
	return notFound(strings.Join(append([]string{e.Sentence}, e.Evidence...), " "))
}

// versionsBefore returns the versions before a place of the log, back to when the object became one
// that the viewer sees.
func (p *recordPage) versionsBefore(index uint64, inEntry uint32) (all []*record, isFromStart bool) {
	isFromStart = true
	p.tx.VersionsBack(p.r.ROID, index, inEntry, func(v *store.Version) bool {
		r := recordOf(v)
		if isFromStart = p.v.seesRecord(r) && len(all) < maxVersionsRead; isFromStart {
			all = append(all, r)
		}
		return isFromStart
	})
	return all, isFromStart
}

// since returns the version from which on something has held, nil if that is further back than a
// page looks.
func (p *recordPage) since(holds func(*record) bool) *record {
	at := slices.IndexFunc(p.versions, func(r *record) bool { return !holds(r) })
	if at < 0 && len(p.versions) < maxVersionsRead {
		at = len(p.versions)
	}
	if at <= 0 {
		return nil
	}
	return p.versions[at-1]
}

// linkTo leads to another object, as of the same time, if the viewer sees it.
func (p *recordPage) linkTo(kind registry.ObjectKind, key string) link {
	if !p.v.seesEverything() && p.v.presentRecord(p.tx, kind, key) == nil {
		return link{Text: key}
	}
	return link{Text: key, URL: withQuery(objectAddress(kind, key), "at", p.At)}
}

// registrarForm returns the address of the form by which a registrar does something to the object.
func (p *recordPage) registrarForm(verb string) string {
	address := withQuery(pathTo("do", p.r.Kind.String(), verb), "name", p.r.Key)
	if verb == "delete" || verb == "restore" { // nothing is left to fill in
		address += "&preview=1"
	}
	return address
}

func plainFact(label, text string) recordFact {
	return recordFact{Label: label, Says: phrase{{Text: text}}}
}

// withProvenance puts what all objects have around the facts of one.
func (p *recordPage) withProvenance(made string, facts []recordFact) []recordFact {
	r, created := p.r, formatDay(p.r.CreatedAt)
	if p.v.seesRegistrar(r.Creator) {
		created += " by " + sponsorName(p.tx, r.Creator)
	}
	sponsor := p.v.offer(sponsorName(p.tx, r.Sponsor), objectAddress(registry.KindRegistrar, string(r.Sponsor)))
	return slices.Concat(
		[]recordFact{{Label: "Registrar", Says: phrase{sponsor, {Text: ", since " + cmp.Or(formatDay(r.TransferredAt), formatDay(r.CreatedAt))}}}},
		facts,
		[]recordFact{plainFact(made, created), {Label: "ROID", Says: phrase{{Text: string(r.ROID)}}, Mono: true}},
	)
}

func (p *recordPage) addLocks() {
	locks := table{Label: "Locks in force", Columns: []column{{Label: "Effect"}, {Label: "Set by"}, {Label: "Why"}, {Label: "To lift it"}}}
	for _, status := range p.r.Statuses.Shown() {
		if lockWords(status) == "" {
			continue
		}
		effect, by, reason := cell{Text: lockWords(status), Class: "nw st"}, cell{Text: "long ago", Class: "soft"}, cell{Text: "not said", Class: "soft"}
		if registry.IsServerStatus(p.r.Kind, status) || status == registry.StatusClientHold {
			effect.Class += " stop"
		}
		if set := p.since(func(r *record) bool { return r.Statuses.Has(status) }); set != nil {
			by = cell{Text: strings.TrimSuffix(p.v.doerOf(p.tx, &set.Cause), " over EPP") + ", " + formatDay(set.At)}
			if said := p.v.reasonOf(&set.Cause); said != "" {
				reason = cell{Text: said}
			}
		}
		if c := p.caseBehind(status); c != nil {
			reason = linkCell(p.v.offer(caseTitle(c), objectAddress(registry.KindCase, c.ID)))
		}
		locks.Rows = append(locks.Rows, row{Cells: []cell{effect, by, reason, linkCell(p.lifting(status))}})
	}
	section := recordSection{Title: "Locks", Text: phrase{{Text: "No locks."}}}
	if len(locks.Rows) > 0 {
		section.Tables, section.Text, section.Code = []table{locks}, phrase{{Text: "In EPP:"}}, strings.Join(asTexts(p.r.Statuses.Shown()), ", ")
	}
	if p.isPresent && p.r.Domain != nil && p.v.may(p.Address+"/case") {
		section.Aside = link{Text: "Lock for a case", URL: p.Address + "/case"}
	}
	p.Sections = append(p.Sections, section)
}

func linkCell(l link) cell { return cell{Text: l.Text, URL: l.URL} }

func (p *recordPage) caseBehind(status registry.Status) *store.CaseFile {
	for _, c := range p.cases {
		if c.Locks && registry.CaseLocks().Has(status) || c.Holds && status == registry.StatusServerHold {
			return c
		}
	}
	return nil
}

// lifting leads to where a lock is lifted, or says who can do that.
func (p *recordPage) lifting(status registry.Status) link {
	switch c := p.caseBehind(status); {
	case !p.isPresent:
		return link{}
	case registry.IsClientStatus(p.r.Kind, status):
		others := url.Values{"status": namedValues(lacking([]string{string(status)}, clientStatuses(p.r.Kind, p.r.Statuses))), "preview": {"1"}}
		return p.deed("Lift the lock", p.registrarForm("update")+"&"+others.Encode(), "Its registrar can")
	case !p.v.isStaff():
		return link{Text: "Ask the registry"}
	case c != nil:
		return p.deed("Release from the case", withQuery(pathTo("cases", c.ID, "release"), "names", p.r.Key, "preview", "1"), "The support role can")
	case !slices.Contains(p.r.ownLocks(), string(status)) && p.r.Domain.IsLocked():
		return p.deed("Lift the registry lock", p.Address+"/unlock?preview=1", "The support role can")
	default:
		return p.deed("Lift the lock", withQuery(p.Address+"/status", "remove", string(status)), "The support role can")
	}
}

// deed leads to a form or, for those who may not use it, says who can.
func (p *recordPage) deed(text, address, whoCan string) link {
	if !p.v.may(address) {
		return link{Text: whoCan}
	}
	return link{Text: text, URL: address}
}

// addNotes shows staff the open cases and what they wrote.
func (p *recordPage) addNotes() {
	if !p.v.isStaff() {
		return
	}
	all := table{Label: "Open cases, then notes", Columns: []column{{Label: "Since"}, {Label: "What"}, {Label: "Who", Right: true}}}
	for _, c := range p.cases {
		what := p.v.offer(caseTitle(c)+": "+c.Reason, objectAddress(registry.KindCase, c.ID))
		all.Rows = append(all.Rows, row{Cells: []cell{{Text: formatMinute(c.OpenedAt), Class: "soft nw"}, linkCell(what), {Text: c.OpenedBy, Class: "nw"}}})
	}
	notes := append(p.tx.NotesOf(p.r.Key, maxNotesRead), p.tx.NotesOf(string(p.r.ROID), maxNotesRead)...)
	slices.SortStableFunc(notes, func(a, b registry.Note) int { return a.At.Compare(b.At) })
	for _, n := range slices.Backward(notes[max(0, len(notes)-notesShown):]) {
		all.Rows = append(all.Rows, row{Cells: []cell{{Text: formatMinute(n.At), Class: "soft nw"}, {Text: n.Text, Class: "brk"}, {Text: n.By, Class: "nw"}}})
	}
	section := recordSection{Title: "Cases and notes", Text: phrase{{Text: "None. Only staff see notes."}}}
	if len(all.Rows) > 0 {
		section.Tables, section.Text = []table{all}, nil
	}
	if len(notes) > notesShown {
		section.Text = phrase{{Text: "Earlier notes: " + commandLine("history", p.r.Key)}}
	}
	if p.isPresent && p.v.may(p.Address+"/note") {
		section.Aside = link{Text: "Write a note", URL: p.Address + "/note"}
	}
	p.Sections = append(p.Sections, section)
}
