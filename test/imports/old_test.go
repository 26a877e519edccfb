package imports

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const day = 24 * time.Hour

// origin is what every object has.
type origin struct {
	roid, sponsor string
	created       time.Time
}

type domain struct {
	origin
	expires         time.Time
	registrant      string
	servers, ds     []string
	isHeld, isGoing bool
}

type host struct {
	origin
	address string
}

type contact struct {
	origin
	name, email string
}

// old is the registry of .xx that is moved. Its slices are replaced and never changed, so that copies can share them.
type old struct {
	random *rand.Rand
	// hasAttributes limits hosts inside the TLD to the name servers of the domain above them.
	hasAttributes bool
	// levels are the TLDs in which it has names.
	levels   []string
	now      time.Time
	serial   int
	domains  map[string]domain
	hosts    map[string]host
	contacts map[string]contact
	// freedNames and freedIDs are given out again.
	freedNames, freedIDs []string
}

func newOld(random *rand.Rand, hasAttributes bool, levels []string, names int, now time.Time) *old {
	o := &old{random: random, hasAttributes: hasAttributes, levels: levels, now: now.Add(-100 * day), domains: map[string]domain{}, hosts: map[string]host{}, contacts: map[string]contact{}}
	for i := range 6 {
		o.addHost(fmt.Sprintf("ns%d.provider.test", i), o.registrar())
	}
	for range names {
		o.create()
	}
	for range names / 2 {
		o.change()
	}
	o.now = now
	return o
}

func (o *old) copy() *old {
	c := *o
	c.domains, c.hosts, c.contacts = maps.Clone(o.domains), maps.Clone(o.hosts), maps.Clone(o.contacts)
	return &c
}

func pick[T any](o *old, from ...T) T { return from[o.random.IntN(len(from))] }

func keys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

func (o *old) chance(percent int) bool { return o.random.IntN(100) < percent }

func (o *old) registrar() string { return pick(o, "registrar-a", "registrar-b", "oldreg") }

func (o *old) next() int {
	o.serial++
	return o.serial
}

func (o *old) newOrigin(kind, sponsor string) origin {
	o.now = o.now.Add(time.Second)
	return origin{fmt.Sprint(kind, o.next(), "-OLD"), sponsor, o.now}
}

// allLevels are the TLD and its second levels.
var allLevels = []string{"xx", "co.xx", "org.xx"}

// levelOf returns the innermost level above a name, and "" for a name outside the TLD.
func levelOf(name string) string {
	for _, level := range slices.Backward(allLevels) {
		if strings.HasSuffix(name, "."+level) {
			return level
		}
	}
	return ""
}

// above returns the domain of a host inside the TLD, and "" for any other.
func above(name string) string {
	level := levelOf(name)
	if level == "" {
		return ""
	}
	labels := strings.Split(strings.TrimSuffix(name, "."+level), ".")
	return labels[len(labels)-1] + "." + level
}

func (o *old) addressFor(name string) string {
	if above(name) == "" {
		return ""
	}
	return pick(o, fmt.Sprintf("193.0.2.%d", 1+o.random.IntN(250)), fmt.Sprintf("2001:678:%x::53", 1+o.random.IntN(9999)))
}

func (o *old) addHost(name, sponsor string) {
	o.hosts[name] = host{o.newOrigin("H", sponsor), o.addressFor(name)}
}

func (o *old) reuse(freed *[]string, fresh string) string {
	if last := len(*freed) - 1; last >= 0 && o.chance(50) {
		fresh, *freed = (*freed)[last], slices.Clone((*freed)[:last])
	}
	return fresh
}

func (o *old) holderFor(sponsor string) string {
	if len(o.contacts) > 0 && o.chance(40) {
		return pick(o, keys(o.contacts)...)
	}
	id := o.reuse(&o.freedIDs, fmt.Sprint("c-", o.next()))
	o.contacts[id] = contact{o.newOrigin("C", sponsor), fmt.Sprint("Person ", o.next()), fmt.Sprintf("p%d@mail.test", o.serial)}
	return id
}

func (o *old) users(name string) []string {
	return slices.DeleteFunc(keys(o.domains), func(user string) bool { return !slices.Contains(o.domains[user].servers, name) })
}

func (o *old) serversFor(name, sponsor string) (servers []string) {
	if o.chance(5) {
		return nil
	}
	if own := "ns." + name; o.chance(30) {
		if _, exists := o.hosts[own]; !exists {
			o.addHost(own, sponsor)
		}
		servers = append(servers, own)
	}
	servers = append(servers, pick(o, keys(o.hosts)...), pick(o, keys(o.hosts)...))
	return slices.Compact(slices.Sorted(slices.Values(servers)))
}

func (o *old) signers() (ds []string) {
	for range pick(o, 0, 0, 1, 2) {
		ds = append(ds, fmt.Sprintf("%d %d 2 %064X", 1+o.random.IntN(65000), pick(o, 13, 13, 8, 7), o.random.Uint64()))
	}
	return slices.Sorted(slices.Values(ds))
}

func (o *old) create() {
	number := o.next()
	name, sponsor := o.reuse(&o.freedNames, fmt.Sprintf("name%d.%s", number, o.levels[number%len(o.levels)])), o.registrar()
	o.domains[name] = domain{origin: o.newOrigin("D", sponsor), expires: o.now.AddDate(2, 0, 0), registrant: o.holderFor(sponsor), servers: o.serversFor(name, sponsor), ds: o.signers()}
}

// renameHost gives a host and its users a new name, or takes it away from them if that is "".
func (o *old) renameHost(from, to string) {
	for _, user := range o.users(from) {
		d := o.domains[user]
		d.servers = slices.DeleteFunc(slices.Sorted(slices.Values(append(slices.Clone(d.servers), to))), func(s string) bool { return s == from || s == "" })
		o.domains[user] = d
	}
	h := o.hosts[from]
	if delete(o.hosts, from); to != "" {
		h.address = o.addressFor(to)
		o.hosts[to] = h
	}
}

func (o *old) hostsBelow(name string) []string {
	return slices.DeleteFunc(keys(o.hosts), func(h string) bool { return above(h) != name })
}

func (o *old) purge(name string) {
	for _, h := range o.hostsBelow(name) {
		o.renameHost(h, pick(o, "", fmt.Sprintf("gone%d.sink.test", o.next())))
	}
	delete(o.domains, name)
	o.freedNames = append(slices.Clone(o.freedNames), name)
}

// change has one thing happen, often to a name that has hosts.
func (o *old) change() {
	name := pick(o, keys(o.domains)...)
	if parent := above(pick(o, keys(o.hosts)...)); parent != "" && o.chance(40) {
		name = parent
	}
	switch what := o.random.IntN(16); {
	case what < 2:
		o.create()
	case what == 2:
		o.purge(name)
	case what < 6:
		o.changeHosts(name)
	case what < 8:
		o.changeContacts(o.domains[name].registrant)
	default:
		o.changeDomain(name)
	}
	for _, h := range keys(o.hosts) {
		if o.hasAttributes && above(h) != "" && !slices.Contains(o.domains[above(h)].servers, h) {
			o.renameHost(h, "")
		}
	}
}

func (o *old) changeDomain(name string) {
	d := o.domains[name]
	switch o.random.IntN(7) {
	case 0:
		d.servers = o.serversFor(name, d.sponsor)
	case 1:
		d.ds = o.signers()
	case 2:
		d.isHeld = !d.isHeld
	case 3:
		d.isGoing = !d.isGoing
	case 4:
		d.expires = d.expires.AddDate(1, 0, 0)
	case 5:
		d.registrant = o.holderFor(d.sponsor)
	default:
		d.sponsor = o.registrar()
		for _, below := range o.hostsBelow(name) {
			h := o.hosts[below]
			h.sponsor = d.sponsor
			o.hosts[below] = h
		}
	}
	o.domains[name] = d
}

func (o *old) changeHosts(name string) {
	for _, below := range o.hostsBelow(name) {
		switch h := o.hosts[below]; {
		case len(o.users(below)) == 0:
			o.renameHost(below, "")
		case o.chance(50):
			h.address = o.addressFor(below)
			o.hosts[below] = h
		default:
			o.renameHost(below, fmt.Sprintf("dns%d.%s", o.next(), pick(o, name, "elsewhere.test")))
		}
	}
}

func (o *old) changeContacts(id string) {
	c := o.contacts[id]
	if o.chance(60) {
		c.email = fmt.Sprintf("new%d@mail.test", o.next())
	} else {
		c.sponsor = o.registrar()
	}
	o.contacts[id] = c
	unused := maps.Clone(o.contacts)
	for _, d := range o.domains {
		delete(unused, d.registrant)
	}
	for _, id := range keys(unused) {
		delete(o.contacts, id)
		o.freedIDs = append(slices.Clone(o.freedIDs), id)
	}
}

func (o *old) passDay() {
	end := o.now.Add(day)
	o.now = o.now.Add(time.Hour)
	for range 25 {
		o.change()
	}
	o.now = end
}

func (d *domain) statuses() (all []string) {
	if d.isHeld {
		all = append(all, "clientHold")
	}
	if d.isGoing {
		all = append(all, "pendingDelete")
	}
	return all
}

// zone returns the records as "owner TYPE data".
func (o *old) zone() map[string]bool {
	records := map[string]bool{}
	for name, d := range o.domains {
		if len(d.servers) == 0 || d.isHeld || d.isGoing {
			continue
		}
		for _, ds := range d.ds {
			records[name+" DS "+ds] = true
		}
		for _, server := range d.servers {
			records[name+" NS "+server] = true
			if address := o.hosts[server].address; strings.Contains(address, ":") {
				records[server+" AAAA "+address] = true
			} else if address != "" {
				records[server+" A "+address] = true
			}
		}
	}
	return records
}
