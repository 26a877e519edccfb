package api

import (
	"net/netip"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
	"cadastre/store"
)

func hostOrderRoutes() []route {
	own := forOrders()
	return []route{
		handle("POST /v1/hosts", "createHost", "Create a host", own, createHost).created(),
		handle("PATCH /v1/hosts/{name}", "updateHost", "Change a host", own, updateHost).about(registry.KindHost).
			explained("A member that is given replaces what the host has. The others stay."),
		handle("DELETE /v1/hosts/{name}", "deleteHost", "Delete a host that no domain uses", own, deleteHost).about(registry.KindHost),
	}
}

type createHostInput struct {
	Name      registry.DomainName `json:"name" example:"ns2.meadow.example"`
	Addresses []netip.Addr        `json:"addresses,omitempty" example:"[\"192.0.2.53\"]" doc:"Only for a host below one of your domains here."`
	ordered
}

func createHost(c *call, in *createHostInput) (*Outcome, error) {
	return c.order(in.ordered, &eppxml.HostCreate{Name: string(in.Name), Addrs: orders.Addresses(texts(in.Addresses))})
}

type updateHostInput struct {
	hostPath
	NewName        registry.DomainName `json:"new_name,omitempty"`
	Addresses      []netip.Addr        `json:"addresses,omitempty"`
	ClientStatuses []string            `json:"client_statuses,omitempty" enum:"clientDeleteProhibited,clientUpdateProhibited"`
	ordered
}

func updateHost(c *call, in *updateHostInput) (*Outcome, error) {
	add := &eppxml.HostAddRem{}
	remove := &eppxml.HostAddRem{}
	err := c.view(func(tx *store.ReadTx) error {
		h, found := tx.Host(in.Name)
		if !found {
			return notFound("host", string(in.Name))
		}
		have := texts(h.Addresses)
		want := texts(in.Addresses)
		if in.Addresses != nil {
			add.Addrs, remove.Addrs = orders.Addresses(orders.Missing(have, want)), orders.Addresses(orders.Missing(want, have))
		}
		add.Statuses, remove.Statuses = changedStatuses(registry.KindHost, h.Statuses, in.ClientStatuses)
		return c.own(tx, registry.KindHost, string(in.Name), &h.Provenance)
	})
	update := &eppxml.HostUpdate{Name: string(in.Name), Add: add, Rem: remove}
	if in.NewName != in.Name {
		update.NewName = string(in.NewName)
	}
	if err != nil || len(add.Addrs)+len(remove.Addrs)+len(add.Statuses)+len(remove.Statuses)+len(update.NewName) == 0 {
		return unchanged(), err
	}
	return c.order(in.ordered, update)
}

func deleteHost(c *call, in *struct {
	hostPath
	orderedByQuery
}) (*Outcome, error) {
	return c.orderForOwn(registry.KindHost, string(in.Name), ordered{in.Reason}, &eppxml.HostDelete{Name: string(in.Name)})
}
