package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/store"
	"cadastre/test/logtest"
)

func TestRestoreFindsWhatChangedInTheLostTime(t *testing.T) {
	restored, newest := logtest.New(t), logtest.New(t)
	for _, r := range []*logtest.Registry{restored, newest} {
		r.Must(`reg-a domain_create {"name": "old.example"}`)
		for registrar, seconds := range map[string]int{"b": 30 * 86400, "c": 60} {
			r.Must(fmt.Sprintf(`staff person_set {"name": "tom", "registrar": "reg-%s", "roles": [10]}`, registrar),
				fmt.Sprintf(`staff api_token_create {"name": "tom", "registrar": "reg-%s", "token_sha256": "%sA=", "lifetime_seconds": %d}`,
					registrar, strings.Repeat(registrar, 42), seconds))
		}
	}
	newest.Must(`reg-a domain_create {"name": "sold.example"}`, `reg-a domain_create {"name": "deleted.example"}`)
	newest.Pass(6 * 24 * time.Hour) // the token of reg-c expires, which is no change of access
	newest.Must(`reg-a domain_delete {"name": "deleted.example"}`,
		`staff registrar_update {"id": "reg-a", "state": 2}`,
		`staff registrar_update {"id": "reg-b", "disable": true}`, `staff registrar_update {"id": "reg-b", "state": 1}`)

	var lost lostTime
	restored.Read(func(was *store.ReadTx) error {
		return newest.Store.View(func(is *store.ReadTx) error { return lost.compare(t.Context(), was, is) })
	})
	var found []string
	for _, access := range lost.registrars {
		found = append(found, fmt.Sprint(access.GetRegistrar(), access.GetChanges()))
	}
	for _, sale := range lost.sales {
		found = append(found, sale.GetName())
	}
	if got, want := strings.Join(found, " "), "reg-a[suspended] reg-b[people] deleted.example sold.example"; got != want {
		t.Errorf("found %s, want %s", got, want)
	}
}
