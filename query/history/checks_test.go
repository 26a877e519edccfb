package history

import (
	"fmt"
	"testing"

	"cadastre/registry"
)

func TestRegistrarSeesOnlyItsOwnReferences(t *testing.T) {
	c := &registry.Contact{ID: "jane", Provenance: registry.Provenance{Sponsor: "reg-b"}}
	for _, by := range []string{"ann", "reg-a", "reg-b"} {
		c.Checks = append(c.Checks, registry.ContactCheck{State: registry.CheckVerified, By: by, Reference: "file"})
	}
	for look, want := range map[Look]string{SponsorLook("reg-b"): "[: : reg-b:file]", {contact: "jane"}: "[ann:file reg-a:file reg-b:file]"} {
		var seen []string
		for _, check := range ChecksOf(c, look) {
			seen = append(seen, check.By+":"+check.Reference)
		}
		if fmt.Sprint(seen) != want {
			t.Errorf("%+v sees %v, want %s", look, seen, want)
		}
	}
}
