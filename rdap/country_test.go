package rdap_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/rdap"
	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/whois"
)

func TestCountryShowsNothingOfICANN(t *testing.T) {
	const complaints = "mailto:complaints@nic.test"
	state := logtest.New(t)
	w := newWorld(t, func(cfg *rdap.Config) { cfg.Viewer = state.Store })
	put := func(name registry.DomainName, notices string) {
		tld := document.Default(name, []registry.ApexServer{{Name: "a.nic.test"}})
		state.View(func(tx *store.ReadTx) {
			if old, found := tx.TLD(name); found {
				tld.Policy = old.Policy
			}
		})
		tld.Policy.RDDS = registry.RDDSPolicy{ICANNNotices: notices, ComplaintURI: complaints}
		command := state.Command(fmt.Sprintf(`staff tld_put {"name": %q, "roid": "T%s"}`, name, strings.ToUpper(string(name))))
		command.GetTldPut().Policy = core.PolicyToProto(&tld.Policy)
		if result, err := state.Propose(t.Context(), command); err != nil || fsm.ResultError(result) != nil {
			t.Fatal(result, err)
		}
	}
	shows := func(text string, want bool, name string, paths ...string) {
		t.Helper()
		var answers []string
		state.View(func(tx *store.ReadTx) { answers = []string{string(whois.Answer(tx, name, dataTime))} })
		for _, path := range append(paths, "/domain/"+name, "/lookup?name="+name) {
			answers = append(answers, w.ask(path, "", nil).Body.String())
		}
		for _, answer := range answers {
			if strings.Contains(strings.ToLower(answer), text) != want {
				t.Errorf("%s: want %s to be shown: %t\n%s", name, text, want, answer)
			}
		}
	}
	put("xx", "")
	state.Must(`staff registrar_create {"id": "nic", "name": "Desk", "roid": "RN", "currency": "EUR", "tlds": ["xx", "example"], "house": true}`,
		`nic domain_create {"name": "shop.xx"}`, `nic domain_create {"name": "shop.example"}`)
	shows("icann", false, "shop.xx")
	shows("icann", false, "free.xx")
	shows(complaints, true, "shop.xx")
	shows("icann.org/wicf", true, "shop.example")
	put("xx", "show")
	put("xx", "")
	shows("icann.org/wicf", true, "shop.xx")
	for _, name := range []registry.DomainName{"xx", "example", "other"} {
		put(name, "omit")
	}
	shows("icann", false, "help", "/", "/help", "/nothing", "/domains?name=sho*", "/entity/nic")
}
