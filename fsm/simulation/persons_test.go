package simulation_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	erased     invariant = "erased"     // nothing in the store has a value of a person who was erased
	bystanders invariant = "bystanders" // an erasure takes nothing from anybody else
)

// knownContact is what the books have of a contact, also after its end.
type knownContact struct {
	roid registry.ROID
	// persons are those whose data it has had, the latest last.
	persons  []person
	isErased bool
	findings []finding
	// isChanged is set from an update by its registrar until ticks have come to rest.
	isChanged bool
}

// knownPerson is what the books have of a person.
type knownPerson struct {
	contacts []registry.ROID
	numbers  []string // of identity
	// entered is how often somebody put the person into a contact. Copies do not count.
	entered int
	// erasedAt is the entry of the log from which on the person has to be gone, 0 if there is none.
	erasedAt uint64
	// isBeingErased is set until ticks have finished that, and hadCases if a case was open meanwhile.
	isBeingErased, hadCases bool
	// mayBeThinned is set if a retention period may have taken some of the person's values.
	mayBeThinned bool
	// isInDoubt is set if what links two versions was erased: the e-mail address while the name changed, or the name that a copy shares.
	isInDoubt bool
	// lastName is the marker in the latest name, and wasNameless is set if a contact had the person without any name.
	lastName    string
	wasNameless bool
}

func (b *books) contact(roid registry.ROID) *knownContact {
	if at := slices.IndexFunc(b.contacts, func(c *knownContact) bool { return c.roid == roid }); at >= 0 {
		return b.contacts[at]
	}
	b.contacts = append(b.contacts, &knownContact{roid: roid})
	return b.contacts[len(b.contacts)-1]
}

// originalOf returns the contact that a new one is a copy of, nil if it is none.
func (e *event) originalOf(c *registry.Contact) *registry.Contact {
	for _, other := range e.was.contacts.rows {
		if c.IsCopy && other.Email == c.Email && reflect.DeepEqual(other.Postal, c.Postal) &&
			slices.Equal(other.Checks, c.Checks) && slices.Equal(other.WrongValues, c.WrongValues) {
			return other
		}
	}
	return nil
}

// followPersons writes down whose data each contact has, and who has to be gone.
func (b *books) followPersons(e *event) {
	for _, known := range b.persons {
		if known.isBeingErased {
			known.isBeingErased, known.hadCases = e.tx.IsErasing(), known.hadCases || len(e.is.cases.rows) > 0
		}
	}
	for _, c := range e.contacts {
		p := personOf(c.next)
		if p == "" {
			continue
		}
		if b.persons[p] == nil {
			b.persons[p] = &knownPerson{mayBeThinned: e.tx.Retention().History.IsSet()}
		}
		if !c.next.Identity.IsZero() {
			b.persons[p].numbers = append(b.persons[p].numbers, c.next.Identity.Key())
		}
		b.persons[p].lastName = marker.FindString(c.next.Postal[0].Name)
		b.persons[p].wasNameless = b.persons[p].wasNameless || c.next.IsNameless()
		if p == personOf(c.old) {
			isRenamed := !slices.EqualFunc(c.old.Postal, c.next.Postal, func(a, b registry.PostalInfo) bool { return a.Name == b.Name })
			b.persons[p].isInDoubt = b.persons[p].isInDoubt || (isRenamed && c.old.Email == registry.ErasedEmail)
			continue
		}
		known := b.contact(c.next.ROID)
		known.persons, b.persons[p].contacts = append(known.persons, p), append(b.persons[p].contacts, known.roid)
		if !c.next.IsCopy {
			b.persons[p].entered++
		}
	}
	if !e.isDone() {
		return
	}
	if e.does == "retention_set" && e.tx.Retention().History.IsSet() {
		for _, p := range b.persons {
			p.mayBeThinned = p.mayBeThinned || p.erasedAt == 0
		}
	}
	if c := e.executed.GetAbuseReportAdd(); personIn(c.GetReporter()) != "" {
		b.reporters[e.result.GetAbuseReport()] = personIn(c.GetReporter())
	}
	if p := b.reporters[e.executed.GetAbuseReportErase().GetId()]; p != "" && b.persons[p] == nil {
		b.persons[p] = &knownPerson{erasedAt: e.result.GetIndex()}
	}
	if c := e.executed.GetContactErase(); c != nil {
		b.enterErasure(e, c)
	}
	repeated := e.executed.GetErasureRepeat().GetErasure()
	if slices.ContainsFunc(repeated.GetFields(), func(f *fsmpb.ErasedField) bool { return f.GetField() == "name" }) {
		for _, p := range b.contact(registry.ROID(repeated.GetRoid())).persons { // also the earlier ones lose their names
			known := b.persons[p]
			if known.wasNameless = true; len(known.contacts) > 1 {
				known.isInDoubt, known.lastName = true, ""
			}
		}
	}
}

// enterErasure finds the persons of whom an erasure leaves no contact.
func (b *books) enterErasure(e *event, c *fsmpb.ContactErase) {
	roid := registry.ROID(c.GetId())
	if present := e.was.contact(registry.ContactID(c.GetId())); present != nil {
		roid = present.ROID
	} else if e.result.GetRoid() != "" {
		roid = registry.ROID(e.result.GetRoid())
	}
	if holders := e.tx.ROIDsOf(registry.KindContact, registry.ContactID(c.GetId()).Key()); len(holders) > 1 && e.tx.FeatureLevel() >= registry.LevelOwnContactID {
		b.fail(bystanders, "contact_erase", "%s was erased by an id that %d contacts have had", roid, len(holders))
	}
	named := b.contact(roid)
	b.lastErased, b.wasOfFormer, named.isErased = named, c.GetFormer(), !c.GetFormer()
	for i, p := range named.persons {
		known := b.persons[p]
		isLast := i == len(named.persons)-1
		isReached := (len(known.contacts) == 1 && (isLast || c.GetFormer())) || (isLast && known.entered == 1 && !c.GetFormer())
		hasTwoNumbers := slices.ContainsFunc(known.numbers, func(number string) bool { return number != known.numbers[0] })
		stays := slices.ContainsFunc(e.is.contacts.rows, func(other *registry.Contact) bool { return personOf(other) == p })
		if allowed("person is still a contact", stays) ||
			allowed("two identity numbers", hasTwoNumbers) ||
			allowed("retention leaves texts", known.mayBeThinned) {
			continue
		}
		if isReached && known.erasedAt == 0 {
			known.erasedAt, known.isBeingErased, known.hadCases = e.result.GetIndex(), true, len(e.is.cases.rows) > 0
		}
	}
}

// mention is a place where the store has a marker.
type mention struct {
	table  byte
	marker string
	around []byte
}

type mentions map[person][]mention

// archiveTable has the compressed blocks of the past.
const archiveTable = 0x15

// invoiceTable has the invoices and credit notes.
const invoiceTable = 0xba

// findMentions reads every row as bytes, so that it needs no list of the places that have text.
func (w *world) findMentions() mentions {
	found := mentions{}
	w.view(func(tx *store.ReadTx) {
		tx.EachStoredRow(func(key, value []byte) bool {
			if key[0] == archiveTable {
				value = expandBlock(value)
			}
			row := slices.Concat(key, value)
			if !bytes.Contains(row, []byte("quorv")) { // which is much quicker
				return true
			}
			for _, at := range marker.FindAllSubmatchIndex(row, -1) {
				p, around := person(row[at[2]:at[3]]), row[max(0, at[0]-60):min(len(row), at[1]+40)]
				found[p] = append(found[p], mention{key[0], string(row[at[0]:at[1]]), around})
			}
			return true
		})
	})
	return found
}

// expandBlock reads the format that store/archive_block.go describes.
func expandBlock(block []byte) (text []byte) {
	in := bytes.NewBuffer(block)
	number := func() int { return int(must(binary.ReadUvarint(in))) }
	number() // the length of the text
	for distance := 0; ; {
		if text = append(text, in.Next(number())...); in.Len() == 0 {
			return text
		}
		length := number()
		if length%2 == 1 {
			distance = number()
		}
		for range length / 2 {
			text = append(text, text[len(text)-distance])
		}
	}
}

// checkErased wants no mention of an erased person, once ticks are at rest.
func (w *world) checkErased(found mentions, s *state, when string) {
	for _, p := range slices.Sorted(maps.Keys(found)) {
		known := w.books.persons[p]
		if known == nil || known.erasedAt == 0 {
			continue
		}
		isKept := known.hadCases && len(s.cases.rows) > 0 // a case that closes may leave a name to another
		if !allowed("open case keeps data", isKept) {
			for _, m := range found[p] {
				if allowed("version in doubt", known.isInDoubt && m.marker != known.lastName) ||
					allowed("invoice keeps its buyer", m.table == invoiceTable) {
					continue
				}
				w.books.fail(erased+invariant(when), "",
					fmt.Sprintf("table %#x", m.table)+" has %s, who was erased in entry %d: %q", p, known.erasedAt, m.around)
			}
		}
	}
}

// mayBe returns a function that reports whether a person is p, or has had an identity number of p.
func (b *books) mayBe(p person) func(person) bool {
	return func(other person) bool {
		return other == p || (b.persons[p] != nil &&
			slices.ContainsFunc(b.persons[p].numbers, func(number string) bool { return slices.Contains(b.persons[other].numbers, number) }))
	}
}

// isErasure reports whether the command orders or approves the erasure of a contact.
func (w *world) isErasure(c *fsmpb.Command) bool {
	w.view(func(tx *store.ReadTx) {
		if p, found := tx.Proposal(proposalOf(c)); found && p.Method == "" {
			c = proposedCommand(p)
		}
	})
	return c.GetContactErase() != nil
}

// eraseAlone has nothing but the erasure happen, and compares the store before and after it.
func (w *world) eraseAlone(c *fsmpb.Command) *fsmpb.Result {
	w.settle()
	before := w.findMentions()
	w.books.lastErased = nil
	result := w.send(c)
	if w.books.lastErased == nil {
		return result
	}
	w.settle()
	after := w.findMentions()
	meant := w.books.lastErased.persons
	if len(meant) > 0 && !allowed("former values of anybody", w.books.wasOfFormer) {
		meant = meant[len(meant)-1:]
	}
	for _, p := range slices.Sorted(maps.Keys(before)) {
		known := w.books.persons[p]
		if allowed("version without a name", known != nil && known.wasNameless && slices.Contains(w.books.lastErased.persons, p)) {
			continue
		}
		if len(after[p]) < len(before[p]) && !slices.ContainsFunc(meant, w.books.mayBe(p)) {
			w.books.fail(bystanders, "contact_erase", "%s was not the person of %s, and %d of its %d values are gone",
				p, w.books.lastErased.roid, len(before[p])-len(after[p]), len(before[p]))
		}
	}
	w.checkErased(after, w.is, "")
	return result
}
