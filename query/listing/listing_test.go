package listing_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

var now = time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)

// view runs fn over a register with domains in several states, of two registrars and two TLDs, one
// with host attributes.
func view(t *testing.T, fn func(tx *store.ReadTx)) {
	t.Helper()
	viewOf(t, fill, fn)
}

func viewOf(t *testing.T, fill func(*store.Tx), fn func(tx *store.ReadTx)) {
	t.Helper()
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	if err := st.Update(func(tx *store.Tx) error {
		tx.BeginEntry(1, 1)
		tx.SetNow(now)
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		fill(tx)
		tx.EndEntry()
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if err := st.View(func(tx *store.ReadTx) error { fn(tx); return nil }); err != nil {
		t.Fatal(err)
	}
}

func fill(tx *store.Tx) {
	tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX", Policy: registry.TLDPolicy{PendingDeleteDays: 5, PurgeTimeSeconds: 18 * 3600}})
	tx.PutTLD(&registry.TLD{Name: "test", ROID: "T2-EX", Policy: registry.TLDPolicy{HostAttributes: true}})
	for i, id := range []registry.RegistrarID{"acme", "best"} {
		tx.PutRegistrar(&registry.Registrar{ID: id, ROID: registry.ROID(fmt.Sprint("R", i, "-EX"))})
	}
	tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: "C1-EX", Sponsor: "acme", CreatedAt: now}, ID: "=Cmd1"})
	tx.PutHost(nil, &registry.Host{Provenance: registry.Provenance{ROID: "H1-EX", Sponsor: "best", CreatedAt: now}, Name: "ns.host.invalid"})
	tx.PutOrg(nil, &registry.Org{Provenance: registry.Provenance{ROID: "O1-EX", Sponsor: "acme", CreatedAt: now}, ID: "resale", Roles: []registry.OrgRole{{Type: "reseller"}},
		Postal: []registry.PostalInfo{{Type: "int", Name: "=HYPERLINK(\"x\")"}}})
	roids := 0
	domain := func(name registry.DomainName, sponsor registry.RegistrarID, change func(d *registry.Domain)) {
		roids++
		d := &registry.Domain{Name: name, TLD: name.Parent(), ExpiresAt: now.AddDate(1, 0, 0),
			Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("D", roids, "-EX")), Sponsor: sponsor, CreatedAt: now.AddDate(0, -6, 0)}}
		change(d)
		tx.PutDomain(nil, d)
	}
	domain("alpha.example", "acme", func(d *registry.Domain) {
		d.Registrant, d.NameServers, d.UpdatedAt = "=cmd1", []registry.DomainName{"ns.host.invalid"}, now.AddDate(0, 0, -1)
	})
	domain("beta.test", "best", func(d *registry.Domain) {
		d.HostAttributes, d.Statuses = []registry.HostAttribute{{Name: "ns.host.invalid"}}, registry.Statuses{registry.StatusServerHold}
	})
	domain("gone.example", "acme", func(d *registry.Domain) {
		d.NameServers, d.Statuses = []registry.DomainName{"ns.host.invalid"}, registry.Statuses{registry.StatusPendingDelete}
		d.Phase, d.PhaseEndsAt = registry.PhaseRedemption, now.AddDate(0, 0, 30)
	})
	domain("soon.example", "best", func(d *registry.Domain) {
		d.ExpiresAt, d.Contacts = now.AddDate(0, 0, 10), []registry.DomainContact{{Role: registry.RoleTech, ID: "=CMD1"}}
	})
}

// list returns the rows of a list with the parameters, given in pairs.
func list(t *testing.T, tx *store.ReadTx, kind registry.ObjectKind, parameters ...string) (rows [][]string) {
	t.Helper()
	filter := filterOf(t, kind, parameters...)
	if err := filter.Each(t.Context(), tx, func(cells []string) bool { rows = append(rows, cells); return true }); err != nil {
		t.Fatal(err)
	}
	return rows
}

func filterOf(t *testing.T, kind registry.ObjectKind, parameters ...string) *listing.Filter {
	t.Helper()
	filter, err := listing.NewFilter(kind)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(parameters); i += 2 {
		if err := filter.Set(parameters[i], parameters[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	return filter
}

func TestFilters(t *testing.T) {
	view(t, func(tx *store.ReadTx) {
		for _, test := range []struct{ parameters, want string }{
			{"", "alpha.example beta.test gone.example soon.example"},
			{"tld example", "alpha.example gone.example soon.example"},
			{"registrar acme", "alpha.example gone.example"},
			{"status serverHold", "beta.test"},
			{"status redemptionPeriod", "gone.example"},
			{"status ok", "alpha.example"},
			{"ns NS.host.invalid", "alpha.example beta.test gone.example"},
			{"ns ns.nobody.invalid", ""},
			{"ns ns.host.invalid registrar acme status ok", "alpha.example"},
			{"contact =cmd1", "alpha.example soon.example"},
			{"expires_before 2027-04-01", "soon.example"},
			{"created_since 2027-01-01", ""},
			{"created_since 2026-09-01", "alpha.example beta.test gone.example soon.example"},
			{"changed_since 2027-02-28", "alpha.example"},
		} {
			var names []string
			for _, row := range list(t, tx, registry.KindDomain, strings.Fields(test.parameters)...) {
				names = append(names, row[0])
			}
			if got := strings.Join(names, " "); got != test.want {
				t.Errorf("%q lists %q, want %q", test.parameters, got, test.want)
			}
		}
	})
}

func TestRows(t *testing.T) {
	view(t, func(tx *store.ReadTx) {
		got := list(t, tx, registry.KindDomain, "tld", "example", "registrar", "acme")
		want := [][]string{
			{"alpha.example", "acme", "ok", "2026-09-01T12:00:00Z", "2027-02-28T12:00:00Z", "2028-03-01T12:00:00Z", "", "=cmd1", "ns.host.invalid"},
			// Thirty days of redemption and five more end at noon; names become free at six in the evening.
			{"gone.example", "acme", "pendingDelete redemptionPeriod", "2026-09-01T12:00:00Z", "", "2028-03-01T12:00:00Z", "2027-04-05T18:00:00Z", "", "ns.host.invalid"},
		}
		if !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("the rows are\n%q, want\n%q", got, want)
		}
		for kind, want := range map[registry.ObjectKind][]string{
			registry.KindHost:    {"ns.host.invalid", "best", "linked ok", "2027-03-01T12:00:00Z", "", "", ""},
			registry.KindContact: {"=Cmd1", "acme", "linked ok", "2027-03-01T12:00:00Z", "", ""},
			registry.KindOrg:     {"resale", "acme", "ok", "2027-03-01T12:00:00Z", "", "reseller", "", "=HYPERLINK(\"x\")", ""},
		} {
			if got := list(t, tx, kind); len(got) != 1 || !slices.Equal(got[0], want) || len(want) != len(listing.Columns(kind)) {
				t.Errorf("the %ss are %q, want %q", kind, got, want)
			}
			if got := list(t, tx, kind, "registrar", map[string]string{"best": "acme", "acme": "best"}[want[1]]); len(got) != 0 {
				t.Errorf("the other registrar has the %ss %q", kind, got)
			}
		}
	})
}

func TestCount(t *testing.T) {
	view(t, func(tx *store.ReadTx) {
		got, err := filterOf(t, registry.KindDomain, "registrar", "acme").Count(t.Context(), tx)
		want := []listing.Count{
			{TLD: "example", Sponsor: "acme", Status: "any", Domains: 2}, {TLD: "example", Sponsor: "acme", Status: "ok", Domains: 1},
			{TLD: "example", Sponsor: "acme", Status: "pendingDelete", Domains: 1}, {TLD: "example", Sponsor: "acme", Status: "redemptionPeriod", Domains: 1},
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("counted %v, %v", got, err)
		}
	})
}

// TestRefusedFilters: what would give an empty or too long a list by mistake is refused.
func TestRefusedFilters(t *testing.T) {
	for _, test := range []struct{ name, value string }{{"status", "serverhold"}, {"expires_before", "tomorrow"}, {"colour", "red"}, {"tld", "a..b"}, {"registrar", "x"}} {
		if err := filterOf(t, registry.KindDomain).Set(test.name, test.value); err == nil || !strings.Contains(err.Error(), test.name) {
			t.Errorf("%s=%s: %v", test.name, test.value, err)
		}
	}
	if err := filterOf(t, registry.KindHost).Set("tld", "example"); err == nil {
		t.Error("hosts are filtered by TLD")
	}
	view(t, func(tx *store.ReadTx) {
		for _, parameters := range [][]string{{"tld", "exampel"}, {"registrar", "acmee"}, {"contact", "nobody"}} {
			err := filterOf(t, registry.KindDomain, parameters...).Each(t.Context(), tx, func([]string) bool { return true })
			if err == nil || !strings.Contains(err.Error(), "there is no such") {
				t.Errorf("%q: %v", parameters, err)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := filterOf(t, registry.KindDomain).Each(ctx, tx, func([]string) bool { return true }); err == nil {
			t.Error("a list goes on after its context")
		}
	})
}

// TestCellsAreNoFormulas: a spreadsheet takes what begins with one of these for a formula, also
// within quotes.
func TestCellsAreNoFormulas(t *testing.T) {
	var out strings.Builder
	rows := listing.NewCSV(&out)
	for _, row := range [][]string{{"=1+1", "+1", "-1+1", "@SUM(A1)", "\t=1"}, {"-1", "-20.00", "-", "-1.2.3", "-1e9"}, {"a=b", "a,b", `say "x"`, "", "ä"}} {
		if err := rows.Write(row); err != nil {
			t.Fatal(err)
		}
	}
	if err := rows.Flush(); err != nil {
		t.Fatal(err)
	}
	if want := "'=1+1,'+1,'-1+1,'@SUM(A1),'\t'=1\n-1,-20.00,'-,'-1.2.3,'-1e9\na=b,\"a,b\",\"say \"\"x\"\"\",,ä\n"; out.String() != want {
		t.Errorf("the rows are %q, want %q", out.String(), want)
	}
}
