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

// holderPrefix turns a field of contacts into a field of the table of domains, as in
// registrant_email.
const holderPrefix = "registrant_"

// holderColumns returns the registrant's columns in a table of domains as a table of contacts, or
// nil if there are no such columns.
func (t *table) holderColumns() *table {
	holder := &table{kind: registry.KindContact, mapping: t.mapping, fields: make([][]string, len(t.fields)), hasTabs: t.hasTabs}
	holder.isSheet = t.isSheet
	holder.fieldPrefix = holderPrefix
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

// foundHolder extracts the registrant from a domain's row, and adds it to m.holders. A row may
// instead have only the id of a registrant that another row describes.
func (m *importer) foundHolder(holder *table, domain *record, values []string) {
	isDescribed := false
	for i, value := range values {
		isDescribed = isDescribed || (len(holder.fields[i]) > 0 && isFilled(value))
	}
	if !isDescribed {
		if domain.GetDomain().GetRegistrant() == "" {
			m.note(domain, "its row has no holder")
		}
		return
	}
	c := holder.row(domain.sibling(registry.KindContact, "", roleObject), values)
	c.Sponsor = cmp.Or(c.GetSponsor(), domain.GetSponsor())
	c.Key = domain.GetDomain().GetRegistrant()
	if c.GetKey() != "" {
		m.keep(m.holders.add("given "+c.GetKey(), c))
		return
	}
	// carries the domain's name to joinHolders, which sets the domain's registrant
	c.Domain = &fsmpb.DomainCreate{Name: domain.GetKey()}
	m.keep(m.holders.add(hashedID(foldSpelling(holderKey(c, domain.GetKey()))), c))
}

// joinHolders turns the rows that share an id or a holderKey into contacts. Rows that differ only
// in letter case and spaces become one contact, in their most frequent spelling. If several
// contacts remain, the key cannot tell them apart, so their ids are derived from all their data.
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
	folded := func(r *record) string { // two mailboxes may differ by a letter that has no capital
		return foldSpelling(spellings[r]) + unicode15.Lower(r.GetContact().GetEmail())
	}
	holders := groupByFrequency(rows, folded)
	for _, same := range holders {
		contact := groupByFrequency(same, spelling)[0][0]
		key := holderKey(contact, domains[contact])
		switch {
		case contact.GetKey() != "":
		case len(holders) == 1:
			contact.Key = hashedID(unicode15.Lower(key))
		default:
			contact.Key = hashedID(foldSpelling(key) + folded(contact))
			m.note(contact, "other rows have its name and e-mail address with other data, so it is a contact of its own")
		}
		m.found(contact)
		for _, r := range same {
			if domains[r] != "" {
				link := r.sibling(registry.KindDomain, domains[r], rolePart)
				link.Domain.Registrant = contact.GetKey()
				m.found(link)
			}
		}
	}
	return nil
}

// foldSpelling removes differences of letter case and white space. It converts to upper case first,
// so that letters which have the same capital count as equal too.
func foldSpelling(text string) string {
	text = strings.ToLower(strings.ToUpper(unicode15.NFC(text)))
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "ß", "ss")
}

// groupByFrequency groups the rows by their keys, with the largest group first. Among groups of
// equal size, lower case comes before upper case, so that the order of the rows does not matter.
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

// holderKey returns a key that is the same, in every row and every run, for one combination of
// registrar, name, organisation and e-mail address. Without an e-mail address nothing shows that
// two rows have the same holder, so the domain's name is used in its place.
func holderKey(c *record, domain string) string {
	key := []string{c.GetSponsor(), cmp.Or(c.GetContact().GetEmail(), domain)}
	for _, p := range c.GetContact().GetPostal() {
		key = append(key, p.GetName(), p.GetOrganization())
	}
	return strings.Join(key, "\x00")
}

func hashedID(text string) string {
	sum := sha256.Sum256([]byte(text))
	return ("h" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])))[:registry.MaxClientIDChars]
}
