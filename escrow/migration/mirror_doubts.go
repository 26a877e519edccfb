package migration

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/query/followed"
	"cadastre/registry"
)

// doubts returns a sentence for each sign that the files are wrong or incomplete.
func (m *importer) doubts(f *mirror) ([]string, error) {
	var doubts []string
	if last := f.tld.Following.AsOf; m.asOf.Before(last) {
		doubts = append(doubts,
			fmt.Sprintf("The files are of %s, and would take .%s back from %s.", m.asOf.Format(time.RFC3339), f.tld.Name, last.Format(time.RFC3339)))
	}
	if f.removals > f.usualRemovals() {
		effect := "delete"
		if m.isLimitedToZone() {
			effect = "delete or take out of the zone"
		}
		doubts = append(doubts, fmt.Sprintf("This would %s %d of the %d names of .%s; more than %d is unusual.",
			effect, f.removals, f.names, f.tld.Name, f.usualRemovals()))
	}
	if m.isDifferential() {
		return doubts, nil
	}
	for _, kind := range kinds {
		if found := m.summary.count(kind).Found; found < m.counted[kind] {
			doubts = append(doubts, fmt.Sprintf("The header counts %d %ss, and the deposit has only %d.", m.counted[kind], kindName(kind), found))
		}
	}
	drops, err := m.unusualDrops(f)
	if err != nil {
		return nil, err
	}
	deletions, err := m.zoneDeletionsAtLevel8(f)
	return slices.Concat(doubts, drops, deletions), err
}

func (f *mirror) countInSource(r *record) {
	d := r.GetDomain()
	if len(d.GetNameServers()) > 0 {
		f.inSource[followed.WithServers]++
	}
	if len(d.GetDs())+len(d.GetKeys()) > 0 {
		f.inSource[followed.WithDS]++
	}
	if len(r.GetHost().GetAddresses()) > 0 {
		f.inSource[followed.WithAddresses]++
	}
	f.inSource[followed.WithAddresses] += uint64(len(d.GetHostAttributes()))
	if r.kind() == registry.KindContact {
		f.inSource[followed.Contacts]++
	}
}

// unusualDrops returns a doubt for each kind of data of which the TLD has far more than the files.
// That is the sign of an empty table or column, which would take data away from the names that
// stay.
func (m *importer) unusualDrops(f *mirror) (doubts []string, _ error) {
	for _, c := range []struct {
		list followed.List
		kind registry.ObjectKind
		fact core.ImportFacts
		// explained is how large a drop the deleted names can account for.
		explained uint64
		what      string
	}{
		{followed.WithServers, registry.KindDomain, core.FactNameServers, f.removals, "names with name servers"},
		{followed.WithDS, registry.KindDomain, core.FactSecurity, f.removals, "names with DS records"},
		{followed.WithAddresses, registry.KindHost, core.FactAddresses, 0, "hosts with addresses"},
		{followed.Contacts, registry.KindContact, 0, 0, "contacts"},
	} {
		if !m.complete[c.kind] || m.omitted[c.kind]&c.fact != 0 {
			continue
		}
		var held uint64
		if err := m.eachPage(f, followed.Request{List: c.list}, func(keys []string) { held += uint64(len(keys)) }); err != nil {
			return nil, err
		}
		if held > f.inSource[c.list]+c.explained+max(fewRemovals, held/removalShare) {
			doubts = append(doubts, fmt.Sprintf(".%s has %d %s, and the files have only %d.", f.tld.Name, held, c.what, f.inSource[c.list]))
		}
	}
	return doubts, nil
}
