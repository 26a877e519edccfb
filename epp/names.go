package epp

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// canonicalName returns the name in the form in which the registry keeps it.
func canonicalName(field, name string) (string, error) {
	canonical, err := registry.ParseDomainName(name)
	if err == nil {
		return string(canonical), nil
	}
	if known, found := errors.AsType[*registry.Error](err); found {
		reason := known.Reason
		if isUnicode(name) {
			reason = unicodeReason(name)
		}
		return "", &registry.Error{Code: known.Code, Field: field, Value: name, Reason: reason}
	}
	return "", err
}

func isUnicode(name string) bool {
	return strings.IndexFunc(name, func(r rune) bool { return r >= utf8.RuneSelf }) >= 0
}

// unicodeReason tells how a name in Unicode is to be written, if it is one.
func unicodeReason(name string) string {
	if ascii, err := idn.ASCII(name); err == nil && strings.Contains(ascii, idn.Prefix) && ascii != name {
		return "names must be in ASCII; send this one as an A-label: " + ascii
	}
	return "names must be in ASCII; send an A-label, which begins with xn-- (RFC 5891)"
}

// hostName is canonicalName for a new name server.
func hostName(field, name string) (string, error) {
	canonical, err := canonicalName(field, name)
	if err != nil {
		return "", err
	}
	return canonical, registry.CheckHostName(field, registry.DomainName(canonical))
}

// hostObjectName is hostName for a host object. It lets the name of a TLD pass, which the command
// refuses with a code of its own.
func (c *call) hostObjectName(ctx context.Context, name string) (string, error) {
	canonical, wrong := hostName("name", name)
	if wrong == nil || canonical == "" {
		return canonical, wrong
	}
	err := c.view(ctx, func(tx *store.ReadTx) error {
		if _, isTLD := tx.TLD(registry.DomainName(canonical)); isTLD {
			wrong = nil
		}
		return nil
	})
	return canonical, cmp.Or(err, wrong)
}

// hostNames returns the canonical names of the host objects of a delegation.
func hostNames(ns *eppxml.NameServers) ([]string, error) {
	if ns == nil {
		return nil, nil
	}
	names := make([]string, 0, len(ns.HostObjs))
	for _, host := range ns.HostObjs {
		name, err := canonicalName("ns", host)
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// hostAttributes returns the name servers of a delegation that are its attributes. Which of
// both a TLD has is decided where the command is applied.
func hostAttributes(ns *eppxml.NameServers) ([]*fsmpb.HostAttribute, error) {
	if ns == nil {
		return nil, nil
	}
	attributes := make([]*fsmpb.HostAttribute, 0, len(ns.HostAttrs))
	for _, given := range ns.HostAttrs {
		name, err := hostName("hostAttr", given.Name)
		if err != nil {
			return nil, err
		}
		addresses, err := addressOctets(given.Addrs)
		if err != nil {
			return nil, err
		}
		attributes = append(attributes, &fsmpb.HostAttribute{Name: name, Addresses: addresses})
	}
	return attributes, nil
}

// hostAttributeNames returns the canonical names of attributes that are to be removed. Their
// addresses do not matter, and neither does it whether a new name server could have the name.
func hostAttributeNames(ns *eppxml.NameServers) (names []string, err error) {
	if ns == nil {
		return nil, nil
	}
	for _, given := range ns.HostAttrs {
		name, err := canonicalName("hostAttr", given.Name)
		if err != nil {
			return nil, err
		}
		if _, err := addressOctets(given.Addrs); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// addressOctets returns the addresses as 4 or 16 octets each.
func addressOctets(given []eppxml.HostAddr) ([][]byte, error) {
	octets := make([][]byte, 0, len(given))
	for _, a := range given {
		addr, err := netip.ParseAddr(a.Addr)
		switch {
		case err != nil || addr.Zone() != "":
			return nil, refuse(registry.CodeParameterSyntax, "addr", a.Addr, "the value is not an IP address")
		case addr.Is4() != (a.IP == "v4"):
			return nil, refuse(registry.CodeParameterSyntax, "addr", a.Addr, "the address does not match its ip attribute, v4 or v6 (RFC 5732 section 2.5)")
		}
		octets = append(octets, addr.AsSlice())
	}
	return octets, nil
}

// statusValues returns the values of statuses; their texts are not kept.
func statusValues(given []eppxml.Status) []string {
	values := make([]string, 0, len(given))
	for _, s := range given {
		values = append(values, s.Value)
	}
	return values
}

// removedStatuses is statusValues for those that an update removes: a status that is named twice is not there any more
// when it is to be removed again.
func removedStatuses(given []eppxml.Status) ([]string, error) {
	values := statusValues(given)
	for i, s := range values {
		if slices.Contains(values[:i], s) {
			return nil, refuse(registry.CodeParameterPolicy, "status", s, "the status is removed twice")
		}
	}
	return values, nil
}

// shownStatuses returns the statuses of an object for an info: the explicit ones, the
// derived ones and, if there is nothing that restricts the object, ok.
func shownStatuses(explicit registry.Statuses, linked, inactive bool) []eppxml.Status {
	var shown []eppxml.Status
	for _, s := range explicit.Shown() {
		shown = append(shown, eppxml.Status{Value: string(s)})
	}
	if inactive {
		shown = append(shown, eppxml.Status{Value: string(registry.StatusInactive)})
	}
	if len(shown) == 0 {
		shown = append(shown, eppxml.Status{Value: string(registry.StatusOK)})
	}
	if linked { // the one status that may stand beside ok (RFC 5732 and RFC 5733, section 2)
		shown = append(shown, eppxml.Status{Value: string(registry.StatusLinked)})
	}
	return shown
}

// errEmptyUpdate is the refusal of an update that changes nothing.
func errEmptyUpdate() error {
	return refuse(registry.CodeParameterMissing, "", "", "an update must add, remove or change something (RFC 5730 section 2.9.3.5)")
}
