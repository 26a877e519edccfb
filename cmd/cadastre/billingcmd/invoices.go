package billingcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/gcpace"
	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
)

func newInvoicesCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var dir string
	request := &clusterpb.BillingRequest{What: invoice.WhatInvoices}
	cmd := &cobra.Command{
		Use:   "invoices [NUMBER]",
		Short: "List invoices and credit notes, or write their files",
		Long: `Lists the documents. With --out it also writes each as NUMBER.pdf, and as NUMBER.xml in UBL by EN 16931.
A credit note that corrects an invoice belongs to the month in which it was issued.

Scripts that the built-in font lacks, such as Chinese or Thai, need a font on this machine.`,
		Example: "  cadastre billing invoices --month 2027-03 --out invoices\n  cadastre billing invoices --registrar acme",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Number = strings.Join(args, "")
			return withClient(cmd, flags, func(ctx context.Context, client *cli.Client) (err error) {
				var list []invoice.Invoice
				if dir == "" {
					list, err = read[[]invoice.Invoice](ctx, client, request)
				} else {
					list, err = writeFiles(ctx, a, client, request, dir)
				}
				if err != nil {
					return err
				}
				return a.PrintList(list, invoiceRows(list), invoicesText(list))
			})
		},
	}
	cmd.Flags().StringVar(&request.Month, "month", "", "only those of this month, such as 2027-03")
	cmd.Flags().StringVar(&request.RegistrarId, "registrar", "", "only those of this registrar")
	cmd.Flags().StringVar(&dir, "out", "", "directory to write the files into")
	return cmd
}

func invoicesText(list []invoice.Invoice) string {
	if len(list) == 0 {
		return "There are no such invoices. A month has them once it is closed; see: cadastre billing status"
	}
	return cli.FormatTable(invoiceRows(list))
}

func invoiceRows(list []invoice.Invoice) [][]string {
	rows := [][]string{{"NUMBER", "TYPE", "REGISTRAR", "MONTH", "NET", "TAX", "TOTAL", "DUE", "CURRENCY", "DUE ON"}}
	for _, i := range list {
		rows = append(rows, []string{i.Number, strings.ReplaceAll(i.Type, "_", " "), i.Registrar, i.Month, i.Net, i.Tax, i.Total, i.Due, i.Currency, i.DueOn})
	}
	return rows
}

func writeFiles(ctx context.Context, a *cli.App, client *cli.Client, request *clusterpb.BillingRequest, dir string) ([]invoice.Invoice, error) {
	defer gcpace.Start(math.MaxInt64)() // each PDF leaves megabytes of garbage in a small heap
	defer a.ClearStatus()
	total := 0
	if a.HasStatus() {
		all, err := read[[]invoice.Invoice](ctx, client, request)
		if err != nil {
			return nil, err
		}
		total = len(all)
	}
	request.What = invoice.WhatFiles
	in, err := ask(ctx, client, request)
	if err = cmp.Or(err, os.MkdirAll(dir, 0o750)); err != nil {
		return nil, err
	}
	list := []invoice.Invoice{}
	logos := map[uint64][]byte{}
	printer := pdf.NewPrinter()
	for decoder := json.NewDecoder(in); ; {
		var file invoice.File
		if err := decoder.Decode(&file); errors.Is(err, io.EOF) {
			return list, nil
		} else if err != nil {
			return nil, err
		}
		list = append(list, file.Invoice)
		if total > 1 {
			a.ShowBar("Writing", int64(min(len(list), total)), int64(total), fmt.Sprint(total, " documents"))
		}
		d := file.Document
		if d == nil {
			a.Printf("No files for %s: a restore lost it. Keep the copy that was sent.\n", file.Invoice.Number)
			continue
		}
		if file.Logo != nil {
			logos[d.Letterhead] = file.Logo
		}
		d.Logo = logos[d.Letterhead]
		content, missing, err := printer.Print(d)
		if err != nil {
			return nil, err
		}
		if len(missing) > 0 {
			a.Printf("%s.pdf shows code points for %q: install a font that has these characters, and write it again.\n", d.Invoice.Number, string(missing))
		}
		path := filepath.Join(dir, filepath.Base(d.Invoice.Number))
		if err := cmp.Or(cli.WriteAtomic(path+".pdf", string(content), 0o640), cli.WriteAtomic(path+".xml", string(d.UBL()), 0o640)); err != nil {
			return nil, err
		}
	}
}

func newOverdueCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var all bool
	request := &clusterpb.BillingRequest{What: invoice.WhatOpen}
	cmd := &cobra.Command{
		Use:     "overdue",
		Short:   "List the invoices that were not paid in time",
		Long:    "Lists the invoices whose last day to pay has passed, with what is still open. Payments settle the oldest invoices of their account first.",
		Example: "  cadastre billing overdue\n  cadastre billing overdue --all --registrar acme",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				open, err := read[[]invoice.OpenInvoice](ctx, client, request)
				if err != nil {
					return err
				}
				open = slices.DeleteFunc(open, func(i invoice.OpenInvoice) bool { return i.DaysOverdue == 0 && !all })
				rows := [][]string{{"NUMBER", "REGISTRAR", "DUE ON", "DAYS OVERDUE", "TOTAL", "OPEN", "CURRENCY"}}
				if len(open) == 0 {
					return a.PrintList(open, rows, "No invoice is overdue.")
				}
				for _, i := range open {
					rows = append(rows, []string{i.Number, i.Registrar, i.DueOn, fmt.Sprint(i.DaysOverdue), i.Total, i.Open, i.Currency})
				}
				return a.PrintList(open, rows, cli.FormatTable(rows))
			})
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also list unpaid invoices that are not overdue yet")
	cmd.Flags().StringVar(&request.RegistrarId, "registrar", "", "only those of this registrar")
	return cmd
}
