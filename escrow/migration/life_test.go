package migration_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	lifeBegins = "2026-01-01"
	digest     = `"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAE="`
	secret     = `{"salt": "AAAAAAAAAAAAAAAA", "hash": ` + digest + `}`
)

func registrars() []string { return []string{"registrar-a", "registrar-b", "registrar-c"} }

// life has random things happen to a registry, by the commands of registrars and operators.
type life struct {
	*world
	random *rand.Rand
	names  int
}

// live gives the registry so many domains, in every state, and ends at a midnight.
func live(w *world, domains int) *life {
	l := &life{world: w, random: rand.New(rand.NewPCG(22, 2))}
	w.enable(registrars()...)
	for i := range 4 {
		w.do("registrar-a", "host_create", `"name": "ns%d.provider.test", "roid": "x"`, i)
	}
	l.day(domains/2, 0)
	w.pass(date("2026-12-25"))
	for range 16 {
		l.day(domains/32, domains/8)
	}
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.Approval.NeededFor = []registry.StaffNeed{registry.NeedCreate, registry.NeedDelegation}
	})
	for i := 0; i < l.names; i += 9 {
		for _, id := range registrars() { // one of them is its sponsor
			w.Apply(command(id, "domain_update", `"name": %q, "add_name_servers": ["ns3.provider.test"]`, nameOf(i)))
		}
	}
	l.day(2, 0)
	w.setPolicy(func(p *registry.TLDPolicy) { p.Approval = registry.StaffApproval{IsGiven: true} })
	w.View(func(tx *store.ReadTx) { tx.EachDomain(func(*registry.Domain) bool { domains--; return true }) })
	l.day(domains+l.names/25, l.names/8)
	return l
}

func nameOf(i int) registry.DomainName {
	if i%10 == 7 {
		return registry.DomainName(must(idn.ASCII(fmt.Sprintf("grün%d.example", i))))
	}
	return registry.DomainName(fmt.Sprintf("name%d.example", i))
}

func (l *life) day(creates, changes int) {
	midnight := l.now().Truncate(24*time.Hour).AddDate(0, 0, 1)
	l.pass(midnight.Add(-time.Duration(1+l.random.IntN(80_000_000)) * time.Millisecond))
	var commands []*fsmpb.Command
	for range creates {
		commands = append(commands, l.create()...)
	}
	l.View(func(tx *store.ReadTx) {
		for range changes {
			if d, found := tx.Domain(nameOf(l.random.IntN(l.names))); found {
				commands = append(commands, l.change(d)...)
			}
		}
	})
	for entry := range slices.Chunk(commands, 64) {
		l.Apply(entry...) // some are refused
	}
	l.pass(midnight)
}

func (l *life) pick(texts ...string) string { return texts[l.random.IntN(len(texts))] }

func (l *life) create() []*fsmpb.Command {
	by, name, id := l.pick(registrars()...), nameOf(l.names), fmt.Sprint("Con&", l.names)
	l.names++
	return []*fsmpb.Command{
		command(by, "contact_create", `"id": %q, "roid": "x", "email": "a@b.test", "auth_info": %s, "postal": [%s {"type": "loc", "name": "Jürgen \"J\" <Groß>",
			"street": ["Weg  1", "Hof"], "city": "Köln", "postal_code": "50667", "country_code": "DE"}] %s`, id, secret,
			l.pick("", `{"type": "int", "name": "J", "organization": "O", "city": "Cologne", "state_province": "NW", "country_code": "DE"},`),
			l.pick("", `, "voice": {"number": "+49.221", "extension": "7"}, "fax": {"number": "+1.2"}`, `, "disclose": {"fields": ["name.loc", "voice", "email"]}`,
				`, "disclose": {"flag": true, "fields": ["addr.int"]}`, `, "additional_email": {"address": "jü?>@b.test", "primary": true}`,
				`, "kind": "person", "identity": {"type": "passport", "country": "DE", "number": "C01 X00/T47"}`, `, "kind": "organisation"`)),
		command(by, "domain_create", `"name": %q, "roid": "x", "period_years": %s, "registrant": %q, "auth_info": %s %s %s %s`, name, l.pick("1", "1", "3"), id, secret,
			l.pick("", fmt.Sprintf(`, "contacts": [{"role": "tech", "id": %q}, {"role": "admin", "id": %[1]q}]`, id)),
			l.pick("", `, "name_servers": ["ns1.provider.test", "ns0.provider.test"]`, `, "name_servers": ["ns2.provider.test"], "ttls": [{"type": "NS", "seconds": 300}]`),
			l.pick("", `, "max_sig_life_seconds": 604800, "ds": [{"key_tag": 7, "algorithm": 13, "digest_type": 2, "digest": `+digest+`}]`)),
	}
}

func (l *life) change(d *registry.Domain) []*fsmpb.Command {
	var commands []*fsmpb.Command
	add := func(by, verb, fields string, args ...any) {
		commands = append(commands, command(by, verb, fields, args...))
	}
	by, other := string(d.Sponsor), l.pick(registrars()...)
	switch choice := l.random.IntN(16); {
	case d.Phase == registry.PhaseRedemption && choice < 6:
		add(by, "domain_restore_request", `"name": %q`, d.Name)
	case choice < 4:
		add(other, "domain_transfer_request", `"name": %q, "period_years": %s, "auth_proof": %s`, d.Name, l.pick("0", "2"), secret)
		if verb := l.pick("", "", "approve", "reject", "cancel"); verb != "" {
			add(map[bool]string{true: other, false: by}[verb == "cancel"], "domain_transfer_"+verb, `"name": %q`, d.Name)
		}
	case choice < 8: // a name server for another domain, which outlives this one if that is deleted
		add(by, "host_create", `"name": "ns.%s", "roid": "x", "addresses": ["wAACCg==", "IAENuAAAAAAAAAAAAAAAAQ=="], "ttls": [{"type": "A", "seconds": 600}]`, d.Name)
		user := l.pick(string(d.Name), string(nameOf(l.random.IntN(l.names))), string(nameOf(l.random.IntN(l.names))))
		for _, id := range registrars() {
			add(id, "domain_update", `"name": %q, "add_name_servers": ["ns.%s"]`, user, d.Name)
		}
		if choice < 6 {
			add(by, "domain_delete", `"name": %q`, d.Name)
		}
	case choice == 8:
		add(by, "host_update", `"name": "ns.%s", "new_name": "ns%d.%[1]s", "add_statuses": ["clientDeleteProhibited"]`, d.Name, l.random.IntN(9))
	case choice == 9:
		add(by, "domain_renew", `"name": %q, "period_years": 1, "current_expiry_date": %q`, d.Name, d.ExpiresAt.Format(time.DateOnly))
	case choice == 10:
		add(other, "contact_transfer_request", `"id": %q, "auth_proof": %s`, d.Registrant, secret)
	case choice == 11:
		add("operator", l.pick("domain_lock", "domain_unlock"), `"name": %q`, d.Name)
	case choice == 12:
		add("operator", "domain_server_update", `"name": %q, "add_statuses": [%q]`, d.Name, l.pick("serverHold", "serverRenewProhibited"))
	case choice == 13:
		add("operator", l.pick("reserved_load", "reserved_load", "reserved_remove"), `"tld": "example", "labels": ["kept%d"]`, l.random.IntN(20))
		add(other, "contact_delete", `"id": "Con&%d"`, l.random.IntN(l.names))
	default:
		add(by, "domain_update", `"name": %q, "add_statuses": [%q]`, d.Name,
			l.pick("clientHold", "clientTransferProhibited", "clientRenewProhibited", "clientDeleteProhibited", "clientUpdateProhibited"))
	}
	return commands
}
