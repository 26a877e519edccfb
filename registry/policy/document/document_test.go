package document

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// plainTLD has a policy of which the tests change what they need.
func plainTLD() *registry.TLD {
	return &registry.TLD{Name: "example", Policy: registry.TLDPolicy{
		ROIDSuffix: "EXAMPLE", Currency: "EUR", CreatePriceMinor: 1000, RenewPriceMinor: 1000, TransferPriceMinor: 1000, RestorePriceMinor: 4000,
		MinPeriodYears: 1, MaxPeriodYears: 10, AutoRenew: true, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5,
		RedemptionDays: 30, PendingDeleteDays: 5, MaxNameServers: 13, MaxContacts: 12, ReservedLabels: []string{"nic"},
		SOAMName: "a.nic.example", SOARName: "hostmaster.nic.example", SOARefreshSeconds: 1800, SOARetrySeconds: 900, SOAExpireSeconds: 1209600,
		SOAMinimumSeconds: 3600, ApexTTLSeconds: 86400, DelegationTTLSeconds: 3600, Signing: registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true},
		ApexServers: []registry.ApexServer{
			{Name: "a.nic.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")}},
			{Name: "b.nic.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.2")}},
		},
	}}
}

func TestRoundTrip(t *testing.T) {
	want := plainTLD()
	want.Policy.TTLBounds = []registry.TTLBounds{{Type: registry.RecordNS, Min: 60, Max: 86400, Default: 3600}, {Type: registry.RecordAAAA}}
	want.Policy.PremiumNames = []registry.PremiumName{{Label: "gold", Class: "tier 1", CreatePriceMinor: 50000, RenewPriceMinor: 20050, RestorePriceMinor: 1}, {Label: "free", Class: "gift"}}
	want.Policy.DataModel, want.Policy.AuthInfoDays = registry.DataModelPerRegistrar, 14
	want.Policy.RDDS = registry.RDDSPolicy{Availability: true, Disclosed: []string{"org", "city"}, ContactURI: "https://nic.example/c/{name}", TermsURI: "https://nic.example/terms"}
	want.Policy.AutoRenew, want.Policy.ExpiryGraceDays, want.Policy.PurgeTimeSeconds = false, 30, 50400
	want.Policy.KeepApplicationDays, want.Policy.KeepTokenDays = 15, 16
	want.Policy.Approval.IsGiven = true // as the document shows it
	want.Policy.SacrificialDomain = "kept.example"
	want.Policy.MaxRemovedDelegations, want.Policy.MaxRemovedPercent = 200, 5
	want.Policy.IDNTables, want.Policy.IDNVariantsForRegistrar, want.Policy.IDNTableRequired, want.Policy.IDNOnly = []string{"de", "el"}, true, true, true
	want.Policy.IDNCustomTables = []string{"tag: da\nname: Danish\nscripts: Latin\n0061-007A\n00E6 # ash\n"}
	want.Policy.PriceChanges = []registry.PriceChange{
		{From: time.UnixMilli(1700000000001).UTC(), CreatePriceMinor: 1, RenewPriceMinor: 2, TransferPriceMinor: 3, RestorePriceMinor: 4},
		{From: time.UnixMilli(1600000000000).UTC(), Class: "tier 1", CreatePriceMinor: 5, RenewPriceMinor: 6, RestorePriceMinor: 7},
	}
	want.Policy.LaunchPhases = []registry.LaunchPhase{
		{Phase: registry.Phase{Type: registry.PhaseSunrise}, StartsAt: time.UnixMilli(1700000000001).UTC(), EndsAt: time.UnixMilli(1710000000000).UTC(), Applications: true},
		{Phase: registry.Phase{Type: registry.PhaseCustom, Name: "idn first"}, EndsAt: time.UnixMilli(1710000000000).UTC(), NoticeRequired: true}, {Phase: registry.Phase{Type: registry.PhaseOpen}},
	}
	text, err := TOML(want)
	if err != nil {
		t.Fatal(err)
	}
	got, err := Read(strings.NewReader(text), "test")
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	compareAddr := cmp.Comparer(func(a, b netip.Addr) bool { return a == b })
	if diff := cmp.Diff(want, got, compareAddr, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("round trip (-want +got):\n%s", diff)
	}
	again, err := TOML(&registry.TLD{Name: "example", Policy: core.PolicyFromProto(core.PolicyToProto(&want.Policy))})
	if err != nil || again != text {
		t.Errorf("the document differs after the way through the log: %v\n%s", err, strings.Join(DiffLines(text, again), "\n"))
	}
}

// TestDefaults reads a document that says nothing of name servers.
func TestDefaults(t *testing.T) {
	text, err := TOML(plainTLD())
	if err != nil {
		t.Fatal(err)
	}
	text = strings.NewReplacer("min_name_servers = 0\n", "", "max_name_servers = 13\n", "").Replace(text)
	if strings.Contains(text, "_name_servers =") {
		t.Fatal("the keys are still there")
	}
	got, err := Read(strings.NewReader(text), "test")
	if err != nil {
		t.Fatal(err)
	}
	if p := &got.Policy; p.MinNameServers != 2 || p.MaxNameServers != 13 {
		t.Errorf("a delegation has %d to %d name servers", p.MinNameServers, p.MaxNameServers)
	}
}

// TestDocumentAsSaved reads documents as people write and save them.
func TestDocumentAsSaved(t *testing.T) {
	good, err := TOML(plainTLD())
	if err != nil {
		t.Fatal(err)
	}
	good = regexp.MustCompile(`(?m)^reserved_labels = .*$`).ReplaceAllString(good, "reserved_labels = ['Regierung', 'bücher', 'regierung', 'Polizei.Example']")
	change := "\n[[price_changes]]\nfrom = %s\ncreate_price = '11,50'\nrenew_price = '12'\ntransfer_price = '12'\nrestore_price = '40'\n"
	for name, text := range map[string]string{
		"text":            good + fmt.Sprintf(change, "'2040-07-01T00:00:00Z'"),
		"a time of TOML":  good + fmt.Sprintf(change, "2040-07-01T02:00:00+02:00"),
		"a date of TOML":  good + fmt.Sprintf(change, "2040-07-01"),
		"byte-order mark": "\xef\xbb\xbf" + strings.ReplaceAll(good+fmt.Sprintf(change, "2040-07-01T00:00:00Z"), "\n", "\r\n"),
		"capitals":        strings.Replace(good, "name = 'example'", "name = '.EXAMPLE'", 1) + fmt.Sprintf(change, "2040-07-01T00:00:00Z"),
	} {
		tld, err := Read(strings.NewReader(text), "doc.toml")
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if got := strings.Join(tld.Policy.ReservedLabels, " "); got != "regierung xn--bcher-kva polizei" || tld.Name != "example" {
			t.Errorf("%s: .%s reserves %q", name, tld.Name, got)
		}
		c := tld.Policy.PriceChanges
		if len(c) != 1 || !c[0].From.Equal(time.Date(2040, 7, 1, 0, 0, 0, 0, time.UTC)) || c[0].CreatePriceMinor != 1150 {
			t.Errorf("%s: %+v", name, c)
		}
	}
	if _, err := Read(strings.NewReader(good+fmt.Sprintf(change, "2040-07-01T00:00:00")), "doc.toml"); err == nil || !strings.Contains(err.Error(), "want a time such as") {
		t.Errorf("a time without a zone: %v", err)
	}
	lacking := strings.Replace(fmt.Sprintf(change, "2040-07-01"), "renew_price = '12'\n", "", 1)
	if _, err := Read(strings.NewReader(good+lacking), "doc.toml"); err == nil || !strings.Contains(err.Error(), `"price_changes.renew_price" is missing`) {
		t.Errorf("a change without one of its prices: %v", err)
	}
}

func TestRefusals(t *testing.T) {
	good, err := TOML(plainTLD())
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct{ old, new, want string }{
		"unknown key":   {"auto_renew =", "auto_renewal =", `unknown key "auto_renewal"`},
		"price":         {"'10.00'", "'10,000'", `key "create_price"`},
		"number":        {"create_price = '10.00'", "create_price = 10.00", `key "create_price": the value is a text: write it in quotes`},
		"address":       {"'192.0.2.1'", "'192.0.2'", `"192.0.2" is not an IP address`},
		"name":          {"name = 'example'", "name = 'exa mple'", `key "name"`},
		"period":        {"max_period_years = 10", "max_period_years = 11", "periods run from 1 to 10 years"},
		"data model":    {"data_model = 'thick'", "data_model = 'thicker'", `key "data_model"`},
		"mname":         {"mname = 'a.nic.example'", "mname = ''", `key "soa.mname"`},
		"time of day":   {"purge_time_seconds = 0", "purge_time_seconds = 86401", "a time of day"},
		"sacrificial":   {"sacrificial_domain = ''", "sacrificial_domain = 'kept.test'", "directly below the TLD"},
		"no tag":        {"idn_tables = []", "idn_tables = ['x x']", "a tag is 1 to 63 letters"},
		"rdds field":    {"disclosed = []", "disclosed = ['shoe']", `disclosed has "shoe", which is none of`},
		"server in TLD": {"addresses = ['192.0.2.1', '2001:db8::1']", "addresses = []", "needs an address"},
	} {
		t.Run(name, func(t *testing.T) {
			text := strings.Replace(good, test.old, test.new, 1)
			if text == good {
				t.Fatalf("the document does not hold %q:\n%s", test.old, good)
			}
			if _, err := Read(strings.NewReader(text), "doc.toml"); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("readTLDDocument: %v, want %q", err, test.want)
			}
		})
	}
}

// TestDifferenceOfLongDocuments: of documents with ten thousand names only what changed is shown,
// with no more than some megabytes of memory, though comparing each line with each other would take
// gigabytes.
func TestDifferenceOfLongDocuments(t *testing.T) {
	document := func(price string, left int) string {
		var b strings.Builder
		b.WriteString("transfer_price = " + price + "\n")
		for i := range 10_000 {
			if i != left {
				fmt.Fprintf(&b, "\n[[premium_names]]\nlabel = 'gold%d'\nclass = 'tier'\ncreate_price = '1.00'\n", i)
			}
		}
		return b.String() + "[signing]\nalgorithm = " + price + "\n"
	}
	want := []string{"- transfer_price = 12", "+ transfer_price = 13", "- label = 'gold5000'", "- class = 'tier'", "- create_price = '1.00'", "- ", "- [[premium_names]]", "- algorithm = 12", "+ algorithm = 13"}
	got := DiffLines(document("12", -1), document("13", 5000))
	slices.Sort(want)
	slices.Sort(got) // the lines of an entry come in any order that fits
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestDiffLines(t *testing.T) {
	for _, test := range []struct {
		old, new string
		want     []string
	}{
		{"a\nb\n", "a\nb\n", nil},
		{"", "a\n", []string{"+ a"}},
		{"a\nb\nc\n", "a\nx\nc\n", []string{"- b", "+ x"}},
		{"a\nb\n", "b\na\n", []string{"- a", "+ a"}},
	} {
		if diff := cmp.Diff(test.want, DiffLines(test.old, test.new)); diff != "" {
			t.Errorf("diffLines(%q, %q):\n%s", test.old, test.new, diff)
		}
	}
}
