package console

import (
	"cmp"
	"context"
	"crypto/x509"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Desk is the node's EPP server, through which the people of registrars act: with its checks, its
// rates and its count of wrong transfer codes.
type Desk interface {
	// Exchange answers an EPP frame in the name of a registrar's person.
	Exchange(ctx context.Context, from *DeskSender, frame []byte) []byte
	// Message returns the sentence and the frame of a message in a queue.
	Message(tx *store.ReadTx, m *registry.PollMessage) (text string, frame []byte, err error)
	// Activity asks all nodes what they remember of a registrar.
	Activity(ctx context.Context, id registry.RegistrarID) ([]*clusterpb.RegistrarActivityResponse, error)
	// Certificate reads a PEM file with which the registrar is to log in. Its error is for people.
	Certificate(id registry.RegistrarID, content []byte) (*x509.Certificate, error)
}

// DeskSender is the sender of a command, with the reason. Request, if set, makes it happen once,
// and Seen only to that version of an object.
type DeskSender struct {
	Registrar registry.RegistrarID
	Name      string
	Reason    string
	Request   *fsmpb.RequestID
	Seen      *fsmpb.Seen
}

// forTechnicians and forAccountants admit those people of a registrar, and staff with the role, if
// one is given. An account reaches over all TLDs.
func forTechnicians(staff registry.PersonRole) access {
	return access{Staff: staff, Registrar: []registry.PersonRole{registry.TechnicalRole}}
}

func forAccountants(staff registry.PersonRole) access {
	return access{Staff: staff, Registrar: []registry.PersonRole{registry.BillingRole}}
}

func registrarRoutes() []route {
	const one = "/registrars/{registrar}"
	all := access{Staff: registry.ViewerRole, Registrar: registry.RegistrarRoles()}
	names, money := forTechnicians(registry.ViewerRole), forAccountants(registry.ViewerRole)
	return slices.Concat(orderRoutes(), testRegistryRoutes(), []route{
		{Path: "/registrars", Who: all, List: registrarList},
		{Path: "/new/registrar", Who: access{Staff: registry.PolicyRole}, Change: registrarCreation},
		{Path: one, Who: all, Page: accountPage},
		{Path: one + "/change", Who: access{Staff: registry.PolicyRole}, Change: ofRegistrar(registrarChange)},
		{Path: one + "/password", Who: access{Staff: registry.PolicyRole}, Change: ofRegistrar(registrarPassword)},
		{Path: one + "/deposit", Who: access{Staff: registry.FinanceRole}, Change: ofRegistrar(accountDeposit)},
		{Path: one + "/credit", Who: access{Staff: registry.FinanceRole}, Change: ofRegistrar(accountCredit)},
		{Path: one + "/warning", Who: forAccountants(registry.FinanceRole), Change: ofRegistrar(accountWarning)},
		{Path: one + "/pay-in", Who: money, Page: accountPayIn},
		{Path: one + "/ledger", Who: money, List: ofRegistrar(accountLedger)},
		{Path: one + "/statements", Who: money, List: ofRegistrar(accountMonths)},
		{Path: one + "/statements/{month}", Who: money, Page: accountStatement},
		{Path: one + "/prices", Who: all, List: ofRegistrar(accountPrices)},
		{Path: one + "/renewals", Who: all, List: ofRegistrar(accountRenewals)},
		{Path: one + "/transfers", Who: names, List: ofRegistrar(registrarTransfers)},
		{Path: one + "/messages", Who: names, List: ofRegistrar(registrarMessages)},
		{Path: one + "/messages/{number}", Who: forTechnicians(0), Page: registrarMessage, Post: acknowledgeMessage},
		{Path: one + "/commands", Who: names, List: ofRegistrar(registrarRefusals)},
		{Path: one + "/access", Who: names, Page: registrarAccess},
		{Path: one + "/access/certificate", Who: forTechnicians(registry.PolicyRole), Change: ofRegistrar(pinCertificate)},
		{Path: one + "/access/unpin", Who: forTechnicians(registry.PolicyRole), Change: ofRegistrar(unpinCertificate)},
		{Path: one + "/access/networks", Who: forTechnicians(registry.PolicyRole), Change: ofRegistrar(registrarNetworks)},
	})
}

// pathRegistrar returns the registrar that the address names, or else the viewer's own.
func (v *visit) pathRegistrar() (r *registry.Registrar, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		var found bool
		if r, found = tx.Registrar(cmp.Or(registry.RegistrarID(v.path("registrar")), v.Registrar)); !found {
			return notFound("There is no such registrar")
		}
		return nil
	})
	return r, err
}

func ofRegistrar[T any](describe func(*visit, *registry.Registrar) (*T, error)) func(*visit) (*T, error) {
	return func(v *visit) (*T, error) {
		r, err := v.pathRegistrar()
		if err != nil {
			return nil, err
		}
		return describe(v, r)
	}
}

func accountPath(r *registry.Registrar, below ...string) string {
	return pathTo("registrars", string(r.ID)) + pathTo(below...)
}

// accountHead begins a page below that of a registrar.
func accountHead(r *registry.Registrar, title, how string, actions ...link) head {
	return head{Title: title, How: how, Actions: actions, Crumbs: []link{{Text: cmp.Or(r.Name, string(r.ID)), URL: accountPath(r)}}}
}
