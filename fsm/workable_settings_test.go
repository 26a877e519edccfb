package fsm_test

import (
	"strings"
	"testing"

	"cadastre/registry"
)

// TestSettingsThatCannotWork are refused from their level on, and accepted below it as they were.
func TestSettingsThatCannotWork(t *testing.T) {
	for _, level := range []uint32{5, registry.LevelWorkableSettings} {
		w := newWorldAt(t, level)
		w.must(`operator tld_put @tld.json`)
		w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "USD"}`)
		for _, c := range [][2]string{
			{`operator registrar_update {"id": "reg-a", "add_tlds": ["example"]}`, "are in EUR, and the registrar's account is in USD"},
			{`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "USD", "tlds": ["example"]}`, "are in EUR, and the registrar's account is in USD"},
			{`operator tld_put @tld.json {"apex_servers": [{"name": "example", "addresses": ["wAACAQ=="]}]}`, "cannot have the name of the TLD"},
		} {
			if got := w.run(c[0]); (level == 5 && !strings.HasPrefix(got, "ok")) || (level > 5 && !strings.Contains(got, c[1])) {
				t.Errorf("level %d: %s: %s", level, c[0], got)
			}
		}
	}
}
