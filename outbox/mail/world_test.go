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

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/test/smtptest"
)

// world is the real state machine without Raft, and a real relay.
type world struct {
	*logtest.Registry
	relay  *smtptest.Server
	sender *Sender
	log    bytes.Buffer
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
	start := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	w := &world{
		Registry: logtest.New(t, logtest.Empty(), logtest.Level(0), logtest.At(start)),
		relay:    smtptest.Start(t, options...),
	}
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
		Mailer: newMailer(w.relay, node, &w.log), Store: w.Store, Cluster: w, Now: func() time.Time { return w.Now },
		Certificates: func(context.Context) map[registry.RegistrarID]time.Time { return w.certificates },
		MessageText:  func(_ *store.ReadTx, m *registry.PollMessage) string { return "about " + m.Key },
	}
}

func (w *world) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if step := command.GetMailStep(); step != nil && step.GetStep() == w.loses {
		return nil, errors.New("no leader")
	}
	if w.afterMail != nil && command.GetMailStep().GetStep() == fsmpb.MailStep_SENT {
		w.afterMail()
	}
	return w.Apply(command)[0], nil
}

// try applies a command that is given as its actor and the rest of its JSON.
func (w *world) try(format string, args ...any) (*fsmpb.Result, error) {
	w.T.Helper()
	actor, text, _ := strings.Cut(fmt.Sprintf(format, args...), " ")
	command, err := logtest.Parse(actor, text)
	logtest.Check(w.T, err)
	if actor != "system" && !strings.HasPrefix(actor, "reg-") {
		command.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_OPERATOR
	}
	result, err := w.Propose(w.T.Context(), command)
	return result, errors.Join(err, fsm.ResultError(result))
}

func (w *world) must(format string, args ...any) *fsmpb.Result {
	w.T.Helper()
	result, err := w.try(format, args...)
	if err != nil {
		w.T.Fatalf("%s: %v", fmt.Sprintf(format, args...), err)
	}
	return result
}

// holder makes a contact with its names.
func (w *world) holder(id, name, address string, domains ...string) {
	w.T.Helper()
	w.must(`reg-a "contact_create": {"id": %q, "roid": "C%d", "email": %q, "postal": [{"type": "loc", "name": %q, "city": "Bern", "country_code": "CH"}]}`, id, w.Index(), address, name)
	for _, domain := range domains {
		w.must(`reg-a "domain_create": {"name": %q, "roid": "D", "registrant": %q}`, domain, id)
	}
}

func (w *world) pass(d time.Duration) {
	w.Now = w.Now.Add(d)
	for w.must(`system "tick": {}`).GetMoreDue() {
		continue
	}
}

// mails moves the clock, has the sender queue and send, and returns what the relay got.
func (w *world) mails(after time.Duration, want int) []smtptest.Mail {
	w.T.Helper()
	for _, d := range []time.Duration{after, time.Minute} {
		w.pass(d)
		if err := w.sender.round(w.T.Context()); err != nil {
			w.T.Logf("round: %v", err)
		}
	}
	mails := w.relay.Take()
	if len(mails) != want {
		w.T.Fatalf("got %d mails, want %d: %+v\n%s", len(mails), want, mails, &w.log)
	}
	return mails
}

// notices returns "kind state code" for each notice of a recipient.
func (w *world) notices(to registry.Recipient) string {
	var all []string
	w.View(func(tx *store.ReadTx) {
		tx.EachNoticeOf(to, func(n *registry.Notice) bool {
			all = append(all, fmt.Sprint(n.Kind, " ", n.State, " ", n.Code))
			return true
		})
	})
	return strings.Join(all, ", ")
}

func (w *world) wantNotices(to registry.Recipient, want string) {
	w.T.Helper()
	if got := w.notices(to); got != want {
		w.T.Errorf("%s has %q, want %q", to, got, want)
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
