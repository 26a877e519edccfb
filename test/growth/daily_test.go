package growth_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// changesOfADay is how many names are registered and updated on the day that jobs follow.
const changesOfADay = 10

func (w *world) nextDay() {
	w.now = w.now.Truncate(day).Add(day)
	w.settle()
}

// dailyJobs returns the rows that the jobs read which follow the changes, after a day with some.
func (w *world) dailyJobs() map[string]float64 {
	w.nextDay()
	request := escrow.Request{TLD: "example", Type: escrow.Full, At: w.now, AllRegistrars: true, Cache: &escrow.Cache{}}
	var deposit strings.Builder
	write := func(tx *store.ReadTx) error {
		deposit.Reset()
		_, err := escrow.Write(w.Context(), tx, &request, &deposit)
		return err
	}
	w.rowsRead(write)
	file := filepath.Join(w.TempDir(), "sums")
	if sums, _ := w.readLedger(file); sums.Save(1) != nil {
		w.Error("the sums of the ledger were not saved")
	}
	w.createHolder(registrarID(2))
	for range changesOfADay {
		d, _ := w.idle(w.createName(nameServers(0)))
		w.update(d, &fsmpb.DomainUpdate{AuthInfo: w.code()})
	}
	w.nextDay()
	request.Type, request.At = escrow.Diff, w.now
	_, afterStart := w.readLedger(file)
	rows := w.rowsRead(write)
	objects := strings.Count(deposit.String(), ":roid>")/2 + strings.Count(deposit.String(), ":delete>")/2
	return map[string]float64{"differential deposit, for each object in it": rows / float64(objects), "sums of the ledger after a start": afterStart}
}

// readLedger does what a node does after a start, and returns the rows that this reads.
func (w *world) readLedger(file string) (*ledger.Ledger, float64) {
	sums := &ledger.Ledger{File: file}
	return sums, w.rowsRead(func(tx *store.ReadTx) error {
		sums.ReadOn(tx, 1<<30)
		return nil
	})
}

// retentionOfADay sets a period for history, and returns the rows that the ticks of a later day read:
// the least of five, as other work is due on some. A contact is updated on each day.
func (w *world) retentionOfADay() float64 {
	w.operate(&fsmpb.Command{Body: &fsmpb.Command_RetentionSet{RetentionSet: &fsmpb.RetentionSet{History: "30d"}}})
	w.createHolder(registrarID(2))
	var days []float64
	for range 35 {
		email := w.letters(10) + "@mail.test"
		w.send(w.sponsor, &fsmpb.Command{Body: &fsmpb.Command_ContactUpdate{ContactUpdate: &fsmpb.ContactUpdate{Id: w.holder, Email: &email}}})
		days = append(days, w.rowsOf(w.nextDay))
	}
	erased := 0
	w.view(func(tx *store.ReadTx) {
		c, _ := tx.Contact(registry.ContactID(w.holder))
		tx.History(c.ROID, func(v *store.Version) bool {
			if v.Contact().Email == registry.ErasedEmail {
				erased++
			}
			return true
		})
	})
	if erased != 5 { // those that were replaced on the first five days
		w.Errorf("%d addresses are erased, want 5", erased)
	}
	return slices.Min(days[30:])
}

// TestStoryDailyJobsBesideOthers has either a hundred or a thousand other names, to which nothing happens.
// Each has a contact, an organisation of its registrar, a hold, and a name server in the zone.
func TestStoryDailyJobsBesideOthers(t *testing.T) {
	jobs := func(others int) map[string]float64 {
		w := newWorld(t, registry.MaxFeatureLevel)
		w.createHolder(registrarID(1))
		glue := "ns." + w.createName(nil)
		w.send(registrarID(1), &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: glue, Roid: "H", Addresses: [][]byte{{9, 9, 9, 7}}}}})
		w.createOrg(registrarID(1), "own")
		for i := range others {
			w.createHolder(registrarID(0))
			w.createOrg(registrarID(0), fmt.Sprint("other-", i))
			d, _ := w.idle(w.createName([]string{glue}))
			w.update(d, &fsmpb.DomainUpdate{AddStatuses: []string{"clientHold"}})
			w.names = append(w.names, string(d.Name))
		}
		w.now = w.now.AddDate(0, 2, 0)
		w.settle()
		jobs := w.dailyJobs()
		jobs["addresses of a host whose users are on hold"] = w.addresses(glue, false)
		slices.Sort(w.names)
		last, _ := w.idle(w.names[others-1])
		w.update(last, &fsmpb.DomainUpdate{RemoveStatuses: []string{"clientHold"}})
		jobs["addresses of a host whose last user is not"] = w.addresses(glue, true)
		w.view(func(tx *store.ReadTx) {
			if users := tx.HostUsers(registry.DomainName(glue), others+1); fmt.Sprint(users) != fmt.Sprint(w.names) {
				t.Errorf("the host has the users %v, want %v", users, w.names)
			}
		})
		jobs["ticks of a day with retention"] = w.retentionOfADay()
		jobs["move of a name and an organisation"] = w.move(registrarID(1))
		w.view(func(tx *store.ReadTx) {
			if o, _ := tx.Org("own"); string(o.Sponsor) != registrarID(registrars) {
				t.Errorf("after the move, the organisation is of %s", o.Sponsor)
			}
		})
		w.check()
		return jobs
	}
	compareJobs(t, jobs(100), jobs(1000), 1.1)
}

func (w *world) createOrg(registrar, id string) {
	w.send(registrar, &fsmpb.Command{Body: &fsmpb.Command_OrgCreate{OrgCreate: &fsmpb.OrgCreate{Id: id, Roid: fmt.Sprint("O", w.index), Roles: []*fsmpb.OrgRole{{Type: "reseller"}}}}})
}

// addresses returns the rows that the records of a host take.
func (w *world) addresses(host string, isPublished bool) float64 {
	return w.rowsRead(func(tx *store.ReadTx) error {
		tld, _ := tx.TLD("example")
		records, err := zone.Records(tx, tld, registry.DomainName(host), 1)
		if len(records) > 0 != isPublished {
			w.Errorf("%s has %d bytes of records", host, len(records))
		}
		return err
	})
}

// TestFirstMoveIndexesOrganisations has more of them than the raise of the level indexes.
func TestFirstMoveIndexesOrganisations(t *testing.T) {
	w := newWorld(t, 5)
	for i := range 1100 {
		w.createOrg(registrarID(min(i%10, 2)), fmt.Sprintf("org-%04d", i))
	}
	w.raise(registry.MaxFeatureLevel)
	w.settle()
	w.check()
	w.move(registrarID(1))
	moved := 0
	w.view(func(tx *store.ReadTx) {
		tx.EachOrgOf(registry.RegistrarID(registrarID(registrars)), "", func(string, *registry.Org) bool { moved++; return true })
	})
	if moved != 110 {
		t.Errorf("%d organisations were moved, want 110", moved)
	}
	w.check()
}

// TestSavedSumsOfTheLedger wants the same sums from any file as from none.
func TestSavedSumsOfTheLedger(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sums")
	save := func(w *world) {
		if sums, _ := w.readLedger(file); sums.Save(1) != nil {
			t.Fatal("the sums were not saved")
		}
	}
	expect := func(w *world, what string, isOfUse bool) {
		want, all := w.readLedger("")
		got, rows := w.readLedger(file)
		if rows < all != isOfUse {
			t.Errorf("%s: %v rows were read, of %v", what, rows, all)
		}
		w.view(func(tx *store.ReadTx) {
			month := registry.MonthOf(w.now)
			answers := func(sums *ledger.Ledger) (all []any) {
				for _, r := range tx.Registrars() {
					all = append(all, sums.Account(r), slices.Sorted(slices.Values(sums.TransfersRequestedFrom(r.ID))))
				}
				return append(all, sums.Revenue(tx, month), sums.Revenue(tx, month.Add(12)), sums.Growth(tx, month, tx.TLDs()))
			}
			if !reflect.DeepEqual(answers(got), answers(want)) {
				t.Errorf("%s: the sums differ", what)
			}
		})
	}
	w := newWorld(t, registry.MaxFeatureLevel)
	w.passYear(20)
	w.passYear(20)
	w.createHolder(registrarID(1))
	for range 300 { // more rows than lie between two marks
		w.createName(nil)
	}
	d, _ := w.idle(w.createName(nil))
	code := w.code()
	w.update(d, &fsmpb.DomainUpdate{AuthInfo: code})
	w.requestTransfer(string(d.Name), registrarID(2), code)
	save(w)
	for range 300 {
		w.createName(nil)
	}
	expect(w, "an earlier file", true)

	restored := newWorld(t, registry.MaxFeatureLevel)
	expect(restored, "a shorter ledger", false)
	for range 500 {
		restored.register()
	}
	expect(restored, "another ledger", false)

	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	content[len(content)/2]++
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	expect(w, "a damaged file", false)
}
