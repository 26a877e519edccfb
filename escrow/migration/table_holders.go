package migration

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// holderPrefix makes a field of contacts one of the table of domains, as in registrant_email.
const holderPrefix = "registrant_"

// holderColumns returns the table of contacts that is inside one of domains, or nil.
func (t *table) holderColumns() *table {
	holder := &table{kind: registry.KindContact, mapping: t.mapping, fields: make([][]string, len(t.fields)), hasTabs: t.hasTabs}
	for i, fields := range t.fields {
		for _, field := range fields {
			if own, isOfHolder := strings.CutPrefix(field, holderPrefix); isOfHolder {
				holder.fields[i] = append(holder.fields[i], own)
			}
		}
	}
	if len(slices.Concat(holder.fields...)) == 0 {
		return nil
	}
	return holder
}

// foundHolder takes the registrant out of a domain's row. A row may have only the id of one that another describes.
func (m *importer) foundHolder(holder *table, domain *record, values []string) {
	isDescribed := false
	for i, value := range values {
		isDescribed = isDescribed || len(holder.fields[i]) > 0 && isFilled(value)
	}
	if !isDescribed {
		return
	}
	c := holder.row(domain.sibling(registry.KindContact, "", roleObject), values)
	c.Sponsor = cmp.Or(c.GetSponsor(), domain.GetSponsor())
	c.Key = cmp.Or(domain.GetDomain().GetRegistrant(), holderID(c, domain.GetKey()))
	domain.Domain.Registrant = c.GetKey()
	m.found(c)
}

// holderID is the same in every row and every run for one registrar, name, organisation and e-mail address.
// Without an address nothing shows that two rows have one holder, so the domain stands in for it.
func holderID(c *record, domain string) string {
	key := []string{c.GetSponsor(), cmp.Or(c.GetContact().GetEmail(), domain)}
	for _, p := range c.GetContact().GetPostal() {
		key = append(key, p.GetName(), p.GetOrganization())
	}
	sum := sha256.Sum256([]byte(unicode15.Lower(strings.Join(key, "\x00"))))
	return ("h" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])))[:registry.MaxClientIDChars]
}
