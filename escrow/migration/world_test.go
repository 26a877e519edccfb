package migration_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
	"cadastre/zone"
)

// world is a registry of the TLD example with a manual clock, and no cluster around it.
type world struct {
	*logtest.Registry
	// calls counts the imports that were written; with failAfter of them the next one fails.
	calls, failAfter int
	// objectsSent counts the objects in those imports, and saysYes is the answer to their questions.
	objectsSent int
	saysYes     bool
	importing   sync.Mutex
	// afterWrite runs after each import that was written, and unpublished is why the zone is behind.
	afterWrite  func()
	unpublished string
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func date(s string) time.Time { return must(time.Parse(time.DateOnly, s)) }

func openWorld(t testing.TB, dir string) *world {
	return &world{Registry: logtest.New(t, logtest.Empty(), logtest.Level(0), logtest.InDir(dir))}
}

func newWorld(t testing.TB, now time.Time) *world { return newWorldWith(t, now, false) }

func newWorldWith(t testing.TB, now time.Time, hostAttributes bool) *world {
	w := openWorld(t, t.TempDir())
	w.do("system", "cluster_init", `"cluster_id": "12345678", "clock_mode": 2, "clock_start_ms": %d, "feature_level": %d, "first_node": {"id": "n1", "role": 1}`, now.UnixMilli(), registry.MaxFeatureLevel)
	w.setPolicy(func(p *registry.TLDPolicy) {
		if usualPolicy(p); hostAttributes {
			p.HostAttributes, p.SacrificialDomain = true, ""
		}
	})
	return w
}

func usualPolicy(p *registry.TLDPolicy) {
	p.AutoRenew, p.AllowPrivateAddresses, p.RegistrantRequired = true, true, true
	p.AddGraceDays, p.RenewGraceDays, p.AutoRenewGraceDays, p.TransferGraceDays, p.RedemptionDays, p.PendingDeleteDays = 5, 5, 45, 5, 7, 5
	p.TransferPendingDays, p.RestoreReportDays, p.MaxNameServers, p.MaxContacts, p.MaxDelegationSigners = 3, 4, 4, 3, 3
	p.ReservedLabels, p.SacrificialDomain, p.IDNTables = []string{"www"}, "lame-hosts.example", []string{"de"}
	p.TTLBounds = []registry.TTLBounds{{Type: registry.RecordNS, Min: 60, Max: 86400}, {Type: registry.RecordA, Min: 60, Max: 86400}}
}

func (w *world) setPolicy(change func(*registry.TLDPolicy)) {
	w.T.Helper()
	p := registry.TLDPolicy{
		ROIDSuffix: "EX", Currency: "EUR", CreatePriceMinor: 10, RenewPriceMinor: 7, TransferPriceMinor: 9, RestorePriceMinor: 40, MinPeriodYears: 1, MaxPeriodYears: 10,
		ApexServers: []registry.ApexServer{{Name: "a.nic.test"}}, SOAMName: "a.nic.example", SOARName: "h.nic.example", SOARefreshSeconds: 1, SOARetrySeconds: 1,
		SOAExpireSeconds: 1, SOAMinimumSeconds: 1, ApexTTLSeconds: 1, DelegationTTLSeconds: 3600,
	}
	w.View(func(tx *store.ReadTx) {
		if tld, found := tx.TLD("example"); found {
			p = tld.Policy
		}
	})
	change(&p)
	w.do("operator", "tld_put", `"name": "example", "roid": "T1", "policy": %s`, must(protojson.Marshal(core.PolicyToProto(&p))))
}

func (w *world) now() (now time.Time) {
	w.View(func(tx *store.ReadTx) { now = tx.Now() })
	return now
}

func command[S ~string](actor S, verb, fields string, args ...any) *fsmpb.Command {
	c := must(logtest.Parse(string(actor), fmt.Sprintf("%q: {%s}", verb, fmt.Sprintf(fields, args...))))
	if actor == "operator" {
		c.Reason = "a test"
	}
	return c
}

func (w *world) do(actor, verb, fields string, args ...any) *fsmpb.Result {
	w.T.Helper()
	return w.MustApply(command(actor, verb, fields, args...))
}

// pass lets time pass, with all that falls due.
func (w *world) pass(until time.Time) {
	w.do("operator", "clock_set", `"time_ms": %d`, until.UnixMilli())
	for busy := true; busy; {
		busy = w.do("system", "tick", "").GetMoreDue() || w.now().Before(until)
	}
}

// enable makes sure that the registrars are there, active and rich.
func (w *world) enable(ids ...string) {
	for i, id := range ids {
		var currency string
		w.View(func(tx *store.ReadTx) { currency = tx.TLDs()[0].Policy.Currency })
		w.Apply(command("operator", "registrar_create", `"id": %q, "roid": "R%d", "name": "Söhne & Töchter", "iana_id": %d, "currency": %q, "tlds": ["example"],
			"email": "a@b.test", "public": {"street": "Weg 1\nHof", "city": "Köln", "country_code": "DE", "phone": "+49.1234", "whois_server": "whois.b.test"}`, id, i, 100+i, currency))
		w.do("operator", "registrar_update", `"id": %q, "state": 1, "deposit_minor": 10000000000`, id)
	}
}

func (w *world) Import(_ context.Context, imports []*fsmpb.ObjectImport, mode migration.Mode) (results []*fsmpb.Result, err error) {
	w.importing.Lock()
	defer w.importing.Unlock()
	var commands []*fsmpb.Command
	for _, c := range imports {
		switch mode {
		case migration.Check:
			w.View(func(tx *store.ReadTx) { results = append(results, fsm.Rules().CheckImport(tx, c)) })
		case migration.ReadBack:
			w.View(func(tx *store.ReadTx) { results = append(results, fsm.Rules().ReadBackImport(tx, c)) })
		default:
			w.objectsSent += len(c.GetObjects())
		}
		sent := command("operator", "object_import", "")
		sent.Body = &fsmpb.Command_ObjectImport{ObjectImport: c}
		commands = append(commands, sent)
	}
	if mode != migration.Write {
		return results, nil
	}
	if results = w.Apply(commands...); w.afterWrite != nil {
		w.afterWrite()
	}
	if w.calls++; w.calls == w.failAfter {
		return nil, os.ErrDeadlineExceeded
	}
	return results, nil
}

func (w *world) AwaitZone(context.Context, registry.DomainName) (string, error) {
	return w.unpublished, nil
}

// EachPublished gives what a publisher would have.
func (w *world) EachPublished(_ context.Context, name registry.DomainName, fn func(*zone.Record)) error {
	w.View(func(tx *store.ReadTx) {
		tld, _ := tx.TLD(name)
		owners := []registry.DomainName{name}
		for _, r := range tld.Policy.Records {
			owners = append(owners, r.Name)
		}
		tx.EachDomainAfter("", func(d *registry.Domain) bool {
			owners = append(append(owners, d.Name, registry.ParkedWWW(d.Name)), d.NameServerNames()...)
			return true
		})
		for _, owner := range slices.Compact(slices.Sorted(slices.Values(owners))) {
			if in, found := tx.TLDOf(owner); owner != name && (!found || in.Name != name) {
				continue
			}
			for _, rr := range zone.Content(tx, tld, owner, 0) {
				fn(must(zone.RecordOf(rr)))
			}
		}
	})
	return nil
}

func (w *world) Reserve(_ context.Context, tld registry.DomainName, labels []string, class registry.ReservedClass) error {
	c := command("operator", "reserved_load", `"tld": %q`, tld)
	c.GetReservedLoad().Labels, c.GetReservedLoad().Class = labels, uint32(class)
	return fsm.ResultError(w.Apply(c)[0])
}

// try imports, and returns the report too.
func (w *world) try(source migration.Source, options migration.Options) (*migration.Summary, string, error) {
	var report strings.Builder
	options.Registry, options.Follower, options.Report, options.Now = w, w, &report, w.now()
	options.Level, options.Dir = cmp.Or(options.Level, registry.MaxFeatureLevel), cmp.Or(options.Dir, w.T.TempDir())
	options.TLDs, options.Registrars = map[registry.DomainName]*registry.TLD{}, map[registry.RegistrarID]*registry.Registrar{}
	w.View(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			options.TLDs[tld.Name] = tld
		}
		for _, r := range tx.Registrars() {
			options.Registrars[r.ID] = r
		}
	})
	summary, err := migration.Run(context.Background(), source, &options)
	return summary, report.String(), err
}

// take imports. Each misfit must hold one of the texts, and each text must be in the report.
func (w *world) take(source migration.Source, options migration.Options, texts ...string) *migration.Summary {
	w.T.Helper()
	summary, report, err := w.try(source, options)
	if err != nil {
		w.T.Fatal(err)
	}
	for line := range strings.Lines(report) {
		isExpected := strings.HasPrefix(line, "note\t") || strings.HasPrefix(line, "accepted\t")
		for _, text := range texts {
			isExpected = isExpected || strings.Contains(line, text)
		}
		if !isExpected {
			w.T.Errorf("the report says: %s", line)
		}
	}
	wantAll(w.T, report, texts...)
	return summary
}

func wantAll(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func deposits(files ...string) *migration.Deposits { return &migration.Deposits{Files: files} }

// deposit writes one of a midnight, or of now, and returns the file.
func (w *world) deposit(kind escrow.Type, at time.Time) string {
	f := must(os.Create(filepath.Join(w.T.TempDir(), "deposit.xml")))
	defer func() { _ = f.Close() }()
	w.View(func(tx *store.ReadTx) {
		services := escrow.Services{Objects: []string{"urn:ietf:params:xml:ns:domain-1.0"}}
		must(escrow.Write(context.Background(), tx, &escrow.Request{TLD: "example", Type: kind, At: at, AllRegistrars: true, EPP: services}, f))
	})
	return f.Name()
}

func (w *world) domain(name registry.DomainName) (d *registry.Domain) {
	w.T.Helper()
	if w.View(func(tx *store.ReadTx) { d, _ = tx.Domain(name) }); d == nil {
		w.T.Fatalf("%s is not registered", name)
	}
	return d
}

func (w *world) contact(id registry.ContactID) (c *registry.Contact) {
	w.T.Helper()
	if w.View(func(tx *store.ReadTx) { c, _ = tx.Contact(id) }); c == nil {
		w.T.Fatalf("there is no contact %q", id)
	}
	return c
}

func (w *world) addresses(name registry.DomainName) (text string) {
	w.View(func(tx *store.ReadTx) {
		if host, found := tx.Host(name); found {
			text = fmt.Sprint(host.Addresses)
		}
	})
	return text
}

func writeFile(t testing.TB, path, content string) string {
	t.Helper()
	if !filepath.IsAbs(path) {
		path = filepath.Join(t.TempDir(), path)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// want compares what values print as.
func want(t testing.TB, text string, values ...any) {
	t.Helper()
	if got := strings.TrimSpace(strings.ReplaceAll(fmt.Sprintln(values...), " +0000 UTC", "")); got != text {
		t.Errorf("got  %s\nwant %s", got, text)
	}
}
