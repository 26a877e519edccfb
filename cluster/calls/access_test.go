package calls

import (
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

func TestVerdicts(t *testing.T) {
	with := func(registrar registry.RegistrarID, role registry.PersonRole) *registry.Person {
		return &registry.Person{Name: "pat", Registrar: registrar, Roles: []registry.PersonRole{role}}
	}
	lists, events := AccessTo(clusterpb.Admin_ListObjects_FullMethodName), AccessTo(clusterpb.Admin_Events_FullMethodName)
	for name, c := range map[string]struct {
		access Access
		person *registry.Person
		want   Verdict
	}{
		"a technician lists names":        {lists, technician(), Admitted},
		"an accountant does not":          {lists, with("registrar-a", registry.BillingRole), LacksRegistrarRole},
		"a manager has all roles":         {Access{Registrar: []registry.PersonRole{registry.BillingRole}}, with("registrar-a", registry.ManagerRole), Admitted},
		"narrowed to staff":               {lists.ForStaff(), with("registrar-a", registry.ManagerRole), OnlyForStaff},
		"staff of one TLD list names":     {lists, staffOfOneTLD(), Admitted},
		"narrowed to all TLDs":            {lists.ForAllTLDs(), staffOfOneTLD(), NeedsAllTLDs},
		"the role zone lists no names":    {lists, with("", registry.ZoneRole), NotForZoneRole},
		"the role auction lists no names": {lists, with("", registry.AuctionRole), NotForAuctionRole},
		"the role zone reads events":      {events, with("", registry.ZoneRole), Admitted},
		"a keeper is not support":         {Access{Staff: registry.SupportRole}, with("", registry.KeeperRole), LacksStaffRole},
		"no role is given for staff":      {Access{Registrar: Technicians()}, with("", registry.KeeperRole), OnlyForRegistrars},
	} {
		if got := c.access.Judge(c.person); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
	}
}
