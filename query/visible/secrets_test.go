package visible_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

func hashOf(letter string) string {
	return base64.StdEncoding.EncodeToString([]byte(strings.Repeat(letter, 32)))
}

func (w *world) secrets(person *registry.Person, kind registry.SecretKind, about string) (all []registry.Secret) {
	w.as(person, func(_ *store.ReadTx, v *visible.View) { all = v.Secrets(kind, about) })
	return all
}

// withSecrets gives the world a secret of most kinds. reg-a becomes the house registrar.
func withSecrets(t *testing.T) *world {
	w := newWorld(t)
	code := fmt.Sprintf(`"auth_info": {"salt": "c2FsdC1vbmU=", "hash": %q}`, hashOf("c"))
	w.Must(`staff registrar_update {"id": "reg-a", "house": true}`)
	w.Must(`reg-a/staff:ann domain_update {"name": "shop.other", `+code+`}`, `reg-b domain_update {"name": "shop.example", `+code+`}`,
		`reg-a contact_update {"id": "jane", `+code+`}`)
	w.Must(`reg-a domain_update {"name": "shop.other", "add_statuses": ["clientHold"]}`)
	w.Must(fmt.Sprintf(`staff person_set {"name": "tom", "registrar": "reg-b", "roles": [%d], "invitation": {"link_sha256": %q}}`,
		registry.BillingRole, hashOf("i")),
		fmt.Sprintf(`staff api_token_create {"name": "tom", "registrar": "reg-b", "label": "books", "lifetime_seconds": 3600, "token_sha256": %q}`, hashOf("t")),
		fmt.Sprintf(`system session_open {"name": "ann", "way": 1, "is_ticket": true, "token_sha256": %q, "proof": %q}`, hashOf("s"), hashOf("p")))
	const notice = `"recipient": "contact:jane", "kind": "verification", "key": "k", "subject": "shop.other"`
	w.Must(`system mail_step {"step": "QUEUE", "notices": [{` + notice + `}]}`)
	var queuedAt int64
	w.View(func(tx *store.ReadTx) { queuedAt = tx.LeaderNow().UnixMilli() })
	w.Must(fmt.Sprintf(`system mail_step {"step": "BEGIN", "notices": [{%s, "queued_at_ms": %d, "link_sha256": %q}]}`, notice, queuedAt, hashOf("l")))
	return w
}

func TestSecretsSayWhoMadeThemAndForWhat(t *testing.T) {
	w := withSecrets(t)
	const (
		ticket, invitation, token = "console-link ann ann", "invitation tom staff billing", "token tom staff books"
		code, link                = "transfer-code jane staff:ann shop.other", "verification-link jane the registry shop.other"
		contactsCode              = "contact-code jane reg-a shop.other"
	)
	expect := func(kind registry.SecretKind, about string, want ...string) {
		t.Helper()
		var got []string
		for _, s := range w.secrets(staff("vic"), kind, about) {
			has, _ := s.ID.Parts()
			got = append(got, strings.TrimSpace(strings.Join([]string{string(has), s.Holder, s.CreatedBy, s.Purpose}, " ")))
		}
		if !slices.Equal(got, want) {
			t.Errorf("of the kind %q about %q: got %q, want %q", kind, about, got, want)
		}
	}
	expect("", "", ticket, contactsCode, invitation, token, code, link)
	expect("", "reg-b", invitation, token)
	expect("", "jane", "contact-code jane reg-a", code, link)
	expect("", "Shop.Example", "transfer-code  reg-b shop.example")
	expect(registry.SecretToken, "tom", token)
	w.Pass(2 * time.Hour)
	expect("", "", contactsCode, invitation, code, link)
	for _, other := range []*registry.Person{staff("sam", "other"), {Name: "mia", Registrar: "reg-b", Roles: registry.RegistrarRoles()}} {
		if seen := w.secrets(other, "", ""); len(seen) > 0 {
			t.Errorf("%s sees %v", other.Name, seen)
		}
	}
}

func TestEachListedSecretCanBeEndedAlone(t *testing.T) {
	w := withSecrets(t)
	for _, about := range []string{"jane", "shop.example", ""} {
		for left := w.secrets(staff("vic"), "", about); len(left) > 0; left = left[1:] {
			w.Must(fmt.Sprintf(`staff secret_end {"id": %q}`, left[0].ID))
			if now := w.secrets(staff("vic"), "", about); !slices.Equal(now, left[1:]) {
				t.Fatalf("after the end of %s there are %v, want %v", left[0].ID, now, left[1:])
			}
		}
	}
}
