package escrow

import (
	"fmt"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxLookBack limits how many deposits are searched for the last one that arrived. It covers a
// year.
const maxLookBack = 366

// Status is the status of a recipient's deposits.
type Status struct {
	Recipient *registry.EscrowRecipient
	// Last is the most recent deposit that has arrived, or nil if none has.
	Last *registry.Deposit
	// Open lists the unfinished deposits, the oldest first.
	Open []*registry.Deposit
	// Next is the midnight of the next deposit.
	Next time.Time
}

// Statuses returns a Status for each of the TLD's recipients.
func Statuses(tx *store.ReadTx, tld *registry.TLD) (all []Status) {
	today := policy.Midnight(tx.Now())
	open := tx.OpenDeposits(tld.Name)
	for i := range tld.Policy.Escrow {
		s := Status{Recipient: &tld.Policy.Escrow[i]}
		scanned := 0
		for _, d := range open {
			if d.Is(s.Recipient.Key(tld.Name, d.Day)) {
				s.Open = append(s.Open, d)
			}
		}
		tx.DepositsBack(s.Recipient.Key(tld.Name, today), func(d *registry.Deposit) bool {
			scanned++
			if !d.ArrivedAt.IsZero() {
				s.Last = d
			}
			return s.Last == nil && scanned < maxLookBack
		})
		for days := 7; days > 0; days-- {
			if _, isDue := policy.DepositOn(s.Recipient, today.AddDate(0, 0, days)); isDue {
				s.Next = today.AddDate(0, 0, days)
			}
		}
		all = append(all, s)
	}
	return all
}

// Progress returns the stage of a deposit as one word: waiting, sending, failed, reporting,
// delivered, reported or given-up.
func Progress(tx *store.ReadTx, d *registry.Deposit) string {
	lease, isHeld := tx.EscrowLease()
	switch {
	case d.Stage == registry.DepositGivenUp:
		return "given-up"
	case !d.ReportedAt.IsZero():
		return "reported"
	case d.Stage == registry.DepositDone:
		return "delivered"
	case d.Stage == registry.DepositArrived:
		return "reporting"
	case isHeld && lease.Is(d.DepositKey) && tx.LeaderNow().Before(lease.Until):
		return "sending"
	case d.Failures > 0:
		return "failed"
	default:
		return "waiting"
	}
}

// Problem returns the reason why the last attempt at a deposit failed, or "". The log of its node
// has the particulars.
func Problem(d *registry.Deposit) string {
	return map[registry.DepositProblem]string{
		registry.ProblemWrite:        "it could not be written in escrow.dir",
		registry.ProblemRoom:         "there is no room for it in escrow.dir",
		registry.ProblemCheck:        "it breaks the schema or its counts, and was not sent",
		registry.ProblemOwnKey:       "the key in escrow.pgp_key_file or escrow.ssh_key_file cannot be used",
		registry.ProblemRecipientKey: "the policy's pgp_key cannot encrypt; it may have expired",
		registry.ProblemConnect:      "the recipient cannot be reached",
		registry.ProblemHostKey:      "the server does not have the policy's host_key",
		registry.ProblemLogin:        "the server refuses the user with the key in escrow.ssh_key_file",
		registry.ProblemUpload:       "the recipient's directory did not accept the files; it may be full or missing",
		registry.ProblemStall:        "the recipient stopped answering, or the attempt took too long",
		registry.ProblemICANN:        "ICANN did not answer the report",
		registry.ProblemICANNLogin:   "the password in escrow.icann_password_dir is missing, or ICANN refuses it",
		registry.ProblemICANNRefusal: fmt.Sprintf("ICANN refuses the report with code %d", d.ICANNCode),
		registry.ProblemName:         "the recipient has, or may have had, files of these names, so it is sent anew",
		registry.ProblemNoNames:      "it would hold no name, because no registrar has an IANA number: set all_registrars = true in the policy",
		registry.ProblemNodeLost:     "a node stopped while sending it",
	}[d.Problem]
}
