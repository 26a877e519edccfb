package rdap_test

import (
	"slices"
	"testing"

	"cadastre/rdap"
	"cadastre/store"
)

// TestOrganisationsOfADomain: everybody sees who sold a name, only its registrar who else acts for
// it.
func TestOrganisationsOfADomain(t *testing.T) {
	w := newWorld(t, func(cfg *rdap.Config) {
		st, _ := cfg.Viewer.(*store.Store)
		if err := st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(2, 1)
			fillEveryState(tx, nil)
			tx.EndEntry()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
	for _, test := range []struct {
		who, registrar string
		fingerprint    []byte
		want           []string
	}{
		{"the public", "", nil, []string{"reseller: Resale & Co"}},
		{"another registrar", "reg-b", otherFingerprint, []string{"reseller: Resale & Co"}},
		{"a requester", "", grantFingerprint, []string{"reseller: Resale & Co"}},
		{"its registrar", "reg-a", registrarFingerprint, []string{"noc: Schild", "proxy: Schild", "reseller: Resale & Co"}},
	} {
		var got []string
		for _, entity := range list(at(decode(t, w.ask("/domain/resold.example", test.registrar, test.fingerprint), 200), "entities")) {
			role, _ := at(entity, "roles", 0).(string)
			name, _ := property(entity, "fn")[3].(string)
			if role != "registrar" {
				got = append(got, role+": "+name)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s sees %q, want %q", test.who, got, test.want)
		}
	}
}
