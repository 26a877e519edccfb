package dnssec

import (
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// Below feature level 6, a case could redirect names with a DS record whose digest has the wrong
// length. No other command ever accepted such a record. It stops secondaries and can match no key,
// so the zone leaves it out and operators are told.

// caseNamesAtOnce is how many names of a case are read in one go.
const caseNamesAtOnce = 1000

// LeftOut returns, by TLD, a sentence for each open case with a DS record that is left out of the
// zone.
func LeftOut(tx *store.ReadTx) map[registry.DomainName][]string {
	sentences := make(map[registry.DomainName][]string)
	eachUnreadableRedirect(tx, func(id string, name registry.DomainName, why error) {
		list := sentences[name.Parent()]
		sentence := fmt.Sprintf("a DS record of case %s is left out of the zone because other name servers cannot read it (%v); "+
			"give the right one with: cadastre case act %s redirect --ns SERVERS --ds RECORD --reason TEXT", id, why, id)
		if !slices.Contains(list, sentence) {
			sentences[name.Parent()] = append(list, sentence)
		}
	})
	return sentences
}

// PublishedUnreadable returns up to limit names at which an earlier release published a DS record
// whose digest has the wrong length.
func PublishedUnreadable(tx *store.ReadTx, tld registry.DomainName, limit int) (owners []registry.DomainName) {
	eachUnreadableRedirect(tx, func(_ string, name registry.DomainName, _ error) {
		if name.Parent() != tld || len(owners) == limit {
			return
		}
		rrs, _ := tx.Published(tld, name)
		records, err := parseWire(rrs)
		if err == nil && slices.ContainsFunc(records, func(r wireRecord) bool { return r.rrtype == wireDS && r.checkReadable() != nil }) {
			owners = append(owners, name)
		}
	})
	return owners
}

// eachUnreadableRedirect calls fn for every name of the open cases whose redirect has a DS record
// with a digest of the wrong length.
func eachUnreadableRedirect(tx *store.ReadTx, fn func(id string, name registry.DomainName, why error)) {
	if !tx.HasOpenCases() {
		return
	}
	tx.EachCaseFile(func(file *store.CaseFile) bool {
		why := firstUnreadable(file.Redirect)
		for after := registry.DomainName(""); why != nil && file.ClosedAt.IsZero(); {
			names := tx.CaseNamesAfter(file.ID, after, caseNamesAtOnce)
			if len(names) == 0 {
				break
			}
			for _, n := range names {
				fn(file.ID, n.Name, why)
			}
			after = names[len(names)-1].Name
		}
		return true
	})
}

func firstUnreadable(redirect *registry.Redirect) error {
	if redirect == nil {
		return nil
	}
	for _, ds := range redirect.DS {
		if err := registry.CheckDigest(ds.DigestType, len(ds.Digest)); err != nil {
			return fmt.Errorf("key tag %d: %w", ds.KeyTag, err)
		}
	}
	return nil
}
