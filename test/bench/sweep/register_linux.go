package sweep

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// The registrars. The first has 60% of the names, the house 20%, the third 19% and the last 1%.
const (
	largeRegistrar  = "registrar-a"
	houseRegistrar  = "house"
	secondRegistrar = "registrar-b"
	smallRegistrar  = "small"
)

// The objects that every register has.
const (
	// A third of the names have the two name servers below hosterDomain, and hosterContact.
	hosterDomain  = "hoster.nl"
	hosterContact = "hoster"
	// largeCustomer holds the house's share of the first largeCustomerSpan names, which is 500 names.
	largeCustomer     = "portfolio"
	largeCustomerSpan = 2500
	// smallCustomer has one name and a surname that nobody else has.
	smallCustomer = "single"
	rareSurname   = "zwartkruis"
	// probeContact is what secondRegistrar changes to learn whether EPP is held up.
	probeContact = "probe"
)

const (
	// fewestNames gives every registrar some names, and every month some payments.
	fewestNames = 300
	// commandsPerBatch keeps a batch of imports to some thousand objects.
	commandsPerBatch = 128
	signedPercent    = 5
)

// word returns a word of the given number of syllables. Numbers that are less than 112 to that power
// apart give different words.
func word(number uint64, syllables int) string {
	const consonants = "bdfghklmnprstvwz"
	vowels := [...]string{"a", "e", "i", "o", "u", "ee", "oo"}
	var b strings.Builder
	for range syllables {
		b.WriteByte(consonants[number%uint64(len(consonants))])
		number /= uint64(len(consonants))
		b.WriteString(vowels[number%uint64(len(vowels))])
		number /= uint64(len(vowels))
	}
	return b.String()
}

func capitalised(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// nameOf returns name i of the register. Half of the names end in a trade.
func nameOf(i int) string {
	const scatter = 97_000_003 // it has no factor in common with 112
	trades := [19]string{"shop", "bouw", "zorg", "media", "fiets", "advies", "design", "auto", "tuin", "sport"}
	return word(uint64(i)*scatter, 4) + trades[i%len(trades)] + ".nl"
}

func sponsorOf(i int) string {
	switch place := i % 100; {
	case place < 60:
		return largeRegistrar
	case place < 80:
		return houseRegistrar
	case place < 99:
		return secondRegistrar
	default:
		return smallRegistrar
	}
}

// holderOf returns the registrant of name i, and whether this is the first name of that contact. A
// third of the names are somebody's second.
func holderOf(i int) (id string, isNew bool) {
	switch {
	case sponsorOf(i) == houseRegistrar && i < largeCustomerSpan:
		return largeCustomer, false
	case i%300 >= 200:
		id, _ = holderOf(i - 100)
		return id, false
	default:
		return fmt.Sprint("holder", i), true
	}
}

func serversOf(domain string) []string { return []string{"ns1." + domain, "ns2." + domain} }

func otherHoster(n int) string { return fmt.Sprintf("hoster%d.test", n) }

// register makes the objects of an import. What it makes depends only on its time.
type register struct {
	now    time.Time
	random *rand.Rand
}

func newRegister(now time.Time) *register {
	return &register{now: now, random: rand.New(rand.NewPCG(uint64(now.Unix()), 0))}
}

func (r *register) object(kind registry.ObjectKind, key, sponsor string) *fsmpb.ImportedObject {
	return &fsmpb.ImportedObject{Kind: uint32(kind), Key: key, Sponsor: sponsor, CreatedAtMs: r.now.AddDate(0, 0, -1-r.random.IntN(5000)).UnixMilli()}
}

func (r *register) contact(id, sponsor, surname string) *fsmpb.ImportedObject {
	some := func(syllables int) string { return capitalised(word(r.random.Uint64(), syllables)) }
	postal := &fsmpb.PostalInfo{
		Type: "int", Name: some(2) + " " + capitalised(surname), Street: []string{fmt.Sprint(some(2), "straat ", 1+r.random.IntN(200))},
		City: some(3), CountryCode: "NL",
	}
	if r.random.IntN(3) == 0 {
		postal.Organization = some(3) + " BV"
	}
	o := r.object(registry.KindContact, id, sponsor)
	o.Contact = &fsmpb.ContactCreate{Postal: []*fsmpb.PostalInfo{postal}, Email: id + "@mail.test", Voice: r.phone()}
	return o
}

func (r *register) phone() *fsmpb.Phone {
	return &fsmpb.Phone{Number: fmt.Sprintf("+31.26%07d", r.random.IntN(10_000_000))}
}

// domain returns a name that expires within a year, but not in the first four weeks.
func (r *register) domain(name, sponsor, holder string, servers []string) *fsmpb.ImportedObject {
	const day = 24 * time.Hour
	o := r.object(registry.KindDomain, name, sponsor)
	o.ExpiresAtMs = r.now.Add(28*day + time.Duration(r.random.Int64N(int64(365*day)))).Truncate(time.Second).UnixMilli()
	o.Domain = &fsmpb.DomainCreate{Registrant: holder, NameServers: servers, Contacts: []*fsmpb.DomainContact{{Role: string(registry.RoleAdmin), Id: holder}}}
	return o
}

func (r *register) hosts(domain string) (hosts []*fsmpb.ImportedObject) {
	for i, name := range serversOf(domain) {
		host := r.object(registry.KindHost, name, largeRegistrar)
		host.Host = &fsmpb.HostCreate{}
		if domain == hosterDomain {
			host.Host.Addresses = [][]byte{{192, 0, 2, byte(53 + i)}}
		}
		hosts = append(hosts, host)
	}
	return hosts
}

// objectsOf returns name i, after the objects that it is the first to need.
func (r *register) objectsOf(i int) (objects []*fsmpb.ImportedObject) {
	if i == 0 {
		objects = append(objects,
			r.contact(hosterContact, largeRegistrar, "desk"), r.contact(probeContact, secondRegistrar, "probe"),
			r.contact(largeCustomer, houseRegistrar, "roe"), r.contact(smallCustomer, houseRegistrar, rareSurname),
			r.domain(hosterDomain, largeRegistrar, hosterContact, nil))
		objects = append(objects, r.hosts(hosterDomain)...)
		objects = append(objects, r.domain(smallCustomer+".nl", houseRegistrar, smallCustomer, serversOf(hosterDomain)))
	}
	if i%100 == 0 {
		objects = append(objects, r.hosts(otherHoster(i/100))...)
	}
	holder, isNew := holderOf(i)
	if isNew {
		surname := word(r.random.Uint64(), 3)
		if r.random.IntN(100) == 0 {
			surname = "jansen"
		}
		objects = append(objects, r.contact(holder, sponsorOf(i), surname))
	}
	o := r.domain(nameOf(i), sponsorOf(i), holder, serversOf(otherHoster(r.random.IntN(i/100+1))))
	if i%100 < 33 {
		o.Domain.NameServers = serversOf(hosterDomain)
		o.Domain.Contacts = append(o.Domain.Contacts, &fsmpb.DomainContact{Role: string(registry.RoleTech), Id: hosterContact})
	}
	if r.random.IntN(100) < signedPercent {
		digest := sha256.Sum256([]byte(o.GetKey()))
		o.Domain.Ds = []*fsmpb.DelegationSigner{{KeyTag: r.random.Uint32N(1 << 16), Algorithm: 13, DigestType: 2, Digest: digest[:]}}
	}
	return append(objects, o)
}

// imports returns the commands that import the names from first up to end.
func (r *register) imports(first, end int) iter.Seq[[]*fsmpb.Command] {
	return func(yield func([]*fsmpb.Command) bool) {
		var batch []*fsmpb.Command
		var last *fsmpb.ObjectImport
		for i := first; i < end; i++ {
			for _, o := range r.objectsOf(i) {
				if len(batch) == 0 || len(last.GetObjects()) == core.MaxImportedObjects {
					last = &fsmpb.ObjectImport{}
					batch = append(batch, &fsmpb.Command{
						Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"}, Reason: "import",
						Body: &fsmpb.Command_ObjectImport{ObjectImport: last},
					})
				}
				last.Objects = append(last.Objects, o)
			}
			if len(batch) >= commandsPerBatch || i == end-1 {
				if !yield(batch) {
					return
				}
				batch = nil
			}
		}
	}
}

// contactChanges returns the commands that give a share of the holders of so many names a new
// telephone number and e-mail address. The house's customers are left out, since a contact goes
// when its name was not paid for.
func (r *register) contactChanges(names int, share float64) iter.Seq[[]*fsmpb.Command] {
	return func(yield func([]*fsmpb.Command) bool) {
		var batch []*fsmpb.Command
		for i := range names {
			if id, isNew := holderOf(i); isNew && sponsorOf(i) != houseRegistrar && r.random.Float64() < share {
				change := &fsmpb.ContactUpdate{Id: id, Voice: r.phone(), Email: new(fmt.Sprintf("%s@mail%d.test", id, r.now.Year()))}
				batch = append(batch, &fsmpb.Command{
					Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: sponsorOf(i)},
					Body:  &fsmpb.Command_ContactUpdate{ContactUpdate: change},
				})
			}
			if len(batch) == commandsPerBatch || (i == names-1 && len(batch) > 0) {
				if !yield(batch) {
					return
				}
				batch = nil
			}
		}
	}
}
