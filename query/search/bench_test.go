package search_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/query/search"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// BenchmarkSearch looks for what is not there, so that it reads all of 100,000 names and 66,000
// contacts. Every twentieth name is internationalised. A registrar's search reads no history.
func BenchmarkSearch(b *testing.B) {
	st, err := store.Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	if err := st.Update(fill); err != nil {
		b.Fatal(err)
	}
	for _, text := range []string{"fiets", "nobody@mail.example", "+31 26 999 9999"} {
		b.Run(text, func(b *testing.B) {
			for b.Loop() {
				q := &search.Query{Text: text, Person: &registry.Person{Registrar: "acme"}}
				if err := st.View(func(tx *store.ReadTx) error { _, err := q.Run(b.Context(), tx); return err }); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func fill(tx *store.Tx) error {
	now := time.Date(2027, 3, 16, 0, 0, 0, 0, time.UTC)
	made := func(roid string) registry.Provenance {
		return registry.Provenance{ROID: registry.ROID(roid), Sponsor: "acme", Creator: "acme", CreatedAt: now}
	}
	tx.BeginEntry(1, 1)
	defer tx.EndEntry()
	tx.SetNow(now)
	tx.SetFeatureLevel(registry.MaxFeatureLevel)
	for i := range 100_000 {
		name := fmt.Sprintf("name-%06d.example", i)
		if i%20 == 0 {
			name, _ = idn.ASCII("é" + name) // it is a valid name
		}
		tx.PutDomain(nil, &registry.Domain{Provenance: made(fmt.Sprint("D", i, "-EX")), Name: registry.DomainName(name), TLD: "example"})
	}
	for i := range 66_000 {
		tx.PutContact(nil, &registry.Contact{
			Provenance: made(fmt.Sprint("C", i, "-EX")), ID: registry.ContactID(fmt.Sprint("holder-", i)),
			Email: fmt.Sprint("anna.", i, "@mail.example"), Voice: registry.Phone{Number: fmt.Sprintf("+31.261%06d", i)},
			Postal: []registry.PostalInfo{{
				Type: "loc", Name: fmt.Sprint("Anna van der Berg ", i), Street: []string{fmt.Sprint("Kerkstraat ", i)}, City: "Arnhem", PostalCode: "6811 AB",
				CountryCode: "NL",
			}},
		})
	}
	return nil
}
