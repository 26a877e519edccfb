package migration

import (
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// Tables and zone files may contain several levels, such as xx and co.xx. In this registry each
// level is a separate following TLD, so a run hands each object to the TLDs that it concerns.

// followTogether reports whether one run can import all the TLDs. They must all be following and
// share their last label, and the source must not be a deposit, since a deposit is of one TLD.
func (m *importer) followTogether(names []registry.DomainName) bool {
	return len(m.summary.Deposits) == 0 && !slices.ContainsFunc(names, func(name registry.DomainName) bool {
		return !m.TLDs[name].IsFollowing() || name.AncestorWithLabels(1) != names[0].AncestorWithLabels(1)
	})
}

// mirrorOf returns the mirror of the TLD in which a domain or host lies, and otherwise the first.
func (m *importer) mirrorOf(r *record) *mirror {
	for _, f := range m.mirrors[1:] {
		if m.levelOf(r.GetKey()) == f.tld.Name {
			return f
		}
	}
	return m.mirror
}

// concerns reports whether a TLD is to get the record. Names of any level may use a contact, and an
// earlier run for any one level may have brought a host that is deleted now.
func (m *importer) concerns(f *mirror, r *record) bool {
	return r.kind() == registry.KindContact || (r.kind() == registry.KindHost && r.GetIsRemoved()) || m.mirrorOf(r) == f
}

// askMirrors sends each record to the following TLDs that it concerns, and merges their answers
// into one answer for each record.
func (m *importer) askMirrors(records []*record, mode Mode) ([]answer, error) {
	merged := make([]answer, len(records))
	for _, f := range m.mirrors {
		var share []*record
		var indexes []int
		for i, r := range records {
			if m.concerns(f, r) {
				share = append(share, r)
				indexes = append(indexes, i)
			}
		}
		answers, err := m.ask(f, share, mode)
		if err != nil {
			return nil, err
		}
		for i, a := range answers {
			if a.replaces(merged[indexes[i]]) {
				merged[indexes[i]] = a
			}
		}
	}
	return merged, nil
}

// replaces reports whether an answer about an object says more than the answer of an earlier TLD.
// Of the TLDs that share an object, the first writes it and the last deletes it.
func (a answer) replaces(earlier answer) bool {
	switch earlier.outcome {
	case 0:
		return true
	case core.ImportPresent:
		return a.outcome != core.ImportPresent || len(a.remarks) > len(earlier.remarks)
	case core.ImportRemoved:
		return a.outcome != core.ImportPresent || len(a.remarks) > 0
	default:
		return a.outcome == core.ImportRefused
	}
}
