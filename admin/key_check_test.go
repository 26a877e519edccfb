package admin

import (
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestSigningNeedsVotersThatKeepKeys: a zone does not begin to be signed while a voter has no seal
// key; one that is signed already can still be changed.
func TestSigningNeedsVotersThatKeepKeys(t *testing.T) {
	c := startServing(t, "n1", "n1", "n2", "n3")
	service := c.nodes["n1"].service
	signed := func(name string) *fsmpb.TLDPut {
		return &fsmpb.TLDPut{Name: name, Policy: &fsmpb.TLDPolicy{Signing: &fsmpb.SigningPolicy{Denial: uint32(registry.DenialNSEC3)}}}
	}
	if err := service.requireKeepers(t.Context(), signed("example")); err != nil {
		t.Errorf("all voters keep keys: %v", err)
	}
	c.nodes["n3"].keys.off = true
	if err := service.requireKeepers(t.Context(), signed("example")); err == nil || !strings.Contains(err.Error(), "voter n3") || !strings.Contains(err.Error(), "cadastre key new-seal") {
		t.Errorf("n3 has no seal key: %v, want a refusal that names the node and the step", err)
	}
	if err := service.requireKeepers(t.Context(), &fsmpb.TLDPut{Name: "example", Policy: &fsmpb.TLDPolicy{}}); err != nil {
		t.Errorf("an unsigned zone: %v", err)
	}
	err := c.nodes["n1"].store.Update(func(tx *store.Tx) error {
		tx.PutTLD(&registry.TLD{Name: "example", Policy: registry.TLDPolicy{Signing: registry.SigningPolicy{Denial: registry.DenialNSEC}}})
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := service.requireKeepers(t.Context(), signed("example")); err != nil {
		t.Errorf("a zone that is signed already: %v", err)
	}
}
