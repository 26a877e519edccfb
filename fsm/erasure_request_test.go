package fsm_test

import (
	"encoding/base64"
	"fmt"
	"testing"
	"time"

	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// logInToSite opens a session for a contact's address, and returns its key as commands have it.
func logInToSite(t *testing.T, r *logtest.Registry, id registry.ContactID) string {
	t.Helper()
	var key registry.SessionKey
	err := r.Store.Update(func(tx *store.Tx) error {
		c, _ := tx.Contact(id)
		key = registry.NewSessionKey(tx.AddressKey(c), string(c.ROID))
		tx.PutPortalSession(store.PortalSession{Key: key, EndsAt: tx.LeaderNow().Add(time.Hour)})
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return base64.StdEncoding.EncodeToString(key[:])
}

func TestRequestForErasureIsNotAboutALaterContactWithTheID(t *testing.T) {
	r := logtest.New(t)
	r.Must(`staff tld_put {"name": "site", "roid": "TS", "policy": {"portal_enabled": true, "no_sacrificial_domain": true, "roid_suffix": "EX", "currency": "EUR",
		"min_period_years": 1, "max_period_years": 10, "redemption_days": 30, "pending_delete_days": 5, "max_name_servers": 13,
		"apex_servers": [{"name": "ns.provider.test"}], "soa_mname": "ns.provider.test", "soa_rname": "h.provider.test", "soa_refresh_seconds": 1,
		"soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 3600}}`,
		"reg-a "+houseContact("jane"))
	const id = "K7M2QX9ABC"
	r.Must(fmt.Sprintf(`system portal_request {"id": %q, "kind": "erasure", "language": "en", "contact": "jane", "session": %q}`, id, logInToSite(t, r, "jane")))
	var first *registry.Contact
	r.View(func(tx *store.ReadTx) { first, _ = tx.Contact("jane") })
	r.Must(`reg-a contact_delete {"id": "jane"}`, "reg-a "+houseContact("jane"))
	expect(t, r, registry.CodeAuthorization, fmt.Sprintf(`system portal_withdraw {"id": %q, "session": %q}`, id, logInToSite(t, r, "jane")))
	r.View(func(tx *store.ReadTx) {
		later, _ := tx.Contact("jane")
		if request, _ := tx.PortalRequest(id); request.ContactROID != first.ROID || house.ErasureRequestOf(tx, later) != nil {
			t.Errorf("the request names %s, want only %s", request.ContactROID, first.ROID)
		}
	})
}
