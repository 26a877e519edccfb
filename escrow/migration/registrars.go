package migration

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxRegistrars limits the number of registrars, which are kept in memory. It is several times
	// as many as IANA has ever listed.
	maxRegistrars = 20_000
	// byIANAID is the prefix of the id of a registrar that the CSV model names by its IANA number.
	byIANAID = "iana-"
)

// registrarFields returns pointers to the fields in which an object names registrars.
func registrarFields(r *record) []*string {
	if t := r.GetTransfer(); t != nil {
		return []*string{&r.Sponsor, &r.Creator, &r.Updater, &t.Requester, &t.Losing}
	}
	return []*string{&r.Sponsor, &r.Creator, &r.Updater}
}

func (m *importer) recordRegistrars(r *record) {
	if r.kind() == registry.KindRegistrar {
		m.registrars[r.GetKey()] = r
	}
	for _, id := range registrarFields(r) {
		if *id != "" && m.registrars[*id] == nil {
			m.registrars[*id] = r.sibling(registry.KindRegistrar, *id, roleMention)
		}
	}
	if len(m.registrars) > maxRegistrars {
		m.keep(fmt.Errorf("%s:%d: the files name more than %d registrars", m.files[r.file], r.line, maxRegistrars))
	}
}

// localID returns the id that a registrar of the source has in this registry.
func (m *importer) localID(id string) string { return cmp.Or(m.registrarIDs[id], id) }

// matchRegistrars checks how the source's registrars map to this registry's. It blocks the import
// if a registrar could get names only because a different registrar had the same id in the source.
func (m *importer) matchRegistrars() error {
	targets := map[string]bool{}
	spellings := map[string]int{}
	isUsed := map[string]bool{}
	for old := range m.registrars {
		if m.registrarIDs[old] != "" {
			targets[m.registrarIDs[old]] = true
			isUsed[foldRegistrar(old)] = true
		}
	}
	for _, old := range slices.Sorted(maps.Keys(m.registrarIDs)) {
		if !isUsed[foldRegistrar(old)] {
			m.note(nil, "the id %s is mapped, and the files have no such registrar", old)
		}
	}
	for _, old := range slices.Sorted(maps.Keys(m.registrars)) {
		if m.registrarIDs[old] == "" {
			spellings[strings.ToLower(old)]++
		}
		number := fmt.Sprint(byIANAID, m.registrars[old].GetRegistrar().GetIanaId())
		if named := m.registrars[number]; named != nil && named.role == roleMention && number != old {
			m.registrarIDs[number] = cmp.Or(m.registrarIDs[number], m.localID(old))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.Registrars)) { // a differential deposit lacks the registrars that have not changed
		if number := fmt.Sprint(byIANAID, m.Registrars[id].IANAID); m.isDifferential() &&
			m.registrars[number] != nil && slices.Contains(m.Registrars[id].TLDs, m.mirror.tld.Name) {
			m.registrarIDs[number] = cmp.Or(m.registrarIDs[number], string(id))
		}
	}
	for _, old := range slices.Sorted(maps.Keys(m.registrars)) {
		number := m.registrars[old].GetRegistrar().GetIanaId()
		id, err := registry.ParseRegistrarID(m.localID(old))
		switch have := m.Registrars[id]; {
		case err != nil:
			m.obstruct("the registrar %.*q needs an id of 3 to 16 letters, digits, hyphens or underscores: "+
				"map it to one (old,new), for tables under [registrar_ids]",
				maxQuotedChars, m.localID(old))
			m.registrarIDs[old] = suggestedID(m.localID(old)) // only a dry run goes on, and then shows what else its objects lack
		case m.registrarIDs[old] != "":
		case have == nil && m.registrars[old].role == roleMention && spellings[strings.ToLower(old)] > 1:
			m.obstruct("the registrar %s also appears in a different letter case: map it (old,new), to itself if it is a separate registrar", old)
		case targets[old] && have == nil:
			m.obstruct("another registrar is mapped to %s, which the files have too: map that as well, to itself if they are to be one", old)
		case have != nil && have.IANAID != 0 && number != 0 && have.IANAID != number:
			m.obstruct("the registrar %s has the IANA number %d there and %d here: map it (old,new), to itself if they are the same", old, number, have.IANAID)
		}
	}
	return nil
}

func (m *importer) sendRegistrars() error {
	tlds := slices.Sorted(maps.Keys(m.tlds))
	currency := ""
	if paid := slices.Concat(tlds, slices.Sorted(maps.Keys(m.TLDs))); len(paid) > 0 {
		currency = m.TLDs[paid[0]].Policy.Currency
	}
	out := &outbox{importer: m, after: func(r *record, outcome core.ImportOutcome) { m.reportRegistrar(r, outcome, tlds) }}
	sent := map[string]bool{}
	for _, r := range slices.SortedFunc(maps.Values(m.registrars), func(a, b *record) int {
		return cmp.Or(cmp.Compare(a.role, b.role), strings.Compare(a.GetKey(), b.GetKey()))
	}) {
		r.Key = m.localID(r.GetKey())
		if sent[r.GetKey()] {
			continue
		}
		sent[r.GetKey()] = true
		c := r.GetRegistrar()
		c.Currency = cmp.Or(c.GetCurrency(), currency)
		for _, tld := range tlds {
			c.Tlds = append(c.Tlds, string(tld))
		}
		// try without the public data, since all the registrar's objects depend on its import
		if err := core.ValidateImported(r.ImportedObject); err != nil {
			c.Public = (&fsmpb.RegistrarPublic{})
			if core.ValidateImported(r.ImportedObject) == nil {
				m.loseNamed(lossPostal, r, "without its address and numbers: %v", err)
			}
		}
		if err := out.add(r); err != nil {
			return err
		}
	}
	return out.flush()
}

func (m *importer) reportRegistrar(r *record, outcome core.ImportOutcome, tlds []registry.DomainName) {
	if have := m.Registrars[registry.RegistrarID(r.GetKey())]; have != nil {
		if !m.delegations.isWholeSource() && (m.mirror == nil || m.mirror.tld.Following.AsOf.IsZero()) {
			m.note(r, "the registrar exists here already and gets the objects")
		}
		for _, tld := range tlds {
			if !slices.Contains(have.TLDs, tld) {
				m.note(r, "it is not accredited for .%s here", tld)
			}
		}
	}
	if outcome != core.ImportCreated {
		return
	}
	m.note(r, "made, disabled; its state at the old registry: %s", cmp.Or(strings.Join(r.GetStatuses(), " "), "not given"))
	var same registry.RegistrarID
	for id, have := range m.Registrars {
		if have.IANAID != 0 && have.IANAID == r.GetRegistrar().GetIanaId() {
			same = max(same, id)
		}
	}
	if same != "" {
		m.note(r, "%s has the same IANA number here; if they are one, map it (old,new)", same)
	}
}
