package policy

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
)

// Warnings returns warnings about settings that are allowed in a policy, but are known to have hurt
// people.
func Warnings(tld *registry.TLD) []string {
	p := &tld.Policy
	all := IDNWarnings(tld)
	warn := func(is bool, format string, args ...any) {
		if is {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}
	warn(p.SacrificialDomain == "" && !p.HostAttributes, "sacrificial_domain is empty: when a domain is purged, domains of others lose the name servers below it")
	warn(p.ContactsAtTransfer != registry.ContactsCopied && p.DataModel != registry.DataModelThin,
		"contacts_at_transfer is not 'copy': after a transfer the former registrar can still change the registrant's contact")
	warn(strings.Contains(p.ROIDSuffix, "_"), "roid_suffix has an underscore: clients and escrow agents that check the schema refuse its ROIDs")
	warn(len(p.ApexServers) == 1, "there is a single name server in apex_servers: if it fails, the TLD is gone")
	warn(len(p.ApexServers) > 1 && shareOneNetwork(p.ApexServers),
		"all name servers in apex_servers are in one network: if it fails, the TLD is gone (RFC 2182 section 3.1)")
	warn(IsCountryCode(tld.Name) && slices.ContainsFunc(p.Escrow, func(r registry.EscrowRecipient) bool { return !r.AllRegistrars }),
		"a recipient under [[escrow]] has all_registrars = false: its deposits leave out registrars without an IANA number, as those of a country mostly are, and their names")
	warn(p.Parking.IsOn() && !IsOfCountry(tld.Name), "parking is on: ICANN's registry agreement does not allow a gTLD to publish addresses for its domains")
	warn((p.Automation.DS || p.Automation.CSYNC) && slices.Contains(p.Approval.NeededFor, registry.NeedDelegation),
		"changes of delegations need manual review, so [automation] changes no name that the review applies to")
	warn(p.VerifyOnCreate && !UsesRegistrantExtension(tld),
		"every new registrant is to be verified, but the EPP greeting does not offer the extension with which registrars report a check: see offer_registrant_extension")
	warn(p.RedemptionDays+p.PendingDeleteDays == 0,
		"redemption_days and pending_delete_days are zero: a domain that is deleted or expires is free at once, for anybody")
	for _, price := range []struct {
		key   string
		minor money.Amount
	}{
		{"create_price", money.Of(p.CreatePriceMinor)}, {"renew_price", money.Of(p.RenewPriceMinor)},
		{"transfer_price", money.Of(p.TransferPriceMinor)}, {"restore_price", money.Of(p.RestorePriceMinor)},
	} {
		warn(price.minor.IsZero(), "%s is zero", price.key)
	}
	for i := range p.LaunchPhases {
		open := &p.LaunchPhases[i]
		for j := range p.LaunchPhases {
			other := &p.LaunchPhases[j]
			coversOpen := other.Type == registry.PhaseClaims && !other.Applications && !other.NoticeRequired
			warn(open.Type == registry.PhaseOpen && other.Type != registry.PhaseOpen && !coversOpen && overlaps(open, other),
				"the open phase runs beside %s: a plain create works then, whoever waits for the other phase", other.Phase)
		}
	}
	return all
}

// SecondLevelWarnings returns warnings about settings that were probably overlooked for tld, a new
// zone below parent.
func SecondLevelWarnings(parent, tld *registry.TLD) []string {
	warnings := directSaleWarnings(parent, tld)
	if len(parent.Policy.Escrow) > 0 && len(tld.Policy.Escrow) == 0 {
		warnings = append(warnings, fmt.Sprintf("%s has deposits, but %s has escrow = []: its names are in none of them", parent.Name, tld.Name))
	}
	return warnings
}

func directSaleWarnings(parent, tld *registry.TLD) []string {
	above := &parent.Policy
	own := &tld.Policy
	hasOtherPrices := own.CreatePriceMinor != above.CreatePriceMinor || own.RenewPriceMinor != above.RenewPriceMinor
	hasSameDirectPrices := own.DirectCreatePriceMinor == above.DirectCreatePriceMinor && own.DirectRenewPriceMinor == above.DirectRenewPriceMinor
	switch {
	case !above.DirectEnabled:
		return nil
	case !own.DirectEnabled:
		return []string{fmt.Sprintf("%s bills its direct customers, but direct.enabled is off for %s: "+
			"its customers are never asked to pay", parent.Name, tld.Name)}
	case hasOtherPrices && hasSameDirectPrices:
		return []string{fmt.Sprintf("%s has its own prices only for registrars: its direct customers pay those of %s, "+
			"unless you set direct.create_price and direct.renew_price", tld.Name, parent.Name)}
	default:
		return nil
	}
}

// IDNWarnings returns a warning for each reserved pattern that keeps a TLD from giving out any name
// of its IDN tables. Patterns apply to the ASCII form, which always begins with xn--.
func IDNWarnings(tld *registry.TLD) (all []string) {
	if !OffersIDNs(tld) {
		return nil
	}
	patterns := slices.Clone(tld.Policy.ReservedLabels)
	for _, listed := range tld.ReservedPatterns {
		patterns = append(patterns, listed.Label)
	}
	for _, pattern := range patterns {
		if matchesPattern(pattern, "xn--zrich-kva") && matchesPattern(pattern, "xn--wgbl6o") { // they share nothing but the prefix
			all = append(all, fmt.Sprintf("the reserved pattern %s covers all labels that begin with xn--: no internationalised name is open for registration", pattern))
		}
	}
	return all
}

// IsOfCountry reports whether a TLD is, or lies below, a country code in ASCII.
func IsOfCountry(tld registry.DomainName) bool {
	const countryCodeLetters = 2
	return len(tld.AncestorWithLabels(1)) == countryCodeLetters
}

// shareOneNetwork reports whether the servers are in one IPv4 /24 and one IPv6 /48, the smallest
// networks that are routed separately. A server whose addresses are not known may be anywhere.
func shareOneNetwork(servers []registry.ApexServer) bool {
	var first [2]netip.Prefix
	for _, server := range servers {
		if len(server.Addresses) == 0 {
			return false
		}
		for _, addr := range server.Addresses {
			family := 0
			bits := 24
			if addr.Is6() {
				family = 1
				bits = 48
			}
			if !first[family].IsValid() {
				first[family] = netip.PrefixFrom(addr, bits)
			} else if !first[family].Contains(addr) {
				return false
			}
		}
	}
	return true
}

func overlaps(a, b *registry.LaunchPhase) bool {
	return (a.EndsAt.IsZero() || b.StartsAt.Before(a.EndsAt)) && (b.EndsAt.IsZero() || a.StartsAt.Before(b.EndsAt))
}
