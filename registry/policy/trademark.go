package policy

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
)

// Periods of RFC 9361.
const (
	// recentListing is how long a new label needs no notice: the registrar may not know of it yet.
	recentListing = 24 * time.Hour
	// MaxListAge is the age at which a list is stale. It must be fetched every 24 hours, and may be
	// 12 hours old by then.
	MaxListAge = 36 * time.Hour
	// listLeadTime is how long before a phase its lists count as needed, so that operators hear of a
	// missing one before registrars do.
	listLeadTime = 7 * 24 * time.Hour
	// LordnDeadline is how long after a registration the clearinghouse must have been told.
	LordnDeadline = 26 * time.Hour
	// LordnInterval is the time between two files.
	LordnInterval = 3 * time.Hour
	// LordnPollInterval is the time between two requests for the log of a file.
	LordnPollInterval = time.Minute
)

// Bounds on the age of a claims notice's acceptance, in hours. ICANN's tests refuse more than a year.
const (
	defaultNoticeHours = 48
	maxNoticeHours     = 365 * 24
)

// TrademarkState is what the rules read of the clearinghouse's data.
type TrademarkState interface {
	TrademarkAuthority() []byte
	UsesClearinghouse() bool
	HasTrademarkList(list registry.TrademarkList) bool
	TrademarkEntry(list registry.TrademarkList, key string) (registry.TrademarkEntry, bool)
}

// TrademarkRequest is a create or an application in a running phase.
type TrademarkRequest struct {
	TLD     *registry.TLD
	Phase   *registry.LaunchPhase
	Name    registry.DomainName
	Mark    *registry.SignedMark // nil for none
	Notices []registry.ClaimsNotice
	At      time.Time
}

// CheckTrademarks applies the rules for sunrise and claims. It returns what the clearinghouse is to
// be told once the name is registered, nil if nothing.
func CheckTrademarks(state TrademarkState, q *TrademarkRequest) (*registry.TrademarkProof, error) {
	sunrise := registry.LordnSunrise
	claims := registry.LordnClaims
	claimsPhase := runningClaims(q.TLD, q.Phase, q.At)
	if q.Phase.IsQualifiedLaunch {
		sunrise = registry.LordnSunriseQLP
		claims = registry.LordnClaimsQLP
	}
	switch {
	case q.Mark != nil && q.Phase.Type != registry.PhaseSunrise && !q.Phase.IsQualifiedLaunch:
		return nil, refusePhase(registry.CodeParameterPolicy, q.Phase.Type, "signed marks belong to the sunrise phase (RFC 8334 section 3.3.1)")
	case q.Mark != nil:
		return &registry.TrademarkProof{Kind: sunrise, ID: q.Mark.ID}, checkSignedMark(state, q)
	case q.Phase.IsFirstComeSunrise:
		return nil, refusePhase(registry.CodeParameterMissing, q.Phase.Type, "a registration in the sunrise phase needs a signed mark (RFC 8334 section 3.3.1)")
	case claimsPhase == nil:
		return nil, nil
	}
	if err := RequireTrademarkLists(state, string(q.Name), registry.ClaimsList); err != nil {
		return nil, err
	}
	if entry, isListed := state.TrademarkEntry(registry.ClaimsList, q.Name.FirstLabel()); isListed {
		return checkClaims(q, &entry, claims, cmp.Or(claimsPhase.NoticeHours, defaultNoticeHours))
	}
	if q.Phase.IsQualifiedLaunch {
		if err := RequireTrademarkLists(state, string(q.Name), registry.SunriseList); err != nil {
			return nil, err
		}
		if _, isListed := state.TrademarkEntry(registry.SunriseList, q.Name.FirstLabel()); isListed {
			return &registry.TrademarkProof{Kind: sunrise, ID: registry.NoSignedMark}, nil
		}
	}
	return nil, nil
}

// RequireTrademarkLists returns an error if one of the lists was never loaded, because such a list
// would let every label and every mark pass. A stale list is accepted, so that an outage of the
// clearinghouse does not close the TLD. A registry without any data of the clearinghouse runs its
// phases without lists.
func RequireTrademarkLists(state TrademarkState, name string, lists ...registry.TrademarkList) error {
	for _, list := range lists {
		if !state.HasTrademarkList(list) && state.UsesClearinghouse() {
			return &registry.Error{Code: registry.CodeParameterPolicy, Field: "name", Value: name,
				Reason: fmt.Sprintf("the registry has not loaded the %s of the Trademark Clearinghouse yet; tell its operator, and try again later", list.Title())}
		}
	}
	return nil
}

// runningClaims returns the phase whose claims apply to a create in the named phase, or nil if
// there is none. A claims phase covers all phases that run at the same time, or a registrar could
// evade it by naming one of those.
func runningClaims(tld *registry.TLD, named *registry.LaunchPhase, now time.Time) *registry.LaunchPhase {
	if named.Type == registry.PhaseClaims || named.IsQualifiedLaunch {
		return named
	}
	for i := range tld.Policy.LaunchPhases {
		if p := &tld.Policy.LaunchPhases[i]; p.Type == registry.PhaseClaims && isRunning(p, now) {
			return p
		}
	}
	return nil
}

// checkSignedMark makes those checks of a sunrise that depend on the time or on the state.
func checkSignedMark(state TrademarkState, q *TrademarkRequest) error {
	m := q.Mark
	refuse := func(reason string, args ...any) error {
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: "signedMark", Value: m.ID, Reason: fmt.Sprintf(reason, args...)}
	}
	authority := sha256.Sum256(state.TrademarkAuthority())
	_, isSignerRevoked := state.TrademarkEntry(registry.RevokedSigners, m.SignerSerial)
	_, isRevoked := state.TrademarkEntry(registry.RevokedMarks, m.ID)
	switch {
	case !bytes.Equal(authority[:], m.AuthoritySHA256):
		return refuse("the mark was verified with another CA than the registry trusts now; send it again")
	case q.At.Before(m.SignerNotBefore) || q.At.After(m.SignerNotAfter):
		return refuse("the certificate that signed the mark is valid from %s to %s only; get a new signed mark",
			m.SignerNotBefore.Format(time.RFC3339), m.SignerNotAfter.Format(time.RFC3339))
	case isSignerRevoked:
		return refuse("the certificate that signed the mark is revoked; get a new signed mark")
	case q.At.Before(m.NotBefore) || q.At.After(m.NotAfter):
		return refuse("the mark is valid from %s to %s only", m.NotBefore.Format(time.RFC3339), m.NotAfter.Format(time.RFC3339))
	case isRevoked:
		return refuse("the clearinghouse has revoked the signed mark")
	case !slices.Contains(m.Labels, q.Name.FirstLabel()):
		return refuse("the mark does not have the label %s", q.Name.FirstLabel())
	}
	return RequireTrademarkLists(state, string(q.Name), registry.RevokedSigners, registry.RevokedMarks)
}

// checkClaims demands the clearinghouse's notice for a listed label. CheckNotices has already
// checked the form and the expiry of each notice.
func checkClaims(q *TrademarkRequest, entry *registry.TrademarkEntry, kind registry.LordnKind, hours uint32) (*registry.TrademarkProof, error) {
	var proof *registry.TrademarkProof
	for i := range q.Notices {
		switch n := &q.Notices[i]; {
		case !n.IsOfClearinghouse():
		case !hasChecksumOf(n, entry.Key):
			return nil, &registry.Error{Code: registry.CodeParameterPolicy, Field: "noticeID", Value: n.ID,
				Reason: "the checksum does not fit the label and notAfter; send both id and notAfter as the notice for this name has them"}
		case q.At.Sub(n.AcceptedAt) > time.Duration(hours)*time.Hour:
			return nil, &registry.Error{Code: registry.CodeParameterPolicy, Field: "acceptedDate", Value: n.AcceptedAt.Format(time.RFC3339),
				Reason: fmt.Sprintf("the notice was accepted more than %d hours ago; show the registrant a new one", hours)}
		default:
			// The registrar's clock may be ahead, and the clearinghouse rejects a time in the future.
			proof = &registry.TrademarkProof{Kind: kind, ID: n.ID, AcceptedAt: n.AcceptedAt}
			if n.AcceptedAt.After(q.At) {
				proof.AcceptedAt = q.At
			}
		}
	}
	switch age := q.At.Sub(entry.ListedAt); {
	case proof != nil:
		return proof, nil
	case age >= -claimsClockSkew && age < recentListing:
		return &registry.TrademarkProof{Kind: kind, ID: registry.RecentlyListed}, nil
	default:
		return nil, &registry.Error{Code: registry.CodeParameterMissing, Field: "notice",
			Reason: "the label is on the trademark claims list: get its key with a claims check, and send the notice that the registrant accepted (RFC 8334 section 3.3.2)"}
	}
}

func hasChecksumOf(n *registry.ClaimsNotice, label string) bool {
	given, err := strconv.ParseUint(n.ID[:noticeChecksumChars], 16, 32)
	text := label + strconv.FormatInt(n.NotAfter.Unix(), 10) + n.ID[noticeChecksumChars:]
	return err == nil && uint32(given) == crc32.ChecksumIEEE([]byte(text))
}

// checkTrademarkSettings returns what is wrong with the trademark settings of a phase, "" if
// nothing is.
func checkTrademarkSettings(p *registry.LaunchPhase) string {
	switch {
	case p.IsFirstComeSunrise && (p.Type != registry.PhaseSunrise || p.Applications):
		return fmt.Sprintf("the phase %s is not a sunrise without applications", p.Phase)
	case p.IsQualifiedLaunch && (p.Type != registry.PhaseCustom || !p.Applications):
		return "a qualified launch is a custom phase with applications, so that staff decide who gets its names"
	case p.NoticeHours > 0 && p.Type != registry.PhaseClaims && !p.IsQualifiedLaunch:
		return fmt.Sprintf("notice_hours is for a claims phase or a qualified launch, which %s is not", p.Phase)
	case p.NoticeHours > maxNoticeHours:
		return fmt.Sprintf("notice_hours is at most %d", maxNoticeHours)
	}
	return ""
}

// NeedsTrademarkList reports whether a phase that runs now or soon depends on the list. A sunrise with
// applications and a country's claims phase can do without the clearinghouse, so they count only if
// the registry has some of its data.
func NeedsTrademarkList(tlds []*registry.TLD, list registry.TrademarkList, usesClearinghouse bool, now time.Time) bool {
	for _, tld := range tlds {
		for i := range tld.Policy.LaunchPhases {
			switch p := &tld.Policy.LaunchPhases[i]; {
			case now.Add(listLeadTime).Before(p.StartsAt) || (!p.EndsAt.IsZero() && !now.Before(p.EndsAt)):
			case p.IsQualifiedLaunch,
				p.Type == registry.PhaseClaims && list == registry.ClaimsList && (usesClearinghouse || !IsOfCountry(tld.Name)),
				p.Type == registry.PhaseSunrise && (list == registry.RevokedMarks || list == registry.RevokedSigners) && (usesClearinghouse || p.IsFirstComeSunrise):
				return true
			}
		}
	}
	return false
}

// IsStaleList reports whether a list is missing or too old. A CRL is issued seldom, so what counts
// for it is when it was last loaded.
func IsStaleList(list registry.TrademarkList, s *registry.TrademarkListState, now time.Time) bool {
	if list == registry.RevokedSigners {
		return s.CreatedAt.IsZero() || now.Sub(s.LoadedAt) > MaxListAge
	}
	return s.CreatedAt.IsZero() || now.Sub(s.CreatedAt) > MaxListAge
}

// CheckReplacement refuses a file that is older than the loaded one, or that lacks more than a
// tenth of its entries. A short list may lose one entry, unless that is its last.
func CheckReplacement(list registry.TrademarkList, s *registry.TrademarkListState, createdAt time.Time, entries uint64, now time.Time) error {
	reason := ""
	had := s.LoadedEntries
	switch {
	case createdAt.Before(s.CreatedAt) && !s.CreatedAt.After(now): // a date in the future must not keep all later files out
		reason = fmt.Sprintf("the file is of %s, and the loaded %s of %s", createdAt.Format(time.RFC3339), list.Title(), s.CreatedAt.Format(time.RFC3339))
	case entries+max(1, had/10) < had || (entries == 0 && had > 0):
		reason = fmt.Sprintf("the file has %d entries, and the loaded %s has %d", entries, list.Title(), had)
	default:
		return nil
	}
	return &registry.Error{
		Code: registry.CodeDataPolicy, Field: "list", Value: string(list), Reason: reason + "; if that is right, load it with: cadastre tmch load --force",
	}
}

// These limit the parts of a list's entry. The key has at most the length of a label, and the
// lookup key twice the length of today's lookup keys.
const maxTrademarkKeyBytes, maxLookupKeyBytes = 63, 100

// IsTrademarkKey reports whether a text can be a label, the id of a mark or a serial number.
func IsTrademarkKey(key string) bool {
	return key != "" && len(key) <= maxTrademarkKeyBytes && strings.Trim(key, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// IsLookupKey reports whether a text can be the key of a claims notice, which is opaque.
func IsLookupKey(key string) bool {
	return key != "" && len(key) <= maxLookupKeyBytes && !strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r > '~' })
}
