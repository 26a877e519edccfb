package dnsedge

import (
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"
)

func discard() *slog.Logger { return slog.New(slog.DiscardHandler) }

// listener plays a secondary: it acknowledges NOTIFY once it is told to and answers with a serial.
type listener struct {
	mu       sync.Mutex
	silent   bool
	omitTSIG bool
	serial   uint32
	notified int
	unsigned int
}

func (l *listener) ServeDNS(w dns.ResponseWriter, m *dns.Msg) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := new(dns.Msg).SetReply(m)
	if m.Opcode == dns.OpcodeNotify {
		l.notified++
	} else {
		r.Answer = []dns.RR{&dns.SOA{Hdr: dns.RR_Header{Name: "example.", Rrtype: dns.TypeSOA, Class: dns.ClassINET}, Ns: ".", Mbox: ".", Serial: l.serial}}
	}
	if m.IsTsig() == nil || w.TsigStatus() != nil {
		l.unsigned++
	} else if !l.omitTSIG {
		r.SetTsig(transferKeyName, dns.HmacSHA256, 300, time.Now().Unix())
	}
	if !l.silent {
		_ = w.WriteMsg(r)
	}
}

// listenAsSecondary serves until the test ends.
func listenAsSecondary(t *testing.T, l *listener) netip.AddrPort {
	t.Helper()
	keys, err := newTSIGKeys([]TSIGKey{transferKey()})
	if err != nil {
		t.Fatal(err)
	}
	started := make(chan struct{})
	server := &dns.Server{
		Addr: "127.0.0.1:0", Net: "udp", Handler: l, NotifyStartedFunc: func() { close(started) },
		TsigSecret: map[string]string{transferKeyName: keys[transferKeyName].secret}, MsgAcceptFunc: func(dns.Header) dns.MsgAcceptAction { return dns.MsgAccept },
	}
	done := make(chan error, 1)
	go func() { done <- server.ListenAndServe() }()
	<-started
	t.Cleanup(func() {
		_ = server.Shutdown()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return netip.MustParseAddrPort(server.PacketConn.LocalAddr().String())
}

func TestNotify(t *testing.T) {
	t.Parallel() // it waits most of the time
	l := &listener{silent: true}
	addr := listenAsSecondary(t, l)
	z := newTransferZone()
	z.step(t, "")
	s := serveTransfers(t, z, TransferConfig{
		Keys:        []TSIGKey{transferKey()},
		Secondaries: []Secondary{{Name: "lab", Address: addr, Zones: []string{"example"}, Key: "transfer.example"}, {Name: "other", Address: addr, Zones: []string{"org"}}},
	}, nil)
	status := func() SecondaryStatus {
		list := s.Secondaries()
		if len(list) != 1 || list[0].Name != "lab" || list[0].Zone != "example" {
			t.Fatalf("secondaries: %+v", list)
		}
		return list[0]
	}
	eventually(t, "the zone", func() bool { return len(s.Secondaries()) == 1 })
	eventually(t, "a silent secondary", func() bool { return status().Attempts > 0 && status().Error != "" })
	if st := status(); !st.AcknowledgedAt.IsZero() || st.IsCurrent() {
		t.Errorf("status %+v", st)
	}
	l.mu.Lock()
	l.silent, l.serial = false, z.serial
	l.mu.Unlock()
	eventually(t, "an acknowledgement after silence", func() bool { st := status(); return st.Acknowledged == z.serial && st.IsCurrent() && st.Error == "" })

	before := func() int { l.mu.Lock(); defer l.mu.Unlock(); return l.notified }()
	const steps = 40
	for range steps {
		z.step(t, "")
	}
	eventually(t, "the last serial", func() bool { st := status(); return st.Acknowledged == z.serial && !st.IsCurrent() })
	l.mu.Lock()
	if told := l.notified - before; told >= steps/2 {
		t.Errorf("%d NOTIFY messages for %d serials in a moment", told, steps)
	}
	if l.unsigned > 0 {
		t.Errorf("%d messages without a valid signature", l.unsigned)
	}
	l.serial = z.serial
	l.mu.Unlock()
	eventually(t, "a secondary that catches up", func() bool { st := status(); return st.IsCurrent() })
}

// acknowledgedFollower returns a secondary that has just acknowledged serial 7 of a zone.
func acknowledgedFollower(t *testing.T) (*notifier, *follower, *followedZone) {
	t.Helper()
	n, err := newNotifier([]Secondary{{Name: "lab", Address: netip.MustParseAddrPort("192.0.2.1:53")}}, nil, discard(), nil)
	if err != nil {
		t.Fatal(err)
	}
	f, z := n.followers[0], &followedZone{SecondaryStatus: SecondaryStatus{Serial: 7}}
	f.zones["example"] = z
	f.notified(due{zone: "example", serial: 7}, nil)
	return n, f, z
}

func TestNoNotifyWithinASecondOfATransfer(t *testing.T) {
	n, f, z := acknowledgedFollower(t)
	n.held("example", f.Address.Addr(), "", 7)
	f.notified(due{zone: "example", serial: 7}, nil) // an acknowledgement may come after the transfer
	z.Serial++
	if d, _ := f.due(z.HeldAt.Add(time.Second - time.Millisecond)); d.notify {
		t.Error("a NOTIFY is due within a second of a transfer")
	}
	if d, _ := f.due(time.Now().Add(time.Second)); !d.notify || d.serial != 8 {
		t.Errorf("after that second, %+v is due", d)
	}
}

func TestASecondaryWithoutTheZoneIsToldAgain(t *testing.T) {
	_, f, z := acknowledgedFollower(t)
	z.toldAt = time.Now().Add(-remindInterval)
	f.checked("example", 0, errors.New("SERVFAIL"))
	d, _ := f.due(time.Now().Add(time.Second))
	if !d.notify {
		t.Fatal("no NOTIFY is due")
	}
	f.notified(d, nil)
	if z.Error != "SERVFAIL" {
		t.Errorf("after the reminder, its error is %q", z.Error)
	}
}

func TestASecondaryThatStaysBehindIsToldAgain(t *testing.T) {
	for name, test := range map[string]struct {
		serves       uint32
		acknowledged time.Duration // from now
		want         bool
	}{
		"behind":                {6, -remindInterval, true},
		"behind, and just told": {6, time.Hour, false},
		"current":               {7, -remindInterval, false},
		"ahead":                 {8, -remindInterval, false},
	} {
		_, f, z := acknowledgedFollower(t)
		z.toldAt = time.Now().Add(test.acknowledged)
		f.checked("example", test.serves, nil)
		if d, _ := f.due(time.Now().Add(time.Second)); d.notify != test.want {
			t.Errorf("%s: %+v is due", name, d)
		}
		f.notified(due{zone: "example", serial: 7}, nil)
		if d, _ := f.due(time.Now().Add(time.Second)); d.notify {
			t.Errorf("%s: a NOTIFY is still due after its acknowledgement", name)
		}
	}
}

// Status and alerts count from the acknowledgement how long a secondary has been behind.
func TestAReminderKeepsTheTimeOfTheAcknowledgement(t *testing.T) {
	_, f, z := acknowledgedFollower(t)
	first := time.Now().Add(-time.Hour)
	z.AcknowledgedAt = first
	if f.notified(due{zone: "example", serial: 7}, nil); !z.AcknowledgedAt.Equal(first) {
		t.Error("a reminder makes the secondary look as if it had just heard of the serial")
	}
	if f.notified(due{zone: "example", serial: 8}, nil); z.AcknowledgedAt.Equal(first) {
		t.Error("a new serial has the time of the one before")
	}
}

func TestALostReminderIsRepeatedUntilItsErrorIsGone(t *testing.T) {
	_, f, z := acknowledgedFollower(t)
	z.needsReminder = true
	f.notified(due{zone: "example", serial: 7}, errors.New("no answer"))
	f.checked("example", 7, nil)
	if d, _ := f.due(time.Now().Add(time.Second)); !d.notify || z.Error == "" {
		t.Errorf("%+v is due, and the status is %+v", d, z.SecondaryStatus)
	}
}

func TestAnAnswerClearsTheErrorOfALostQuestion(t *testing.T) {
	_, f, z := acknowledgedFollower(t)
	f.checked("example", 0, errors.New("no answer"))
	if f.checked("example", 7, nil); z.Error != "" {
		t.Errorf("the status is %+v", z.SecondaryStatus)
	}
}

// TestNotifyComesBack sees that a message that the kernel sent to its own sender acknowledges nothing.
func TestNotifyComesBack(t *testing.T) {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		buf := make([]byte, udpQueryOctets)
		for {
			n, from, err := conn.ReadFromUDP(buf)
			if err != nil {
				return
			}
			_, _ = conn.WriteToUDP(buf[:n], from)
		}
	}()
	f := &follower{Secondary: Secondary{Name: "mirror", Address: conn.LocalAddr().(*net.UDPAddr).AddrPort()}}
	if r, err := f.exchange(t.Context(), new(dns.Msg).SetNotify("example.")); err == nil {
		t.Errorf("taken for an answer: %v", r)
	}
	conn.Close()
	<-done
}

// TestSecondariesChange has a running server tell others than before, and remember what it knows of those that stay.
func TestSecondariesChange(t *testing.T) {
	stays, comes := &listener{}, &listener{}
	lab := Secondary{Name: "lab", Address: listenAsSecondary(t, stays), Key: "transfer.example"}
	z := newTransferZone()
	z.step(t, "")
	cfg := TransferConfig{Keys: []TSIGKey{transferKey()}, Secondaries: []Secondary{lab}}
	s := serveTransfers(t, z, cfg, nil)
	acknowledged := func(name string) (at time.Time) {
		for _, status := range s.Secondaries() {
			if status.Name == name {
				at = status.AcknowledgedAt
			}
		}
		return at
	}
	eventually(t, "the first acknowledges", func() bool { return !acknowledged("lab").IsZero() })
	before := acknowledged("lab")
	cfg.Secondaries = []Secondary{{Name: "new", Address: listenAsSecondary(t, comes), Key: "transfer.example"}, lab}
	apply, err := s.Prepare(RateLimit{}, cfg)
	if err != nil {
		t.Fatal(err)
	}
	if acknowledged("lab") != before || len(s.Secondaries()) != 1 {
		t.Error("what is only prepared is in use")
	}
	apply()
	eventually(t, "the new one acknowledges", func() bool { return !acknowledged("new").IsZero() })
	if acknowledged("lab") != before {
		t.Error("the one that stays was told again")
	}
	cfg.Secondaries[0].Key = "unknown.example"
	if _, err := s.Prepare(RateLimit{}, cfg); err == nil {
		t.Error("a secondary with an unknown key is accepted")
	}
}

func TestNotifyRefusesUnsignedReplies(t *testing.T) {
	keys, err := newTSIGKeys([]TSIGKey{transferKey()})
	if err != nil {
		t.Fatal(err)
	}
	f := &follower{key: keys[transferKeyName]}
	f.Address = listenAsSecondary(t, &listener{omitTSIG: true})
	_, asked := f.ask(t.Context(), "example")
	for _, err := range []error{asked, f.notify(t.Context(), due{zone: "example"})} {
		if err == nil || !strings.Contains(err.Error(), "without a TSIG signature") {
			t.Errorf("an unsigned reply: %v", err)
		}
	}
}
