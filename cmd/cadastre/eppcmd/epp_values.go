package eppcmd

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/query/typed"
	"cadastre/registry"
)

// parsePeriod reads a period such as 2y or 18m; "" is the server's default.
func parsePeriod(s string) (eppxml.Period, error) {
	if s == "" {
		return eppxml.Period{}, nil
	}
	parts := regexp.MustCompile(`^(\d{1,2})([ym]?)$`).FindStringSubmatch(s)
	if parts == nil {
		return eppxml.Period{}, &cli.UsageError{Reason: fmt.Sprintf("--period %s: want a period such as 1y or 18m", s)}
	}
	count, _ := strconv.Atoi(parts[1]) // two digits
	return eppxml.Period{Count: count, Unit: cmp.Or(parts[2], eppxml.UnitYear)}, nil
}

// parseContacts reads contacts given as ROLE:ID.
func parseContacts(flag string, values []string) ([]eppxml.DomainContact, error) {
	var contacts []eppxml.DomainContact
	for _, value := range values {
		role, id, ok := strings.Cut(value, ":")
		if !ok || id == "" {
			return nil, &cli.UsageError{Reason: fmt.Sprintf("--%s %s: want ROLE:ID, such as admin:jd1", flag, value)}
		}
		contacts = append(contacts, eppxml.DomainContact{Type: role, ID: id})
	}
	return contacts, nil
}

// parseAddrs reads IP addresses.
func parseAddrs(flag string, values []string) ([]eppxml.HostAddr, error) {
	var addrs []eppxml.HostAddr
	for _, value := range values {
		ip, err := netip.ParseAddr(value)
		if err != nil {
			return nil, &cli.UsageError{Reason: fmt.Sprintf("--%s %s: want an IP address", flag, value)}
		}
		addrs = append(addrs, eppxml.HostAddrOf(ip))
	}
	return addrs, nil
}

// nameServers returns the element for hosts, nil for none.
func nameServers(hosts []string) *eppxml.NameServers {
	if len(hosts) == 0 {
		return nil
	}
	return &eppxml.NameServers{HostObjs: hosts}
}

// withAuthInfo runs create with the password given or a random one, and shows that one unless the object was refused.
func withAuthInfo(a *cli.App, password string, create func(*eppxml.AuthInfo) error) error {
	if password != "" {
		return create(&eppxml.AuthInfo{Password: password})
	}
	password = NewAuthInfo()
	err := create(&eppxml.AuthInfo{Password: password})
	if _, isUnanswered := errors.AsType[*unansweredError](err); isUnanswered {
		a.Printf("If it was created all the same, its authInfo is %s\n", password)
	} else if err == nil {
		a.Printf("authInfo: %s\n", password)
	}
	return err
}

// unansweredError says that a command may have been done or not.
type unansweredError struct{ err error }

func (e *unansweredError) Error() string { return e.err.Error() }
func (e *unansweredError) Unwrap() error { return e.err }

// requireFlags names the flags that are missing.
func requireFlags(cmd *cobra.Command, names ...string) error {
	var missing []string
	for _, name := range names {
		if f := cmd.Flags().Lookup(name); f == nil || !f.Changed || f.Value.String() == "" {
			missing = append(missing, "--"+name)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return &cli.UsageError{Reason: "missing: " + strings.Join(missing, ", ")}
}

// NewAuthInfo returns random authorisation information of 130 bits, which TLDs that keep to
// RFC 9154 accept.
func NewAuthInfo() string { return rand.Text() }

// optionalAuthInfo returns nil for no password.
func optionalAuthInfo(password string) *eppxml.AuthInfo {
	if password == "" {
		return nil
	}
	return &eppxml.AuthInfo{Password: password}
}

// optionalPhone returns nil for no number. One without a plus is read as a number of the country,
// if that is known. What is no number is sent as it is, and the server judges it.
func optionalPhone(text, country string) *eppxml.Phone {
	if text == "" {
		return nil
	}
	number, _ := registry.ParsePhoneNumber(text)
	national, _ := typed.Phone(text, country)
	return &eppxml.Phone{Number: cmp.Or(number, national, text)}
}

// canonicalEmail leaves what is no address to the server.
func canonicalEmail(text string) string {
	address, _ := registry.ParseTypedMailAddress(text)
	return cmp.Or(address, text)
}

// parseDS returns the records that a flag gives for a domain.
func parseDS(flag, name string, values []string) (records []eppxml.DSData, err error) {
	signers, err := cli.ParseDS(flag, name, values)
	for _, ds := range signers {
		records = append(records, eppxml.DSData{KeyTag: ds.KeyTag, Alg: ds.Algorithm, DigestType: ds.DigestType, Digest: ds.Digest})
	}
	return records, err
}
