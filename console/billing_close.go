package console

import (
	"bytes"
	"encoding/json"
	"fmt"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/streams"
	"cadastre/query/invoice"
	"cadastre/registry"
)

func closeMonth(req *request) (*change, error) {
	status, err := req.billingStatus()
	if err != nil {
		return nil, err
	}
	fields := []field{{Name: "month", Label: "Month", Kind: fieldMonth, Value: status.NextMonth, Required: true}}
	if len(status.Months) == 0 {
		confirm := option{"yes", "Another system has invoiced the sales before this month"}
		fields = append(fields, field{Name: "elsewhere", Label: "Earlier months", Kind: fieldTicks, Options: []option{confirm}})
	}
	return &change{
		Head: head{Title: "Close a month", Subtitle: status.Summary, IsMessage: true, Crumbs: billingCrumbs()}, Back: "/billing", Fields: fields,
		Plan: func() (*plan, error) { return req.closingPlan(status) },
	}, nil
}

// closingPlan returns the plan for closing a month, with the totals of a dry run.
func (req *request) closingPlan(status *invoice.BillingStatus) (*plan, error) {
	month, err := registry.ParseMonth(req.value("month"))
	if err != nil {
		return nil, err
	}
	isElsewhere := req.value("elsewhere") != ""
	totals, err := askBilling[invoice.MonthTotals](req,
		&clusterpb.BillingRequest{What: invoice.WhatDryRun, Month: month.String(), EarlierInvoicedElsewhere: isElsewhere})
	if err != nil {
		return nil, err
	}
	// The preview stands for the confirmation that levels up to 11 want for a first month of long ago.
	closing := &fsmpb.BillingClose{Month: month.String(), LongAgo: len(status.Months) == 0, EarlierInvoicedElsewhere: isElsewhere}
	line := []string{"billing", "close", "--month", month.String()}
	if isElsewhere {
		line = append(line, "--earlier-invoiced-elsewhere")
	}
	p := &plan{
		Button: "Close " + month.String(), Done: month.String() + " is being closed.", Dangerous: true, NoReason: true,
		Rows:     []difference{{Subject: month.Begin().Format("January 2006"), Before: "Open", After: "Closed for good"}},
		Notes:    []string{"Each account's balance is recorded. Unless the settings say otherwise, each account with charges gets an invoice with tax."},
		Warnings: totals.Warnings, Lines: []string{commandLine(line...)},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_BillingClose{BillingClose: closing}}},
	}
	// The totals are notes and not the plan's rows. As rows, a payment between preview and
	// confirmation would cause a conflict.
	for _, t := range totals.Totals {
		p.Notes = append(p.Notes, fmt.Sprintf("In %s: payments of %s and charges of %s. The invoices are for %s with %s of tax, and ask for %s.",
			t.Currency, t.Payments, t.Charges, t.Invoiced, t.Tax, t.Due))
	}
	p.Notes = append(p.Notes, p.asMessages(totals.Notes()...)...)
	p.asMessages(totals.Warnings...)
	if count := len(status.Incomplete); count > 0 {
		p.Warnings = append(p.Warnings, counted(count, "registrar lacks", "registrars lack")+" billing details. The closing waits for those that have charges.")
	}
	return p, nil
}

// askBilling sends a Billing request to the admin service, and decodes the JSON answer.
func askBilling[T any](req *request, in *clusterpb.BillingRequest) (*T, error) {
	stream, err := req.admin.Billing(req.ctx, in)
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	if err := streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool { content.Write(chunk.GetData()); return true }); err != nil {
		return nil, err
	}
	answer := new(T)
	return answer, json.Unmarshal(content.Bytes(), answer)
}
