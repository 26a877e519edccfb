package growth_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	day = 24 * time.Hour
	// A year passes in turns of five days.
	turnsPerYear = 73
	// The names are divided among registrar-0 to registrar-3, and among pairs of name servers.
	registrars, hosters = 4, 20
)

// world is a registry with the TLD .example.
type world struct {
	*testing.T
	store   *store.Store
	machine *fsm.Machine
	random  *rand.Rand
	index   uint64
	now     time.Time
	// names are those that are registered, and holder is the contact that was created last.
	names           []string
	holder, sponsor string
	contacts        int
}

func registrarID(number int) string { return fmt.Sprint("registrar-", number) }

func nameServers(hoster int) []string {
	return []string{fmt.Sprintf("ns1.hosting-%d.net", hoster), fmt.Sprintf("ns2.hosting-%d.net", hoster)}
}

func newWorld(t *testing.T, level uint32) *world {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	w := &world{T: t, store: st, machine: fsm.New(st), random: rand.New(rand.NewPCG(1, 2)), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	w.raise(level)
	w.operate(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T1", Policy: core.PolicyToProto(&registry.TLDPolicy{
		ROIDSuffix: "EXAMPLE", Currency: "EUR", CreatePriceMinor: 1000, RenewPriceMinor: 1000, TransferPriceMinor: 1000, MinPeriodYears: 1, MaxPeriodYears: 10,
		AutoRenew: true, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5, TransferPendingDays: 5, RedemptionDays: 30, PendingDeleteDays: 5,
		MaxNameServers: 13, MaxContacts: 4, ApexServers: []registry.ApexServer{{Name: "a.nic.test"}}, SOAMName: "a.nic.test", SOARName: "hostmaster.nic.test",
		SOARefreshSeconds: 60, SOARetrySeconds: 60, SOAExpireSeconds: 60, SOAMinimumSeconds: 60, ApexTTLSeconds: 60, DelegationTTLSeconds: 60,
	})}}})
	for number := range registrars + 1 { // the last has no names
		w.operate(&fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
			Id: registrarID(number), Roid: fmt.Sprint("R", number), Name: "Registrar", Currency: "EUR", Tlds: []string{"example"}, OpeningDepositMinor: 1e12,
		}}})
	}
	for hoster := range hosters {
		for _, name := range nameServers(hoster) {
			w.createHost(registrarID(0), name)
		}
	}
	return w
}

func (w *world) apply(commands ...*fsmpb.Command) *fsmpb.Result {
	w.Helper()
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: w.now.UnixMilli(), Commands: commands})
	if err != nil {
		w.Fatal(err)
	}
	w.index++
	results, _ := w.machine.Apply([]fsm.Entry{{Index: w.index, Term: 1, Data: data}})
	for i, result := range results[0] {
		if err := fsm.ResultError(result); err != nil {
			w.Fatalf("%s: %v", core.Verb(commands[i]), err)
		}
	}
	return results[0][0]
}

func (w *world) operate(c *fsmpb.Command) {
	w.Helper()
	c.Actor, c.Reason = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"}, "a test"
	w.apply(c)
}

func (w *world) raise(level uint32) {
	w.operate(&fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: level}}})
}

// send applies a registrar's command as an entry of its own, which shares nothing with others.
func (w *world) send(registrar string, c *fsmpb.Command) {
	w.Helper()
	c.Actor, c.Cltrid = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: registrar}, fmt.Sprintf("tr-%016x", w.random.Uint64())
	w.now = w.now.Add(time.Duration(w.random.IntN(2000)) * time.Millisecond)
	w.apply(c)
}

func (w *world) tick() (hasMore bool) {
	result := w.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
	w.view(func(tx *store.ReadTx) { hasMore = result.GetMoreDue() || fsm.Rules().HasWork(tx) })
	return hasMore
}

// settle ticks until nothing is due.
func (w *world) settle() {
	for ticks := 0; w.tick(); ticks++ {
		if ticks > 10_000 {
			w.Fatal("work is due for ever")
		}
	}
}

func (w *world) view(fn func(tx *store.ReadTx)) {
	w.Helper()
	if err := w.store.View(func(tx *store.ReadTx) error { fn(tx); return nil }); err != nil {
		w.Fatal(err)
	}
}

// rowsOf returns how many rows are read while fn runs.
func (w *world) rowsOf(fn func()) float64 {
	before := w.store.Work().Read
	fn()
	return float64(w.store.Work().Read - before)
}

// rowsRead runs a query in a transaction that is dropped, since views count no rows.
func (w *world) rowsRead(query func(tx *store.ReadTx) error) float64 {
	return w.rowsOf(func() {
		_ = w.store.Update(func(tx *store.Tx) error {
			if err := query(&tx.ReadTx); err != nil {
				w.Error(err)
			}
			return errors.New("only counted")
		})
	})
}

func (w *world) bytes(count int) []byte {
	b := make([]byte, count)
	for i := range b {
		b[i] = byte(w.random.UintN(256))
	}
	return b
}

func (w *world) letters(count int) string {
	b := w.bytes(count)
	for i := range b {
		b[i] = 'a' + b[i]%26
	}
	return string(b)
}

func (w *world) code() *fsmpb.AuthInfo { return &fsmpb.AuthInfo{Salt: w.bytes(16), Hash: w.bytes(32)} }

func (w *world) signer() []*fsmpb.DelegationSigner {
	return []*fsmpb.DelegationSigner{{KeyTag: w.random.Uint32N(1 << 16), Algorithm: 13, DigestType: 2, Digest: w.bytes(32)}}
}

func (w *world) createHost(registrar, name string) {
	w.send(registrar, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: name, Roid: "H"}}})
}

func (w *world) createHolder(registrar string) {
	w.contacts++
	w.holder, w.sponsor = fmt.Sprintf("C%09d", w.contacts), registrar
	w.send(registrar, &fsmpb.Command{Body: &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{
		Id: w.holder, Roid: "C", Email: w.letters(10) + "@mail.test", Voice: &fsmpb.Phone{Number: fmt.Sprint("+49.30", w.random.IntN(1e8))}, AuthInfo: w.code(),
		Postal: []*fsmpb.PostalInfo{{Type: "int", Name: w.letters(6) + " " + w.letters(8), Street: []string{w.letters(10) + " Street 12"}, City: "Springfield", PostalCode: "12345", CountryCode: "DE"}},
	}}})
}

// createName registers a name for the last holder. Three of five have a DS record.
func (w *world) createName(servers []string) string {
	c := &fsmpb.DomainCreate{
		Name: w.letters(12) + ".example", Roid: "D", AuthInfo: w.code(), NameServers: servers,
		Registrant: w.holder, Contacts: []*fsmpb.DomainContact{{Role: "admin", Id: w.holder}, {Role: "tech", Id: w.holder}},
	}
	if w.random.IntN(5) < 3 {
		c.Ds = w.signer()
	}
	w.send(w.sponsor, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: c}})
	return c.GetName()
}

// register makes a name, and a new holder for every second one.
func (w *world) register() string {
	if w.holder == "" || w.random.IntN(2) == 0 {
		w.createHolder(registrarID(w.random.IntN(registrars)))
	}
	return w.createName(nameServers(w.random.IntN(hosters)))
}

// idle returns a name unless it is being transferred.
func (w *world) idle(name string) (d *registry.Domain, isIdle bool) {
	w.view(func(tx *store.ReadTx) { d, _ = tx.Domain(registry.DomainName(name)) })
	return d, !d.Transfer.IsPending()
}

func (w *world) update(d *registry.Domain, u *fsmpb.DomainUpdate) {
	u.Name = string(d.Name)
	w.send(string(d.Sponsor), &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: u}})
}

func (w *world) requestTransfer(name, to string, code *fsmpb.AuthInfo) {
	w.send(to, &fsmpb.Command{Body: &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: &fsmpb.DomainTransferRequest{
		Name: name, AuthProof: &fsmpb.AuthProof{Salt: code.GetSalt(), Hash: code.GetHash()},
	}}})
}

// work does what a year brings for each name, just after it was renewed: one in five is deleted and
// replaced, two names are updated, and seven in a hundred change their registrar.
func (w *world) work(at int) {
	if d, isIdle := w.idle(w.names[at]); isIdle && w.random.IntN(5) == 0 {
		w.send(string(d.Sponsor), &fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: w.names[at]}}})
		w.names[at] = w.register()
	}
	switch d, isIdle := w.idle(w.names[w.random.IntN(len(w.names))]); {
	case isIdle && len(d.DS) > 0:
		w.update(d, &fsmpb.DomainUpdate{RemoveAllDs: true, AddDs: w.signer()})
	case isIdle:
		w.update(d, &fsmpb.DomainUpdate{AuthInfo: w.code()})
	}
	if d, isIdle := w.idle(w.names[w.random.IntN(len(w.names))]); isIdle {
		code, to := w.code(), registrarID(w.random.IntN(registrars))
		w.update(d, &fsmpb.DomainUpdate{AuthInfo: code})
		if w.random.IntN(1000) < 93 && to != string(d.Sponsor) { // a quarter draws its own
			w.requestTransfer(string(d.Name), to, code)
		}
	}
}

func (w *world) queue(registrar string) (queue registry.PollQueue) {
	w.view(func(tx *store.ReadTx) { queue = tx.PollQueue(registry.RegistrarID(registrar)) })
	return queue
}

func (w *world) acknowledge(registrar string) {
	w.send(registrar, &fsmpb.Command{Body: &fsmpb.Command_PollAck{PollAck: &fsmpb.PollAck{Sequence: w.queue(registrar).Head}}})
}

// passYear registers so many names in the first year, and keeps them at that number in the others.
// registrar-0 never reads its messages.
func (w *world) passYear(names int) {
	isFirst := len(w.names) == 0
	for turn := range turnsPerYear {
		w.now = w.now.Truncate(day).Add(5 * day)
		w.settle()
		for at := names * turn / turnsPerYear; at < names*(turn+1)/turnsPerYear; at++ {
			if isFirst {
				w.names = append(w.names, w.register())
			} else {
				w.work(at)
			}
		}
		for number := 1; number < registrars; number++ {
			for range w.queue(registrarID(number)).Count {
				w.acknowledge(registrarID(number))
			}
		}
	}
}
