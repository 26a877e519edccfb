package simulation_test

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	suggestion "cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

const erasures invariant = "erasures"

func erasureGenerators() []generator {
	return []generator{
		{"contact_erase", "erasure", 4, byStaff(registry.SupportRole), func(g *dice) proto.Message {
			contact := g.ownContact(false)
			return g.confirmed(&fsmpb.ContactErase{Id: pick(g, string(contact.ID), string(contact.ROID)), Former: g.oneIn(3)})
		}},
		{"text_erase", "erasure", 2, byStaff(registry.SupportRole), (*dice).textErase},
		{"erasure_repeat", "erasure", 1, byOffline(), (*dice).erasureRepeat},
		{"retention_set", "erasure", 2, byStaff(registry.PolicyRole), func(g *dice) proto.Message {
			period := func() string { return pick(g, "", "off", "2d", "40d", "1y") }
			return &fsmpb.RetentionSet{UnusedContacts: period(), History: period(), DisclosureLog: period(), Messages: period()}
		}},
	}
}

// confirmed lists the versions that the program suggests, as staff do who accept the suggestion.
func (g *dice) confirmed(c *fsmpb.ContactErase) *fsmpb.ContactErase {
	g.w.view(func(tx *store.ReadTx) {
		if plan, err := suggestion.SuggestErasure(tx, c, nil); err == nil {
			c.Contacts = plan.Command.GetContacts()
		}
	})
	return c
}

// textErase erases a note about a name, or the reason for one of its changes.
func (g *dice) textErase() proto.Message {
	name := string(pick(g, g.names...))
	texts := []*fsmpb.TextErase{{Subject: name, Note: 1}}
	g.w.view(func(tx *store.ReadTx) {
		for _, note := range tx.NotesOf(name, 10) {
			texts = append(texts, &fsmpb.TextErase{Subject: name, Note: note.Number})
		}
		for _, roid := range tx.ROIDsOf(registry.KindDomain, name) {
			tx.History(roid, func(v *store.Version) bool {
				if v.Plan != 0 && g.level >= registry.LevelReasonsOfPlans {
					texts = append(texts, privacy.PlanReasonErase(v.Plan))
				}
				if v.Reason != "" {
					texts = append(texts, &fsmpb.TextErase{Subject: string(roid), Index: v.Index, InEntry: v.InEntry})
				}
				return true
			})
		}
	})
	return pick(g, texts...)
}

// erasureRepeat repeats the erasure of an unused contact. One of a used contact changes the holder
// of names past their locks, which only a restore may do and which the invariants would report.
func (g *dice) erasureRepeat() proto.Message {
	contact := find(g, g.contacts.rows, func(c *registry.Contact) bool {
		return !slices.ContainsFunc(g.domains.rows, func(d *registry.Domain) bool { return slices.Contains(contactKeysOf(d), c.ID.Key()) })
	})
	if contact == nil || g.oneIn(4) {
		return &fsmpb.ErasureRepeat{}
	}
	field := registry.ErasedField{Field: pick(g, append(registry.PersonalFields(), registry.AllFields)...), Before: registry.LogPlace{Index: g.w.index + 1}}
	return &fsmpb.ErasureRepeat{Erasure: privacy.ErasureToProto(&registry.Erasure{ROID: contact.ROID, At: g.now, Fields: []registry.ErasedField{field}})}
}

// retires reports whether the registry may delete the contact: nothing uses or protects it, its
// registrar is told, and it is erased or has been unchanged for the retention period.
func (e *event) retires(c *registry.Contact) bool {
	isTold := slices.ContainsFunc(e.messages, func(m *registry.PollMessage) bool { return m.ROID == c.ROID && m.Registrar == c.Sponsor })
	if !isTold || e.tx.ContactIsLinked(c.ID) || c.Transfer.IsPending() || c.Statuses.Has(registry.StatusServerDeleteProhibited) {
		return false
	}
	period := e.tx.Retention().UnusedContacts
	isOld := period.IsOver(c.CreatedAt, e.is.now) && period.IsOver(c.UpdatedAt, e.is.now) && !c.Statuses.Has(registry.StatusClientDeleteProhibited)
	isErased := e.does == "contact_erase" && !e.executed.GetContactErase().GetFormer()
	return allowed("erased contact is deleted", isErased || e.does == "erasure_repeat") ||
		allowed("unused contact is deleted", e.verb == "tick" && isOld)
}

func contactKeysOf(d *registry.Domain) (keys []string) {
	if d.Registrant != "" {
		keys = append(keys, d.Registrant.Key())
	}
	for _, link := range d.Contacts {
		keys = append(keys, link.ID.Key())
	}
	return keys
}

// checkErasures reads all of history. An erasure must find every domain that ever named a contact,
// and must leave the present values of a contact alone. `cadastre check` shows that the others go.
func (w *world) checkErasures(tx *store.ReadTx) {
	if !tx.KnowsFormerUses() {
		return
	}
	tx.ChangesBack(w.index+1, func(c *store.Change) bool {
		tx.ReadChange(c)
		if c.Kind != registry.KindDomain || c.Deleted {
			return true
		}
		present, found := tx.Domain(registry.DomainName(c.Key))
		for _, key := range contactKeysOf(c.Content.Domain()) {
			isFound := found && present.ROID == c.ROID && slices.Contains(contactKeysOf(present), key)
			tx.EachFormerUse(registry.ContactID(key), func(use store.FormerUse) bool {
				isFound = isFound || use.ROID == c.ROID
				return !isFound
			})
			if !isFound {
				w.books.fail(erasures, "", "%s named the contact %s in entry %d, but no index says so", c.Key, key, c.Index)
			}
		}
		return true
	})
	tx.EachContactFrom("", "", func(c *registry.Contact) bool {
		if last := tx.LastVersionOf(c.ROID); tx.IsErased(c.ROID) || !last.Contact().SameValuesIn(c, registry.AllFields) {
			w.books.fail(erasures, "", "the contact %s exists, but its present version is erased", c.ID)
		}
		return true
	})
}
