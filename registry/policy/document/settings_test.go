package document

import (
	"flag"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/test/reference"
)

var writeSettings = flag.Bool("rewrite", false, "write the reference of a TLD's settings anew")

// TestSettingsReference checks that the reference has every setting of a TLD, each described in
// whole sentences.
func TestSettingsReference(t *testing.T) {
	tables, err := reference.Tables(Of(&registry.TLD{})[0])
	if err == nil {
		err = reference.Section("../../../docs/reference/tld-policy.md", "settings", tables, *writeSettings)
	}
	if err != nil {
		t.Error(err)
	}
	for _, e := range Entries(plainTLD()) {
		if e.Label == "" {
			t.Errorf("%s has no label for the console", e.Key)
		}
	}
}

// TestShownDefaults compares the defaults that documents show with those that the rules use.
func TestShownDefaults(t *testing.T) {
	tld, day := plainTLD(), 24*time.Hour
	want := map[string]any{
		"transfer_pending_days":               policy.TransferPendingDays(tld),
		"auth_info_days":                      policy.DefaultAuthInfoDays,
		"max_delegation_signers":              policy.DefaultMaxDelegationSigners,
		"restore_report_days":                 policy.RestoreReportDays(tld),
		"keep_application_days":               policy.DefaultKeepDays,
		"keep_token_days":                     policy.DefaultKeepDays,
		"publication.max_removed_delegations": policy.MaxRemoved(tld, 0),
		"publication.max_removed_percent":     policy.MaxRemoved(tld, 1_000_000) / 10_000,
		"parking.ttl_seconds":                 policy.ParkingTTLSeconds(tld),
		"signing.algorithm":                   policy.DefaultZoneAlgorithm,
		"signing.validity_days":               int(policy.SignatureValidity(tld) / day),
		"signing.refresh_days":                int(policy.SignatureRefresh(tld) / day),
		// Other packages apply these, or keep their constants private.
		"signing.propagation_seconds": 3600, "signing.ds_ttl_seconds": 86400, "automation.dsync_port": 53,
		"auth_info_characters": 8, "approval.people": 1, "approval.days": 14,
	}
	for _, e := range Entries(tld) {
		if number, has := want[e.Key]; has != (e.Default != "") || (has && e.Value != fmt.Sprint(number)) {
			t.Errorf("%s is shown as %s with the default %q, want %v", e.Key, e.Value, e.Default, number)
		}
	}
}

// TestDocumentedRanges checks that a number above its documented range is refused.
func TestDocumentedRanges(t *testing.T) {
	tld := plainTLD()
	tld.Policy.AutoRenew = false // which expiry_grace_days needs
	checked := 0
	for _, e := range Entries(tld) {
		found := regexp.MustCompile(`Values: \d+ to (\d+)\.`).FindStringSubmatch(e.Comment)
		if found == nil {
			continue
		}
		checked++
		largest, _ := strconv.Atoi(found[1]) // only digits match
		if _, err := WithEntries(tld, map[string]string{e.Key: strconv.Itoa(largest + 1)}); err == nil {
			t.Errorf("%s accepts %d", e.Key, largest+1)
		}
	}
	if checked < 20 {
		t.Errorf("only %d ranges were found", checked)
	}
}

// TestEverySettingIsListed: each field of a policy has a key, and bounds and defaults are numbers
// of its type.
func TestEverySettingIsListed(t *testing.T) {
	var check func(kept reflect.Type)
	check = func(kept reflect.Type) {
		for _, f := range reflect.VisibleFields(kept) {
			if f.Tag.Get("toml") == "" {
				t.Errorf("%s.%s has no key", kept, f.Name)
			}
			for _, tag := range []string{"default", "zero", "max"} {
				if text, has := f.Tag.Lookup(tag); has {
					if _, err := strconv.ParseUint(text, 10, f.Type.Bits()); err != nil || !reflect.New(f.Type).Elem().CanUint() {
						t.Errorf("%s.%s: %s:%q is no number of its type", kept, f.Name, tag, text)
					}
				}
			}
			if f.Type.Kind() == reflect.Struct {
				check(f.Type)
			}
		}
	}
	check(reflect.TypeFor[registry.TLDPolicy]())
}
