package store

import (
	"strings"

	"cadastre/registry"
)

const (
	// taskLostSale notes a registry.LostSale. Its subject is the TLD, the variant key and the name, and its cursor the registrar.
	taskLostSale TaskKind = 174
	// taskHasLostSales exists while any taskLostSale does, so that a check of a name usually needs no scan.
	taskHasLostSales TaskKind = 175
)

func lostSalePrefix(tld registry.DomainName, variantKey string) string {
	return string(tld) + " " + variantKey + " "
}

func lostSaleSubject(sale registry.LostSale) string {
	return lostSalePrefix(sale.Name.Parent(), sale.VariantKey) + string(sale.Name)
}

// PutLostSale keeps a name for a registrar.
func (tx *Tx) PutLostSale(sale registry.LostSale) {
	tx.PutTask(taskLostSale, lostSaleSubject(sale), string(sale.Registrar))
	tx.PutTask(taskHasLostSales, "", "")
}

// DeleteLostSales ends the keeping of names.
func (tx *Tx) DeleteLostSales(sales []registry.LostSale) {
	for _, sale := range sales {
		tx.EndTask(taskLostSale, lostSaleSubject(sale))
	}
	if _, isAnyLeft := tx.FirstTask(taskLostSale); !isAnyLeft {
		tx.EndTask(taskHasLostSales, "")
	}
}

// HasLostSales reports whether any name is kept.
func (tx *ReadTx) HasLostSales() bool {
	_, found := tx.Task(taskHasLostSales, "")
	return found
}

// LostSales returns all names that are kept, by TLD and variant key.
func (tx *ReadTx) LostSales() []registry.LostSale { return tx.lostSalesWith("") }

// LostSalesOfVariants returns the kept names of a TLD that have a variant key.
func (tx *ReadTx) LostSalesOfVariants(tld registry.DomainName, variantKey string) []registry.LostSale {
	if !tx.HasLostSales() {
		return nil
	}
	return tx.lostSalesWith(lostSalePrefix(tld, variantKey))
}

func (tx *ReadTx) lostSalesWith(prefix string) (sales []registry.LostSale) {
	tx.scan(taskKey(taskLostSale, prefix), nil, func(rest, registrar []byte) bool {
		words := strings.Split(prefix+string(rest), " ")
		if len(words) != 3 {
			corrupt("lost sale", errRow)
		}
		sales = append(sales, registry.LostSale{VariantKey: words[1], Name: registry.DomainName(words[2]), Registrar: registry.RegistrarID(registrar)})
		return true
	})
	return sales
}
