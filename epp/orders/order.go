// Package orders builds the EPP commands that a registrar's people give in the console and through
// the HTTP API. Both send them to the node's EPP server, which judges them like any others.
//
// Start with domain.go.
package orders

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Frame returns a command with its extensions as XML.
func Frame(clTRID string, body eppxml.Body, extensions ...[]byte) ([]byte, error) {
	command := &eppxml.Command{Body: body, ClTRID: clTRID}
	for _, xml := range extensions {
		element, err := eppxml.ParseElement(xml)
		if err != nil {
			return nil, &registry.Error{Code: registry.CodeParameterSyntax, Reason: "an entry is too long, or has characters that EPP cannot carry"}
		}
		command.Extensions = append(command.Extensions, element)
	}
	return eppxml.AppendCommand(nil, command), nil
}

// Period returns an EPP period of the given years. For 0 it returns no period, so that the TLD's
// default applies.
func Period(years uint32) eppxml.Period {
	if years == 0 {
		return eppxml.Period{}
	}
	return eppxml.Period{Count: int(years), Unit: eppxml.UnitYear}
}

// Missing returns the items of want that are not in have.
func Missing(have, want []string) []string {
	return slices.DeleteFunc(slices.Clone(want), func(text string) bool { return slices.Contains(have, text) })
}

// ClientStatuses returns the statuses that a registrar sets and removes.
func ClientStatuses(kind registry.ObjectKind, all registry.Statuses) (names []string) {
	for _, status := range all {
		if registry.IsClientStatus(kind, status) {
			names = append(names, string(status))
		}
	}
	return names
}

// Addresses converts IP addresses into EPP elements. It panics on an invalid address, so they must
// have been validated.
func Addresses(checked []string) (elements []eppxml.HostAddr) {
	for _, text := range checked {
		elements = append(elements, eppxml.HostAddrOf(netip.MustParseAddr(text)))
	}
	return elements
}

// WithPostalType returns the postal information with its Type set: "int" if it is all ASCII, and
// "loc" otherwise.
func WithPostalType(p eppxml.PostalInfo) eppxml.PostalInfo {
	p.Type = eppxml.PostalInt
	if strings.ContainsFunc(fmt.Sprint(p), func(r rune) bool { return r > '~' }) {
		p.Type = eppxml.PostalLoc
	}
	return p
}

// Check returns the command by which a registrar reports a check of its contact.
func Check(id string, report *fsmpb.CheckReport) (body eppxml.Body, extension []byte) {
	check := eppxml.RegistrantCheck{Fields: report.GetFields(), Result: "verified", Method: report.GetMethod(), Reference: report.GetReference()}
	if report.GetFailed() {
		check.Result = "failed"
	}
	return &eppxml.ContactUpdate{ID: id}, eppxml.AppendRegistrant(nil, "update", &eppxml.Registrant{Checks: []eppxml.RegistrantCheck{check}})
}
