package growth_test

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/backup"
	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/query/check"
	"cadastre/query/listing"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

var size = flag.Int("names", 300, "the size of the register that TestStoryTenYears keeps")

// maxBytesPerYear is what a year may add for each name.
const maxBytesPerYear = 600

// The first bytes of some keys.
const firstReplicated, archive, awaitingPublication = 0x10, 0x15, 0x9d

// storedBytes returns the bytes of keys and values by table. It leaves out a node's own bookkeeping,
// which is bounded, and the names that await publication, since nothing publishes here.
func (w *world) storedBytes() map[string]int {
	sums := map[string]int{}
	w.view(func(tx *store.ReadTx) {
		tx.EachStoredRow(func(key, value []byte) bool {
			switch table := key[0]; {
			case table == archive:
				sums[fmt.Sprintf("%x", key[1:2])] += len(key) + len(value)
			case table >= firstReplicated && table != awaitingPublication:
				sums[fmt.Sprintf("%x", key[:1])] += len(key) + len(value)
			}
			return true
		})
	})
	return sums
}

func (w *world) list(kind registry.ObjectKind, registrar string, isCount bool) float64 {
	filter, err := listing.NewFilter(kind)
	if err != nil || filter.Set("registrar", registrar) != nil {
		w.Fatal(kind, registrar, err)
	}
	return w.rowsRead(func(tx *store.ReadTx) error {
		if isCount {
			_, err := filter.Count(w.Context(), tx)
			return err
		}
		return filter.Each(w.Context(), tx, func([]string) bool { return true })
	})
}

// writeReport returns the rows that a report of the last whole month reads, and its lines.
func (w *world) writeReport(r report.Request) (rows, lines float64) {
	var out strings.Builder
	r.Month = report.MonthOf(w.now).Add(-1)
	rows = w.rowsRead(func(tx *store.ReadTx) error { return report.Write(w.Context(), tx, &r, &out) })
	return rows, float64(strings.Count(out.String(), "\n"))
}

func (w *world) deposit(kind escrow.Type, at time.Time, out io.Writer) float64 {
	return w.rowsRead(func(tx *store.ReadTx) error {
		_, err := escrow.Write(w.Context(), tx, &escrow.Request{TLD: "example", Type: kind, At: at, AllRegistrars: true}, out)
		return err
	})
}

// objects counts the domains and contacts of a registrar, or of all.
func (w *world) objects(registrar string) (count float64) {
	add := func(p *registry.Provenance) bool {
		if registrar == "" || string(p.Sponsor) == registrar {
			count++
		}
		return true
	}
	w.view(func(tx *store.ReadTx) {
		tx.EachDomain(func(d *registry.Domain) bool { return add(&d.Provenance) })
		tx.EachContactFrom("", "", func(c *registry.Contact) bool { return add(&c.Provenance) })
	})
	return count
}

// move gives all of a registrar to the one without names, and returns the rows that this reads.
func (w *world) move(from string) float64 {
	rows := w.rowsOf(func() {
		w.operate(&fsmpb.Command{Body: &fsmpb.Command_RegistrarMove{RegistrarMove: &fsmpb.RegistrarMove{Id: from, To: registrarID(registrars)}}})
		w.settle()
	})
	if left := w.objects(from); left > 0 {
		w.Errorf("%s has %v objects after its move", from, left)
	}
	return rows
}

// jobsOfRegistrar returns the rows that the jobs of registrar-1 read, and the others that concern
// no whole TLD. It ends with the move of that registrar.
func (w *world) jobsOfRegistrar() map[string]float64 {
	id := registrarID(1)
	statement, lines := w.writeReport(report.Request{Kind: report.AccountStatement, Registrar: registry.RegistrarID(id)})
	jobs := map[string]float64{
		"statement, for each line":         statement / lines,
		"list of domains":                  w.list(registry.KindDomain, id, false),
		"count of domains":                 w.list(registry.KindDomain, id, true),
		"list of hosts":                    w.list(registry.KindHost, id, false),
		"first message of an unread queue": w.rowsOf(func() { w.acknowledge(registrarID(0)) }),
	}
	objects := w.objects(id)
	jobs["move, for each object"] = w.move(id) / objects
	return jobs
}

// jobs adds those of the TLD. Nobody deletes contacts here, so a deposit has more of them each year.
func (w *world) jobs() map[string]float64 {
	w.now = time.Date(w.now.Year()+1, time.January, 2, 1, 0, 0, 0, time.UTC)
	w.settle()
	transactions, _ := w.writeReport(report.Request{Kind: report.Transactions, TLD: "example"})
	jobs := map[string]float64{
		"report of transactions, for each name": transactions / float64(len(w.names)),
		"full deposit, for each object":         w.deposit(escrow.Full, w.now.Truncate(day), io.Discard) / w.objects(""),
		"first differential, for each object":   w.deposit(escrow.Diff, w.now.Truncate(day), io.Discard) / w.objects(""),
	}
	maps.Copy(jobs, w.jobsOfRegistrar())
	maps.Copy(jobs, w.dailyJobs())
	jobs["ticks of a day with retention"] = w.retentionOfADay()
	return jobs
}

// compareJobs allows for chance: which names are due in a month, and what they went through.
func compareJobs(t *testing.T, small, large map[string]float64, slack float64) {
	for _, job := range slices.Sorted(maps.Keys(small)) {
		t.Logf("rows read: %-45s %8.1f %8.1f", job, small[job], large[job])
		if large[job] > slack*small[job] || small[job] == 0 {
			t.Errorf("%s: %.1f rows have become %.1f", job, small[job], large[job])
		}
	}
}

func (w *world) check() {
	w.view(func(tx *store.ReadTx) {
		if err := check.Run(w.Context(), tx, check.Options{Skip: []check.Part{check.PartZones}}, func(p check.Problem) { w.Error(p) }); err != nil {
			w.Error(err)
		}
	})
}

// TestStoryTenYears compares the end of the first year of renewals with that of the tenth.
func TestStoryTenYears(t *testing.T) {
	young, old := newWorld(t, registry.MaxFeatureLevel), newWorld(t, registry.MaxFeatureLevel)
	for range 2 {
		young.passYear(*size)
	}
	old.passYear(*size)
	before := old.storedBytes()
	for range 10 {
		old.passYear(*size)
	}
	after, perYear := old.storedBytes(), 0.0
	for _, table := range slices.Sorted(maps.Keys(after)) {
		grown := float64(after[table]-before[table]) / 10 / float64(*size)
		if perYear += grown; grown >= 1 {
			t.Logf("table %s: %.0f bytes for each name and year", table, grown)
		}
	}
	t.Logf("all tables: %.0f bytes for each name and year", perYear)
	if perYear > maxBytesPerYear {
		t.Errorf("a year adds %.0f bytes for each name, want at most %d", perYear, maxBytesPerYear)
	}
	old.backUpTwoDays()
	compareJobs(t, young.jobs(), old.jobs(), 1.35)
	old.check()
}

// backUpTwoDays saves incremental backups before and after the work of an average day.
func (w *world) backUpTwoDays() {
	dir, previous := w.TempDir(), ""
	save := func(name string) (written int64) {
		w.now = w.now.Add(day)
		w.settle()
		cfg := backup.SaveIncrementConfig{Path: filepath.Join(dir, name), Previous: previous, Unusable: func(err error) { w.Error(err) }}
		w.view(func(tx *store.ReadTx) {
			info, err := backup.SaveIncrement(w.Context(), tx, cfg)
			if err != nil {
				w.Fatal(err)
			}
			written, previous = info.Increment.WrittenBytes, cfg.Path
		})
		return written
	}
	whole := save("monday")
	for at := range (len(w.names) + 364) / 365 {
		w.work(at)
	}
	daily := save("tuesday")
	w.Logf("backups: the first writes %d bytes, the next day's %d", whole, daily)
	if daily > whole/20 {
		w.Errorf("the backup of one day has %d bytes, and a whole one %d", daily, whole)
	}
}

// TestJobsBesideOthers gives registrar-1 twenty names, and registrar-0 either two hundred or two
// thousand. All use one name server in the zone.
func TestJobsBesideOthers(t *testing.T) {
	jobs := func(others int) map[string]float64 {
		w := newWorld(t, registry.MaxFeatureLevel)
		w.createHolder(registrarID(1))
		glue := "ns." + w.createName(nil)
		w.send(registrarID(1), &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: glue, Roid: "H", Addresses: [][]byte{{9, 9, 9, 7}}}}})
		for range 19 {
			w.createName([]string{glue})
		}
		for i := range others {
			if i%10 == 0 {
				w.createHolder(registrarID(0))
				w.createHost(registrarID(0), fmt.Sprintf("ns.other-%d.net", i))
			}
			w.names = append(w.names, w.createName([]string{glue}))
		}
		w.now = w.now.AddDate(0, 1, 0)
		w.settle()
		for _, name := range w.names[:others/100] { // messages for registrar-0; the first request is to follow the move
			d, _ := w.idle(name)
			code := w.code()
			w.update(d, &fsmpb.DomainUpdate{AuthInfo: code})
			w.requestTransfer(name, map[bool]string{true: registrarID(1), false: registrarID(2)}[name == w.names[0]], code)
		}
		records := w.rowsRead(func(tx *store.ReadTx) error {
			tld, _ := tx.TLD("example")
			_, err := zone.Records(tx, tld, registry.DomainName(glue), 1)
			return err
		})
		jobs := w.jobsOfRegistrar()
		jobs["addresses of a host that all names use"] = records
		if d, _ := w.idle(w.names[0]); string(d.Transfer.Requester) != registrarID(registrars) {
			t.Errorf("after the move, %s requests the transfer", d.Transfer.Requester)
		}
		w.check()
		return jobs
	}
	compareJobs(t, jobs(200), jobs(2000), 1.1)
}

// past is all that the manual lets one ask of the time before an entry.
func (w *world) past(before uint64, midnights []time.Time) map[string]string {
	answers := map[string]string{}
	for _, at := range midnights {
		for _, kind := range []escrow.Type{escrow.Full, escrow.Diff} {
			var out bytes.Buffer
			w.deposit(kind, at, &out)
			answers[fmt.Sprint("deposit ", kind, at)] = out.String()
		}
	}
	w.view(func(tx *store.ReadTx) {
		var text strings.Builder
		tx.ChangesFrom(0, func(index uint64, changes []store.Change) bool {
			for _, c := range changes {
				if index < before && c.Content != nil {
					fmt.Fprintln(&text, c.ROID, *c.Content, tx.PostingsOf(index))
				}
			}
			return index < before
		})
		answers["changes"] = text.String()
		for _, at := range midnights {
			for _, r := range []report.Request{{Kind: report.Transactions, TLD: "example"}, {Kind: report.AccountStatement, Registrar: "registrar-1"}} {
				text.Reset()
				r.Month = report.MonthOf(at)
				if err := report.Write(w.Context(), tx, &r, &text); err != nil {
					w.Error(err)
				}
				answers[r.FileName()] = text.String()
			}
		}
	})
	return answers
}

// TestStoryConversionKeepsThePast writes three years at the level of the last release, and raises it.
func TestStoryConversionKeepsThePast(t *testing.T) {
	w := newWorld(t, 5)
	var midnights []time.Time
	for range 3 {
		w.passYear(100)
		midnights = append(midnights, w.now.Truncate(day).Add(-100*day))
	}
	w.settle()
	last, size := w.index+1, w.storedBytes()["40"]
	before := w.past(last, midnights)
	w.raise(registry.MaxFeatureLevel)
	ticks := 0
	for hasMore := true; hasMore; ticks++ {
		hasMore = w.tick()
		if ticks == 0 && !maps.Equal(before, w.past(last, midnights)) {
			t.Error("the past reads differently during the conversion")
		}
	}
	for question, answer := range w.past(last, midnights) {
		if answer != before[question] || answer == "" {
			t.Errorf("%s differs after the conversion", question)
		}
	}
	if now := w.storedBytes()["40"]; now > size/3 || ticks < 2 {
		t.Errorf("versions had %d bytes, and have %d after %d ticks", size, now, ticks)
	}
	w.check()
}

// TestStoryPastStaysAsItWas asks about the end of each year at once, when nothing has changed since,
// and again after the last year, when the rows are in blocks and the answers come from the indexes
// of the past.
func TestStoryPastStaysAsItWas(t *testing.T) {
	w := newWorld(t, registry.MaxFeatureLevel)
	ask := func(before uint64, midnight time.Time) map[string]string {
		answers := w.past(before, []time.Time{midnight.Add(-35 * day)})
		var out bytes.Buffer
		w.deposit(escrow.Full, midnight, &out)
		answers["deposit of the last midnight"] = out.String()
		return answers
	}
	var again []func()
	for year := range 3 {
		w.passYear(100)
		w.now = w.now.Truncate(day).Add(day)
		w.settle()
		before, midnight := w.index+1, w.now
		then := ask(before, midnight)
		again = append(again, func() {
			for question, answer := range ask(before, midnight) {
				if answer != then[question] || answer == "" {
					t.Errorf("year %d: %s has changed", year, question)
				}
			}
		})
	}
	w.passYear(100)
	for _, compare := range again {
		compare()
	}
}

// TestErasureReachesIntoBlocks erases a contact whose versions were compressed with those of others.
func TestErasureReachesIntoBlocks(t *testing.T) {
	w := newWorld(t, registry.MaxFeatureLevel)
	emails := map[string]string{}
	for range 3 {
		w.createHolder(registrarID(1))
		w.view(func(tx *store.ReadTx) {
			c, _ := tx.Contact(registry.ContactID(w.holder))
			emails[w.holder] = c.Email
		})
	}
	const erased = "C000000002"
	w.send(registrarID(1), &fsmpb.Command{Body: &fsmpb.Command_ContactDelete{ContactDelete: &fsmpb.ContactDelete{Id: erased}}})
	w.now = w.now.Add(day)
	w.settle()
	expect := func(isErased bool) {
		t.Helper()
		var all, outsideBlocks []byte
		w.view(func(tx *store.ReadTx) {
			tx.EachRow(func(key string, value []byte) { all = append(append(all, key...), value...) })
			tx.EachStoredRow(func(key, value []byte) bool {
				if key[0] != archive {
					outsideBlocks = append(append(outsideBlocks, key...), value...)
				}
				return true
			})
		})
		for id, email := range emails {
			if isThere := bytes.Contains(all, []byte(email)); isThere == (isErased && id == erased) {
				t.Errorf("the address of %s is in the state: %v", id, isThere)
			}
		}
		if bytes.Contains(outsideBlocks, []byte(emails[erased])) {
			t.Error("the deleted contact's address is outside the blocks")
		}
	}
	expect(false)
	w.operate(&fsmpb.Command{Body: &fsmpb.Command_ContactErase{ContactErase: &fsmpb.ContactErase{Id: erased}}})
	w.settle()
	expect(true)
	w.check()
}
