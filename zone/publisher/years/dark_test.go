package years_test

import (
	"slices"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxDepth bounds how many delegations lead to one name server.
const maxDepth = 8

// addressed reports whether hosts have addresses: as they are published, or as they are registered.
type addressed func(z *zone, host string) bool

// shines sees that no name is dark whose name servers are registered with addresses: a resolver
// comes to one of them.
func (w *world) shines() {
	if slices.ContainsFunc(w.zones, (*zone).isStopped) {
		return // it shows what was, and misses hosts that the other needs by now
	}
	registered := make(map[string]bool)
	for _, h := range w.hosts() {
		registered[string(h.Name)+"."] = len(h.Addresses) > 0
	}
	asPublished := func(z *zone, host string) bool {
		return len(z.Set(host, dns.TypeA))+len(z.Set(host, dns.TypeAAAA)) > 0
	}
	asRegistered := func(z *zone, host string) bool { return registered[host] || asPublished(z, host) }
	for _, z := range w.zones {
		for owner := range z.Owners {
			if z.IsCut(owner) && !w.answers(z, owner, asPublished, 0) && w.answers(z, owner, asRegistered, 0) {
				w.fail("%s is dark: no address of its name servers is to be had, but they are registered: %v", owner, z.Set(owner, dns.TypeNS))
			}
		}
	}
}

// answers reports whether a resolver comes to a name server of the delegation.
func (w *world) answers(z *zone, cut string, has addressed, depth int) bool {
	if depth == maxDepth {
		return false
	}
	return slices.ContainsFunc(z.Set(cut, dns.TypeNS), func(rr dns.RR) bool {
		host := rr.(*dns.NS).Ns
		at := slices.IndexFunc(w.zones, func(o *zone) bool { return dns.IsSubDomain(o.apex(), host) })
		if at < 0 {
			return true // some other registry's business
		}
		home := w.zones[at]
		above := home.CutAbove(host)
		if home.IsCut(host) {
			above = host
		}
		switch {
		case above == "" || home == z: // authoritative, or glue beside the delegation
			return has(home, host)
		default:
			return w.answers(home, above, has, depth+1)
		}
	})
}

// move gives a host a name in another domain, which may lie in another TLD.
func (w *world) move() {
	hosts := slices.DeleteFunc(w.hosts(), func(h *registry.Host) bool { return len(h.Addresses) == 0 })
	domains := pick(w, w.zones).domains()
	if len(hosts) == 0 || len(domains) == 0 {
		return
	}
	from, to := string(pick(w, hosts).Name), w.label("moved")+"."+string(pick(w, domains).Name)
	err := w.asRegistrar(&fsmpb.Command{Body: &fsmpb.Command_HostUpdate{HostUpdate: &fsmpb.HostUpdate{Name: from, NewName: to}}})
	w.note("host %s becomes %s: %v", from, to, err)
}
