package console

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// namesPerCheck is the largest number of names that the EPP server accepts in one check
	// command.
	namesPerCheck = 100
	// maxOrderWords and maxOrderBytes limit the size of a form field, because the field is parsed
	// again for each name of the order. Eight long DNSSEC keys fit.
	maxOrderWords, maxOrderBytes = 200, 8 << 10
	// Result codes of RFC 5730 section 3. After a code of eppClosing or higher, the next command
	// would fail too.
	eppPending, eppNoSuchObject, eppClosing = 1001, 2303, 2500
)

// exchange sends an EPP command on behalf of the viewer, with in as its request id. If the command
// is refused, exchange returns both the answer and an error.
func (req *request) exchange(in *fsmpb.RequestID, body eppxml.Body, extensions ...[]byte) (*eppxml.ParsedResponse, error) {
	return req.exchangeFrom(req.sender(in), body, extensions)
}

func (req *request) sender(in *fsmpb.RequestID) *EPPSender {
	from := &EPPSender{Registrar: req.orderer(), Name: req.Name, Reason: req.reason(), Request: in, Seen: req.seen}
	if req.isStaff() {
		from.Name = ""
		from.Staff = req.Name
	}
	return from
}

func (req *request) exchangeFrom(from *EPPSender, body eppxml.Body, extensions [][]byte) (*eppxml.ParsedResponse, error) {
	frame, err := orders.Frame("console", body, extensions...)
	if err != nil {
		return nil, err
	}
	answer, err := eppxml.ParseResponse(req.server.cfg.EPPService.Exchange(req.ctx, from, frame))
	if err != nil || answer.OK() {
		return answer, err
	}
	result := &answer.Results[0]
	reason := cmp.Or(strings.Join(result.Reasons, "; "), result.Msg)
	refusal := &registry.Error{Code: registry.CodeParameterPolicy, Reason: "Not done: " + reason}
	if len(result.Values) > 0 {
		refusal.Field, refusal.Value = result.Values[0].Name, result.Values[0].Text
	}
	if result.Code == eppClosing {
		refusal.Code = registry.CodeOutcomeUnknown
		refusal.Reason = reason
	}
	return answer, refusal
}

// plan reads the order form, composes a command for each name, asks for the prices and returns the
// preview.
func (o *ordering) plan() (*plan, error) {
	for _, f := range o.own {
		if text := strings.Join(o.values(f.Name), " "); len(text) > maxOrderBytes || len(splitWords(text)) > maxOrderWords {
			return nil, invalid(f.Name, "“"+f.Label+"” is too long")
		}
	}
	years, err := strconv.ParseUint(cmp.Or(o.entry("years"), "0"), 10, 6)
	if err != nil {
		return nil, invalid("years", "A period is a number of years")
	}
	o.years = uint32(years)
	var items []*orderItem
	err = o.within(func() error {
		names, err := o.parseNames()
		for _, listed := range names {
			items = append(items, &orderItem{name: string(listed.Name), listed: listed})
			if err := o.prepare(items[len(items)-1]); err != nil {
				return err
			}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if o.isCorrection() {
		return o.planCorrection(items[0])
	}
	byCurrency := map[string][]*orderItem{} // an EPP response gives all its fees in one currency
	for _, i := range possibleItems(items) {
		if o.fee != "" {
			byCurrency[i.tld.Policy.Currency] = append(byCurrency[i.tld.Policy.Currency], i)
		}
	}
	for _, currency := range slices.Sorted(maps.Keys(byCurrency)) {
		for some := range slices.Chunk(byCurrency[currency], namesPerCheck) {
			if err := o.quote(some); err != nil {
				return nil, err
			}
		}
	}
	if p, err := o.planSale(items); p != nil || err != nil {
		return p, err
	}
	return o.planWithCost(items)
}

func (o *ordering) planWithCost(items []*orderItem) (*plan, error) {
	var cost orderCost
	err := o.within(func() error {
		cost = o.costOf(possibleItems(items))
		return nil
	})
	return o.planOf(items, cost), err
}

// possibleItems returns the items that have no problem, and so can be sent.
func possibleItems(items []*orderItem) []*orderItem {
	return slices.DeleteFunc(slices.Clone(items), func(i *orderItem) bool { return i.problem != "" })
}

func (o *ordering) prepare(i *orderItem) error {
	o.load(i)
	if i.problem == "" {
		o.checkOrderable(i)
	}
	if i.problem != "" {
		return nil
	}
	if err := o.compose(o, i); err != nil {
		return err
	}
	if len(i.changes) == 0 {
		i.problem = cmp.Or(i.problem, "Nothing would change")
	}
	return nil
}

// checkOrderable gives the item a problem if the registrar cannot order anything for that name.
func (o *ordering) checkOrderable(i *orderItem) {
	switch {
	case o.kind == registry.KindDomain && !strings.Contains(i.name, ".") && len(o.registrar.TLDs) > 0:
		i.problem = "Write it with its ending, such as " + i.name + "." + string(o.registrar.TLDs[0])
	case i.roid == "" && !o.isForeign:
		i.problem = o.noSuchObject()
	case o.fee != "" && (i.tld == nil || !slices.Contains(o.registrar.TLDs, i.tld.Name)):
		i.problem = "You are not accredited for its TLD"
		if len(o.registrar.TLDs) > 0 {
			i.problem += ": your names here end in ." + strings.Join(asTexts(o.registrar.TLDs), " or .")
		}
	case o.fee == eppxml.FeeCreate && registry.DomainName(i.name).Parent().IsBelow(i.tld.Name):
		i.problem = "Only one part may stand before ." + string(i.tld.Name) + ": leave out “www.” and the like"
	}
}

// quote asks the EPP server what the items cost, and adds to the command of each item a fee
// extension that agrees to no more than that price (RFC 8748).
func (o *ordering) quote(items []*orderItem) error {
	var names []string
	for _, i := range items {
		names = append(names, i.name)
	}
	check, fees := orders.CheckWithFees(names, o.years, o.fee)
	extensions := append(orders.Token(o.entry("token")), fees)
	if phase := orders.Phase(o.entry("phase")); phase != nil {
		extensions = append(extensions, eppxml.AppendLaunchCheck(nil, &eppxml.LaunchCheck{Form: eppxml.LaunchAvail, Phase: phase}))
	}
	answer, err := o.exchange(nil, check, extensions...)
	if err != nil {
		return err
	}
	checked, err := orders.ReadCheck(answer, len(items))
	for n, name := range checked {
		if o.fee == eppxml.FeeCreate {
			items[n].problem = name.Obstacle
		}
		o.agree(items[n], name.Quotes[0])
	}
	return err
}

func (o *ordering) agree(i *orderItem, quote orders.Quote) {
	i.problem = cmp.Or(i.problem, quote.Reason)
	i.priceClass = quote.Class
	i.price = quote.Price
	amount := i.price.Format(i.tld.Policy.Currency)
	currency := i.tld.Policy.Currency
	price := formatMoney(i.price, currency)
	if i.priceClass != "standard" {
		price += " (" + i.priceClass + ")"
	}
	i.shows("Price", "", price)
	i.extensions = append(i.extensions, orders.Agreement(o.fee, amount, currency))
	i.flags = append(i.flags, "--fee", amount)
	if o.years > 0 {
		i.flags = append(i.flags, "--period", fmt.Sprint(o.years, "y"))
	}
}

// rows returns the item's rows in the preview. The only item of an order (isAlone) gets a row for
// each change. An item among many gets a single row, which the viewer can untick.
func (i *orderItem) rows(isAlone bool) []difference {
	if i.problem != "" {
		return []difference{{Subject: displayOrderName(i.name), Problem: i.problem}}
	}
	if isAlone && len(i.changes) == 1 && i.changes[0].Subject == stateRow {
		return []difference{{Subject: displayOrderName(i.name), Before: i.changes[0].Before, After: i.changes[0].After}}
	}
	if isAlone {
		return i.changes
	}
	var before, after []string
	for _, c := range i.changes {
		after = append(after, c.Subject+": "+cmp.Or(c.After, "none"))
		if c.Before != "" {
			before = append(before, c.Subject+": "+c.Before)
		}
	}
	row := difference{Subject: displayOrderName(i.name), Key: i.name, Before: strings.Join(before, "\n"), After: strings.Join(after, "\n")}
	if i.priceClass != "" || i.price.IsPositive() {
		row.Price, row.Currency = i.price.Format(i.tld.Policy.Currency), i.tld.Policy.Currency
	}
	return []difference{row}
}

// displayOrderName returns a name for display. It gives an internationalised name in both its
// Unicode and its ASCII form, so that nobody pays for a name that only looks like the one they
// want.
func displayOrderName(name string) string { return objectCell(registry.KindDomain, name).Text }

// planOf builds the preview of the prepared items.
func (o *ordering) planOf(items []*orderItem, cost orderCost) *plan {
	p, possible := &plan{Notes: slices.Concat(o.listNotes, o.notes), Dangerous: o.isDangerous}, possibleItems(items)
	for _, i := range items {
		p.Rows = append(p.Rows, i.rows(len(items) == 1)...)
		p.Identity += i.identity
	}
	if len(possible) == 0 {
		return p
	}
	p.Warnings = finalDeletions(possible)
	program := "epp"
	if o.isStaff() {
		program = "house"
	}
	if o.isStaff() && possible[0].report == nil { // a report needs a reason of its own
		p.Reason = routineReason
	}
	if c := o.newContact; c != nil {
		p.Lines = append(p.Lines, commandLine(append([]string{program, "create", "contact", c.name}, c.flags...)...))
	}
	for _, name := range o.newHosts {
		p.Notes, p.Lines = append(p.Notes, "The host "+name+" is created first."), append(p.Lines, commandLine(program, "create", "host", name))
	}
	for _, i := range possible {
		if i.hasNoLine {
			continue
		}
		p.Lines = append(p.Lines, commandLine(slices.Concat([]string{program}, strings.Fields(o.line), []string{o.kind.String(), i.name}, i.flags)...))
		if i.report != nil {
			p.Lines = append(p.Lines, commandLine(append([]string{program, "restore", "report", "domain", i.name}, listReportFlags(i.report)...)...))
		}
	}
	p.Button = o.action + " " + counted(len(possible), "name", "names")
	p.Try = o.trialOf(p, o.sender(nil), items, func() (*plan, error) { return o.planWithCost(items) })
	p.Do = func() (*outcome, error) { return o.sendMany(items) }
	if len(items) == 1 {
		p.Button, p.Do = o.action+" "+displayOrderName(items[0].name), func() (*outcome, error) { return o.sendOne(items[0]) }
	}
	if o.newContact != nil {
		p.Do = func() (*outcome, error) {
			return o.sendWithContact(func() (*outcome, error) { return o.sendOne(items[0]) })
		}
	}
	if o.fee != "" || slices.ContainsFunc(possible, func(i *orderItem) bool { return i.price.IsPositive() }) {
		o.addPrices(p, possible, cost)
	}
	return p
}
