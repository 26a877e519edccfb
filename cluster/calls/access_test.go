package calls

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestAccessFollowsTheRowOfACommand(t *testing.T) {
	for body, want := range map[proto.Message]Access{
		&fsmpb.DomainLock{}:       {Staff: registry.SupportRole, Scoped: true},
		&fsmpb.CaseOpen{}:         {Staff: registry.SupportRole, Scoped: true},
		&fsmpb.ContactErase{}:     {Staff: registry.SupportRole},
		&fsmpb.BillingClose{}:     {Staff: registry.FinanceRole},
		&fsmpb.PeriodsResume{}:    {Staff: registry.KeeperRole},
		&fsmpb.MailSet{}:          {Staff: registry.ViewerRole, Scoped: true},
		&fsmpb.DomainCreate{}:     {},
		&fsmpb.Tick{}:             {},
		&clusterpb.CheckRequest{}: {},
	} {
		if got := AccessToSend(body); got.Staff != want.Staff || got.Scoped != want.Scoped || len(got.Registrar) > 0 {
			t.Errorf("%T: got %+v, want %+v", body, got, want)
		}
	}
}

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
