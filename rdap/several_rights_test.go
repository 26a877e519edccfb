package rdap_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/openid/openidtest"
	"cadastre/registry"
	"cadastre/store"
)

// TestContactIsShownByEitherGrant: a requester has one grant by subject and one by e-mail address,
// for different TLDs.
func TestContactIsShownByEitherGrant(t *testing.T) {
	o := newOpenIDWorld(t)
	const holder = "only-here"
	o.entries++
	if err := o.store.Update(func(tx *store.Tx) error {
		tx.BeginEntry(o.entries, 1)
		tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: "H1", Sponsor: "reg-a"}, ID: holder, Email: "secret@example.net"})
		putDomains(tx, holder, "held%d.example", 1)
		tx.EndEntry()
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	token := "Bearer " + o.token(openidtest.Claims{"email": "bob@example.net", "email_verified": true})
	for _, tlds := range [][2]registry.DomainName{{"thin", "example"}, {"example", "thin"}, {"thin", "thin"}} {
		o.grant(t, &registry.DisclosureGrant{ID: "GA", OpenID: registry.OpenIDRequester{Issuer: o.provider.Issuer, Subject: "alice"}, TLDs: tlds[:1]})
		o.grant(t, &registry.DisclosureGrant{ID: "GB", OpenID: registry.OpenIDRequester{Issuer: o.provider.Issuer, Email: "Bob@example.net"}, TLDs: tlds[1:]})
		for _, path := range []string{"/domain/held0.example", "/entity/" + holder} {
			if shown := strings.Contains(o.with(token, path).Body.String(), "secret@example.net"); shown != (tlds[0] != tlds[1]) {
				t.Errorf("grants for %v: %s shows the holder: %v", tlds, path, shown)
			}
		}
	}
}

// TestPagesEndWhenAnIDIsThePrefix: the cursor after the first page is the prefix itself.
func TestPagesEndWhenAnIDIsThePrefix(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		showHandles(tx)
		for i, id := range []registry.ContactID{"lim", "lim1", "lim2", "lim3"} {
			tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("L", i)), Sponsor: "reg-a"}, ID: id})
		}
	})
	if got, pages := w.walk(t, "/entities?handle=lim*&limit=1", "reg-a", registrarFingerprint); !slices.Equal(got, []string{"L0", "L1", "L2", "L3"}) || pages != 4 {
		t.Errorf("%q on %d pages", got, pages)
	}
}
