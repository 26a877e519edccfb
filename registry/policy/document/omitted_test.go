package document

import (
	"slices"
	"strings"
	"testing"

	"cadastre/internal/tomlfile"
	"cadastre/registry"
)

// bare has only the keys that every document needs.
const bare = `name = 'nl'
roid_suffix = 'NL'
currency = 'EUR'
min_period_years = 1
max_period_years = 10
apex_ttl_seconds = 3600
delegation_ttl_seconds = 3600
apex_servers = [{ name = 'ns.provider.test' }]
soa = { mname = 'ns.provider.test', rname = 'h.provider.test', refresh_seconds = 1, retry_seconds = 1, expire_seconds = 1, minimum_seconds = 1 }
`

const (
	prices    = "create_price = '1'\nrenew_price = '2'\ntransfer_price = '0'\nrestore_price = '4'\n"
	recipient = "[[escrow]]\nto = 'file:///deposits/'\npgp_key = '-----BEGIN PGP PUBLIC KEY BLOCK-----'\n"
)

func policyOf(t *testing.T, text string, inForce, parent *registry.TLD) (*registry.TLD, error) {
	t.Helper()
	file, err := Decode(strings.NewReader(text), "doc.toml")
	if err != nil {
		t.Fatal(err)
	}
	return file.Policy(inForce, parent)
}

func TestOmittedKeys(t *testing.T) {
	const own = "auto_renew = false\nrdds.closed_searches = true\nexpiry_grace_days = 20\nredemption_days = 40\npending_delete_days = 3\ncontacts_at_transfer = 'stay'\n" +
		"transfer_codes = 'contacts'\ndirect.renew_price = '9'\n"
	inForce, err := policyOf(t, bare+prices+own, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	renewing, err := policyOf(t, bare+prices+"auto_renew = true\n", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	inDollars := strings.Replace(bare, "EUR", "USD", 1)
	for name, c := range map[string]struct {
		text    string
		inForce *registry.TLD
		// want has settings of the result, or else refusal a part of the error.
		want, refusal string
	}{
		"a new TLD": {text: bare + prices, want: "auto_renew=true redemption_days=30 pending_delete_days=5 contacts_at_transfer=copy transfer_codes=own transfer_price=0.00"},
		"a change": {text: bare, inForce: inForce, want: "auto_renew=false rdds.closed_searches=true expiry_grace_days=20 redemption_days=40 pending_delete_days=3 contacts_at_transfer=stay " +
			"transfer_codes=contacts create_price=1.00 renew_price=2.00 restore_price=4.00 direct.renew_price=9.00"},
		"a change where names renew": {text: bare, inForce: renewing, want: "auto_renew=true"},
		"written zeros": {
			text: bare + "redemption_days = 0\nPending_Delete_Days = 0\nrenew_price = '0'\ndirect.renew_price = '0'\n", inForce: inForce,
			want: "redemption_days=0 pending_delete_days=0 renew_price=0.00 direct.renew_price=0.00",
		},
		"empty values, as shown for an old TLD": {text: bare + prices + "contacts_at_transfer = ''\ntransfer_codes = ''\n", want: "contacts_at_transfer= transfer_codes="},
		"a new TLD without prices":              {text: bare + "renew_price = '2'\n", refusal: `"create_price": the price is missing, like transfer_price, restore_price`},
		"an empty price":                        {text: bare + "renew_price = ''\n", inForce: inForce, refusal: `"renew_price": the price is missing;`},
		"another currency":                      {text: inDollars, inForce: inForce, refusal: `"create_price": the price is missing`},
		"a retail price in the old currency":    {text: inDollars + prices, inForce: inForce, refusal: `"direct.renew_price": the price is missing;`},
	} {
		tld, err := policyOf(t, c.text, c.inForce, nil)
		if err != nil || c.refusal != "" {
			if err == nil || c.refusal == "" || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: %v, want the refusal %q", name, err, c.refusal)
			}
			continue
		}
		values := valuesOf(tld)
		for setting := range strings.FieldsSeq(c.want) {
			if key, want, _ := strings.Cut(setting, "="); entryText(values[key]) != want {
				t.Errorf("%s: %s is %s, want %q", name, key, entryText(values[key]), want)
			}
		}
	}
}

func TestRulesNeedNoPrices(t *testing.T) {
	file, err := Decode(strings.NewReader(bare), "doc.toml")
	if err != nil {
		t.Fatal(err)
	}
	if tld, err := file.Rules(); err != nil || tld.Policy.ROIDSuffix != "NL" {
		t.Errorf("%+v, %v", tld, err)
	}
}

func TestDepositsOfACountryHaveAllNames(t *testing.T) {
	for _, c := range []struct {
		tld    registry.DomainName
		stated string
		want   bool
	}{
		{"nl", "", true}, {"co.nl", "", true}, {"xn--p1ai", "", true}, {"nl", "all_registrars = false", false},
		{"bank", "", false}, {"bank", "all_registrars = true", true},
	} {
		ofDocument, err := policyOf(t, strings.Replace(bare, "'nl'", "'"+string(c.tld)+"'", 1)+prices+recipient+c.stated, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		settings, err := tomlfile.ParseSettings(recipient + c.stated)
		if err != nil {
			t.Fatal(err)
		}
		ofSettings, err := WithSettings(Default(c.tld, ofDocument.Policy.ApexServers), settings)
		if err != nil {
			t.Fatal(err)
		}
		if ofDocument.Policy.Escrow[0].AllRegistrars != c.want || ofSettings.Policy.Escrow[0].AllRegistrars != c.want {
			t.Errorf("%+v: the recipients are %+v and %+v", c, ofDocument.Policy.Escrow, ofSettings.Policy.Escrow)
		}
	}
}

func TestASecondLevelHasTheDepositsOfItsParent(t *testing.T) {
	parent, err := policyOf(t, bare+prices+recipient, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(bare, "'nl'", "'co.nl'", 1) + prices
	for stated, want := range map[string]int{"": 1, "escrow = []": 0} {
		if level, err := policyOf(t, text+stated, nil, parent); err != nil || len(level.Policy.Escrow) != want {
			t.Errorf("a document with %q: %+v, %v", stated, level, err)
		}
	}
	without, err := policyOf(t, text+"escrow = []", nil, parent)
	if err != nil {
		t.Fatal(err)
	}
	if level, err := policyOf(t, text, without, parent); err != nil || len(level.Policy.Escrow) > 0 {
		t.Errorf("a level that has none, as it is shown: %+v, %v", level, err)
	}
	if level, leftOut, err := SecondLevel(parent, "co.nl", nil); err != nil || len(leftOut) > 0 || level.Policy.Escrow[0] != parent.Policy.Escrow[0] {
		t.Errorf("a copy without %q: %+v, %v", leftOut, level, err)
	}
	if level, _, err := SecondLevel(parent, "co.nl", tomlfile.Settings{"escrow": []any{}}); err != nil || len(level.Policy.Escrow) > 0 {
		t.Errorf("a copy that is to have none: %+v, %v", level, err)
	}
}

func TestAnOfficialLevelFromAFileHasReview(t *testing.T) {
	parent, err := policyOf(t, bare+prices, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(bare, "'nl'", "'mil.nl'", 1) + prices
	for stated, want := range map[string]bool{"": true, "approval.needed_for = []": false} {
		if level, err := policyOf(t, text+stated, nil, parent); err != nil || level.Policy.Approval.Needs(registry.NeedCreate) != want {
			t.Errorf("a document with %q: %+v, %v", stated, level, err)
		}
	}
}

func TestALevelFollowsTheFirstRecipientOfItsParent(t *testing.T) {
	old, err := policyOf(t, bare+prices, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	next, err := policyOf(t, bare+prices+recipient, old, nil)
	if err != nil {
		t.Fatal(err)
	}
	zone, _, err := SecondLevel(old, "co.nl", nil)
	if err != nil {
		t.Fatal(err)
	}
	levels := LevelsLeftBehind(old, next, []*registry.TLD{zone}, Reach{Vital: true})
	if len(levels) != 1 || levels[0].Next == nil || !slices.Equal(levels[0].Next.Policy.Escrow, next.Policy.Escrow) {
		t.Fatalf("the levels are %+v", levels)
	}
	if text := levels[0].VitalText(); text != "recipients of deposits" {
		t.Errorf("it takes over its %s", text)
	}
	if levels = LevelsLeftBehind(old, next, []*registry.TLD{zone}, Reach{}); len(levels) != 1 || levels[0].Next != nil {
		t.Errorf("with the opt-out, the levels are %+v", levels)
	}
}
