package console

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/admin/diagnose"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/query/history"
	"cadastre/query/search"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxVersionsRead bounds how far one page looks into the past of an object.
	maxVersionsRead = 300
	// maxUsersListed is the number of names that an object's page lists as its users.
	maxUsersListed = 15
)

// phrase is a sentence of which parts are links.
type phrase []link

// recordAttribute is one labelled line in the description of an object.
type recordAttribute struct {
	Label string
	Value phrase
	Mono  bool
}

// recordSection is a part of a record's page.
type recordSection struct {
	Title      string
	Aside      link
	Attributes []recordAttribute
	Tables     []table
	Text       phrase
	// Lines are command lines, which are folded away.
	Lines []string
	// Code is shown verbatim after Text.
	Code  string
	Links []link
}

// recordPage is the data for record.html, with the records that it is built from.
type recordPage struct {
	v  *request
	tx *store.ReadTx
	r  *record
	// versions are r and those before it, the latest first.
	versions []*record
	// isPresent is set if the current version is shown.
	isPresent bool
	// look is the viewer's permission to see the personal data of a contact, if they have asked to
	// see them.
	look  history.Look
	cases []*visible.Case
	// listed holds the ledger rows that are on the timeline already. It keeps a row from being
	// listed twice, since one log entry may hold several versions of the object.
	listed map[uint64]bool

	head     head
	Address  string
	At       string
	AsOf     field
	Subtitle phrase
	Sections []recordSection
	Timeline timeline
}

func (k recordKind) page(req *request) error {
	asOf := req.asOfField("The record as it was on")
	p, err := k.read(req)
	if err != nil {
		return err
	}
	p.AsOf = asOf
	if asOf.IsWrong() {
		p.head.Status = http.StatusUnprocessableEntity
	}
	return req.render("record.html", p.head, p)
}

// extract serves the printable extract of a record, which is meant for people outside the registry.
// It leaves out cases, notes, reasons and history.
func (k recordKind) extract(req *request) error {
	p, err := k.read(req)
	if err != nil {
		return err
	}
	if p.r.End != nil {
		return notFound("The name is not registered. For an extract, choose a date on which it was")
	}
	return req.render("extract.html", head{
		Title: "Extract from the register: " + p.r.Key, Crumbs: []link{{Text: k.Title, URL: k.Path}, {Text: p.r.Key, URL: p.Address}},
		Subtitle: fmt.Sprintf("As of %s. Made by %s on %s %s, from entry %d of the log.",
			cmp.Or(p.At, req.zone.day(req.now)), req.Name, req.zone.minute(req.now), req.zone.name(), p.r.Index),
	}, p.extractAttributes())
}

func (k recordKind) read(req *request) (*recordPage, error) {
	at, err := req.endOfDay("at")
	if err != nil {
		return nil, err
	}
	key, _ := k.keyOf(req.path("name"))
	p := &recordPage{v: req, At: req.value("at"), listed: map[uint64]bool{}}
	return p, req.view(func(tx *store.ReadTx) error {
		if p.tx, p.r = tx, req.findRecord(tx, k.Kind, key, at); p.r == nil {
			return k.absent(req, tx, key, at)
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
			p.Subtitle = phrase{{Text: "Gone since " + req.zone.day(p.r.End.At) + ". This is how it was last."}}
			if p.r.Domain != nil {
				p.Subtitle[0].Text += req.availability(tx, key)
			} else if p.isErased() {
				p.Subtitle[0].Text = "Gone since " + req.zone.day(p.r.End.At) + ". Its personal data have been erased."
			}
		} else if !p.isPresent {
			p.Subtitle = phrase{{Text: "This is how it was on " + req.zone.minute(at) + " " + req.zone.name() + ". "}, {Text: "Show it as it is today", URL: p.Address}}
		}
		return p.addTimeline()
	})
}

// absent returns the error for an object that was not found. The error is the same whether the
// object does not exist or the viewer may not see it.
func (k recordKind) absent(req *request, tx *store.ReadTx, key string, at time.Time) error {
	switch {
	case !at.IsZero():
		return k.absentAt(req, tx, key, at)
	case !req.seesEverything():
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
	return notFound(strings.Join(append([]string{e.Sentence}, e.Evidence...), " ") + req.availability(tx, key))
}

// importedVersion returns the first version of the first object that had the key, if an import made
// it and the viewer may see it.
func (w *viewer) importedVersion(tx *store.ReadTx, kind registry.ObjectKind, key string) *record {
	roids := tx.ROIDsOf(kind, key)
	if len(roids) == 0 {
		return nil
	}
	if first := newRecord(tx.FirstVersionOf(roids[0])); w.seesRecord(first) && describeCause(&first.Cause).Has(core.IsImport) {
		return first
	}
	return nil
}

// absentAt is absent for a time in the past. It says only what the register knows, which is nothing
// about the time before an import.
func (k recordKind) absentAt(req *request, tx *store.ReadTx, key string, at time.Time) error {
	day := req.zone.day(at)
	if first := req.importedVersion(tx, k.Kind, key); first != nil && first.At.After(at) {
		return notFound(fmt.Sprintf("The history of %s begins with its import on %s, so this register cannot say how it was on %s. "+
			"The import says that it has existed since %s", first.Key, req.zone.day(first.At), day, req.zone.day(first.CreatedAt)))
	}
	if tld, isInside := tx.TLDOf(registry.DomainName(key)); isInside && k.isNamed() && req.seesTLD(tld.Name) && tld.CreatedAt.After(at) {
		return notFound(fmt.Sprintf("The history of .%s begins on %s, so this register cannot say whether there was such a %s on %s",
			tld.Name, req.zone.day(tld.CreatedAt), k.OneWord, day))
	}
	if !req.seesEverything() {
		return notFound("Among those that you may see, the register has no such " + k.OneWord + " on record for " + day)
	}
	return notFound("The register has no such " + k.OneWord + " on record for " + day)
}

// availability returns a sentence with the price of a name that can be registered, and "" for any
// other name. The sentence begins with a space.
func (req *request) availability(tx *store.ReadTx, name string) string {
	for _, offer := range search.Offers(tx, &req.Person, name) {
		if offer.Name == name {
			return " It is available: " + offerText(&offer) + "."
		}
	}
	return ""
}

// versionsBefore returns the object's versions before a position in the log, the latest first. It
// stops at a version that the viewer may not see, or after maxVersionsRead versions. isFromStart
// reports whether it reached the object's first version.
func (p *recordPage) versionsBefore(index uint64, inEntry uint32) (all []*record, isFromStart bool) {
	isFromStart = true
	p.tx.VersionsBack(p.r.ROID, index, inEntry, func(v *store.Version) bool {
		r := newRecord(v)
		if isFromStart = p.v.seesRecord(r) && len(all) < maxVersionsRead; isFromStart {
			all = append(all, r)
		}
		return isFromStart
	})
	return all, isFromStart
}

// since returns the version from which the condition has been true without interruption. It returns
// nil if the condition is false for the version shown, or became true further back than the page
// has read.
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

// linkTo returns a link to another object as of the time that this page shows. If the viewer may
// not see that object, the link has no URL.
func (p *recordPage) linkTo(kind registry.ObjectKind, key string) link {
	if !p.v.seesEverything() && p.v.presentRecord(p.tx, kind, key) == nil {
		return link{Text: key}
	}
	return link{Text: key, URL: withQuery(objectAddress(kind, key), "at", p.At)}
}

// registrarForm returns the address of the form by which a registrar does something to the object.
func (p *recordPage) registrarForm(verb string) string {
	if p.v.isStaff() && !p.offersHouseOrder() {
		return ""
	}
	if p.v.isStaff() && p.r.Kind == registry.KindContact && verb == "update" {
		return correctionLink(p.r.Key, p.look.Opens(p.r.Contact())).URL
	}
	if p.v.isStaff() && verb == "verify" && !p.look.Opens(p.r.Contact()) { // the form shows personal data
		return ""
	}
	address := withQuery(pathTo("do", p.r.Kind.String(), verb), "name", p.r.Key)
	if verb == "delete" || verb == "restore" { // nothing is left to fill in
		address += "&preview=1"
	}
	return address
}

func textAttribute(label, text string) recordAttribute {
	return recordAttribute{Label: label, Value: phrase{{Text: text}}}
}

// withProvenance surrounds attrs with the attributes that all objects have: the registrar before
// them, and the creation and the ROID after them.
func (p *recordPage) withProvenance(createdText string, attrs []recordAttribute) []recordAttribute {
	r, created := p.r, p.v.zone.day(p.r.CreatedAt)
	if p.v.seesRegistrar(r.Creator) {
		created += " by " + sponsorName(p.tx, r.Creator)
	}
	sponsor := p.v.allowedLink(sponsorName(p.tx, r.Sponsor), objectAddress(registry.KindRegistrar, string(r.Sponsor)))
	return slices.Concat(
		[]recordAttribute{{Label: "Registrar", Value: phrase{sponsor, {Text: ", since " + cmp.Or(p.v.zone.day(r.TransferredAt), p.v.zone.day(r.CreatedAt))}}}},
		attrs,
		[]recordAttribute{textAttribute(createdText, created), {Label: "Registry ID", Value: phrase{{Text: string(r.ROID)}}, Mono: true}},
	)
}

func (p *recordPage) addLocks() {
	locks := table{Label: "Locks in force", Columns: []column{{Label: "Effect"}, {Label: "Set by"}, {Label: "Why"}, {Label: "To lift it"}}}
	for _, status := range p.r.Statuses.Shown() {
		if lockDescription(status) == "" {
			continue
		}
		effect := cell{Text: lockDescription(status), Class: "nw st"}
		by := cell{Text: "long ago", Class: "soft"}
		reason := cell{Text: "not said", Class: "soft"}
		isOrdered := p.r.Domain != nil && hasOnlyRegistryLock(p.r.Domain)
		if (registry.IsServerStatus(p.r.Kind, status) && !isOrdered) || status == registry.StatusClientHold {
			effect.Class += " stop"
		}
		if set := p.since(func(r *record) bool { return r.Statuses.Has(status) }); set != nil {
			by = cell{Text: strings.TrimSuffix(p.v.doerOf(p.tx, &set.Cause), overEPP) + ", " + p.v.zone.day(set.At)}
			if said := p.read(p.view().ReasonOf(set.Version)); said != "" {
				reason = cell{Text: said}
			}
		}
		if status == registry.StatusServerHold && p.r.Domain != nil && p.r.Domain.Verification.Holds() {
			reason = cell{Text: "The registrant is not verified"}
		}
		if c := p.caseBehind(status); c != nil {
			reason = linkCell(p.v.allowedLink(caseTitle(c), objectAddress(registry.KindCase, c.ID)))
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

func (p *recordPage) caseBehind(status registry.Status) *visible.Case {
	for _, c := range p.cases {
		if (c.Locks && registry.CaseLocks().Has(status)) || (c.Holds && status == registry.StatusServerHold) {
			return c
		}
	}
	return nil
}

// lifting returns a link to the form that lifts a lock. If the viewer cannot lift the lock, it
// returns a text that says who can.
func (p *recordPage) lifting(status registry.Status) link {
	switch c := p.caseBehind(status); {
	case !p.isPresent:
		return link{}
	case registry.IsClientStatus(p.r.Kind, status):
		others := url.Values{"status": namedValues(orders.Missing([]string{string(status)}, orders.ClientStatuses(p.r.Kind, p.r.Statuses))), "preview": {"1"}}
		return p.action("Lift the lock", p.registrarForm("update")+"&"+others.Encode(), "Its registrar can")
	case c == nil && status == registry.StatusServerHold && p.r.Domain != nil && p.r.Domain.Verification.Holds():
		return p.v.reportingLink(p.tx, p.r.Domain)
	case !p.v.isStaff():
		return link{Text: "Ask the registry"}
	case c != nil:
		return p.action("Release from the case", withQuery(pathTo("cases", c.ID, "release"), "names", p.r.Key, "preview", "1"), "The support role can")
	case !slices.Contains(p.r.ownLocks(), string(status)) && p.r.Domain.IsLocked():
		return p.action("Lift the registry lock", p.Address+"/unlock", "The support role can")
	case status == registry.StatusServerHold:
		return p.action("Put back into the DNS", withQuery(p.Address+"/status", "remove", string(status)), "The support role can")
	default:
		return p.action("Lift the lock", withQuery(p.Address+"/status", "remove", string(status)), "The support role can")
	}
}

// action returns a link to a form. If the viewer may not use the form, it returns the text
// allowedRoles instead, which says who can.
func (p *recordPage) action(text, address, allowedRoles string) link {
	if !p.v.may(address) {
		return link{Text: allowedRoles}
	}
	return link{Text: text, URL: address}
}

// offersHouseOrder reports whether staff can give orders for the object as the house registrar.
func (p *recordPage) offersHouseOrder() bool {
	return p.r.Sponsor == p.v.house && (p.r.Kind == registry.KindDomain || len(p.v.TLDs) == 0)
}
