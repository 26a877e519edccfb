package node

import (
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/fsm/house"
	"cadastre/query/holds"
	"cadastre/query/invoice"
	"cadastre/store"
)

// maxCountedWithoutHolder keeps a scrape to milliseconds after an import without holders.
const maxCountedWithoutHolder = 1000

type billingDescs struct {
	waits, held, waitingNames, withoutHolder, restoreHolds, stoppedPlans, skippedEntry, outages *prometheus.Desc
}

func newBillingDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *billingDescs {
	return &billingDescs{
		waits: desc("billing_closing_waits", "1 while the closing of a month waits for a registrar's billing details or for a decision about earlier sales, else 0."),
		held:  desc("billing_invoices_held", "1 from a restore until staff have resumed billing, if it is set up; else 0."),
		waitingNames: desc("billing_names_waiting",
			"Names of direct customers that have waited too long for the books, among the first 100 requests.", "needs"),
		withoutHolder: desc("billing_names_without_holder",
			"Names of the house registrar that are due and have no holder to ask for payment, up to 1000."),
		restoreHolds: desc("restore_held", "1 while a restore or a recovery holds back tokens, outbox, periods, billing, registrars or sales, else 0.", "what"),
		stoppedPlans: desc("restore_stopped_plan", "1 for each plan that a restore or a recovery of the last seven days has stopped.", "plan"),
		outages:      desc("outage_seconds", "Length of each of the five latest outages of the last seven days.", "from"),
		skippedEntry: desc("skipped_entry", "Index of the last entry of the log that was skipped, until periods are resumed; else 0."),
	}
}

func (d *billingDescs) collect(out chan<- prometheus.Metric, n *node) {
	var books store.Books
	var isClosingWaiting bool
	_ = n.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		books = tx.Books()
		isClosingWaiting = invoice.IsClosingWaiting(tx)
		inForce := holds.InForce(tx)
		for _, h := range holds.All() {
			gauges(out)(d.restoreHolds, boolValue(slices.Contains(inForce, h)), h.Name)
		}
		for _, number := range holds.StoppedPlans(tx) {
			gauges(out)(d.stoppedPlans, 1, strconv.FormatUint(number, 10))
		}
		for _, outage := range holds.RecentOutages(tx) {
			length := outage.Until.Sub(outage.From).Truncate(time.Second)
			gauges(out)(d.outages, length.Seconds(), outage.From.UTC().Format(time.RFC3339))
		}
		for needs, count := range invoice.NeglectedNames(tx) {
			gauges(out)(d.waitingNames, float64(count), needs)
		}
		gauges(out)(d.withoutHolder, float64(len(house.NamesWithoutHolder(tx, maxCountedWithoutHolder))))
		hold, _ := tx.PeriodHold()
		gauges(out)(d.skippedEntry, float64(hold.SkippedEntry))
		return nil
	})
	gauges(out)(d.waits, boolValue(isClosingWaiting))
	gauges(out)(d.held, boolValue(books.AwaitsResume()))
}
