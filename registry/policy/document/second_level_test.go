package document_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/tomlfile"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

func TestASecondLevelCopiesAllButWhatBelongsToOneZone(t *testing.T) {
	settings, err := tomlfile.ParseSettings(`
renew_price = '12.00'
auto_renew = false
registrant_countries = ['NL']
first_serial = 7
soa.mname = 'hidden.nic.xx'
signing.parent_server = '192.0.2.53:53'
records = [{ name = 'nic', type = 'TXT', data = '"hello"' }]
expiry_notices = [45]
expiry_grace_days = 30
mail.registrants = ['expiry']
portal = { enabled = true, applications = true }
direct = { enabled = true, create_price = '24.20', renew_price = '24.20' }`)
	if err != nil {
		t.Fatal(err)
	}
	servers := []registry.ApexServer{{Name: "a.nic.xx", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}}
	parent, err := document.WithSettings(document.Default("xx", servers), settings)
	if err != nil {
		t.Fatal(err)
	}
	policy.FillLeftOut(nil, parent)
	before := document.Entries(parent)

	level, leftOut, err := document.SecondLevel(parent, "co.xx", tomlfile.Settings{"create_price": "5.00", "first_serial": 9})
	if err != nil {
		t.Fatal(err)
	}
	policy.FillLeftOut(nil, level)
	var differing []string
	for i, entry := range document.Entries(level) {
		if entry.Value != before[i].Value {
			differing = append(differing, entry.Key)
		}
	}
	slices.Sort(differing)
	if want := strings.Fields("apex_servers create_price first_serial records sacrificial_domain signing.parent_server"); !slices.Equal(differing, want) {
		t.Errorf("it differs in %q, want %q", differing, want)
	}
	if p := &level.Policy; level.Name != "co.xx" || p.SacrificialDomain != "sacrificial.co.xx" || p.ApexServers[0].Name != "a.nic.xx" {
		t.Errorf("%s has the sacrificial domain %s and the servers %v", level.Name, p.SacrificialDomain, p.ApexServers)
	}
	if want := []string{"records", "signing.parent_server"}; !slices.Equal(leftOut, want) {
		t.Errorf("it reports %q as left out, want %q", leftOut, want)
	}
	if !slices.Equal(document.Entries(parent), before) {
		t.Error("the parent has changed")
	}
	if _, _, err := document.SecondLevel(parent, "a.co.xx", nil); err == nil {
		t.Error("a zone two labels below is accepted")
	}
	if warnings := policy.SecondLevelWarnings(parent, level); len(warnings) != 1 || !strings.Contains(warnings[0], "direct.create_price") {
		t.Errorf("a level with a price for registrars alone gets %q", warnings)
	}
	level.Policy.DirectCreatePriceMinor = 1210
	if warnings := policy.SecondLevelWarnings(parent, level); len(warnings) > 0 {
		t.Errorf("a level that bills is warned of: %q", warnings)
	}
	level.Policy.DirectEnabled = false
	if warnings := policy.SecondLevelWarnings(parent, level); len(warnings) != 1 || !strings.Contains(warnings[0], "direct.enabled") {
		t.Errorf("a level that does not bill gets %q", warnings)
	}
}

func TestStaffReviewTheNamesOfAnOfficialLevel(t *testing.T) {
	parent := document.Default("xx", []registry.ApexServer{{Name: "ns.provider.test"}})
	for _, c := range []struct {
		name     registry.DomainName
		settings tomlfile.Settings
		want     bool
	}{{"gov.xx", nil, true}, {"mil.xx", nil, true}, {"co.xx", nil, false}, {"gov.xx", tomlfile.Settings{"approval.needed_for": []any{}}, false}} {
		level, _, err := document.SecondLevel(parent, c.name, c.settings)
		if err != nil {
			t.Fatal(err)
		}
		if approval := &level.Policy.Approval; approval.Needs(registry.NeedCreate) != c.want || approval.Needs(registry.NeedRegistrant) != c.want {
			t.Errorf("%+v: staff review %v", c, approval.NeededFor)
		}
	}
}
