package mail

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/smtptest"
)

const verifying = allOccasions + `, "verify_on_create": true, "verify_fields": ["email"]`

func TestOneMailForAllNamesOfAnAddress(t *testing.T) {
	w := newWorld(t, allOccasions+`, "mail_language": "de-ch"`)
	w.holder("one", "Jürg Müller", "juerg@xn--bcher-kva.test", "a.example", "xn--mller-kva.example")
	w.holder("two", "Jürg Müller", "juerg@XN--BCHER-KVA.test", "b.example", "renewed.example")
	w.mails(334*day, 0)
	w.pass(2 * day) // 2028 has a 29 February, so the 30 days begin on 31 January
	w.must(`reg-a "domain_renew": {"name": "renewed.example", "current_expiry_date": "2028-03-01", "period_years": 1}`)
	m := w.mails(0, 1)[0]
	has(t, m, "To: Jürg Müller <juerg@xn--bcher-kva.test>", "Subject: 3 Ihrer Domains laufen bald ab", "  a.example\n    läuft am 2028-03-01 ab; Ihr Registrar ist Acme", "b.example",
		"  müller.example\n")
	if m.SMTPUTF8 || !isASCII(m.Raw) || m.Header["Auto-Submitted"] != "auto-generated" || m.From != "notices@nic.example" {
		t.Errorf("the mail needs no extension and is automatic: %+v", m)
	}
	w.wantNotices("contact:two", "expiry sent 0, expiry dropped 0")
	has(t, w.mails(31*day, 1)[0], "3 Ihrer Domains sind abgelaufen", "bis 2028-03-11 12:00 UTC verlängern")
	has(t, w.mails(10*day, 1)[0], "ist gelöscht; Acme kann sie bis 2028-04-10 12:00 UTC wiederherstellen")
	w.mails(46*day, 0)
	w.wantNotices("contact:one", "")
}

func TestNoMailUnlessThePolicySaysSo(t *testing.T) {
	w := newWorld(t, `, "mail_registrants": ["transfer"], "verify_on_create": true`)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.mails(370*day, 0)
	w.wantNotices("contact:one", "")
}

func TestTransferIsMailed(t *testing.T) {
	w := newWorld(t, allOccasions)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	salt, hash := make([]byte, 16), sha256.Sum256([]byte("code"))
	encode := base64.StdEncoding.EncodeToString
	w.must(`reg-a "domain_update": {"name": "a.example", "auth_info": {"salt": %q, "hash": %q}}`, encode(salt), encode(hash[:]))
	w.must(`reg-b "domain_transfer_request": {"name": "a.example", "auth_proof": {"salt": %q, "hash": %q}}`, encode(salt), encode(hash[:]))
	has(t, w.mails(0, 1)[0], "jane@mail.test", "Subject: A transfer of a.example was requested", "from Acme to Bravo")
	w.must(`reg-a "domain_transfer_approve": {"name": "a.example"}`)
	has(t, w.mails(0, 1)[0], "jane@mail.test", "Subject: a.example has a new registrar", "from Acme to Bravo")
}

// confirm follows the only link of a mail.
func (w *world) confirm(m smtptest.Mail) error {
	w.T.Helper()
	links := regexp.MustCompile(`https://console.nic.example/confirm-email\?(\S+)`).FindAllStringSubmatch(m.Body, -1)
	if len(links) != 1 {
		w.T.Fatalf("want one link:\n%s", m.Body)
	}
	query, _ := url.ParseQuery(links[0][1])
	w.View(func(tx *store.ReadTx) {
		tx.EachRow(func(key string, value []byte) {
			if strings.Contains(key+string(value), query.Get("code")) {
				w.T.Errorf("the state has the secret of a link in %q", key)
			}
		})
	})
	_, err := w.try(`system "mail_confirm": {"id": %q, "secret": %q}`, query.Get("id"), query.Get("code"))
	return err
}

func TestLinkVerifiesTheAddressOnce(t *testing.T) {
	w := newWorld(t, verifying)
	w.holder("One", "Jane", "old@mail.test", "a.example", "b.example")
	old := w.mails(0, 1)[0]
	has(t, old, "To verify: e-mail address", "stops working on 2027-03-15 12:00 UTC")
	w.must(`reg-a "contact_update": {"id": "One", "email": "new@mail.test"}`)
	if w.confirm(old) == nil {
		t.Fatal("a link to the former address has verified the new one")
	}
	first := w.mails(0, 1)[0]
	held := w.mails(14*day, 1)[0]
	has(t, held, "new@mail.test", "does not work until that is done")
	if w.confirm(first) == nil {
		t.Fatal("a link works after 14 days")
	}
	if _, err := w.try(`system "mail_confirm": {"id": "One", "secret": "guess"}`); err == nil {
		t.Fatal("a wrong secret works")
	}
	if err := w.confirm(held); err != nil {
		t.Fatal(err)
	}
	w.View(func(tx *store.ReadTx) {
		c, _ := tx.Contact("One")
		d, _ := tx.Domain("b.example")
		if check := c.Checks.Of(registry.CheckedEmail); check.State != registry.CheckVerified || check.Method != "reachability" || d.Verification != nil || len(d.Statuses) > 0 {
			t.Errorf("after the link the check is %+v, and the name has %+v %v", check, d.Verification, d.Statuses)
		}
	})
	w.pass(time.Hour)
	w.must(`operator "reason": "bounces", "contact_verification_request": {"id": "One", "fields": ["email"]}`)
	if w.confirm(held) == nil {
		t.Fatal("a used link answers a later request")
	}
	again := w.mails(0, 1)[0]
	w.must(`operator "reason": "wrong", "contact_verify": {"id": "One", "check": {"fields": ["email"], "failed": true, "method": "other"}}`)
	if w.confirm(again) == nil {
		t.Fatal("a link overrules staff")
	}
}

func TestNoticesGoWithTheirContact(t *testing.T) {
	w := newWorld(t, verifying)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.holder("two", "John", "john@mail.test")
	w.mails(0, 1)
	w.must(`reg-a "domain_update": {"name": "a.example", "registrant": "two"}`)
	has(t, w.mails(0, 1)[0], "john@mail.test", "confirm-email")
	w.wantNotices("contact:one", "verification sent 0")
	w.must(`operator "reason": "asked", "contact_erase": {"id": "one"}`)
	w.wantNotices("contact:one", "")
	w.View(func(tx *store.ReadTx) {
		tx.VerifyIndexes(func() bool { return true }, func(m store.IndexMismatch) { t.Errorf("%+v", m) })
		if done := tx.CountNotices(store.DoneNotices); done != 1 {
			t.Errorf("%d notices are counted, want that of the other contact", done)
		}
	})
}

func TestFailuresOfSingleMails(t *testing.T) {
	w := newWorld(t, verifying, smtptest.NoSMTPUTF8)
	for _, local := range []string{"unknown", "later", "spam", "fine", "other", "a%b"} {
		w.holder("c-"+local, "Jane", local+"@mail.test", strings.ReplaceAll(local, "%", "")+".example")
	}
	w.must(`reg-a "contact_update": {"id": "c-other", "additional_email": {"address": "jürg@mail.test", "primary": true}}`)
	has(t, w.mails(0, 1)[0], "fine@mail.test")
	for id, want := range map[string]string{"unknown": "failed 550", "later": "waiting 451", "spam": "waiting 554", "other": "failed 2", "a%b": "failed 1"} {
		w.wantNotices(registry.Recipient("contact:c-"+id), "verification "+want)
	}
	w.mails(2*time.Minute, 0)
	has(t, w.mails(3*time.Minute, 1)[0], "later@mail.test")
	if got, want := w.sender.Stats(), (Stats{Sent: 2, Deferred: 3, Failed: 3}); got != want {
		t.Errorf("the numbers are %+v, want %+v", got, want)
	}
	if n := w.must(`operator "mail_decide": {}`).GetNotices(); n != 3 {
		t.Errorf("%d notices are tried again, want 3", n)
	}
	w.wantNotices("contact:c-unknown", "verification waiting 0")
	w.must(`operator "mail_decide": {"drop": true}`)
	w.must(`operator "mail_decide": {"recipient": "contact:c-fine"}`)
	has(t, w.mails(0, 1)[0], "fine@mail.test", "confirm-email")
	w.wantNotices("contact:c-unknown", "verification dropped 0")
}

func TestMailWaitsForABrokenRelay(t *testing.T) {
	w := newWorld(t, verifying)
	right, _ := os.ReadFile(w.relay.PasswordFile)
	_ = os.WriteFile(w.relay.PasswordFile, []byte("wrong"), 0o600)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.mails(4*day, 0)
	w.holder("two", "John", "john@mail.test", "b.example")
	w.mails(day+time.Hour, 0)
	w.wantNotices("contact:one", "verification failed 3")
	wasBroken := w.sender.Stats().IsBroken
	_ = os.WriteFile(w.relay.PasswordFile, right, 0o600)
	has(t, w.mails(0, 1)[0], "john@mail.test")
	if !wasBroken || w.sender.Stats().IsBroken {
		t.Error("the relay counts as broken exactly while the login fails")
	}
}

func TestAnotherNodeRepeatsOnlyWhatWasNotRecorded(t *testing.T) {
	w := newWorld(t, verifying)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.loses = fsmpb.MailStep_BEGIN
	w.mails(0, 0)
	w.loses = fsmpb.MailStep_SENT
	w.mails(0, 1)
	former := w.sender
	w.sender, w.loses = w.newSender("n2"), 0
	w.mails(5*time.Minute, 0)
	if err := former.record(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	w.mails(time.Hour, 0)

	w.holder("two", "John", "john@mail.test", "b.example")
	w.loses = fsmpb.MailStep_SENT
	first := w.mails(0, 1)[0]
	w.sender, w.loses = w.newSender("n3"), 0 // n2 is dead
	if second := w.mails(time.Hour, 1)[0]; second.Header["Message-ID"] != first.Header["Message-ID"] || !strings.HasSuffix(first.Header["Message-ID"], "@nic.example>") {
		t.Errorf("the repeat is %s, and the first %s", second.Header["Message-ID"], first.Header["Message-ID"])
	}
	if err := w.confirm(first); err != nil {
		t.Errorf("the link of the first copy: %v", err)
	}
}

func TestDailyBound(t *testing.T) {
	w := newWorld(t, verifying)
	for i := range 13 {
		w.holder(fmt.Sprint("con", i), "Jane", "jane@mail.test", fmt.Sprintf("n%d.example", i))
		if i == 5 || i == 11 {
			w.sender = w.newSender("n2")
		}
		w.mails(0, map[bool]int{true: 1}[i < 10])
	}
	w.mails(23*time.Hour, 0)
	has(t, w.mails(time.Hour, 1)[0], "for 3 domain names", "n10.example", "n12.example")
}

func TestMailToRegistrars(t *testing.T) {
	w := newWorld(t, "")
	w.must(`operator "registrar_update": {"id": "reg-a", "email": "info@acme.test", "low_balance_minor": 99500}`)
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	has(t, w.mails(0, 1)[0], "To: Acme <info@acme.test>", "990.00 EUR", "995.00 EUR")
	w.mails(time.Hour, 0)
	w.must(`operator "registrar_update": {"id": "reg-a", "deposit_minor": 1000}`)
	w.holder("two", "Jane", "jane@mail.test", "b.example")
	w.mails(time.Hour, 0)
	w.mails(day, 1)

	w.must(`operator "person_set": {"name": "boss", "registrar": "reg-a", "roles": [12]}`)
	w.must(`operator "person_set": {"name": "tech", "registrar": "reg-a", "roles": [10]}`)
	for _, line := range []string{`reg-a/tech "mail_set": {"recipient": "registrar:reg-a"`, `reg-a/boss "mail_set": {"recipient": "registrar:reg-b"`, `reg-a "mail_set": {"recipient": "registrar:reg-a"`} {
		if result, _ := w.try(`%s, "digest": true}`, line); registry.Code(result.GetCode()) != registry.CodeAuthorization {
			t.Errorf("%s: %v", line, result)
		}
	}
	w.must(`reg-a/boss "mail_set": {"recipient": "registrar:reg-a", "address": "nöc@bücher.test", "language": "de", "digest": true}`)
	digest := w.mails(0, 1)[0]
	has(t, digest, "[nöc@xn--bcher-kva.test]", "Poll-Nachrichten bei Example Registry: 2", "2027-03-01 12:00 about reg-a")
	if !digest.SMTPUTF8 {
		t.Error("the mail went without SMTPUTF8")
	}
	w.mails(time.Hour, 0)
	w.must(`reg-a/boss "mail_set": {"recipient": "registrar:reg-a", "language": "", "digest": false}`)

	w.certificates = map[registry.RegistrarID]time.Time{"reg-a": w.Now.Add(31 * day)}
	w.mails(0, 0)
	has(t, w.mails(2*day, 1)[0], "certificate with which reg-a connects expires on 2027-04-02")
	w.mails(10*day, 0)
	w.mails(6*day, 1)
	w.mails(11*day, 1)
}

func TestMailToStaff(t *testing.T) {
	w := newWorld(t, "")
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	for name, roles := range map[string]string{"alice": "2, 5", "bob": "2, 5", "carol": "4"} {
		w.must(`operator "person_set": {"name": %q, "roles": [%s]}`, name, roles)
		w.must(`%s "mail_set": {"recipient": "staff:%[1]s", "address": "%[1]s@nic.example"}`, name)
	}
	w.must(`alice "reason": "order", "case_open": {"id": "C 1", "type": "court", "names": ["a.example"], "review_at_ms": %d}`, w.Now.Add(2*day).UnixMilli())
	w.must(`alice "approval_rules": {"groups": [3], "lapse_days": 7}`)
	w.must(`alice "reason": "a private matter", "domain_server_renew": {"name": "a.example", "period_years": 1}`)
	m := w.mails(0, 1)[0]
	has(t, m, "bob@nic.example", "Subject: Proposal 1 waits for your decision", "by alice", "https://console.nic.example/approvals/1")
	if strings.Contains(m.Body, "private") {
		t.Errorf("the mail has the reason:\n%s", m.Body)
	}
	w.mails(day, 0)
	w.must(`bob "person_remove": {"name": "carol"}`)
	for _, m := range w.mails(day, 2) {
		has(t, m, "Subject: Case C 1 is overdue", "/cases/C%201")
	}
	w.View(func(tx *store.ReadTx) {
		if left := tx.MailSettings("staff:carol").Address; left != "" {
			t.Errorf("%s has outlived the person", left)
		}
	})
}

func TestCasesAreSearchedHourlyAndWhenDue(t *testing.T) {
	w := newWorld(t, "")
	w.holder("one", "Jane", "jane@mail.test", "a.example")
	w.must(`operator "person_set": {"name": "alice", "roles": [2, 5]}`)
	w.must(`alice "mail_set": {"recipient": "staff:alice", "address": "alice@nic.example"}`)
	open := func(id string, due time.Duration) {
		w.must(`alice "reason": "order", "case_open": {"id": %q, "type": "court", "names": ["a.example"], "review_at_ms": %d}`, id, w.Now.Add(due).UnixMilli())
	}
	open("seen", 10*time.Minute)
	w.mails(0, 0)
	has(t, w.mails(9*time.Minute, 1)[0], "Case seen is overdue") // on time, at 12:10
	open("new", time.Minute)
	w.mails(57*time.Minute, 0) // no search until 13:10
	has(t, w.mails(time.Minute, 1)[0], "Case new is overdue")
}

func TestSecretTransferIsNotMailedToTheHolder(t *testing.T) {
	w := newWorld(t, allOccasions)
	w.holder("one", "Jane", "jane@mail.test", "open.example", "secret.example")
	for _, name := range []string{"open", "secret"} {
		w.must(`operator "reason": "order", "case_open": {"id": %q, "type": "court", "names": ["%[1]s.example"], "secret": %v}`, name, name == "secret")
		w.must(`operator "reason": "order", "domain_server_transfer": {"name": "%s.example", "to": "reg-b", "case": {"type": "custom", "name": "court", "id": %[1]q}}`, name)
	}
	has(t, w.mails(0, 1)[0], "Subject: open.example has a new registrar")
}

func TestLinkProvesOnlyTheAddressThatItWentTo(t *testing.T) {
	w := newWorld(t, verifying)
	w.holder("one", "Jane", "nobody@mail.test", "a.example")
	w.must(`reg-a "contact_update": {"id": "one", "additional_email": {"address": "jane@mail.test", "primary": true}}`)
	if err := w.confirm(w.mails(0, 1)[0]); err != nil {
		t.Fatal(err)
	}
	w.must(`reg-a "contact_update": {"id": "one", "additional_email": {}}`)
	w.View(func(tx *store.ReadTx) {
		if c, _ := tx.Contact("one"); c.Checks.Of(registry.CheckedEmail).State == registry.CheckVerified {
			t.Errorf("%s counts as verified", c.MailAddress())
		}
	})
}

func TestNoticesOutlastALongHold(t *testing.T) {
	w := newWorld(t, verifying)
	w.must(`operator "outbox_hold": {"hold": true}`)
	w.holder("one", "Jane", "later@mail.test", "a.example")
	w.pass(6 * day)
	w.must(`operator "outbox_hold": {}`)
	w.mails(2*time.Hour, 0) // the relay wants it later
	if m := w.mails(time.Hour, 1)[0]; strings.Contains(m.Body, "backup") {
		t.Errorf("a hold repeats nothing:\n%s", m.Body)
	}
}
