package imports

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

func stamp(at time.Time) string { return at.Format(time.RFC3339) }

func (s *story) write(name, text string) string {
	path := filepath.Join(s.dir, name)
	s.require(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// typed writes some names in capitals, as old data have them.
func (s *story) typed(name string) string {
	if s.isMessy && len(name)%3 == 0 {
		return strings.ToUpper(name)
	}
	return name
}

// table writes rows in a random order.
func (s *story) table(name, headings string, rows []string) string {
	s.old.random.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	return s.write(name, headings+"\n"+strings.Join(rows, "\n")+"\n")
}

// writeTables returns the arguments of their import. Messy ones lack a host and a contact, and have a name twice.
func (s *story) writeTables(o *old) []string {
	common := func(of origin) string {
		if !s.hasROIDs {
			of.roid = ""
		}
		return strings.Join([]string{of.roid, of.sponsor, stamp(of.created)}, ",")
	}
	var domains, hosts, contacts []string
	for _, name := range keys(o.domains) {
		d := o.domains[name]
		domains = append(domains, strings.Join([]string{
			s.typed(name), common(d.origin), stamp(d.expires), d.registrant, s.typed(strings.Join(d.servers, ";")), strings.Join(d.ds, ";"), strings.Join(d.statuses(), ";"),
		}, ","))
	}
	for _, name := range keys(o.hosts) {
		hosts = append(hosts, strings.Join([]string{s.typed(name), common(o.hosts[name].origin), o.hosts[name].address}, ","))
	}
	for _, id := range keys(o.contacts) {
		c := o.contacts[id]
		contacts = append(contacts, strings.Join([]string{id, common(c.origin), c.name, c.email, "Oslo", "NO"}, ","))
	}
	if s.isMessy {
		domains, contacts = append(domains, pick(o, domains...)), contacts[1:]
		if at := slices.IndexFunc(hosts, func(row string) bool { return strings.HasPrefix(row, "ns.name") }); at >= 0 && !o.hasAttributes {
			hosts = slices.Delete(hosts, at, at+1)
		}
	}
	return []string{
		"csv", "--as-of", stamp(o.now), "--domains", s.table("domains.csv", "name,roid,sponsor,created_at,expires_at,registrant,name_servers,ds,statuses", domains),
		"--hosts", s.table("hosts.csv", "name,roid,sponsor,created_at,addresses", hosts),
		"--contacts", s.table("contacts.csv", "id,roid,sponsor,created_at,name,email,city,country_code", contacts),
	}
}

const sheetHeadings = "name,sponsor,expires_at,registrant_name,registrant_email,registrant_city,registrant_country_code"

// writeSheet has each name with its holder, and leaves the rest to the zone files.
func (s *story) writeSheet() string {
	var rows []string
	for _, name := range keys(s.old.domains) {
		d := s.old.domains[name]
		c := s.old.contacts[d.registrant]
		rows = append(rows, strings.Join([]string{s.typed(name), d.sponsor, stamp(d.expires), c.name, c.email, "Oslo", "NO"}, ","))
	}
	return s.table("sheet.csv", sheetHeadings, rows)
}

// writeZones returns a file for each level. That of the TLD delegates the others, and repeats the
// addresses that its own names need from them.
func (s *story) writeZones() (files []string) {
	lines := map[string][]string{}
	for _, level := range s.old.levels[1:] {
		lines["xx"] = append(lines["xx"], level+". 3600 IN NS a.nic.test.")
	}
	isInTLD := func(name string) bool { return levelOf(name) == "xx" }
	for _, record := range keys(s.old.zone()) {
		owner, rest, _ := strings.Cut(record, " ")
		if strings.HasPrefix(rest, "NS ") {
			rest += "."
		}
		line := s.typed(owner) + ". 3600 IN " + rest
		lines[levelOf(owner)] = append(lines[levelOf(owner)], line)
		if !isInTLD(owner) && slices.ContainsFunc(s.old.users(owner), isInTLD) {
			lines["xx"] = append(lines["xx"], line)
		}
	}
	for _, level := range s.old.levels {
		files = append(files, s.table(level+".zone", level+". 3600 IN SOA a.nic.test. h.nic.test. 1 1800 900 604800 300", lines[level]))
	}
	return files
}

// elements writes pairs of a name and a text, and leaves out those without a text.
func elements(prefix string, pairs ...string) (xml string) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			xml += fmt.Sprintf("<%[1]s:%[2]s>%[3]s</%[1]s:%[2]s>", prefix, pair[0], pair[1])
		}
	}
	return xml
}

func (of origin) xml(prefix string) string {
	return elements(prefix, "clID", of.sponsor, "crRr", "oldreg", "crDate", stamp(of.created))
}

func addressXML(element, address string) string {
	if address == "" {
		return ""
	}
	return fmt.Sprintf(`<%[1]s ip="%[2]s">%[3]s</%[1]s>`, element, map[bool]string{false: "v4", true: "v6"}[strings.Contains(address, ":")], address)
}

func (o *old) domainXML(name string) string {
	d := o.domains[name]
	var statuses, servers, signers string
	for _, status := range d.statuses() {
		statuses += `<rdeDomain:status s="` + status + `"/>`
	}
	for _, server := range d.servers {
		switch {
		case !o.hasAttributes:
			servers += elements("domain", "hostObj", server)
		case above(server) == name:
			servers += elements("domain", "hostAttr", elements("domain", "hostName", server)+addressXML("domain:hostAddr", o.hosts[server].address))
		default:
			servers += elements("domain", "hostAttr", elements("domain", "hostName", server))
		}
	}
	for _, ds := range d.ds {
		part := strings.Fields(ds)
		signers += elements("secDNS", "dsData", elements("secDNS", "keyTag", part[0], "alg", part[1], "digestType", part[2], "digest", part[3]))
	}
	return elements("rdeDomain", "name", name, "roid", d.roid) + statuses + elements("rdeDomain", "registrant", d.registrant, "ns", servers) + d.xml("rdeDomain") +
		elements("rdeDomain", "exDate", stamp(d.expires), "secDNS", signers)
}

// deposited is one object in a deposit, with the element that deletes it.
type deposited struct{ prefix, content, deletion string }

// deposited returns the objects by their ROIDs.
func (o *old) deposited() map[string]deposited {
	all := map[string]deposited{}
	for name, d := range o.domains {
		all[d.roid] = deposited{"rdeDomain", elements("rdeDomain", "domain", o.domainXML(name)), elements("rdeDomain", "name", name)}
	}
	for name, h := range o.hosts {
		if content := elements("rdeHost", "name", name, "roid", h.roid) + addressXML("rdeHost:addr", h.address) + h.xml("rdeHost"); !o.hasAttributes {
			all[h.roid] = deposited{"rdeHost", elements("rdeHost", "host", content), elements("rdeHost", "roid", h.roid)}
		}
	}
	for id, c := range o.contacts {
		postal := `<rdeContact:postalInfo type="int">` + elements("contact", "name", c.name, "addr", elements("contact", "city", "Oslo", "cc", "NO")) + "</rdeContact:postalInfo>"
		content := elements("rdeContact", "id", id, "roid", c.roid) + postal + elements("rdeContact", "email", c.email) + c.xml("rdeContact")
		all[c.roid] = deposited{"rdeContact", elements("rdeContact", "contact", content), elements("rdeContact", "id", id)}
	}
	return all
}

// writeDeposit writes the changes since an earlier state, or a full deposit if that is nil.
func (s *story) writeDeposit(before *old, number int) string {
	kind, was, is := `type="FULL"`, map[string]deposited{}, s.old.deposited()
	if before != nil {
		kind, was = fmt.Sprintf(`type="DIFF" prevId="%d"`, number-1), before.deposited()
	}
	var deletes, contents, counts, spaces strings.Builder
	counted := map[string]int{}
	for _, roid := range keys(is) {
		if counted[is[roid].prefix]++; is[roid] != was[roid] {
			contents.WriteString(is[roid].content + "\n")
		}
	}
	for _, roid := range keys(was) {
		if _, stays := is[roid]; !stays {
			deletes.WriteString(elements(was[roid].prefix, "delete", was[roid].deletion))
		}
	}
	for _, prefix := range keys(counted) {
		fmt.Fprintf(&counts, `<rdeHeader:count uri="urn:ietf:params:xml:ns:%s-1.0">%d</rdeHeader:count>`, prefix, counted[prefix])
	}
	for _, prefix := range strings.Fields("rde rdeHeader rdeDomain rdeHost rdeContact domain contact") {
		fmt.Fprintf(&spaces, ` xmlns:%[1]s="urn:ietf:params:xml:ns:%[1]s-1.0"`, prefix)
	}
	header := elements("rdeHeader", "header", elements("rdeHeader", "tld", "xx")+counts.String())
	return s.write(fmt.Sprint(number, ".xml"), fmt.Sprintf(`<rde:deposit %s id="%d"%s xmlns:secDNS="urn:ietf:params:xml:ns:secDNS-1.1">%s</rde:deposit>`,
		kind, number, spaces.String(), elements("rde", "watermark", stamp(s.old.now), "deletes", deletes.String(), "contents", header+contents.String())))
}
