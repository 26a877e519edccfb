package portal

import (
	"fmt"
	"html"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
)

// servedForm is a posted form as a page has it, with the pairs of its hidden fields.
type servedForm struct {
	action string
	pairs  []string
}

// form returns the page's first form with the button, filled in with further pairs.
func (a *answer) form(button string, pairs ...string) servedForm {
	a.t.Helper()
	for _, match := range regexp.MustCompile(`(?s)<form method="post" action="([^"]*)"(.*?)</form>`).FindAllStringSubmatch(a.Body.String(), -1) {
		if strings.Contains(match[2], ">"+button+"</button>") {
			f := servedForm{action: html.UnescapeString(match[1])}
			for _, field := range regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)"`).FindAllStringSubmatch(match[2], -1) {
				f.pairs = append(f.pairs, field[1], html.UnescapeString(field[2]))
			}
			f.pairs = append(f.pairs, pairs...)
			return f
		}
	}
	a.t.Fatalf("%s has no button %q: %d %s", a.request, button, a.Code, a.text())
	return servedForm{}
}

func (c *client) send(f servedForm) *answer { return c.do(http.MethodPost, f.action, f.pairs...) }

func (c *client) follow(a *answer) *answer {
	if location := a.Header().Get("Location"); location != "" {
		return c.follow(c.get(location))
	}
	return a
}

// twin returns the same browser, but what it is answered does not reach the original.
func (c *client) twin() *client {
	twin := *c
	twin.cookies = maps.Clone(c.cookies)
	return &twin
}

// otherNode returns a second site over the same state.
func (w *world) otherNode() *Server {
	cfg := w.server.cfg
	cfg.NodeID = "n2"
	node, err := New(cfg)
	must(w.t, err)
	var running sync.WaitGroup
	running.Go(func() { node.sendLinks(w.t.Context()) })
	w.t.Cleanup(running.Wait)
	return node
}

// formCase is one use of a form. The cases build on each other, in one browser.
type formCase struct {
	route, want string
	open        func(*world, *client) servedForm
}

func onPage(path, button string, pairs ...string) func(*world, *client) servedForm {
	return func(_ *world, c *client) servedForm { return c.get(path).form(button, pairs...) }
}

func inMail(to, path, button string, pairs ...string) func(*world, *client) servedForm {
	return func(w *world, c *client) servedForm { return c.get(w.link(to, path)).form(button, pairs...) }
}

// everyForm has at least one case for each route that takes a form.
func everyForm() []formCase {
	const name, isSaved = "/names/{name}", "Your change is saved"
	return []formCase{
		{"/report", "your report about shop.example", onPage("/report", "Send the report", "name", "shop.example", "category", "spam", "details", "Seen.")},
		{"/apply", "link to new@mail.test", onPage("/apply?name=new.example", "Send the application", person("years", "1", "email", "new@mail.test")...)},
		{"/confirm", "To pay", inMail("new@mail.test", "/confirm", "Confirm the application")},
		{"/confirm-email", "is confirmed", func(w *world, c *client) servedForm {
			w.setPolicy(func(p *registry.TLDPolicy) { p.MailRegistrants = []string{"verification", "link"} })
			w.Must(`staff contact_verification_request {"id": "bert", "fields": ["email"]}`)
			return inMail("bert@mail.test", "/confirm-email", "Confirm the e-mail address")(w, c)
		}},
		{"/login", "a link is on its way", onPage("/login", "Mail me a link", "email", "holder@mail.test")},
		{"/enter", "shop.example", inMail("holder@mail.test", "/enter", "Log in")},
		{"/data/{id}/confirm", "is confirmed", onPage("/data", "Confirm the e-mail address")},
		{"/data/{id}/change", isSaved, onPage("/data/holder/change", "Save", person()...)},
		{"/data/{id}/erasure", "We have had your request", onPage("/data/holder/erasure", "Ask for erasure")},
		{"/data/{id}/erasure", "You have withdrawn", onPage("/data/holder/erasure", "Withdraw the request")},
		{name + "/servers", isSaved, onPage(shop+"/servers", "Save", "servers", "ns.a.test ns1.shop.example 93.184.216.1 ns2.shop.example 93.184.216.2")},
		{name + "/servers", isSaved, onPage(shop+"/servers", "Save", "servers", "ns.a.test ns1.shop.example 93.184.216.3 ns2.shop.example 93.184.216.4")},
		{name + "/servers", isSaved, onPage(shop+"/servers", "Save", "servers", "ns.a.test ns.b.test")},
		{name + "/dnssec", isSaved, onPage(shop+"/dnssec", "Save", "records", "1 13 2 "+strings.Repeat("AB", 32))},
		{name + "/contacts", isSaved, onPage(shop+"/contacts", "Add a contact", person("role", "tech", "email", "tess@mail.test")...)},
		{name + "/contacts", isSaved, onPage(shop+"/contacts", "Remove")},
		{name + "/code", "Copy the code", onPage(shop+"/code", "Make a code")},
		{name + "/code", "You have ended a transfer code", onPage(shop+"/code", "End the code")},
		{name + "/transfer", "You have rejected a transfer", func(w *world, c *client) servedForm {
			w.Must(`nic domain_update {"name": "shop.example", "auth_info": `+someCode+`}`,
				`reg-a domain_transfer_request {"name": "shop.example", "auth_proof": `+someCode+`}`)
			return c.get(shop + "/transfer").form("Reject the transfer")
		}},
		{name + "/renew", "To pay: 24.20 EUR", onPage(shop+"/renew", "Continue to payment", "years", "2")},
		{"/payments/{reference}", "No longer valid", func(_ *world, c *client) servedForm {
			return c.get(regexp.MustCompile(`/payments/RF\d+`).FindString(c.get("/payments").Body.String())).form("Cancel this order")
		}},
		{"/payments", "To pay: 24.20 EUR", func(w *world, _ *client) servedForm {
			w.Must(`nic domain_create {"name": "second.example", "registrant": "holder"}`)
			return servedForm{"/payments", []string{onceField, newToken(), "names", bothNames, tickPrefix + "shop.example", "yes", tickPrefix + "second.example", "yes"}}
		}},
		{"/names", "You have withdrawn", func(w *world, c *client) servedForm {
			return c.get("/payments/" + registry.RequestReference(w.apply("more.example", "holder@mail.test"))).form("Withdraw the application")
		}},
		{name + "/delete", "is deleted", onPage("/names/second.example/delete", "Delete the name", "again", "second.example")},
		{name + "/handover", "You have offered", onPage(shop+"/handover", "Offer the name", "email", "first@mail.test")},
		{name + "/handover", "You have withdrawn", onPage(shop+"/handover", "Withdraw the offer")},
		{name + "/handover", "You have offered", onPage(shop+"/handover", "Offer the name", "email", "next@mail.test")},
		{"/accept", "shop.example is yours", inMail("next@mail.test", "/accept", "Accept the name", person()...)},
		{"/logout", "You are logged out", onPage("/names", "Log out")},
	}
}

// repetition sends a form twice, the second time through again. It returns both answers.
type repetition func(w *world, first, again func() *answer) (a, b *answer)

func inTurn(_ *world, first, again func() *answer) (a, b *answer) { return first(), again() }

func atOnce(_ *world, first, again func() *answer) (a, b *answer) {
	var both sync.WaitGroup
	both.Go(func() { a = first() })
	both.Go(func() { b = again() })
	both.Wait()
	return a, b
}

// overtaking lets the second request run to its end just before or after the first one's first command.
func overtaking(isApplied bool) repetition {
	return func(w *world, first, again func() *answer) (a, b *answer) {
		watch := *w.onCommand.Load()
		second := sync.OnceValue(again)
		w.onCommand.Store(new(func(c *fsmpb.Command, result *fsmpb.Result) {
			watch(c, result)
			if (result != nil) == isApplied && c.GetPortalLink() == nil { // no request waits for a login link
				w.onCommand.Store(&watch)
				second()
			}
		}))
		defer w.onCommand.Store(&watch)
		return first(), second()
	}
}

func TestEveryFormHasACase(t *testing.T) {
	for _, rt := range routes() {
		if hasCase := slices.ContainsFunc(everyForm(), func(f formCase) bool { return f.route == rt.Path }); hasCase != (rt.Submit != nil) {
			t.Errorf("%s: has a form: %t, has a case in everyForm: %t", rt.Path, rt.Submit != nil, hasCase)
		}
		if (rt.Submit == nil) != (rt.Answer == nil) {
			t.Errorf("%s needs both Submit and Answer", rt.Path)
		}
	}
}

func TestStoryEveryFormSentTwiceIsDoneOnce(t *testing.T) {
	ways := map[string]struct {
		repeat      repetition
		isOtherNode bool
	}{
		"once": {}, "in turn": {inTurn, false}, "at once": {atOnce, false},
		"in turn on two nodes": {inTurn, true}, "at once on two nodes": {atOnce, true},
		"overtaken before a command": {overtaking(false), true}, "overtaken after a command": {overtaking(true), true},
	}
	var effects sync.Map
	t.Run("all", func(t *testing.T) {
		for name, way := range ways {
			t.Run(name, func(t *testing.T) { effects.Store(name, newWorld(t).sendEveryForm(way.repeat, way.isOtherNode)) })
		}
	})
	if t.Failed() {
		return
	}
	once, _ := effects.Load("once")
	effects.Range(func(name, got any) bool {
		for i, want := range once.([]string) {
			if got := got.([]string)[i]; got != want {
				t.Errorf("%s, %s:\n got %s\nwant %s", name, everyForm()[i].route, got, want)
				break
			}
		}
		return true
	})
}

// sendEveryForm returns for each case the commands that were carried out, the state and the mail.
func (w *world) sendEveryForm(repeat repetition, isOtherNode bool) (effects []string) {
	// A second contact of the holder gives the forms about the holder's data several steps.
	w.Must(`nic contact_create {"id": "holder2", "email": "holder@mail.test", "postal": [{"type": "int", "name": "Mx <b>holder</b>", "city": "Bern", "country_code": "CH"}]}`,
		`nic domain_create {"name": "zoo.example", "registrant": "holder2"}`)
	w.billCustomers()
	var commands sync.Map
	w.onCommand.Store(new(func(c *fsmpb.Command, result *fsmpb.Result) {
		if result != nil && fsm.ResultError(result) == nil {
			commands.Store(result.GetIndex(), fsm.Lookup(c).Verb())
		}
	}))
	c, node := w.client(), w.server
	if isOtherNode {
		node = w.otherNode()
	}
	for _, one := range everyForm() {
		c.address = w.client().address
		f := one.open(w, c)
		lost := c.twin()
		if repeat == nil {
			c.follow(c.send(f)).is(http.StatusOK, one.want)
		} else {
			c.node = node
			first, second := repeat(w, func() *answer { return lost.send(f) }, func() *answer { return c.send(f) })
			c.node = nil
			if want, got := lost.follow(first).text(), c.follow(second).is(http.StatusOK, one.want).text(); got != want {
				w.t.Errorf("%s answers\n%s\nand the second time\n%s", one.route, want, got)
			}
			c.follow(c.send(f)).is(http.StatusOK, one.want) // with the cookies of the answer
		}
		if one.route == "/login" {
			await.True(w.t, time.Minute, "the link is queued", func() bool { return strings.Contains(w.summary(), registry.NoticeLogin) })
		}
		var verbs []string
		commands.Range(func(_, verb any) bool {
			verbs = append(verbs, verb.(string))
			return true
		})
		slices.Sort(verbs)
		effects = append(effects, fmt.Sprint(verbs, w.summary()))
	}
	w.requireConsistent()
	return effects
}

// summary describes the state without what is random, and lists the notices from which mail is made.
func (w *world) summary() string {
	var lines []string
	add := func(parts ...any) bool {
		lines = append(lines, fmt.Sprintln(parts...))
		return true
	}
	w.View(func(tx *store.ReadTx) {
		tx.EachDomain(func(d *registry.Domain) bool {
			return add(d.Name, d.Phase, d.Sponsor, d.NameServers, len(d.Contacts), len(d.AuthInfo.Hash))
		})
		tx.EachHost(func(h *registry.Host) bool { return add(h.Name, h.Addresses) })
		tx.EachContactFrom("", "", func(c *registry.Contact) bool { return add(c.MailAddress(), c.Postal) })
		tx.EachAbuseReport(false, "", func(r *registry.AbuseReport) bool { return add("report", r.Name) })
		tx.EachPaymentRequest(store.OpenRequests, func(p *registry.PaymentRequest) bool { return add("payment", len(p.Items)) })
		for _, state := range []registry.RequestState{registry.RequestUnconfirmed, registry.RequestWaiting} {
			tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool { return add(r.Kind, state, r.Name, r.Address) })
		}
		add("sessions", len(tx.PortalSessionsOf(registry.AddressKeyOf("holder@mail.test"))))
		for _, queue := range store.NoticeQueues() {
			tx.EachNotice(queue, func(n *registry.Notice) bool { return add("notice", n.Kind) })
		}
	})
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func TestRepeatNeedsTheSameBrowserAndSession(t *testing.T) {
	w := newWorld(t)
	c, other := w.client(), w.client()
	entrance := c.get(w.loginLink("holder@mail.test")).form("Log in")
	before := c.twin()
	c.send(entrance).leadsTo("/names")
	other.send(entrance).is(http.StatusNotFound, "has been used")
	other.get("/names").leadsTo("/login")

	made := c.send(c.get(shop + "/code").form("Make a code")).Header().Get("Location")
	otherSession := w.as("holder")
	otherSession.get(made).is(http.StatusNotFound, "only in the browser")
	otherSession.cookies[browserCookie] = c.cookies[browserCookie]
	otherSession.get(made).is(http.StatusNotFound, "only in the browser")

	c.post("/logout")
	before.send(entrance).is(http.StatusNotFound, "has been used")
	before.get("/names").leadsTo("/login")
}

func TestReloadShowsTheCodeWhileItWorks(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.AuthInfoCharacters = 32 })
	c := w.as("holder")
	makeCode := func() (path, code string) {
		path = c.send(c.get(shop + "/code").form("Make a code")).Header().Get("Location")
		return path, regexp.MustCompile(`[A-Z2-7]{32}`).FindString(c.get(path).text())
	}
	first, code := makeCode()
	w.pass(time.Hour)
	c.get(first).is(http.StatusOK, code, "Copy the code")
	if _, next := makeCode(); code == "" || next == code || strings.Contains(first, code) {
		t.Errorf("the codes are %q and %q, and the first is shown at %s", code, next, first)
	}
	c.get(first).is(http.StatusOK, "no longer works").lacks(code)
}

func TestPageWithTheCodeShowsAPendingTransfer(t *testing.T) {
	w := newWorld(t)
	c := w.as("holder")
	path := c.send(c.get(shop + "/code").form("Make a code")).Header().Get("Location")
	w.Must(`nic domain_update {"name": "shop.example", "auth_info": `+someCode+`}`,
		`reg-a domain_transfer_request {"name": "shop.example", "auth_proof": `+someCode+`}`)
	c.get(path).is(http.StatusOK, "unless you reject the transfer", "Reject the transfer")
}

func TestPaymentDetailsStayWithTheBrowserThatConfirmed(t *testing.T) {
	w := newWorld(t)
	w.billCustomers()
	confirm := func(c *client) (path, id string) {
		c.post("/apply", person("name", "new.example", "years", "1", "email", "new@mail.test")...)
		link := w.link("new@mail.test", "/confirm")
		return c.send(c.get(link).form("Confirm the application")).Header().Get("Location"), regexp.MustCompile(`id=(\w+)`).FindStringSubmatch(link)[1]
	}
	c, stranger := w.client(), w.client()
	path, id := confirm(c)
	reference := registry.RequestReference(id)
	w.pass(3 * time.Hour)
	c.get(path).is(http.StatusOK, "To pay", "Please pay")
	c.get(path+"&lang=de").is(http.StatusOK, "Zu zahlen")
	stranger.get(path).is(http.StatusNotFound).lacks("new.example")

	// A stranger can seal any values with their own cookie.
	for _, proof := range []string{"", id, reference} {
		v := &visit{browser: stranger.cookies[browserCookie]}
		nonce := make([]byte, v.receiptCipher().NonceSize())
		sealed := v.receiptCipher().Seal(nonce, nonce, []byte("id="+id+"&proof="+proof), []byte("/confirm"))
		stranger.get(fmt.Sprintf("/confirm?receipt=%x", sealed)).is(http.StatusOK, "Our latest mail").lacks("new.example")
	}

	second := w.client()
	again, _ := confirm(second) // it takes the place of the first application, and keeps its payment request
	second.get(again).is(http.StatusOK, "To pay", reference[:4])
	w.Must(fmt.Sprintf(`staff billing_book {"registrar": %q, "kind": "payment", "amount_minor": 10000}`, reference))
	w.pass(time.Minute)
	second.get(again).is(http.StatusOK, "Paid").lacks("To pay", "Please pay")
}

func TestOnlyWhoHasDoneItIsToldSo(t *testing.T) {
	w := newWorld(t)
	c := w.as("bert")
	w.client().get("/?done=deleted").is(http.StatusOK).lacks("is deleted")
	c.get("/names?done=deleted").is(http.StatusOK).lacks("is deleted")
	done := c.post("/names/bert.example/dnssec", "records", "").Header().Get("Location")
	c.get(done).is(http.StatusOK, "Your change is saved")
	c.get(strings.Replace(done, "=saved", "=deleted", 1)).lacks("is deleted")
	c.get(strings.Replace(done, "/bert.example", "", 1)).is(http.StatusOK).lacks("is saved")
	w.as("bert").get(done).is(http.StatusOK).lacks("is saved")
}

func TestFormWithoutCookieGetsItsResultAtOnce(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	f := c.get("/report").form("Send the report", "name", "shop.example", "category", "spam", "details", "Seen.")
	clear(c.cookies)
	c.send(f).is(http.StatusOK, "your report about shop.example")
}

func TestDeadLoginLinkOffersANewOne(t *testing.T) {
	w := newWorld(t)
	link, c := w.loginLink("bert@mail.test"), w.client()
	w.pass(registry.LoginLinkLife)
	dead := c.get(link).is(http.StatusNotFound, "has expired").lacks("bert@")
	if unknown := c.get("/enter?id=" + strings.Repeat("0", 32) + "&code=X"); unknown.text() != dead.text() {
		t.Errorf("the link of nobody has another page: %s", unknown.text())
	}
	c.follow(c.send(dead.form("Mail me a new link", "email", "holder@mail.test"))).is(http.StatusOK, "a link is on its way")
	c.post(w.link("bert@mail.test", "/enter")).leadsTo("/names")
	if files, _ := filepath.Glob(filepath.Join(w.mailDir, "*.eml")); len(files) > 0 {
		t.Errorf("there are %d further mails", len(files))
	}
}
