package console

import (
	"cmp"
	"slices"
	"time"

	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
)

// pricesPage is the tab of a TLD with its prices in force, those that are announced, and its promotions.
const pricesPage = "prices"

// endOfTime is after every announced change.
func endOfTime() time.Time { return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC) }

func showTLDPrices(req *request) error {
	tld, err := req.viewTLD(nil)
	if err != nil {
		return err
	}
	change := req.allowed([]link{{Text: "Change the prices now", URL: withQuery(tldPath(tld, "change"), "part", "Prices")}})
	sections := []recordSection{{
		Title: "Prices for registrars", Tables: withActions(req.priceTable(tld)),
		Links: slices.Concat(announcedPrices().addLink(req, tld), announcedClassPrices().addLink(req, tld), change),
		Text:  phrase{{Text: "They are in " + tld.Policy.Currency + ", without tax."}},
	}}
	if req.house != "" || len(tld.Policy.DirectPriceChanges) > 0 || retailPrices(&tld.Policy) != (registry.DirectPriceChange{}) {
		sections = append(sections, recordSection{
			Title: "Prices for direct customers", Tables: withActions(req.retailTable(tld)), Links: append(announcedRetailPrices().addLink(req, tld), change...),
			Text: phrase{{Text: "They include tax. Where none is set, customers pay the registrars' price with tax added."}},
		})
	}
	h := head{Title: "Prices of " + string(tld.Name), Subtitle: "Announced prices and promotions take effect by themselves. Registrars see them in advance."}
	return req.renderTLDSections(tld, h, append(sections, req.promotionSection(tld)))
}

// priceTable has the usual prices in force, the changes in force for classes of premium names, and all that are announced.
func (req *request) priceTable(tld *registry.TLD) table {
	t := table{Label: "Prices for registrars", Columns: []column{
		{Label: "From"}, {Label: "Names"}, {Label: "A year", Right: true}, {Label: "Renewal", Right: true},
		{Label: "Transfer", Right: true}, {Label: "Restore", Right: true},
	}}
	present := &inForce(tld, req.now).Policy
	for i, c := range slices.Concat([]registry.PriceChange{usualPrices(present)}, present.PriceChanges) {
		isReplaced := i > 0 && slices.ContainsFunc(present.PriceChanges[i:], func(later registry.PriceChange) bool {
			return later.Class == c.Class && !later.From.After(req.now)
		})
		if isReplaced {
			continue
		}
		names, transferMinor, forms := "Usual", c.TransferPriceMinor, announcedPrices()
		if c.Class != "" {
			names, transferMinor, forms = "Premium class "+c.Class, c.RenewPriceMinor, announcedClassPrices()
		}
		cells := []cell{req.fromCell(c.From), {Text: names}}
		for _, minor := range []int64{c.CreatePriceMinor, c.RenewPriceMinor, transferMinor, c.RestorePriceMinor} {
			cells = append(cells, priceCell(money.Of(minor), present.Currency))
		}
		t.Rows = append(t.Rows, row{Cells: append(cells, forms.actions(req, tld, &c)...)})
	}
	return t
}

func (req *request) retailTable(tld *registry.TLD) table {
	t := table{Label: "Prices for direct customers", Columns: []column{
		{Label: "From"}, {Label: "A year", Right: true}, {Label: "Renewal", Right: true}, {Label: "Restore", Right: true},
	}}
	present := &inForce(tld, req.now).Policy
	for _, c := range slices.Concat([]registry.DirectPriceChange{retailPrices(present)}, present.DirectPriceChanges) {
		cells := []cell{req.fromCell(c.From)}
		for _, minor := range []int64{c.CreatePriceMinor, c.RenewPriceMinor, c.RestorePriceMinor} {
			price := priceCell(money.Of(minor), present.Currency)
			if minor == 0 {
				price = cell{Text: "not set", Class: "soft"}
			}
			cells = append(cells, price)
		}
		t.Rows = append(t.Rows, row{Cells: append(cells, announcedRetailPrices().actions(req, tld, &c)...)})
	}
	return t
}

func (req *request) fromCell(from time.Time) cell {
	if from.After(req.now) {
		return req.zone.minuteCell(from)
	}
	return cell{Text: "In force", Class: "st nw"}
}

func (req *request) fromField(from time.Time) field {
	f := req.timeField("from", "From", "A day, such as 2028-01-01, or a time, such as 2028-01-01 12:00.", from)
	f.Required = true
	return f
}

// readAnnouncedTime reads the time from which new prices hold.
func (req *request) readAnnouncedTime(into *time.Time) error {
	if err := req.readTime("from", into); err != nil || into.After(req.now) {
		return err
	}
	return invalid("from", "Choose a time to come. To change the prices at once, go back and choose “Change the prices now”")
}

func errAnnouncedTwice() error {
	return invalid("from", "Prices are announced for this time already. Change those, or choose another time")
}

func announcedPrices() schedule[registry.PriceChange] {
	return schedule[registry.PriceChange]{
		path: "announced-prices", page: pricesPage, add: "Announce new prices", change: "Change the announced prices", remove: "Remove the announced prices",
		subtitle: "From that time on, registrars pay these prices, without tax.",
		done:     "The prices are announced.",
		entries:  func(p *registry.TLDPolicy) *[]registry.PriceChange { return &p.PriceChanges },
		blank:    func(tld *registry.TLD) registry.PriceChange { return usualPrices(&inForce(tld, endOfTime()).Policy) },
		begins:   func(c *registry.PriceChange) time.Time { return c.From },
		isFixed:  func(c *registry.PriceChange, now time.Time) bool { return !c.From.After(now) },
		fields: func(req *request, tld *registry.TLD, c *registry.PriceChange) ([]field, error) {
			return []field{
				req.fromField(c.From), priceField("create_price", "A year of a new name", "", tld, c.CreatePriceMinor),
				priceField("renew_price", "A year of a renewal", "", tld, c.RenewPriceMinor),
				priceField("transfer_price", "A transfer", "", tld, c.TransferPriceMinor), priceField("restore_price", "A restore", "", tld, c.RestorePriceMinor),
			}, nil
		},
		read: func(req *request, tld *registry.TLD, c *registry.PriceChange, others []registry.PriceChange) error {
			c.Class = ""
			return cmp.Or(req.readPrice("transfer_price", tld, &c.TransferPriceMinor), req.readPriceChange(tld, c, others))
		},
	}
}

// announcedClassPrices is announcedPrices for a class of premium names. Its names may have many
// prices, so the form for a new change suggests none.
func announcedClassPrices() schedule[registry.PriceChange] {
	s := announcedPrices()
	s.path, s.add, s.advise = "announced-class-prices", "Announce premium prices", warnOfUnknownClass
	s.subtitle = "From that time on, all premium names of the class have these prices, without tax, also those that are registered."
	s.blank = func(*registry.TLD) registry.PriceChange { return registry.PriceChange{} }
	s.fields = func(req *request, tld *registry.TLD, c *registry.PriceChange) ([]field, error) {
		prices := []field{
			priceField("create_price", "A year of a new name", "", tld, c.CreatePriceMinor),
			priceField("renew_price", "A year of a renewal", "A transfer costs as much.", tld, c.RenewPriceMinor),
			priceField("restore_price", "A restore", "", tld, c.RestorePriceMinor),
		}
		for i := range prices {
			if c.From.IsZero() {
				prices[i].Value = ""
			}
		}
		class := field{Name: "class", Label: "Class", Hint: "As on the list of premium names, such as tier-1.", Value: c.Class, Required: true}
		return append([]field{class, req.fromField(c.From)}, prices...), nil
	}
	s.read = func(req *request, tld *registry.TLD, c *registry.PriceChange, others []registry.PriceChange) error {
		c.Class, c.TransferPriceMinor = req.value("class"), 0
		return req.readPriceChange(tld, c, others)
	}
	return s
}

// readPriceChange reads what the changes of usual and of premium prices share.
func (req *request) readPriceChange(tld *registry.TLD, c *registry.PriceChange, others []registry.PriceChange) error {
	err := cmp.Or(req.readAnnouncedTime(&c.From), req.readPrice("create_price", tld, &c.CreatePriceMinor),
		req.readPrice("renew_price", tld, &c.RenewPriceMinor), req.readPrice("restore_price", tld, &c.RestorePriceMinor))
	if err == nil && slices.ContainsFunc(others, func(other registry.PriceChange) bool { return other.Class == c.Class && other.From.Equal(c.From) }) {
		return errAnnouncedTwice()
	}
	return err
}

func warnOfUnknownClass(req *request, p *plan, tld *registry.TLD, c *registry.PriceChange) error {
	if c == nil {
		return nil
	}
	return req.readVisible(func(v *visible.View) error {
		if !v.UsesPremiumClass(tld, c.Class) {
			p.Warnings = append(p.Warnings, "No name on the list of premium names has the class “"+c.Class+"”.")
		}
		return nil
	})
}

func announcedRetailPrices() schedule[registry.DirectPriceChange] {
	const orUsual = "With 0, it is the registrars' price with tax added."
	return schedule[registry.DirectPriceChange]{
		path: "announced-retail-prices", page: pricesPage,
		add: "Announce retail prices", change: "Change the announced retail prices", remove: "Remove the announced retail prices",
		subtitle: "Payment requests to direct customers that are made from that time on have these prices, which include tax.",
		done:     "The retail prices are announced.",
		entries:  func(p *registry.TLDPolicy) *[]registry.DirectPriceChange { return &p.DirectPriceChanges },
		blank: func(tld *registry.TLD) registry.DirectPriceChange {
			return retailPrices(&inForce(tld, endOfTime()).Policy)
		},
		begins:  func(c *registry.DirectPriceChange) time.Time { return c.From },
		isFixed: func(c *registry.DirectPriceChange, now time.Time) bool { return !c.From.After(now) },
		fields: func(req *request, tld *registry.TLD, c *registry.DirectPriceChange) ([]field, error) {
			return []field{
				req.fromField(c.From), priceField("create_price", "A year of a new name", orUsual, tld, c.CreatePriceMinor),
				priceField("renew_price", "A year of a renewal", orUsual, tld, c.RenewPriceMinor),
				priceField("restore_price", "A restore", orUsual, tld, c.RestorePriceMinor),
			}, nil
		},
		read: func(req *request, tld *registry.TLD, c *registry.DirectPriceChange, others []registry.DirectPriceChange) error {
			err := cmp.Or(req.readAnnouncedTime(&c.From), req.readPrice("create_price", tld, &c.CreatePriceMinor),
				req.readPrice("renew_price", tld, &c.RenewPriceMinor), req.readPrice("restore_price", tld, &c.RestorePriceMinor))
			if err == nil && slices.ContainsFunc(others, func(other registry.DirectPriceChange) bool { return other.From.Equal(c.From) }) {
				return errAnnouncedTwice()
			}
			return err
		},
	}
}
