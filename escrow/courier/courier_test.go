package courier_test

import (
	"crypto/sha512"
	"errors"
	"fmt"
	"math/big"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/escrow/courier"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func long(t *testing.T) {
	t.Helper()
	if os.Getenv("CADASTRE_TEST_ESCROW") == "" {
		t.Skip("SKIPPED: takes long; make test-escrow runs it")
	}
}

func has(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %s in %.3000s", part, text)
		}
	}
}

// TestWeek: the first deposit and Sunday's are full, thin ones come on Tuesday, and ICANN hears of
// the agent's alone.
func TestWeek(t *testing.T) {
	w := newWorld(t)
	diff, thin := w.recipient, w.recipient
	diff.Type, thin.Type = registry.DepositDiff, registry.DepositThin
	check(w.policy("example", thin, diff))
	for i, types := range []string{"full", "diff", "full", "diff", "diff thin", "diff"} {
		date := w.midnight()
		w.create(fmt.Sprint("late", i, ".example"))
		w.finish(w.n1)
		var names []string
		for kind := range strings.FieldsSeq(types) {
			names = append(names, "example_"+date+"_"+kind+"_S1_R0")
		}
		deposits := w.arrived(names...)
		count := fmt.Sprint(`rdeDomain-1.0">`, 1+i, "<")
		has(t, deposits[0], count)
		has(t, w.report(date), count, "kind>"+strings.ToUpper(types[:4]), "resend>0<", "watermark>"+date+"T00:00:00Z")
		lint(t, append(deposits, w.report(date))...)
	}

	check(w.send(&fsmpb.EscrowSend{}))
	w.finish(w.n2)
	again := w.arrived("example_2026-01-07_diff_S1_R1")[0]
	has(t, w.report("2026-01-07"), "resend>1<")
	if first := w.open("example_2026-01-07_diff_S1_R0"); again == first || strings.Replace(again, ` resend="1"`, "", 1) != first {
		t.Errorf("sent anew:\n%s\nat first:\n%s", again, first)
	}

	w.midnight()
	w.at("before report", func() error { w.on(nil); return resultCode(2205) })
	w.finish(w.n1)
	w.arrived("example_2026-01-08_diff_S1_R0", "example_2026-01-08_full_S1_R1")

	w.midnight()
	check(w.send(&fsmpb.EscrowSend{GiveUp: true}))
	w.midnight()
	w.finish(w.n1)
	w.arrived("example_2026-01-10_full_S1_R0") // a differential one would build on nothing
}

func TestDaysAreCaughtUpAndGivenUp(t *testing.T) {
	w := newWorld(t)
	w.pass(2 * 24 * time.Hour)
	w.finish(w.n1)
	w.arrived("example_2026-01-02_full_S1_R0", "example_2026-01-03_full_S1_R0")
	for range 40 {
		w.midnight()
	}
	if open := len(w.openDeposits()); open != 16 { // today's, and those whose deadline was 0 to 14 days ago
		t.Errorf("%d deposits are open", open)
	}
}

// TestEscrowOfAHundredTLDs: the small ones come first, and one whose recipient fails keeps none
// waiting.
func TestEscrowOfAHundredTLDs(t *testing.T) {
	long(t)
	w := newWorld(t)
	w.n1.ICANN = nil
	lost := w.recipient
	lost.To += "missing/"
	check(w.policy("aaa", lost))
	var want []string
	for i := range 98 {
		check(w.policy(fmt.Sprintf("tld%02d", i), w.recipient))
		want = append(want, fmt.Sprintf("tld%02d_2026-01-02_full_S1_R0", i))
	}
	w.midnight()
	for range 100 {
		w.pass(time.Minute)
		w.n1.SendNext(t.Context())
	}
	w.arrived(append(want, "example_2026-01-02_full_S1_R0")...)
}

func TestStoryPartsInAFolder(t *testing.T) {
	w := newWorld(t)
	w.recipient.To, w.recipient.HostKey, w.recipient.PartMB = "file://"+w.dir, "", 1
	check(w.policy("example", w.recipient))
	for i := range 50 { // compressed, each label takes more than 40 bytes
		load := &fsmpb.ReservedLoad{Tld: "example"}
		for j := range 500 {
			sum := sha512.Sum512(fmt.Append(nil, i, j))
			load.Labels = append(load.Labels, new(big.Int).SetBytes(sum[:]).Text(36)[:63])
		}
		check(w.do(&fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: load}}))
	}
	name := "example_" + w.midnight() + "_full_S"
	w.at("before UPLOADED", func() error { w.on(nil); return errors.New("dead") })
	w.finish(w.n1)
	if files := w.files("*"); !slices.Equal(files, []string{name + "1_R0.ryde", name + "1_R0.sig", name + "2_R0.ryde", name + "2_R0.sig"}) {
		t.Fatalf("the folder has %q", files)
	}
	if size := must(os.Stat(w.path(name + "1_R0.ryde"))).Size(); size != 1_000_000 {
		t.Errorf("the first part has %d octets", size)
	}
	lint(t, w.open(name+"1_R0", name+"2_R0"))
}

func TestRefusedOrders(t *testing.T) {
	w := newWorld(t)
	before := w.today()
	w.midnight()
	for says, order := range map[string]*fsmpb.EscrowSend{
		"did not exist": {DayMs: before.UnixMilli()}, "has not begun": {DayMs: before.AddDate(0, 0, 2).UnixMilli()},
		"midnight": {DayMs: w.today().UnixMilli() - 1}, "no such recipient": {To: "file:///elsewhere/"},
	} {
		has(t, fmt.Sprint(w.send(order)), says)
	}
	has(t, fmt.Sprint(w.policy("example", w.recipient, w.recipient)), "the same names")
	check(w.do(&fsmpb.Command{Body: &fsmpb.Command_PersonSet{PersonSet: &fsmpb.PersonSet{Name: "op", Roles: []uint32{uint32(registry.PolicyRole)}}}}))
	check(w.policy("example", w.recipient))
	w.recipient.To += "mine/"
	has(t, fmt.Sprint(w.policy("example", w.recipient)), "role keeper")
	has(t, fmt.Sprint(w.policy("example")), "role keeper")
}

func TestKeysAsPeopleBringThem(t *testing.T) {
	good := newAgent(t).recipient
	key := strings.TrimSpace(good.HostKey)
	for text, isGood := range map[string]bool{
		key + " root@agent": true, "# agent:22 SSH-2.0\r\n[agent.example]:2222 " + key + "\r\n": true, "|1|c2FsdA==|aGFzaA== " + key + "\n" + key: true,
		key[:40]: false, "SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU": false, "# none": false,
	} {
		r := good
		r.HostKey = text
		if err := courier.CheckRecipients(nil, []registry.EscrowRecipient{r}); (err == nil) != isGood {
			t.Errorf("%q: %v", text, err)
		}
	}
	good.PGPKey = good.PGPKey[:200]
	cut := []registry.EscrowRecipient{good}
	if courier.CheckRecipients(nil, cut) == nil || courier.CheckRecipients(cut, cut) != nil {
		t.Error("a broken key is to be refused when it is new, and only then")
	}
}
