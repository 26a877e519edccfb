package fsm_test

import (
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// showDNS writes what the zones are to hold at each of some names.
func showDNS(out *strings.Builder, tx *store.ReadTx, names string) {
	for _, text := range strings.Fields(names) {
		name := registry.DomainName(text)
		tld, found := tx.TLD(name)
		if !found {
			tld, _ = tx.TLDOf(name)
		}
		rrs := zone.Content(tx, tld, name, 1)
		if len(rrs) == 0 {
			fmt.Fprintln(out, name, "has no records")
		}
		for _, rr := range rrs {
			fmt.Fprintln(out, strings.ReplaceAll(rr.String(), "\t", " "))
		}
	}
}
