package rdap

import (
	"net/http"
	"net/url"
	"strings"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// lookUp fills in the domain as the public sees it and returns the HTTP status.
func (v *page) lookUp(tx *store.ReadTx, query string) int {
	query = strings.TrimSpace(query)
	if query == "" || len(query) > maxAskedOctets || !isText(query) {
		v.Problem.Text = "Type a domain name."
		return http.StatusBadRequest
	}
	v.Asked, v.Title = query, query+" - registration data"
	input, isAddress := nameIn(query)
	name, err := domainName(input)
	if err != nil {
		v.Problem.Text = "This is no domain name: " + err.Error() + "."
		return http.StatusBadRequest
	}
	d, found := disclose.DomainOf(tx, name, disclose.Audience{})
	above := registrable(tx, name)
	if !found && isAddress && above != name { // nobody who pastes an address means the name of the server in it
		d, found = disclose.DomainOf(tx, above, disclose.Audience{})
	}
	if !found {
		v.Problem = notFound(tx, name, above, input)
		return http.StatusNotFound
	}
	v.TermsURI = d.TermsURI
	v.Domain = pageDomainOf(d)
	if d.Name != name {
		v.Domain.Address = input
	}
	return http.StatusOK
}

// nameIn returns the domain name in what somebody typed or pasted, which may be the address of a
// page or of a mailbox.
func nameIn(text string) (name string, isAddress bool) {
	name = text
	if _, rest, found := strings.Cut(name, "://"); found {
		name = rest
	}
	if end := strings.IndexAny(name, "/?#"); end >= 0 {
		name = name[:end]
	}
	if at := strings.LastIndexByte(name, '@'); at >= 0 {
		name = name[at+1:]
	}
	if host, port, found := strings.Cut(name, ":"); found && strings.Trim(port, "0123456789") == "" {
		name = host
	}
	if name == text || name == "" {
		return text, false
	}
	if decoded, err := url.PathUnescape(name); err == nil && isText(decoded) {
		name = decoded
	}
	return name, true
}

// registrable returns the name directly below a TLD of this registry to which the name belongs, the
// name itself if there is none.
func registrable(tx *store.ReadTx, name registry.DomainName) registry.DomainName {
	tld, found := tx.TLDOf(name)
	if !found {
		return name
	}
	return name.AncestorWithLabels(tld.Name.Labels() + 1)
}

// notFound explains why the name has no data, whether it is available, and what to look up instead.
func notFound(tx *store.ReadTx, name, above registry.DomainName, input string) problem {
	tld, found := tx.TLDOf(name)
	if !found {
		var served []string
		for _, tld := range tx.TLDs() {
			served = append(served, "."+string(tld.Name))
		}
		return problem{Text: input + " is not kept here: this registry has the names under " + strings.Join(served, ", ") + "."}
	}
	if above != name {
		if tx.HasDomain(above) {
			return problem{Text: input + " belongs to " + idn.Display(string(above)) + ": ", Name: string(above), After: "."}
		}
		return problem{Text: input + " is not registered here. Names are registered directly below ." + string(tld.Name) + ": ", Name: string(above), After: "."}
	}
	switch available, isTold := disclose.IsAvailable(tx, name); {
	case !isTold:
		return problem{Text: input + " is not registered here. A registrar can tell you whether it is available."}
	case available:
		return problem{Text: input + " is not registered here. It can be had: ask a registrar for it."}
	default:
		return problem{Text: input + " is not registered here. It cannot be had now."}
	}
}
