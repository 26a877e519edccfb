package migration_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/escrow/migration"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// inBothModes runs a test with a live TLD and with a following one.
func inBothModes(t *testing.T, hostAttributes bool, test func(t *testing.T, w *world)) {
	for _, mode := range []string{"live", "following"} {
		t.Run(mode, func(t *testing.T) {
			w := newWorldWith(t, date("2027-03-01"), hostAttributes)
			if mode == "following" {
				w.do("operator", "import_follow", `"tld": "example"`)
			}
			test(t, w)
			w.wantConsistent()
		})
	}
}

func TestARefusedContactIsNotReplacedByOneInAnotherCase(t *testing.T) {
	inBothModes(t, false, func(t *testing.T, w *world) {
		source := tables(t, "a.example,acme,2030-01-01,js1\nb.example,beta,2030-01-01,JS1\nc.example,acme,2030-01-01,ONE\n",
			"js1,acme,a@b.test,Jo,Town,US\nJS1,beta,b@b.test,Al,,US\none,acme,c@b.test,Cy,Town,US\n", "")
		for range 2 {
			w.take(source, migration.Options{}, "has no city", "contact JS1, which is not")
			want(t, "js1  one", w.domain("a.example").Registrant, w.domain("b.example").Registrant, w.domain("c.example").Registrant)
		}
	})
}

func TestFilesOfAnotherTLDChangeNoGlue(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	var p registry.TLDPolicy
	w.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
	p.ROIDSuffix, p.SacrificialDomain = "YY", "lame-hosts.yy"
	w.do("operator", "tld_put", `"name": "yy", "roid": "T2", "policy": %s`, must(protojson.Marshal(core.PolicyToProto(&p))))
	w.take(tables(t, "a.example,acme,2030-01-01,,ns1.a.example\n", "", "ns1.a.example,acme,192.0.2.1\nns2.a.example,acme,\n"), migration.Options{})
	other := tables(t, "b.yy,beta,2030-01-01,,ns1.a.example\n", "", "ns1.a.example,beta,192.0.2.6\nns2.a.example,beta,192.0.2.6\nns3.a.example,beta,192.0.2.6\n")
	want(t, "map[addresses:2]", w.take(other, migration.Options{}, "its addresses are not taken", "it has no addresses here").Losses)
	want(t, "[192.0.2.1] [] []", w.addresses("ns1.a.example"), w.addresses("ns2.a.example"), w.addresses("ns3.a.example"))
	w.take(&migration.Tables{Hosts: other.Hosts}, migration.Options{})
	want(t, "[192.0.2.6]", w.addresses("ns3.a.example"))
}

func TestContactsWithTheSameIDAndROIDStayApart(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	take := func(name, sponsor, email string, texts ...string) {
		source := tables(t, name+","+sponsor+",2030-01-01,c100\n", "", "")
		source.Contacts = writeFile(t, "c.csv", "roid,"+contactHeadings+"C1-EPP,c100,"+sponsor+","+email+","+name+",Town,US\n")
		w.take(source, migration.Options{Accept: []string{"roid", "contact_id", "contacts"}}, texts...)
	}
	take("a.example", "acme", "typo@b.test")
	take("b.example", "beta", "b@b.test", "its id is I")
	take("a.example", "acme", "a@b.test", "corrected: e-mail")
	take("b.example", "acme", "b@b.test", "corrected: registrar")
	take("c.example", "gamma", "c@b.test", "give it a created_at")
	want(t, "a@b.test b@b.test", w.contact(w.domain("a.example").Registrant).Email, w.contact(w.domain("b.example").Registrant).Email)
}

const standInMap = "[defaults]\nemail = 'unknown@nic.test'"

func TestAStandInAddressIsUnconfirmed(t *testing.T) {
	inBothModes(t, false, func(t *testing.T, w *world) {
		for _, email := range []string{"", "a@b.test", ""} {
			w.take(withMap(t, tables(t, "a.example,acme,2030-01-01,one\n", "one,acme,"+email+",Jo,Town,US\n", ""), standInMap), migration.Options{})
			want(t, "true", w.contact("one").HasUnconfirmedEmail == (email == ""))
		}
	})
}

func TestAStandInAddressDoesNotIdentifyAContact(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(withMap(t, tables(t, "", "one,acme,,Jo,Town,US\n", ""), standInMap), migration.Options{})
	w.take(withMap(t, tables(t, "", "one,beta,,Al,Town,US\n", ""), standInMap), migration.Options{}, "its id is I")
	want(t, "Jo", w.contact("one").Postal[0].Name)
}

func TestAResellersAddressDoesNotIdentifyAContact(t *testing.T) {
	const same, doubt = "0 0", "0 1"
	for _, c := range []struct{ first, second, want string }{
		{"acme,2011-01-01,Ada", "acme,2011-01-01,Bob", same},
		{"acme,,Ada", "acme,,Bob", same},
		{"acme,2011-01-01,Ada", "acme,2019-05-05,Ada", same},
		{"acme,2011-01-01,Ada", "beta,2011-01-01,Ada", same},
		{"acme,2011-01-01,Ada", "beta,2019-05-05,Bob", doubt},
		{"acme,2011-01-01,Ada", "acme,2019-05-05,Bob", doubt},
		{"acme,,Ada", "beta,,Bob", doubt},
		{"acme,2011-01-01,Ada", "beta,2011-01-01,Bob", doubt},
		{"acme,2011-01-01,Ada", "acme,2011-01-01T02:00:00Z,Bob", doubt},
		{"acme,,Ada", "acme,2011-01-01,Bob", doubt},
	} {
		t.Run(c.first+" "+c.second, func(t *testing.T) {
			w := newWorld(t, date("2027-03-01"))
			take := func(cells string) migration.Count {
				file := writeFile(t, "c.csv", "id,sponsor,created_at,name,email,city,country_code\none,"+cells+",all@reseller.test,Town,US\n")
				s, _, err := w.try(&migration.Tables{Contacts: file}, migration.Options{})
				return must(s, err).Contacts
			}
			take(c.first)
			for range 2 {
				count := take(c.second)
				want(t, c.want, count.Created, count.Refused)
			}
			want(t, "true", strings.HasSuffix(map[string]string{same: c.second, doubt: c.first}[c.want], w.contact("one").Postal[0].Name))
		})
	}
}
