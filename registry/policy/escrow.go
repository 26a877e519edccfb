package policy

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/registry"
)

const (
	// maxEscrowRecipients limits the recipients of a TLD. It leaves room for an agent, its
	// successor, ICANN, and some more.
	maxEscrowRecipients = 8
	// These limit the address and the keys of a recipient. Keys with many signatures fit.
	maxEscrowAddressBytes, maxHostKeyBytes, maxPGPKeyBytes = 400, 8 << 10, 64 << 10
	// MaxDepositParts bounds the files of a deposit: ten million names fit in parts of one
	// megabyte.
	MaxDepositParts = 10_000
	// MaxResend is the largest resend number that the schema of deposits allows.
	MaxResend = 1<<16 - 1
	// EscrowLease is how long a silent node keeps the deposit that it works on. It is longer than
	// an election takes.
	EscrowLease = 20 * time.Second
	// The wait after a failed attempt is doubled each time, from escrowRetryMin up to
	// escrowRetryMax. Escrow agents do not like to be pressed, and a day still has dozens of
	// attempts.
	escrowRetryMin, escrowRetryMax = 5 * time.Second, 30 * time.Minute
)

// EscrowAddress is the destination of deposits.
type EscrowAddress struct {
	// User and HostPort are empty for a directory of the node.
	User, HostPort string
	// Dir is absolute, or relative to the user's home.
	Dir string
}

// ParseEscrowAddress reads the address of a recipient. It does not use net/url, because what that
// package accepts changes with the version of Go.
func ParseEscrowAddress(to string) (address EscrowAddress, ok bool) {
	form := regexp.MustCompile(`^(?:file://|sftp://([\w.+@-]+)@([\w.-]+|\[[\w:.]+\])(?::(\d{1,5}))?)(/[^\x00-\x1f\x7f%?#]*)?$`)
	match := form.FindStringSubmatch(to)
	if match == nil || len(to) > maxEscrowAddressBytes {
		return address, false
	}
	user := match[1]
	host := match[2]
	port := cmp.Or(match[3], "22")
	dir := match[4]
	if host == "" {
		return EscrowAddress{Dir: dir}, dir != ""
	}
	if dir == "" || strings.HasPrefix(dir+"/", "/~/") {
		dir = "." + strings.TrimPrefix(dir, "/~")
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err == nil && host[0] == '[' {
		_, err = netip.ParseAddrPort(host + ":" + port)
	}
	return EscrowAddress{User: user, HostPort: host + ":" + port, Dir: dir}, err == nil && number != 0
}

// checkEscrow checks the recipients, except for the content of their keys. Its errors quote no
// value, because a password or private key may have been pasted.
func checkEscrow(name registry.DomainName, recipients []registry.EscrowRecipient) error {
	for i := range recipients {
		r := &recipients[i]
		key, reason := invalidRecipientKey(r)
		if slices.ContainsFunc(recipients[:i], func(other registry.EscrowRecipient) bool {
			return strings.TrimRight(other.To, "/") == strings.TrimRight(r.To, "/") && (other.Type == registry.DepositThin) == (r.Type == registry.DepositThin)
		}) {
			key = "to"
			reason = "another recipient gets files of the same names there"
		}
		if i == maxEscrowRecipients {
			key = "to"
			reason = fmt.Sprintf("a TLD has at most %d", maxEscrowRecipients)
		}
		if key != "" {
			return &registry.Error{Code: registry.CodeParameterPolicy, Field: "escrow." + key, Value: string(name), Reason: fmt.Sprintf("recipient %d: %s", i+1, reason)}
		}
	}
	return nil
}

func invalidRecipientKey(r *registry.EscrowRecipient) (key, reason string) {
	address, isAddress := ParseEscrowAddress(r.To)
	switch {
	case !slices.Contains([]registry.DepositType{registry.DepositFull, registry.DepositDiff, registry.DepositThin}, r.Type):
		return "type", "the types of deposits are full, diff and thin"
	case !isAddress:
		return "to", "want sftp://user@host:22/folder/ or file:///folder/, without a password and without escapes such as %20"
	case address.HostPort != "" && r.HostKey == "", len(r.HostKey) > maxHostKeyBytes, strings.Contains(r.HostKey, "PRIVATE KEY"):
		return "host_key", "want the public key of the SFTP server, such as 'ssh-ed25519 AAAA...': ask the recipient for it"
	case thinDay(r) < 0:
		return "day", "want a day of the week in lower case, such as tuesday"
	case strings.Contains(r.PGPKey, "PRIVATE KEY"):
		return "pgp_key", "this is a private key, which all staff could read in the policy: want the recipient's public one"
	case !strings.Contains(r.PGPKey, "-----BEGIN PGP PUBLIC KEY BLOCK-----") || len(r.PGPKey) > maxPGPKeyBytes:
		return "pgp_key", fmt.Sprintf("want the recipient's public key as gpg --armor --export writes it, of at most %d bytes", maxPGPKeyBytes)
	default:
		return "", ""
	}
}

// thinDay returns the weekday of the recipient's thin deposits. It is negative if r.Day names no
// day.
func thinDay(r *registry.EscrowRecipient) time.Weekday {
	return time.Weekday(slices.Index([]string{"sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"}, cmp.Or(r.Day, "tuesday")))
}

// Midnight returns the beginning of the day (UTC) of an instant.
func Midnight(at time.Time) time.Time { return at.UTC().Truncate(24 * time.Hour) }

// DepositOn returns the type of the recipient's deposit of a day, and whether one is due.
func DepositOn(r *registry.EscrowRecipient, day time.Time) (_ registry.DepositType, isDue bool) {
	if r.Type == registry.DepositDiff && day.UTC().Weekday() == time.Sunday {
		return registry.DepositFull, true
	}
	return r.Type, r.Type != registry.DepositThin || day.UTC().Weekday() == thinDay(r)
}

// RecipientOf returns the recipient that a deposit of the TLD is for.
func RecipientOf(tld *registry.TLD, k registry.DepositKey) (*registry.EscrowRecipient, bool) {
	for i := range tld.Policy.Escrow {
		if r := &tld.Policy.Escrow[i]; r.Key(tld.Name, k.Day).Is(k) {
			return r, true
		}
	}
	return nil, false
}

// IsReported reports whether the deposit is reported to ICANN. ICANN takes one report a day, which
// is that for the first recipient whose deposits are not thin.
func IsReported(tld *registry.TLD, k registry.DepositKey) bool {
	first := slices.IndexFunc(tld.Policy.Escrow, func(r registry.EscrowRecipient) bool { return r.Type != registry.DepositThin })
	return first >= 0 && tld.Policy.Escrow[first].Key(tld.Name, k.Day).Is(k)
}

// EscrowRetry returns the wait after the given number of failed attempts in a row.
func EscrowRetry(failures uint32) time.Duration {
	return min(escrowRetryMin<<min(failures-1, 16), escrowRetryMax)
}
