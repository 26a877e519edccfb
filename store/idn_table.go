package store

import (
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// The tables of registry.LevelIDNTables and registry.LevelVariantSets.
const (
	tableIDNTable     table = 0x5a // tag in lower case → registry.IDNTable
	tableIDNTablePart table = 0x5b // tag in lower case, offset → bytes of the compiled table
	// tableTransferVariants has two kinds of rows:
	//   - ROID of a domain whose transfer is pending → ROIDs of its variants
	//   - ROID of such a variant, separator → name of the domain whose transfer is pending
	tableTransferVariants table = 0x5c
)

// TaskVariantKeys gives the names of a TLD the variant keys of its new IDN tables.
const TaskVariantKeys TaskKind = 158

// IsRekeying reports whether some names of the TLD may still have the variant keys of former tables.
func (tx *ReadTx) IsRekeying(tld registry.DomainName) bool {
	_, found := tx.Task(TaskVariantKeys, string(tld))
	return found
}

func idnTableKey(tag string) key { return tableIDNTable.key().tail(unicode15.Lower(tag)) }

func idnPartsKey(tag string) key { return tableIDNTablePart.key().str(unicode15.Lower(tag)) }

// IDNTable returns the loaded table with the tag, ignoring upper and lower case. The table may be
// incomplete.
func (tx *ReadTx) IDNTable(tag string) (*registry.IDNTable, bool) {
	return getRow(tx, idnTableKey(tag), decodeIDNTable)
}

// IDNTables returns all loaded tables, by tag.
func (tx *ReadTx) IDNTables() []*registry.IDNTable {
	return allRows(tx, tableIDNTable.key(), decodeIDNTable)
}

// IDNTableData returns what has been loaded of a table.
func (tx *ReadTx) IDNTableData(tag string) string {
	var data strings.Builder
	tx.scan(idnPartsKey(tag), nil, func(_, value []byte) bool {
		data.Write(value)
		return true
	})
	return data.String()
}

// LoadedTables returns the complete tables that a policy names, for registry.TLD.LoadedTables.
func (tx *ReadTx) LoadedTables(p *registry.TLDPolicy) (loaded map[string]string) {
	for _, tag := range p.IDNTables {
		if t, found := tx.IDNTable(tag); found && t.IsComplete() && t.Tag == tag {
			if loaded == nil {
				loaded = map[string]string{}
			}
			loaded[tag] = tx.IDNTableData(tag)
		}
	}
	return loaded
}

// PutIDNTable writes a table's record together with the part that ends at t.LoadedBytes.
func (tx *Tx) PutIDNTable(t *registry.IDNTable, part []byte) {
	tx.set(idnTableKey(t.Tag), writeRow(t, idnTableFields))
	tx.set(idnPartsKey(t.Tag).uint32(t.LoadedBytes-uint32(len(part))), part)
}

// DeleteIDNTable removes a table with its parts.
func (tx *Tx) DeleteIDNTable(tag string) {
	keys := []key{idnTableKey(tag)}
	tx.scan(idnPartsKey(tag), nil, func(rest, _ []byte) bool {
		keys = append(keys, idnPartsKey(tag).bytes(rest))
		return true
	})
	for _, k := range keys {
		tx.del(k)
	}
}

func decodeIDNTable(value []byte) *registry.IDNTable {
	return readNew("IDN table", value, idnTableFields)
}

func idnTableFields(f *fields, t *registry.IDNTable) {
	text(f, 1, &t.Tag)
	text(f, 2, &t.Name)
	text(f, 3, &t.Version)
	f.bytes(4, &t.SHA256)
	number(f, 5, &t.TotalBytes)
	number(f, 6, &t.LoadedBytes)
	f.time(7, &t.LoadedAt)
}

// TransferVariants returns the domains that were variants of d when its pending transfer was
// requested, and that still exist.
func (tx *ReadTx) TransferVariants(d *registry.Domain) (variants []*registry.Domain) {
	value, found := tx.get(tableTransferVariants.key().tail(string(d.ROID)))
	if !found {
		return nil
	}
	for roid := range strings.SplitSeq(string(value), " ") {
		if _, name, found := tx.ROID(registry.ROID(roid)); found {
			if variant, found := tx.Domain(registry.DomainName(name)); found && string(variant.ROID) == roid {
				variants = append(variants, variant)
			}
		}
	}
	return variants
}

// TransferOfVariant is the reverse of TransferVariants: it returns the domain to whose
// TransferVariants the variant was last added.
func (tx *ReadTx) TransferOfVariant(variant *registry.Domain) (*registry.Domain, bool) {
	name, found := tx.get(tableTransferVariants.key().str(string(variant.ROID)))
	if !found {
		return nil, false
	}
	return tx.Domain(registry.DomainName(name))
}

// PutTransferVariants sets what TransferVariants returns.
func (tx *Tx) PutTransferVariants(d *registry.Domain, variants []*registry.Domain) {
	if noted, found := tx.get(tableTransferVariants.key().tail(string(d.ROID))); found {
		for roid := range strings.SplitSeq(string(noted), " ") {
			if name, _ := tx.get(tableTransferVariants.key().str(roid)); string(name) == string(d.Name) {
				tx.del(tableTransferVariants.key().str(roid))
			}
		}
	}
	var roids []string
	for _, variant := range variants {
		tx.set(tableTransferVariants.key().str(string(variant.ROID)), []byte(d.Name))
		roids = append(roids, string(variant.ROID))
	}
	if k := tableTransferVariants.key().tail(string(d.ROID)); len(roids) > 0 {
		tx.set(k, []byte(strings.Join(roids, " ")))
	} else if tx.has(k) {
		tx.del(k)
	}
}
