package model_test

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// command makes a command: often one that fits the state, often any.
func (p *pair) command() *fsmpb.Command {
	c := &fsmpb.Command{}
	if p.random.IntN(2) != 0 || !p.sensible(c) {
		p.anyCommand(c)
	}
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: p.actor}
	if isOfOperators(c) {
		c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}
		c.Reason = "a test"
	}
	return c
}

func (p *pair) anyCommand(c *fsmpb.Command) {
	for _, id := range []string{"reg-a", "reg-b"} {
		if p.model.Registrars[id].Suspended && p.random.IntN(4) == 0 {
			p.registrarCommand(c)
			return
		}
	}
	if p.of.launch && p.random.IntN(5) == 0 {
		p.launchCommand(c)
		return
	}
	if p.guesses > 0 { // as a program does that tries a list
		p.guesses--
		p.guess(c)
		return
	}
	if p.of.amends && p.random.IntN(25) == 0 {
		p.listCommand(c)
		return
	}
	switch p.random.IntN(37) {
	case 35:
		p.keyrelayCommand(c)
	case 36:
		p.guesses = p.random.IntN(20) * p.random.IntN(2) * p.random.IntN(2)
		p.guess(c)
	case 32, 33, 34:
		p.orgCommand(c)
	case 30, 31:
		p.tokenCommand(c)
	case 16, 17, 18, 19, 20, 21:
		p.transferCommand(c)
	case 22, 23, 24:
		p.restoreCommand(c)
	case 25, 26:
		p.operatorCommand(c)
	case 27, 28, 29:
		p.pollCommand(c)
	case 0, 1:
		c.Body = &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{Id: p.contact(), Roid: p.roid(), Email: "a@example.net", AuthInfo: p.authInfo(),
			Postal: []*fsmpb.PostalInfo{{Type: "int", Name: "A", City: "B", CountryCode: "CH"}}}}
	case 2:
		c.Body = &fsmpb.Command_ContactUpdate{ContactUpdate: &fsmpb.ContactUpdate{Id: p.contact(), AddStatuses: p.statuses(), RemoveStatuses: p.statuses(), AuthInfo: p.newSecret()}}
	case 3:
		c.Body = &fsmpb.Command_ContactDelete{ContactDelete: &fsmpb.ContactDelete{Id: p.contact()}}
	case 4, 5:
		c.Body = &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: p.pick(hostNames()...), Roid: p.roid(), Addresses: p.addresses(2), Ttls: p.ttls("A", "AAAA")}}
	case 6:
		update := &fsmpb.HostUpdate{Name: p.host(), AddAddresses: p.addresses(1), RemoveAddresses: p.addresses(1), AddStatuses: p.statuses(), RemoveStatuses: p.statuses()}
		if p.random.IntN(2) == 0 {
			update.NewName = p.host()
		}
		c.Body = &fsmpb.Command_HostUpdate{HostUpdate: update}
	case 7:
		c.Body = &fsmpb.Command_HostDelete{HostDelete: &fsmpb.HostDelete{Name: p.host()}}
	case 8, 9, 10:
		p.anyDomainCreate(c)
	case 11, 12:
		p.anyDomainUpdate(c)
	case 13:
		c.Body = &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: p.domain()}}
	default:
		p.anyDomainRenew(c)
	}
}

// isOfOperators says whether operators send the command.
func isOfOperators(c *fsmpb.Command) bool {
	return strings.HasSuffix(core.Verb(c), "_server_update") || slices.Contains([]string{"registrar_update", "host_return", "allocation_token_create", "allocation_token_revoke", "launch_application_decide", "premium_load", "premium_remove", "reserved_load", "reserved_remove"}, core.Verb(c))
}
