package mail

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/smtptest"
)

// world is the real state machine without Raft, and a real relay.
type world struct {
	t       *testing.T
	store   *store.Store
	machine *fsm.Machine
	relay   *smtptest.Server
	sender  *Sender
	log     bytes.Buffer
	index   uint64
	now     time.Time
	// loses is a step that the log does not take, as without a leader.
	loses        fsmpb.MailStep_Step
	certificates map[registry.RegistrarID]time.Time
	// afterMail, if set, is called whenever the relay has taken a mail.
	afterMail func()
}

const tldPolicy = `operator "tld_put": {"name": "example", "roid": "T1", "policy": {"roid_suffix": "EX", "currency": "EUR", "min_period_years": 1, "max_period_years": 10,
	"max_name_servers": 13, "apex_servers": [{"name": "ns.test"}], "soa_mname": "ns.test", "soa_rname": "mail.test", "soa_refresh_seconds": 1, "idn_tables": ["de"],
	"soa_retry_seconds": 1, "soa_expire_seconds": 1, "soa_minimum_seconds": 1, "apex_ttl_seconds": 1, "delegation_ttl_seconds": 1, "create_price_minor": 1000,
	"expiry_notice_days": [30], "expiry_grace_days": 10, "redemption_days": 30, "pending_delete_days": 5 %s}}`

const allOccasions = `, "mail_registrants": ["expiry", "transfer", "verification", "link"]`

func newMailer(relay *smtptest.Server, node string, log *bytes.Buffer) *Mailer {
	return &Mailer{
		NodeID: node, Transport: &Relay{Address: relay.Address, CAFile: relay.CAFile, User: relay.User, PasswordFile: relay.PasswordFile},
		From: Mailbox{"Example Registry", "notices@nic.example"}, Language: "en", Console: "https://console.nic.example/", Interval: time.Minute,
		Log: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
}

func newWorld(t *testing.T, policy string, options ...smtptest.Option) *world {
	t.Parallel()
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	w := &world{t: t, store: st, machine: fsm.New(st), relay: smtptest.Start(t, options...), now: time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)}
	w.sender = w.newSender("n1")
	w.must(`system "cluster_init": {"cluster_id": "test-cluster", "clock_mode": 1, "first_node": {"id": "n1"}, "feature_level": %d}`, registry.MaxFeatureLevel)
	w.must(tldPolicy, policy)
	w.must(`operator "registrar_create": {"id": "reg-a", "name": "Acme", "roid": "R1", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
	w.must(`operator "registrar_create": {"id": "reg-b", "name": "Bravo", "roid": "R2", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
	t.Cleanup(func() {
		if strings.Contains(w.log.String(), "@") || strings.Contains(w.log.String(), "canary") {
			t.Errorf("the log has an address or the password:\n%s", &w.log)
		}
	})
	return w
}

func (w *world) newSender(node string) *Sender {
	return &Sender{
		Mailer: newMailer(w.relay, node, &w.log), Store: w.store, Cluster: w, Now: func() time.Time { return w.now },
		Certificates: func(context.Context) map[registry.RegistrarID]time.Time { return w.certificates },
		MessageText:  func(_ *store.ReadTx, m *registry.PollMessage) string { return "about " + m.Key },
	}
}

func (w *world) Linearizable(context.Context) error { return nil }

func (w *world) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if step := command.GetMailStep(); step != nil && step.GetStep() == w.loses {
		return nil, errors.New("no leader")
	}
	if w.afterMail != nil && command.GetMailStep().GetStep() == fsmpb.MailStep_SENT {
		w.afterMail()
	}
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: w.now.UnixMilli(), Commands: []*fsmpb.Command{command}})
	w.index++
	results, _ := w.machine.Apply([]fsm.Entry{{Index: w.index, Term: 1, Data: data}})
	return results[0][0], err
}

// try applies a command that is given as its actor and the rest of its JSON.
func (w *world) try(format string, args ...any) (*fsmpb.Result, error) {
	w.t.Helper()
	actor, text, _ := strings.Cut(fmt.Sprintf(format, args...), " ")
	command := &fsmpb.Command{}
	if err := protojson.Unmarshal([]byte("{"+text+"}"), command); err != nil {
		w.t.Fatal(err)
	}
	id, person, _ := strings.Cut(actor, "/")
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: id, Person: person}
	if id == "system" {
		command.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_SYSTEM
	} else if strings.HasPrefix(id, "reg-") {
		command.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	}
	result, err := w.Propose(w.t.Context(), command)
	return result, errors.Join(err, fsm.ResultError(result))
}

func (w *world) must(format string, args ...any) *fsmpb.Result {
	w.t.Helper()
	result, err := w.try(format, args...)
	if err != nil {
		w.t.Fatalf("%s: %v", fmt.Sprintf(format, args...), err)
	}
	return result
}

// holder makes a contact with its names.
func (w *world) holder(id, name, address string, domains ...string) {
	w.t.Helper()
	w.must(`reg-a "contact_create": {"id": %q, "roid": "C%d", "email": %q, "postal": [{"type": "loc", "name": %q, "city": "Bern", "country_code": "CH"}]}`, id, w.index, address, name)
	for _, domain := range domains {
		w.must(`reg-a "domain_create": {"name": %q, "roid": "D", "registrant": %q}`, domain, id)
	}
}

func (w *world) pass(d time.Duration) {
	w.now = w.now.Add(d)
	for w.must(`system "tick": {}`).GetMoreDue() {
		continue
	}
}

// mails moves the clock, has the sender queue and send, and returns what the relay got.
func (w *world) mails(after time.Duration, want int) []smtptest.Mail {
	w.t.Helper()
	for _, d := range []time.Duration{after, time.Minute} {
		w.pass(d)
		if err := w.sender.round(w.t.Context()); err != nil {
			w.t.Logf("round: %v", err)
		}
	}
	mails := w.relay.Take()
	if len(mails) != want {
		w.t.Fatalf("got %d mails, want %d: %+v\n%s", len(mails), want, mails, &w.log)
	}
	return mails
}

// notices returns "kind state code" for each notice of a recipient.
func (w *world) notices(to registry.Recipient) string {
	var all []string
	w.view(func(tx *store.ReadTx) {
		tx.EachNoticeOf(to, func(n *registry.Notice) bool {
			all = append(all, fmt.Sprint(n.Kind, " ", n.State, " ", n.Code))
			return true
		})
	})
	return strings.Join(all, ", ")
}

func (w *world) wantNotices(to registry.Recipient, want string) {
	w.t.Helper()
	if got := w.notices(to); got != want {
		w.t.Errorf("%s has %q, want %q", to, got, want)
	}
}

func (w *world) view(read func(*store.ReadTx)) {
	if err := w.store.View(func(tx *store.ReadTx) error { read(tx); return nil }); err != nil {
		w.t.Fatal(err)
	}
}

// has looks for the parts in the recipient, the subject and the text.
func has(t *testing.T, m smtptest.Mail, parts ...string) {
	t.Helper()
	text := fmt.Sprintf("%s\nTo: %s\nSubject: %s\n%s", m.To, m.Header["To"], m.Header["Subject"], m.Body)
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("the mail lacks %q:\n%s", part, text)
		}
	}
}
