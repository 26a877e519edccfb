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

// maxListed limits the number of obstacles in an error, and of first findings in the JSON summary.
// The report has all of them.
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

// Count counts the outcomes for the objects of a kind, in a dry run too. Hosts and registrars that
// other objects only refer to count as Created, but not as Found.
type Count struct {
	Found   int `json:"found"`
	Created int `json:"created"`
	Present int `json:"present"`
	Refused int `json:"refused"`
	// Corrected counts the objects that were in the registry already and got other values.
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
	// Misfits counts the findings which say that something is not in this registry as it was in the
	// source. Notes counts the other findings.
	Misfits   int               `json:"misfits"`
	Notes     int               `json:"notes"`
	Zone      *ZoneComparison   `json:"zone,omitempty"`
	Following *FollowingSummary `json:"following,omitempty"`
	// ZoneFile describes the zone file that was imported, if any.
	ZoneFile *ZoneComparison `json:"-"`
	// First are the first findings, misfits before notes.
	First     []string `json:"first_findings"`
	NeverHeld []string `json:"never_held"`
	// NotHeld is what the last deposit says that it lacks, with counts.
	NotHeld []string `json:"not_held,omitempty"`
	// Losses counts the misfits that are named losses, by name. Accepted counts the losses that
	// were accepted by name, which count as notes.
	Losses   map[string]int `json:"losses,omitempty"`
	Accepted map[string]int `json:"accepted,omitempty"`
	Due      Due            `json:"due"`
	Messages Messages       `json:"messages"`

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

// Text returns the summary for people to read. report is the name of the file with all findings.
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
		if s.Domains.Refused > 0 && s.Zone == s.ZoneFile {
			b.WriteString("  This does not count the records of the refused domains.\n")
		}
	}
	b.WriteString(s.notesText(report))
	if len(s.NotHeld) > 0 {
		fmt.Fprintf(&b, "\nWhat the old registry had, and its deposit says that it lacks:\n  %s\n", strings.Join(s.NotHeld, "\n  "))
	}
	fmt.Fprintf(&b, "\nWhat deposits and tables never hold:\n  %s\n", strings.Join(s.NeverHeld, "\n  "))
	return b.String()
}

// FindingsText returns the part of Text that lists the findings, once for each cause.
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
	b.WriteString(s.Messages.text())
	if len(s.Losses) > 0 {
		fmt.Fprintf(&b, "\nLosses by name: %s. Correct the files, or accept those that you can live with: --accept %s\n",
			countsText(s.Losses), strings.Join(slices.Sorted(maps.Keys(s.Losses)), ","))
	}
	b.WriteString(s.consentText())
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

// report records a finding. Its line in the report has the kind of finding, the file and line, the
// object and the text, separated by tabs. of is the record that the finding is about, and may be
// nil. The screen groups findings by cause; if cause is "", it is derived from each text.
func (m *importer) report(finding string, of *record, cause string, texts ...string) {
	if of != nil && of.isTrial {
		return
	}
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

// askToDecide is like note, for something that a person should look at before the import counts as
// done.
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

// printable replaces control characters with spaces and trims the result, so that text from the
// files stays on one line and cannot control a terminal.
func printable(s string) string {
	return strings.TrimSpace(strings.Map(func(c rune) rune {
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, s))
}
