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
	tx.recordPremium(tld, p.Label, true)
	tx.set(tablePremium.key().str(string(tld)).tail(p.Label), writeRow(p, premiumNameRow))
}

// DeletePremiumName takes a label off the list of the TLD.
func (tx *Tx) DeletePremiumName(tld registry.DomainName, label string) {
	tx.recordPremium(tld, label, false)
	tx.del(tablePremium.key().str(string(tld)).tail(label))
}

func decodePremiumName(value []byte) registry.PremiumName {
	return readValue("premium name", value, premiumNameRow)
}

// premiumNameRow holds the entry as that of a policy does.
func premiumNameRow(f *fields, p *registry.PremiumName) { message(f, 1, p, true, premiumNameFields) }

// IsReserved says whether the label is on the list of reserved ones of the TLD.
func (tx *ReadTx) IsReserved(tld registry.DomainName, label string) bool {
	return tx.has(tableReserved.key().str(string(tld)).tail(label))
}

// ReservedClass returns the class of a label, or of a pattern, on the TLD's list.
func (tx *ReadTx) ReservedClass(tld registry.DomainName, label string) registry.ReservedClass {
	value, found := tx.get(tableReserved.key().str(string(tld)).tail(label))
	if !found {
		return registry.NotReserved
	}
	return decodeReservedClass(value)
}

// decodeReservedClass reads a row of the list, which is empty for registry.ClassReserved.
func decodeReservedClass(value []byte) registry.ReservedClass {
	if len(value) == 0 {
		return registry.ClassReserved
	}
	return registry.ReservedClass(value[0])
}

// EachReserved calls fn for the labels and patterns on the TLD's list after the given one, in
// order, until it returns false.
func (tx *ReadTx) EachReserved(tld registry.DomainName, after string, fn func(registry.ReservedLabel) bool) {
	tx.scan(tableReserved.key().str(string(tld)), afterLabel(tableReserved, tld, after), func(rest, value []byte) bool {
		return fn(registry.ReservedLabel{Label: string(rest), Class: decodeReservedClass(value)})
	})
}

// PutReserved puts a label on the list of reserved ones of the TLD, or takes it off with
// registry.NotReserved.
func (tx *Tx) PutReserved(tld registry.DomainName, label string, class registry.ReservedClass) {
	tx.recordReserved(tld, label, class)
	switch k := tableReserved.key().str(string(tld)).tail(label); class {
	case registry.NotReserved:
		tx.del(k)
	case registry.ClassReserved:
		tx.set(k, nil)
	default:
		tx.set(k, []byte{byte(class)})
	}
}

// afterLabel is where the rows after a label begin, nil for all.
func afterLabel(t table, tld registry.DomainName, after string) key {
	if after == "" {
		return nil
	}
	return append(t.key().str(string(tld)).tail(after), 0)
}

// patterns compares the patterns that each TLD's record repeats with those on its list.
func (c *counterCheck) patterns() {
	for _, tld := range c.tx.TLDs() {
		var listed, repeated uint64
		c.tx.EachReserved(tld.Name, "", func(entry registry.ReservedLabel) bool {
			if registry.IsLabelPattern(entry.Label) {
				listed++
			}
			return c.next()
		})
		for _, pattern := range tld.ReservedPatterns {
			if c.tx.ReservedClass(tld.Name, pattern.Label) == pattern.Class {
				repeated++
			}
		}
		c.compare("reserved patterns of ."+string(tld.Name), uint64(len(tld.ReservedPatterns)), listed)
		c.compare("reserved patterns of ."+string(tld.Name)+" that its list has in the same class", uint64(len(tld.ReservedPatterns)), repeated)
	}
}
