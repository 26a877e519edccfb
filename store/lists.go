package store

import "cadastre/registry"

// PremiumName returns the entry of a label on the list of premium names of the TLD.
func (tx *ReadTx) PremiumName(tld registry.DomainName, label string) (*registry.PremiumName, bool) {
	value, ok := tx.get(tablePremium.key().str(string(tld)).tail(label))
	if !ok {
		return nil, false
	}
	p := decodePremiumName(value)
	return &p, true
}

// EachPremiumName calls fn for the entries of the TLD's list after the given label, by label,
// until it returns false.
func (tx *ReadTx) EachPremiumName(tld registry.DomainName, after string, fn func(registry.PremiumName) bool) {
	prefix := tablePremium.key().str(string(tld))
	tx.scan(prefix, afterLabel(tablePremium, tld, after), func(_, value []byte) bool { return fn(decodePremiumName(value)) })
}

// PutPremiumName puts an entry on the list of the TLD or replaces it.
func (tx *Tx) PutPremiumName(tld registry.DomainName, p *registry.PremiumName) {
	tx.set(tablePremium.key().str(string(tld)).tail(p.Label), writeRow(p, premiumNameRow))
}

// DeletePremiumName takes a label off the list of the TLD.
func (tx *Tx) DeletePremiumName(tld registry.DomainName, label string) {
	tx.del(tablePremium.key().str(string(tld)).tail(label))
}

func decodePremiumName(value []byte) registry.PremiumName {
	var p registry.PremiumName
	readRow("premium name", value, &p, premiumNameRow)
	return p
}

// premiumNameRow holds the entry as that of a policy does.
func premiumNameRow(f *fields, p *registry.PremiumName) { message(f, 1, p, true, premiumNameFields) }

// IsReserved says whether the label is on the list of reserved ones of the TLD.
func (tx *ReadTx) IsReserved(tld registry.DomainName, label string) bool {
	return tx.has(tableReserved.key().str(string(tld)).tail(label))
}

// EachReserved calls fn for the reserved labels on the TLD's list after the given one, in
// order, until it returns false.
func (tx *ReadTx) EachReserved(tld registry.DomainName, after string, fn func(label string) bool) {
	tx.scan(tableReserved.key().str(string(tld)), afterLabel(tableReserved, tld, after), func(rest, _ []byte) bool { return fn(string(rest)) })
}

// PutReserved puts a label on the list of reserved ones of the TLD.
func (tx *Tx) PutReserved(tld registry.DomainName, label string) {
	tx.recordReserved(tld, label, true)
	tx.set(tableReserved.key().str(string(tld)).tail(label), nil)
}

// DeleteReserved takes a label off the list of reserved ones of the TLD.
func (tx *Tx) DeleteReserved(tld registry.DomainName, label string) {
	tx.recordReserved(tld, label, false)
	tx.del(tableReserved.key().str(string(tld)).tail(label))
}

// afterLabel is where the rows after a label begin, nil for all.
func afterLabel(t table, tld registry.DomainName, after string) key {
	if after == "" {
		return nil
	}
	return append(t.key().str(string(tld)).tail(after), 0)
}
