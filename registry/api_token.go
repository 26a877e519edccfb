package registry

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"net/netip"
	"slices"
	"strings"
	"time"
)

const (
	// apiTokenPrefix lets people and scanners of source code recognise a token.
	apiTokenPrefix = "cadastre_"
	// apiTokenIDBytes is the number of bytes of a token's hash that make up its id.
	apiTokenIDBytes = 8
	// DefaultAPITokenDays and MaxAPITokenDays say how long a token lasts.
	DefaultAPITokenDays, MaxAPITokenDays = 90, 5 * 366
)

// APIToken lets a program call the HTTP API as a person. Its times go by the leaders' clock, which
// a manual registry clock does not affect.
type APIToken struct {
	SHA256 []byte
	// Label says what it is for.
	Label string
	// Networks are those from which it may be used; none means any.
	Networks   []string
	IsReadOnly bool
	// IsSuspended is set by a restore: the token may have been revoked after the backup was made.
	IsSuspended bool
	// CreatedBy is who created the token, and so has seen it: a member of staff if IsByStaff, and
	// otherwise one of the registrar's own people.
	CreatedBy            string
	IsByStaff            bool
	CreatedAt, ExpiresAt time.Time
	// UsedAt is when the token was last used, or up to a day earlier. It is recorded from
	// LevelEndReminders on.
	UsedAt time.Time
}

// ID returns the name under which the token is listed and revoked.
func (t *APIToken) ID() string { return APITokenID(t.SHA256) }

// APITokenID returns the id of the token with this hash.
func APITokenID(sum []byte) string { return hex.EncodeToString(sum[:apiTokenIDBytes]) }

// APITokenTransaction and a token's id make up the client transaction id of the commands that
// are sent with the token.
const APITokenTransaction = "api-"

// IsCreatedBy reports whether the person with the given registrar and name created the token, which
// belongs to owner. An empty registrar means a member of staff.
func (t *APIToken) IsCreatedBy(owner *Logins, registrar RegistrarID, name string) bool {
	return t.CreatedBy == name && ((t.IsByStaff && registrar == "") || (!t.IsByStaff && registrar == owner.Registrar))
}

// Admits reports whether the token may be used from the address.
func (t *APIToken) Admits(client netip.Addr) bool {
	return len(t.Networks) == 0 || slices.ContainsFunc(t.Networks, func(text string) bool {
		network, err := netip.ParsePrefix(text)
		return err == nil && network.Contains(client.WithZone(""))
	})
}

// FormatAPIToken returns the token of a person that has this secret, and its hash.
func FormatAPIToken(registrar RegistrarID, name string, secret [LoginSecretOctets]byte) (token string, sum []byte) {
	token = apiTokenPrefix + base64.RawURLEncoding.EncodeToString(append(LoginHandle(registrar, name), secret[:]...))
	_, sum, _ = ParseAPIToken(token)
	return token, sum
}

// ParseAPIToken returns the handle of a token's owner, and the token's hash.
func ParseAPIToken(token string) (handle, sum []byte, isToken bool) {
	encoded, hasPrefix := strings.CutPrefix(token, apiTokenPrefix)
	content, err := base64.RawURLEncoding.DecodeString(encoded)
	if !hasPrefix || err != nil || len(content) != LoginHandleOctets+LoginSecretOctets {
		return nil, nil, false
	}
	hash := sha256.Sum256([]byte(token))
	return content[:LoginHandleOctets], hash[:], true
}

// APIToken returns the person's token with this hash, nil if there is none.
func (l *Logins) APIToken(sum []byte) *APIToken {
	if i := slices.IndexFunc(l.APITokens, func(t APIToken) bool { return bytes.Equal(t.SHA256, sum) }); i >= 0 {
		return &l.APITokens[i]
	}
	return nil
}

// ManagesLoginsOf reports whether p may create and revoke the means of logging in of the person
// with the given registrar and name. Everybody manages their own, a manager manages those of the
// colleagues, and a keeper of all TLDs manages everybody's.
func (p *Person) ManagesLoginsOf(registrar RegistrarID, name string) bool {
	return (p.Registrar == registrar && (p.Name == name || p.Has(ManagerRole))) || (p.Has(KeeperRole) && len(p.TLDs) == 0)
}

// SeesLoginsOf reports whether p may see a person's means of logging in. Whoever manages them may,
// and so may all staff of all TLDs.
func (p *Person) SeesLoginsOf(registrar RegistrarID, name string) bool {
	return p.ManagesLoginsOf(registrar, name) || (p.Registrar == "" && len(p.TLDs) == 0)
}

// State says in a word whether the token works at that time.
func (t *APIToken) State(now time.Time) string {
	switch {
	case !now.Before(t.ExpiresAt):
		return "expired"
	case t.IsSuspended:
		return "suspended"
	default:
		return "active"
	}
}

// apiTokenUseLasts is how long after its last use a token counts as in use. It is long enough for a
// monthly job.
const apiTokenUseLasts = 35 * 24 * time.Hour

// IsInUse reports whether the token has not expired, and was used lately.
func (t *APIToken) IsInUse(now time.Time) bool {
	return now.Before(t.ExpiresAt) && now.Sub(t.UsedAt) < apiTokenUseLasts
}

// NeedsSuccessor reports whether a token is in use and in the last third of its life. The rule
// keeps a token that was made for only a few days from causing a reminder right away.
func (t *APIToken) NeedsSuccessor(now time.Time) bool {
	return t.IsInUse(now) && t.ExpiresAt.Sub(now) <= t.ExpiresAt.Sub(t.CreatedAt)/3
}

// ParseAPITokenNetworks reads networks as people write them; an address stands for itself alone.
func ParseAPITokenNetworks(texts []string) (networks []string, err error) {
	for _, text := range texts {
		network, err := netip.ParsePrefix(text)
		if address, notAddress := netip.ParseAddr(text); notAddress == nil {
			network, err = address.Prefix(address.BitLen())
		}
		if err != nil || network != network.Masked() {
			return nil, &Error{Code: CodeParameterSyntax, Field: "from", Value: text, Reason: "want an address, or a network such as 192.0.2.0/24"}
		}
		networks = append(networks, network.String())
	}
	return networks, nil
}
