package migration

import (
	"cmp"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// sendMirror asks the registry about the objects, and then sends only those that differ, so that no
// others enter the log. It returns results as if all had been sent. Several may run at once.
func (m *importer) sendMirror(f *mirror, commands []*fsmpb.ObjectImport) ([]*fsmpb.Result, error) {
	results, err := m.call(commands, m.followedSource(f), Check)
	if err != nil || m.DryRun {
		return results, err
	}
	var writes []*fsmpb.ObjectImport
	var checks []*fsmpb.Result
	for i, c := range commands {
		write := &fsmpb.ObjectImport{}
		for j, o := range c.GetObjects() {
			if isChange(results[i].GetImported()[j]) {
				write.Objects = append(write.Objects, o)
			}
		}
		if len(write.GetObjects()) > 0 {
			writes = append(writes, write)
			checks = append(checks, results[i])
		}
	}
	if len(writes) == 0 {
		return results, nil
	}
	written, err := m.call(writes, m.followedSource(f), Write)
	for i := range written {
		mergeResult(checks[i], written[i])
	}
	return results, err
}

// followedSource returns nil for a live TLD, which has no mirror.
func (m *importer) followedSource(f *mirror) *fsmpb.FollowedSource {
	if f == nil {
		return nil
	}
	return &fsmpb.FollowedSource{
		Tld: string(f.tld.Name), Run: f.run, AsOfMs: m.asOf.UnixMilli(), IsZoneFile: m.isLimitedToZone(),
	}
}

// isLimitedToZone reports whether the source is only a zone file, and the registry keeps the data
// that a zone file cannot show.
func (m *importer) isLimitedToZone() bool {
	return m.delegations.isWholeSource() && m.has(registry.LevelSourceLimits)
}

// mergeResult merges the result of a write into the result of the preceding check. For the changed
// objects, the write's outcomes and findings replace those of the check. Only the check compares
// policies, so its findings about the policy stay.
func mergeResult(check, written *fsmpb.Result) {
	check.Errors = slices.DeleteFunc(check.Errors, func(e *fsmpb.FieldError) bool {
		return isChange(check.GetImported()[e.GetObject()]) && e.GetField() != string(core.LossPolicy)
	})
	var places []uint32
	for i, outcome := range check.GetImported() {
		if isChange(outcome) {
			check.Imported[i] = written.GetImported()[len(places)]
			places = append(places, uint32(i))
		}
	}
	for _, e := range written.GetErrors() {
		e.Object = places[e.GetObject()]
		check.Errors = append(check.Errors, e)
	}
	slices.SortStableFunc(check.Errors, func(a, b *fsmpb.FieldError) int { return int(a.GetObject()) - int(b.GetObject()) })
}

// mirrorReserved sends reserved names to a following TLD as imported objects, so that the registry
// knows that they come from the source.
func (m *importer) mirrorReserved(records []*record) error {
	out := &outbox{importer: m}
	for _, r := range records {
		r.ReservedClass, r.IsPattern = uint32(cmp.Or(r.reservedClass(), registry.ClassReserved)), m.mirror.isPattern[r.GetKey()]
		if err := out.add(r); err != nil {
			return err
		}
	}
	return out.flush()
}
