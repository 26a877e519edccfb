package migration

import (
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// maxListed bounds the obstacles in an error and the first findings in JSON; the report has all.
const maxListed = 20

// The kinds of findings, as the report calls them.
const (
	findingObstacle = "obstacle"
	findingRefused  = "refused"
	findingLoss     = "incomplete"
	findingAccepted = "accepted"
	findingZone     = "zone"
	findingNote     = "note"
	// findingChoice is a note that needs a decision. The report calls it a note too.
	findingChoice = "choice"
)

// Count counts the outcomes for the objects of a kind, also in a dry run. Hosts and registrars that
// are only named are made without being found.
type Count struct {
	Found   int `json:"found"`
	Created int `json:"created"`
	Present int `json:"present"`
	Refused int `json:"refused"`
	// Corrected are those that were here and took other values.
	Corrected int `json:"corrected"`
}

// Summary is the result of an import.
type Summary struct {
	DryRun bool `json:"dry_run"`
	// Deposits lists the deposits that were used, in their order.
	Deposits   []string `json:"deposits,omitempty"`
	Registrars Count    `json:"registrars"`
	Contacts   Count    `json:"contacts"`
	Hosts      Count    `json:"hosts"`
	Domains    Count    `json:"domains"`
	Reserved   Count    `json:"reserved"`
	// Misfits are findings by which something is not here as it was there, Notes the others.
	Misfits   int               `json:"misfits"`
	Notes     int               `json:"notes"`
	Zone      *ZoneComparison   `json:"zone,omitempty"`
	Following *FollowingSummary `json:"following,omitempty"`
	// ZoneFile describes the one that was imported, if any.
	ZoneFile *ZoneComparison `json:"-"`
	// First are the first findings, misfits before notes.
	First     []string `json:"first_findings"`
	NeverHeld []string `json:"never_held"`
	// NotHeld is what the last deposit says that it lacks, with counts.
	NotHeld []string `json:"not_held,omitempty"`
	// Losses counts the misfits that have a name, and Accepted those that count as notes for it.
	Losses   map[string]int `json:"losses,omitempty"`
	Accepted map[string]int `json:"accepted,omitempty"`
	Due      Due            `json:"due"`

	// transient counts the misfits that each import judges anew.
	transient int
	// decisions has the misfits and the notes that need a decision, and otherNotes the rest.
	decisions, otherNotes causeList
}

func newSummary(isDryRun bool) Summary {
	return Summary{
		DryRun: isDryRun, NeverHeld: neverHeld, First: []string{}, Losses: map[string]int{}, Accepted: map[string]int{},
		Due: Due{ChargedMinor: map[string]int64{}, ChargedThousandths: map[string]int64{}},
	}
}

func (s *Summary) count(kind registry.ObjectKind) *Count {
	switch kind {
	case registry.KindRegistrar:
		return &s.Registrars
	case registry.KindContact:
		return &s.Contacts
	case registry.KindHost:
		return &s.Hosts
	case registry.KindDomain:
		return &s.Domains
	default:
		return &s.Reserved
	}
}

var neverHeld = []string{
	"certificates and passwords of registrars: those that were made stay disabled until you have set them (cadastre registrar open --help)",
	"authInfo: none is set; a registrar sets one before a transfer",
	"balances: nothing was charged, and a deletion in a grace period that came along refunds nothing",
	"prices: those of the policy here hold; a name on the list of premium names renews at the usual price unless it came with a class, or with --premium",
	"keys of the zone: take them over, or go on with those made here (cadastre key --help)",
	"the DS at the parent: it must match a key here before resolvers are sent to this registry",
	"history, messages, organisations, launch applications, contacts' rights to skip manual review, and cases; statuses that a case had set are plain server statuses now, and names that it kept from being registered are blocked",
}

// Text is the summary for people; report is the file with all findings.
func (s *Summary) Text(report string) string {
	var b strings.Builder
	if s.DryRun {
		b.WriteString("A dry run: nothing was changed.\n")
	}
	decisions := s.decisionsText(report)
	if decisions != "" {
		b.WriteString(strings.TrimPrefix(decisions, "\n") + "\n")
	}
	for _, deposit := range s.Deposits {
		fmt.Fprintf(&b, "Deposit %s\n", deposit)
	}
	fmt.Fprintf(&b, "%-14s %9s %9s %9s %9s %9s\n", "", "found", "new", "here", "refused", "corrected")
	for _, kind := range kinds {
		c := s.count(kind)
		fmt.Fprintf(&b, "%-14s %9d %9d %9d %9d %9d\n", kindName(kind)+"s", c.Found, c.Created, c.Present, c.Refused, c.Corrected)
	}
	b.WriteString(s.followingText())
	if s.Zone != nil {
		var zones []string
		for _, z := range s.Zone.Zones {
			zones = append(zones, fmt.Sprintf("%s with serial %d", z.TLD, z.Serial))
		}
		fmt.Fprintf(&b, "Differences to the zone of %s: %d\n", strings.Join(zones, ", of "), s.Zone.Differences)
	}
	b.WriteString(s.notesText(report))
	if len(s.NotHeld) > 0 {
		fmt.Fprintf(&b, "\nWhat the old registry had, and its deposit says that it lacks:\n  %s\n", strings.Join(s.NotHeld, "\n  "))
	}
	fmt.Fprintf(&b, "\nWhat deposits and tables never hold:\n  %s\n", strings.Join(s.NeverHeld, "\n  "))
	return b.String()
}

// FindingsText is the part of Text that has each cause of findings once.
func (s *Summary) FindingsText(report string) string {
	return s.decisionsText(report) + s.notesText(report)
}

func (s *Summary) decisionsText(report string) string {
	var b strings.Builder
	if len(s.decisions.keys) > 0 {
		fmt.Fprintf(&b, "\nThese need a decision. What does not fit: %d. All findings are in %s.\n%s", s.Misfits, report, s.decisions.text())
	}
	b.WriteString(s.Due.text())
	if s.Following != nil && s.Due.Expired+s.Due.Renewed > 0 {
		b.WriteString("While the old registry keeps such names as they are, later runs also report the loss policy for them.\n")
	}
	if len(s.Losses) > 0 {
		fmt.Fprintf(&b, "\nLosses by name: %s. Correct the files, or accept those that you can live with: --accept %s\n",
			countsText(s.Losses), strings.Join(slices.Sorted(maps.Keys(s.Losses)), ","))
	}
	return b.String()
}

func (s *Summary) notesText(report string) string {
	var b strings.Builder
	if len(s.otherNotes.keys) > 0 {
		fmt.Fprintf(&b, "\nNotes by kind, each with its count and an example. All are in %s.\n%s", report, s.otherNotes.countsText())
	}
	if len(s.Accepted) > 0 {
		fmt.Fprintf(&b, "\nAccepted losses: %s.\n", countsText(s.Accepted))
	}
	return b.String()
}

// report writes a finding: its kind, file and line, the object, and the text, with tabs between. of
// may be nil. The screen groups the texts by cause; if that is "", each text tells its own.
func (m *importer) report(finding string, of *record, cause string, texts ...string) {
	isChoice := finding == findingChoice
	if isChoice {
		finding = findingNote
	}
	isNote := finding == findingNote || finding == findingAccepted
	place := "-"
	object := "-"
	group := finding
	text := printable(strings.Join(texts, ". Also: "))
	shown := finding + ": "
	writtenName := ""
	if of != nil {
		place = printable(fmt.Sprintf("%s:%d", m.files[of.file], of.line))
		object = printable(kindName(of.kind()) + " " + of.GetKey())
		group += kindName(of.kind())
		shown = finding + ": " + object + ": "
		if name := idn.Display(of.GetKey()); name != of.GetKey() { // the object's column stays in ASCII, for programs
			writtenName = printable(name) + ": "
		}
	}
	s := &m.summary
	at := len(m.summary.First)
	causes := &m.summary.decisions
	line := fmt.Sprintf("%s\t%s\t%s\t%s\n", finding, place, object, writtenName+text)
	if isNote && !isChoice {
		causes = &s.otherNotes
		m.laterCount++
		m.keep(m.laterNotes.Add(binary.BigEndian.AppendUint64(nil, m.laterCount), line))
	} else {
		_, err := io.WriteString(m.Report, line)
		m.keep(err)
	}
	if isNote {
		s.Notes++
	} else {
		at = min(at, s.Misfits)
		s.Misfits++
	}
	if finding == findingZone {
		s.transient++
	} else if of != nil && finding != findingNote {
		m.explain(of)
	}
	for _, part := range texts {
		causes.add(group+causeOf(cause, part), shown+printable(part))
	}
	s.First = slices.Insert(s.First, at, shown+text)[:min(len(s.First)+1, maxListed)]
}

func (m *importer) note(of *record, format string, args ...any) {
	m.report(findingNote, of, "", fmt.Sprintf(format, args...))
}

// askToDecide is note for what a person should look at before the import counts as done.
func (m *importer) askToDecide(of *record, format string, args ...any) {
	m.report(findingChoice, of, "", fmt.Sprintf(format, args...))
}

// writeLaterNotes ends the report with the notes that need no decision.
func (m *importer) writeLaterNotes() error {
	return m.laterNotes.Each(func(_ []byte, line string) error {
		_, err := io.WriteString(m.Report, line)
		return err
	})
}

func (m *importer) lose(of *record, format string, args ...any) {
	m.loseNamed("", of, format, args...)
}

func (m *importer) refuse(r *record, reasons ...string) {
	m.summary.count(r.kind()).Refused++
	m.recordMissingHost(r)
	m.report(findingRefused, r, "", reasons...)
}

// printable keeps what others wrote on one line, and from steering a terminal.
func printable(s string) string {
	return strings.TrimSpace(strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, s))
}
