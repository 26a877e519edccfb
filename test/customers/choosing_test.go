package customers

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/internal/devcluster"
)

// Customers with several names give up some of them, and their payments do not always say which. The registry must
// not choose for them, and must keep the names that their money covers.

const (
	choosingCustomers = 30
	// choosingMonths lets the first names wait for half a year, and then for a year in redemption.
	choosingMonths = 26
	neglectDays    = 400

	// These habits are invented. givesUpPercent is of names, paysLessPercent of the requests of which a customer wants
	// only some names, and the others are of payments.
	givesUpPercent, paysLessPercent                      = 15, 40
	reusesPercent, mistypesPercent, paysTooLittlePercent = 4, 2, 2
	// answersPercent of the customers answer the mail that asks them to choose.
	answersPercent = 50
)

// choosing is a story of such customers. Its bank statements are always imported.
type choosing struct {
	*story
	// staffReturnOn is when staff first look at what waits.
	staffReturnOn time.Time
	answers       map[*person]bool
	fates         map[string]*fate // by name
	// credit is each person's unspent money at the last audit, and lastReference what their bank remembers.
	credit        map[*person]amount
	lastReference map[*person]string
	// waits has the event under which a payment is counted if it has waited for staff, or has left a name waiting.
	waits map[*entry]string
}

// fate is what has happened to a name in its present term.
type fate struct {
	isDecided, isGivenUp, isChosen, isReleased bool
	// payment is the last one that the holder meant for the name.
	payment *entry
	// isPaidShort is set if that payment lacked a part of the price of the wanted names.
	isPaidShort bool
	// contestedOn is since when the holder's money covers the name, but not its whole request.
	contestedOn time.Time
	// leastCredit is the least that the holder has had since the last audit before the deletion.
	leastCredit amount
}

// TestStoryCustomersChoose takes -seed, -seeds and -story. With an even seed, staff do not look for 400 days.
func TestStoryCustomersChoose(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: each customer needs a loopback address of her own, which only Linux has")
	}
	program, err := devcluster.Build(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	total := map[string]int{}
	t.Cleanup(func() { // after the parallel stories
		t.Logf("of %d payments, %d waited for staff, and %d others left a name waiting; %v",
			total["payment"], total["payments that waited"], total["payments whose names waited"], total)
		for _, needed := range []string{"pays less", "chooses on the site", "reuses a reference", "names that await a choice"} {
			if total[needed] == 0 {
				t.Errorf("no story had %s", needed)
			}
		}
	})
	for seed := *firstSeed; seed < *firstSeed+max(1, *seeds); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := newChoosing(t, program, seed)
			s.play()
			mu.Lock()
			defer mu.Unlock()
			for event, count := range s.counts {
				total[event] += count
			}
		})
	}
}

func newChoosing(t *testing.T, program string, seed uint64) *choosing {
	s := &choosing{
		story: newRegistry(t, program, seed), answers: map[*person]bool{}, fates: map[string]*fate{},
		credit: map[*person]amount{}, lastReference: map[*person]string{}, waits: map[*entry]string{},
	}
	if seed%2 == 0 {
		s.staffReturnOn = s.today().Add((150 + neglectDays) * day) // the first deadlines have passed after 150 days
	}
	domains := "name,sponsor,registrant,expires_at\n"
	contacts := "id,sponsor,name_int,email,street_int,city_int,country_code_int\n"
	for n := range choosingCustomers {
		p := s.newPerson(n)
		p.name = fmt.Sprintf("Customer %02d", n)
		p.email = fmt.Sprintf("c%d@mail.test", n)
		s.people = append(s.people, p)
		s.answers[p] = s.chance(answersPercent)
		id := fmt.Sprint("holder-", n)
		s.contacts[id] = p
		contacts += fmt.Sprintf("%s,house,%s,%s,%s,Arnhem,NL\n", id, p.name, p.email, p.street)
		first := s.now.Add(s.days(60, 90))
		for range pick(s.story, 1, 1, 1, 2, 2, 3, 5) {
			text := s.newName()
			expires := first.Add(pick(s.story, 0, s.days(0, 25), s.days(0, 25), s.days(40, 200)))
			domains += fmt.Sprintf("%s,house,%s,%s\n", text, id, expires.Format(time.RFC3339))
			s.names[text] = &name{holder: p, expires: expires.Truncate(day)}
			s.fates[text] = &fate{}
		}
	}
	s.MustCLI("import", "csv", "--domains", s.file(domains), "--contacts", s.file(contacts))
	return s
}

func (s *choosing) play() {
	for end := s.now.AddDate(0, choosingMonths, 0); s.now.Before(end); {
		s.advance(s.days(6, 12))
		s.auditChoices()
		s.runErrands()
		hasNewPayments := slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return e.state == "bank" })
		s.upload(s.download(&s.bank.main, s.today().Add(-day)))
		if hasNewPayments {
			s.readPayments()
			s.auditAfterATick()
		}
		s.readRequests()
		s.answerQuestions()
	}
	for _, event := range s.waits {
		s.counts[event]++
	}
	s.MustCLI("check")
}

// readRequests has the customers decide on each name when they are first asked for it, and pay some weeks later.
func (s *choosing) readRequests() {
	open := list[*request](s.node, "/payment-requests", "")
	slices.SortStableFunc(open, func(a, b *request) int { return strings.Compare(a.Items[0].Name, b.Items[0].Name) })
	for _, r := range open {
		if s.requests[r.Reference] != nil {
			continue
		}
		s.learn(r)
		s.requests[r.Reference] = r
		p := s.owners[r.Reference]
		s.note("request", r.Reference, p, r.Items, "due", r.Due)
		isNew := false
		for _, i := range r.Items {
			if f := s.fates[i.Name]; !f.isDecided {
				isNew = true
				f.isDecided = true
				f.isGivenUp = s.chance(givesUpPercent)
			}
		}
		if isNew {
			s.later(s.days(0, 35), func() { s.payForWanted(p, r.Reference) })
		}
	}
}

func (s *choosing) wantedAmong(items []item) []item {
	return slices.DeleteFunc(slices.Clone(items), func(i item) bool { return s.fates[i.Name].isGivenUp })
}

func (s *choosing) payForWanted(p *person, reference string) {
	r := s.request(reference)
	offered := r.itemsThatAre("open")
	wanted := s.wantedAmong(offered)
	due := r.Due
	switch {
	case len(wanted) == 0:
		return
	case len(wanted) == len(offered):
	case s.chance(paysLessPercent):
		due -= priceOf(offered) - priceOf(wanted)
		s.note("pays less", p, wanted)
	default:
		r = s.chooseOnSite(p, offered, wanted)
		due = r.Due
	}
	e := &entry{kind: "payment", person: p, amount: due, text: r.Reference, request: r.Reference}
	switch {
	case s.chance(reusesPercent) && s.lastReference[p] != "":
		e.text = s.lastReference[p]
		s.note("reuses a reference", p, e.text)
	case s.chance(mistypesPercent):
		e.text = s.mistyped(e.text)
	case s.chance(paysTooLittlePercent):
		e.amount -= s.currency.worth(110)
	}
	if e.amount <= 0 {
		return
	}
	s.lastReference[p] = r.Reference
	s.addEntry(e)
	for _, i := range wanted {
		s.fates[i.Name].payment = e
		s.fates[i.Name].isPaidShort = e.amount < due
	}
}

// chooseOnSite has a customer tick the wanted names, and returns the request that they get.
func (s *choosing) chooseOnSite(p *person, offered, wanted []item) *request {
	var names []string
	for _, i := range offered {
		names = append(names, i.Name)
	}
	form := url.Values{"names": {strings.Join(names, " ")}}
	for _, i := range wanted {
		form.Set("keep:"+i.Name, "yes")
		s.fates[i.Name].isChosen = true
	}
	a := s.login(p).post("/payments", form)
	s.hold(a.status == http.StatusSeeOther, "%v cannot choose %v: %s", p, wanted, a.body)
	r := s.request(referenceIn(a.location))
	s.hold(len(r.Items) >= len(wanted) && len(r.itemsThatAre("open")) <= len(wanted), "%v has chosen %v, and gets %v", p, wanted, r.Items)
	s.learn(r)
	s.requests[r.Reference] = r
	s.note("chooses on the site", p, wanted, "due", r.Due)
	return r
}

// answerQuestions has some customers choose when they are asked to. Staff ask the others, and decide on the payments that wait.
func (s *choosing) answerQuestions() {
	isStaffThere := !s.today().Before(s.staffReturnOn)
	for _, e := range s.bank.entries {
		if e.state != "waiting" {
			continue
		}
		s.waits[e] = "payments that waited"
		if isStaffThere {
			s.decideOnPayment(e, "assign", object{"registrar": e.request})
			s.auditAfterATick()
		}
	}
	waiting := map[*person][]item{}
	for _, h := range s.heldNames() {
		if p := s.names[h.Name].holder; h.AwaitsChoice && !slices.Contains(waiting[p], item{Name: h.Name}) {
			waiting[p] = append(waiting[p], item{Name: h.Name})
			s.counts["names that await a choice"]++
			if e := s.fates[h.Name].payment; e != nil {
				s.waits[e] = cmp.Or(s.waits[e], "payments whose names waited")
			}
		}
	}
	for _, p := range s.people {
		switch wanted := s.wantedAmong(waiting[p]); {
		case len(wanted) > 0 && s.answers[p]:
			s.payRest(p, s.chooseOnSite(p, waiting[p], wanted))
		case len(wanted) > 0 && isStaffThere:
			s.payRest(p, s.orderAsStaff(p, wanted))
		case len(waiting[p]) > 0 && isStaffThere:
			s.release(p, waiting[p])
		default:
			continue
		}
		s.auditAfterATick()
	}
}

func (s *choosing) auditAfterATick() {
	s.advance(time.Second)
	s.auditChoices()
}

// payRest has a customer pay what their choice still asks for. Money that covered a name must have paid for one.
func (s *choosing) payRest(p *person, r *request) {
	chosen := r.itemsThatAre("open")
	s.hold(len(r.Items) > 1 || r.Due == 0, "%v has chosen the one name of %s, and is asked for %d", p, r.Reference, r.Due)
	isOnItsWay := slices.ContainsFunc(s.bank.entries, func(e *entry) bool { return e.request == r.Reference && e.state == "bank" })
	if r.Due == 0 || isOnItsWay {
		return
	}
	e := s.addEntry(&entry{kind: "payment", person: p, amount: r.Due, text: r.Reference, request: r.Reference})
	for _, i := range chosen {
		s.fates[i.Name].payment = e
		s.fates[i.Name].isPaidShort = false
	}
}

func (s *choosing) orderAsStaff(p *person, wanted []item) *request {
	command := []string{"billing", "request"}
	for _, i := range wanted {
		command = append(command, i.Name)
		s.fates[i.Name].isChosen = true
	}
	r := s.request(referenceIn(s.MustCLI(command...)))
	s.learn(r)
	s.requests[r.Reference] = r
	s.note("staff order", p, wanted, "due", r.Due)
	return r
}

func (s *choosing) release(p *person, unwanted []item) {
	for _, i := range unwanted {
		s.MustCLI("billing", "release", i.Name, "--reason", "The holder does not want it")
		s.fates[i.Name].isReleased = true
		s.note("staff release", p, i.Name)
	}
}

// auditChoices judges what has happened to each name since the last audit, by what its holder had then.
func (s *choosing) auditChoices() {
	listed := map[string]domain{}
	for _, d := range list[domain](s.node, "/domains", "") {
		listed[d.Name] = d
	}
	credit := map[*person]amount{}
	for _, r := range list[*request](s.node, "/payment-requests", "show=credit&") {
		credit[s.ownerOf(r.Reference)] += r.Balance
	}
	for _, text := range sortedKeys(s.names) {
		n := s.names[text]
		if n.holder == nil {
			continue
		}
		f := s.fates[text]
		had := min(s.credit[n.holder], credit[n.holder])
		d, isListed := listed[text]
		switch {
		case !isListed:
			s.auditPurge(text, n)
		case d.ExpiresAt.After(n.expires):
			s.auditSale(text, n, listed)
			n.expires = d.ExpiresAt.Time
			n.isDeleted = false
			s.fates[text] = &fate{}
		case d.isDeleted() && !n.isDeleted:
			hasWaited := !s.today().Before(n.expires.Add((graceDays + moneyDays) * day))
			s.hold(had < s.prices["renew"] || hasWaited || f.isReleased, "%s is deleted while %v has %d", text, n.holder, had)
			s.note("deletions", text, n.holder)
			n.isDeleted = true
			n.deletedOn = s.today()
			f.leastCredit = had
		default:
			f.leastCredit = min(f.leastCredit, had)
		}
	}
	s.credit = credit
	s.noteContests()
}

// noteContests notes the names of the requests of which the holder's money covers some names, but not all.
func (s *choosing) noteContests() {
	if !slices.ContainsFunc(s.people, func(p *person) bool { return s.credit[p] >= s.prices["renew"] }) {
		return
	}
	for _, r := range list[*request](s.node, "/payment-requests", "") {
		items := r.itemsThatAre("open")
		has := s.credit[s.ownerOf(r.Reference)]
		if len(items) < 2 || has < items[0].Price || has >= priceOf(items) {
			continue
		}
		for _, i := range items {
			if f := s.fates[i.Name]; f.contestedOn.IsZero() {
				f.contestedOn = s.today()
			}
		}
	}
}

// auditSale requires that the registry has not chosen a name that was renewed or restored.
func (s *choosing) auditSale(text string, n *name, listed map[string]domain) {
	f := s.fates[text]
	s.note("names renewed", text, n.holder)
	if f.isChosen {
		return
	}
	isBookedSince := func(since time.Time) bool {
		return slices.ContainsFunc(s.bank.entries, func(e *entry) bool {
			return e.person == n.holder && (e.bookedOn.After(since) || (e.state == "waiting" && e.day.After(since)))
		})
	}
	s.hold(!n.isDeleted || f.payment != nil, "%s of %v is restored unasked", text, n.holder)
	s.hold(f.contestedOn.IsZero() || isBookedSince(f.contestedOn.Add(-day)) && s.isSoldWhole(text, n, listed),
		"the money of %v was not enough for all names, and has bought %s", n.holder, text)
	if f.isGivenUp {
		s.note("unwanted names bought", text, n.holder)
	}
}

// isSoldWhole reports whether no other name that was contested with this one still waits.
func (s *choosing) isSoldWhole(text string, n *name, listed map[string]domain) bool {
	since := s.fates[text].contestedOn
	return !slices.ContainsFunc(sortedKeys(s.names), func(other string) bool {
		o := s.names[other]
		isUnsold := o.holder == n.holder && listed[other].ExpiresAt.Equal(o.expires) && !o.isDeleted
		return isUnsold && s.fates[other].contestedOn.Equal(since)
	})
}

// auditPurge requires that a name which its holder's money covered has waited for a year, or that staff have released it.
func (s *choosing) auditPurge(text string, n *name) {
	f := s.fates[text]
	p := n.holder
	n.holder = nil
	isCovered := f.leastCredit >= s.prices["renew"] || s.credit[p] >= s.prices["renew"]+s.prices["restore"]
	hasHadItsYear := s.today().After(n.deletedOn.AddDate(1, 0, -12)) // the deletion was seen up to twelve days late
	s.hold(!isCovered || hasHadItsYear || f.isReleased, "%s is purged while %v has %d", text, p, s.credit[p])
	s.hold(f.payment == nil || f.payment.state != "waiting", "%s of %v is purged while its payment waits", text, p)
	switch {
	case isCovered && !f.isReleased:
		s.note("names purged after their year", text, p)
	case f.isPaidShort:
		s.note("names purged whose rest was never paid", text, p)
	case f.payment != nil:
		// A reused reference asks for other names, and the registry cannot know that the payer did not mean those.
		s.hold(s.requests[f.payment.text] != nil && f.payment.text != f.payment.request, "%v has paid for %s, and lost it", p, text)
		s.note("paid names lost", text, p)
	default:
		s.note("unpaid names purged", text, p)
	}
}
