package epp

import (
	"context"

	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// hostUpdate is <update> of a host (RFC 5732 section 3.2.5).
func (c *call) hostUpdate(ctx context.Context, q *eppxml.HostUpdate) (*commandResult, error) {
	name, err := canonicalName("name", q.Name)
	if err != nil {
		return nil, err
	}
	command := &fsmpb.HostUpdate{Name: name}
	if q.Add != nil {
		command.AddStatuses = statusValues(q.Add.Statuses)
		if command.AddAddresses, err = addressOctets(q.Add.Addrs); err != nil {
			return nil, err
		}
	}
	if q.Rem != nil {
		if command.RemoveStatuses, err = removedStatuses(q.Rem.Statuses); err != nil {
			return nil, err
		}
		if command.RemoveAddresses, err = addressOctets(q.Rem.Addrs); err != nil {
			return nil, err
		}
	}
	if q.NewName != "" {
		if command.NewName, err = c.hostObjectName(ctx, q.NewName); err != nil {
			return nil, err
		}
	}
	if command.Ttls, err = ttlCommands(c.extensions.ttls); err != nil {
		return nil, err
	}
	command.AddOrgs, command.RemoveOrgs, command.ChangeOrgs = c.changedOrgs()
	if changesNoHost(command) {
		return nil, errEmptyUpdate()
	}
	if err := c.leaveAddresses(ctx, command); err != nil {
		return nil, err
	}
	return c.transform(ctx, &fsmpb.Command{Body: &fsmpb.Command_HostUpdate{HostUpdate: command}})
}

// leaveAddresses takes the addresses away from a host that gets a name outside the TLDs, where it has none (RFC 5732
// section 1.1), so that the client need not list them.
func (c *call) leaveAddresses(ctx context.Context, command *fsmpb.HostUpdate) error {
	if command.GetNewName() == "" || len(command.GetAddAddresses())+len(command.GetRemoveAddresses()) > 0 {
		return nil
	}
	return c.view(ctx, func(tx *store.ReadTx) error {
		host, found := tx.Host(registry.DomainName(command.GetName()))
		if _, inside := tx.TLDOf(registry.DomainName(command.GetNewName())); inside || !found || host.Sponsor != c.registrar {
			return nil
		}
		command.RemoveAddresses = core.AddressesToProto(host.Addresses)
		return nil
	})
}

func changesNoHost(u *fsmpb.HostUpdate) bool {
	lists := len(u.GetAddAddresses()) + len(u.GetRemoveAddresses()) + len(u.GetAddStatuses()) + len(u.GetRemoveStatuses()) +
		len(u.GetAddOrgs()) + len(u.GetRemoveOrgs()) + len(u.GetChangeOrgs())
	return lists == 0 && u.GetNewName() == "" && len(u.GetTtls()) == 0
}
