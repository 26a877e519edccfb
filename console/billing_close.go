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
	fields := []field{{Name: "month", Label: "Month", Hint: "YYYY-MM", Value: status.NextMonth, Required: true}}
	if len(status.Months) == 0 {
		confirm := option{"yes", "Begin with it even if three or more months have ended since"}
		fields = append(fields, field{Name: "long_ago", Label: "Long ago", Kind: fieldTicks, Options: []option{confirm}})
	}
	return &change{
		Head: head{Title: "Close a month", Subtitle: status.Summary, Crumbs: billingCrumbs()}, Back: "/billing", Fields: fields,
		Plan: func() (*plan, error) { return req.closingPlan(status) },
	}, nil
}

// closingPlan returns the plan for closing a month, with the totals of a dry run.
func (req *request) closingPlan(status *invoice.BillingStatus) (*plan, error) {
	month, err := registry.ParseMonth(req.value("month"))
	if err != nil {
		return nil, err
	}
	totals, err := req.dryRun(month)
	if err != nil {
		return nil, err
	}
	closing := &fsmpb.BillingClose{Month: month.String(), LongAgo: req.value("long_ago") != ""}
	line := []string{"billing", "close", "--month", month.String()}
	if closing.GetLongAgo() {
		line = append(line, "--long-ago")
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
	if len(status.Months) == 0 {
		p.Warnings = append(p.Warnings, "This is the first closing. What was charged before this month will be on no invoice.")
	}
	if count := len(status.Incomplete); count > 0 {
		p.Warnings = append(p.Warnings, counted(count, "registrar lacks", "registrars lack")+" billing details. The closing waits for those that have charges.")
	}
	return p, nil
}

func (req *request) dryRun(month registry.Month) (*invoice.MonthTotals, error) {
	stream, err := req.admin.Billing(req.ctx, &clusterpb.BillingRequest{What: invoice.WhatDryRun, Month: month.String()})
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	if err := streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool { content.Write(chunk.GetData()); return true }); err != nil {
		return nil, err
	}
	totals := &invoice.MonthTotals{}
	return totals, json.Unmarshal(content.Bytes(), totals)
}
