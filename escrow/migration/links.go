package migration

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A domain gets only contacts that were imported with it, because a contact that this registry
// already has under the same id may be a different person. To match them, the ids that domains name
// are sorted together with the ids of the imported contacts. The sort key is the id in lower case,
// followed by one of these suffixes:
const (
	linkListed  = "\x00\x00" // the line has the id of a contact in the files, whatever becomes of it
	linkArrived = "\x00\x01" // the line has the id in the source and the id in this registry
	linkNamed   = "\x00\x02" // the line has the id and the domain
	linkROID    = "\x00\x03" // the key is a ROID, the line its object
)

func (m *importer) recordContacts(domain *record) {
	ids := []string{domain.GetDomain().GetRegistrant()}
	for _, c := range domain.GetDomain().GetContacts() {
		ids = append(ids, c.GetId())
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if id != "" {
			m.keep(m.links.Add([]byte(strings.ToLower(id)+linkNamed), id+"\x00"+domain.GetKey()))
		}
	}
}

func (m *importer) recordListedContact(r *record) {
	if r.kind() == registry.KindContact {
		m.keep(m.links.Add([]byte(strings.ToLower(r.GetKey())+linkListed), r.GetKey()))
	}
}

func (m *importer) recordLocalContact(r *record, outcome core.ImportOutcome) {
	if m.mirror != nil && !m.DryRun {
		return
	}
	local := r.GetKey()
	if outcome&core.ImportOtherID != 0 {
		local = string(core.OtherContactID(r.ImportedObject))
	}
	m.keep(m.links.Add([]byte(strings.ToLower(r.GetKey())+linkArrived), r.GetKey()+"\x00"+local))
}

// recordROID records an object's ROID, so that a dry run finds duplicate ROIDs. In a real run, the
// registry finds them when the second object arrives.
func (m *importer) recordROID(r *record) {
	if m.DryRun && r.GetRoid() != "" {
		m.keep(m.links.Add([]byte(r.GetRoid()+linkROID), kindName(r.kind())+" "+r.GetKey()))
	}
}

// amendLinks updates the domains whose contacts have another id here, or were not imported.
func (m *importer) amendLinks() error {
	defer m.links.Remove()
	group := ""
	holder := ""
	arrived := map[string]string{}
	var listed []string
	return m.links.Each(func(key []byte, line string) error {
		next := key[:len(key)-len(linkNamed)]
		mark := string(key[len(key)-len(linkNamed):])
		if string(next) != group {
			group, holder, listed = string(next), "", listed[:0]
			clear(arrived)
		}
		id, rest, _ := strings.Cut(line, "\x00")
		switch {
		case mark == linkROID && holder == "":
			holder = line
		case mark == linkROID:
			m.loseNamed(core.LossROID, nil, "the %s and the %s have the same ROID, %s: one gets another", holder, line, group)
		case mark == linkListed:
			listed = append(listed, id)
		case mark == linkArrived:
			arrived[id] = rest
			if m.DryRun && len(arrived) > 1 {
				m.loseNamed(core.LossContactID, nil, "the id of the contact %s differs from another by case alone: one gets another id", id)
			}
		default:
			local := id
			if len(listed) == 1 && !m.damaged[registry.KindContact] { // it may be written in another case
				local = listed[0]
			}
			if m.mirror == nil { // otherwise the registry knows what became of the source's contacts
				local = arrived[local]
			} else if m.DryRun && arrived[local] == "" {
				missing := (&record{}).sibling(registry.KindContact, local, roleMissing)
				m.keep(m.domains.add(rest, missing))
				m.keep(m.absent.add(missing.group(), missing))
			}
			if local == id {
				break
			}
			m.keep(m.domains.add(rest, &record{ImportedObject: &fsmpb.ImportedObject{Kind: uint32(registry.KindContact), Key: id, Roid: local}, role: roleRelink}))
		}
		return m.failed()
	})
}

// relink replaces the ids of a domain's contacts according to ids. A contact that maps to "" is
// removed.
func (m *importer) relink(domain *record, ids map[string]string) {
	d := domain.GetDomain()
	replace := func(id *string, as string, fact core.ImportFacts) {
		if local, found := ids[*id]; found {
			if local == "" {
				domain.Untold |= uint32(fact) // so that a contact from an earlier import is kept
				m.loseNamed(core.LossContacts, domain,
					"without its %s contact %.*s, which is not in the files or was not taken; a name that is already here keeps the one that it has",
					as, maxQuotedChars, *id)
			} else if strings.EqualFold(local, *id) {
				m.note(domain, "its %s contact %.*s is taken to be %.*s, which differs only in case", as, maxQuotedChars, *id, maxQuotedChars, local)
			}
			*id = local
		}
	}
	replace(&d.Registrant, "registrant", core.FactRegistrant)
	for _, c := range d.GetContacts() {
		replace(&c.Id, c.GetRole(), core.FactContacts)
	}
	d.Contacts = slices.DeleteFunc(d.Contacts, func(c *fsmpb.DomainContact) bool { return c.GetId() == "" })
}
