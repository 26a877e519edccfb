package migration

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/followed"
	"cadastre/registry"
)

// maxAhead is how far the time of a source may lie after registry time. It allows for a wrong time zone.
const maxAhead = 24 * time.Hour

// Follower is what an import into a following TLD needs in addition to the Registry. A following
// TLD copies another registry until it goes live.
type Follower interface {
	// List returns a page of what the TLD holds.
	List(ctx context.Context, request *followed.Request) (*followed.Page, error)
	// Record commits the beginning or the end of the import.
	Record(ctx context.Context, run *fsmpb.ImportRun) error
	// Confirm returns nil if the operator answers the question with yes.
	Confirm(question string) error
}

// mirror holds the state for one following TLD, which the import makes equal to the source.
type mirror struct {
	tld *registry.TLD
	// continues is the id of the deposit that the source builds on; "" if the source is complete.
	continues string
	// run is the number of the import once it has begun.
	run uint64
	// names is the number of names that the TLD had before the import, and removals the number of
	// those that the source has deleted.
	names, removals uint64
	isPattern       map[string]bool
	// newNames maps the name that a host has in this registry to its new name, for the hosts that
	// differential deposits rename.
	newNames map[string]string
	// untracedHost is a host that the differential deposits may rename. In a TLD with host
	// attributes, there is no ROID that would tell.
	untracedHost string
	// inSource counts the objects of the source that belong on some of the TLD's lists.
	inSource map[followed.List]uint64
}

// isDifferential reports whether the source has only the changes since the last import.
func (m *importer) isDifferential() bool { return m.mirror != nil && m.mirror.continues != "" }

// continueLast handles a chain of only differential deposits for a following TLD. It drops the
// deposits that the TLD has taken already, and checks that the others continue from them. The last
// deposit taken may be imported again if it is unchanged. Any other chain is returned as it is,
// since an incremental deposit builds only on its full deposit.
func (m *importer) continueLast(chain []*deposit) []*deposit {
	tld := m.TLDs[registry.DomainName(chain[0].tld)]
	hasOtherKind := slices.ContainsFunc(chain, func(d *deposit) bool { return d.kind != "DIFF" })
	if tld == nil || !tld.IsFollowing() || hasOtherKind || tld.Following.Deposit == "" {
		return chain
	}
	last := tld.Following.Deposit
	m.mirror = &mirror{tld: tld, continues: last, newNames: map[string]string{}}
	for _, d := range chain {
		wasInterrupted := d.watermark.After(tld.Following.AsOf) && !d.watermark.After(tld.Following.RunAsOf)
		if (d.id == last && d.resend != tld.Following.Resend) || (wasInterrupted && d.resend > 0) {
			m.obstruct("%s cannot take back what another version of the deposit %s has changed: name the full deposit before it too, and all between them", d.file, d.id)
		}
	}
	at := slices.IndexFunc(chain, func(d *deposit) bool { return d.prevID == last })
	if at < 0 {
		at = slices.IndexFunc(chain, func(d *deposit) bool { return d.id == last })
	}
	if at < 0 {
		m.obstruct("%s builds on the deposit %s, but the last one that .%s took is %s: name all deposits since then, or a full one",
			chain[0].file, chain[0].prevID, tld.Name, last)
	}
	return chain[max(at, 0):]
}

// findMirror determines whether the files are for following TLDs, and if so sets m.mirror and
// m.mirrors.
func (m *importer) findMirror() error {
	maps.Copy(m.parents, m.tlds)
	names := slices.Sorted(maps.Keys(m.parents))
	slices.SortStableFunc(names, func(a, b registry.DomainName) int { return a.Labels() - b.Labels() })
	for _, name := range names {
		if until := m.TLDs[name].FollowedUntil; !until.IsZero() && !m.AfterFinish {
			m.obstruct(".%s has been live since %s: stop the daily import, or pass --after-finish to correct live names", name, until.Format(time.RFC3339))
		}
	}
	at := slices.IndexFunc(names, func(name registry.DomainName) bool { return m.TLDs[name].IsFollowing() })
	switch {
	case len(names) == 0 && len(m.complete) > 0 && slices.ContainsFunc(slices.Collect(maps.Values(m.TLDs)), (*registry.TLD).IsFollowing):
		m.obstruct("the files have no name of any TLD here, so it is not clear whether they are for one that follows another registry: give the domains too")
		return nil
	case at < 0:
		return nil
	case len(names) > 1 && !m.followTogether(names):
		m.obstruct(".%s follows another registry, and the files have names of other TLDs too: "+
			"import it from files of its own, or choose its part of a zone file with --tld", names[at])
	case m.isPartial:
		m.obstruct(".%s follows another registry, and would lose the names of all other registrars: take a whole deposit", names[at])
	case m.asOf.After(m.Now.Add(maxAhead)):
		m.obstruct("the files are of %s, and registry time is only %s: correct --as-of, or the clock that is wrong",
			m.asOf.Format(time.RFC3339), m.Now.Format(time.RFC3339))
	}
	if m.mirror == nil {
		m.mirror = &mirror{tld: m.TLDs[names[at]]}
	}
	m.mirror.isPattern = map[string]bool{}
	m.mirrors = []*mirror{m.mirror}
	if m.followTogether(names) {
		for _, name := range names[1:] {
			m.mirrors = append(m.mirrors, &mirror{tld: m.TLDs[name]})
		}
	}
	m.summary.Following = &FollowingSummary{TLD: names[at], AsOf: m.asOf}
	for _, pattern := range m.patterns {
		m.mirror.isPattern[pattern.GetKey()] = true
	}
	for _, f := range m.mirrors {
		m.tlds[f.tld.Name] = true
		f.inSource = map[followed.List]uint64{}
		if err := m.listStored(f); err != nil {
			return err
		}
	}
	return nil
}

// eachPage calls fn for the pages of one of the TLD's lists.
func (m *importer) eachPage(f *mirror, request followed.Request, fn func(items []string)) error {
	request.TLD = f.tld.Name
	request.AsOf = m.asOf
	request.ForZoneFile = m.isLimitedToZone()
	for {
		page, err := m.Follower.List(m.ctx, &request)
		if err != nil {
			return err
		}
		f.names = page.Names
		fn(page.Items)
		request.After = page.Next
		if page.Next == "" || m.failed() != nil {
			return m.failed()
		}
	}
}

// storedHostName returns the name of a host that a differential deposit gives only by its ROID, or "".
func (m *importer) storedHostName(roid string) (name string) {
	m.keep(m.eachPage(m.mirror, followed.Request{List: followed.HostName, ROID: registry.ROID(roid)}, func(names []string) {
		if len(names) > 0 {
			name = names[0]
		}
	}))
	return name
}

// leaveStoredName frees the name that a host has in this registry, if differential deposits delete
// or rename the host. records are the host's records, the latest first. name is the host's name
// after all deposits, or "" if it is deleted.
func (m *importer) leaveStoredName(records []*record, name string) {
	first := records[0]
	for _, r := range records {
		if m.rank(r) > 0 {
			first = r
		}
	}
	if name != "" && m.mayHideRenaming(first) {
		m.mirror.untracedHost = name
	}
	held := m.storedHostName(first.GetRoid())
	if held != "" && name != "" && name != held {
		m.mirror.newNames[held] = name
	}
	if name != "" && m.rank(first) == 1 {
		return // no domain of these deposits has its former name, and the registry renames it
	}
	held = cmp.Or(held, first.GetKey())
	switch {
	case name == "" && held != "":
		deletion := first.sibling(registry.KindHost, held, roleDeletion)
		m.keep(m.byName.add(deletion.group(), deletion))
	case name != held:
		m.renamed[held] = append(m.renamed[held], renaming{1, m.rank(first), name})
	}
}

// beginRun asks the operator to confirm each sign that the files are the wrong ones, and then
// records in the registry that an import begins.
func (m *importer) beginRun() error {
	var doubts []string
	for _, f := range m.mirrors {
		more, err := m.doubts(f)
		if err != nil {
			return err
		}
		doubts = append(doubts, more...)
	}
	for _, doubt := range doubts {
		m.askToDecide(nil, "%s", doubt)
		if m.DryRun {
			continue
		}
		if err := m.Follower.Confirm(doubt + " Go on?"); err != nil {
			return err
		}
	}
	if m.DryRun {
		return nil
	}
	for _, f := range m.mirrors {
		f.run = f.tld.Following.Run + 1
		begin := &fsmpb.ImportRun{Tld: string(f.tld.Name), Run: f.run, AsOfMs: m.asOf.UnixMilli(), Continues: f.continues}
		if err := m.Follower.Record(m.ctx, begin); err != nil {
			return err
		}
	}
	return nil
}

func (m *importer) endRun() error {
	for _, f := range m.mirrors {
		if err := m.endRunOf(f); err != nil {
			return err
		}
	}
	return nil
}

func (m *importer) endRunOf(f *mirror) error {
	m.summary.countPolicyDifferences()
	end := &fsmpb.ImportRun{Tld: string(f.tld.Name), Run: f.run, AsOfMs: m.asOf.UnixMilli(), Ends: true, Deposit: m.depositID, Resend: m.resend}
	if m.DryRun {
		m.carryMisfits(end)
		return nil
	}
	page, err := m.Follower.List(m.ctx, &followed.Request{TLD: f.tld.Name, List: followed.Patterns})
	if err != nil {
		return err
	}
	// A name that an earlier deposit lost is not in this one, and shows only in the count.
	if want, isCounted := m.counted[registry.KindDomain]; isCounted && m.isDifferential() && uint64(want) != page.Names {
		m.lose(nil, "the header of the last deposit counts %d domains, and .%s has %d: import a full deposit", want, f.tld.Name, page.Names)
	}
	m.carryMisfits(end)
	return m.Follower.Record(m.ctx, end)
}

// carryMisfits sets the counts of misfits in the command that ends an import. A differential
// deposit does not show whether the objects of earlier deposits fit by now, so their misfits keep
// counting until a complete source has been read back.
func (m *importer) carryMisfits(end *fsmpb.ImportRun) {
	last := m.mirror.tld.Following
	transient := uint64(m.summary.transient)
	end.Misfits = uint64(m.summary.Misfits)
	if earlier := last.Misfits - last.Transient; m.isDifferential() && earlier > 0 {
		end.Misfits = max(end.Misfits, earlier+transient) // the same deposit may come again
		m.lose(nil, "what did not fit in earlier imports still counts (%d): name the last full deposit too, and all since then, to compare everything", earlier)
	}
	if m.has(registry.LevelOneImport) {
		end.Transient = transient
	}
}
