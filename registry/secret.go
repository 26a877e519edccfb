package registry

import (
	"encoding/hex"
	"slices"
	"strings"
	"time"
)

// SecretKind is a kind of secret that gives a right to whoever knows it.
type SecretKind string

// The kinds. The first three let somebody act as a member of staff or as one of a registrar's people.
const (
	SecretToken            SecretKind = "token"
	SecretConsoleLink      SecretKind = "console-link"
	SecretInvitation       SecretKind = "invitation"
	SecretLoginLink        SecretKind = "login-link"
	SecretVerificationLink SecretKind = "verification-link"
	SecretApplicationLink  SecretKind = "application-link"
	SecretOffer            SecretKind = "offer"
	SecretTransferCode     SecretKind = "transfer-code"
	SecretContactCode      SecretKind = "contact-code"
)

// SecretKinds lists the kinds.
func SecretKinds() []SecretKind {
	return []SecretKind{
		SecretToken, SecretConsoleLink, SecretInvitation, SecretLoginLink, SecretVerificationLink, SecretApplicationLink, SecretOffer,
		SecretTransferCode, SecretContactCode,
	}
}

// ParseSecretKind reads the name of a kind.
func ParseSecretKind(text string) (SecretKind, error) {
	var names []string
	for _, kind := range SecretKinds() {
		names = append(names, string(kind))
	}
	if !slices.Contains(names, text) {
		return "", &Error{Code: CodeParameterSyntax, Field: "kind", Value: text, Reason: "the kinds of secrets are " + strings.Join(names, ", ")}
	}
	return SecretKind(text), nil
}

// IsOfPerson reports whether secrets of the kind are kept in a person's Logins.
func (k SecretKind) IsOfPerson() bool {
	return k == SecretToken || k == SecretConsoleLink || k == SecretInvitation
}

// Role returns the role that staff need to end a secret of the kind.
func (k SecretKind) Role() PersonRole {
	if k.IsOfPerson() {
		return KeeperRole
	}
	return SupportRole
}

// SecretID names a secret without revealing it, as its kind, a colon and a key.
type SecretID string

// ID returns the id of the secret of this kind that has the key.
func (k SecretKind) ID(key string) SecretID { return SecretID(string(k) + ":" + key) }

// Parts returns the kind and the key.
func (id SecretID) Parts() (kind SecretKind, key string) {
	name, key, _ := strings.Cut(string(id), ":")
	return SecretKind(name), key
}

// Secret describes a secret that still works. It holds neither the secret nor personal data.
type Secret struct {
	ID SecretID
	// Holder is whom it was made for: a person's name, or the id of a contact or a request.
	Holder string
	// Registrar is the employer of that person, or the sponsor of the object.
	Registrar RegistrarID
	// Purpose is the label of a token, the roles of an invitation, or the name that it is about.
	Purpose string
	// CreatedBy is empty if that was not recorded, and ExpiresAt zero if it does not expire.
	CreatedBy            string
	CreatedAt, ExpiresAt time.Time
}

// SecretID returns the id of the token among all secrets.
func (t *APIToken) SecretID() SecretID { return SecretToken.ID(t.ID()) }

// SecretID returns the id of a ticket.
func (s *Session) SecretID() SecretID { return SecretConsoleLink.ID(APITokenID(s.TokenSHA256)) }

// InvitationID returns the id of the person's invitation.
func (l *Logins) InvitationID() SecretID {
	return SecretInvitation.ID(hex.EncodeToString(LoginHandle(l.Registrar, l.Name)[:apiTokenIDBytes]))
}

// HasLinkAt reports whether the notice is one to log in or to verify an address, and has a link that
// is neither used nor too old. It also returns the kind of that link, and when it expires.
func (n *Notice) HasLinkAt(now time.Time) (kind SecretKind, expiresAt time.Time, hasLink bool) {
	switch n.Kind {
	case NoticeLogin:
		kind = SecretLoginLink
		expiresAt = n.QueuedAt.Add(LoginLinkLife)
	case NoticeVerification:
		kind = SecretVerificationLink
		expiresAt = n.At.Add(LinkLife)
	}
	return kind, expiresAt, len(n.Links) > 0 && now.Before(expiresAt)
}

// SecretID returns the id of the link by which the request is confirmed.
func (r *PortalRequest) SecretID() SecretID {
	if r.Kind == RequestHandover {
		return SecretOffer.ID(r.ID)
	}
	return SecretApplicationLink.ID(r.ID)
}

// KeepsRightsOf reports whether p may still do and see all that before could, which is an earlier
// version of the same person.
func (p *Person) KeepsRightsOf(before *Person) bool {
	lacksRole := func(role PersonRole) bool {
		return !p.Has(role) && !p.Has(ManagerRole) && (role != ViewerRole || p.IsOutsider())
	}
	lacksTLD := func(tld DomainName) bool { return !slices.Contains(p.TLDs, tld) }
	return p.Name == before.Name && p.Registrar == before.Registrar && !slices.ContainsFunc(before.Roles, lacksRole) &&
		(len(p.TLDs) == 0 || (len(before.TLDs) > 0 && !slices.ContainsFunc(before.TLDs, lacksTLD)))
}
