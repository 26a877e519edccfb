package portal

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"io"
	"log/slog"
	"mime"
	"mime/quotedprintable"
	"net/http"
	"net/http/httptest"
	netmail "net/mail"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"cadastre/epp"
	"cadastre/epp/orders"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/outbox/mail"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/logtest"
)

const siteURL = "https://my.nic.example"

// world is the site over the real state machine, EPP server and sender of mail, without Raft.
//
// The house registrar is nic. It has shop.example, with the contacts holder, admin, tech and billing,
// and bert.example, which is bert's. reg-a has far.example and far.other, whose registrant has the
// address of holder. A contact ID has the address ID@mail.test. Only .example has the site.
type world struct {
	*logtest.Registry
	t       *testing.T
	server  *Server
	mailDir string
	// transport takes the mail. It writes to mailDir unless a test sets another.
	transport mail.Transport
	// ahead is how far the clock was moved; writes counts the commands of the site.
	ahead, writes, clients atomic.Int64
	log                    lockedLog
	stoppedAt              atomic.Pointer[time.Time]
	// onCommand is called before each command of the site, without a result, and again after it.
	onCommand atomic.Pointer[func(*fsmpb.Command, *fsmpb.Result)]
}

type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) now() time.Time {
	if stopped := w.stoppedAt.Load(); stopped != nil {
		return *stopped
	}
	return time.Now().Add(time.Duration(w.ahead.Load()))
}

// stopClock keeps a visitor's allowance from growing back while a slow machine uses it up.
func (w *world) stopClock() { w.stoppedAt.Store(new(w.now())) }

func (w *world) pass(d time.Duration) {
	w.ahead.Add(int64(d))
	w.Pass(d)
}

func (w *world) CatchUp(context.Context) error { return nil }

func (w *world) Propose(ctx context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	w.writes.Add(1)
	watch := w.onCommand.Load()
	if watch == nil {
		return w.Registry.Propose(ctx, c)
	}
	(*watch)(c, nil)
	result, err := w.Registry.Propose(ctx, c)
	(*watch)(c, result)
	return result, err
}

func newWorld(t *testing.T, setups ...func(*world)) *world {
	t.Parallel()
	w := &world{Registry: logtest.New(t), t: t, mailDir: t.TempDir()}
	w.Must(`staff registrar_create {"id": "nic", "name": "Front desk", "roid": "RN", "currency": "EUR", "tlds": ["example", "other"], "house": true}`)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.PortalEnabled, p.PortalApplications, p.PortalPayment, p.CreatePriceMinor = true, true, "Pay to XX00 1234.", 1250
	})
	w.Must(`staff registrar_update {"id": "reg-a", "deposit_minor": 100000}`)
	for _, id := range []string{"holder", "admin", "tech", "billing", "bert"} {
		w.contact("nic", id, id+"@mail.test")
	}
	w.contact("reg-a", "holder-far", "Holder@mail.test")
	w.Must(`nic domain_create {"name": "shop.example", "registrant": "holder", "contacts": [{"role": "admin", "id": "admin"}, {"role": "tech", "id": "tech"}, {"role": "billing", "id": "billing"}]}`,
		`nic domain_create {"name": "bert.example", "registrant": "bert"}`,
		`reg-a domain_create {"name": "far.example", "registrant": "holder-far"}`, `reg-a domain_create {"name": "far.other", "registrant": "holder-far"}`)
	w.transport = mail.Directory(w.mailDir)
	for _, setup := range setups {
		setup(w)
	}
	w.start()
	return w
}

func (w *world) start() {
	logger := slog.New(slog.NewTextHandler(&w.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	desk, err := epp.NewWithoutPort(epp.Config{ServerID: "test", NodeID: "n1", Proposer: w, Reader: reader{w.Store}, Viewer: w.Store, Logger: logger, Now: w.now})
	must(w.t, err)
	w.server, err = New(Config{
		Look: Look{Name: "Example Registry"}, State: w.Store, Cluster: w, Now: w.now, Logger: logger, Panics: panics.New(logger),
		Exchange: func(ctx context.Context, order *Order) ([]byte, error) {
			person := &epp.Person{Registrar: order.Registrar, Contact: order.Contact, Request: order.Request}
			response := desk.Exchange(ctx, person, order.Frame)
			return response, person.Refusal
		},
		Try: func(ctx context.Context, registrar registry.RegistrarID, contact registry.ContactID, frames [][]byte) ([]orders.Verdict, error) {
			return desk.Try(ctx, &epp.Person{Registrar: registrar, Contact: contact}, frames)
		},
	})
	must(w.t, err)
	sender := &mail.Sender{
		Mailer: &mail.Mailer{
			Transport: w.transport, Texts: w.server.catalogue, From: mail.Mailbox{Name: "Example Registry", Address: "notices@nic.example"},
			Portal: siteURL + "/", Interval: 5 * time.Millisecond, Log: logger,
		},
		Store: w.Store, Cluster: w.Registry, Now: w.now, Certificates: func(context.Context) map[registry.RegistrarID]time.Time { return nil },
	}
	var running sync.WaitGroup
	running.Go(func() { sender.Run(w.t.Context()) })
	first := w.server // a test may replace it
	running.Go(func() { first.sendLinks(w.t.Context()) })
	w.t.Cleanup(func() {
		running.Wait()
		if text := w.log.text.String(); strings.Contains(text, "@") || regexp.MustCompile(`ERROR msg="(a |panic)`).MatchString(text) {
			w.t.Errorf("the log has an address or an error:\n%s", text)
		}
	})
}

func (w *world) setPolicy(change func(*registry.TLDPolicy)) {
	w.t.Helper()
	put := w.Command(`staff tld_put {"name": "example", "roid": "TEXAMPLE"}`)
	w.View(func(tx *store.ReadTx) {
		tld, _ := tx.TLD("example")
		p := tld.Policy
		change(&p)
		put.GetTldPut().Policy = core.PolicyToProto(&p)
	})
	result, err := w.Registry.Propose(w.t.Context(), put)
	must(w.t, err)
	must(w.t, fsm.ResultError(result))
}

func (w *world) contact(registrar, id, address string) {
	w.t.Helper()
	w.Must(fmt.Sprintf(`%s contact_create {"id": %q, "email": %q, "postal": [{"type": "int", "name": "Mx <b>%[2]s</b>", "street": ["Lane 1"], "city": "Bern", "country_code": "CH"}]}`, registrar, id, address))
}

func (w *world) domain(name string) (d *registry.Domain) {
	w.View(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(name)) })
	return d
}

func (w *world) requests(state registry.RequestState) (all []*registry.PortalRequest) {
	w.View(func(tx *store.ReadTx) {
		tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool { all = append(all, r); return true })
	})
	return all
}

// mail waits for a mail to the address with all the texts, removes it, and returns its subject and body.
func (w *world) mail(to string, texts ...string) (found string) {
	w.t.Helper()
	await.True(w.t, time.Minute, fmt.Sprint("a mail to ", to, " with ", texts), func() bool {
		files, _ := filepath.Glob(filepath.Join(w.mailDir, "*.eml"))
		for _, file := range files {
			content, _ := os.ReadFile(file)
			m, err := netmail.ReadMessage(strings.NewReader(string(content)))
			must(w.t, err)
			if m.Header.Get("Content-Transfer-Encoding") == "quoted-printable" {
				m.Body = quotedprintable.NewReader(m.Body)
			}
			body, _ := io.ReadAll(m.Body)
			subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
			if found = subject + "\n" + string(body); strings.Contains(strings.ToLower(m.Header.Get("To")), to) && lacks(found, texts) == "" {
				return os.Remove(file) == nil
			}
		}
		return false
	})
	return found
}

func lacks(text string, parts []string) string {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return part
		}
	}
	return ""
}

// link returns the link of the next mail that has one to the path.
func (w *world) link(to, path string) string {
	w.t.Helper()
	return strings.TrimPrefix(regexp.MustCompile(`https://\S+`).FindString(w.mail(to, siteURL+path+"?")), siteURL)
}

// client is a browser in a network of its own.
type client struct {
	w       *world
	address string
	cookies map[string]string
	header  http.Header
	// node answers the requests, if that is not the world's own server.
	node *Server
}

func (w *world) client() *client {
	n := w.clients.Add(1)
	return &client{w: w, address: fmt.Sprintf("10.%d.%d.1:4000", n/256, n%256), cookies: map[string]string{browserCookie: newToken()}, header: http.Header{}}
}

func (w *world) loginLink(address string) string {
	w.t.Helper()
	w.client().post("/login", "email", address).is(http.StatusOK)
	return w.link(address, "/enter")
}

// as returns a client that has logged in as ID@mail.test.
func (w *world) as(id string) *client {
	w.t.Helper()
	c := w.client()
	c.post(w.loginLink(id + "@mail.test")).leadsTo("/names")
	return c
}

type answer struct {
	*httptest.ResponseRecorder
	t       *testing.T
	request string
}

func (c *client) get(path string) *answer { return c.do(http.MethodGet, path) }

// post sends pairs of name and value as a new form of a page, and follows a redirect to the form's
// result page. Of two pairs with one name, the last counts.
func (c *client) post(path string, pairs ...string) *answer {
	c.w.t.Helper()
	a := c.do(http.MethodPost, path, append([]string{onceField, newToken()}, pairs...)...)
	if location := a.Header().Get("Location"); strings.Contains(location, "?"+receiptParameter+"=") {
		return c.get(location)
	}
	return a
}

func (c *client) do(method, path string, pairs ...string) *answer {
	c.w.t.Helper()
	values := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		values.Set(pairs[i], pairs[i+1])
	}
	r := httptest.NewRequest(method, siteURL+path, strings.NewReader(values.Encode()))
	r.RemoteAddr, r.Header = c.address, c.header.Clone()
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for name, value := range c.cookies {
		r.AddCookie(&http.Cookie{Name: name, Value: value})
	}
	a := &answer{httptest.NewRecorder(), c.w.t, method + " " + path}
	cmp.Or(c.node, c.w.server).handler.ServeHTTP(a, r)
	for _, cookie := range a.Result().Cookies() {
		c.cookies[cookie.Name] = cookie.Value
	}
	isPage := strings.HasPrefix(a.Header().Get("Content-Type"), "text/html")
	if odd := regexp.MustCompile(`<b>\w+</b></|<script|\{\w+\}|>(error|status|rule|site|name|names|role|state|person|data|apply)\.[a-z_]+<`).FindString(strings.ReplaceAll(a.Body.String(), "<div><b>", "")); isPage && odd != "" {
		c.w.t.Errorf("%s has markup of a user, a placeholder or a key: %s", a.request, odd)
	}
	return a
}

func (a *answer) text() string {
	return html.UnescapeString(strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(a.Body.String(), " ")), " "))
}

func (a *answer) is(status int, texts ...string) *answer {
	a.t.Helper()
	if missing := lacks(a.text(), texts); a.Code != status || missing != "" {
		a.t.Errorf("%s: want %d with %q, got %d: %s", a.request, status, missing, a.Code, a.text())
	}
	return a
}

func (a *answer) lacks(texts ...string) *answer {
	a.t.Helper()
	for _, text := range texts {
		if strings.Contains(a.Body.String(), text) {
			a.t.Errorf("%s shows %q: %s", a.request, text, a.text())
		}
	}
	return a
}

func (a *answer) leadsTo(location string) {
	a.t.Helper()
	if got, _, _ := strings.Cut(a.Header().Get("Location"), "&"+receiptParameter+"="); a.Code != http.StatusSeeOther || got != location {
		a.t.Errorf("%s: want a redirect to %s, got %d %s: %s", a.request, location, a.Code, got, a.text())
	}
}

// person fills the fields of a holder, and then further ones.
func person(more ...string) []string {
	return append([]string{"kind", "person", "person", "Jürg Müller", "street", "Seeweg 3", "city", "Zürich", "postal_code", "8001", "country", "ch", "voice", "+41 44 123 45 67"}, more...)
}

// apply makes an application and confirms it, and returns its reference.
func (w *world) apply(name, address string) string {
	w.t.Helper()
	c := w.client()
	c.post("/apply", person("name", name, "years", "2", "email", address)...).is(http.StatusOK, "Check your mail")
	link := w.link(address, "/confirm")
	c.post(link).is(http.StatusOK, "We have your application")
	return regexp.MustCompile(`id=(\w+)`).FindStringSubmatch(link)[1]
}

// reader reads a state that is always up to date.
type reader struct{ state *store.Store }

func (r reader) View(_ context.Context, fn func(*store.ReadTx) error) error { return r.state.View(fn) }
