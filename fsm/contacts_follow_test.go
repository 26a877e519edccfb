package fsm_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/size"
)

// TestContactsFollowTheirNames transfers names and contacts between three registrars at random,
// under a policy that has contacts copied. After each change every contact of a name belongs to the
// name's registrar, and no copy is left that no name uses and nobody changed.
func TestContactsFollowTheirNames(t *testing.T) {
	for seed := range size.Of[uint64](1, 4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { followAtRandom(t, rand.New(rand.NewPCG(seed, 21)), 250) })
	}
}

func followAtRandom(t *testing.T, random *rand.Rand, steps int) {
	w := newWorld(t)
	w.run("operator tld_put @tld_copy.json")
	registrars := []string{"reg-a", "reg-b", "reg-c"}
	for i, id := range registrars {
		w.run(fmt.Sprintf(`operator registrar_create {"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000000}`, id, i))
		for n := range 2 { // two of each say the same as those of others
			w.run(fmt.Sprintf(`%s contact_create {"id": "%s-%d", "postal": [{"type": "int", "name": "Holder %d", "city": "B", "country_code": "CH"}], "email": "a@b", "auth_info": $AUTH}`, id, id, n, n))
			w.run(fmt.Sprintf(`%s domain_create {"name": "%s-%d.example", "registrant": "%s-%d", "contacts": [{"role": "admin", "id": "%s-0"}, {"role": "tech", "id": "%s-1"}], "auth_info": $AUTH, "period_years": 1}`, id, id, n, id, n, id, id))
		}
	}
	pick := func(list []string) string { return list[random.IntN(len(list))] }
	for range steps {
		domains, contacts, sponsors := w.objects()
		domain, contact, other := pick(domains), pick(contacts), pick(registrars)
		sponsor, holder := sponsors[domain], sponsors[contact]
		var lines []string
		switch random.IntN(8) {
		case 0, 1, 2:
			lines = []string{
				fmt.Sprintf(`%s domain_update {"name": %q, "auth_info": $AUTH}`, sponsor, domain),
				fmt.Sprintf(`%s domain_transfer_request {"name": %q, "auth_proof": $AUTH}`, other, domain),
				fmt.Sprintf(`%s domain_transfer_approve {"name": %q}`, sponsor, domain),
			}
		case 3, 4:
			lines = []string{
				fmt.Sprintf(`%s contact_update {"id": %q, "auth_info": $AUTH}`, holder, contact),
				fmt.Sprintf(`%s contact_transfer_request {"id": %q, "auth_proof": $AUTH}`, other, contact),
				fmt.Sprintf(`%s contact_transfer_approve {"id": %q}`, holder, contact),
			}
		case 5:
			lines = []string{fmt.Sprintf(`operator! domain_server_transfer {"name": %q, "to": %q}`, domain, other)}
		case 6:
			lines = []string{fmt.Sprintf(`%s domain_update {"name": %q, "registrant": %q}`, sponsor, domain, contact)}
		case 7:
			lines = []string{fmt.Sprintf(`%s contact_update {"id": %q, "email": "new%d@b"}`, holder, contact, random.IntN(3))}
		}
		w.now = w.now.Add(time.Minute)
		for _, line := range lines {
			w.run(line)
		}
		w.run("tick")
		if wrong := w.misplacedContacts(); len(wrong) > 0 {
			t.Fatalf("after %s:\n%s", strings.Join(lines, "\n"), strings.Join(wrong, "\n"))
		}
	}
}

// objects returns the names and contacts that there are, and who sponsors each.
func (w *world) objects() (domains, contacts []string, sponsors map[string]string) {
	sponsors = map[string]string{}
	w.view(func(tx *store.ReadTx) {
		tx.EachDomainAfter("", func(d *registry.Domain) bool {
			domains = append(domains, string(d.Name))
			sponsors[string(d.Name)] = string(d.Sponsor)
			return true
		})
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			contacts = append(contacts, string(c.ID))
			sponsors[string(c.ID)] = string(c.Sponsor)
			return true
		})
	})
	return domains, contacts, sponsors
}

func (w *world) misplacedContacts() (wrong []string) {
	w.view(func(tx *store.ReadTx) {
		used := map[string]bool{}
		tx.EachDomainAfter("", func(d *registry.Domain) bool {
			ids := []registry.ContactID{d.Registrant}
			for _, link := range d.Contacts {
				ids = append(ids, link.ID)
			}
			for _, id := range ids {
				used[id.Key()] = true
				if c, found := tx.Contact(id); !found || c.Sponsor != d.Sponsor {
					wrong = append(wrong, fmt.Sprintf("%s of %s names %s, which is not that registrar's", d.Name, d.Sponsor, id))
				}
			}
			return true
		})
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			if c.IsCopy && !used[c.ID.Key()] {
				wrong = append(wrong, fmt.Sprintf("no name uses the copy %s", c.ID))
			}
			return true
		})
	})
	return wrong
}
