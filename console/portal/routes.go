package portal

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm/house"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxFormBytes is above a form with a dozen DNSKEY records.
	maxFormBytes = 64 << 10
	// formTimeout bounds the upload of a form, and requestTimeout its answer with a test of name servers.
	formTimeout, requestTimeout = 30 * time.Second, time.Minute
)

// access says who may open a route. The zero value admits nobody.
type access uint8

const (
	public access = iota + 1
	loggedIn
	// ownContact is for an address that the contact {id} has.
	ownContact
	// ownRequest is for the customer of the payment request {reference}.
	ownRequest
	// The others are for contacts of the domain {name}: any of them, or those with a right.
	anyRole
	changesServers
	changesContacts
	holder
)

// route is a page. Show never changes anything.
type route struct {
	Path   string
	Access access
	// IsAlwaysOn is for a public page that needs neither a leader nor a TLD with the site.
	IsAlwaysOn bool
	// Menu is the key of its text in the menu, if it is there.
	Menu string
	// Limit is for Submit; limitChanges if it is zero.
	Limit limit
	// Show is also called when Submit fails, for the form with its entries and the error.
	Show, Submit func(*visit) (*page, error)
}

func routes() []route {
	return slices.Concat(applicationRoutes(), lookupRoutes(), nameRoutes(), serverRoutes(),
		contactRoutes(), holderRoutes(), paymentRoutes(), ownDataRoutes(), reportRoutes(), loginRoutes())
}

// limit is how often a client may do something: an IPv4 address or an IPv6 /64, at one node. The
// network around it may do eight times as much.
type limit uint8

const (
	limitChanges limit = iota
	limitPages
	limitSearches
	limitLookups
	limitLogins
	limitLinks
	limitApplications
	limitDownloads
	limitDocuments
	limitReports
)

// limits has how many requests a client may make at once, and then in an hour.
var limits = map[limit][2]float64{
	limitChanges:      {30, 120},
	limitPages:        {120, 7200},
	limitSearches:     {30, 300},
	limitLookups:      {30, 300},
	limitLogins:       {10, 20},
	limitLinks:        {20, 60},
	limitApplications: {10, 10},
	limitDownloads:    {5, 20},
	limitDocuments:    {20, 120},
	limitReports:      {5, 5},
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
	mux.Handle("GET /assets/{version}/{file}", s.assets)
	mux.Handle("/", s.handle(route{Access: public}))
	return mux
}

func (s *Server) handle(rt route) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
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
	isPost := v.r.Method == http.MethodPost
	if isPost {
		_ = http.NewResponseController(v.w).SetReadDeadline(time.Now().Add(formTimeout)) // if that fails, so does the read
		v.r.Body = http.MaxBytesReader(v.w, v.r.Body, maxFormBytes)
	}
	badForm := v.r.ParseForm()
	_ = http.NewResponseController(v.w).SetReadDeadline(time.Time{}) // as above
	v.chooseLanguage()
	if _, isTooLarge := errors.AsType[*http.MaxBytesError](badForm); isTooLarge {
		return nil, v.invalid("", "error.form_size", "most", strconv.Itoa(maxFormBytes>>10))
	}
	if badForm != nil {
		return nil, v.invalid("", "error.form")
	}
	if err := v.admit(rt); err != nil {
		return nil, err
	}
	if !isPost {
		return rt.Show(v)
	}
	if err := v.allow(rt.Limit); err != nil {
		return nil, err
	}
	if p, err = rt.Submit(v); err == nil || rt.Show == nil {
		return p, err
	}
	again, showErr := rt.Show(v)
	if showErr != nil {
		return nil, showErr
	}
	again.showFailure(v, v.failureOf(err))
	return again, nil
}

// errLogIn leads to the login.
var errLogIn = errors.New("not logged in")

// admit finds the session and what the path names, and refuses what is not the session's. A name of
// somebody else looks like one that does not exist.
func (v *visit) admit(rt *route) error {
	if err := v.allow(limitPages); err != nil {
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
		switch {
		case rt.Access == public:
		case v.session == nil:
			return errLogIn
		case !v.reaches(tx, rt.Access):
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
	v.tld, _ = tx.TLD(v.domain.TLD) // a name has its TLD
	v.rights = house.RightsOn(tx, v.domain, v.session.Address())
	return map[access]bool{
		anyRole: v.rights.Contact != "", changesServers: v.rights.ChangesServers, changesContacts: v.rights.ChangesContacts, holder: v.rights.IsHolder,
	}[needed]
}
