package portal

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxFormBytes limits the size of a form. A form with a dozen DNSKEY records fits.
	maxFormBytes = 64 << 10
	// formTimeout limits the time for uploading a form. requestTimeout limits the time for
	// answering a request, which may include a test of name servers.
	formTimeout, requestTimeout = 30 * time.Second, time.Minute
)

// access says who may open a route. The zero value admits nobody.
type access uint8

const (
	public access = iota + 1
	loggedIn
	// ownContact admits a session whose e-mail address is that of the contact {id}.
	ownContact
	// ownRequest is for the customer of the payment request {reference}.
	ownRequest
	// The remaining values admit contacts of the domain {name}: anyRole admits all of them, and the
	// others admit those with the named right.
	anyRole
	changesServers
	changesContacts
	holder
)

// route is a page of the site. Show and Result answer GET, and never change anything. Submit and
// Answer handle POST, as once.go describes.
type route struct {
	Path   string
	Access access
	// IsAlwaysOn is for a public page that needs neither a leader nor a TLD with the site.
	IsAlwaysOn bool
	// Menu is the catalogue key of the page's text in the menu. It is empty for a page that is not
	// in the menu.
	Menu string
	// Limit is the rate limit for Submit. Its zero value is limitChanges.
	Limit limit
	// Show is also called when Submit fails, to show the form again with the visitor's entries and
	// the error.
	Show func(*visit) (*page, error)
	// Submit carries out the form, with at most one call of propose, order or orderAll.
	Submit func(*visit) error
	// Answer returns the redirect for a form that is done. It gets the result of the form's last
	// command, or nil if there was none. For a repeated form it runs without Submit and without the
	// object that the path names.
	Answer func(*visit, *fsmpb.Result) (*page, error)
	// Result is the page to which visit.result leads. It finds its values in visit.receipt.
	Result func(*visit) (*page, error)
}

func routes() []route {
	return slices.Concat(applicationRoutes(), lookupRoutes(), nameRoutes(), serverRoutes(),
		contactRoutes(), holderRoutes(), paymentRoutes(), ownDataRoutes(), reportRoutes(), loginRoutes())
}

// Pages returns the patterns of all routes that answer GET, for the benchmark that visits them.
func Pages() (paths []string) {
	for _, rt := range routes() {
		if rt.Show != nil {
			paths = append(paths, rt.Path)
		}
	}
	return paths
}

func (s *Server) newMux() *http.ServeMux {
	mux := http.NewServeMux()
	for _, rt := range routes() {
		if rt.Menu != "" {
			s.menu = append(s.menu, rt)
		}
		if rt.Show != nil {
			mux.Handle("GET "+rt.Path, s.handle(rt))
		}
		if rt.Submit != nil {
			mux.Handle("POST "+rt.Path, s.handle(rt))
		}
	}
	for l, allowed := range limits {
		s.limiters[l] = prefixlimit.New(prefixlimit.Config{Burst: allowed[0], PerSecond: allowed[1] / time.Hour.Seconds()})
	}
	mux.HandleFunc("GET /assets/{version}/{file}", func(w http.ResponseWriter, r *http.Request) {
		s.assets.ServeHTTP(&webserver.Writer{ResponseWriter: w}, r) // with a deadline for each write
	})
	mux.Handle("/", s.handle(route{Access: public}))
	return mux
}

func (s *Server) handle(rt route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx := r.Context()
		if r.Method == http.MethodPost { // a second tap makes the browser drop the first request, which must not stop half way
			ctx = context.WithoutCancel(ctx)
		}
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		v := &visit{server: s, ctx: ctx, w: w, r: r, now: s.cfg.Now()}
		p, err := v.answer(&rt)
		if err != nil {
			p = v.errorPage(err)
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(webserver.TransferTimeout)) // if that fails, so does the write
		v.render(p)
	}
}

func (v *visit) answer(rt *route) (p *page, err error) {
	defer v.server.cfg.Panics.Catch(&err, "route", v.r.Pattern)
	v.recogniseBrowser()
	isPost := v.r.Method == http.MethodPost
	if isPost {
		_ = http.NewResponseController(v.w).SetReadDeadline(time.Now().Add(formTimeout)) // if that fails, so does the read
		v.r.Body = http.MaxBytesReader(v.w, v.r.Body, maxFormBytes)
	}
	badForm := v.r.ParseForm()
	v.chooseLanguage()
	if errors.Is(badForm, webserver.ErrTooManyForms) {
		return nil, v.later()
	}
	if _, isTooLarge := errors.AsType[*http.MaxBytesError](badForm); isTooLarge {
		return nil, v.invalid("", "error.form_size", "most", strconv.Itoa(maxFormBytes>>10))
	}
	if badForm != nil {
		return nil, v.invalid("", "error.form")
	}
	_ = http.NewResponseController(v.w).SetReadDeadline(time.Time{}) // if that fails, so does the read
	if err := v.admit(rt); err != nil {
		return nil, err
	}
	if isPost {
		return v.submit(rt)
	}
	return v.show(rt)
}

// errLogIn makes errorPage ask the visitor to log in.
var errLogIn = errors.New("not logged in")

// admit loads what every page needs and the session, and refuses the request if the route needs a
// session that is not there.
func (v *visit) admit(rt *route) error {
	if err := v.allowRequest(rt); err != nil {
		return err
	}
	if rt.Show == nil && rt.Submit == nil {
		return v.notFound()
	}
	if !rt.IsAlwaysOn {
		if err := v.server.cfg.Cluster.CatchUp(v.ctx); err != nil {
			return errors.Join(registry.CodeUnavailable, err)
		}
	}
	return v.view(func(tx *store.ReadTx) error {
		v.readTimeZone(tx)
		if v.isOn = house.HasPortal(tx); !v.isOn && !rt.IsAlwaysOn {
			return v.fail(http.StatusNotFound, "error.off")
		}
		v.tlds = offeredTLDs(tx)
		if desk, found := tx.HouseRegistrar(); found && v.isOn {
			v.deskEmail = desk.Email
		}
		v.hasPayments = slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.DirectEnabled }) ||
			len(tx.PaymentRequests(store.RequestsToCheck, 1)) > 0
		if key, hasCookie := v.sessionCookie(); hasCookie && house.IsPortalSession(tx, key, v.now) {
			v.session = &key
		}
		if rt.Access != public && v.session == nil {
			return errLogIn
		}
		return nil
	})
}

// reach loads the object that the URL path names, and refuses the request if the session has no
// right to that object. Somebody else's name gets the same error as a name that does not exist.
func (v *visit) reach(needed access) error {
	return v.view(func(tx *store.ReadTx) error {
		if needed != public && !v.reaches(tx, needed) {
			return v.notFound()
		}
		return nil
	})
}

// admitAtRDAP reads what every page needs, and no session.
func (v *visit) admitAtRDAP() error {
	return v.view(func(tx *store.ReadTx) error {
		v.readTimeZone(tx)
		v.isOn = house.HasPortal(tx)
		return nil
	})
}

func (v *visit) reaches(tx *store.ReadTx, needed access) (found bool) {
	switch needed {
	case loggedIn:
		return true
	case ownRequest:
		return v.reachesRequest(v.customerIn(tx))
	case ownContact:
		v.contact, found = tx.Contact(registry.ContactID(v.r.PathValue("id")))
		return found && tx.AddressKey(v.contact) == v.session.Address() && house.PortalServes(tx, v.contact)
	}
	if v.domain, found = tx.Domain(registry.DomainName(strings.ToLower(v.r.PathValue("name")))); !found {
		return false
	}
	v.tld, _ = tx.TLD(v.domain.TLD) // the TLD of a domain always exists
	v.rights = house.RightsOn(tx, v.domain, v.session.Address())
	return map[access]bool{
		anyRole: v.rights.Contact != "", changesServers: v.rights.ChangesServers, changesContacts: v.rights.ChangesContacts, holder: v.rights.IsHolder,
	}[needed]
}
