package registry

import (
	"crypto/sha256"
	"fmt"
	"net/netip"
	"slices"
	"time"
)

// Delegation is what a TLD's zone has, or would have, for a domain.
type Delegation struct {
	Name DomainName
	// Servers are the name servers, with the addresses that the registry knows. Other addresses are
	// looked up in the DNS.
	Servers []HostAttribute
	DS      []DelegationSigner
	// AskedBy is the registrar that waits for a test, if one does. Registrars take turns at a busy prober.
	AskedBy RegistrarID
}

// DelegationTest is the result of asking the name servers of a delegation.
type DelegationTest struct {
	// Node is the node that made the test.
	Node string
	// Answers lists the addresses that answered authoritatively.
	Answers []ServerAnswer
	// Findings has the most serious first.
	Findings []Finding
}

// ServerAnswer is the authoritative answer from one address of a name server.
type ServerAnswer struct {
	Server  DomainName
	Address netip.Addr
	Serial  uint32
	Took    time.Duration
}

// Failures returns the findings that keep the delegation from working as it should.
func (t *DelegationTest) Failures() []Finding {
	return slices.DeleteFunc(slices.Clone(t.Findings), func(f Finding) bool { return f.Fault.Severity() != SeverityFailure })
}

// IsComplete reports whether every query of the test could be made. If not, the lack of failures
// proves nothing.
func (t *DelegationTest) IsComplete() bool {
	return !slices.ContainsFunc(t.Findings, func(f Finding) bool { return f.Fault == FaultNotTested })
}

// Urgency says how a test competes with others for the prober's queries.
type Urgency uint8

// The degrees of urgency.
const (
	// Routine tests leave room for urgent ones, and spare servers that have just been silent.
	Routine Urgency = 0
	// Decisive tests leave room too, but ask every server, because their result will be committed.
	Decisive Urgency = 1
	// Urgent tests are those for which somebody waits.
	Urgent Urgency = 2
)

// Rules for delegations that keep failing.
const (
	// MinFailures and MinFailingTime are how often and for how long a delegation must have failed
	// before it is recorded. An outage over a weekend does not count.
	MinFailures    = 3
	MinFailingTime = 3 * 24 * time.Hour
	// FailingNoticeGap is the least time between two messages about the same failing delegation.
	FailingNoticeGap = 31 * 24 * time.Hour
)

// FailingDelegation is the record of a delegation that keeps failing. A healthy delegation has no
// record.
type FailingDelegation struct {
	Name    DomainName
	Sponsor RegistrarID
	// Since is when it first failed, and TestedAt when the findings were made.
	Since, TestedAt time.Time
	// Nodes are the nodes that saw the failures: first the node that found them, then a node that
	// confirmed them.
	Nodes    []string
	Findings []Finding
}

// IsTestable reports whether the domain's own name servers are in the zone.
func (d *Domain) IsTestable() bool { return d.Redirect == nil && d.IsDelegated() }

// DelegationDigest identifies the registration with its name servers and DS records, so that the
// result of a test is not applied to a delegation that has changed meanwhile.
func (d *Domain) DelegationDigest() []byte {
	text := fmt.Appendf(nil, "%s\n", d.ROID)
	for _, server := range slices.Sorted(slices.Values(d.NameServerNames())) {
		text = fmt.Appendf(text, "NS %s\n", server)
	}
	for _, ds := range d.DS {
		text = fmt.Appendf(text, "DS %d %d %d %x\n", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest)
	}
	for _, key := range d.Keys {
		text = fmt.Appendf(text, "DNSKEY %d %d %x\n", key.Flags, key.Algorithm, key.Data)
	}
	sum := sha256.Sum256(text)
	return sum[:]
}
