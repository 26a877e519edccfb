package console

import (
	"cmp"
	"context"
	"slices"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// EPPService is the node's EPP server. A registrar's people act through it, so that its checks, its
// rate limits and its count of wrong transfer codes apply to them too.
type EPPService interface {
	// Exchange answers an EPP frame in the name of a registrar's person.
	Exchange(ctx context.Context, from *EPPSender, frame []byte) []byte
	// Try says what would become of the frames, and of the commands after them, and carries out none.
	// The error says that the trial could not run.
	Try(ctx context.Context, from *EPPSender, frames [][]byte, after ...*fsmpb.Command) ([]orders.Verdict, error)
	// Message returns the sentence and the frame of a message in a queue.
	Message(tx *store.ReadTx, m *registry.PollMessage) (text string, frame []byte, err error)
	// Activity asks all nodes for their records of a registrar's recent activity.
	Activity(ctx context.Context, id registry.RegistrarID) ([]*clusterpb.RegistrarActivityResponse, error)
	// Certificate parses a PEM file with a certificate with which the registrar is to log in. isOwn
	// is true if the registry did not issue the certificate. The error is worded to be shown to a
	// person.
	Certificate(id registry.RegistrarID, content []byte) (pinned *registry.PinnedCertificate, isOwn bool, err error)
}

// EPPSender says who sends a command, and why. If Request is set, the command is executed only once
// however often it is sent. If Seen is set, the command applies only to that version of the object.
type EPPSender struct {
	Registrar registry.RegistrarID
	// Name is the name of the registrar's person. Staff is set instead when a staff user acts for
	// the house registrar.
	Name, Staff string
	Reason      string
	Request     *fsmpb.RequestID
	Seen        *fsmpb.Seen
	// IsCorrection is as in fsmpb.ContactUpdate.
	IsCorrection bool
}

// forTechnicians admits a registrar's technicians, and staff with the given role unless that is
// zero. forAccountants does the same for a registrar's accountants. Neither admits staff who are
// limited to some TLDs, because a registrar's account spans all TLDs.
func forTechnicians(staff registry.PersonRole) access {
	return access{Staff: staff, Registrar: calls.Technicians()}
}

// forOrders admits a registrar's technicians, and staff who act for the house registrar.
func forOrders() access {
	return access{Staff: registry.SupportRole, Scoped: true, House: true, Registrar: calls.Technicians()}
}

// ordersFor reports whether the viewer may give orders for the registrar.
func (req *request) ordersFor(id registry.RegistrarID) bool {
	return id == req.orderer() && req.may("/do")
}

// orderLinks returns the links if the viewer may give orders for the registrar.
func (req *request) orderLinks(r *registry.Registrar, links ...link) []link {
	if !req.ordersFor(r.ID) {
		return nil
	}
	return links
}

func forAccountants(staff registry.PersonRole) access {
	return access{Staff: staff, Registrar: calls.Accountants()}
}

func registrarRoutes() []route {
	const one = "/registrars/{registrar}"
	all := access{Staff: registry.ViewerRole, Registrar: registry.RegistrarRoles()}
	names := forTechnicians(registry.ViewerRole)
	money := forAccountants(registry.ViewerRole)
	queue := forOrders()
	queue.Scoped = false // the message queue spans all TLDs
	return slices.Concat(orderRoutes(), testRegistryRoutes(), onboardingRoutes(), []route{
		{Path: "/registrars", Access: all, List: registrarList},
		{Path: "/new/registrar", Access: calls.AccessToSend(&fsmpb.RegistrarCreate{}), Change: registrarCreation},
		{Path: one, Access: all, Page: accountPage},
		{Path: one + "/change", Access: access{Staff: registry.PolicyRole}, Change: ofRegistrar(registrarChange)},
		{Path: one + "/password", Access: access{Staff: registry.PolicyRole}, Change: ofRegistrar(registrarPassword)},
		{Path: one + "/deposit", Access: access{Staff: registry.FinanceRole}, Change: ofAccount(accountDeposit)},
		{Path: one + "/credit", Access: access{Staff: registry.FinanceRole}, Change: ofAccount(accountCredit)},
		{Path: one + "/warning", Access: forAccountants(registry.FinanceRole), Change: ofAccount(accountWarning)},
		{Path: one + "/pay-in", Access: money, Page: accountPayIn},
		{Path: one + "/ledger", Access: money, List: ofAccount(accountLedger)},
		{Path: one + "/statements", Access: money, List: ofAccount(accountMonths)},
		{Path: one + "/statements/{month}", Access: calls.AccessTo(clusterpb.Admin_ReportShow_FullMethodName).ForAllTLDs(), Page: accountStatement},
		{Path: one + "/prices", Access: all, List: ofRegistrar(accountPrices)},
		{Path: one + "/promotions", Access: all, List: ofRegistrar(accountPromotions)},
		{Path: one + "/renewals", Access: all, List: ofAccount(accountRenewals)},
		{Path: one + "/transfers", Access: names, List: ofRegistrar(registrarTransfers)},
		{Path: one + "/messages", Access: names, List: ofRegistrar(registrarMessages)},
		{Path: one + "/messages/{number}", Access: queue, Page: registrarMessage, Post: acknowledgeMessage},
		{Path: one + "/commands", Access: names, List: ofRegistrar(registrarRefusals)},
		{Path: one + "/access", Access: names, Page: registrarAccess},
		{Path: one + "/access/ca.crt", Access: names, Page: downloadCA},
		{Path: one + "/access/certificate", Access: forTechnicians(registry.PolicyRole), Change: ofRegistrar(pinCertificate)},
		{Path: one + "/access/unpin", Access: forTechnicians(registry.PolicyRole), Change: ofRegistrar(unpinCertificate)},
		{Path: one + "/access/automation", Access: forTechnicians(registry.PolicyRole), Change: ofRegistrar(registrarAutomation)},
		{Path: one + "/access/networks", Access: forTechnicians(registry.PolicyRole), Change: ofRegistrar(registrarNetworks)},
	})
}

// pathRegistrar returns the registrar in the URL path or, if the path has none, the registrar for
// which the viewer gives orders.
func (req *request) pathRegistrar() (r *registry.Registrar, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		var found bool
		if r, found = tx.Registrar(cmp.Or(registry.RegistrarID(req.path("registrar")), req.orderer())); !found {
			return notFound("There is no such registrar")
		}
		return nil
	})
	return r, err
}

// ofRegistrar turns describe into a route's handler, which looks up the registrar in the URL path
// and passes it on.
func ofRegistrar[T any](describe func(*request, *registry.Registrar) (*T, error)) func(*request) (*T, error) {
	return func(req *request) (*T, error) {
		r, err := req.pathRegistrar()
		if err != nil {
			return nil, err
		}
		return describe(req, r)
	}
}

func accountPath(r *registry.Registrar, below ...string) string {
	return pathTo("registrars", string(r.ID)) + pathTo(below...)
}

// accountHead returns the heading for a subpage of a registrar's page.
func accountHead(r *registry.Registrar, title, subtitle string, actions ...link) head {
	return head{Title: title, Subtitle: subtitle, Actions: actions, Crumbs: []link{{Text: cmp.Or(r.Name, string(r.ID)), URL: accountPath(r)}}}
}
