package promises

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// maxLogins keeps a customer below the limit on links in an hour, which the site counts by the machine's clock.
const maxLogins = 2

// customer buys one name on the site.
type customer struct {
	person
	name    string
	browser *http.Client
	logins  int
}

// paymentRequest is one as the API lists it.
type paymentRequest struct {
	Reference string
	Due       amount
	Items     []struct{ Operation, Name string }
}

// serveCustomers has a new customer apply, and most of the others pay for their renewals in time.
func (s *story) serveCustomers() {
	if len(s.customers) == 0 || s.chance(30) {
		s.apply()
	}
	s.changeOnSite(pick(s, s.customers...), pick(s, s.customers...).name)
	requests := list[paymentRequest](s, "/payment-requests?")
	for _, c := range s.customers {
		at := slices.IndexFunc(requests, func(r paymentRequest) bool { return r.Items[0].Operation == "renew" && r.Items[0].Name == c.name })
		isPaid := func(p *payment) bool { return p.text == requests[at].Reference }
		if at >= 0 && s.now.Before(s.names[c.name].paidUntil) && !slices.ContainsFunc(s.bank.payments, isPaid) && s.chance(60) {
			s.hold(chargedOnce, requests[at].Due == directRenewPrice, c.name, "its renewal costs %v", requests[at].Due)
			s.pay(payment{customer: c, amount: directRenewPrice, text: requests[at].Reference})
		}
	}
}

func (s *story) apply() {
	c := &customer{s.newPerson(house), s.newName("shop", renewingTLD), s.newBrowser(), 0}
	s.customers = append(s.customers, c)
	s.note("applies", c.name)
	a := s.visit(c, "POST /apply", url.Values{
		"name": {c.name}, "years": {"1"}, "email": {c.email()}, "kind": {"person"}, "person": {c.fullName()}, "street": {c.street()}, "city": {"Arnhem"}, "country": {"NL"},
	})
	s.hold(othersCarryOn, a.isOK(), c.name, "the application gets %v", a)
	s.pay(payment{customer: c, amount: directCreatePrice, text: referenceIn(s.visit(c, "POST /confirm", s.mailedLink(c, "/confirm")).body)})
}

// changeOnSite has a customer log in and set the name server of a name, which need not be hers.
func (s *story) changeOnSite(c *customer, text string) {
	n, isRegistered := s.names[text]
	if own, hasName := s.names[c.name]; !isRegistered || !hasName || !s.now.Before(n.paidUntil) || !s.now.Before(own.paidUntil) || c.logins == maxLogins {
		return
	}
	c.logins++
	s.visit(c, "POST /login", url.Values{"email": {c.email()}})
	a := s.visit(c, "POST /enter", s.mailedLink(c, "/enter"))
	s.hold(othersCarryOn, a.status == http.StatusSeeOther, c.name, "her login gets %v", a)
	s.visit(c, "GET /names/"+text, nil)
	s.visit(c, "GET /data", nil)
	n.server = s.otherServer(n)
	a = s.visit(c, "POST /names/"+text+"/servers", url.Values{"servers": {n.server}})
	if text == c.name {
		s.hold(othersCarryOn, a.status == http.StatusSeeOther, text, "her change gets %v", a)
		s.confirm("changes on the site", text, house, n, 0)
		return
	}
	s.note("trespasses on the site", text, c.name)
	s.hold(onlyOwnersChange, a.isRefusalFor(onlyOwnersChange), text, "the holder of %s gets %v", c.name, a)
}

func (r *registry) newBrowser() *http.Client {
	jar, err := cookiejar.New(nil)
	r.require(err)
	browser := *r.clients[""]
	browser.Jar, browser.Timeout = jar, longestPause
	return &browser
}

// visit sends a request to the site from the customer's own network. The page may show nobody else's data.
func (s *story) visit(c *customer, line string, form url.Values) answer {
	method, path, _ := strings.Cut(line, " ")
	header := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "X-Forwarded-For": {fmt.Sprintf("198.18.%d.1", c.person%256)}}
	defer c.browser.CloseIdleConnections()
	a, err := exchange(c.browser, method, "https://"+s.cluster.Address(s.soundNodes()[0].ID)+path, header, []byte(form.Encode()))
	s.hold(othersCarryOn, err == nil, c.name, "%s: %v", line, err)
	s.judge(c.id(), line, a.body)
	return a
}

// mailedLink waits for a mail to the customer with a link to the path, deletes it, and returns the link's fields.
func (s *story) mailedLink(c *customer, path string) (fields url.Values) {
	link := regexp.MustCompile(`(?s)To: [^\n]*` + regexp.QuoteMeta(c.email()) + `.*` + path + `\?(\S+)`)
	s.holdSoon(othersCarryOn, c.name, func() error {
		files, err := filepath.Glob(s.path("mail", "[^.]*.eml"))
		s.require(err)
		for _, file := range files {
			content, err := os.ReadFile(file)
			s.require(err)
			s.judgeMail(string(content))
			if found := link.FindSubmatch(content); found != nil {
				fields, err = url.ParseQuery(string(found[1]))
				return errors.Join(err, os.Remove(file))
			}
		}
		return errors.New("no link to " + path + " is mailed")
	})
	return fields
}

// sell expects a year of her name for a customer's payment.
func (s *story) sell(p *payment) {
	text := p.customer.name
	s.note("sells", text, p.id)
	n, isRegistered := s.names[text]
	if !isRegistered {
		n = name{sponsor: house, createdAt: s.now, paidUntil: s.now}
	}
	n.paidUntil = addYears(n.paidUntil, 1)
	s.names[text], s.sales[p.text] = n, p.amount
	s.holdSoon(periodsAreKept, text, func() error {
		if !slices.ContainsFunc(list[domain](s, "/domains?"), func(d domain) bool { return d.Name == text && d.ExpiresAt.Equal(n.paidUntil) }) {
			return fmt.Errorf("%s has not bought the time until %s", p.id, n.paidUntil)
		}
		return nil
	})
}
