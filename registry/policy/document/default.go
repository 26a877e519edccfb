package document

import (
	"cadastre/registry"
	"cadastre/registry/policy"
)

// defaultSOAExpireSeconds makes a secondary that is cut off stop answering before a signature in
// its copy expires (RFC 6781 section 4.4.1).
const defaultSOAExpireSeconds = policy.DefaultSignatureRefreshDays * 24 * 60 * 60

// Default returns a TLD with the rules of generic TLDs and a signed zone. servers must have at
// least one name server.
func Default(name registry.DomainName, servers []registry.ApexServer) *registry.TLD {
	return &registry.TLD{Name: name, Policy: registry.TLDPolicy{
		ROIDSuffix: roidSuffix(name), Currency: "EUR",
		CreatePriceMinor: 1000, RenewPriceMinor: 1000, TransferPriceMinor: 1000, RestorePriceMinor: 4000,
		MinPeriodYears: 1, MaxPeriodYears: 10, AutoRenew: true,
		AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5,
		RedemptionDays: 30, PendingDeleteDays: 5,
		MinNameServers: 2, MaxNameServers: 13, MaxContacts: 12, ContactsAtTransfer: registry.ContactsCopied,
		TransferCodes:     registry.OwnCodeOnly,
		ReservedLabels:    []string{"nic", "rdap", "whois", "www"},
		SOARefreshSeconds: 1800, SOARetrySeconds: 900, SOAExpireSeconds: defaultSOAExpireSeconds, SOAMinimumSeconds: 3600,
		ApexTTLSeconds: 86400, DelegationTTLSeconds: 3600,
		Signing:     registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true},
		ApexServers: servers, SOAMName: servers[0].Name, SOARName: "hostmaster.nic." + name,
	}}
}

// roidSuffix makes a ROID suffix from the first eight letters and digits of the name, in capitals.
func roidSuffix(name registry.DomainName) string {
	var out []byte
	for _, c := range []byte(name) {
		switch {
		case c >= 'a' && c <= 'z':
			out = append(out, c-'a'+'A')
		case c >= '0' && c <= '9':
			out = append(out, c)
		}
	}
	return string(out[:min(len(out), 8)])
}
