package store

import "cadastre/registry"

// tableCaseTLD says in which TLDs the names of a case lie, without reading all of them.
const tableCaseTLD table = 0xeb // id, TLD

// CaseTLDs returns the TLDs of all names that a case has had. The result includes "" if the case
// had names below registry.LevelOwnTLD. It is empty if the case has got no name since that level.
func (tx *ReadTx) CaseTLDs(id string) (tlds []registry.DomainName) {
	tx.scan(tableCaseTLD.key().str(id), nil, func(rest, _ []byte) bool {
		tlds = append(tlds, registry.DomainName(rest))
		return true
	})
	return tlds
}

// noteCaseTLD records that the case has a name in the TLD. It must be called before the name is
// written to the case.
func (tx *Tx) noteCaseTLD(id string, tld registry.DomainName) {
	row := tableCaseTLD.key().str(id).tail(string(tld))
	if tx.FeatureLevel() < registry.LevelOwnTLD || tx.has(row) {
		return
	}
	if len(tx.CaseTLDs(id)) == 0 && len(tx.CaseNamesAfter(id, "", 1)) > 0 {
		tx.set(tableCaseTLD.key().str(id), nil)
	}
	tx.set(row, nil)
}
