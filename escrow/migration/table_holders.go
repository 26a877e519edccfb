package migration

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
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
	if domain.GetDomain().GetRegistrant() == "" {
		c.Domain = &fsmpb.DomainCreate{Name: domain.GetKey()} // joinHolders may give it another id
	}
	domain.Domain.Registrant = c.GetKey()
	m.keep(m.holders.add(c.GetKey(), c))
}

// joinHolders makes one contact of the rows with one id that differ only in capitals and spaces, in their
// most frequent spelling. Rows with other data get a contact of their own, unless the table gave the id.
func (m *importer) joinHolders(rows []*record) error {
	domains := map[*record]string{}
	spellings := map[*record]string{}
	for _, r := range rows {
		domains[r] = r.GetDomain().GetName()
		r.Domain = nil
		data, err := json.Marshal(r.ImportedObject)
		if err != nil {
			return fmt.Errorf("compare the holder in line %d: %w", r.line, err)
		}
		spellings[r] = string(data) + r.problem
	}
	spelling := func(r *record) string { return spellings[r] }
	folded := func(r *record) string { return foldSpelling(spellings[r]) }
	for i, same := range groupByFrequency(rows, folded) {
		contact := groupByFrequency(same, spelling)[0][0]
		if i > 0 && domains[contact] != "" {
			contact.Key = hashedID(folded(contact))
			for _, r := range same {
				link := r.sibling(registry.KindDomain, domains[r], rolePart)
				link.Domain.Registrant = contact.GetKey()
				m.found(link)
			}
			m.note(contact, "other rows have its name and e-mail address with other data, so it is a contact of its own")
		}
		m.found(contact)
	}
	return nil
}

// foldSpelling goes through capitals, so that the letters which lose their form there count as equal too.
func foldSpelling(text string) string {
	text = unicode15.Lower(unicode15.Upper(unicode15.NFC(text)))
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "ß", "ss")
}

// groupByFrequency returns the rows by their keys, the largest group first. Among equal ones, small letters
// come before capitals, so that the order of the rows does not matter.
func groupByFrequency(rows []*record, key func(*record) string) [][]*record {
	groups := map[string][]*record{}
	for _, r := range rows {
		k := key(r)
		groups[k] = append(groups[k], r)
	}
	return slices.SortedFunc(maps.Values(groups), func(a, b []*record) int {
		return cmp.Or(len(b)-len(a), strings.Compare(key(b[0]), key(a[0])))
	})
}

// holderID is the same in every row and every run for one registrar, name, organisation and e-mail address.
// Without an address nothing shows that two rows have one holder, so the domain stands in for it.
func holderID(c *record, domain string) string {
	key := []string{c.GetSponsor(), cmp.Or(c.GetContact().GetEmail(), domain)}
	for _, p := range c.GetContact().GetPostal() {
		key = append(key, p.GetName(), p.GetOrganization())
	}
	return hashedID(unicode15.Lower(strings.Join(key, "\x00")))
}

func hashedID(text string) string {
	sum := sha256.Sum256([]byte(text))
	return ("h" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])))[:registry.MaxClientIDChars]
}
