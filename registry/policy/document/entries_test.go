package document

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
)

func TestEntriesOfAForm(t *testing.T) {
	tld := Default("example", []registry.ApexServer{{Name: "ns.other.test"}})
	next, err := WithEntries(tld, map[string]string{"create_price": "12.50", "auto_renew": "false", "expiry_notices": "30, 7", "soa.retry_seconds": "600", "reserved_labels": ""})
	if err != nil {
		t.Fatal(err)
	}
	p := &next.Policy
	if p.CreatePriceMinor != 1250 || p.AutoRenew || !slices.Equal(p.ExpiryNoticeDays, []uint32{30, 7}) || p.SOARetrySeconds != 600 || len(p.ReservedLabels) > 0 {
		t.Errorf("the policy is %+v", p)
	}
	before := Entries(tld)
	if changed := slices.DeleteFunc(Entries(next), func(e Entry) bool { return slices.Contains(before, e) }); len(changed) != 5 {
		t.Errorf("five were to change: %v", changed)
	}
	for key, value := range map[string]string{"create_price": "9O", "signing.algorithm": "269", "auto_renew": "yes", "apex_servers": "a", "add_grace_days": "-1"} {
		if _, err := WithEntries(tld, map[string]string{key: value}); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s = %s: %v", key, value, err)
		}
	}
}

func TestAWrongEntryTellsItsKey(t *testing.T) {
	tld := Default("example", []registry.ApexServer{{Name: "ns.other.test"}})
	for key, value := range map[string]string{
		"create_price": "9O", "signing.algorithm": "269", "auto_renew": "yes", "soa.mname": "", "reserved_labels": "a_b",
	} {
		_, err := WithEntries(tld, map[string]string{key: value})
		if wrong, ok := errors.AsType[*KeyError](err); !ok || wrong.Key != key {
			t.Errorf("%s = %q: %v", key, value, err)
		}
	}
}
