package api

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/internal/streams"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

func tldRoutes() []route {
	names := access{Staff: registry.ViewerRole, Scoped: true, Registrar: calls.Technicians()}
	return []route{
		handle("GET /v1/tlds", "listTLDs", "List the TLDs with their usual prices",
			access{Staff: registry.ViewerRole, Scoped: true, Registrar: registry.RegistrarRoles()}, listTLDs).
			explained("A registrar's people get those for which it is accredited."),
		handle("GET /v1/idn-tables", "listIDNTables", "List the built-in and the loaded IDN tables", calls.AccessTo(clusterpb.Admin_ListIDNTables_FullMethodName), listIDNTables),
		handle("GET /v1/domains/{name}/availability", "checkDomain", "Tell whether a name can be registered, and its prices", names, checkDomain).
			explained("A registrar's people get what an EPP check with fees would answer. Staff get the prices of the TLD's list."),
		handle("GET /v1/tlds/{tld}/failing-delegations", "listFailingDelegations", "List the delegations that keep failing their tests",
			calls.AccessTo(clusterpb.Admin_ZoneHealth_FullMethodName), listFailingDelegations).
			explained("A registrar's people get only that registrar's."),
		handle("GET /v1/tlds/{tld}/reports/{kind}", "getReport", "Get a monthly report of a TLD",
			calls.AccessTo(clusterpb.Admin_ReportShow_FullMethodName).ForStaff(), getReport),
	}
}

type tldPath struct {
	TLD registry.DomainName `path:"tld" example:"example"`
}

// TLD is a zone in which names are registered.
type TLD struct {
	Name   string `json:"name"`
	Prices Prices `json:"prices" doc:"Those of one year."`
}

// Prices says what commands cost. A price is left out if the command is not possible.
type Prices struct {
	Currency string `json:"currency"`
	Class    string `json:"class" doc:"It is standard, or the class of a premium name."`
	Create   string `json:"create,omitempty"`
	Renew    string `json:"renew,omitempty"`
	Transfer string `json:"transfer,omitempty"`
	Restore  string `json:"restore,omitempty"`
}

// priceUnder parses the member "price" in the currency of the given TLD, or of the given name's
// TLD. It returns nil if the price was left out.
func (c *call) priceUnder(name registry.DomainName, price *amount) (minor *int64, err error) {
	err = c.view(func(tx *store.ReadTx) error {
		minor, err = price.in("price", tx.CurrencyOf(name))
		return err
	})
	return minor, err
}

func pricesOf(tld *registry.TLD, p policy.Prices, years uint32) Prices {
	return Prices{
		Currency: tld.Policy.Currency, Class: cmp.Or(p.Class, "standard"),
		Create: p.CreatePrice(years).Format(tld.Policy.Currency), Renew: p.RenewPrice(years).Format(tld.Policy.Currency),
		Transfer: p.TransferPrice(years).Format(tld.Policy.Currency), Restore: p.RestorePrice().Format(tld.Policy.Currency),
	}
}

func listTLDs(c *call, in *namePaging) (*Page[TLD], error) {
	var all []TLD
	err := c.view(func(tx *store.ReadTx) error {
		own := c.person.TLDs
		isLimited := len(c.person.TLDs) > 0
		if registrar, found := tx.Registrar(c.person.Registrar); found {
			own = registrar.TLDs
			isLimited = true
		}
		for _, tld := range tx.TLDs() {
			if !isLimited || slices.Contains(own, tld.Name) {
				all = append(all, TLD{Name: string(tld.Name), Prices: pricesOf(tld, policy.UsualPrices(tld, tx.Now()), 1)})
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	name := func(tld TLD) string { return tld.Name }
	return pageOfNames(c, *in, name, func(step paging) (*Page[TLD], error) { return pageOf(all, step, name) })
}

func listIDNTables(c *call, in *paging) (*Page[jsondoc.IDNTable], error) {
	list, err := c.admin().ListIDNTables(c.ctx, &clusterpb.ListIDNTablesRequest{})
	if err != nil {
		return nil, err
	}
	return pageOf(jsondoc.IDNTables(list), *in, func(t jsondoc.IDNTable) string { return t.Tag })
}

// Availability reports whether a name can be registered now.
type Availability struct {
	Name      string `json:"name"`
	Available bool   `json:"available"`
	Reason    string `json:"reason,omitempty" doc:"Why it is not available."`
	Years     uint32 `json:"years" doc:"The period that the prices are for."`
	Prices    Prices `json:"prices"`
}

type checkDomainInput struct {
	domainPath
	Years uint32 `query:"years" max:"10" doc:"The default, and the meaning of 0, is the shortest period that the TLD allows."`
}

func checkDomain(c *call, in *checkDomainInput) (*Availability, error) {
	if c.isStaff() {
		if err := c.admit(clusterpb.Admin_ExplainName_FullMethodName, &clusterpb.ExplainNameRequest{Name: string(in.Name)}); err != nil {
			return nil, err
		}
	}
	out := &Availability{Name: string(in.Name)}
	err := c.view(func(tx *store.ReadTx) error {
		tld, err := tldOf(tx, in.Name)
		if err != nil {
			return err
		}
		if out.Years, err = policy.PeriodYears(tld, in.Years); err != nil || !c.isStaff() {
			return err
		}
		prices := policy.PricesOfNew(tx, tld, in.Name, tx.Now())
		if d, found := tx.Domain(in.Name); found {
			prices = policy.PricesOf(tx, tld, d, tx.Now())
		}
		_, obstacle := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: in.Name, PeriodYears: out.Years, OnlyAsks: true})
		_, closed := policy.OpenPhase(tld, tx.Now())
		out.Prices = pricesOf(tld, prices, out.Years)
		if obstacle != nil || closed != nil {
			out.Reason = problemOf(cmp.Or(obstacle, closed)).Detail
		}
		out.Prices.Create = prices.CreatePrice(out.Years).Plus(policy.DropFee(tx, tld, in.Name)).Format(tld.Policy.Currency)
		return nil
	})
	if err == nil && !c.isStaff() {
		err = c.quote(out)
	}
	out.Available = out.Reason == ""
	return out, err
}

// tldOf returns the TLD in which the name can be registered.
func tldOf(tx *store.ReadTx, name registry.DomainName) (*registry.TLD, error) {
	tld, found := tx.TLDOf(name)
	if !found || name.Parent() != tld.Name {
		return nil, refuse(registry.CodeParameterPolicy, "name", string(name), "the name is not directly below a TLD of this registry")
	}
	return tld, nil
}

// quote fills in the availability and the prices by asking the EPP server, so that a registrar
// learns what its own commands would be charged.
func (c *call) quote(out *Availability) error {
	body, fees := orders.CheckWithFees([]string{out.Name}, out.Years, eppxml.FeeCreate, eppxml.FeeRenew, eppxml.FeeTransfer, eppxml.FeeRestore)
	answer, _, err := c.exchange(&Sender{}, body, fees)
	if err != nil {
		return err
	}
	checked, err := orders.ReadCheck(answer, 1)
	if err != nil {
		return err
	}
	name := checked[0]
	prices := &out.Prices
	out.Reason, prices.Currency, prices.Class = name.Obstacle, name.Currency, cmp.Or(name.Quotes[0].Class, "standard")
	byCommand := map[eppxml.FeeCommandName]*string{
		eppxml.FeeCreate: &prices.Create, eppxml.FeeRenew: &prices.Renew, eppxml.FeeTransfer: &prices.Transfer, eppxml.FeeRestore: &prices.Restore,
	}
	for _, quote := range name.Quotes {
		if price := byCommand[quote.Command]; price != nil && quote.Reason == "" {
			*price = quote.Price.Format(prices.Currency)
		}
	}
	return nil
}

func listFailingDelegations(c *call, in *struct {
	tldPath
	registrarFilter
	namePaging
}) (*Page[jsondoc.FailingDelegation], error) {
	name := func(item jsondoc.FailingDelegation) string { return item.Name }
	return pageOfNames(c, in.namePaging, name, func(step paging) (*Page[jsondoc.FailingDelegation], error) {
		after, err := step.key()
		if err != nil {
			return nil, err
		}
		request := &clusterpb.ZoneHealthRequest{Tld: string(in.TLD), RegistrarId: in.Registrar}
		request.AfterName, request.AfterRegistrarId, _ = strings.Cut(after, " ")
		response, err := c.admin().ZoneHealth(c.ctx, request)
		if err != nil {
			return nil, err
		}
		page := &pager[jsondoc.FailingDelegation]{size: step.size()}
		for _, f := range response.GetFailing() {
			page.add(f.GetName()+" "+f.GetRegistrarId(), jsondoc.FailingDelegationOf(f))
		}
		if response.GetMore() {
			page.Next = cursorOf(page.last)
		}
		return &page.Page, nil
	})
}

// Report is a monthly report in the form that ICANN takes.
type Report struct {
	FileName             string   `json:"file_name"`
	CSV                  string   `json:"csv"`
	Partial              bool     `json:"partial" doc:"The month is not over."`
	SilentNodes          []string `json:"silent_nodes" doc:"The nodes whose latest counts are missing."`
	UnnumberedRegistrars []string `json:"unnumbered_registrars" doc:"The registrars that have no IANA id."`
}

type getReportInput struct {
	tldPath
	Kind  string `path:"kind" enum:"transactions,activity,service-levels,abuse"`
	Month string `query:"month" pattern:"^[0-9]{4}-[0-9]{2}$" doc:"Such as 2027-03. The default is the last month that is over."`
}

func getReport(c *call, in *getReportInput) (*Report, error) {
	var content strings.Builder // The report is small enough to buffer: it has one line for each registrar.
	summary, err := c.writeReport(&content, &clusterpb.ReportRequest{Kind: in.Kind, Tld: string(in.TLD), Month: in.Month})
	return &Report{
		FileName: summary.GetFileName(), CSV: content.String(), Partial: summary.GetIsPartial(),
		SilentNodes: summary.GetSilentNodes(), UnnumberedRegistrars: summary.GetUnnumberedRegistrars(),
	}, err
}

func (c *call) writeReport(w io.Writer, request *clusterpb.ReportRequest) (summary *clusterpb.ReportSummary, err error) {
	caller := c.adminCaller()
	// A report has the nodes write their latest counts to the log, and must then wait for those
	// entries.
	caller.ReadsLocally = false
	stream, err := c.server.cfg.Cluster.Admin(caller).ReportShow(c.ctx, request)
	if err != nil {
		return nil, err
	}
	var errWrite error
	err = streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool {
		summary = chunk.GetSummary()
		_, errWrite = w.Write(chunk.GetData())
		return errWrite == nil
	})
	return summary, cmp.Or(err, errWrite)
}
