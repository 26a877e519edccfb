package store

import (
	"testing"

	"cadastre/registry"
)

// viewAfter runs look on the state that one entry has made.
func viewAfter(t *testing.T, entry func(*Tx), look func(*ReadTx)) {
	t.Helper()
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	err = st.Update(func(tx *Tx) error {
		tx.BeginEntry(1, 1)
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		entry(tx)
		tx.EndEntry()
		return nil
	})
	if err == nil {
		err = st.View(func(tx *ReadTx) error { look(tx); return nil })
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestReferenceCheck(t *testing.T) {
	contact, host := tableContact.key().tail(registry.ContactID("Holder").Key()), tableHost.key().tail("ns.test")
	use := tableContactUse.key().str(registry.ContactID("Holder").Key())
	for name, lost := range map[string][]key{
		"nothing": nil, "the host": {host}, "the contact": {contact},
		"the contact and its index rows": {contact, key(string(use) + "a.example"), key(string(use) + "held.example")},
	} {
		viewAfter(t, func(tx *Tx) {
			tx.set(contact, nil)
			tx.set(host, nil)
			d := registry.Domain{Name: "a.example", Registrant: "Holder", Contacts: []registry.DomainContact{{ID: "Holder"}}, NameServers: []registry.DomainName{"ns.test"}}
			tx.PutDomain(nil, &d)
			d.Name, d.Statuses = "held.example", d.Statuses.With(registry.StatusServerHold)
			tx.PutDomain(nil, &d)
			for _, k := range lost {
				tx.del(k)
			}
		}, func(tx *ReadTx) {
			r := NewReferenceCheck()
			tx.WalkDomains(func(d *registry.Domain) bool { r.Add(d); return true })
			if isSound := r.Resolve(tx, func() bool { return true }); isSound != (lost == nil) {
				t.Errorf("with %s lost, the references count as sound: %t", name, isSound)
			}
			if (!tx.has(contact) && !r.DoubtsContact("Holder")) || (!tx.has(host) && !r.DoubtsHost("ns.test")) {
				t.Errorf("%s is lost, but not in doubt", name)
			}
		})
	}
}

func TestRegistrantSums(t *testing.T) {
	holder := &registry.Contact{ID: "Holder", Identity: registry.IdentityNumber{Number: "1"}}
	for _, wrong := range []key{nil, contactCountKey("example", holder.ID), contactCountKey("example", "other"), identityCountKey("example", holder.Identity)} {
		viewAfter(t, func(tx *Tx) {
			tx.PutTLD(&registry.TLD{Name: "example", CountsRegistrants: true})
			tx.PutContact(nil, holder)
			for _, name := range []registry.DomainName{"a.example", "b.example"} {
				tx.PutDomain(nil, &registry.Domain{Name: name, TLD: "example", Registrant: holder.ID})
			}
			if wrong != nil {
				tx.count(wrong, 1)
			}
		}, func(tx *ReadTx) {
			c := &counterCheck{tx: tx, next: func() bool { return true }}
			if agrees := c.registrantSumsAgree(); agrees != (wrong == nil) {
				t.Errorf("with a wrong count at %q the sums agree: %t", wrong, agrees)
			}
		})
	}
}
