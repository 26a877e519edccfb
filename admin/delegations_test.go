package admin

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

func TestZoneHealthListsEachNameOnceOverPages(t *testing.T) {
	c := startServing(t, "n1", "n1")
	want := map[string][]string{}
	clustertest.Update(t, c.nodes["n1"].store, func(tx *store.Tx) {
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		for _, tld := range []registry.DomainName{"example", "co.example"} {
			tx.PutTLD(&registry.TLD{Name: tld, ROID: registry.ROID(tld), Policy: registry.TLDPolicy{Automation: registry.Automation{Checks: true}}})
		}
		for _, id := range []string{"reg", "reg-b"} { // one id begins with the other
			tx.PutRegistrar(&registry.Registrar{ID: registry.RegistrarID(id), ROID: registry.ROID(id)})
			for i := range failingPage + len(id) - len("reg") {
				name := fmt.Sprintf("%s-%04d.", id, i)
				want[""], want[id] = append(want[""], name+"example"), append(want[id], name+"example")
				for _, tld := range []string{"example", "co.example"} {
					tx.PutFailing(&registry.FailingDelegation{Name: registry.DomainName(name + tld), Sponsor: registry.RegistrarID(id), Findings: []registry.Finding{{Fault: registry.FaultNoAnswer}}})
				}
			}
		}
	})
	client := clusterpb.NewAdminClient(dialAs(t, c, identity.KindOperator, "alice"))
	for id, names := range want {
		var got []string
		for req, more := (&clusterpb.ZoneHealthRequest{Tld: "example", RegistrarId: id}), true; more && len(got) <= len(names); {
			page, err := client.ZoneHealth(clustertest.Context(t), req)
			if err != nil || len(page.GetFailing()) == 0 || len(page.GetFailing()) > failingPage {
				t.Fatalf("registrar %q: a page of %d, %v", id, len(page.GetFailing()), err)
			}
			for _, f := range page.GetFailing() {
				got, req.AfterRegistrarId, req.AfterName = append(got, f.GetName()), f.GetRegistrarId(), f.GetName()
			}
			more = page.GetMore()
		}
		if !slices.Equal(got, names) {
			t.Errorf("registrar %q: %d names, want %d: %v", id, len(got), len(names), got)
		}
	}
	for _, req := range []*clusterpb.ZoneHealthRequest{{Tld: "other"}, {Tld: "example", RegistrarId: "nobody"}} {
		if _, err := client.ZoneHealth(clustertest.Context(t), req); !errors.Is(clusterpb.ErrorFromStatus(err), registry.CodeObjectDoesNotExist) {
			t.Errorf("%v: %v", req, err)
		}
	}
}
