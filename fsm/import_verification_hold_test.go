package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// A correction that gives a name to a registrant whose deadline has passed puts it on hold.
func TestImportNeedsTwoPeopleForTheHoldOfANewRegistrant(t *testing.T) {
	for group, wantHeld := range map[registry.ApprovalGroup]bool{registry.ApproveHold: false, registry.ApproveMoney: true} {
		w := verifyingWorld(t, "")
		imported := func(registrant string) {
			w.must(`operator! object_import {"objects": [{"kind": 1, "key": "moved.example", "sponsor": "reg-a", "expires_at_ms": 1009843200000,` +
				` "domain": {"registrant": "` + registrant + `", ` + twoServers + `}}]}`)
		}
		imported("c-two")
		w.must(`operator! contact_verification_request {"id": "c-one", "fields": ["name"]}`)
		w.must(fmt.Sprintf(`operator approval_rules {"groups": [%d]}`, group))
		w.onDay(40)
		imported("c-one")
		w.view(func(tx *store.ReadTx) {
			if d, _ := tx.Domain("moved.example"); d.Verification.Holds() != wantHeld || (d.Registrant == "c-one") != wantHeld {
				t.Errorf("under the rule %v the name has the registrant %s and the statuses %v", group, d.Registrant, d.Statuses)
			}
		})
	}
}
