package store

import "cadastre/registry"

// variantIndex is a table that links internationalised labels and their variant keys in both directions:
// TLD, "label", label → variant key; TLD, "key", variant key, label.
type variantIndex table

func (x variantIndex) ofTLD(tld registry.DomainName) key { return table(x).key().str(string(tld)) }

func (x variantIndex) keyOfLabel(tld registry.DomainName, label string) key {
	return x.ofTLD(tld).str("label").tail(label)
}

func (x variantIndex) labelsOfKey(tld registry.DomainName, common string) key {
	return x.ofTLD(tld).str("key").str(common)
}

// get returns the variant key under which a label is indexed, or "".
func (x variantIndex) get(tx *ReadTx, tld registry.DomainName, label string) string {
	value, _ := tx.get(x.keyOfLabel(tld, label))
	return string(value)
}

// put sets what get returns.
func (x variantIndex) put(tx *Tx, tld registry.DomainName, label, common string) {
	if old := x.get(&tx.ReadTx, tld, label); old != "" {
		tx.del(x.keyOfLabel(tld, label))
		tx.del(x.labelsOfKey(tld, old).tail(label))
	}
	if common != "" {
		tx.set(x.keyOfLabel(tld, label), []byte(common))
		tx.set(x.labelsOfKey(tld, common).tail(label), nil)
	}
}

// each calls fn for the rows of both directions, until it returns false. isPaired reports whether
// the other direction says the same.
func (x variantIndex) each(tx *ReadTx, tld registry.DomainName, fn func(label string, isPaired bool) bool) {
	tx.scan(x.ofTLD(tld), nil, func(rest, value []byte) bool {
		direction, tail := cutKey("variant of a label", rest)
		if direction == "label" {
			return fn(tail, tx.has(x.labelsOfKey(tld, string(value)).tail(tail)))
		}
		common, label := cutKey("variant of a label", []byte(tail))
		return fn(label, x.get(tx, tld, label) == common)
	})
}
