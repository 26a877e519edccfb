// Package listing finds the objects of the register that pass a filter and makes a row of each: for
// the command line, the reports that registrars fetch, and whatever else shows lists. Rows come by
// name, and are passed on as they are read. Filters, counts and sorts read only outlines of objects
// (store.Outline); an object is decoded when it becomes a row.
//
// Start with listing.go.
package listing

import (
	"context"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// Columns returns the names of the cells of a row, which are also the names of an object's facts.
// Programs rely on their order, so new columns come last.
func Columns(kind registry.ObjectKind) []string {
	common := []string{"name", "sponsor", "statuses", "created_at", "updated_at"}
	switch kind {
	case registry.KindDomain:
		return append(common, "expires_at", "free_at", "registrant", "name_servers")
	case registry.KindHost:
		return append(common, "superordinate", "addresses")
	case registry.KindContact: // personal data is shown only for one contact at a time
		return append(common, "transferred_at")
	case registry.KindOrg:
		return append(common, "role", "parent", "name_int", "name_loc")
	default:
		return nil
	}
}

// Each calls fn with the cells of each object that passes the filter, by name, until fn returns false or
// ctx ends. It refuses a filter that names a TLD, registrar or contact which does not exist.
func (f *Filter) Each(ctx context.Context, tx *store.ReadTx, fn func(cells []string) bool) error {
	_, err := f.EachIn(ctx, tx, &Part{}, func(r *Row) bool { return fn(r.Cells) })
	return err
}

// checkNamed refuses a TLD, registrar or contact that does not exist, because an empty list would hide a
// typing mistake.
func (f *Filter) checkNamed(tx *store.ReadTx) error {
	const code = registry.CodeObjectDoesNotExist
	if f.tld != "" {
		if _, found := tx.TLD(f.tld); !found {
			return &registry.Error{Code: code, Field: "tld", Value: string(f.tld), Reason: "there is no such TLD here"}
		}
	}
	if f.registrar != "" {
		if _, found := tx.Registrar(f.registrar); !found {
			return &registry.Error{Code: code, Field: "registrar", Value: string(f.registrar), Reason: "there is no such registrar"}
		}
	}
	if f.contact != "" && !tx.HasContact(f.contact) {
		return &registry.Error{Code: code, Field: "contact", Value: string(f.contact), Reason: "there is no such contact"}
	}
	return nil
}

// commonCells returns the cells that all kinds of objects have, with room for so many further cells.
func commonCells(p *registry.Provenance, name string, statuses []string, further int) []string {
	cells := make([]string, 0, 5+further)
	return append(cells, name, string(p.Sponsor), strings.Join(statuses, " "), formatTime(p.CreatedAt), formatTime(p.UpdatedAt))
}

// formatTime formats a time as an object's attributes have it, and the zero time as "".
func formatTime(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339)
}

func joined[S ~string](list []S) string {
	texts := make([]string, 0, len(list))
	for _, s := range list {
		texts = append(texts, string(s))
	}
	return strings.Join(texts, " ")
}
