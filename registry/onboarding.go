package registry

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"
)

// PinnedCertificate describes a certificate whose fingerprint is in Registrar.CertificateSHA256.
// Only the EPP ports accept a certificate that the cluster's CA did not issue.
type PinnedCertificate struct {
	SHA256    []byte
	Subject   string
	ExpiresAt time.Time
}

// OwnCertificate returns the registrar's own certificate with the fingerprint, nil if it has none.
func (r *Registrar) OwnCertificate(fingerprint []byte) *PinnedCertificate {
	if at := slices.IndexFunc(r.OwnCertificates, func(c PinnedCertificate) bool { return bytes.Equal(c.SHA256, fingerprint) }); at >= 0 {
		return &r.OwnCertificates[at]
	}
	return nil
}

// DatedCertificates returns the pinned certificates whose expiry dates are known.
func (r *Registrar) DatedCertificates() []PinnedCertificate {
	return slices.Concat(r.OwnCertificates, r.IssuedCertificates)
}

// TestOperation is an EPP operation of a registrar's technical test. The values are stored.
type TestOperation string

// The operations.
const (
	TestLogin          TestOperation = "login"
	TestContactCreate  TestOperation = "contact:create"
	TestContactUpdate  TestOperation = "contact:update"
	TestHostCreate     TestOperation = "host:create"
	TestDomainCheck    TestOperation = "domain:check"
	TestDomainCreate   TestOperation = "domain:create"
	TestDomainInfo     TestOperation = "domain:info"
	TestDomainUpdate   TestOperation = "domain:update"
	TestDomainRenew    TestOperation = "domain:renew"
	TestDomainTransfer TestOperation = "domain:transfer"
	TestPollAck        TestOperation = "poll:ack"
	TestDomainDelete   TestOperation = "domain:delete"
)

// TestOperations returns all operations, in an order in which they can be done.
func TestOperations() []TestOperation {
	return []TestOperation{
		TestLogin, TestContactCreate, TestContactUpdate, TestHostCreate, TestDomainCheck, TestDomainCreate,
		TestDomainInfo, TestDomainUpdate, TestDomainRenew, TestDomainTransfer, TestPollAck, TestDomainDelete,
	}
}

// PassedTest records when an operation first succeeded in a registrar's test registry.
type PassedTest struct {
	Operation TestOperation
	At        time.Time
}

// PassedAt returns when the registrar passed the operation, and whether it has.
func (r *Registrar) PassedAt(operation TestOperation) (time.Time, bool) {
	for _, p := range r.PassedTests {
		if p.Operation == operation {
			return p.At, true
		}
	}
	return time.Time{}, false
}

// InvitationLifetime is how long an invitation can be accepted: a working week and its weekend.
const InvitationLifetime = 7 * 24 * time.Hour

// NoticeInvitation is the kind of the notice that brings an invitation's link.
const NoticeInvitation = "invitation"

// Invitation lets a person log in to the console once, to add a passkey. Its
// link is either mailed or given to whoever invited.
type Invitation struct {
	// Email is where the link is mailed, and NoticeKey the key of that notice, which has the link's hash.
	Email, NoticeKey string
	// LinkSHA256 is the hash of a link that is not mailed.
	LinkSHA256 []byte
	// ExpiresAt is by the leader's clock.
	ExpiresAt time.Time
	// CreatedBy and IsByStaff are as in an APIToken. They are recorded from LevelSecretsEnd on.
	CreatedBy string
	IsByStaff bool
}

// IsOpen reports whether there is an invitation that can still be accepted.
func (i *Invitation) IsOpen(now time.Time) bool { return i != nil && now.Before(i.ExpiresAt) }

// InvitationPath is the page of the console at which invitations are accepted.
const InvitationPath = "/login/invitation"

// InvitationLink returns the link for a random secret, and the hash that the state keeps of it.
func InvitationLink(consoleURL string, registrar RegistrarID, name, secret string) (link string, linkSHA256 []byte) {
	code := hex.EncodeToString(LoginHandle(registrar, name)) + "-" + secret
	_, linkSHA256 = ParseInvitationCode(code)
	return strings.TrimSuffix(consoleURL, "/") + InvitationPath + "?code=" + code, linkSHA256
}

// ParseInvitationCode returns the handle of the person whom a link's code names, and the link's hash.
func ParseInvitationCode(code string) (handle, linkSHA256 []byte) {
	text, _, _ := strings.Cut(code, "-")
	handle, _ = hex.DecodeString(text) // a wrong handle finds nobody
	sum := sha256.Sum256([]byte(code))
	return handle, sum[:]
}
