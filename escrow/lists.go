package escrow

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
)

// tablePages is the address at which IANA publishes the IDN tables of TLDs.
const tablePages = "https://www.iana.org/domains/idn-tables"

// eachTable writes references to the IDN tables that the TLD offers or a written name has, by tag.
func (c *content) eachTable(emit func(key string) bool) {
	set, err := policy.IDNOutline(&c.tld.Policy)
	if err != nil {
		c.err = err
		return
	}
	for _, tag := range set.Tags() {
		c.tables[tag]++
	}
	for _, tag := range slices.Sorted(maps.Keys(c.tables)) {
		page := tablePages
		if table, found := set.Table(tag); found && table.Version != "" {
			page += "/tables/" + string(c.tld.Name) + "_" + strings.ToLower(tag) + "_" + pathSafe(table.Version) + ".txt"
		}
		c.w.open("idnTableRef", "id", tag)
		c.w.leaf("url", page)
		c.w.leaf("urlPolicy", tablePages)
		c.w.close("idnTableRef")
		if !emit(tag) {
			return
		}
	}
}

// pathSafe replaces each character other than an ASCII letter, a digit, a dot or a hyphen with a
// hyphen, so that the text can be used in a URL path.
func pathSafe(s string) string {
	return strings.Map(func(r rune) rune {
		if (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z') || (r >= '0' && r <= '9') || r == '.' || r == '-' {
			return r
		}
		return '-'
	}, s)
}

// maxTakenLabels limits the number of reserved labels that a deposit carries although their names
// are registered. They are all written into one object, which must stay below maxObjectBytes.
// Further labels are only counted.
const maxTakenLabels = 50_000

// eachReserved writes the names that nobody can register as NNDN objects, in the order of their
// labels. RFC 9022 allows a name to be either a domain or an NNDN, not both. So a reserved label
// whose name is registered is kept in takenLabels, for the method patterns to write.
func (c *content) eachReserved(emit func(key string) bool) {
	if c.request.Registrar != "" {
		return
	}
	inCases := c.register.LabelsInCases(c.tld.Name)
	own := c.ownReserved(inCases)
	inPolicy := map[string]bool{}
	for _, label := range c.tld.Policy.ReservedLabels {
		inPolicy[label] = true
	}
	next, stop := iter.Pull(func(yield func(registry.ReservedLabel) bool) { c.register.EachReserved(c.tld.Name, "", yield) })
	defer stop()
	listed, more := next()
	for more || len(own) > 0 {
		label := listed.Label
		class := listed.Class
		isListed := true
		if len(own) > 0 && (!more || own[0] < label) {
			label = own[0]
			class = registry.ClassReserved
			isListed = inPolicy[own[0]]
		} else {
			listed, more = next()
		}
		if len(own) > 0 && own[0] == label {
			own = own[1:]
		}
		name := registry.DomainName(label) + "." + c.tld.Name
		if registry.IsLabelPattern(label) {
			continue
		}
		_, isInCase := slices.BinarySearch(inCases, label)
		_, isRegistered := c.register.Domain(name)
		if _, isTLD := c.register.TLD(name); isTLD || isRegistered {
			c.notHeld.count("open cases that would keep a registered name from being registered again", isInCase)
			if isListed {
				c.keepTaken(registry.ReservedLabel{Label: label, Class: class})
			}
			continue
		}
		c.w.open("NNDN")
		c.w.leaf("aName", string(name))
		if display := idn.Display(string(name)); display != string(name) {
			c.w.leaf("uName", display)
		}
		c.w.leaf("nameState", "blocked")
		if isInCase || class == registry.ClassBlocked { // an allocation token cannot unlock either kind
			c.w.extra("class", registry.ClassBlocked.String())
		}
		c.w.close("NNDN")
		if !emit(label) {
			return
		}
	}
}

func (c *content) keepTaken(entry registry.ReservedLabel) {
	isKept := len(c.takenLabels) < maxTakenLabels
	c.notHeld.count("reservations of labels that are registered", !isKept)
	if isKept {
		c.takenLabels = append(c.takenLabels, entry)
	}
}

// ownReserved returns the labels that the policy of the TLD reserves, those that its own zone
// needs, and those that cases keep from being registered, sorted.
func (c *content) ownReserved(inCases []string) []string {
	p := &c.tld.Policy
	labels := slices.Concat(p.ReservedLabels, inCases)
	needed := []registry.DomainName{p.SacrificialDomain, p.SOAMName}
	for _, server := range p.ApexServers {
		needed = append(needed, server.Name)
	}
	for _, name := range needed {
		if name.IsBelow(c.tld.Name) {
			labels = append(labels, name.AncestorWithLabels(c.tld.Name.Labels()+1).FirstLabel())
		}
	}
	slices.Sort(labels)
	return slices.Compact(labels)
}

// services writes the eppParams object, which lists what the EPP servers offer, as their greeting
// does.
func (c *content) services() {
	w := &c.w
	w.open("eppParams")
	w.leaf("version", "1.0")
	w.leaf("lang", "en")
	for _, uri := range c.request.EPP.Objects {
		w.leaf("objURI", uri)
	}
	if len(c.request.EPP.Extensions) > 0 {
		w.open("svcExtension")
		for _, uri := range c.request.EPP.Extensions {
			w.leaf("epp:extURI", uri)
		}
		w.close("svcExtension")
	}
	w.open("dcp")
	w.b = append(w.b, "<epp:access><epp:all/></epp:access><epp:statement><epp:purpose><epp:admin/><epp:prov/></epp:purpose>"...)
	w.b = append(w.b, "<epp:recipient><epp:ours/><epp:public/></epp:recipient><epp:retention>"...)
	if periods := c.tx.Retention(); periods.IsBounded() { // as in the greeting
		w.empty("epp:stated")
	} else {
		w.empty("epp:indefinite")
	}
	w.b = append(w.b, "</epp:retention></epp:statement>"...)
	w.close("dcp")
	c.patterns()
	w.close("eppParams")
}

// patterns writes the reserved patterns of the policy and of the list. RFC 9022 has no object for
// them, so they go as extras into eppParams, the only object that is about the whole TLD. The
// reserved labels whose names are taken are written there too, each as a pattern that matches only
// itself.
func (c *content) patterns() {
	if c.request.Registrar != "" {
		return
	}
	for _, label := range c.tld.Policy.ReservedLabels {
		if registry.IsLabelPattern(label) {
			c.w.extra(registry.ClassReserved.String()+PatternSuffix, label+"."+string(c.tld.Name))
		}
	}
	for _, pattern := range slices.Concat(c.tld.ReservedPatterns, c.takenLabels) {
		c.w.extra(pattern.Class.String()+PatternSuffix, pattern.Label+"."+string(c.tld.Name))
	}
}
