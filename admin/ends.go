package admin

import (
	"time"

	"cadastre/cluster/health"
	"cadastre/escrow/courier"
	"cadastre/registry"
	"cadastre/store"
)

// readEnds collects the things that can expire (registrars, logins with API tokens, and the keys of
// escrow recipients) for the findings of the overview.
func readEnds(tx *store.ReadTx, now time.Time) health.Ends {
	ends := health.Ends{Registrars: tx.Registrars()}
	tx.EachLogins(func(l *registry.Logins) {
		if len(l.APITokens) > 0 {
			ends.Logins = append(ends.Logins, l)
		}
	})
	// byKey caches the end of each key, because TLDs share recipients and reading a key verifies
	// its signatures.
	byKey := map[string]time.Time{}
	for _, tld := range tx.TLDs() {
		for _, recipient := range tld.Policy.Escrow {
			end, isKnown := byKey[recipient.PGPKey]
			if !isKnown {
				end = courier.KeyEnd(recipient.PGPKey, now, health.CertificateSoonDays)
				byKey[recipient.PGPKey] = end
			}
			if !end.IsZero() {
				key := health.EscrowKey{TLD: string(tld.Name), To: recipient.To, EndsAt: end}
				ends.EscrowKeys = append(ends.EscrowKeys, key)
			}
		}
	}
	return ends
}
