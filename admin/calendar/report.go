// Package calendar holds the report of a rehearsal: what will happen on which day, and what needs
// attention. The report has the same content as JSON, as text and as a page, and has no personal
// data.
//
// Start with report.go.
package calendar

import (
	"fmt"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Report is the outcome of one rehearsal. All dates are days in UTC, such as "2027-03-01".
type Report struct {
	// Source says which state was copied for the rehearsal, and Index is that state's position in
	// the log.
	Source string `json:"source"`
	Index  uint64 `json:"applied_index"`
	// From and Until are in registry time.
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
	Days  int       `json:"days"`
	// Changes describe the changes that the rehearsal tried.
	Changes     []string  `json:"changes"`
	Assumptions []string  `json:"assumptions"`
	Findings    []Finding `json:"findings"`
	Events      []Event   `json:"events"`
	// Dates are the days for which the series of the zones, the accounts and the log each have a
	// value.
	Dates    []string   `json:"dates"`
	Zones    []*Zone    `json:"zones"`
	Accounts []*Account `json:"accounts"`
	// LogBytes is what is written to the log on each day.
	LogBytes []int64 `json:"log_bytes"`
	Sizes    []Size  `json:"sizes"`
	// Without is the same rehearsal without the changes, and Difference compares the two. Both are
	// nil if no changes were tried.
	Without    *Report     `json:"without,omitempty"`
	Difference *Difference `json:"difference,omitempty"`
	Upgrade    *Upgrade    `json:"upgrade,omitempty"`
}

// Kind is the subject of an event or a finding. Scripts may rely on the values.
type Kind string

// The kinds.
const (
	KindNames       Kind = "names"
	KindPurge       Kind = "purge"
	KindCredit      Kind = "credit"
	KindPrice       Kind = "price"
	KindLaunch      Kind = "launch"
	KindKey         Kind = "key"
	KindParent      Kind = "parent"
	KindValidation  Kind = "validation"
	KindSignatures  Kind = "signatures"
	KindHold        Kind = "hold"
	KindPublication Kind = "publication"
	KindCertificate Kind = "certificate"
	KindToken       Kind = "token"
	KindCase        Kind = "case"
	KindMaintenance Kind = "maintenance"
	KindDisk        Kind = "disk"
	KindCheck       Kind = "check"
	KindChange      Kind = "change"
	KindUpgrade     Kind = "upgrade"
	KindAuction     Kind = "auction"
	KindRetention   Kind = "retention"
	// KindStatus is a finding of "cadastre status" that has no other kind.
	KindStatus Kind = "status"
)

// Event is something that happens on a day.
type Event struct {
	Date   string `json:"date"`
	Kind   Kind   `json:"kind"`
	Object string `json:"object"`
	Text   string `json:"text"`
}

// Finding is an event that needs attention, with what to do about it.
type Finding struct {
	Event
	Fix string `json:"fix"`
	// Alert is set for a finding of "cadastre status" that has an alert. IsPresent is true if the
	// status already has the finding when the rehearsal begins.
	Alert     string `json:"alert,omitempty"`
	IsPresent bool   `json:"present,omitempty"`
}

// Zone has the counts of a TLD's names. Each series has a value for each of the report's dates.
type Zone struct {
	TLD          string `json:"tld"`
	NamesAtStart int64  `json:"names_at_start"`
	// Names is the number of names at the end of each day.
	Names []int64 `json:"names"`
	// Expired counts the names that reach their expiry date, and Renewed those of them that are
	// renewed then.
	Expired  []int64 `json:"expired"`
	Renewed  []int64 `json:"renewed"`
	LeftZone []int64 `json:"left_zone"`
	Purged   []int64 `json:"purged"`
	// CountedSignatures is how many routine renewals of signatures were counted instead of computed.
	CountedSignatures int64 `json:"counted_signatures"`
}

// Account is the money of a registrar in one currency, in minor units.
type Account struct {
	Registrar        string `json:"registrar"`
	Currency         string `json:"currency"`
	StartMinor       int64  `json:"start_minor"`
	CreditLimitMinor int64  `json:"credit_limit_minor"`
	// BalanceMinor has the balance at the end of each of the report's dates.
	BalanceMinor []int64 `json:"balance_minor"`
	// LeastCoverMinor is the lowest value that the balance minus the accrued tax has had, or 0 if
	// it never fell below 0.
	LeastCoverMinor int64 `json:"-"`
	// OutOfCredit is the first day on which the balance less the accrued tax is below the credit limit, "" if there is none.
	OutOfCredit string `json:"out_of_credit,omitempty"`
}

// Size is the size of the data on a day, before the database compresses its files.
type Size struct {
	Date  string `json:"date"`
	Bytes int64  `json:"bytes"`
}

// Upgrade is the outcome of replaying a node's log with another program.
type Upgrade struct {
	// Entries is the number of entries that were replayed, up to LastIndex. Commands counts their
	// commands other than ticks. Comparisons is how often the state hash was found equal to the
	// running release's.
	Entries     int    `json:"entries"`
	Commands    int    `json:"commands"`
	LastIndex   uint64 `json:"last_index"`
	Comparisons int    `json:"comparisons"`
	IsSame      bool   `json:"same"`
	LevelBefore uint32 `json:"level_before"`
	LevelAfter  uint32 `json:"level_after"`
	Way         Way    `json:"way"`
	// OldNodes run a release before the previous one. Nothing is known of the release of UnknownNodes.
	OldNodes     []string `json:"old_nodes,omitempty"`
	UnknownNodes []string `json:"unknown_nodes,omitempty"`
}

// Way is how the nodes of a cluster get the new program.
type Way string

// The ways.
const (
	WayRolling Way = "rolling" // one node at a time
	WayStopped Way = "stopped" // all nodes at once
	WayUnknown Way = "unknown" // it depends on the UnknownNodes
)

// advice says in a sentence which way applies, and why.
func (u *Upgrade) advice() string {
	switch u.Way {
	case WayRolling:
		return "No node runs a release before the previous one. Upgrade one node at a time, and then raise the feature level."
	case WayStopped:
		return fmt.Sprintf("A release before the previous one runs on %s. Stop all nodes, install this program, start them, and then raise the feature level.",
			strings.Join(u.OldNodes, ", "))
	default:
		return fmt.Sprintf("The release on %s is not known. Upgrade one node at a time if \"cadastre cluster features\" shows that every node supports level %d. "+
			"Otherwise stop all nodes, install this program, and start them. Then raise the feature level.",
			strings.Join(u.UnknownNodes, ", "), registry.PreviousReleaseLevel)
	}
}

// Date returns the day of a time in the form that reports use.
func Date(at time.Time) string { return at.UTC().Format(time.DateOnly) }

// last returns the last value of a series, or otherwise if the series is empty.
func last[T any](series []T, otherwise T) T {
	if len(series) == 0 {
		return otherwise
	}
	return series[len(series)-1]
}

func sum(series []int64) (total int64) {
	for _, n := range series {
		total += n
	}
	return total
}

// NamesAtEnd returns the number of names after the last day.
func (z *Zone) NamesAtEnd() int64 { return last(z.Names, z.NamesAtStart) }

// End returns the balance after the last day.
func (a *Account) End() money.Amount {
	if n := len(a.BalanceMinor); n > 0 {
		return money.Of(a.BalanceMinor[n-1])
	}
	return money.Of(a.StartMinor)
}

// Zone returns the zone of a TLD, nil if there is none.
func (r *Report) Zone(tld string) *Zone {
	for _, z := range r.Zones {
		if z.TLD == tld {
			return z
		}
	}
	return nil
}

// Account returns a registrar's account in a currency, nil if there is none.
func (r *Report) Account(registrar, currency string) *Account {
	for _, a := range r.Accounts {
		if a.Registrar == registrar && a.Currency == currency {
			return a
		}
	}
	return nil
}
