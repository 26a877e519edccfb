package registry

import "time"

// DepositType is the type of a deposit, as its file name has it.
type DepositType string

// The types.
const (
	DepositFull DepositType = "full"
	DepositDiff DepositType = "diff"
	DepositThin DepositType = "thin"
)

// EscrowRecipient is somebody who gets the deposits of a TLD.
type EscrowRecipient struct {
	Type          DepositType `toml:"type" json:"type" range:"full, diff, thin" omitted:"full" doc:"With full, the recipient gets a full deposit every day. With diff, it gets a full deposit on Sunday and a differential one on other days. With thin, it gets a weekly deposit for bulk registration data access (BRDA)."`
	To            string      `toml:"to" json:"to" required:"yes" doc:"Deposits are delivered to this address, which is sftp://user@host:22/directory/ or file:///directory/."`
	HostKey       string      `toml:"host_key" json:"host_key" doc:"These are the public keys of the SFTP server, one on each line. An sftp address needs at least one."`
	Day           string      `toml:"day" json:"day" range:"monday to sunday" omitted:"tuesday" doc:"A thin deposit is made on this day of the week."`
	PartMB        uint32      `toml:"part_mb" json:"part_mb" doc:"A deposit larger than this many megabytes is split into several files. With 0, it is never split."`
	PGPKey        string      `toml:"pgp_key,multiline" json:"pgp_key" required:"yes" doc:"Deposits are encrypted with this OpenPGP public key of the recipient, in ASCII armour."`
	AllRegistrars bool        `toml:"all_registrars" json:"all_registrars" omitted:"true under a country code, otherwise false" doc:"If true, deposits also include registrars without an IANA ID and their domains."`
}

// DepositKey identifies a deposit that is sent. One address may get thin deposits and others.
type DepositKey struct {
	TLD    DomainName
	To     string
	IsThin bool
	// Day is the midnight (UTC) whose state the deposit has.
	Day time.Time
}

// Key returns the key of the recipient's deposit for a TLD and a day.
func (r *EscrowRecipient) Key(tld DomainName, day time.Time) DepositKey {
	return DepositKey{TLD: tld, To: r.To, IsThin: r.Type == DepositThin, Day: day}
}

// Is reports whether both keys identify the same deposit.
func (k DepositKey) Is(other DepositKey) bool {
	return k.TLD == other.TLD && k.To == other.To && k.IsThin == other.IsThin && k.Day.Equal(other.Day)
}

// DepositStage is the stage that a deposit has reached. Stored and append-only.
type DepositStage uint8

// The stages.
const (
	DepositWaiting  DepositStage = 1
	DepositUploaded DepositStage = 2 // all files are complete at the recipient, under provisional names
	DepositArrived  DepositStage = 3 // the files have their final names; ICANN is yet to be told
	DepositDone     DepositStage = 4
	DepositGivenUp  DepositStage = 5
)

// DepositProblem is the reason why an attempt failed. Stored and append-only.
type DepositProblem uint8

// The problems.
const (
	ProblemWrite DepositProblem = iota + 1
	ProblemRoom
	ProblemCheck
	ProblemOwnKey
	ProblemRecipientKey
	ProblemConnect
	ProblemHostKey
	ProblemLogin
	ProblemUpload
	ProblemStall
	ProblemICANN
	ProblemICANNLogin
	ProblemICANNRefusal
	// ProblemName means that the recipient already has, or may have, files with these names.
	ProblemName
	// ProblemNodeLost means that the node stopped or fell silent during the attempt. No node
	// reports this problem itself.
	ProblemNodeLost
	// ProblemNoNames means that every name would be left out of the deposit. It exists from
	// LevelWholeDeposits on.
	ProblemNoNames
)

// Deposit is the task of bringing the deposit of a day to a recipient, and afterwards the record of
// it.
type Deposit struct {
	DepositKey
	Type DepositType
	// Resend is the number after R in the names of its files.
	Resend        uint32
	AllRegistrars bool
	Stage         DepositStage
	// ArrivedAt keeps its value while the deposit is sent again.
	DueAt, ArrivedAt, ReportedAt time.Time
	Upload                       DepositUpload

	// Node is the node that made the last attempt. Failures counts the attempts that failed in a
	// row. Problem is why the last one failed, and ICANNCode is ICANN's code for that, if ICANN
	// gave one.
	Node      string
	Failures  uint32
	Problem   DepositProblem
	ICANNCode uint32
	// RetryAt is by the leader's clock.
	RetryAt time.Time
}

// IsOpen reports whether something is left to do.
func (d *Deposit) IsOpen() bool { return d.Stage != DepositDone && d.Stage != DepositGivenUp }

// DepositUpload holds what another node needs to finish a deposit whose files are at the recipient.
type DepositUpload struct {
	// Attempt is the number in the provisional names of the files.
	Attempt uint64
	At      time.Time
	Parts   uint32
	Octets  uint64
	Counts  []DepositCount
	// Omitted counts the names that were left out because their registrars have no IANA ID.
	Omitted uint64
}

// Domains returns the number of domains in the deposit, which is the first of Counts.
func (u *DepositUpload) Domains() uint64 {
	if len(u.Counts) == 0 {
		return 0
	}
	return u.Counts[0].Objects
}

// DepositCount is the number of objects of a namespace.
type DepositCount struct {
	URI     string
	Objects uint64
}

// EscrowLease is the right of a node to work on a deposit. A cluster has only one such lease, so
// that deposits are made one after another.
type EscrowLease struct {
	DepositKey
	Node string
	// Attempt is the index of the log entry that granted the lease.
	Attempt uint64
	// Until is when another node may take over, by the leader's clock.
	Until time.Time
}
