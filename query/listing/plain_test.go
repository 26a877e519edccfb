package listing_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/disclose"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// The tests in this file compare lists, which read outlines and indexes, with the plain way:
// decoding all objects, and filtering, counting and sorting those.

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// someTime returns one of a few times around now, of which some are in the same second, or the zero time.
func someTime(random *rand.Rand) time.Time {
	return oneOf(random, time.Time{}, now.AddDate(0, 0, -9), now.AddDate(0, 0, -2), now.Add(400*time.Millisecond), now, now.AddDate(0, 0, 3))
}

func randomProvenance(random *rand.Rand, roid string) registry.Provenance {
	sponsor := oneOf[registry.RegistrarID](random, "acme", "best")
	if random.IntN(20) == 0 {
		sponsor = "small"
	}
	return registry.Provenance{
		ROID: registry.ROID(roid), Sponsor: sponsor, CreatedAt: someTime(random), UpdatedAt: someTime(random), TransferredAt: someTime(random),
	}
}

func randomDomain(random *rand.Rand, name registry.DomainName, roid string) *registry.Domain {
	d := &registry.Domain{
		Provenance: randomProvenance(random, roid), Name: name, TLD: name.Parent(), ExpiresAt: someTime(random), ExpiryGraceEndsAt: someTime(random),
		Registrant: oneOf[registry.ContactID](random, "", "Holder", "holder", "other"),
		Contacts:   oneOf(random, nil, []registry.DomainContact{{Role: registry.RoleTech, ID: "HOLDER"}}),
		Phase:      oneOf(random, registry.PhaseNone, registry.PhaseNone, registry.PhaseRedemption, registry.PhasePendingRestore, registry.PhasePendingDelete),
		PausedAt:   oneOf(random, time.Time{}, someTime(random)),
		Statuses: oneOf(random, nil, registry.Statuses{registry.StatusServerHold},
			registry.Statuses{registry.StatusClientDeleteProhibited, registry.StatusPendingDelete}),
		Verification: oneOf(random, nil, nil, &registry.VerificationDeadline{RequestedAt: now, IsHeld: random.IntN(2) == 0}),
	}
	for range random.IntN(3) {
		d.Graces = append(d.Graces, registry.Grace{Kind: oneOf(random, registry.GraceAdd, registry.GraceRenew), EndsAt: someTime(random)})
	}
	server := oneOf[registry.DomainName](random, "ns1.host.invalid", "ns2.host.invalid")
	switch random.IntN(3) {
	case 0:
		d.NameServers = []registry.DomainName{"ns0.host.invalid", server}
	case 1:
		d.HostAttributes = []registry.HostAttribute{{Name: server}}
	}
	switch random.IntN(6) {
	case 0:
		d.CaseStatuses = d.Statuses
	case 1:
		d.Redirect = &registry.Redirect{NameServers: []registry.DomainName{"sink.host.invalid"}}
	}
	return d
}

// viewOfRandom runs fn over a register of random objects.
func viewOfRandom(t *testing.T, random *rand.Rand, fn func(*store.ReadTx)) {
	t.Helper()
	viewOf(t, func(tx *store.Tx) {
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX"})
		tx.PutTLD(&registry.TLD{Name: "test", ROID: "T2-EX"})
		for i, id := range []registry.RegistrarID{"acme", "best", "small"} {
			tx.PutRegistrar(&registry.Registrar{ID: id, ROID: registry.ROID(fmt.Sprint("R", i, "-EX"))})
		}
		tx.PutContact(nil, &registry.Contact{ID: "Holder", Provenance: randomProvenance(random, "C-EX")})
		for i := range 120 {
			label := ""
			for range 1 + random.IntN(3) {
				label += oneOf(random, "a", "c", "h", "i", "v", "w", "z", "1", "ä", "å", "a-b")
			}
			name, err := registry.ParseTypedName(label + oneOf(random, ".example", ".test"))
			if err != nil {
				t.Fatal(err)
			}
			if tx.HasDomain(name) {
				continue
			}
			tx.PutDomain(nil, randomDomain(random, name, fmt.Sprint("D", i, "-EX")))
			tx.PutHost(nil, &registry.Host{Name: name, Provenance: randomProvenance(random, fmt.Sprint("H", i, "-EX"))})
			check := registry.ContactCheck{
				Field: registry.CheckedEmail, State: oneOf(random, registry.CheckRequested, registry.CheckFailed, registry.CheckVerified), RequestedAt: someTime(random),
			}
			tx.PutContact(nil, &registry.Contact{
				ID:         registry.ContactID(fmt.Sprint(oneOf(random, "a", "B", "c"), i)),
				Provenance: randomProvenance(random, fmt.Sprint("C", i, "-EX")), Checks: oneOf(random, nil, registry.ContactChecks{check}),
			})
		}
	}, fn)
}

// condition is a parameter of the list of domains, or a change to its part, with what it means.
type condition struct {
	name, value string
	change      func(*listing.Part)
	holds       func(*registry.Domain) bool
}

func domainConditions(random *rand.Rand) []condition {
	type domain = *registry.Domain
	sponsor := oneOf[registry.RegistrarID](random, "acme", "small")
	status := oneOf(random, "ok", "inactive", "serverHold", "clientDeleteProhibited", "pendingDelete", "redemptionPeriod", "addPeriod", "renewPeriod")
	keeps := oneOf(random,
		func(d domain) bool { return d.Shown().IsDelegated() },
		func(d domain) bool { return !d.ExpiryGraceEndsAt.IsZero() },
		func(d domain) bool { return d.OwnStatuses().Has(registry.StatusServerHold) })
	verification := oneOf(random, "due", "held")
	prefix := listing.NamePrefix(oneOf(random, "a", "ä"))
	at := now.Format(time.RFC3339)
	return []condition{
		{"registrar", string(sponsor), nil, func(d domain) bool { return d.Sponsor == sponsor }},
		{"tld", "test", nil, func(d domain) bool { return d.TLD == "test" }},
		{"contains", "z", nil, func(d domain) bool {
			return strings.Contains(strings.Fields(listing.WithWrittenNames(string(d.Name)))[0], "z")
		}},
		{"status", status, nil, func(d domain) bool { return slices.Contains(disclose.DomainStatuses(d, now), status) }},
		{"ns", "ns1.host.invalid", nil, func(d domain) bool { return slices.Contains(d.NameServerNames(), "ns1.host.invalid") }},
		{"contact", "hOlder", nil, func(d domain) bool { return d.Registrant.Key() == "holder" || len(d.Contacts) > 0 }},
		{"expires_before", at, nil, func(d domain) bool { return !d.ExpiresAt.IsZero() && d.ExpiresAt.Before(now) }},
		{"created_since", at, nil, func(d domain) bool { return !d.CreatedAt.Before(now) }},
		{"changed_since", at, nil, func(d domain) bool {
			return !d.CreatedAt.Before(now) || !d.UpdatedAt.Before(now) || !d.TransferredAt.Before(now)
		}},
		{"verification", verification, nil, func(d domain) bool { return d.Verification != nil && (verification == "due" || d.Verification.IsHeld) }},
		{"keeps", "", func(p *listing.Part) { p.Keeps = keeps }, keeps},
		{"TLDs", "", func(p *listing.Part) { p.TLDs = []registry.DomainName{"test"} }, func(d domain) bool { return d.TLD == "test" }},
		{"prefix", "", func(p *listing.Part) { p.Prefix = prefix }, func(d domain) bool { return prefix.Matches(string(d.Name)) }},
	}
}

func TestFiltersAndCountsAreThoseOfDecodedDomains(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	viewOfRandom(t, random, func(tx *store.ReadTx) {
		var all []*registry.Domain
		tx.EachDomain(func(d *registry.Domain) bool {
			all = append(all, d)
			return true
		})
		for round := range 400 {
			filter, part, passing := filterOf(t, registry.KindDomain), listing.Part{CreationOrder: random.IntN(2) == 0}, slices.Clone(all)
			isPartWhole := true
			about := fmt.Sprint("round ", round)
			for _, c := range domainConditions(random) {
				if random.IntN(6) > 0 {
					continue
				}
				about += " " + c.name + "=" + c.value
				passing = slices.DeleteFunc(passing, func(d *registry.Domain) bool { return !c.holds(d) })
				if c.change != nil {
					c.change(&part)
					isPartWhole = false
				} else if err := filter.Set(c.name, c.value); err != nil {
					t.Fatal(err)
				}
			}
			var want []string
			for _, d := range passing {
				want = append(want, string(d.Name))
			}
			if total, isWhole, err := filter.Total(t.Context(), tx, &part); err != nil || !isWhole || total != len(want) {
				t.Fatalf("%s: a total of %d, %v, %v; want %d", about, total, isWhole, err, len(want))
			}
			part.MaxRead = oneOf(random, 0, 25)
			// These ROIDs have no place in the log, so the order of creation is that of the names.
			if got := readInPages(t, tx, filter, &part); !slices.Equal(got, want) {
				t.Fatalf("%s: %v, want %v", about, got, want)
			}
			if isPartWhole {
				requireCounts(t, tx, filter, passing)
			}
		}
	})
}

func requireCounts(t *testing.T, tx *store.ReadTx, filter *listing.Filter, passing []*registry.Domain) {
	t.Helper()
	want, got := map[string]uint64{}, map[string]uint64{}
	for _, d := range passing {
		for _, status := range append(disclose.DomainStatuses(d, now), listing.AnyStatus) {
			want[fmt.Sprintln(d.TLD, d.Sponsor, status)]++
		}
	}
	counts, err := filter.Count(t.Context(), tx)
	for _, c := range counts {
		got[fmt.Sprintln(c.TLD, c.Sponsor, c.Status)] = c.Domains
	}
	if err != nil || !maps.Equal(got, want) {
		t.Fatalf("%+v: counts %v, %v; want %v", filter, got, err, want)
	}
}

func TestFiltersAreThoseOfDecodedContacts(t *testing.T) {
	viewOfRandom(t, rand.New(rand.NewPCG(3, 4)), func(tx *store.ReadTx) {
		for state, holds := range map[string]func(registry.ContactCheck) bool{
			"due": registry.ContactCheck.IsOpen, "failed": func(c registry.ContactCheck) bool { return c.State == registry.CheckFailed },
		} {
			for _, sponsor := range []registry.RegistrarID{"", "acme"} {
				var want []string
				tx.EachContactFrom("", "", func(c *registry.Contact) bool {
					if slices.ContainsFunc(c.Checks, holds) && (sponsor == "" || c.Sponsor == sponsor) {
						want = append(want, string(c.ID))
					}
					return true
				})
				filter := filterOf(t, registry.KindContact, "verification", state, "registrar", string(sponsor))
				if got := readInPages(t, tx, filter, &listing.Part{MaxRead: 7}); len(want) == 0 || !slices.Equal(got, want) {
					t.Errorf("%s, of %q: %v, want %v", state, sponsor, got, want)
				}
			}
		}
	})
}

// sortByKeys sorts rows by the text in the order's column, and then by the keys of their names.
func sortByKeys(rows [][]string, kind registry.ObjectKind, order listing.Order) {
	column := slices.Index(listing.Columns(kind), order.Column)
	keys := map[string]string{}
	for _, cells := range rows {
		key := cells[0]
		if kind != registry.KindContact {
			key = order.Alphabet.Key(key)
		}
		if column > 0 {
			key = cells[column] + " " + key
		}
		if order.Column == "sponsor" {
			key = order.Alphabet.Key(order.RegistrarNames[cells[column]]) + "\x00" + key
		}
		keys[cells[0]] = key
	}
	slices.SortFunc(rows, func(a, b []string) int { return cmp.Compare(keys[a[0]], keys[b[0]]) })
	if order.IsDescending {
		slices.Reverse(rows)
	}
}

func TestSortedPagesAreThoseOfASortByKeys(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	var alphabets []*listing.Alphabet
	for _, language := range []string{"", "da", "cs", "sv", "et", "de"} {
		alphabets = append(alphabets, listing.NewAlphabet(language))
	}
	viewOfRandom(t, random, func(tx *store.ReadTx) {
		for range 200 {
			kind := oneOf(random, registry.KindDomain, registry.KindDomain, registry.KindHost, registry.KindContact)
			sponsor := oneOf(random, "", "", "acme", "small")
			sortable := slices.DeleteFunc(listing.Columns(kind), func(column string) bool { return !listing.IsSortable(column) })
			order := listing.Order{
				Column: oneOf(random, "name", oneOf(random, sortable...)), IsDescending: random.IntN(2) == 0, Alphabet: oneOf(random, alphabets...),
				RegistrarNames: map[string]string{"acme": "Zebra", "best": "Äpfel", "small": "Zebra"},
			}
			want := list(t, tx, kind, "registrar", sponsor)
			sortByKeys(want, kind, order)
			filter, part, limit := filterOf(t, kind, "registrar", sponsor), &listing.Part{}, 1+random.IntN(40)
			for pageOfRows := range slices.Chunk(want, limit) {
				page, err := filter.Sorted(t.Context(), tx, part, order, limit)
				if err != nil || page.Total != len(want) || !page.IsWhole {
					t.Fatalf("%+v, %v; want a total of %d", page, err, len(want))
				}
				if !slices.EqualFunc(page.Rows, pageOfRows, func(r *listing.Row, cells []string) bool { return slices.Equal(r.Cells, cells) }) {
					t.Fatalf("%s of %q by %s, descending %v: the page after %q is not %v", kind, sponsor, order.Column, order.IsDescending, part.After, pageOfRows)
				}
				part.After = page.Rows[len(page.Rows)-1].Place
			}
		}
		byName := listing.Order{Column: "name", Alphabet: alphabets[0]}
		if page, err := filterOf(t, registry.KindHost).Sorted(t.Context(), tx, &listing.Part{MaxRead: 10}, byName, 5); err != nil || page.IsWhole {
			t.Errorf("a list beyond MaxRead gave %+v, %v", page, err)
		}
		byAge := listing.Order{Column: "created_at", Alphabet: alphabets[0]}
		if _, err := filterOf(t, registry.KindHost).Sorted(t.Context(), tx, &listing.Part{After: "soon a.test"}, byAge, 5); err == nil {
			t.Error("a place without a time was taken")
		}
	})
}
