package fsm_test

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"testing"

	"cadastre/registry"
)

// applyWithMark has reg-a apply for a label with a signed mark that has a text, and returns the id.
func (w *world) applyWithMark(label, registrant, text string) string {
	w.t.Helper()
	authority, encode := sha256.Sum256([]byte("ca")), base64.StdEncoding.EncodeToString
	return w.because("", "reg-a", "launch_application_create", fmt.Sprintf(`{"application_roid": "A%s", "mark": %q,
		"domain": {"name": "%[1]s.example", "roid": "D1", "registrant": %[3]q, "launch_phase": {"type": "sunrise"}, "signed_mark": {"id": "1-1", "labels": [%[1]q],
		"not_after_ms": 4000000000000, "signer_serial": "a1", "signer_not_after_ms": 4000000000000, "authority_sha256": %[4]q}}}`,
		label, encode([]byte("<mark><name>"+text+"</name></mark>")), registrant, encode(authority[:]))).GetApplicationId()
}

// TestErasureReachesMarksAndNotices has a mark of the applicant's own contact, one whose holder is
// another contact, and a notice whose id quotes the registrant.
func TestErasureReachesMarksAndNotices(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, "@tld_launch.json")
	w.must(`operator tmch_authority {"certificate": "Y2E="}`)
	for _, list := range registry.TrademarkLists() {
		load := fmt.Sprintf(`{"list": %q, "created_at_ms": 1000, "step": `, list)
		begun := w.because("", "operator", "tmch_load", load+`"BEGIN"}`).GetIndex()
		w.must(fmt.Sprintf(`operator tmch_load %s"END", "load": %d}`, load, begun))
	}
	w.createNamedContact("reg-a", "other", "Somebody Else", "")
	w.createNamedContact("reg-a", "escaped", "Mrk&Co Mrk&Co", "")
	w.passDays(2) // sunrise
	for _, id := range []string{
		w.applyWithMark("own", "jane", "Ms Mrklast"), w.applyWithMark("held", "other", "Mrkfirst Mrklast"),
		w.applyWithMark("escaped", "escaped", "Mrk&amp;Co"), w.applyWithMark("kept", "other", "Unrelated Holder"),
	} {
		w.must(fmt.Sprintf(`operator launch_application_decide {"application_id": %q, "status": %d}`, id, registry.ApplicationRejected))
	}
	w.passDays(65) // claims
	w.because("", "reg-a", "domain_create", fmt.Sprintf(`{"name": "claimed.example", "registrant": "jane", "launch_phase": {"type": "claims"},
		"claims_notices": [{"id": "shown to Mrklast", "validator_id": "other", "not_after_ms": 4000000000000, "accepted_at_ms": %d}]}`, w.now.UnixMilli()))
	w.must(`reg-a domain_update {"name": "claimed.example", "registrant": "other"}`)
	w.requireRowWith("ms mrklast", "shown to mrklast", "mrk&amp;co")
	w.erase("jane")
	w.erase("escaped")
	w.requireNoRowWith("mrk")
	w.requireRowWith("unrelated holder")
	w.passDays(30) // the applications were decided more than 90 days ago
	w.requireNoRowWith("unrelated holder")
	w.requireSound()
}
