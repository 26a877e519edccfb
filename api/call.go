package api

import (
	"cmp"
	"context"
	"net/http"
	"reflect"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/recheck"
	"cadastre/internal/webserver"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// call is one request being answered.
type call struct {
	server *Server
	route  *route
	w      *webserver.Writer
	r      *http.Request
	ctx    context.Context

	// person is the caller, with their current roles. token (below) is nil if the caller was
	// identified by a certificate.
	person *registry.Person
	// ordersFor is the registrar on whose behalf the caller gives orders (EPP commands): the
	// caller's own registrar or, for staff, the house registrar.
	ordersFor registry.RegistrarID
	token     *registry.APIToken

	// requestID is the id of a write's first command. seen is the version of the object on which
	// the write is based.
	requestID *fsmpb.RequestID
	seen      *fsmpb.Seen
	// isUrgent makes the change take effect at once, with a second person confirming it afterwards.
	// It must be set before the first call of c.admin.
	isUrgent bool
	client   clusterpb.AdminClient
	// version is the version of the object that a read shows. It goes into the ETag.
	version *fsmpb.Seen
}

func (c *call) serve() (err error) {
	defer c.server.cfg.Panics.Catch(&err, "route", c.r.Pattern)
	ctx := c.r.Context()
	if c.route.isWrite() {
		ctx = context.WithoutCancel(ctx) // a change that has begun goes on when the caller hangs up
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c.ctx = ctx
	if err := c.authenticate(); err != nil {
		return err
	}
	leave, err := c.server.limits.enter(c.person)
	if err != nil {
		return err
	}
	defer leave()
	if !webserver.KeepPlace(c.r, !c.isStaff()) {
		return errOverloaded()
	}
	if err := c.authorize(); err != nil {
		return err
	}
	c.noteTokenUse()
	body, err := c.readBody()
	if err != nil {
		return err
	}
	input := reflect.New(c.route.input)
	if err := bindRequest(c.r, body, input.Elem()); err != nil {
		return err
	}
	if !c.route.isWrite() {
		return c.read(input.Interface())
	}
	if err := c.reauthenticate(); err != nil { // the body may have taken a while
		return err
	}
	output, err := c.write(input.Interface(), body)
	if err != nil {
		return err
	}
	return c.answer(output)
}

// read answers a request that changes nothing. It fails if the caller loses a right before the
// answer is written, or during a download.
func (c *call) read(input any) error {
	admitted := *c
	return recheck.Run(c.ctx, admitted.reauthenticate, func(ctx context.Context) error {
		c.ctx = ctx
		output, err := c.route.run(c, input)
		if err := cmp.Or(admitted.reauthenticate(), err); err != nil {
			return err
		}
		return c.answer(output)
	})
}

// reauthenticate refuses a request whose token, certificate or roles have ended since it began.
func (c *call) reauthenticate() (err error) {
	defer c.server.cfg.Panics.Catch(&err, "route", c.route.id)
	now := &call{server: c.server, r: c.r, ctx: c.ctx}
	if err := now.identify(); err != nil {
		return err
	}
	if !now.person.KeepsRightsOf(c.person) {
		return forbidden("your roles have changed while the request was under way; send it again")
	}
	return nil
}

func (c *call) isStaff() bool { return c.person.Registrar == "" }

// view calls read with the node's state. read must call neither view nor the admin service.
func (c *call) view(read func(tx *store.ReadTx) error) error { return c.server.cfg.State.View(read) }

// visibleIn returns the state as the caller may see it.
func (c *call) visibleIn(tx *store.ReadTx) *visible.View {
	return visible.NewViewer(c.ctx, c.person, c.server.cfg.Cluster, c.server.cfg.NodeID).In(tx)
}

// readVisible is view for a route that reads only through package visible.
func (c *call) readVisible(read func(*visible.View) error) error {
	return c.view(func(tx *store.ReadTx) error { return read(c.visibleIn(tx)) })
}

func (c *call) adminCaller() AdminCaller {
	return AdminCaller{
		Registrar: c.person.Registrar, Name: c.person.Name, ReadsLocally: !c.route.isWrite(),
		IsUrgent: c.isUrgent, FirstRequest: c.requestID, Seen: c.seen, ClTRID: c.clTRID(),
	}
}

// admin returns the service that the command line calls, with the caller's rights.
func (c *call) admin() clusterpb.AdminClient {
	if c.client == nil {
		c.client = c.server.cfg.Cluster.Admin(c.adminCaller())
	}
	return c.client
}

// admit refuses a caller who may not make the given admin call. A route that reads the state
// directly, in order to read only one page, calls admit first.
func (c *call) admit(method string, request any) error {
	return c.server.cfg.Cluster.Admit(c.ctx, c.adminCaller(), method, request)
}

// clTRID returns the client transaction id for the caller's commands. It shows in the history that
// a change came through the API, and with which token.
func (c *call) clTRID() string {
	if c.token == nil {
		return "api"
	}
	return registry.APITokenTransaction + c.token.ID()
}

// execute has the admin service carry out a command in the caller's name.
func (c *call) execute(reason string, command *fsmpb.Command) (*Outcome, error) {
	command.Reason, command.Cltrid = reason, c.clTRID()
	response, err := c.admin().Execute(c.ctx, &clusterpb.ExecuteRequest{Command: command})
	if err != nil {
		return nil, err
	}
	return c.outcomeOf(response.GetResult())
}
