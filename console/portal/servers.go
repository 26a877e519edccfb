package portal

import (
	"errors"
	"net/netip"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

func serverRoutes() []route {
	return []route{
		{Path: "/names/{name}/servers", Access: changesServers, Show: showServers, Submit: setServers, Answer: answerSaved},
		{Path: "/names/{name}/dnssec", Access: changesServers, Show: showSigners, Submit: setSigners, Answer: answerSaved},
	}
}

// isGlued reports whether a name server is in or under the domain in the URL path, so that the zone
// needs its addresses as glue.
func (v *visit) isGlued(server registry.DomainName) bool {
	return strings.HasSuffix("."+string(server), "."+string(v.domain.Name))
}

func showServers(v *visit) (*page, error) {
	lines := orders.PartsOf(v.domain)[orders.Servers]
	err := v.view(func(tx *store.ReadTx) error {
		for i, name := range v.domain.NameServers {
			if host, found := tx.Host(name); found && v.isGlued(name) {
				lines[i] = orders.Server(name, host.Addresses)
			}
		}
		return nil
	})
	fields := append([]field{{
		Name: "servers", Label: v.text("servers.label"), Hint: v.text("servers.hint", "name", string(v.domain.Name)),
		Type: "textarea", IsName: true, Value: strings.Join(lines, "\n"),
	}}, v.dsChoiceFields()...)
	return v.namePage("servers.title", section{Text: v.texts("servers.about"), Form: &form{Button: v.text("site.save"), Fields: fields}}), err
}

// parseServers reads names, each followed by its addresses.
func (v *visit) parseServers() (servers []registry.HostAttribute, err error) {
	servers, err = typed.Servers(v.value("servers"))
	if wrong, isWrong := errors.AsType[*typed.Error](err); isWrong {
		if wrong.Problem == typed.BadAddress {
			return nil, v.invalid("servers", "servers.not_address", "address", wrong.Text)
		}
		if _, err := v.nameIn("servers", wrong.Text); err != nil {
			return nil, err
		}
		return nil, v.invalid("servers", "servers.not_host", "name", wrong.Text)
	}
	for i, s := range servers {
		if registry.CheckHostName("ns", s.Name) != nil && !slices.Contains(v.domain.NameServers, s.Name) {
			return nil, v.invalid("servers", "servers.not_host", "name", string(s.Name))
		}
		if slices.ContainsFunc(servers[:i], func(earlier registry.HostAttribute) bool { return earlier.Name == s.Name }) {
			return nil, v.invalid("servers", "servers.twice", "name", string(s.Name))
		}
	}
	if len(servers) == 0 && v.value("servers") != "" {
		return nil, v.invalid("servers", "servers.not_host", "name", v.value("servers"))
	}
	for _, s := range servers {
		switch isGlued := v.isGlued(s.Name); {
		case isGlued && len(s.Addresses) == 0:
			return nil, v.invalid("servers", "servers.needs_address", "name", string(s.Name))
		case !isGlued && len(s.Addresses) > 0:
			return nil, v.invalid("servers", "servers.no_address", "name", string(s.Name))
		}
	}
	return servers, policy.CheckNameServerCount(v.tld, len(servers))
}

// hostSteps returns the EPP commands that the name servers need before the domain can use them. They
// create the missing hosts outside the registry, and then create the hosts under the domain or update
// their addresses.
func (v *visit) hostSteps(servers []registry.HostAttribute) (steps []step, err error) {
	var glued []step
	addresses := func(name registry.DomainName, all []netip.Addr) []string {
		return strings.Fields(orders.Server(name, all))[1:]
	}
	err = v.view(func(tx *store.ReadTx) error {
		for _, s := range servers {
			host, found := tx.Host(s.Name)
			_, isInside := tx.TLDOf(s.Name)
			want := addresses(s.Name, s.Addresses)
			saved := v.text("servers.saved", "name", string(s.Name), "addresses", strings.Join(want, ", "))
			switch {
			case !found && !isInside:
				steps = append(steps, step{Body: &eppxml.HostCreate{Name: string(s.Name)}})
			case !found && !v.isGlued(s.Name):
				return v.invalid("servers", "servers.unknown", "name", string(s.Name))
			case !found:
				glued = append(glued, step{Body: &eppxml.HostCreate{Name: string(s.Name), Addrs: orders.Addresses(want)}, Saved: saved})
			case v.isGlued(s.Name):
				have := addresses(s.Name, host.Addresses)
				if add, remove := hostChange(orders.Missing(have, want)), hostChange(orders.Missing(want, have)); add != nil || remove != nil {
					glued = append(glued, step{Body: &eppxml.HostUpdate{Name: string(s.Name), Add: add, Rem: remove}, Saved: saved})
				}
			}
		}
		return nil
	})
	return append(steps, glued...), err
}

func hostChange(addresses []string) *eppxml.HostAddRem {
	if len(addresses) == 0 {
		return nil
	}
	return &eppxml.HostAddRem{Addrs: orders.Addresses(addresses)}
}

// serverParts returns the name servers in the spelling of orders.Parts.
func (v *visit) serverParts(servers []registry.HostAttribute) (parts []string) {
	for _, s := range servers {
		if !v.tld.Policy.HostAttributes {
			s.Addresses = nil
		}
		parts = append(parts, orders.Server(s.Name, s.Addresses))
	}
	return parts
}

func setServers(v *visit) error {
	servers, err := v.parseServers()
	if err != nil {
		return err
	}
	if err := v.requireUnlocked(); err != nil {
		return err
	}
	want := v.serverParts(servers)
	parts := orders.PartsOf(v.domain)
	parts[orders.Servers] = want
	if parts[orders.Signers], err = v.chosenSigners(servers); err != nil {
		return err
	}
	var steps []step
	if !v.tld.Policy.HostAttributes {
		if steps, err = v.hostSteps(servers); err != nil {
			return err
		}
	}
	if err := v.updateParts(parts, steps...); err != nil {
		return err
	}
	for _, name := range v.domain.NameServers {
		if v.isGlued(name) && !slices.Contains(want, string(name)) && !v.isPending {
			// this fails, and the host stays, if another domain uses it
			v.tidyUp(&eppxml.HostDelete{Name: string(name)})
		}
	}
	return nil
}

// signersField returns an empty field for the records that the TLD takes.
func (v *visit) signersField() field {
	f := field{Name: "records", Label: v.text("dnssec.ds"), Hint: v.text("dnssec.ds_hint"), Type: "textarea"}
	if v.tld.Policy.KeyDataInterface {
		f.Label, f.Hint = v.text("dnssec.keys"), v.text("dnssec.keys_hint")
	}
	return f
}

func showSigners(v *visit) (*page, error) {
	f := v.signersField()
	f.Value = strings.Join(orders.PartsOf(v.domain)[orders.Signers], "\n")
	return v.namePage("dnssec.title",
		section{Warning: v.text("dnssec.warning"), Text: v.texts("dnssec.about"), Form: &form{Button: v.text("site.save"), Fields: []field{f}}}), nil
}

// parseSigners reads the records. An empty entry means none.
func (v *visit) parseSigners() ([]string, error) {
	if v.value("records") == "" {
		return nil, nil
	}
	pasted := strings.ToValidUTF8(v.r.Form.Get("records"), "\uFFFD")
	records := typed.Signers(pasted, v.tld.Policy.KeyDataInterface)
	signers, err := orders.ParseSigners(v.tld, v.domain.Name, records)
	switch refused, isRefused := errors.AsType[*registry.Error](err); {
	case !isRefused:
		return signers, err
	case refused.Code == registry.CodeParameterPolicy:
		return nil, v.invalid("records", "dnssec.other_name", "other", refused.Value, "name", idn.Display(string(v.domain.Name)))
	case v.tld.Policy.KeyDataInterface && v.isDS(pasted):
		return nil, v.invalid("records", "dnssec.wants_keys")
	case !v.tld.Policy.KeyDataInterface && v.isKeys(pasted):
		return nil, v.invalid("records", "dnssec.wants_ds")
	default:
		return nil, v.invalid("records", "dnssec.invalid", "line", refused.Value)
	}
}

func (v *visit) isDS(text string) bool {
	_, err := typed.DS(v.domain.Name, text)
	return err == nil
}

func (v *visit) isKeys(text string) bool {
	_, err := zone.ParseKeys(v.domain.Name, typed.Signers(text, true))
	return err == nil
}

func setSigners(v *visit) error {
	want, err := v.parseSigners()
	if err != nil {
		return err
	}
	return v.update(orders.Signers, want)
}
