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

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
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
	m.matchSpellings(holder.mapping, c)
	c.Key = domain.GetDomain().GetRegistrant()
	if c.GetKey() != "" {
		m.keep(m.holders.add("given "+c.GetKey(), c))
		return
	}
	// carries the domain's name to joinHolders, which sets the domain's registrant
	c.Domain = &fsmpb.DomainCreate{Name: domain.GetKey()}
	read := m.asRead(c)
	// spellingsOf must see all rows whose registrars differ only in capitals, however they are mapped
	sponsor := foldRegistrar(c.GetSponsor())
	read.Sponsor = cmp.Or(holder.mapping.foldedRegistrars[sponsor], sponsor)
	if c.GetContact().GetEmail() == "" {
		read.Contact.Email = "" // unrelated holders share the stand-in
	}
	m.keep(m.holders.add(hashedID(foldSpelling(holderKey(read, domain.GetKey()))), c))
}

// asRead returns a copy of a contact with the values that it would have here, and reports nothing.
func (m *importer) asRead(contact *record) *record {
	read := *contact
	read.ImportedObject = proto.CloneOf(contact.ImportedObject)
	read.isTrial = true
	m.prepareContact(&read)
	for _, id := range registrarFields(&read) {
		*id = m.localID(*id)
	}
	return &read
}

// spelling is a holder as some rows write it, apart from letter case and spaces.
type spelling struct {
	// contact is from the row that is written like most. Its key is the id that the spelling has as
	// a contact of its own.
	contact *record
	// links has a record for the domain of each row, unless the rows give the id.
	links []*record
	// plainID depends only on the holderKey, so it stays the same when other data are corrected.
	plainID string
	// values is equal for spellings that are read alike.
	values string
	// isHere is set if an earlier import has made a contact of this spelling.
	isHere bool
}

// joinHolders turns the holders of the rows into contacts.
func (m *importer) joinHolders() error {
	var waiting [][]*spelling
	waitingRows := 0
	flush := func() error {
		err := m.findEarlierSpellings(waiting)
		for _, spellings := range waiting {
			m.joinSpellings(spellings)
		}
		waiting = nil
		waitingRows = 0
		return err
	}
	err := m.eachGroup(&m.holders, func(rows []*record) error {
		waiting = append(waiting, m.spellingsOf(rows))
		if waitingRows += len(rows); waitingRows < callObjects {
			return nil
		}
		return flush()
	}, nil)
	if err != nil {
		return err
	}
	return flush()
}

// spellingsOf groups rows that share an id or, as they are read, a holderKey. If several spellings
// have the same key, it cannot tell them apart, so their ids are derived from all their cells.
// Contacts of earlier imports are found by these ids, so the way to derive them must not change.
func (m *importer) spellingsOf(rows []*record) (spellings []*spelling) {
	domains := map[*record]string{}
	cells := map[*record]string{}
	for _, r := range rows {
		domains[r] = r.GetDomain().GetName()
		r.Domain = nil
		cells[r] = m.holderText(r)
	}
	key := func(r *record) string { return holderKey(r, domains[r]) }
	folded := func(r *record) string { return foldHolder(r, cells[r]) }
	groups := groupByFrequency(rows, folded)
	spellingsByKey := map[string]int{}
	for _, same := range groups {
		spellingsByKey[foldSpelling(key(same[0]))]++
	}
	for _, same := range groups {
		contact := groupByFrequency(same, func(r *record) string { return cells[r] })[0][0]
		s := &spelling{contact: contact, plainID: cmp.Or(contact.GetKey(), hashedID(unicode15.Lower(key(contact))))}
		if len(groups) > 1 {
			s.values = m.holderValues(contact)
		}
		if contact.GetKey() == "" && spellingsByKey[foldSpelling(key(contact))] > 1 {
			contact.Key = hashedID(foldSpelling(key(contact)) + folded(contact))
		}
		contact.Key = cmp.Or(contact.GetKey(), s.plainID)
		for _, r := range same {
			if domains[r] != "" {
				s.links = append(s.links, r.sibling(registry.KindDomain, domains[r], rolePart))
			}
		}
		spellings = append(spellings, s)
	}
	return spellings
}

func (m *importer) holderText(r *record) string {
	data, err := json.Marshal(r.ImportedObject)
	m.keep(err)
	return string(data) + r.problem
}

// foldHolder folds a holderText. Two mailboxes may differ by a letter that has no capital.
func foldHolder(r *record, text string) string {
	return foldSpelling(text) + unicode15.Lower(r.GetContact().GetEmail())
}

func (m *importer) holderValues(contact *record) string {
	read := m.asRead(contact)
	if forms := read.GetContact().GetPostal(); len(forms) == 1 {
		forms[0].Type = "" // it follows from the letters, and ß in capitals is ASCII
	}
	return foldHolder(read, m.holderText(read))
}

func groupByValues(spellings []*spelling) (groups [][]*spelling) {
	places := map[string]int{}
	for _, s := range spellings {
		if _, found := places[s.values]; !found {
			places[s.values] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[s.values]] = append(groups[places[s.values]], s)
	}
	return groups
}

// findEarlierSpellings asks the registry about the spellings that are to become one contact.
// Releases up to 0.8.0 made a contact of each, and those keep their names.
func (m *importer) findEarlierSpellings(holders [][]*spelling) error {
	var asked []*spelling
	var questions []*record
	for _, spellings := range holders {
		for _, equal := range groupByValues(spellings) {
			for _, s := range equal {
				if len(equal) == 1 || len(s.links) == 0 {
					continue
				}
				question := m.asRead(s.contact)
				if question.problem == "" && core.ValidateImported(question.ImportedObject) == nil {
					asked = append(asked, s)
					questions = append(questions, question)
				}
			}
		}
	}
	for part := range slices.Chunk(questions, core.MaxImportedObjects) {
		answers, err := m.ask(nil, part, Check)
		if err != nil {
			return fmt.Errorf("look for the holders of earlier imports: %w", err)
		}
		for i, a := range answers {
			asked[i].isHere = !a.isNew()
		}
		asked = asked[len(part):]
	}
	return nil
}

// joinSpellings makes one contact of the spellings that are read alike, except for those that are
// contacts here already.
func (m *importer) joinSpellings(spellings []*spelling) {
	holders := groupByValues(spellings)
	for _, equal := range holders {
		first := equal[max(0, slices.IndexFunc(equal, func(s *spelling) bool { return s.isHere }))]
		switch {
		case len(holders) == 1 && !first.isHere:
			first.contact.Key = first.plainID
		case len(holders) > 1 && len(first.links) > 0:
			m.note(first.contact, "other rows have its name and e-mail address with other data, so it is a contact of its own")
		}
		for _, s := range equal {
			switch {
			case s == first:
				m.found(s.contact)
			case s.isHere:
				m.note(s.contact, "it equals %q, and stays a contact of its own, as an earlier import made it", first.contact.GetKey())
				m.found(s.contact)
			default:
				s.contact.Key = first.contact.GetKey()
				m.prepareContact(s.contact) // reports what is lost of these rows
			}
			for _, link := range s.links {
				link.Domain.Registrant = s.contact.GetKey()
				m.found(link)
			}
		}
	}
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
