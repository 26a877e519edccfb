package store

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"cadastre/registry"
)

// tableInCaseWas records whether a case kept a name from being registered at a past midnight. Its
// keys are the TLD, the label and the midnight before a change.
const tableInCaseWas table = 0x44

// recordInCase records whether a case kept the name when the day began, from
// registry.LevelWholeDeposits on. It is called before a case takes the name up or lets it go, and
// only the first call of a day writes.
func (tx *Tx) recordInCase(name registry.DomainName) {
	k := tableInCaseWas.key().str(string(name.Parent())).str(name.FirstLabel()).uint(uint64(tx.Now().Truncate(24 * time.Hour).UnixMilli()))
	switch {
	case tx.FeatureLevel() < registry.LevelWholeDeposits || tx.has(k):
	case tx.anyRow(tableNameCase.key().str(string(name))) || tx.servesRedirect(name):
		tx.set(k, []byte{1})
	default:
		tx.set(k, []byte{0})
	}
}

// recordRedirectServers is recordInCase for the names above a case's name servers.
func (tx *Tx) recordRedirectServers(c *CaseFile) {
	if c == nil || c.Redirect == nil {
		return
	}
	for _, server := range c.Redirect.NameServers {
		for _, name := range namesAbove(server) {
			tx.recordInCase(name)
		}
	}
}

func (tx *ReadTx) labelsInCases(tld registry.DomainName) map[string]bool {
	labels := map[string]bool{}
	for _, index := range []table{tableNameCase, tableRedirectServer} {
		tx.scan(index.key(), nil, func(rest, _ []byte) bool {
			text, _, _ := bytes.Cut(rest, []byte{separator})
			if name := registry.DomainName(text); name.Parent() == tld {
				labels[name.FirstLabel()] = true
			}
			return true
		})
	}
	return labels
}

// LabelsInCases returns, sorted, the labels below the TLD that cases keep from being registered.
func (tx *ReadTx) LabelsInCases(tld registry.DomainName) []string {
	return slices.Sorted(maps.Keys(tx.labelsInCases(tld)))
}

// LabelsInCases returns, sorted, the labels below the TLD that cases kept from being registered at
// the instant of p, which must be a midnight.
func (p *Past) LabelsInCases(tld registry.DomainName) []string {
	labels := p.tx.labelsInCases(tld)
	last := ""
	p.tx.scan(tableInCaseWas.key().str(string(tld)), nil, func(rest, value []byte) bool {
		label, day, _ := bytes.Cut(rest, []byte{separator})
		if string(label) == last || int64(decodeUint("name in a case", day)) < p.before.UnixMilli() {
			return true
		}
		last = string(label)
		if bytes.Equal(value, []byte{1}) {
			labels[last] = true
		} else {
			delete(labels, last)
		}
		return true
	})
	return slices.Sorted(maps.Keys(labels))
}
