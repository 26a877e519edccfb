package console

import (
	"cmp"

	"cadastre/query/visible"
	"cadastre/store"
)

// queue is a kind of work that waits for staff. It is shown to the viewers who may open its URL.
type queue struct {
	URL string
	// One and Many are the singular and the plural of the text that follows the count.
	One, Many string
	// Class is the CSS class: "stop" or "warn" for urgent work, and otherwise empty.
	Class string
	// count returns how many items wait, like the count function of a menuItem.
	count func(*request, *store.ReadTx) int
	// most, if set, is the number at which count stops counting.
	most int
}

// queues lists all kinds of waiting work, the most urgent first.
var queues = []queue{
	{URL: surgesPath, One: "registrar has changed unusually many delegations", Many: "registrars have changed unusually many delegations", Class: "stop", count: countSurges},
	{URL: "/cases", One: "case is overdue for review", Many: "cases are overdue for review", Class: "stop", count: countOverdueCases},
	{URL: "/billing", One: "problem keeps invoices from being issued", Many: "problems keep invoices from being issued", Class: "stop", count: countBillingWaits},
	{URL: "/restore", One: "thing is held back since a restore", Many: "things are held back since a restore", Class: "warn", count: countHolds},
	{URL: "/data-requests", One: "request for data needs an answer", Many: "requests for data need an answer", Class: "warn", count: countDataRequests},
	{URL: abusePath, One: "abuse report waits for a decision", Many: "abuse reports wait for a decision", Class: "warn", count: countAbuseReports},
	{URL: "/approvals", One: "proposal waits for your decision", Many: "proposals wait for your decision", count: countProposals},
	{URL: portalRequestsPath, One: "application waits for a decision", Many: "applications wait for a decision", count: countPortalRequests},
	{URL: noHolderPath, One: "name is due and has no holder to ask", Many: "names are due and have no holder to ask", Class: "warn",
		count: countWithoutHolder, most: maxWithoutHolder},
	{URL: paymentRequestsPath + "?show=held", One: "payment request has a name that waits for you",
		Many:  "payment requests have names that wait for you",
		Class: "warn", count: countHeldRequests, most: maxCountedRequests},
	{URL: paymentRequestsPath + "?show=credit", One: "customer has money and no contact", Many: "customers have money and no contact", Class: "warn",
		count: countStranded, most: maxCountedRequests},
	{URL: paymentsPath, One: "bank payment has to be assigned", Many: "bank payments have to be assigned", count: countWaitingPayments},
	{URL: paymentRequestsPath + "?show=overdue", One: "direct renewal is unpaid after expiry", Many: "direct renewals are unpaid after expiry", Class: "warn",
		count: countOverdueRequests, most: maxCountedRequests},
	{URL: paymentRequestsPath, One: "payment request is due", Many: "payment requests are due", count: countOpenRequests, most: maxCountedRequests},
	{URL: paymentRequestsPath + "?show=credit", One: "payment request has money left or owed", Many: "payment requests have money left or owed",
		count: countRequestsWithCredit, most: maxCountedRequests},
	{URL: "/launch", One: "name has been applied for in a launch", Many: "names have been applied for in a launch", count: countAppliedNames},
	{URL: "/mail?show=failed", One: "mail could not be sent", Many: "mails could not be sent", Class: "warn", count: countFailedNotices},
	{URL: "/cases", One: "case is open", Many: "cases are open", count: countOpenCases},
}

// waitingTasks returns a task for each queue that has something for the viewer.
func (req *request) waitingTasks(tx *store.ReadTx) (tasks []task) {
	for _, q := range queues {
		if !req.may(q.URL) {
			continue
		}
		if n := q.count(req, tx); n > 0 {
			if n == q.most {
				q.Many = "or more " + q.Many
			}
			tasks = append(tasks, task{Class: cmp.Or(q.Class, "wait"), Link: link{Text: counted(n, q.One, q.Many), URL: q.URL}})
		}
	}
	return tasks
}

func countWaitingPayments(req *request, tx *store.ReadTx) int {
	return req.visibleIn(tx).CountWaitingPayments()
}

func countOverdueCases(req *request, tx *store.ReadTx) (overdue int) {
	for c := range req.visibleIn(tx).Cases(visible.CaseFilter{OnlyOpen: true}) {
		if isOverdue(c, req.now) {
			overdue++
		}
	}
	return overdue
}

func countSurges(req *request, tx *store.ReadTx) int { return req.visibleIn(tx).CountSurges() }

func countOpenRequests(req *request, tx *store.ReadTx) int {
	return countRequests(req.visibleIn(tx), visible.RequestsOpen)
}

func countOverdueRequests(req *request, tx *store.ReadTx) int {
	return countRequests(req.visibleIn(tx), visible.RequestsOverdue)
}

func countRequestsWithCredit(req *request, tx *store.ReadTx) int {
	return countRequests(req.visibleIn(tx), visible.RequestsWithCredit)
}

func countHeldRequests(req *request, tx *store.ReadTx) int {
	return countRequests(req.visibleIn(tx), visible.RequestsHeld)
}

func countWithoutHolder(req *request, tx *store.ReadTx) int {
	return len(req.visibleIn(tx).NamesWithoutHolder(maxWithoutHolder))
}

func countStranded(req *request, tx *store.ReadTx) int {
	return req.visibleIn(tx).CountStranded(maxCountedRequests)
}
