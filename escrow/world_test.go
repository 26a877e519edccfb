package escrow_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/escrow"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

// world is a registry to which random things happen.
type world struct {
	*logtest.Registry
	random *rand.Rand
	roids  int
	tlds   []string
	done   map[string]int // successes by verb
}

var begin = time.Date(2026, 2, 27, 9, 0, 0, 123e6, time.UTC)

func newWorld(t *testing.T, seed uint64, tlds ...string) *world {
	t.Helper()
	w := &world{
		Registry: logtest.New(t, logtest.Empty(), logtest.At(begin)),
		random:   rand.New(rand.NewPCG(seed, 22)),
		tlds:     tlds,
		done:     map[string]int{},
	}
	for i, tld := range tlds {
		w.must("", &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: tld, Roid: fmt.Sprint("T", i), Policy: core.PolicyToProto(policyOf(tld))}}})
	}
	for i, id := range registrars() {
		w.must("", &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
			Id: id, Roid: fmt.Sprint("R", i), Name: "Registrar & Söhne " + id, Email: id + "@example.com", Currency: "EUR", IanaId: []uint32{8, 9, 0}[i], Tlds: tlds,
			OpeningDepositMinor: 1e9, PasswordHash: "$argon2id$secret",
			Public: &fsmpb.RegistrarPublic{City: proto.String("Köln"), CountryCode: proto.String("DE"), Phone: proto.String("+49.1234")},
		}}})
	}
	for i := range 3 {
		w.must("reg-a", &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: fmt.Sprintf("ns%d.provider.com", i), Roid: w.roid()}}})
	}
	return w
}

// registrars are three, the last without a number of IANA.
func registrars() []string { return []string{"reg-a", "reg-b", "local"} }

func policyOf(tld string) *registry.TLDPolicy {
	return &registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 10, RenewPriceMinor: 7, TransferPriceMinor: 9, RestorePriceMinor: 40, MinPeriodYears: 1, MaxPeriodYears: 10,
		AutoRenew: true, AddGraceDays: 5, RenewGraceDays: 5, AutoRenewGraceDays: 45, TransferGraceDays: 5, RedemptionDays: 7, PendingDeleteDays: 5, TransferPendingDays: 3,
		RestoreReportDays: 2, MaxNameServers: 4, MaxContacts: 3, RegistrantRequired: true, AllowPrivateAddresses: true, ReservedLabels: []string{"www", "d1"}, MaxDelegationSigners: 3,
		SacrificialDomain: registry.DomainName("lame-hosts." + tld), IDNTables: []string{"de"},
		ApexServers: []registry.ApexServer{{Name: registry.DomainName("a.nic." + tld), Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}},
		SOAMName:    registry.DomainName("a.nic." + tld), SOARName: registry.DomainName("h.nic." + tld), SOARefreshSeconds: 1, SOARetrySeconds: 1, SOAExpireSeconds: 1,
		SOAMinimumSeconds: 1, ApexTTLSeconds: 1, DelegationTTLSeconds: 3600,
	}
}

// send does a command, of an operator if nobody is named.
func (w *world) send(actor string, c *fsmpb.Command) registry.Code {
	w.T.Helper()
	switch {
	case c.GetTick() != nil:
		c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM}
	case actor == "":
		c.Actor, c.Reason = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}, "a test"
	default:
		c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: actor}
	}
	code := registry.Code(w.Apply(c)[0].GetCode())
	if code.IsSuccess() {
		w.done[core.Verb(c)]++
	}
	return code
}

func (w *world) must(actor string, c *fsmpb.Command) {
	w.T.Helper()
	if code := w.send(actor, c); !code.IsSuccess() {
		w.T.Fatalf("%s by %q: %v", core.Verb(c), actor, code)
	}
}

// pass lets time pass until the instant, with all that falls due.
func (w *world) pass(until time.Time) {
	w.T.Helper()
	for {
		next := until
		if err := w.Store.View(func(tx *store.ReadTx) error {
			if due := tx.DueUntil(until, 1); len(due) > 0 && due[0].At.After(w.Now) {
				next = due[0].At
			}
			return nil
		}); err != nil {
			w.T.Fatal(err)
		}
		if next.After(w.Now) {
			w.Now = next
		}
		for busy := true; busy; {
			w.must("", &fsmpb.Command{Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
			if err := w.Store.View(func(tx *store.ReadTx) error { busy = fsm.Rules().HasWork(tx); return nil }); err != nil {
				w.T.Fatal(err)
			}
		}
		if !w.Now.Before(until) {
			return
		}
	}
}

// day has a day of commands, which ends just before midnight.
func (w *world) day(commands int) {
	midnight := w.Now.Add(time.Millisecond).Truncate(24*time.Hour).AddDate(0, 0, 1)
	for left := commands; left > 0; left-- {
		limit := int(midnight.Sub(w.Now)/time.Millisecond) / (left + 1)
		w.pass(w.Now.Add(time.Duration(w.random.IntN(limit)) * time.Millisecond))
		c := w.command()
		_ = w.send(w.sender(c), c) // it may be refused
		if w.random.IntN(12) == 0 {
			w.operate()
		}
	}
	w.pass(midnight.Add(-time.Millisecond))
}

// sender is mostly who may do the command.
func (w *world) sender(c *fsmpb.Command) string {
	anybody := registrars()[w.random.IntN(3)]
	named, ok := c.ProtoReflect().Get(c.ProtoReflect().WhichOneof(c.ProtoReflect().Descriptor().Oneofs().ByName("body"))).Message().Interface().(interface{ GetName() string })
	if !ok || c.GetDomainTransferRequest() != nil {
		return anybody
	}
	if err := w.Store.View(func(tx *store.ReadTx) error {
		if contact, found := tx.Contact(registry.ContactID(c.GetDomainCreate().GetRegistrant())); found {
			anybody = string(contact.Sponsor)
		}
		if d, found := tx.Domain(registry.DomainName(named.GetName())); found {
			anybody = string(d.Sponsor)
		}
		return nil
	}); err != nil {
		w.T.Fatal(err)
	}
	return anybody
}

func (w *world) operate() {
	if w.random.IntN(2) == 0 {
		state := uint32(1 + w.random.IntN(5)/4)
		w.must("", &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "reg-b", State: &state}}})
		return
	}
	update := &fsmpb.DomainServerUpdate{Name: w.name(), AddStatuses: []string{"serverHold"}}
	if w.random.IntN(2) == 0 {
		update.AddStatuses, update.RemoveStatuses = nil, update.AddStatuses
	}
	_ = w.send("", &fsmpb.Command{Body: &fsmpb.Command_DomainServerUpdate{DomainServerUpdate: update}})
}

func (w *world) name() string {
	labels := []string{"d1", "d2", "d3", "d4", "d5", "d6", "d7", "d8", "d9", "xn--mller-kva", "strasse"}
	return labels[w.random.IntN(len(labels))] + "." + w.tlds[w.random.IntN(len(w.tlds))]
}

func (w *world) host() string {
	if w.random.IntN(2) == 0 {
		return fmt.Sprintf("ns%d.provider.com", w.random.IntN(3))
	}
	return fmt.Sprintf("ns%d.%s", w.random.IntN(2), w.name())
}

func (w *world) contactID() string {
	return []string{"Carl", "carl", "Dora&", "Emil", "Fred", "Gerd", "Hans", "Inge"}[w.random.IntN(8)]
}

func (w *world) roid() string { w.roids++; return fmt.Sprint("X", w.roids) }

func secret() (salt, hash []byte) {
	sum := sha256.Sum256([]byte("secret"))
	return sum[:16], sum[:]
}

// command is a random one of a registrar; many are refused.
func (w *world) command() *fsmpb.Command {
	salt, hash := secret()
	switch w.random.IntN(19) {
	case 0, 1, 2, 16, 17:
		c := &fsmpb.DomainCreate{Name: w.name(), Roid: w.roid(), PeriodYears: 1, Registrant: w.contactID(), AuthInfo: &fsmpb.AuthInfo{Salt: salt, Hash: hash}}
		if w.random.IntN(2) == 0 {
			c.Contacts = []*fsmpb.DomainContact{{Role: "tech", Id: c.GetRegistrant()}, {Role: "admin", Id: c.GetRegistrant()}}
		}
		if w.random.IntN(3) > 0 {
			c.NameServers = []string{w.host()}
			c.Ds = []*fsmpb.DelegationSigner{{KeyTag: 7, Algorithm: 13, DigestType: 2, Digest: hash}}
		}
		return &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: c}}
	case 3, 4, 18:
		return &fsmpb.Command{Body: &fsmpb.Command_ContactCreate{ContactCreate: &fsmpb.ContactCreate{
			Id: w.contactID(), Roid: w.roid(), Email: `"a<b>"@example.com`, Voice: &fsmpb.Phone{Number: "+49.221", Extension: "7"}, AuthInfo: &fsmpb.AuthInfo{Salt: salt, Hash: hash},
			Postal:   []*fsmpb.PostalInfo{{Type: "loc", Name: "Jürgen \"J\" Groß", Street: []string{"Weg 1"}, City: "Köln", PostalCode: "50667", CountryCode: "DE"}},
			Disclose: &fsmpb.Disclose{Fields: []string{"email", "name.loc", "voice"}},
		}}}
	case 5, 6:
		host := &fsmpb.HostCreate{Name: w.host(), Roid: w.roid()}
		if !slices.Contains([]string{"com"}, host.GetName()[len(host.GetName())-3:]) {
			host.Addresses = [][]byte{{192, 0, 2, byte(w.random.IntN(200))}, netip.MustParseAddr("2001:db8::1").AsSlice()}
		}
		return &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: host}}
	case 7:
		return &fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: w.name()}}}
	case 8:
		return &fsmpb.Command{Body: &fsmpb.Command_DomainRestoreRequest{DomainRestoreRequest: &fsmpb.DomainRestoreRequest{Name: w.name()}}}
	case 9:
		return &fsmpb.Command{Body: &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: &fsmpb.DomainTransferRequest{
			Name: w.name(), PeriodYears: 1, AuthProof: &fsmpb.AuthProof{Salt: salt, Hash: hash}}}}
	case 10:
		return &fsmpb.Command{Body: &fsmpb.Command_DomainTransferReject{DomainTransferReject: &fsmpb.DomainTransferReject{Name: w.name()}}}
	case 11:
		return &fsmpb.Command{Body: &fsmpb.Command_HostUpdate{HostUpdate: &fsmpb.HostUpdate{Name: w.host(), NewName: w.host()}}}
	case 12:
		return &fsmpb.Command{Body: &fsmpb.Command_HostDelete{HostDelete: &fsmpb.HostDelete{Name: w.host()}}}
	case 13:
		return &fsmpb.Command{Body: &fsmpb.Command_ContactDelete{ContactDelete: &fsmpb.ContactDelete{Id: w.contactID()}}}
	case 14:
		return &fsmpb.Command{Body: &fsmpb.Command_ContactTransferRequest{ContactTransferRequest: &fsmpb.ContactTransferRequest{
			Id: w.contactID(), AuthProof: &fsmpb.AuthProof{Salt: salt, Hash: hash}}}}
	default:
		c := &fsmpb.DomainUpdate{Name: w.name(), AddStatuses: []string{[]string{"clientHold", "clientTransferProhibited", "clientRenewProhibited"}[w.random.IntN(3)]}}
		if w.random.IntN(2) == 0 {
			c.AddNameServers = []string{w.host()}
		}
		return &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: c}}
	}
}

// write returns a deposit with what the program says of it.
func (w *world) write(request escrow.Request) (string, *escrow.Summary) {
	w.T.Helper()
	return write(w.T, w.Store, request)
}

func write(t testing.TB, st *store.Store, request escrow.Request) (string, *escrow.Summary) {
	t.Helper()
	var out bytes.Buffer
	var summary *escrow.Summary
	request.Dir = t.TempDir()
	request.EPP = escrow.Services{Objects: []string{"urn:ietf:params:xml:ns:domain-1.0"}, Extensions: []string{"urn:ietf:params:xml:ns:secDNS-1.1"}}
	err := st.View(func(tx *store.ReadTx) (err error) {
		summary, err = escrow.Write(t.Context(), tx, &request, &out)
		return err
	})
	if err != nil {
		t.Fatalf("%+v: %v", request, err)
	}
	return out.String(), summary
}

func (w *world) tryWrite(request escrow.Request) error {
	return w.Store.View(func(tx *store.ReadTx) error {
		_, err := escrow.Write(w.T.Context(), tx, &request, io.Discard)
		return err
	})
}

func isCode(err error, code registry.Code) bool {
	refused, ok := errors.AsType[*registry.Error](err)
	return ok && refused.Code == code
}
