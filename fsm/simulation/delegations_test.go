package simulation_test

import (
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone"
)

// power is who decides where a name server leads.
type power struct {
	// server is the identifier of a host, or the name of an attribute or a redirect's server.
	server   string
	above    registry.ROID // the registration that it is below, "" for none
	wasRuled bool          // there once was one, or there should have been
}

func roidOf(d *registry.Domain) registry.ROID {
	if d == nil {
		return ""
	}
	return d.ROID
}

// ruler returns the registration that a host is below, "" for none. One that waits rules nothing
// yet.
func (s *state) ruler(host registry.DomainName) registry.ROID {
	if d := s.above(host); d != nil && !d.Statuses.Has(registry.StatusPendingCreate) {
		return d.ROID
	}
	return ""
}

// delegations sees that nobody but the sponsor of a domain, or staff, decides who rules its name
// servers, and that a name that works goes on working.
func (b *books) delegations(e *event) {
	if strings.HasPrefix(e.does, "launch_") {
		b.serversOfApplications(e)
	}
	b.followed(e)
	isRelevant := len(e.hosts) > 0 || slices.ContainsFunc(e.touched, func(t touch) bool {
		return t.effects.has(begins|ends|delegation|redirect) || t.old.IsDelegated() != t.next.IsDelegated() || t.old.Statuses.Has(registry.StatusPendingCreate)
	})
	if !isRelevant {
		return
	}
	for _, d := range e.is.domains.rows {
		r := b.names[d.ROID]
		var powers []power
		for _, name := range d.NameServerNames() {
			powers = append(powers, b.ruled(e, d, name, e.is.host(name)))
		}
		if d.Redirect != nil {
			for _, name := range d.Redirect.NameServers {
				powers = append(powers, b.ruledByRedirect(e, d, name))
			}
		}
		r.servers = powers
		if old := e.was.domain(d.Name); roidOf(old) == d.ROID && old.IsDelegated() && !e.is.works(d) && e.was.works(old) {
			b.wentDark(e, old, d)
		}
	}
}

// serversOfApplications notes who rules the name servers when an applicant chooses them.
func (b *books) serversOfApplications(e *event) {
	for _, a := range e.is.applications.rows {
		r := b.applied[a.ID]
		if a == e.was.applications.get(a.ID) || e.by == "" {
			continue
		}
		r.servers = slices.DeleteFunc(r.servers, func(p power) bool {
			return !slices.ContainsFunc(a.Domain.NameServers, func(name registry.DomainName) bool { return serverKey(name, e.is.host(name)) == p.server })
		})
		for _, name := range a.Domain.NameServers {
			key, above := serverKey(name, e.is.host(name)), e.is.ruler(name)
			if old := e.was.applications.get(a.ID); old != nil && !slices.Contains(old.Domain.NameServers, name) { // chosen again under a new name
				r.servers = slices.DeleteFunc(r.servers, func(p power) bool { return p.server == key })
			}
			if _, isKnown := r.power(key); !isKnown {
				r.servers = append(r.servers, power{key, above, above != ""})
			}
		}
	}
}

func serverKey(name registry.DomainName, host *registry.Host) string {
	if host == nil {
		return string(name)
	}
	return string(host.ROID)
}

func (r *registration) power(server string) (power, bool) {
	if at := slices.IndexFunc(r.servers, func(p power) bool { return p.server == server }); at >= 0 {
		return r.servers[at], true
	}
	return power{}, false
}

// ruled sees in whose power a name server is: that of the registration that it was below when it
// was chosen.
func (b *books) ruled(e *event, d *registry.Domain, name registry.DomainName, host *registry.Host) power {
	if len(d.HostAttributes) > 0 {
		host = nil
	}
	key, now := serverKey(name, host), e.is.ruler(name)
	before, isChosen := b.names[d.ROID].power(key)
	switch {
	case !isChosen:
		b.require(e, e.by == d.Sponsor || e.staff != "" || e.verb == "servers_follow", servers, "%s of %s got the name server %s from %q", d.Name, d.Sponsor, name, e.by)
	case now == before.above || now == "" || !before.wasRuled: // the first registration above an older host rules it
	case host != nil && e.executed.GetHostUpdate().GetNewName() == string(name): // it follows the rename of its sponsor
	case host != nil && b.returns[host.ROID] == now:
		b.require(e, !d.Statuses.Has(registry.StatusServerUpdateProhibited), locks, "%s is locked and got the host %s back", d.Name, name)
	default:
		b.require(e, false, servers, "%s of %s came into the power of whoever registered the name above %s", d.Name, d.Sponsor, name)
	}
	if host != nil && e.executed.GetHostUpdate().GetNewName() == string(name) { // under its new name it starts over
		before.wasRuled = false
	}
	return power{key, now, before.wasRuled || now != ""}
}

// ruledByRedirect sees that nobody gets seized names by registering the name above their servers.
func (b *books) ruledByRedirect(e *event, d *registry.Domain, name registry.DomainName) power {
	key, now := "redirect to "+string(name), e.is.ruler(name)
	before, isChosen := b.names[d.ROID].power(key)
	if isChosen && before.wasRuled && now != "" && now != before.above {
		b.require(e, false, redirects, "the redirected name %s came into the power of whoever registered the name above %s", d.Name, name)
	}
	return power{key, now, before.wasRuled || now != "" || (!isChosen && e.is.tldOf(name) != nil)}
}

// wentDark sees why resolvers find a domain no more.
func (b *books) wentDark(e *event, old, d *registry.Domain) {
	if e.by == old.Sponsor || (e.sender() != "" && old != d) {
		return // its sponsor's own doing, or a decision about it
	}
	hasNoGlue := !slices.ContainsFunc(old.NameServers, func(server registry.DomainName) bool {
		host := e.is.host(server)
		return e.was.isFound(server, 2) && (host == nil || len(host.Addresses) > 0) // one that nobody found has not kept it alive
	})
	isReleased := slices.ContainsFunc(old.NameServers, func(server registry.DomainName) bool {
		tld := e.is.tldOf(server)
		return tld != nil && tld.Policy.SacrificialDomain == "" && !slices.Contains(d.NameServers, server)
	})
	isExplained := allowed("deleted name is dark", d.Phase != old.Phase) ||
		allowed("name follows its zone", e.verb == "servers_follow" && old != d) ||
		allowed("redirected name", old.Redirect != nil) ||
		allowed("unverified name", d.Verification.Holds() && !old.Verification.Holds()) ||
		allowed("host without glue", e.does == "tld_put" || (hasNoGlue && len(old.NameServers) > 0)) ||
		allowed("attribute without glue", len(old.HostAttributes) > 0) ||
		allowed("hosts go with their domain", e.verb == "tick" && isReleased)
	b.require(e, isExplained, darkness, "%s of %s went dark with the name servers %v, before %v",
		d.Name, d.Sponsor, d.NameServers, old.NameServers)
}

// works reports whether resolvers get to a name server of the domain.
func (s *state) works(d *registry.Domain) bool {
	names := d.Shown().NameServerNames()
	return d.IsDelegated() && (slices.ContainsFunc(names, func(server registry.DomainName) bool { return s.tldOf(server) == nil }) ||
		slices.ContainsFunc(names, func(server registry.DomainName) bool { return s.isFound(server, 2) }))
}

// isFound reports whether resolvers find an address of the name server: in a zone of this registry,
// or behind so many delegations that they can follow. Elsewhere others see to it.
func (s *state) isFound(server registry.DomainName, delegations int) bool {
	tld := s.tldOf(server)
	if tld == nil {
		return true
	}
	for _, rr := range zone.Content(s, tld, server, 1) {
		if t := rr.Header().Rrtype; t == dns.TypeA || t == dns.TypeAAAA {
			return true
		}
	}
	above := s.above(server)
	return above != nil && above.IsDelegated() && delegations > 0 && slices.ContainsFunc(above.Shown().NameServerNames(), func(other registry.DomainName) bool {
		return other != server && s.isFound(other, delegations-1)
	})
}

// Domain and the methods after it let package zone compute what the zones hold in this state.
func (s *state) Domain(name registry.DomainName) (*registry.Domain, bool) {
	d := s.domain(name)
	return d, d != nil
}

// Host returns the host of the name.
func (s *state) Host(name registry.DomainName) (*registry.Host, bool) {
	h := s.host(name)
	return h, h != nil
}

// EachActiveHostUser calls fn for the domains with the host.
func (s *state) EachActiveHostUser(name registry.DomainName, fn func(registry.DomainName) bool) {
	for _, d := range s.domains.rows {
		if slices.Contains(d.NameServers, name) && !fn(d.Name) {
			return
		}
	}
}

// EachActiveAttributeUser calls fn for the domains with the name server as an attribute.
func (s *state) EachActiveAttributeUser(name registry.DomainName, fn func(registry.DomainName) bool) {
	for _, d := range s.domains.rows {
		if slices.ContainsFunc(d.HostAttributes, func(a registry.HostAttribute) bool { return a.Name == name }) && !fn(d.Name) {
			return
		}
	}
}

// TLDs returns those that are served.
func (s *state) TLDs() []*registry.TLD { return s.tlds.rows }

// KeysAtParent has nothing to tell: no TLD lies below another.
func (s *state) KeysAtParent(registry.DomainName) []registry.ZoneKey { return nil }

func (*state) Withheld(_, _ registry.DomainName) []byte { return nil }
