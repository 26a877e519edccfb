package mail

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/smtptest"
)

// holders makes contacts of reg-a, each with an address and a name of its own.
func (w *world) holders(count int) {
	w.T.Helper()
	for i := range count {
		w.holder(fmt.Sprint("bulk", i), "Bulk", fmt.Sprintf("bulk%d@mail.test", i), fmt.Sprintf("bulk%d.example", i))
	}
}

// holderAtBravo makes a contact of reg-b with a name.
func (w *world) holderAtBravo(id, address string) {
	w.T.Helper()
	w.must(`reg-b "contact_create": {"id": %q, "roid": "C%d", "email": %q, "postal": [{"type": "loc", "name": "B", "city": "B", "country_code": "CH"}]}`, id, w.Index(), address)
	w.must(`reg-b "domain_create": {"name": "%s.example", "roid": "D", "registrant": %[1]q}`, id)
}

func placeOf(mails []smtptest.Mail, text string) int {
	return slices.IndexFunc(mails, func(m smtptest.Mail) bool { return strings.Contains(m.Body, text) })
}

func TestLinksAndWarningsGoBeforeOtherMail(t *testing.T) {
	w := newWorld(t, verifying+`, "portal_enabled": true`)
	w.sender.Portal = "https://my.nic.example/"
	const bulk = 2*maxMailsOfSession + 5
	w.holders(bulk)
	w.holderAtBravo("small", "small@mail.test")
	w.askForTransfer("bulk9.example")
	w.afterMail = func() {
		w.afterMail, w.Now = nil, w.Now.Add(time.Second)
		w.must(`system "portal_link": {"contact": "bulk7", "language": "en"}`)
	}
	mails := w.mails(time.Minute, bulk+3)
	for text, want := range map[string]int{"from Acme to Bravo": 0, "small.example": 2, "/enter?": maxMailsOfSession} {
		if got := placeOf(mails, text); got != want {
			t.Errorf("the mail with %q has place %d, want %d", text, got, want)
		}
	}
}

func TestUrgentMailLeavesRoomForOtherMail(t *testing.T) {
	w := newWorld(t, verifying+`, "portal_enabled": true`)
	w.sender.Portal = "https://my.nic.example/"
	const count = maxMailsOfSession + 1
	w.holders(count)
	for i := range count {
		w.must(`system "portal_link": {"contact": "bulk%d", "language": "en"}`, i)
	}
	if got := placeOf(w.mails(time.Minute, 2*count), "confirm-email"); got != maxMailsOfSession-bulkOfSession {
		t.Errorf("the first mail that is no login has place %d", got)
	}
}

func TestOthersDoNotUseUpTheMailOfAnAddress(t *testing.T) {
	w := newWorld(t, verifying)
	for i := range maxDailyToContact {
		w.holderAtBravo(fmt.Sprint("flood", i), "jane@mail.test")
		w.must(`operator "person_set": {"name": "colleague", "registrar": "reg-b", "roles": [10], "invitation": {"email": "jane@mail.test"}}`)
		w.mails(0, 2)
	}
	w.sender = w.newSender("n2")
	w.holderAtBravo("more", "jane@mail.test")
	w.holder("jane", "Jane", "jane@mail.test", "jane.example")
	w.askForTransfer("jane.example")
	mails := w.mails(0, 2)
	has(t, mails[0], "A transfer of jane.example was requested")
	has(t, mails[1], "jane.example", "confirm-email")
	w.wantNotices("contact:more", "verification waiting 0")
}

func (w *world) attemptsOf(to registry.Recipient) (attempts uint32) {
	w.View(func(tx *store.ReadTx) {
		tx.EachNoticeOf(to, func(n *registry.Notice) bool {
			attempts += n.Attempts
			return true
		})
	})
	return attempts
}

func TestEndOfASessionDelaysNoMail(t *testing.T) {
	w := newWorld(t, verifying, smtptest.ThreeMails)
	w.holders(8)
	w.mails(0, 8)
	if attempts, stats := w.attemptsOf("contact:bulk3"), w.sender.Stats(); attempts != 1 || stats != (Stats{Sent: 8}) {
		t.Errorf("the fourth mail took %d attempts, and the numbers are %+v", attempts, stats)
	}
}

func TestBusyRelayIsNotChargedToAMail(t *testing.T) {
	w := newWorld(t, verifying, smtptest.Busy)
	w.holders(1)
	w.mails(0, 0)
	w.wantNotices("contact:bulk0", "verification waiting 421")
	if attempts := w.attemptsOf("contact:bulk0"); attempts != 0 || !w.sender.Stats().IsBroken {
		t.Errorf("the mail has %d attempts, and the numbers are %+v", attempts, w.sender.Stats())
	}
}

func TestSessionThatEndsAtTheRecipient(t *testing.T) {
	w := newWorld(t, verifying)
	for i, local := range []string{"first", "closing", "poison", "last"} {
		w.holder(fmt.Sprint("con", i), "Jane", local+"@mail.test", local+".example")
	}
	w.mails(0, 2)
	w.wantNotices("contact:con1", "verification waiting 421")
	has(t, w.mails(0, 1)[0], "closing@mail.test")
	if attempts := w.attemptsOf("contact:con2"); attempts != 1 {
		t.Errorf("a mail that ends every session was tried %d times within two minutes", attempts)
	}
}
