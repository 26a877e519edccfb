package orders

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
	"cadastre/zone"
)

// The indexes of Parts, one for each of a domain's lists.
const (
	// Servers are the names of the name servers. In a TLD with host attributes, each name is
	// followed by its addresses.
	Servers = iota
	// Contacts are written like "admin:jd1".
	Contacts
	// Signers are DS records or, where the TLD takes keys, DNSKEY records.
	Signers
	// Statuses are those that a registrar sets.
	Statuses
	partCount
)

// Parts holds a domain's lists as text, in the form in which people write them. Each item has one
// canonical spelling, so items can be compared as strings.
type Parts [partCount][]string

// PartsOf returns the lists that a domain has.
func PartsOf(d *registry.Domain) (p Parts) {
	p[Statuses] = ClientStatuses(registry.KindDomain, d.Statuses)
	for _, name := range d.NameServers {
		p[Servers] = append(p[Servers], string(name))
	}
	for _, server := range d.HostAttributes {
		p[Servers] = append(p[Servers], Server(server.Name, server.Addresses))
	}
	for _, c := range d.Contacts {
		p[Contacts] = append(p[Contacts], string(c.Role)+":"+string(c.ID))
	}
	for _, ds := range d.DS {
		p[Signers] = append(p[Signers], eppxml.FormatDS(&eppxml.DSData{KeyTag: ds.KeyTag, Alg: ds.Algorithm, DigestType: ds.DigestType, Digest: ds.Digest}))
	}
	for _, k := range d.Keys {
		p[Signers] = append(p[Signers], eppxml.FormatKey(&eppxml.KeyData{Flags: k.Flags, Protocol: k.Protocol, Alg: k.Algorithm, PublicKey: k.Data}))
	}
	return p
}

// Equal reports whether each list has the same items, in whatever order.
func (p *Parts) Equal(other Parts) bool {
	for part := range p {
		if len(Missing(p[part], other[part]))+len(Missing(other[part], p[part])) > 0 {
			return false
		}
	}
	return true
}

// Server returns a name server in the spelling of Parts.
func Server(name registry.DomainName, addresses []netip.Addr) string {
	words := []string{string(name)}
	for _, address := range slices.SortedFunc(slices.Values(addresses), netip.Addr.Compare) {
		words = append(words, address.String())
	}
	return strings.Join(words, " ")
}

// ParseSigners parses the records that somebody pasted for a domain, and returns them in the
// spelling of Parts. They are DS or DNSKEY records, whichever the TLD takes. The error is that of
// zone.ParseDS or zone.ParseKeys.
func ParseSigners(tld *registry.TLD, domain registry.DomainName, texts ...string) (_ []string, err error) {
	var d registry.Domain
	if tld.Policy.KeyDataInterface {
		d.Keys, err = zone.ParseKeys(domain, texts...)
	} else {
		d.DS, err = zone.ParseDS(domain, texts...)
	}
	return PartsOf(&d)[Signers], err
}

// elements converts the parts into EPP elements. The parts must have been validated. security is
// nil if there are no Signers.
func (p *Parts) elements(tld *registry.TLD) (out *eppxml.DomainAddRem, security *eppxml.SecDNS) {
	out = &eppxml.DomainAddRem{Statuses: eppxml.StatusesOf(p[Statuses])}
	for _, server := range p[Servers] {
		out.NS = cmp.Or(out.NS, &eppxml.NameServers{})
		words := strings.Fields(server)
		if tld.Policy.HostAttributes {
			out.NS.HostAttrs = append(out.NS.HostAttrs, eppxml.HostAttr{Name: words[0], Addrs: Addresses(words[1:])})
		} else {
			out.NS.HostObjs = append(out.NS.HostObjs, server)
		}
	}
	for _, text := range p[Contacts] {
		role, id, _ := strings.Cut(text, ":")
		out.Contacts = append(out.Contacts, eppxml.DomainContact{Type: role, ID: id})
	}
	for _, text := range p[Signers] {
		security = cmp.Or(security, &eppxml.SecDNS{})
		// a DNSKEY never parses as a DS, since no key consists of hexadecimal digits alone
		if ds, isDS := eppxml.ParseDS(text); isDS {
			security.DS = append(security.DS, ds)
		} else if key, isKey := eppxml.ParseKey(text); isKey {
			security.Keys = append(security.Keys, key)
		}
	}
	return out, security
}

// MissingHosts returns the name servers for which there is no host object yet. Those outside the
// registry need only their names. Those inside need addresses.
func MissingHosts(tx *store.ReadTx, tld *registry.TLD, servers []string) (outside, inside []string) {
	for _, server := range servers {
		if tld.Policy.HostAttributes || tx.HasHost(registry.DomainName(server)) {
			continue
		}
		if _, needsGlue := tx.TLDOf(registry.DomainName(server)); needsGlue {
			inside = append(inside, server)
		} else {
			outside = append(outside, server)
		}
	}
	return outside, inside
}

// Registration describes a domain to be created. Its Parts must have no statuses.
type Registration struct {
	Name, Registrant string
	Years            uint32
	Parts            Parts
	// Token is an allocation token. Phase is a launch phase, such as "sunrise" or "custom/name".
	Token, Phase string
	IDNTable     string
}

// Command returns the EPP create command. It sets no transfer code, since a code is made only when
// it is needed (RFC 9154 section 5.1).
func (r *Registration) Command(tld *registry.TLD) (body eppxml.Body, extensions [][]byte) {
	add, security := r.Parts.elements(tld)
	extensions = Token(r.Token)
	if security != nil {
		extensions = append(extensions, eppxml.AppendSecDNSCreate(nil, security))
	}
	if phase := Phase(r.Phase); phase != nil {
		extensions = append(extensions, eppxml.AppendLaunchCreate(nil, &eppxml.LaunchCreate{Phase: *phase}))
	}
	if r.IDNTable != "" && idn.HasPrefix(r.Name) {
		extensions = append(extensions, eppxml.AppendIDNData(nil, &eppxml.IDNData{Table: r.IDNTable}))
	}
	return &eppxml.DomainCreate{
		Name: r.Name, Period: Period(r.Years), NS: add.NS, Registrant: r.Registrant, Contacts: add.Contacts, AuthInfo: &eppxml.AuthInfo{},
	}, extensions
}

// Token returns the extension for an allocation token, or none for "".
func Token(token string) [][]byte {
	if token == "" {
		return nil
	}
	return [][]byte{eppxml.AppendAllocationToken(nil, &eppxml.AllocationToken{Token: token})}
}

// Phase reads the name of a launch phase, and returns nil for "".
func Phase(text string) *eppxml.LaunchPhase {
	kind, name, _ := strings.Cut(text, "/")
	if kind == "" {
		return nil
	}
	return &eppxml.LaunchPhase{Type: kind, Name: name}
}

// Update returns the command that gives a domain these parts and this registrant.
func Update(tld *registry.TLD, d *registry.Domain, want *Parts, registrant string) (body eppxml.Body, extensions [][]byte) {
	var added, removed Parts
	for part, have := range PartsOf(d) {
		added[part], removed[part] = Missing(have, want[part]), Missing(want[part], have)
	}
	update := &eppxml.DomainUpdate{Name: string(d.Name)}
	security := &eppxml.SecDNSUpdate{}
	var toRemove *eppxml.SecDNS
	update.Add, security.Add = added.elements(tld)
	if update.Rem, toRemove = removed.elements(tld); toRemove != nil {
		security.Rem = &eppxml.SecDNSRem{DS: toRemove.DS, Keys: toRemove.Keys}
	}
	if security.Add != nil || toRemove != nil {
		extensions = append(extensions, eppxml.AppendSecDNSUpdate(nil, security))
	}
	if registrant != string(d.Registrant) {
		update.Chg = &eppxml.DomainChg{Registrant: &registrant}
	}
	return update, extensions
}
