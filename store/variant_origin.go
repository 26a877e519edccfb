package store

import (
	"cmp"
	"time"

	"cadastre/registry"
)

// tableVariantOrigin keeps the former origins of a domain too, as the history does, because a
// deposit shows the state at a past midnight.
const tableVariantOrigin table = 0x5e // ROID of a domain that was registered as a variant → variantOrigins

// metaVariantsRelinked is when a domain that already existed last got another origin, in Unix milliseconds.
const metaVariantsRelinked = "variants_relinked"

// variantOrigins lists the origins that a domain has had, the oldest first.
type variantOrigins struct{ changes []originChange }

type originChange struct {
	at time.Time
	// origin is empty once the domain is purged.
	origin registry.ROID
}

func variantOriginsFields(f *fields, o *variantOrigins) {
	messages(f, 1, &o.changes, func(f *fields, c *originChange) {
		f.time(1, &c.at)
		text(f, 2, &c.origin)
	})
}

// before returns the origin just before an instant, or the present one for the zero time.
func (o variantOrigins) before(instant time.Time) (origin registry.ROID) {
	for _, c := range o.changes {
		if instant.IsZero() || c.at.Before(instant) {
			origin = c.origin
		}
	}
	return origin
}

func (tx *ReadTx) variantOrigins(d *registry.Domain) variantOrigins {
	return valueOrZero(tx, tableVariantOrigin.key().tail(string(d.ROID)), "origin of a variant", variantOriginsFields)
}

// VariantOrigin returns the ROID of the first name of the set in which a domain was registered. That
// name may be gone. A domain that was not registered as a variant is its own origin.
func (tx *ReadTx) VariantOrigin(d *registry.Domain) registry.ROID {
	return cmp.Or(tx.variantOrigins(d).before(time.Time{}), d.ROID)
}

// VariantOrigin returns the origin that the domain had at the instant. See ReadTx.VariantOrigin.
func (p *Past) VariantOrigin(d *registry.Domain) registry.ROID {
	return cmp.Or(p.tx.variantOrigins(d).before(p.before), d.ROID)
}

// PutVariantOrigin sets what VariantOrigin returns. The origin is empty for a domain that is purged.
func (tx *Tx) PutVariantOrigin(d *registry.Domain, origin registry.ROID) {
	origins := tx.variantOrigins(d)
	if present := origins.before(time.Time{}); origin == present || (present == "" && origin == d.ROID) {
		return
	}
	origins.changes = append(origins.changes, originChange{at: tx.Now(), origin: origin})
	tx.set(tableVariantOrigin.key().tail(string(d.ROID)), writeRow(&origins, variantOriginsFields))
	if origin != "" && tx.HasDomain(d.Name) {
		tx.set(tableMeta.key().tail(metaVariantsRelinked), uintRow(uint64(tx.Now().UnixMilli())))
	}
}

// HasRelinkedVariantsSince reports whether a domain may have got another origin without a new version.
func (tx *ReadTx) HasRelinkedVariantsSince(instant time.Time) bool {
	value, found := tx.get(tableMeta.key().tail(metaVariantsRelinked))
	return found && int64(decodeUint("relinking of variants", value)) >= instant.UnixMilli()
}

// HasVariantOrigins reports whether any domain has or had an origin other than itself.
func (tx *ReadTx) HasVariantOrigins() bool { return tx.anyRow(tableVariantOrigin.key()) }

// EachVariantOrigin calls fn for each domain that has ever had an origin, with its present origin,
// until fn returns false.
func (tx *ReadTx) EachVariantOrigin(fn func(domain, origin registry.ROID) bool) {
	tx.scan(tableVariantOrigin.key(), nil, func(roid, value []byte) bool {
		return fn(registry.ROID(roid), readValue("origin of a variant", value, variantOriginsFields).before(time.Time{}))
	})
}
