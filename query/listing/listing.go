// Package listing finds the objects of the register that pass a filter and makes a row of each: for
// the command line, the reports that registrars fetch, and whatever else shows lists. Rows come by
// name, as they are read; nothing is gathered.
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

// Columns returns the names of the cells of a row, which are those of the facts of an object. They
// are a promise: further ones come last.
func Columns(kind registry.ObjectKind) []string {
	common := []string{"name", "sponsor", "statuses", "created_at", "updated_at"}
	switch kind {
	case registry.KindDomain:
		return append(common, "expires_at", "free_at", "registrant", "name_servers")
	case registry.KindHost:
		return append(common, "superordinate", "addresses")
	case registry.KindContact: // what it says of people is shown one by one
		return append(common, "transferred_at")
	case registry.KindOrg:
		return append(common, "role", "parent", "name_int", "name_loc")
	default:
		return nil
	}
}

// Each calls fn with the cells of each object that passes, by name, until it returns false. It ends
// with ctx, and refuses a filter that names what is not there.
func (f *Filter) Each(ctx context.Context, tx *store.ReadTx, fn func(cells []string) bool) error {
	_, err := f.EachIn(ctx, tx, &Part{}, func(r *Row) bool { return fn(r.Cells) })
	return err
}

// checkNamed refuses a TLD, registrar or contact that does not exist: an empty list would hide a
// slip of the pen.
func (f *Filter) checkNamed(tx *store.ReadTx) error {
	absent := func(field, value, what string) error {
		return &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: field, Value: value, Reason: "there is no such " + what}
	}
	if f.tld != "" {
		if _, found := tx.TLD(f.tld); !found {
			return absent("tld", string(f.tld), "TLD here")
		}
	}
	if f.registrar != "" {
		if _, found := tx.Registrar(f.registrar); !found {
			return absent("registrar", string(f.registrar), "registrar")
		}
	}
	if f.contact != "" && !tx.HasContact(f.contact) {
		return absent("contact", string(f.contact), "contact")
	}
	return nil
}

func commonCells(p *registry.Provenance, name string, statuses []string, further int) []string {
	return append(make([]string, 0, 5+further), name, string(p.Sponsor), strings.Join(statuses, " "), formatTime(p.CreatedAt), formatTime(p.UpdatedAt))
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
