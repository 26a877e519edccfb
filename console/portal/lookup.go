package portal

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"cadastre/query/lookup"
	"cadastre/query/typed"
	"cadastre/registry"
)

// maxLookupBytes limits the text to look up. It is enough for a pasted URL.
const maxLookupBytes = 1024

func lookupRoutes() []route {
	return []route{
		{Path: "/lookup", Access: public, IsAlwaysOn: true, Menu: "lookup.title", Show: showLookupOnSite},
		{Path: "/lookup/terms", Access: public, IsAlwaysOn: true, Show: showLookupTerms},
	}
}

func (v *visit) lookupPath() string { return cmp.Or(v.rdapRoot, "/") + "lookup" }

func (v *visit) lookupURL(name registry.DomainName) string {
	return v.lookupPath() + "?" + url.Values{"name": {string(name)}}.Encode()
}

func showLookupOnSite(v *visit) (*page, error) {
	if v.value("name") == "" {
		return showLookupForm(v)
	}
	if err := v.allow(limitLookups); err != nil {
		return nil, err
	}
	v.server.cfg.Meter.Count(registry.ActivityWebWHOIS, "", v.value("name"))
	return showLookup(v)
}

func showLookupTerms(v *visit) (*page, error) {
	return &page{
		Title: v.text("lookup.terms"), Back: &link{Text: v.text("lookup.title"), URL: cmp.Or(v.rdapRoot, v.lookupPath())},
		Sections: []section{{Text: v.texts("lookup.terms_use", "lookup.terms_privacy")}},
	}, nil
}

func showLookupForm(v *visit) (*page, error) { return v.lookupPage("", false) }

func showLookup(v *visit) (*page, error) {
	name, isAddress, badName := v.lookedUpName()
	p, err := v.lookupPage(name, isAddress)
	if err == nil && badName != nil {
		p.showFailure(v, v.failureOf(badName))
		p.Status = http.StatusBadRequest
	}
	return p, err
}

// lookupPage returns the lookup page: the form, the answer for the name unless name is "", and the
// notices. isAddress says whether the name was taken from a pasted URL or e-mail address.
func (v *visit) lookupPage(name registry.DomainName, isAddress bool) (*page, error) {
	a, err := lookup.Read(v.server.cfg.State, name, v.now)
	if err != nil {
		return nil, err
	}
	p := &page{Title: v.text("lookup.title"),
		Sections: []section{{Form: &form{Action: v.lookupPath(), IsQuery: true, Button: v.text("lookup.send"), Fields: []field{
			{Name: "name", Label: v.text("search.name"), Hint: v.text("report.name_hint"), Value: v.value("name"), IsName: true, IsRequired: true},
		}}}}}
	switch {
	case name == "":
	case a.Domain == nil || (a.Registrable != name && !isAddress):
		// somebody who pastes an address means the registered domain, not the host name in it
		absent := v.notRegistered(a, name)
		if a.TLD != nil && a.Registrable == name && name != a.TLD.Name {
			if err := v.tellOfSale(&absent, a.TLD, name); err != nil {
				return nil, err
			}
		}
		p.Status, p.Sections = http.StatusNotFound, append(p.Sections, absent)
	default:
		p.Sections = append(p.Sections, v.publicDomain(a)...)
		p.Sections[1].Links = v.linkToSite("report.title", "report", a.Registrable)
		if a.Registrable != name {
			p.Sections[1].Text = []string{v.text("lookup.belongs", "name", string(name), "domain", string(a.Registrable))}
		}
	}
	p.Sections = append(p.Sections, v.lookupNotices(a))
	return p, nil
}

// lookedUpName parses the name that the visitor typed. They may also paste a URL or an e-mail
// address, and isAddress is then true.
func (v *visit) lookedUpName() (name registry.DomainName, isAddress bool, err error) {
	text := v.value("name")
	switch {
	case text == "":
		return "", false, v.invalid("name", "error.missing", "label", v.text("search.name"))
	case len(text) > maxLookupBytes:
		return "", false, v.invalid("name", "error.text", "label", v.text("search.name"))
	}
	host := cmp.Or(typed.HostIn(text), text)
	name, err = v.nameIn("name", host)
	return name, host != text, err
}

// notRegistered says why the name has no data, whether it is available, and what to look up instead.
func (v *visit) notRegistered(a *lookup.Answer, name registry.DomainName) section {
	s := section{Text: []string{v.text("lookup.absent", "name", string(name))}}
	isEnding := slices.ContainsFunc(a.TLDs, func(t *registry.TLD) bool { return t.Name == name })
	switch tld, above := a.TLD, a.Registrable; {
	case tld == nil && name.Labels() == 1 && !isEnding:
		s.Text = []string{v.text("lookup.elsewhere", "endings", endingsOf(a.TLDs))}
		for _, ending := range a.TLDs {
			whole := name + "." + ending.Name
			s.Links = append(s.Links, link{Text: v.text("lookup.instead", "name", string(whole)), URL: v.lookupURL(whole)})
		}
	case tld == nil:
		s.Text = append(s.Text, v.text("lookup.elsewhere", "endings", endingsOf(a.TLDs)))
	case isEnding:
		s.Text = []string{v.text("unavailable.below", "ending", "."+string(name))}
	case above != name:
		s.Links = []link{{Text: v.text("lookup.instead", "name", string(above)), URL: v.lookupURL(above)}}
		s.Text = append(s.Text, v.text("unavailable.below", "ending", "."+string(tld.Name)))
		if a.Domain != nil {
			s.Text = []string{v.text("lookup.belongs", "name", string(name), "domain", string(above))}
		}
	case !a.TellsAvailability:
		s.Text = append(s.Text, v.text("lookup.ask_registrar"))
	case a.IsAvailable:
		s.Text = append(s.Text, v.text("lookup.available"))
	default:
		s.Text = append(s.Text, v.whyUnavailable(tld, name, a.Obstacle))
	}
	return s
}

// tellOfSale lets the answer about an unregistered name that the site sells say what the search says.
func (v *visit) tellOfSale(s *section, tld *registry.TLD, name registry.DomainName) error {
	if isSold, err := v.sells(tld); err != nil || !isSold {
		return err
	}
	o, err := v.offerOf(name)
	if err != nil {
		return err
	}
	if o == nil {
		result, err := v.notOffered(name)
		s.Text = []string{s.Text[0], result.Lines[1]}
		return err
	}
	s.Text = []string{s.Text[0], v.text("lookup.available"), o.terms[0].Label}
	if s.Links = v.linkToSite("search.apply", "apply", name); s.Links != nil {
		s.Links[0].IsMain = true
	}
	return nil
}

// linkToSite returns the link to a form of the site about a name, or nil if the visitor cannot reach the site.
func (v *visit) linkToSite(key, path string, name registry.DomainName) []link {
	root, query := "/", url.Values{"name": {string(name)}}
	if v.rdapRoot != "" {
		root = v.server.cfg.SiteURL
		query.Set("lang", v.language)
	}
	if root == "" || !v.isOn {
		return nil
	}
	return []link{{Text: v.text(key), URL: root + path + "?" + query.Encode()}}
}

// lookupNotices says how new the data are, and links to the terms and to where complaints go.
func (v *visit) lookupNotices(a *lookup.Answer) section {
	s := section{Text: []string{v.text("lookup.as_of", "time", v.locale().Time(a.Fresh.At))}}
	if a.Fresh.Age > 0 {
		s.Warning = v.text("lookup.outdated")
	}
	add := func(isShown bool, key, address string) {
		if isShown {
			s.Links = append(s.Links, link{Text: v.text(key), URL: address})
		}
	}
	showsICANN := !a.OmitsICANN
	service := cmp.Or(v.rdapRoot, v.server.cfg.RDAPURL)
	add(true, "lookup.terms", cmp.Or(a.RDDS.TermsURI, cmp.Or(v.rdapRoot, "/lookup/")+"terms"))
	add(a.RDDS.ComplaintURI != "", "lookup.complain", a.RDDS.ComplaintURI)
	add(showsICANN, "lookup.icann_complain", "https://icann.org/wicf")
	add(showsICANN, "lookup.icann_statuses", "https://icann.org/epp")
	add(service != "" && a.Domain != nil, "lookup.rdap", service+"domain/"+string(a.Registrable))
	return s
}
