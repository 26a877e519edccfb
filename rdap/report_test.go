package rdap_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"cadastre/rdap"
	"cadastre/registry"
	"cadastre/store"
)

const reportPath = "/reports/domains.csv"

// TestReportOfDomains: a registrar gets its own names, by the filters of the command line.
func TestReportOfDomains(t *testing.T) {
	w := newWorld(t, func(cfg *rdap.Config) {
		st, _ := cfg.Viewer.(*store.Store)
		if err := st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(2, 1)
			tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "OTHER", Sponsor: "reg-b"}, Name: "other.example", TLD: "example"})
			tx.EndEntry()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
	out := w.ask(reportPath, "reg-a", registrarFingerprint)
	if got := out.Header().Get("Content-Type"); out.Code != http.StatusOK || !strings.HasPrefix(got, "text/csv") {
		t.Fatalf("the answer is %d, %s: %s", out.Code, got, out.Body)
	}
	lines := strings.Split(strings.TrimSpace(out.Body.String()), "\n")
	if lines[0] != "name,sponsor,statuses,created_at,updated_at,expires_at,free_at,registrant,name_servers" || len(lines) != 9 {
		t.Errorf("the report is\n%s", out.Body)
	}
	if want := "one.example,reg-a,ok,2026-01-02T03:04:05Z,2026-01-02T03:05:05Z,2027-01-02T03:04:05Z,,c-one,ns1.one.example ns.elsewhere.test"; !strings.Contains(out.Body.String(), "\n"+want+"\n") {
		t.Errorf("the report has no line\n%s\nbut\n%s", want, out.Body)
	}
	for _, test := range []struct {
		query, registrar string
		fingerprint      []byte
		status           int
		want             string
	}{
		{"", "reg-b", otherFingerprint, 200, "other.example"},
		{"?tld=thin", "reg-a", registrarFingerprint, 200, "one.thin"},
		{"?status=clientHold&registrar=reg-a", "reg-a", registrarFingerprint, 200, "held.example"},
		{"?expires_before=2026-02-30", "reg-a", registrarFingerprint, 400, "expires_before"},
		{"?colour=red", "reg-a", registrarFingerprint, 400, "expires_before"},
		{"?tld=thin&tld=example", "reg-a", registrarFingerprint, 400, "twice"},
		{"?tld=nowhere", "reg-a", registrarFingerprint, 404, "no such TLD"},
		{"?registrar=reg-b", "reg-a", registrarFingerprint, 403, "own names"},
		{"", "", nil, 403, "pinned"},
		{"", "reg-a", otherFingerprint, 403, "pinned"},
		{"", "", grantFingerprint, 403, "pinned"},
	} {
		out := w.ask(reportPath+test.query, test.registrar, test.fingerprint)
		if out.Code != test.status || !strings.Contains(out.Body.String(), test.want) {
			t.Errorf("%q by %q is answered %d, want %d with %q: %s", test.query, test.registrar, out.Code, test.status, test.want, out.Body)
		}
		if test.status == 200 && strings.Count(out.Body.String(), "\n") != 2 {
			t.Errorf("%q by %q lists\n%s", test.query, test.registrar, out.Body)
		}
	}
	if got := w.ask("/reports/hosts.csv", "reg-a", registrarFingerprint).Code; got != http.StatusNotFound {
		t.Errorf("another report is answered %d", got)
	}
}

// TestReportsNeedAPinnedCertificate also of registrars that EPP knows by any certificate in their
// name.
func TestReportsNeedAPinnedCertificate(t *testing.T) {
	w := newWorld(t, func(cfg *rdap.Config) {
		st, _ := cfg.Viewer.(*store.Store)
		if err := st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(2, 1)
			tx.PutRegistrar(&registry.Registrar{ID: "reg-c", ROID: "R3-REG", State: registry.RegistrarActive})
			tx.EndEntry()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
	if out := w.ask(reportPath, "reg-c", otherFingerprint); out.Code != http.StatusForbidden || !strings.Contains(out.Body.String(), "pinned") {
		t.Errorf("it is answered %d: %s", out.Code, out.Body)
	}
}

func TestReportsAreNotForARegistrarInTesting(t *testing.T) {
	w := newWorld(t, func(cfg *rdap.Config) {
		st, _ := cfg.Viewer.(*store.Store)
		if err := st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(2, 1)
			tx.PutRegistrar(&registry.Registrar{ID: "reg-c", ROID: "R3-REG", State: registry.RegistrarTesting, CertificateSHA256: [][]byte{otherFingerprint}})
			tx.EndEntry()
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
	if out := w.ask(reportPath, "reg-c", otherFingerprint); out.Code != http.StatusForbidden || !strings.Contains(out.Body.String(), "not activated") {
		t.Errorf("it is answered %d: %s", out.Code, out.Body)
	}
}

// slow holds back long views until it is let go.
type slow struct {
	*store.Store
	begun, goOn chan struct{}
}

func (s *slow) LongView(ctx context.Context, fn func(context.Context, *store.ReadTx) error) error {
	s.begun <- struct{}{}
	<-s.goOn
	return s.Store.LongView(ctx, fn)
}

// TestOneReportAtATime: a registrar's second one is refused until its first is out. Another registrar need not wait.
func TestOneReportAtATime(t *testing.T) {
	state := &slow{begun: make(chan struct{}), goOn: make(chan struct{})}
	w := newWorld(t, func(cfg *rdap.Config) {
		state.Store, _ = cfg.Viewer.(*store.Store)
		cfg.Viewer = state
	})
	first := make(chan int)
	ask := func() { first <- w.ask(reportPath, "reg-a", registrarFingerprint).Code }
	go ask()
	<-state.begun
	if out := w.ask(reportPath, "reg-a", registrarFingerprint); out.Code != http.StatusTooManyRequests || out.Header().Get("Retry-After") == "" {
		t.Errorf("a second report is answered %d %v", out.Code, out.Header())
	}
	other := make(chan int)
	go func() { other <- w.ask(reportPath, "reg-b", otherFingerprint).Code }()
	select {
	case <-state.begun:
	case got := <-other:
		t.Fatalf("another registrar is answered %d", got)
	}
	if out := w.ask(reportPath, "", nil); out.Code != http.StatusForbidden {
		t.Errorf("the public is answered %d", out.Code)
	}
	state.goOn <- struct{}{}
	state.goOn <- struct{}{}
	if got, others := <-first, <-other; got != http.StatusOK || others != http.StatusOK {
		t.Errorf("the first is answered %d, and the other registrar %d", got, others)
	}
	go ask()
	<-state.begun
	state.goOn <- struct{}{}
	if got := <-first; got != http.StatusOK {
		t.Errorf("the next is answered %d", got)
	}
}
