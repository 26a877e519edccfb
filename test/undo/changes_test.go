package undo

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cadastre/epp/eppxml"
)

// actor is somebody with a registrar's password.
type actor struct {
	registrar string
	isBad     bool
}

func thief() actor { return actor{robbed, true} }

func pick[T any](s *story, all ...T) T { return all[s.IntN(len(all))] }

// fresh puts a new number into a format, and remembers the words that the thief has made up.
func (s *story) fresh(a actor, format string) string {
	s.serial++
	word := fmt.Sprintf(format, s.serial)
	s.isStolen[word] = a.isBad
	return word
}

func (s *story) freshAddress(a actor) string {
	s.serial++
	address := fmt.Sprintf("198.41.%d.%d", s.serial/200, s.serial%200+1)
	s.isStolen[address] = a.isBad
	return address
}

func (s *story) freshDS(a actor) *eppxml.SecDNS {
	tag, err := strconv.ParseUint(s.fresh(a, "%d"), 10, 16)
	s.require(err)
	return &eppxml.SecDNS{DS: []eppxml.DSData{{KeyTag: uint16(tag), Alg: 13, DigestType: 2, Digest: fmt.Appendf(nil, "%032d", tag)}}}
}

// choose returns a random object of the registrar, or of any if that is empty.
func (s *story) choose(kind, registrar string) *object {
	return pick(s, slices.DeleteFunc(slices.Clone(s.objects), func(o *object) bool {
		return o.kind != kind || (registrar != "" && o.registrar != registrar) || o.mustReturn || o.values["deletion"] != ""
	})...)
}

// honestServers returns hosts whose names are not the thief's.
func (s *story) honestServers(count int) (names []string) {
	for len(names) < count {
		if h := s.choose(host, ""); !s.isStolen[h.name] && !slices.Contains(names, h.name) {
			names = append(names, h.name)
		}
	}
	return names
}

// try sends a change, and notes it unless it is refused.
func (s *story) try(a actor, o *object, body eppxml.Body, extensions ...[]byte) bool {
	isDone := s.send(a.registrar, body, extensions...).OK()
	if isDone {
		s.note(o, a.isBad, "EPP")
	}
	return isDone
}

// change tries a random change.
func (s *story) change(a actor) {
	type kindOfChange struct {
		kind string
		do   func(actor, *object)
	}
	all := []kindOfChange{
		{domain, s.changeServers}, {domain, s.changeServers}, {domain, s.changeServers}, {domain, s.changeDS}, {domain, s.changeLinks},
		{domain, s.changeStatus}, {host, s.changeAddress}, {host, s.rename}, {contact, s.changeData},
	}
	if a.isBad {
		all = append(all, kindOfChange{domain, s.setCode}, kindOfChange{pick(s, domain, host, contact), s.remove}, kindOfChange{pick(s, host, contact), s.changeStatus})
	} else if s.IntN(3) == 0 {
		all = append(all, kindOfChange{domain, s.remove})
	}
	chosen := pick(s, all...)
	o := s.choose(chosen.kind, a.registrar)
	if a.isBad && o.values["clientUpdateProhibited"] != "" {
		s.toggle(a, o, "clientUpdateProhibited")
	}
	chosen.do(a, o)
}

func (s *story) changeServers(a actor, d *object) {
	var wanted []string
	if !a.isBad {
		wanted = s.honestServers(2)
	} else if name := s.fresh(a, pick(s, "ns%d.thief.test", "thief%d."+d.name)); strings.HasSuffix(name, ".test") {
		wanted = append(wanted, s.createHost(a, name).name)
	} else if s.createHost(a, name, s.freshAddress(a)) != nil {
		wanted = append(wanted, name)
	}
	if s.IntN(4) == 0 {
		wanted = append(wanted, strings.Fields(s.mapHosts(d.values["name_servers"], nameOf))...)
	}
	if s.setServers(a, d, wanted...) && s.IntN(4) == 0 {
		s.changeDS(a, d)
	}
}

func (s *story) setServers(a actor, d *object, wanted ...string) bool {
	without := func(all, others []string) *eppxml.DomainAddRem {
		all = slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(others, name) })
		return &eppxml.DomainAddRem{NS: serverList(all)}
	}
	present := strings.Fields(s.mapHosts(d.values["name_servers"], nameOf))
	return s.try(a, d, &eppxml.DomainUpdate{Name: d.name, Add: without(wanted, present), Rem: without(present, wanted)})
}

func (s *story) changeDS(a actor, d *object) {
	update, all := &eppxml.SecDNSUpdate{}, true
	if s.IntN(3) > 0 {
		update.Add = s.freshDS(a)
	}
	if update.Add == nil || s.IntN(2) == 0 {
		update.Rem = &eppxml.SecDNSRem{All: &all}
	}
	s.try(a, d, &eppxml.DomainUpdate{Name: d.name}, eppxml.AppendSecDNSUpdate(nil, update))
}

func (s *story) changeLinks(a actor, d *object) {
	id := s.choose(contact, a.registrar).id
	if a.isBad && s.IntN(3) > 0 {
		id = s.createContact(a, s.fresh(a, "thief-%d")).id
	}
	admin := func(id string) *eppxml.DomainAddRem {
		return &eppxml.DomainAddRem{Contacts: []eppxml.DomainContact{{Type: "admin", ID: id}}}
	}
	s.try(a, d, pick(s,
		&eppxml.DomainUpdate{Name: d.name, Chg: &eppxml.DomainChg{Registrant: &id}},
		&eppxml.DomainUpdate{Name: d.name, Add: admin(id), Rem: admin(d.values["contacts"])}))
}

func (s *story) changeStatus(a actor, o *object) {
	statuses := []string{"clientUpdateProhibited", "clientDeleteProhibited"}
	if o.kind == domain {
		statuses = append(statuses, "clientHold", "clientTransferProhibited", "clientRenewProhibited")
	}
	s.toggle(a, o, pick(s, statuses...))
}

func (s *story) toggle(a actor, o *object, status string) {
	add, remove := []eppxml.Status{{Value: status}}, []eppxml.Status(nil)
	if o.values[status] != "" {
		add, remove = remove, add
	}
	s.try(a, o, map[string]eppxml.Body{
		domain:  &eppxml.DomainUpdate{Name: o.name, Add: &eppxml.DomainAddRem{Statuses: add}, Rem: &eppxml.DomainAddRem{Statuses: remove}},
		host:    &eppxml.HostUpdate{Name: o.name, Add: &eppxml.HostAddRem{Statuses: add}, Rem: &eppxml.HostAddRem{Statuses: remove}},
		contact: &eppxml.ContactUpdate{ID: o.name, Add: add, Rem: remove},
	}[o.kind])
}

func addressesOf(h *object) *eppxml.HostAddRem {
	return &eppxml.HostAddRem{Addrs: hostAddresses(strings.Fields(h.values["addresses"])...)}
}

func (s *story) changeAddress(a actor, h *object) {
	s.try(a, h, &eppxml.HostUpdate{Name: h.name, Add: &eppxml.HostAddRem{Addrs: hostAddresses(s.freshAddress(a))}, Rem: addressesOf(h)})
}

func (s *story) rename(a actor, h *object) {
	update := &eppxml.HostUpdate{Name: h.name, NewName: s.fresh(a, "ns.renamed%d.test"), Rem: addressesOf(h)}
	if h.values["addresses"] != "" && s.IntN(3) > 0 {
		update.NewName, update.Rem = s.fresh(a, "renamed%d."+s.choose(domain, a.registrar).name), nil
	}
	if !s.send(a.registrar, update).OK() {
		return
	}
	if !a.isBad {
		s.givenUp = append(s.givenUp, h.name)
	}
	for _, d := range s.objects {
		if servers := d.values["name_servers"]; a.isBad && slices.Contains(strings.Fields(servers), h.id) {
			d.serversAtRenames = append(d.serversAtRenames, servers)
		}
	}
	h.name, s.hosts[update.NewName] = update.NewName, h
	s.note(h, a.isBad, "rename")
}

func (s *story) changeData(a actor, c *object) {
	s.try(a, c, &eppxml.ContactUpdate{ID: c.id, Chg: pick(s,
		&eppxml.ContactChg{PostalInfos: []eppxml.PostalInfoChg{{Type: "int", Name: s.fresh(a, "Person%d")}}},
		&eppxml.ContactChg{Voice: &eppxml.Phone{Number: s.fresh(a, "+47.2%07d")}},
		&eppxml.ContactChg{Email: s.fresh(a, "box%d@mail.test")})})
}

// setCode opens a name for a transfer, which an accomplice may request.
func (s *story) setCode(a actor, d *object) {
	code := &eppxml.AuthInfo{Password: stolenCode}
	if !s.send(a.registrar, &eppxml.DomainUpdate{Name: d.name, Chg: &eppxml.DomainChg{AuthInfo: code}}).OK() {
		return
	}
	d.hasCode = true
	if s.note(d, true, "code"); s.IntN(2) == 0 {
		s.try(actor{other, true}, d, &eppxml.DomainTransfer{Op: eppxml.TransferRequest, Name: d.name, AuthInfo: code})
	}
}

func (s *story) remove(a actor, o *object) {
	s.try(a, o, map[string]eppxml.Body{
		domain: &eppxml.DomainDelete{Name: o.name}, host: &eppxml.HostDelete{Name: o.name}, contact: &eppxml.ContactDelete{ID: o.name},
	}[o.kind])
}

func serverStatuses() []string {
	return []string{"serverHold", "serverUpdateProhibited", "serverDeleteProhibited", "serverTransferProhibited", "serverRenewProhibited"}
}

// byHand has staff change one name.
func (s *story) byHand(d *object, verb string, flags ...string) {
	if s.CLI(slices.Concat([]string{"domain", verb, d.name, "--reason", "the holder has asked"}, flags)...).Code == 0 {
		s.note(d, false, fmt.Sprint("staff ", flags))
	}
}

func (s *story) toggleByHand(d *object) {
	status := pick(s, serverStatuses()...)
	s.byHand(d, "status", map[string]string{"": "--add", "set": "--remove"}[d.values[status]], status)
}

func (s *story) changeByHand() {
	switch d := s.choose(domain, robbed); s.IntN(4) {
	case 0:
		s.byHand(d, "set", "--ns", strings.Join(s.honestServers(2), ","), "--keep-ds")
	case 1:
		s.byHand(d, "set", "--ds", eppxml.FormatDS(&s.freshDS(actor{}).DS[0]))
	case 2:
		s.byHand(d, "set", "--registrant", s.choose(contact, robbed).id)
	default:
		s.toggleByHand(d)
	}
}
