package store

import "cadastre/registry"

// tableMirrored has the hosts, contacts and reserved names that the source of a following TLD has.
const tableMirrored table = 0xa3 // TLD, kind, name or id in the source → Followed

// kindOtherID marks the second row of a contact whose id in this registry differs from its id in
// the source. That row is keyed by the id in this registry.
const kindOtherID registry.ObjectKind = 'o'

// kindZoneOnly marks the row of a domain or host that has so far appeared only in zone files.
const kindZoneOnly registry.ObjectKind = 'z'

// Mirrored connects an object in the source of a following TLD (the registry that the TLD copies)
// with the corresponding object in this registry.
type Mirrored struct {
	ROID registry.ROID
	// OtherID is the id that a contact has in this registry, if it could not keep its id from the
	// source.
	OtherID registry.ContactID
	// IsPattern marks a reserved name from a list that deposits only ever give as a whole.
	IsPattern bool
}

func mirroredFields(f *fields, o *Mirrored) {
	text(f, 1, &o.ROID)
	text(f, 2, &o.OtherID)
	f.flag(3, &o.IsPattern)
}

func followingFields(f *fields, s *registry.Following) {
	f.time(1, &s.Since)
	number(f, 2, &s.Run)
	f.time(3, &s.RunAsOf)
	f.time(4, &s.AsOf)
	text(f, 5, &s.Deposit)
	number(f, 6, &s.Misfits)
	number(f, 7, &s.Resend)
	number(f, 8, &s.Transient)
}

func mirroredKey(tld registry.DomainName, kind registry.ObjectKind, name string) key {
	return tableMirrored.key().str(string(tld)).bytes([]byte{byte(kind)}).tail(name)
}

// IsMirror reports whether there is such a TLD, and it follows another registry.
func (tx *ReadTx) IsMirror(name registry.DomainName) bool {
	tld, found := tx.TLD(name)
	return found && tld.IsFollowing()
}

// Mirrored looks an object up by its name or id in the source.
func (tx *ReadTx) Mirrored(tld registry.DomainName, kind registry.ObjectKind, name string) (Mirrored, bool) {
	return getValue(tx, mirroredKey(tld, kind, name), "followed object", mirroredFields)
}

// Followers returns the following TLDs whose sources have the host or contact. name is its name or
// id in this registry.
func (tx *ReadTx) Followers(kind registry.ObjectKind, name string, roid registry.ROID) (tlds []registry.DomainName) {
	for _, tld := range tx.TLDs() {
		if !tld.IsFollowing() {
			continue
		}
		for _, k := range []registry.ObjectKind{kind, kindOtherID} {
			if o, _ := tx.Mirrored(tld.Name, k, name); o.ROID == roid {
				tlds = append(tlds, tld.Name)
				break
			}
		}
	}
	return tlds
}

// EachMirrored calls fn for the source's objects of a kind after the given one, until it returns false.
func (tx *ReadTx) EachMirrored(tld registry.DomainName, kind registry.ObjectKind, after string, fn func(string, Mirrored) bool) {
	tx.scan(mirroredKey(tld, kind, ""), append(mirroredKey(tld, kind, after), 0), func(rest, value []byte) bool {
		return fn(string(rest), readValue("followed object", value, mirroredFields))
	})
}

// PutMirrored records that the source has an object.
func (tx *Tx) PutMirrored(tld registry.DomainName, kind registry.ObjectKind, name string, o Mirrored) {
	tx.DeleteMirrored(tld, kind, name)
	tx.set(mirroredKey(tld, kind, name), writeRow(&o, mirroredFields))
	if o.OtherID != "" {
		tx.set(mirroredKey(tld, kindOtherID, string(o.OtherID)), writeRow(&o, mirroredFields))
	}
}

// DeleteMirrored records that the source no longer has an object.
func (tx *Tx) DeleteMirrored(tld registry.DomainName, kind registry.ObjectKind, name string) {
	o, found := tx.Mirrored(tld, kind, name)
	if found {
		tx.del(mirroredKey(tld, kind, name))
	}
	if o.OtherID != "" {
		tx.del(mirroredKey(tld, kindOtherID, string(o.OtherID)))
	}
}

func zoneOnlyKey(tld registry.DomainName, kind registry.ObjectKind, name string) key {
	return mirroredKey(tld, kindZoneOnly, string(rune(kind))+name)
}

// IsZoneOnly reports whether a zone file brought the domain or host, and no other source has had it since.
func (tx *ReadTx) IsZoneOnly(tld registry.DomainName, kind registry.ObjectKind, name string) bool {
	_, found := getValue(tx, zoneOnlyKey(tld, kind, name), "followed object", mirroredFields)
	return found
}

// SetZoneOnly sets what IsZoneOnly reports.
func (tx *Tx) SetZoneOnly(tld registry.DomainName, kind registry.ObjectKind, name string, isZoneOnly bool) {
	if isZoneOnly {
		tx.set(zoneOnlyKey(tld, kind, name), writeRow(&Mirrored{}, mirroredFields))
		return
	}
	tx.del(zoneOnlyKey(tld, kind, name))
}

// ForgetMirrored deletes up to limit rows of a TLD after the cursor. It returns the next cursor, ""
// after the last row.
func (tx *Tx) ForgetMirrored(tld registry.DomainName, cursor string, limit int) string {
	row := func(rest string) key { return tableMirrored.key().str(string(tld)).tail(rest) }
	var rows []string
	tx.scan(row(""), row(cursor), func(rest, _ []byte) bool {
		rows = append(rows, string(rest))
		return len(rows) < limit
	})
	for _, rest := range rows {
		tx.del(row(rest))
	}
	if len(rows) < limit {
		return ""
	}
	return rows[len(rows)-1]
}

// EachParkedDomainAfter calls fn for the parked domains (see tableParked) after the given name,
// until fn returns false. Some of them may have changed or been removed since they were parked.
func (tx *ReadTx) EachParkedDomainAfter(after registry.DomainName, fn func(registry.DomainName) bool) {
	tx.scan(parkedKey(Due{}), append(parkedKey(Due{Domain: after}), 0), func(rest, _ []byte) bool { return fn(registry.DomainName(rest)) })
}

// ForgetParked deletes the row in tableParked of a domain that has been removed, or has got a new
// row in the due table.
func (tx *Tx) ForgetParked(name registry.DomainName) { tx.del(parkedKey(Due{Domain: name})) }
