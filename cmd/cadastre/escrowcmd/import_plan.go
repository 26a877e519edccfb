package escrowcmd

import (
	"fmt"
	"maps"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone"
)

// importJob is one command of an import.
type importJob struct {
	line       int // in the file; 0 for hosts, which stand on many
	wave       int // the jobs of one wave need those of the waves before
	delegation *zone.Delegation
	host       registry.DomainName
	complete   bool
	bare       bool // without name servers, which come with a later job
	partial    bool // some of its records were left out, so the rest replaces nothing
	// undelegated is set if the file has no name servers for the name, and the cluster can be told so.
	undelegated bool
}

// importPlan orders what is to be done, and says what of the file cannot be had.
type importPlan struct {
	jobs []importJob
	// omitted are parts of names that the registry cannot take over, notes what nobody misses.
	omitted, notes []zone.Skipped
}

// servedTLDs are the TLDs of the registry.
type servedTLDs []registry.DomainName

// of returns the one that a name is in, which is the longest, or "".
func (s servedTLDs) of(name registry.DomainName) registry.DomainName {
	for ; name != ""; name = name.Parent() {
		if slices.Contains(s, name) {
			return name
		}
	}
	return ""
}

// planner knows what a file and the registry have.
type planner struct {
	tld   *registry.TLD
	tlds  servedTLDs
	hosts map[registry.DomainName]bool // with addresses, in the file
	importPlan
}

// planImport orders what is to be done: hosts outside, then the domains with the hosts below them,
// then, for those that use hosts below other domains, their name servers.
func planImport(c *zone.Contents, tld *registry.TLD, tlds servedTLDs, level uint32) *importPlan {
	anyForm := *tld // whether registrars give keys or DS records is nothing to an import
	anyForm.Policy.KeyDataInterface = false
	p := &planner{tld: &anyForm, tlds: tlds, hosts: map[registry.DomainName]bool{}}
	for _, d := range slices.Concat(c.Delegations, c.Undelegated) {
		for _, h := range d.Hosts {
			p.hosts[h.Name] = true
		}
	}
	external := map[registry.DomainName]bool{}
	var domains, completions []importJob
	canUndelegate := level >= registry.LevelWholeCorrections
	for _, d := range c.Undelegated {
		p.reportUndelegated(d, canUndelegate)
	}
	for _, d := range slices.Concat(c.Undelegated, c.Parked) {
		domains = append(domains, importJob{line: d.Line, wave: 1, delegation: d, bare: true, undelegated: canUndelegate})
	}
	for _, d := range c.Delegations {
		if slices.Contains(tlds, d.Name) {
			p.notes = append(p.notes, zone.Skipped{Line: d.Line, Name: d.Name, Reason: "it is a TLD of its own here, which the zone delegates automatically"})
			continue
		}
		omitted := len(p.omitted)
		d = p.fitting(d)
		partial := len(p.omitted) > omitted
		needsOthers := false
		for _, ns := range d.Servers {
			if tlds.of(ns) == "" {
				external[ns] = true
			} else if ns != d.Name && !ns.IsBelow(d.Name) {
				needsOthers = true
			}
		}
		domains = append(domains, importJob{line: d.Line, wave: 1, delegation: d, bare: needsOthers, partial: partial})
		if needsOthers {
			completions = append(completions, importJob{line: d.Line, wave: 2, delegation: d, complete: true, partial: partial})
		}
	}
	for _, h := range slices.Sorted(maps.Keys(external)) {
		p.jobs = append(p.jobs, importJob{host: h})
	}
	p.jobs = slices.Concat(p.jobs, domains, completions)
	return &p.importPlan
}

// reportUndelegated says what becomes of a name of which the file has only hosts.
func (p *planner) reportUndelegated(d *zone.Delegation, canUndelegate bool) {
	list, reason := &p.notes, "the file has only its hosts, which others use: unless it is refused, it is registered without name servers"
	switch hasAttributes := p.tld.Policy.HostAttributes && len(d.Hosts) > 0; {
	case hasAttributes && canUndelegate:
		reason = "the file has only its hosts, which others use and which can only be its name servers here: unless it is refused, it is registered with clientHold"
	case hasAttributes:
		list, reason = &p.omitted, "delegated to its hosts, which others use, although the file does not delegate it: run cadastre cluster raise-level, and import again"
	case !canUndelegate:
		reason = "registered since others use its hosts; it has no name servers, as in the file, unless it had some here already"
	}
	*list = append(*list, zone.Skipped{Line: d.Line, Name: d.Name, Reason: reason})
}

// fitting returns the delegation without what the registry cannot publish.
func (p *planner) fitting(d *zone.Delegation) *zone.Delegation {
	fit := *d
	fit.Servers = slices.DeleteFunc(slices.Clone(d.Servers), func(ns registry.DomainName) bool {
		if p.tlds.of(ns) != p.tld.Name || p.hosts[ns] {
			return false
		}
		reason := "the file has no address for it"
		if slices.ContainsFunc(p.tld.Policy.ApexServers, func(s registry.ApexServer) bool { return s.Name == ns }) {
			reason = "it is a server of the TLD itself, to which no domain can be delegated"
		}
		p.omitted = append(p.omitted, zone.Skipped{Line: d.Line, Name: d.Name, Reason: fmt.Sprintf("without its name server %s: %s", ns, reason)})
		return true
	})
	fit.DS = slices.DeleteFunc(slices.Clone(d.DS), func(ds registry.DelegationSigner) bool {
		err := policy.CheckDelegationSigner(p.tld, &ds)
		if err != nil {
			p.notes = append(p.notes, zone.Skipped{Line: d.Line, Name: d.Name, Reason: fmt.Sprintf("without a DS record that cannot be published: %v", err)})
		}
		return err != nil
	})
	if len(fit.DS) == 0 && len(d.DS) > 0 {
		p.omitted = append(p.omitted, zone.Skipped{Line: d.Line, Name: d.Name, Reason: "none of its DS records can be published: unless it has some here already, the name is no longer signed for resolvers"})
	} else if slices.ContainsFunc(d.DS, func(ds registry.DelegationSigner) bool { return !ds.IsWellFormed() }) {
		p.omitted = append(p.omitted, zone.Skipped{Line: d.Line, Name: d.Name, Reason: "one of its DS records is malformed"})
	}
	return &fit
}

func (j *importJob) name() string {
	if j.delegation == nil {
		return string(j.host)
	}
	return string(j.delegation.Name)
}

// leaveOut takes a name server off the job; it reports whether the job had it.
func (j *importJob) leaveOut(ns registry.DomainName) bool {
	at := slices.Index(j.delegation.Servers, ns)
	if at < 0 || j.bare {
		return false
	}
	without := *j.delegation
	without.Servers = slices.Delete(slices.Clone(without.Servers), at, at+1)
	j.delegation, j.partial = &without, true
	return true
}

// command makes the job's command.
func (j *importJob) command(o *importOptions) *fsmpb.Command {
	if j.delegation == nil {
		return &fsmpb.Command{Body: &fsmpb.Command_HostImport{HostImport: &fsmpb.HostImport{Registrar: o.registrar, Name: string(j.host)}}}
	}
	d := j.delegation
	c := &fsmpb.DomainImport{Registrar: o.registrar, Name: string(d.Name), PeriodYears: o.period, Registrant: o.registrant, Charged: o.charged, Premium: o.premium, Complete: j.complete}
	c.Corrects, c.Undelegated = o.level >= registry.LevelImportCorrection && !j.partial, j.undelegated
	if !j.bare {
		for _, ns := range d.Servers {
			c.NameServers = append(c.NameServers, string(ns))
		}
	}
	for _, h := range d.Hosts {
		host := &fsmpb.ImportedHost{Name: string(h.Name)}
		for _, addr := range h.Addresses {
			host.Addresses = append(host.Addresses, addr.AsSlice())
		}
		c.Hosts = append(c.Hosts, host)
	}
	for _, ds := range d.DS {
		c.Ds = append(c.Ds, &fsmpb.DelegationSigner{
			KeyTag: uint32(ds.KeyTag), Algorithm: uint32(ds.Algorithm), DigestType: uint32(ds.DigestType), Digest: ds.Digest,
		})
	}
	return &fsmpb.Command{Body: &fsmpb.Command_DomainImport{DomainImport: c}}
}
