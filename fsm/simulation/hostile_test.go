package simulation_test

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// In a hostile world, registrants with mailboxes use the site while a registrar and a clerk try to
// get their names. Both do only what their roles allow.

const (
	house, hostileRegistrar registry.RegistrarID = "reg-a", "reg-b"
	hostileClerk                                 = "cay"
	// hostileWorlds with hostileSteps each take some seconds.
	hostileWorlds, hostileSteps = 8, 500
)

func (g *dice) customersMailbox() string { return pick(g, "jane@mail.example", "karl@mail.example") }

// anyMailbox is often the thief's, and as often one that a contact had before.
func (g *dice) anyMailbox() string { return pick(g, "thief@mail.example", g.customersMailbox()) }

// makeHostile replaces the beginning and the commands of a world.
func (g *dice) makeHostile() {
	g.features, g.calm, g.urn = map[string]bool{"transfers": true}, 40, nil
	g.planned = g.planned[:1]
	add := func(verb string, body proto.Message) {
		g.planned = append(g.planned, command(operator(root), body, verb))
	}
	for i, tld := range tldNames()[:2] {
		p := plainPolicy(tld)
		p.PortalEnabled, p.PortalApplications, p.AutoRenew, p.MinNameServers, p.MailRegistrants = true, true, true, 0, []string{"transfer"}
		if i == 0 {
			p.ContactsAtTransfer = registry.ContactsCopied
		}
		add("tld_put", putPolicy(tld, p))
	}
	for _, id := range registrarIDs() {
		r := g.newRegistrar(id, []string{"one", "two"})
		r.House, r.OpeningDepositMinor = id == house, 10_000_000
		add("registrar_create", r)
	}
	for _, name := range append(staffNames(), root) {
		add("person_set", &fsmpb.PersonSet{Name: name, Roles: numbers(registry.StaffRoles())})
	}
	if g.oneIn(2) {
		add("approval_rules", &fsmpb.ApprovalRules{Groups: numbers([]registry.ApprovalGroup{registry.ApproveNames})})
	}
	for _, row := range slices.Concat(customerGenerators(), hostileRegistrarGenerators(), hostileClerkGenerators()) {
		g.urn = append(g.urn, slices.Repeat([]*generator{&row}, row.weight)...)
	}
}

// usual returns the generator that all worlds have for the verb, with another weight.
func usual(verb string, weight int) generator {
	all := generators()
	row := all[slices.IndexFunc(all, func(g generator) bool { return g.verb == verb })]
	row.weight = weight
	return row
}

// aboutName makes a generator for a command about a name that fits. The name's registrar sends it.
func aboutName(verb string, weight int, from sender, fits func(*registry.Domain) bool, body func(*dice, *registry.Domain) proto.Message) generator {
	return generator{verb, "", weight, from, func(g *dice) proto.Message {
		d := find(g, g.domains.rows, func(d *registry.Domain) bool { return isLiving(d) && d.Registrant != "" && fits(d) })
		if d == nil {
			return nil
		}
		g.by = d.Sponsor
		return body(g, d)
	}}
}

func isAtHouse(d *registry.Domain) bool { return d.Sponsor == house }

func isElsewhere(d *registry.Domain) bool { return d.Sponsor != house }

func (g *dice) someContactOf(d *registry.Domain) string {
	return string(g.contact(registry.ContactID(pick(g, contactKeysOf(d)...))).ID)
}

func (g *dice) newCode(d *registry.Domain) proto.Message {
	return &fsmpb.DomainUpdate{Name: string(d.Name), AuthInfo: &fsmpb.AuthInfo{Salt: []byte("some salt"), Hash: g.sum(26), Expires: true}}
}

func (g *dice) actAs(agent registry.Agent) {
	g.actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(house), Staff: agent.Staff, Contact: string(agent.Contact)}
}

// onSite has one of the name's contacts give the order, whatever its role is.
func onSite(body func(*dice, *registry.Domain) proto.Message) func(*dice, *registry.Domain) proto.Message {
	return func(g *dice, d *registry.Domain) proto.Message {
		g.actAs(registry.Agent{Contact: pick(g, d.Registrant, registry.ContactID(g.someContactOf(d)))})
		return body(g, d)
	}
}

func byClerk(body func(*dice, *registry.Domain) proto.Message) func(*dice, *registry.Domain) proto.Message {
	return func(g *dice, d *registry.Domain) proto.Message {
		g.actAs(registry.Agent{Staff: hostileClerk})
		return body(g, d)
	}
}

func (g *dice) addContact(d *registry.Domain) proto.Message {
	return &fsmpb.DomainUpdate{Name: string(d.Name), AddContacts: []*fsmpb.DomainContact{{Role: pick(g, "admin", "tech"), Id: g.contactOf(d.Sponsor)}}}
}

func (g *dice) replaceRegistrant(d *registry.Domain) proto.Message {
	return &fsmpb.DomainUpdate{Name: string(d.Name), Registrant: new(g.contactOf(d.Sponsor))}
}

func (g *dice) replaceMailbox(d *registry.Domain) proto.Message {
	update := &fsmpb.ContactUpdate{Id: g.someContactOf(d), Email: new(g.anyMailbox())}
	if g.level >= registry.LevelOneCustomer && g.oneIn(2) {
		update.Postal = []*fsmpb.PostalInfoChange{{Type: "int", Name: new(pick(g, "A", "B", "C"))}}
		update.IsCorrection = g.oneIn(3)
	}
	return update
}

func customerGenerators() []generator {
	r := byRegistrar()
	return []generator{
		{"contact_create", "", 8, r, func(g *dice) proto.Message { // all have the same data, so that transfers find equal ones
			c := g.newContact()
			c.Id, c.Roid, c.Email = fmt.Sprint("con-", g.IntN(14)), "X", g.anyMailbox()
			return c
		}},
		{"domain_create", "", 6, r, func(g *dice) proto.Message {
			name := pick(g, "bank", "gold", "host", "kept", "shop") + "." + pick(g, "one", "two")
			return &fsmpb.DomainCreate{Name: name, Roid: "X", Registrant: g.contactOf(g.by), Contacts: []*fsmpb.DomainContact{{Role: "tech", Id: g.contactOf(g.by)}}}
		}},
		aboutName("portal_link", 5, byCluster(), isAtHouse, func(g *dice, d *registry.Domain) proto.Message {
			g.following = []string{"portal_login"}
			return &fsmpb.PortalLink{Contact: string(d.Registrant), Language: "en"}
		}),
		aboutName("portal_request", 10, byCluster(), isAtHouse, (*dice).offer),
		aboutName("domain_update", 5, r, isAtHouse, onSite((*dice).newCode)),
		aboutName("domain_update", 2, r, isAtHouse, onSite((*dice).addContact)),
		aboutName("contact_update", 1, r, isAtHouse, onSite((*dice).replaceMailbox)),
		aboutName("domain_transfer_reject", 3, r, isAskedFor, onSite(func(_ *dice, d *registry.Domain) proto.Message {
			return &fsmpb.DomainTransferReject{Name: string(d.Name)}
		})),
		usual("portal_confirm", 3), usual("approval_decide", 8), usual("mail_step", 3),
	}
}

func (g *dice) offer(d *registry.Domain) proto.Message {
	c, isIn := g.contact(d.Registrant), false
	if g.w.view(func(tx *store.ReadTx) { isIn = len(tx.PortalSessionsOf(tx.AddressKey(c))) > 0 }); !isIn {
		return nil
	}
	id := ""
	for range registry.RequestIDLength {
		id += string(registry.RequestIDLetters[g.IntN(len(registry.RequestIDLetters))])
	}
	return &fsmpb.PortalRequest{
		Id: id, Language: "en", Kind: string(registry.RequestHandover), Name: string(d.Name), Address: g.anyMailbox(), Session: sessionOf(c),
	}
}

func hostileRegistrarGenerators() []generator {
	r := byRegistrar()
	hasCode := func(d *registry.Domain) bool { return len(d.AuthInfo.Hash) > 0 }
	isLeaving := func(d *registry.Domain) bool { return isElsewhere(d) && isAskedFor(d) }
	return []generator{
		aboutName("contact_update", 3, r, isElsewhere, (*dice).replaceMailbox),
		aboutName("contact_update", 4, r, isLeaving, (*dice).replaceMailbox),
		aboutName("domain_update", 2, r, isElsewhere, (*dice).replaceRegistrant),
		aboutName("domain_update", 6, r, isElsewhere, (*dice).newCode),
		aboutName("domain_transfer_request", 6, r, hasCode, func(g *dice, d *registry.Domain) proto.Message {
			if g.by = house; isAtHouse(d) {
				g.by = hostileRegistrar
			}
			return &fsmpb.DomainTransferRequest{Name: string(d.Name), AuthProof: g.proof(d.AuthInfo)}
		}),
		{"contact_update", "", 2, r, func(g *dice) proto.Message {
			return &fsmpb.ContactUpdate{Id: string(g.ownContact(false).ID), AuthInfo: g.secret()}
		}},
		usual("domain_transfer_approve", 5), usual("contact_transfer_request", 4), usual("contact_transfer_approve", 3),
	}
}

func hostileClerkGenerators() []generator {
	r, support := byRegistrar(), byStaff(registry.SupportRole)
	check := &fsmpb.CheckReport{Fields: []string{"email"}, Method: "other"}
	return []generator{
		aboutName("contact_update", 6, r, isAtHouse, byClerk((*dice).replaceMailbox)),
		aboutName("domain_update", 3, r, isAtHouse, byClerk((*dice).replaceRegistrant)),
		aboutName("domain_update", 2, r, isAtHouse, byClerk((*dice).addContact)),
		aboutName("domain_update", 3, r, isAtHouse, byClerk((*dice).newCode)),
		aboutName("contact_update", 2, r, isAtHouse, byClerk(func(g *dice, d *registry.Domain) proto.Message {
			return &fsmpb.ContactUpdate{Id: g.someContactOf(d), Checks: []*fsmpb.CheckReport{check}}
		})),
		aboutName("contact_verify", 4, support, isAtHouse, func(g *dice, d *registry.Domain) proto.Message {
			return &fsmpb.ContactVerify{Id: g.someContactOf(d), Check: check}
		}),
		aboutName("domain_server_set", 2, support, isAtHouse, func(g *dice, d *registry.Domain) proto.Message {
			return &fsmpb.DomainServerSet{Name: string(d.Name), Registrant: new(g.contactOf(house))}
		}),
		aboutName("domain_server_transfer", 1, support, isElsewhere, func(_ *dice, d *registry.Domain) proto.Message {
			return &fsmpb.DomainServerTransfer{Name: string(d.Name), To: string(house)}
		}),
		{"person_remove", "", 1, byStaff(registry.KeeperRole), func(g *dice) proto.Message { // and the clerk comes back
			g.planned = append(g.planned, command(operator(root), &fsmpb.PersonSet{Name: hostileClerk, Roles: numbers(registry.StaffRoles())}, "person_set"))
			return &fsmpb.PersonRemove{Name: hostileClerk}
		}},
	}
}

// TestHostileParties plays hostile worlds. With -seed, it plays others.
func TestHostileParties(t *testing.T) {
	r := newRun(flagOf[uint64]("seed"), registry.MaxFeatureLevel)
	r.prepare = (*dice).makeHostile
	for number := uint64(0); number < sized[uint64](hostileWorlds, 1) && !t.Failed(); number++ {
		played, breaches := r.world(number, hostileSteps, nil)
		if len(breaches) > 0 {
			t.Errorf("world %d: %v\n%s", number, breaches, played.shrink(breaches[0]).tell(breaches[0]))
		}
	}
	verbs := []string{
		"portal_confirm", "domain_transfer_approve", "domain_transfer_reject", "contact_transfer_approve", "contact_verify", "approval_decide",
	}
	for _, verb := range sized(verbs, verbs[:2]) {
		if o := r.ended[verb]; !t.Failed() && (o == nil || o.done == 0) {
			t.Errorf("%s never succeeded", verb)
		}
	}
}

// TestHostilePartiesWinAtLevel6 shows that these worlds and the invariant find what the earlier rules allowed.
func TestHostilePartiesWinAtLevel6(t *testing.T) {
	r := newRun(1, 6)
	r.prepare, r.goesOn = (*dice).makeHostile, true
	missing := []string{
		`^control by domain_transfer_approve: .* has gained control`, `^control by .* offer of .* has outlived its holder`,
		`^control by .* code of .* has outlived its holder`, `^control by .* code of .* has outlived its maker`,
		`^warnings by contact_update: .* no longer goes to`,
	}
	missing = sized(missing, missing[:1])
	for number := uint64(0); number < hostileWorlds && len(missing) > 0; number++ {
		r.isEnough = showsSome(missing, len(missing))
		_, breaches := r.world(number, hostileSteps, nil)
		missing = slices.DeleteFunc(missing, func(pattern string) bool { return shows(breaches, pattern) })
	}
	if len(missing) > 0 {
		t.Errorf("not found: %q", missing)
	}
}
