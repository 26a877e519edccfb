package mail

import (
	"net/textproto"
	"testing"
	"time"

	"cadastre/store"
)

func TestOnlyARefusalOfTheAddressIsFinal(t *testing.T) {
	for reply, want := range map[textproto.Error]bool{
		{Code: 550, Msg: "5.1.1 no such mailbox"}:         true,
		{Code: 556, Msg: "5.1.10 the domain has no mail"}: true,
		{Code: 501, Msg: "bad address"}:                   true,
		{Code: 550, Msg: "5.4.5 the quota is used up"}:    false,
		{Code: 501, Msg: "5.1.7 bad sender"}:              false,
		{Code: 554, Msg: "5.7.1 relaying is denied"}:      false,
		{Code: 550, Msg: "too much mail in this hour"}:    false,
		{Code: 450, Msg: "4.1.1 not verified yet"}:        false,
	} {
		if got := refusesAddress(&reply); got != want {
			t.Errorf("%+v refuses the address: %v, want %v", reply, got, want)
		}
	}
}

func TestRefusedNoticeIsTriedForFiveDays(t *testing.T) {
	w := newWorld(t, verifying)
	requireRefused := func(want int) {
		t.Helper()
		var got int
		err := w.sender.Store.View(func(tx *store.ReadTx) error {
			got = CountRefused(tx)
			return nil
		})
		if err != nil || got != want {
			t.Errorf("%d notices count as refused, want %d; %v", got, want, err)
		}
	}
	w.holder("one", "Jane", "spam@mail.test", "a.example")
	w.holder("two", "John", "unknown@mail.test", "b.example")
	requireRefused(0)
	w.mails(0, 0)
	requireRefused(1)
	w.mails(4*day, 0)
	w.wantNotices("contact:one", "verification waiting 554")
	w.mails(day+time.Hour, 0)
	w.wantNotices("contact:one", "verification failed 3")
	requireRefused(1)
	w.must(`operator "mail_decide": {}`)
	requireRefused(0)
}
