package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"cadastre/store"
)

type billingDescs struct{ waits, held *prometheus.Desc }

func newBillingDescs(desc func(name, help string, labels ...string) *prometheus.Desc) *billingDescs {
	return &billingDescs{
		waits: desc("billing_closing_waits", "1 while the closing of a month waits for the billing details of a registrar, else 0."),
		held:  desc("billing_invoices_held", "1 from a restore until staff have confirmed the last invoice number, if the registry issues invoices; else 0."),
	}
}

func (d *billingDescs) collect(out chan<- prometheus.Metric, n *node) {
	var books store.Books
	_ = n.store.View(func(tx *store.ReadTx) error { // a failing store ends the node
		books = tx.Books()
		return nil
	})
	gauges(out)(d.waits, boolValue(books.Closing != nil && books.Closing.WaitsFor != ""))
	gauges(out)(d.held, boolValue(books.AwaitsResume()))
}
