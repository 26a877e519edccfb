// Package migration imports the objects of another registry. Its readers for deposits (RFC 8909,
// RFC 9022), tables and zone files all yield the same records. It reads all files before it changes
// anything, sorts on disk, and then sends registrars, contacts, hosts and domains to the registry
// in that order. At the end it reads the objects and the zone back, and reports how they differ
// from the source (read_back.go).
//
// It keeps no state: a second run asks the registry what is there, and continues where the first
// run ended. For a TLD that follows the other registry, it also deletes what the source no longer
// has (mirror.go).
//
// Start with run.go.
package migration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/linesort"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/zone"
)

// Mode says what the registry is to do with objects.
type Mode uint8

// The modes.
const (
	Write Mode = iota
	// Check says what Write would do.
	Check
	// ReadBack is like Check, for objects that have been written together with all that they refer
	// to.
	ReadBack
)

// Registry is the registry into which the objects are imported.
type Registry interface {
	// Import returns a result for each command. Several calls may be under way.
	Import(ctx context.Context, commands []*fsmpb.ObjectImport, mode Mode) ([]*fsmpb.Result, error)
	// AwaitZone returns "" once the changes so far are published, or else why they are not.
	AwaitZone(ctx context.Context, tld registry.DomainName) (whyNot string, err error)
	// EachPublished calls fn for the records of a zone. It may leave out the records that DNSSEC
	// signing adds.
	EachPublished(ctx context.Context, tld registry.DomainName, fn func(*zone.Record)) error
	// Reserve puts labels on a TLD's list of reserved labels. A *registry.Error is a refusal.
	Reserve(ctx context.Context, tld registry.DomainName, labels []string, class registry.ReservedClass) error
}

// Source is the input of an import: Deposits, Tables or a ZoneFile.
type Source interface {
	read(m *importer) error
}

// Options configures an import.
type Options struct {
	Registry Registry
	Follower Follower
	// TLDs, Registrars and Now are the registry's.
	TLDs       map[registry.DomainName]*registry.TLD
	Registrars map[registry.RegistrarID]*registry.Registrar
	Now        time.Time
	DryRun     bool
	// IsRehearsed says that the registry publishes only after the import has ended.
	IsRehearsed bool
	// Accept has the names of the losses that do not make the import fail, in addition to those
	// that the map accepts. Some of them stop an import into a live TLD unless they are accepted.
	Accept []string
	// Premium gives imported names that are on the list of premium names the classes and prices of
	// that list.
	Premium bool
	// AfterFinish allows an import into a TLD that has stopped following.
	AfterFinish bool
	// Level is the feature level of the cluster.
	Level uint32
	// Zone is the file with the last zone of the other registry, "" for none.
	Zone string
	// Dir is the directory for temporary files.
	Dir string
	// Report gets a line for each finding, first for those that need a decision.
	Report io.Writer
	// Progress, if set, is told how many objects have been handed over.
	Progress func(done, all int)
}

// importer holds the state of a running import.
type importer struct {
	*Options
	ctx     context.Context
	summary Summary
	// err is the first error of the disk. keep stores it, and loops check it with failed.
	err      error
	blockers []string
	files    []string
	phones   typed.Phones
	// ranks has the place of each deposit in the order of time, starting at 1. It is 0 for a
	// deposit that is not used.
	ranks []int
	// asOf is the instant whose state the source describes.
	asOf time.Time
	// counted holds the counts that the source declares.
	counted map[registry.ObjectKind]int
	// patterns are the reserved patterns, which the header of a deposit does not count.
	patterns    []*record
	hasPatterns bool
	// depositID and resend are those of the last deposit. isPartial says that it has only one
	// registrar's names.
	depositID string
	resend    uint32
	isPartial bool
	// complete has the kinds of objects that the source lists, and parents the TLDs of its domains.
	complete map[registry.ObjectKind]bool
	parents  map[registry.DomainName]bool
	// missingLevels has the names such as co.xx that have domains below them, and are no TLDs.
	missingLevels map[registry.DomainName]bool
	// days is set for tables whose map names no time zone.
	days days
	// cells is set if the source consists of tables.
	cells *cellReader
	// laterNotes has the lines with which the report ends, and laterCount their number.
	laterNotes linesort.Sorter
	laterCount uint64
	// damaged has the kinds of objects that have a row which cannot be attributed to an object with
	// certainty.
	damaged map[registry.ObjectKind]bool
	// mirrors has the following TLDs that the source is for, such as xx and co.xx. mirror is the
	// first of them, or nil. absentDomains and absent have the domains and the other objects that
	// these TLDs hold and the source lacks.
	mirrors               []*mirror
	mirror                *mirror
	absentDomains, absent pile
	// delegations is set if a zone file gives the name servers, glue and DS records.
	delegations *delegations
	// sent has the objects that were handed over, for the read-back.
	sent pile
	// due has a copy of the objects that may be past their dates (see consent.go).
	due pile
	// hasHolders is set if the table of domains has their registrants too, and lacksMap if a heading is unknown.
	hasHolders, lacksMap bool
	// domainSheet is the sheet that was taken because no other of its workbook has domain names.
	domainSheet string
	// holders has those registrants, once for each row.
	holders pile
	// In a dry run, missingHosts has the hosts that would not be imported, and published has the
	// records that the zone has now.
	missingHosts map[string]bool
	published    linesort.Sorter
	// byROID and byName have the records as they were read. named has the contacts and hosts to
	// import, and domains has the domains together with the records that amend them.
	byROID, byName, named, domains pile
	// links records which domains name which contacts, and what became of the contacts (see
	// links.go). zone has the records of both the old and the new zone.
	links, zone  linesort.Sorter
	renamed      map[string][]renaming
	recentHosts  map[string]bool
	registrarIDs map[string]string
	registrars   map[string]*record
	tlds         map[registry.DomainName]bool
	// accepted has the names of the accepted losses. defaults has the map's values for missing
	// facts, by the name of the fact.
	accepted []string
	defaults map[string]string
	// omitted has the facts about which the source says nothing, by the kind of object.
	omitted map[registry.ObjectKind]core.ImportFacts
	// omittedColumns has the same for parts of facts, and hasOnlyAttributes is set for a table that has
	// the column host_attributes without name_servers.
	omittedColumns    map[registry.ObjectKind]core.ImportColumns
	hasOnlyAttributes bool
	callers           sync.WaitGroup
	isWriting         bool
	done              int
	// isOwnDeposit is set if this program wrote the deposit.
	isOwnDeposit bool
}

// Run imports the source. If anything blocks the import as a whole, Run returns an error before it
// changes anything. A dry run reports such an obstacle and continues.
func Run(ctx context.Context, source Source, options *Options) (*Summary, error) {
	ctx, cancel := context.WithCancel(ctx)
	m := &importer{
		Options: options, ctx: ctx, asOf: options.Now, summary: newSummary(options.DryRun), accepted: options.Accept,
		renamed: map[string][]renaming{}, recentHosts: map[string]bool{}, registrarIDs: map[string]string{}, registrars: map[string]*record{},
		tlds: map[registry.DomainName]bool{}, omitted: map[registry.ObjectKind]core.ImportFacts{}, omittedColumns: map[registry.ObjectKind]core.ImportColumns{},
		damaged: map[registry.ObjectKind]bool{}, complete: map[registry.ObjectKind]bool{}, parents: map[registry.DomainName]bool{},
		missingHosts: map[string]bool{}, missingLevels: map[registry.DomainName]bool{},
	}
	defer m.callers.Wait()
	defer cancel()
	for _, sorter := range []*linesort.Sorter{
		&m.byROID.Sorter, &m.byName.Sorter, &m.named.Sorter, &m.domains.Sorter, &m.absentDomains.Sorter, &m.absent.Sorter, &m.sent.Sorter, &m.links, &m.zone,
		&m.holders.Sorter, &m.due.Sorter, &m.published, &m.laterNotes,
	} {
		sorter.Dir = options.Dir
		sorter.Run = sortBytes
		defer sorter.Remove()
	}
	err := m.takeSteps(source)
	err = cmp.Or(err, m.writeLaterNotes())
	if err != nil {
		return nil, err
	}
	return &m.summary, nil
}

func (m *importer) takeSteps(source Source) error {
	for _, step := range []func() error{
		func() error { return source.read(m) }, m.findMirror, m.nameHosts, m.refuseRenamings, m.resolve, m.readZone, m.matchRegistrars, m.requireNoBlocker,
		m.requireConsent, m.beginRun, m.sendRegistrars, m.sendNamed, m.amendLinks, m.sendDomains, m.recordOtherUsers,
		m.sendAbsent, m.readBack, m.readPublished, m.predictUnchanged, m.compareZone, m.endRun,
	} {
		if err := step(); err != nil || m.failed() != nil {
			return cmp.Or(err, m.failed())
		}
	}
	return nil
}

func (m *importer) has(level uint32) bool { return m.Level >= level }

func (m *importer) failed() error { return cmp.Or(m.err, m.ctx.Err()) }

// keep stores err if it is the first error. The import stops when a loop next calls failed.
func (m *importer) keep(err error) { m.err = cmp.Or(m.err, err) }

// obstruct reports an obstacle, which keeps the import from beginning.
func (m *importer) obstruct(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	m.report(findingObstacle, nil, text, text)
	if len(m.blockers) < maxListed {
		m.blockers = append(m.blockers, printable(text))
	}
}

func (m *importer) requireNoBlocker() error {
	if m.DryRun || len(m.blockers) == 0 {
		return nil
	}
	return errors.New("nothing was imported: " + strings.Join(m.blockers, "\n"))
}
