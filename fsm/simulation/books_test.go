package simulation_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// invariant names a promise. What `cadastre check` finds goes by the kind of its problem.
type invariant string

const (
	holders     invariant = "holders"      // names begin, change, move and end only as their holders and the rules have it
	eligible    invariant = "eligible"     // labels and registrants meet the rules of the TLD, unless they came before them
	codes       invariant = "codes"        // a transfer takes the right code, which is void afterwards
	servers     invariant = "name servers" // no later registration gains power over a delegation
	redirects   invariant = "redirects"    // nor over a name that a case redirects
	darkness    invariant = "darkness"     // a name that works goes on working, whatever others do with theirs
	parking     invariant = "parking"      // exactly the names without servers are parked, and nobody has a name above the zone's own records
	prices      invariant = "prices"       // nobody is charged more than they were told and agreed to
	taxes       invariant = "taxes"        // what undoes a sale takes back its tax, and names its invoice
	terms       invariant = "terms"        // the years that were paid for are had, and no others
	locks       invariant = "locks"        // neither a registrar nor an import changes a locked name
	freezes     invariant = "freezes"      // nothing changes or falls due under a frozen TLD
	changeLimit invariant = "change limit" // a stolen credential affects a limited number of names an hour
	review      invariant = "review"       // what a TLD reviews happens only with the consent of its staff
	twoPeople   invariant = "two people"   // one person alone never achieves what needs two
	rights      invariant = "rights"       // whoever acts or agrees has the right when it takes effect
	versions    invariant = "versions"     // an approval is for the object as it was proposed
	once        invariant = "once"         // an approval is good for one success, within its time
	pending     invariant = "pending"      // nothing pending outlives its object or sponsor
	endings     invariant = "endings"      // a proposal records how it ended
	secrets     invariant = "secret cases" // a secret case reaches no registrar
	periods     invariant = "periods"      // a period runs while its owner can act, and only then
	zones       invariant = "zones"        // every zone is published, and parses
	deposits    invariant = "deposits"     // every deposit verifies
	rebuilt     invariant = "rebuilt"      // the registry that is rebuilt from them gives the same answers
	imports     invariant = "imports"      // an import corrects only what imports made, and leaves nothing to be lost at once
	history     invariant = "history"      // every change of an object is in the history
	refusals    invariant = "refusals"     // a refused command changes nothing
	ticks       invariant = "ticks"        // ticks succeed and come to rest
	halts       invariant = "halts"        // no command stops the nodes
)

// breach is a broken invariant.
type breach struct {
	// name is the invariant and, where one command is to blame, "by" and its verb.
	name string
	// rule tells the ways apart in which it can break.
	rule string
	text string
	step int
	// isInEnding is set if it occurred in the commands that follow the last step.
	isInEnding bool
}

func (b breach) kind() [2]string { return [2]string{b.name, b.rule} }

func (b breach) String() string { return b.name + ": " + b.text }

// isOfWholeState reports whether no single command is to blame.
func (b breach) isOfWholeState() bool { return b.isInEnding || !strings.Contains(b.name, " by ") }

// books are what registrars and auditors could have written down themselves: what was asked for,
// agreed to and paid. They follow from the commands and policies, never from how those are applied.
type books struct {
	// arrivals, if set, counts the names that have changed their registrar at their end, by the way.
	arrivals map[string]int
	names    map[registry.ROID]*registration
	applied  map[string]*registration // by the identifier of the application
	charges  map[uint64]*charge       // by row of the ledger
	// returns has the hosts that an operator gives back, and the registration that was meant.
	returns map[registry.ROID]registry.ROID
	moves   []move
	changes map[registry.RegistrarID][]counted
	secret  map[string]bool // cases
	senders map[string]sender
	// toldOfFailing is when the present sponsor last heard that a delegation keeps failing.
	toldOfFailing map[registry.ROID]time.Time
	// unableUntil is when a registrar last could not renew its names in a TLD.
	unableUntil map[accreditation]time.Time
	// openNotices is how many notices waited after the command before.
	openNotices uint64
	// houseRestored has the house registrars whose names came from a backup, and when last.
	houseRestored map[registry.RegistrarID]time.Time
	dropped       dropBooks
	controls      controlBooks

	lastClosed      registry.Month
	withoutInvoices []registry.Month
	lastSale        sale
	// requests has the references of the payment requests so far, and whether staff asked for each.
	requests map[string]bool
	// askedRestores has those that a person has ordered, or a payment has quoted.
	askedRestores map[string]bool

	// When, by the entries of the log, objects last changed, proposals were made, operators
	// revoked.
	changedAt  map[object]uint64
	proposedAt map[uint64]uint64
	revokedAt  map[string]uint64
	// proposedFor has the cases as they were when a proposal was made.
	proposedFor map[uint64]*state

	contacts   []*knownContact
	persons    map[person]*knownPerson
	reporters  map[string]person // by the reference of the abuse report
	lastErased *knownContact
	// wasOfFormer is set if that erasure was of former values.
	wasOfFormer bool
	// everNamed has the keys of the contacts that the latest registration of a name has used.
	everNamed map[registry.DomainName][]string

	isEnding bool
	step     int
	breaches []breach // the first of each kind
}

// registration is a name in somebody's hands, or applied for.
type registration struct {
	// beforeAutomation is the version before the last automatic change of DS records, until that is undone.
	beforeAutomation *registry.Domain
	paidUntil        time.Time
	importedAt       time.Time
	// agreed is the entry of a premium name, and agreedPrices what it cost, at agreedAt.
	agreed       *registry.PremiumName
	agreedPrices priceList
	agreedAt     time.Time
	// restoreFee is what the fee of a restore leaves for a renewal, and restoreRenewal its price
	// then.
	restoreFee, restoreRenewal int64
	request                    *request
	// offers are what its holders were asked to pay, and hasLapsed is set if its last deletion was by expiry.
	offers    []retailOffer
	hasLapsed bool
	lapsedAt  time.Time
	// cameExpired is set while it is deleted as an import brought it, if it had expired by then.
	cameExpired bool
	failed      failedTransfer
	week        weekToRenew
	// paidRestore is the request whose restore was paid in full when a person last acted.
	paidRestore string
	// retryBy is when the manual promises the next try of a paid restore that a freeze or a suspension has delayed.
	retryBy time.Time

	isPurgeOrdered bool
	isOnlyImported bool
	servers        []power
	periods        [periodKinds]period
}

// request is a transfer that was asked for.
type request struct {
	isImported, isAnswered, hasConsent, wasVerified bool
}

// move is one of all names of a registrar, or of those under a TLD.
type move struct {
	from, to registry.RegistrarID
	tld      registry.DomainName
}

func newBooks() *books {
	b := &books{
		requests: map[string]bool{}, askedRestores: map[string]bool{},
		names: map[registry.ROID]*registration{}, applied: map[string]*registration{}, charges: map[uint64]*charge{}, returns: map[registry.ROID]registry.ROID{},
		changes: map[registry.RegistrarID][]counted{}, secret: map[string]bool{}, senders: map[string]sender{},
		changedAt: map[object]uint64{}, proposedAt: map[uint64]uint64{}, revokedAt: map[string]uint64{},
		proposedFor: map[uint64]*state{}, toldOfFailing: map[registry.ROID]time.Time{},
		controls: newControlBooks(), unableUntil: map[accreditation]time.Time{},
		dropped: newDropBooks(), persons: map[person]*knownPerson{}, reporters: map[string]person{}, everNamed: map[registry.DomainName][]string{},
	}
	for _, row := range generators() {
		b.senders[row.verb] = row.from
	}
	return b
}

// fail notes a breach; cause is the verb to blame, "" for none.
func (b *books) fail(broken invariant, cause, format string, args ...any) {
	name := string(broken)
	if cause != "" {
		name += " by " + cause
	}
	if found := (breach{name: name, rule: format, step: b.step, isInEnding: b.isEnding}); b.find(found) == nil {
		found.text = fmt.Sprintf(format, args...)
		b.breaches = append(b.breaches, found)
	}
}

// find returns the breach of the same kind, nil if there was none.
func (b *books) find(like breach) *breach {
	if at := slices.IndexFunc(b.breaches, func(one breach) bool { return one.kind() == like.kind() }); at >= 0 {
		return &b.breaches[at]
	}
	return nil
}

// require notes a breach by the event unless the condition holds.
func (b *books) require(e *event, holds bool, broken invariant, format string, args ...any) {
	if !holds {
		b.fail(broken, e.cause(), format, args...)
	}
}

// judge holds what a command did against the books, and brings them up to date.
func (b *books) judge(e *event) {
	b.noteUnableRegistrars(e)
	b.runPeriods(e)
	b.enter(e)
	b.rights(e)
	b.approvals(e)
	b.secondPerson(e)
	b.waiting(e)
	b.abuseReports(e)
	b.followPersons(e)
	b.followUses(e)
	b.findings(e)
	b.noteRestore(e)
	for i := range e.touched {
		t := &e.touched[i]
		if b.importedPeriods(e, t); b.corrects(e, t) {
			continue
		}
		b.holders(e, t)
		b.locks(e, t)
		b.freezes(e, t)
		b.lostSale(e, t)
		b.review(e, t)
		b.changeLimit(e, t)
		b.pending(e, t)
		b.deadlines(e, t)
		b.periods(e, t)
	}
	b.owners(e)
	b.eligibility(e)
	b.variants(e)
	b.gate(e)
	b.delegations(e)
	b.failing(e)
	b.mail(e)
	b.noteClosings(e)
	b.portal(e)
	b.control(e)
	b.separateContacts(e)
	b.followCustomers(e)
	b.warnings(e)
	b.onboarding(e)
	b.drops(e)
	b.money(e)
	b.directSales(e)
	b.notePeoplesChoices(e)
	b.paidNames(e)
	b.secrets(e)
	for _, t := range e.touched {
		b.expiry(e, &t)
		b.week(e, &t)
		b.registrarWait(e, &t)
		b.terms(e, &t)
		if t.next == nil {
			delete(b.names, t.old.ROID)
		} else if !isAskedFor(t.next) {
			b.names[t.next.ROID].request = nil
		}
	}
	for _, o := range e.objects {
		if b.changedAt[o] = e.result.GetIndex(); o.kind == registry.KindCase && !sameMeasures(e.was.cases.get(o.key), e.is.cases.get(o.key)) {
			b.changedAt[measuresOf(o.key)] = e.result.GetIndex()
		}
	}
}

// enter writes down what the command allows or announces for later.
func (b *books) enter(e *event) {
	for _, p := range e.made {
		b.proposedAt[p.Number], b.proposedFor[p.Number] = e.result.GetIndex(), e.is
	}
	if !e.isDone() {
		return
	}
	if c := e.executed.GetHostReturn(); c != nil {
		host := e.was.host(registry.DomainName(c.GetName()))
		if d := e.was.above(host.FormerName); d != nil {
			b.returns[host.ROID] = d.ROID
		}
	}
	if c := e.executed.GetRegistrarMove(); c != nil && !c.GetCheck() {
		b.moves = append(b.moves, move{registry.RegistrarID(c.GetId()), registry.RegistrarID(c.GetTo()), registry.DomainName(c.GetTld())})
	}
	if c := e.executed.GetOperatorRevoke(); c != nil && len(c.GetSha256()) == 0 {
		b.revokedAt[c.GetName()] = e.result.GetIndex()
	}
	if c := e.executed.GetCaseOpen(); c.GetSecret() && !c.GetCheck() {
		b.secret[c.GetId()] = true
	}
	if c := e.executed.GetRegistrarUpdate(); c != nil && c.ChangeLimit != nil {
		delete(b.changes, registry.RegistrarID(c.GetId()))
	}
	if c := e.executed.GetLaunchApplicationCreate(); c != nil {
		r := &registration{}
		r.agree(e.is, registry.DomainName(c.GetDomain().GetName()))
		b.applied[e.result.GetApplicationId()] = r
	}
	if c := e.executed.GetDomainServerDelete(); c != nil {
		b.names[e.was.domain(registry.DomainName(c.GetName())).ROID].isPurgeOrdered = true
	}
	for _, t := range e.touched {
		if t.old != nil && t.next != nil && t.old.Phase == registry.PhaseNone && t.next.Phase == registry.PhasePendingDelete {
			b.names[t.old.ROID].isPurgeOrdered = true // in its add grace period, or never granted; only its hosts keep it for a tick
		}
		isLockedNow := t.old != nil && t.next != nil && !e.was.isLocked(t.old) && e.is.isLocked(t.next)
		if allowed("lock after the time of a purge", isLockedNow && t.old.Phase == registry.PhasePendingDelete && !t.old.PhaseEndsAt.After(e.is.now)) {
			b.names[t.old.ROID].isPurgeOrdered = true
		}
		if t.effects.has(returns) {
			b.names[t.old.ROID].isPurgeOrdered = false
		}
	}
}

// isMoved reports whether an operator has ordered a move that takes an object of the TLD, or of
// none, from one registrar to the other.
func (b *books) isMoved(from, to registry.RegistrarID, tld registry.DomainName) bool {
	return slices.ContainsFunc(b.moves, func(m move) bool { return m.from == from && m.to == to && (m.tld == "" || tld == "" || m.tld == tld) })
}
