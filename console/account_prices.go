package console

import (
	"cmp"
	"strings"
	"time"

	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// renewalDays is the default period of the list of upcoming renewals.
const renewalDays = 60

// dayFilter parses a filter field with a date. It returns fallback if the field is empty.
func (req *request) dayFilter(name string, fallback time.Time) (time.Time, error) {
	if req.value(name) == "" {
		return fallback, nil
	}
	return req.typedZone.parse(name, req.value(name))
}

// chosenMonth parses the filter field "month". It returns fallback if the field is empty.
func (req *request) chosenMonth(fallback registry.Month) (registry.Month, error) {
	if req.value("month") == "" {
		return fallback, nil
	}
	month, err := typed.Month(req.value("month"))
	if err != nil {
		return 0, invalid("month", err.Error())
	}
	return month, nil
}

func accountPrices(req *request, r *registry.Registrar) (*list, error) {
	return &list{
		Head: accountHead(r, "Prices",
			"What holds now, and every change that is announced, without tax. The price of a premium name is shown before it is registered.",
			link{Text: "Promotions", URL: accountPath(r, "promotions")}),
		Filters: []field{{Name: "from", Label: "From", Kind: fieldDay, Hint: req.zone.format(req.now, time.DateOnly)}},
		Columns: []column{
			{Name: "tld", Label: "TLD"}, {Name: "from", Label: "From"}, {Name: "class", Label: "Names"}, {Name: "currency", Label: "Currency"},
			{Name: "create", Label: "Register, a year", Right: true}, {Name: "renew", Label: "Renew, a year", Right: true},
			{Name: "transfer", Label: "Transfer", Right: true}, {Name: "restore", Label: "Restore", Right: true},
		},
		Empty: "The registrar is accredited for no TLD.",
		Each: func(after string, yield func(row) bool) error {
			from, err := req.dayFilter("from", req.now)
			if err != nil {
				return err
			}
			if from.Before(req.now) { // the policy does not keep past prices
				from = req.now
			}
			return req.view(func(tx *store.ReadTx) error {
				var rows []row
				for _, name := range r.TLDs {
					if tld, found := tx.TLD(name); found {
						rows = append(rows, accountPriceRows(req.zone, tld, from)...)
					}
				}
				return eachOfRows(rows, req.value("q"))(after, yield)
			})
		},
	}, nil
}

func accountPriceRows(tz timeZone, tld *registry.TLD, from time.Time) (rows []row) {
	usual := policy.UsualPrices(tld, from)
	holding := registry.PriceChange{
		From: from, CreatePriceMinor: usual.CreatePrice(1).Minor(), RenewPriceMinor: usual.RenewPrice(1).Minor(),
		TransferPriceMinor: usual.TransferPrice(1).Minor(), RestorePriceMinor: usual.RestorePrice().Minor(),
	}
	for i, c := range append([]registry.PriceChange{holding}, tld.Policy.PriceChanges...) {
		if i > 0 && !c.From.After(from) {
			continue
		}
		if c.Class != "" {
			c.TransferPriceMinor = c.RenewPriceMinor
		}
		rows = append(rows, row{Cells: []cell{
			{Text: idn.Display(string(tld.Name)), Value: string(tld.Name), Class: "m"},
			{Text: strings.TrimSuffix(tz.minute(c.From), ", 00:00"), Value: formatISO(c.From)},
			{Text: cmp.Or(c.Class, "standard")}, {Text: tld.Policy.Currency},
			priceCell(money.Of(c.CreatePriceMinor), tld.Policy.Currency), priceCell(money.Of(c.RenewPriceMinor), tld.Policy.Currency),
			priceCell(money.Of(c.TransferPriceMinor), tld.Policy.Currency), priceCell(money.Of(c.RestorePriceMinor), tld.Policy.Currency),
		}})
	}
	return rows
}

func accountRenewals(req *request, r *registry.Registrar) (*list, error) {
	usual := req.now.AddDate(0, 0, renewalDays)
	isLinked := req.may("/domains")
	return &list{
		Head: accountHead(r, "Coming renewals",
			"Names that expire before the date below, and what another year will cost without tax, in "+
				r.Currency+". Those that are being transferred away first are under Transfers."),
		Filters: currencyFields(r, nameFilter(), field{Name: "before", Label: "Before", Kind: fieldDay, Hint: req.zone.format(usual, time.DateOnly)}),
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "expires_at", Label: "Paid until"}, {Name: "then", Label: "Then"},
			{Name: "price", Label: "A year", Right: true}, {Name: "sum", Label: "Sum so far", Right: true},
		},
		Empty: "No name expires in that time.", Bulk: req.orderLinks(r, link{Text: "Renew", URL: "/do/domain/renew"}, link{Text: "Delete", URL: "/do/domain/delete"}),
		Each: func(after string, yield func(row) bool) error {
			before, err := req.dayFilter("before", usual)
			if err != nil {
				return err
			}
			return req.eachDue(after, before, func(tx *store.ReadTx, d *registry.Domain, at *dueCursor) bool {
				if d.Sponsor != r.ID || d.Phase != registry.PhaseNone || !d.ExpiresAt.Before(before) || !req.matchesPrefix(string(d.Name)) {
					return true
				}
				if d.Transfer.IsPending() && !d.Transfer.ActAt.After(d.ExpiresAt) {
					return true // unless the transfer is refused, another registrar renews it
				}
				tld, _ := tx.TLD(d.TLD) // a TLD that has names always exists
				if tld.Policy.Currency != r.Currency {
					return true
				}
				price := policy.Price(tx, tld, policy.Renewal(d, 1, d.ExpiresAt)).Amount
				then := cell{Text: "Renewed automatically"}
				if !tld.Policy.AutoRenew {
					then = cell{Text: "Deleted unless renewed", Class: "st warn"}
				}
				name := accountNameCell(string(d.Name), isLinked)
				at.sum = at.sum.Plus(price)
				return yield(row{Cursor: at.format(d.Name), Key: string(d.Name), Cells: []cell{
					name, {Text: req.zone.day(d.ExpiresAt), Value: formatISO(d.ExpiresAt)}, then, priceCell(price, r.Currency), priceCell(at.sum, r.Currency),
				}})
			})
		},
	}, nil
}
