package years_test

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// domainsPerZone is about how many domains a zone has.
const domainsPerZone = 6

// registrars makes the one registrar and the first names.
func (w *world) registrars() {
	tlds := []string{}
	for _, z := range w.zones {
		tlds = append(tlds, string(z.name))
	}
	w.mustDo(&fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{Id: "reg-a", Roid: "R1", Currency: "EUR", Tlds: tlds}}})
	for i := range 3 {
		w.mustRegister(&fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: outside(i), Roid: w.label("H")}}})
	}
	for _, z := range w.zones {
		for range domainsPerZone / 2 {
			z.create()
		}
	}
}

func outside(i int) string {
	return []string{"ns1.outside.net", "ns2.outside.net", "ns3.outside.org"}[i]
}

// asRegistrar has the registrar do something and returns why it is refused.
func (w *world) asRegistrar(c *fsmpb.Command) error {
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: "reg-a"}
	return w.do(c)
}

func (w *world) mustRegister(c *fsmpb.Command) {
	w.t.Helper()
	if err := w.asRegistrar(c); err != nil {
		w.fail("%v: %v", c, err)
	}
}

// domains lists the registered names of the zone.
func (z *zone) domains() (list []*registry.Domain) {
	z.w.view(func(tx *store.ReadTx) {
		tx.EachDomainFrom("", "", func(name registry.DomainName) bool {
			if d, found := tx.Domain(name); found && d.TLD == z.name {
				list = append(list, d)
			}
			return true
		})
	})
	return list
}

// hosts lists all hosts.
func (w *world) hosts() (list []*registry.Host) {
	w.view(func(tx *store.ReadTx) { list = tx.HostsAfter("", 1000) })
	return list
}

// register has the registrar do a few things in the zone.
func (z *zone) register() {
	for range 1 + z.w.random.IntN(3) {
		domains := z.domains()
		if len(domains) == 0 || z.w.random.IntN(2*domainsPerZone) > len(domains) {
			z.create()
		} else {
			z.alter(pick(z.w, domains))
		}
	}
}

// signers returns DS records of a domain, mostly none.
func (z *zone) signers() []*fsmpb.DelegationSigner {
	if z.w.chance(2) {
		return nil
	}
	return []*fsmpb.DelegationSigner{{KeyTag: uint32(z.w.random.IntN(60000)), Algorithm: 13, DigestType: 2, Digest: z.w.vault.bytes(32)}}
}

// servers returns one or two hosts that the registrar can use.
func (w *world) servers() (names []string) {
	hosts := w.hosts()
	for range 1 + w.random.IntN(2) {
		if name := string(pick(w, hosts).Name); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func (z *zone) create() {
	w := z.w
	name := w.label("d") + "." + string(z.name)
	err := w.asRegistrar(&fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{Name: name, Roid: w.label("D"), NameServers: w.servers(), Ds: z.signers()}}})
	w.note("create %s: %v", name, err)
	if err == nil && w.chance(2) {
		host := pick(w, []string{"ns.", "a.dns.", "x.y.z."}) + name
		err := w.asRegistrar(&fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: host, Roid: w.label("H"), Addresses: w.addresses()}}})
		if err == nil && w.chance(2) {
			err = w.asRegistrar(&fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: &fsmpb.DomainUpdate{Name: name, AddNameServers: []string{host}}}})
		}
		w.note("host %s: %v", host, err)
	}
}

func (w *world) addresses() [][]byte {
	list := [][]byte{{192, 0, 2, byte(w.random.IntN(256))}}
	if w.chance(2) {
		list = append(list, append([]byte{0x20, 1, 0xd, 0xb8}, w.vault.bytes(12)...))
	}
	return list
}

// alter changes, holds, deletes or restores a domain.
func (z *zone) alter(d *registry.Domain) {
	w, name := z.w, string(d.Name)
	update := &fsmpb.DomainUpdate{Name: name}
	c := &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: update}}
	switch {
	case d.Phase == registry.PhaseRedemption:
		c = &fsmpb.Command{Body: &fsmpb.Command_DomainRestoreRequest{DomainRestoreRequest: &fsmpb.DomainRestoreRequest{Name: name}}}
	case w.chance(4):
		c = &fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: name}}}
	case d.Statuses.Has(registry.StatusClientHold):
		update.RemoveStatuses = []string{string(registry.StatusClientHold)}
	case w.chance(4):
		update.AddStatuses = []string{string(registry.StatusClientHold)}
	case w.chance(2):
		update.RemoveAllDs, update.AddDs = true, z.signers()
	default:
		for _, server := range d.NameServers {
			update.RemoveNameServers = append(update.RemoveNameServers, string(server))
		}
		for _, server := range w.servers() {
			if at := slices.Index(update.RemoveNameServers, server); at >= 0 {
				update.RemoveNameServers = slices.Delete(update.RemoveNameServers, at, at+1)
			} else {
				update.AddNameServers = append(update.AddNameServers, server)
			}
		}
	}
	err := w.asRegistrar(c)
	w.note("%s: %T %v: %v", name, c.GetBody(), c, err)
}
