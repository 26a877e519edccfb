package migration_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

const vectors = "../../../shared/reference/vectors/"

func sameLines(t testing.TB, what, a, b string) {
	t.Helper()
	first, second := strings.Split(a+"\nthe end", "\n"), strings.Split(b+"\nthe end", "\n")
	for i := range min(len(first), len(second)) {
		if first[i] != second[i] {
			t.Fatalf("%s differ in line %d:\n%s\n%s", what, i+1, first[i], second[i])
		}
	}
}

// depositText is a deposit without the dates of its registrars, which were made or enabled at other
// times, and without its counts of what it does not hold.
func depositText(file string) string {
	return regexp.MustCompile(`<rdeRegistrar:(cr|up)Date>[^>]*>|<\?cadastre not_held [^>]*>`).ReplaceAllString(string(must(os.ReadFile(file))), "")
}

func wantEveryState(t testing.TB, deposit string) {
	t.Helper()
	for _, state := range strings.Fields(`"addPeriod" "renewPeriod" "autoRenewPeriod" "transferPeriod" "redemptionPeriod" "pendingRestore" "pendingDelete">end
		"pendingCreate" "pendingUpdate" "pendingTransfer" clientApproved clientRejected clientCancelled serverApproved rdeContact:trnData "clientHold" "serverHold" "inactive"
		has_registry_lock former_name ttl_NS ttl_A idnTableId dsData aName>kept`) {
		if !strings.Contains(deposit, state) {
			t.Errorf("the registry has nothing with %s", state)
		}
	}
}

func wantSchema(t *testing.T, files ...string) {
	t.Run("schema", func(t *testing.T) {
		needVectors(t)
		arguments := append([]string{"--noout", "--stream", "--schema", vectors + "xsd/all-rde.xsd"}, files...)
		if out, err := exec.CommandContext(t.Context(), "xmllint", arguments...).CombinedOutput(); errors.Is(err, exec.ErrNotFound) {
			t.Skip("SKIPPED: xmllint is not installed (Debian: libxml2-utils)")
		} else if err != nil {
			t.Errorf("%v\n%.2000s", err, out)
		}
	})
}

// objects returns every field of every object, but for what deposits never hold.
func (w *world) objects() string {
	var b strings.Builder
	add := func(values ...any) bool {
		b.Write(append(must(json.Marshal(values)), '\n'))
		return true
	}
	w.View(func(tx *store.ReadTx) {
		tx.EachDomain(func(d *registry.Domain) bool {
			periods, waits := d.RGPPeriods(tx.Now()), d.Pending != nil
			d.AuthInfo, d.Graces, d.Pending, d.RestoreAgreed = registry.AuthInfo{}, nil, nil, registry.AgreedPrices{}
			if d.Transfer != nil {
				if d.Transfer.ReservedRow = 0; !d.Transfer.IsPending() {
					d.Transfer.PeriodYears = 0
				}
			}
			return add(d, periods, waits)
		})
		tx.EachHost(func(h *registry.Host) bool { return add(h) })
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			c.AuthInfo, c.IsCopy = registry.AuthInfo{}, false
			return add(c)
		})
	})
	return b.String()
}

func (w *world) zone() string {
	var lines []string
	w.View(func(tx *store.ReadTx) {
		add := func(owner registry.DomainName) bool {
			for _, rr := range zone.Content(tx, tx.TLDs()[0], owner, 7) {
				lines = append(lines, rr.String())
			}
			return true
		}
		add("example")
		tx.EachDomain(func(d *registry.Domain) bool {
			for _, attribute := range d.HostAttributes {
				add(attribute.Name)
			}
			return add(d.Name)
		})
		tx.EachHost(func(h *registry.Host) bool { return add(h.Name) })
	})
	return strings.Join(lines, "\n") + "\n"
}

func TestRoundTrip(t *testing.T) {
	old := live(newWorld(t, date(lifeBegins)), 300)
	file := old.deposit(escrow.Full, old.now())
	wantEveryState(t, depositText(file))
	wantSchema(t, file)
	w, options := newWorld(t, old.now()), migration.Options{Zone: writeFile(t, "zone", old.zone())}
	w.failAfter = 2
	if _, _, err := w.try(deposits(file), options); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("an import that is cut off: %v", err)
	}
	if s := w.take(deposits(file), options); s.Contacts.Present == 0 || s.Domains.Created < 300 || s.Zone == nil {
		t.Errorf("the second run: %+v", s)
	}
	w.View(func(tx *store.ReadTx) {
		_, isCharged := tx.LedgerRow(1)
		for _, r := range tx.Registrars() {
			want(t, "disabled 0 false", r.State, tx.PollQueue(r.ID).Count, isCharged)
		}
	})
	w.enable(registrars()...)
	sameLines(t, "the deposits", depositText(file), depositText(w.deposit(escrow.Full, time.Time{})))
	sameLines(t, "the objects", old.objects(), w.objects())
	sameLines(t, "the zones", old.zone(), w.zone())

	later := old.now().AddDate(0, 2, 0) // transfers end, restores lapse, names are purged
	old.pass(later)
	w.pass(later)
	calls := w.calls
	w.take(deposits(file), migration.Options{}, "deleted or renamed since")
	want(t, fmt.Sprint(calls), w.calls)
	sameLines(t, "the objects two months later", old.objects(), w.objects())
}

func TestMonthOfDifferentials(t *testing.T) { monthOfDifferentials(t, 64) }

func monthOfDifferentials(t *testing.T, domains int) {
	old := live(newWorld(t, date(lifeBegins)), domains)
	files := []string{old.deposit(escrow.Full, old.now())}
	for range 31 {
		old.day(domains/40, domains/8)
		files = append(files, old.deposit(escrow.Diff, old.now()))
	}
	wantSchema(t, files...)
	w := newWorld(t, old.now())
	for lost, text := range map[int]string{0: "has only changes", 3: "one is missing"} {
		_, _, err := w.try(deposits(slices.Delete(slices.Clone(files[:5]), lost, lost+1)...), migration.Options{})
		wantAll(t, fmt.Sprint(err), text)
	}
	want(t, "0", w.calls)
	old.random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	w.take(deposits(files...), migration.Options{})
	w.enable(registrars()...)
	sameLines(t, "the deposits", depositText(old.deposit(escrow.Full, old.now())), depositText(w.deposit(escrow.Full, time.Time{})))
	sameLines(t, "the objects", old.objects(), w.objects())
}

// Each registry makes names at the same places of its log as the one that it was rebuilt from.
func TestNewNamesHaveROIDsAndHistoriesOfTheirOwn(t *testing.T) {
	var file string
	for generation := range 3 {
		w := newWorld(t, date(lifeBegins).AddDate(0, 0, generation))
		w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
		w.enable("registrar-a")
		created := func(label string) *fsmpb.Result {
			return w.do("registrar-a", "domain_create", `"name": "%s-%d.example", "roid": "x"`, label, generation)
		}
		created("before")
		if start := w.now(); file != "" {
			w.pass(start.Add(time.Hour))
			w.take(deposits(file), migration.Options{}, fmt.Sprintf("before-%d.example\tits ROID is I", generation-1))
			w.View(func(tx *store.ReadTx) {
				_, wasThere := tx.Before(start.Add(time.Minute)).Domain("after0-0.example")
				want(t, "false", wasThere)
			})
		}
		for i := range 20 {
			created(fmt.Sprint("after", i))
		}
		w.View(func(tx *store.ReadTx) {
			tx.EachDomain(func(d *registry.Domain) bool {
				var history []string
				tx.History(d.ROID, func(v *store.Version) bool { history = append(history, v.Key); return true })
				want(t, string(d.Name), strings.Join(history, " "))
				return true
			})
		})
		file = w.deposit(escrow.Full, time.Time{})
	}
}
