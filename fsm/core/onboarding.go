package core

import (
	"bytes"
	"slices"
	"strconv"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// registrarTestPass ticks off an operation that has succeeded in a registrar's test registry.
func (r *Context) registrarTestPass(c *fsmpb.RegistrarTestPass) (*fsmpb.Result, error) {
	old, found := r.tx.Registrar(registry.RegistrarID(c.GetId()))
	if !found || old.State != registry.RegistrarTesting {
		return nil, Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "there is no such registrar in the state testing")
	}
	operation := registry.TestOperation(c.GetOperation())
	if _, isPassed := old.PassedAt(operation); !isPassed {
		next := *old
		next.PassedTests = append(slices.Clone(old.PassedTests), registry.PassedTest{Operation: operation, At: r.now})
		r.tx.PutRegistrar(&next)
	}
	return OK(), nil
}

func (k *Checker) registrarTestPass(c *fsmpb.RegistrarTestPass) {
	k.Text("id", c.GetId())
	k.Require(slices.Contains(registry.TestOperations(), registry.TestOperation(c.GetOperation())), "operation", "", "the technical test has no such operation")
}

// CertificateToProto returns a pinned certificate as commands have it.
func CertificateToProto(c *registry.PinnedCertificate) *fsmpb.PinnedCertificate {
	return &fsmpb.PinnedCertificate{Sha256: c.SHA256, Subject: c.Subject, ExpiresAtMs: c.ExpiresAt.UnixMilli()}
}

// withOwnFingerprints adds the fingerprints of a registrar's own certificates to a list.
func withOwnFingerprints(fingerprints [][]byte, own []*fsmpb.PinnedCertificate) [][]byte {
	fingerprints = slices.Clone(fingerprints)
	for _, c := range own {
		if !hasFingerprint(fingerprints, c.GetSha256()) {
			fingerprints = append(fingerprints, c.GetSha256())
		}
	}
	return fingerprints
}

// describeOwnCertificates updates the registrar's OwnCertificates after its fingerprints have
// changed. Such a certificate does not name its registrar, so only one registrar can have it.
func (r *Context) describeOwnCertificates(registrar *registry.Registrar, added []*fsmpb.PinnedCertificate) error {
	registrar.OwnCertificates = slices.DeleteFunc(slices.Clone(registrar.OwnCertificates), func(c registry.PinnedCertificate) bool {
		return !hasFingerprint(registrar.CertificateSHA256, c.SHA256)
	})
	if len(added) == 0 {
		return nil
	}
	all := r.tx.Registrars()
	for _, c := range added {
		if slices.ContainsFunc(all, func(other *registry.Registrar) bool {
			return other.ID != registrar.ID && other.OwnCertificate(c.GetSha256()) != nil
		}) {
			return Refuse(registry.CodeObjectExists, "certificate", "", "another registrar uses this certificate; each registrar needs its own")
		}
		if registrar.OwnCertificate(c.GetSha256()) == nil {
			registrar.OwnCertificates = append(registrar.OwnCertificates, registry.PinnedCertificate{
				SHA256: c.GetSha256(), Subject: c.GetSubject(), ExpiresAt: time.UnixMilli(c.GetExpiresAtMs()).UTC(),
			})
		}
	}
	return nil
}

// describeIssuedCertificates records the expiry times of the pinned certificates that the cluster's
// CA has issued.
func describeIssuedCertificates(registrar *registry.Registrar, added []*fsmpb.PinnedCertificate) {
	known := slices.Clone(registrar.IssuedCertificates)
	for _, c := range added {
		end := time.UnixMilli(c.GetExpiresAtMs()).UTC()
		known = append(known, registry.PinnedCertificate{SHA256: c.GetSha256(), ExpiresAt: end})
	}
	registrar.IssuedCertificates = nil
	for _, pinned := range registrar.CertificateSHA256 {
		at := slices.IndexFunc(known, func(c registry.PinnedCertificate) bool { return bytes.Equal(c.SHA256, pinned) })
		if at >= 0 {
			registrar.IssuedCertificates = append(registrar.IssuedCertificates, known[at])
		}
	}
}

func (k *Checker) pinnedCertificates(list []*fsmpb.PinnedCertificate, others int) {
	if len(list) > 0 {
		k.Count("certificate", len(list)+others, maxRegistrarCertificates)
	}
	for _, c := range list {
		k.SHA256("certificate", c.GetSha256())
		k.Text("certificate", c.GetSubject())
		k.Require(c.GetSubject() == "" || IsLine(c.GetSubject()), "certificate", "", "the subject of a certificate must be one line")
		k.TimeInRange("certificate", c.GetExpiresAtMs())
	}
}

// invite gives a person an invitation, which replaces an earlier one.
func (r *Context) invite(person *registry.Person, c *fsmpb.Invitation) {
	logins := r.tx.LoginsOf(person.Registrar, person.Name)
	at := r.tx.At()
	logins.Invitation = &registry.Invitation{Email: c.GetEmail(), LinkSHA256: c.GetLinkSha256(), ExpiresAt: r.tx.LeaderNow().Add(registry.InvitationLifetime)}
	if maker, found := r.actingPerson(); found && r.Has(registry.LevelSecretsEnd) {
		logins.Invitation.CreatedBy = maker.Name
		logins.Invitation.IsByStaff = maker.Registrar == ""
	}
	if c.GetEmail() != "" {
		logins.Invitation.NoticeKey = person.Name + "/" + strconv.FormatUint(at.Index, 10) + "." + strconv.FormatUint(uint64(at.InEntry), 10)
		r.QueueNotice(&registry.Notice{
			Recipient: logins.Recipient(), Kind: registry.NoticeInvitation, Key: logins.Invitation.NoticeKey, Subject: person.Name,
		}, r.tx.LeaderNow())
	}
	r.tx.PutLogins(logins)
}

// IsInvitedBy reports whether the hash is that of a link to the person's open invitation.
func IsInvitedBy(tx *store.ReadTx, logins *registry.Logins, linkSHA256 []byte, now time.Time) bool {
	i := logins.Invitation
	if !i.IsOpen(now) {
		return false
	}
	if i.NoticeKey == "" {
		return bytes.Equal(i.LinkSHA256, linkSHA256)
	}
	n, found := tx.Notice(logins.Recipient(), registry.NoticeInvitation, i.NoticeKey)
	return found && hasFingerprint(n.Links, linkSHA256)
}

// endInvitations ends all invitations after a restore, because they may have been used or replaced
// in the lost part of the log.
func (r *Context) endInvitations() {
	r.changeLogins(func(l *registry.Logins) { l.Invitation = nil })
}

func (k *Checker) invitation(c *fsmpb.PersonSet) {
	i := c.GetInvitation()
	if i == nil {
		return
	}
	if invitesStaff(c) {
		k.staffInvitation(c)
	}
	k.Require((i.GetEmail() == "") != (len(i.GetLinkSha256()) == 0), "invitation", "", "an invitation has either an e-mail address or a link")
	if i.GetEmail() == "" {
		k.SHA256("link", i.GetLinkSha256())
		return
	}
	_, err := registry.ParseMailAddress(i.GetEmail())
	k.Require(err == nil, "email", i.GetEmail(), "an e-mail address is written as name@example.com")
}
