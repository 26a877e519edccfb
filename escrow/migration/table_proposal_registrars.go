package migration

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"cadastre/registry"
)

// writeRegistrars lists the registrars that the tables call by anything but an id of this registry.
// A line is settled only if exactly one registrar here has that name.
func (p *proposal) writeRegistrars() {
	names := p.valuesFor(func(field string) bool { return field == "sponsor" })
	hasTable := slices.ContainsFunc(p.tables, func(t *sample) bool { return t.kind == registry.KindRegistrar })
	known := &tableMap{}
	known.foldRegistrars(p.registrars)
	names = slices.DeleteFunc(names, func(name string) bool {
		id, err := registry.ParseRegistrarID(name)
		return p.registrars[id] != nil || (err == nil && hasTable) || known.foldedRegistrars[foldRegistrar(name)] != ""
	})
	// one line serves all capitals, and the spelling with the fewest stands for them
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(strings.Compare(foldRegistrar(a), foldRegistrar(b)), strings.Compare(b, a))
	})
	names = slices.CompactFunc(names, func(a, b string) bool { return foldRegistrar(a) == foldRegistrar(b) })
	if len(names) == 0 {
		return
	}
	p.line("\n[registrar_ids]")
	p.line("# Give each its id here (cadastre registrar list), and remove any #. A new id makes a registrar, disabled.")
	names = names[:min(len(names), maxProposedWords)]
	newIDs := p.newRegistrarIDs(names)
	for _, name := range names {
		ids := p.registrarsCalled(name)
		if len(ids) == 1 {
			p.line("%s = %q", quoted(name), ids[0])
		} else {
			p.line("# %s = %q", quoted(name), newIDs[foldSpelling(name)])
		}
	}
}

// newRegistrarIDs suggests an id for each folded name. Only names that differ in nothing but case
// share one, also with a registrar that is here.
func (p *proposal) newRegistrarIDs(names []string) map[string]string {
	ids := map[string]string{}
	owners := map[string]string{} // the folded names by their folded ids
	for id := range p.registrars {
		owners[foldSpelling(string(id))] = foldSpelling(string(id))
	}
	for _, name := range names {
		folded := foldSpelling(name)
		id := suggestedID(name)
		if owner := owners[foldSpelling(id)]; owner != "" && owner != folded {
			id = hashedID(folded)
		}
		ids[folded] = id
		owners[foldSpelling(id)] = folded
	}
	return ids
}

func (p *proposal) registrarsCalled(name string) []registry.RegistrarID {
	return slices.DeleteFunc(slices.Collect(maps.Keys(p.registrars)), func(id registry.RegistrarID) bool {
		return foldRegistrar(p.registrars[id].Name) != foldRegistrar(name)
	})
}

// suggestedID returns a valid id for a registrar, which resembles its name if that has Latin letters.
func suggestedID(name string) string {
	_, err := registry.ParseRegistrarID(name)
	if err == nil {
		return name
	}
	plain := strings.Map(func(c rune) rune {
		if c == ' ' || c == '-' || ('a' <= c && c <= 'z') || ('0' <= c && c <= '9') {
			return c
		}
		return -1
	}, norm.NFD.String(strings.ToLower(name)))
	id := strings.Join(strings.Fields(plain), "-")
	id = strings.Trim(id[:min(len(id), registry.MaxClientIDChars)], "-")
	if len(id) < registry.MinClientIDChars {
		return hashedID(name)
	}
	return id
}
