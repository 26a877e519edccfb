package listing_test

import (
	"fmt"
	"io"
	"testing"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// BenchmarkDomains writes a list of domains; an operation is a domain.
func BenchmarkDomains(b *testing.B) {
	const domains = 20_000
	st, err := store.Open(b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	if err := st.Update(func(tx *store.Tx) error {
		tx.BeginEntry(1, 1)
		tx.SetNow(now)
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX"})
		for i := range domains {
			tx.PutDomain(nil, &registry.Domain{
				Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("D", i, "-EX")), Sponsor: "acme", Creator: "acme", CreatedAt: now, UpdatedAt: now},
				Name:       registry.DomainName(fmt.Sprintf("name-%06d.example", i)), TLD: "example", ExpiresAt: now.AddDate(1, 0, 0), Registrant: "holder-1",
				NameServers: []registry.DomainName{"ns1.host.invalid", "ns2.host.invalid"}, Graces: []registry.Grace{{Kind: registry.GraceAdd, EndsAt: now.Add(time.Hour)}},
			})
		}
		tx.EndEntry()
		return nil
	}); err != nil {
		b.Fatal(err)
	}
	filter, err := listing.NewFilter(registry.KindDomain)
	if err != nil {
		b.Fatal(err)
	}
	rows := listing.NewCSV(io.Discard)
	b.ReportAllocs()
	b.ResetTimer()
	for done := 0; done < b.N; {
		if err := st.View(func(tx *store.ReadTx) error {
			return filter.Each(b.Context(), tx, func(cells []string) bool {
				done++
				return rows.Write(cells) == nil && done < b.N
			})
		}); err != nil {
			b.Fatal(err)
		}
	}
}
