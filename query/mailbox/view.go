// Package mailbox reads what the site for registrants tells whoever has logged in with an e-mail address: the
// customers at that mailbox, their applications, and what could cost them a name.
//
// Start with view.go.
package mailbox

import (
	"cmp"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// View is the state as one address may see it. Its methods take only names and contacts to which the site has
// admitted that address.
type View struct {
	tx      *store.ReadTx
	address registry.AddressKey
}

// Of returns the view of an address that has logged in.
func Of(tx *store.ReadTx, address registry.AddressKey) View { return View{tx, address} }

// Address returns the address as it is stored.
func (m View) Address() string {
	address, _ := m.tx.AddressBehind(registry.AddressRecipient(m.address))
	return address
}

// Payments returns the view of the address's payment requests and invoices.
func (m View) Payments() invoice.SiteCustomer { return invoice.CustomerAt(m.tx, m.address) }

// Rights returns what the address may do with the name.
func (m View) Rights(d *registry.Domain) house.PortalRights {
	return house.RightsOn(m.tx, d, m.address)
}

// States returns the states of the name.
func (m View) States(d *registry.Domain) []namestate.State { return namestate.Of(m.tx, d) }

// Policy returns the policy of the TLD of a name, or an empty one if the registry does not have that TLD.
func (m View) Policy(name registry.DomainName) *registry.TLDPolicy {
	if tld, found := m.tx.TLDOf(name); found {
		return &tld.Policy
	}
	return &registry.TLDPolicy{}
}

// Variants returns the names that go along with the name to another holder or registrar.
func (m View) Variants(d *registry.Domain) []*registry.Domain {
	return policy.VariantsOfSameHolder(m.tx, d)
}

// Transfer returns the pending transfer that would take the name away, and the name of the registrar that has
// asked for it. The transfer is nil if there is none.
func (m View) Transfer(d *registry.Domain) (t *registry.Transfer, requester string) {
	asked, isPending := core.PendingTransferOf(m.tx, d)
	if !isPending {
		return nil, ""
	}
	if r, found := m.tx.Registrar(asked.Transfer.Requester); found {
		requester = r.Name
	}
	return asked.Transfer, cmp.Or(requester, string(asked.Transfer.Requester))
}

// RequestToPay returns the request by which the address keeps a name, with its bill, or nil if there is none.
// The name's order comes before a request that the registry has made, unless that request is paid.
func (m View) RequestToPay(d *registry.Domain) (*registry.PaymentRequest, *invoice.Bill) {
	open := house.OpenRequestOf(m.tx, d)
	if open == nil || house.RenewalBar(d) != "" {
		return nil, nil
	}
	own := m.Payments()
	p, isOwn := own.Request(open.Reference)
	if !isOwn {
		return nil, nil
	}
	b := own.Bill(p)
	for _, order := range house.RequestsOfName(m.tx, d) {
		if !order.EndsAt.IsZero() && b.Due.IsPositive() {
			return order, own.Bill(order)
		}
	}
	return p, b
}

// Offer returns the open offer of the name to a new holder. It returns nil unless the address holds the name.
func (m View) Offer(d *registry.Domain) *registry.PortalRequest {
	offer := m.tx.HandoverOf(d.Name)
	if offer == nil || !house.IsHandoverValid(m.tx, offer) || !m.Rights(d).IsHolder {
		return nil
	}
	return offer
}

// Verification reports whether the name waits for a check of a registrant with this address, and whether
// confirming the address would help.
func (m View) Verification(d *registry.Domain) (isAwaited, canConfirm bool) {
	if d.Verification == nil {
		return false, false
	}
	c, found := m.tx.Contact(d.Registrant)
	isAwaited = found && m.tx.AddressKey(c) == m.address
	return isAwaited, isAwaited && core.MayConfirmByLink(m.tx, c)
}

// ListHosts returns the host objects that a name uses, with their addresses.
func (m View) ListHosts(d *registry.Domain) (hosts []registry.HostAttribute) {
	for _, name := range d.NameServers {
		if host, found := m.tx.Host(name); found {
			hosts = append(hosts, registry.HostAttribute{Name: name, Addresses: host.Addresses})
		}
	}
	return hosts
}

// OrphanServer returns a name server of the name that lies in a deleted name or has outlived its name, or "".
func (m View) OrphanServer(d *registry.Domain) registry.DomainName {
	servers := slices.Clone(d.NameServers)
	for _, h := range d.HostAttributes {
		servers = append(servers, h.Name)
	}
	for _, server := range servers {
		tld, isInside := m.tx.TLDOf(server)
		if !isInside || d.Phase != registry.PhaseNone {
			continue
		}
		above := server.AncestorWithLabels(tld.Name.Labels() + 1)
		if parent, found := m.tx.Domain(above); above == tld.Policy.SacrificialDomain || (found && parent.Phase != registry.PhaseNone) {
			return server
		}
	}
	return ""
}

// Applications returns the address's confirmed applications that wait for a payment or for staff.
func (m View) Applications() []*registry.PortalRequest { return house.ApplicationsOf(m.tx, m.address) }

// CanWithdraw reports whether one of the Applications can be withdrawn now.
func (m View) CanWithdraw(application *registry.PortalRequest) bool {
	return house.CanWithdraw(m.tx, application)
}
