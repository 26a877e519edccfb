package migration

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/timetext"
	"cadastre/registry"
)

// All readers pass on what they find as facts: pairs of a field name and a value, with the names
// and in the forms that `cadastre show --json` has.

// maxQuotedChars limits how much of a value a finding quotes.
const maxQuotedChars = 80

// set stores a fact in the record, and reports whether objects of the record's kind have a field of
// that name. An empty value is ignored.
func (r *record) set(field, value string) bool {
	if value = printable(value); value == "" {
		return true
	}
	if millis := r.timeField(field); millis != nil {
		*millis = r.millis(field, value)
		return true
	}
	switch r.kind() {
	case registry.KindDomain:
		return r.setCommon(field, value) || r.setDomain(field, value) || r.setDeadline(field, value) || r.setTransfer(field, value)
	case registry.KindHost:
		return r.setCommon(field, value) || r.setHost(field, value)
	case registry.KindContact:
		return r.setContact(field, value) || r.setIdentity(field, value) || r.setCheck(field, value) || r.setCommon(field, value) || r.setTransfer(field, value)
	case registry.KindRegistrar:
		return r.setRegistrar(field, value)
	default:
		if field == "class" {
			r.Statuses = append(r.Statuses, classStatus(value))
			return true
		}
		return r.setCommon(field, value)
	}
}

func (r *record) fail(field, value, want string) {
	r.addProblem(fmt.Sprintf("%s is %.*q; want %s", field, maxQuotedChars, value, want))
}

// maxProblemBytes bounds the problems that are collected for one object.
const maxProblemBytes = 4096

func (r *record) addProblem(text string) {
	if len(r.problem) < maxProblemBytes && !strings.Contains(r.problem, text) {
		r.problem = strings.TrimPrefix(r.problem+"\n"+text, "\n")
	}
}

// assign sets a value that several facts can supply. If two of them differ, the record gets a
// problem, since neither can be preferred.
func (r *record) assign(field string, into *string, value string) {
	if *into != "" && value != "" && *into != value {
		r.fail(field, value, fmt.Sprintf("one value, and another column gives %.*q", maxQuotedChars, *into))
	}
	*into = cmp.Or(value, *into)
}

func (r *record) timeField(field string) *int64 {
	switch field {
	case "created_at":
		return &r.CreatedAtMs
	case "updated_at":
		return &r.UpdatedAtMs
	case "transferred_at":
		return &r.TransferredAtMs
	case "expires_at":
		return &r.ExpiresAtMs
	case "expiry_grace_ends_at":
		return &r.ExpiryGraceEndsAtMs
	case "restore_requested_at":
		return &r.RestoreRequestedAtMs
	case "redemption_ends_at":
		return &r.RedemptionEndsAtMs
	case "paused_at":
		return &r.PausedAtMs
	case "transfer_requested_at":
		return &ensure(&r.Transfer).RequestedAtMs
	case "transfer_act_at":
		return &ensure(&r.Transfer).ActAtMs
	case "transfer_expires_at":
		return &ensure(&r.Transfer).ExpiresAtMs
	default:
		return nil
	}
}

// ensure returns a part of a message, and creates it if it is missing.
func ensure[T any](part **T) *T {
	if *part == nil {
		*part = new(T)
	}
	return *part
}

// dayNumber matches what a spreadsheet stores for the dates from 1927 to 2173.
var dayNumber = regexp.MustCompile(`^\d{5}(\.\d+)?$`)

func (r *record) millis(field, value string) int64 {
	at, ok := timetext.ParseLayout(value, time.DateOnly, time.UTC)
	if !ok && dayNumber.MatchString(value) {
		r.fail(field, value, "a date, and this is how a spreadsheet counts days: give the cells the format of a date")
		return 0
	}
	if !ok {
		r.fail(field, value, "a time such as 2027-03-01T12:00:00Z; for tables the map can give a date_format")
		return 0
	}
	return at.UnixMilli()
}

func (r *record) number(field, value string) uint32 {
	n, err := strconv.ParseUint(value, 10, 32)
	if err != nil {
		r.fail(field, value, "a whole number")
	}
	return uint32(n)
}

func (r *record) flag(field, value string) bool {
	is, err := strconv.ParseBool(value)
	if err != nil {
		r.fail(field, value, "true or false")
	}
	return is
}

// items divides a list of words.
func items(value string) []string {
	return strings.FieldsFunc(value, func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune(`,;|{}[]"`, c) })
}

// canonicalName returns the canonical form of a domain name. Text that is not a valid name is only
// put in lower case and stripped of a final dot, and is refused later when the object is validated.
func canonicalName(name string) string {
	if canonical, err := registry.ParseTypedName(name); err == nil {
		return string(canonical)
	}
	return strings.TrimSuffix(strings.ToLower(name), ".")
}

func (r *record) setCommon(field, value string) bool {
	switch field {
	case "name":
		r.Key = canonicalName(value)
	case "roid":
		r.Roid = value
	case "sponsor":
		r.Sponsor = value
	case "creator":
		r.Creator = value
	case "updater":
		r.Updater = value
	case "statuses":
		for _, word := range items(value) {
			r.addStatus(word)
		}
	default:
		return false
	}
	return true
}

// normalizeWord removes the differences of spelling between sources: it puts a word in lower case
// and NFC, and drops spaces, underscores and hyphens.
func normalizeWord(word string) string {
	return strings.Map(func(c rune) rune {
		if c == ' ' || c == '_' || c == '-' {
			return -1
		}
		return c
	}, norm.NFC.String(strings.ToLower(word)))
}

// spelled returns the known word that equals word apart from spelling (see normalizeWord).
func spelled[S ~string](word string, known ...S) (S, bool) {
	wanted := normalizeWord(word)
	if at := slices.IndexFunc(known, func(s S) bool { return strings.EqualFold(string(s), wanted) }); at >= 0 {
		return known[at], true
	}
	return "", false
}

// addStatus adds a status or a grace period to the record. An unknown word is a problem and is not
// ignored, because that status may have kept the name out of the zone.
func (r *record) addStatus(word string) {
	if _, isDerived := spelled(word, registry.StatusOK, registry.StatusLinked, registry.StatusInactive, "active"); isDerived {
		return
	}
	status, found := spelled(word,
		registry.StatusClientTransferProhibited, registry.StatusClientDeleteProhibited, registry.StatusClientHold, registry.StatusClientRenewProhibited,
		registry.StatusClientUpdateProhibited, registry.StatusServerDeleteProhibited, registry.StatusServerHold, registry.StatusServerRenewProhibited,
		registry.StatusServerTransferProhibited, registry.StatusServerUpdateProhibited, registry.StatusPendingCreate, registry.StatusPendingDelete,
		registry.StatusPendingRenew, registry.StatusPendingTransfer, registry.StatusPendingUpdate)
	if found {
		r.Statuses = append(r.Statuses, string(status))
	} else if period, found := periodNamed(word); found && r.kind() == registry.KindDomain {
		r.period(period)
	} else {
		r.fail("a status", word, "one of EPP; for tables the map can translate it, under [status_names]")
	}
}

func (r *record) setTransfer(field, value string) bool {
	switch field {
	case "transfer":
		words := items(value)
		if len(words) != 4 || words[2] != "to" {
			r.fail(field, value, `"pending, LOSING to GAINING"`)
			break
		}
		r.setTransfer("transfer_status", words[0])
		r.setTransfer("transfer_losing", words[1])
		r.setTransfer("transfer_requester", words[3])
	case "transfer_status":
		transfer := ensure(&r.Transfer)
		for status := registry.TransferPending; status <= registry.TransferServerCancelled; status++ {
			if _, is := spelled(value, status.String()); is {
				if transfer.GetStatus() != 0 && transfer.GetStatus() != uint32(status) {
					r.fail(field, value, "one value, and another column gives another")
				}
				transfer.Status = uint32(status)
				return true
			}
		}
		r.fail(field, value, "a status of a transfer in EPP, such as pending")
	case "transfer_requester":
		r.assign(field, &ensure(&r.Transfer).Requester, value)
	case "transfer_losing":
		r.assign(field, &ensure(&r.Transfer).Losing, value)
	default:
		return false
	}
	return true
}

func (r *record) setHost(field, value string) bool {
	switch field {
	case "addresses":
		r.Host.Addresses = append(r.Host.Addresses, r.addresses(items(value))...)
	case "former_name":
		r.FormerName = canonicalName(value)
	case "ttl_a", "ttl_aaaa":
		r.Host.Ttls = append(r.Host.Ttls, r.ttl(field, value))
	default:
		return false
	}
	return true
}

func (r *record) ttl(field, value string) *fsmpb.TTL {
	return &fsmpb.TTL{Type: strings.ToUpper(strings.TrimPrefix(field, "ttl_")), Seconds: new(r.number(field, value))}
}

func (r *record) addresses(words []string) (all [][]byte) {
	for _, word := range words {
		addr, err := netip.ParseAddr(word)
		if err != nil || addr.Zone() != "" {
			r.fail("an address", word, "one of IPv4 or IPv6")
			continue
		}
		all = append(all, addr.Unmap().AsSlice())
	}
	return all
}
