package simulation_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// bankPayments: a payment on a statement is booked at most once, and its payer is kept only while it waits.
const bankPayments invariant = "bank payments"

// bankAccount is the one that the settings list at times.
const bankAccount = "NL91ABNA0417164300"

func bankGenerators() []generator {
	finance := byStaff(registry.FinanceRole)
	return []generator{
		{"billing_import", "billing", 3, finance, (*dice).billingImport},
		{"billing_decide", "billing", 3, finance, func(g *dice) proto.Message {
			c := &fsmpb.BillingDecide{Registrar: pick(g, "", string(g.by)), Number: 1, AmountMinor: 1}
			c.Dismiss = c.GetRegistrar() == ""
			g.w.view(func(tx *store.ReadTx) {
				tx.BankPaymentsAfter(0, !g.oneIn(4), func(p *store.BankPayment) bool {
					c.Number, c.AmountMinor = p.Number, p.Amount.Minor()
					return g.oneIn(2)
				})
			})
			return c
		}},
	}
}

// billingImport cuts a file out of one long statement, so that files overlap. Each payment has an
// amount of its own, and another id in each of two formats.
func (g *dice) billingImport() proto.Message {
	c, first, format := &fsmpb.BillingImport{}, g.IntN(20), pick(g, "xml", "xml", "csv")
	isDetailed := first%4 != 0 // the others are as an older program sends them
	for n := first; n < first+4; n++ {
		p := &fsmpb.BankPayment{
			Id: fmt.Appendf(nil, "%s%13d", format, n), Day: "2000-01-01", Currency: g.currency, AmountMinor: int64(700 + n), Reference: fmt.Sprint(format, n), Payer: "Payer",
		}
		if n%5 == 0 {
			p.AmountMinor = -p.GetAmountMinor()
		}
		if n%3 != 0 {
			p.CreditorReferences = []string{registry.PaymentReference(g.by)}
		}
		if isDetailed {
			p.FullId, p.OtherReferences = fmt.Appendf(nil, "full %s%8d", format, n), []string{fmt.Sprint("T-", n)}
			c.Days = append(c.Days, &fsmpb.BankDay{Currency: g.currency, Day: p.GetDay(), Page: uint32(n), OpeningMinor: int64(n), ClosingMinor: int64(n + 1)})
		}
		c.Payments = append(c.Payments, p)
	}
	if isDetailed && format == "csv" && first%2 == 1 && g.w.hasLevel(registry.LevelStatementAccount) {
		nameAccount(c)
	}
	return c
}

// nameAccount turns an import into that of the same file with --account.
func nameAccount(c *fsmpb.BillingImport) {
	c.AcceptedAccount = bankAccount
	for _, day := range c.GetDays() {
		day.Account = bankAccount
	}
	for _, p := range c.GetPayments() {
		p.UnnamedId = p.GetFullId()
		p.FullId = append([]byte("name"), p.GetFullId()[len("full"):]...)
		p.IsIdShared = true
	}
}

// bankMinor is the amount by which the rule for money judges an import or a decision.
func bankMinor(c *fsmpb.Command) int64 {
	minor := registry.Sum(c.GetBillingDecide().GetAmountMinor(), c.GetBillingWaive().GetAmountMinor())
	for _, p := range c.GetBillingImport().GetPayments() {
		minor = registry.Sum(minor, registry.Times(max(0, p.GetAmountMinor()), int64(len(p.GetCreditorReferences()))))
	}
	return minor
}

func (w *world) checkBankPayments(tx *store.ReadTx) {
	seen, booked := map[int64]bool{}, map[int64]bool{}
	references := map[string]bool{}
	tx.BankPaymentsAfter(0, false, func(p *store.BankPayment) bool {
		// A payment that waits a second time has lost its payer.
		_, wasBooked := tx.BookedReference(p.Reference)
		needsPayer := p.State == store.BankWaiting && !p.IsByHand
		if (p.Payer != "" && !needsPayer) || (p.Payer == "" && needsPayer && !wasBooked) {
			w.books.fail(bankPayments, "", "the payer of %+v is kept wrongly", *p)
		}
		if strings.HasPrefix(p.Reference, "customer-") { // these share their amounts, and each has a reference of its own
			if references[p.Reference] {
				w.books.fail(bankPayments, "", "%+v was imported twice", *p)
			}
			references[p.Reference] = true
			return true
		}
		if p.Doubt == "" && (seen[p.Amount.Minor()] || p.Amount.IsNegative()) {
			w.books.fail(bankPayments, "", "%+v is a debit or a duplicate that was booked without a person", *p)
		}
		if _, isReversed := tx.ReversalOf(p.Row); p.Row != 0 && !isReversed && len(p.OtherReferences) > 0 {
			if booked[p.Amount.Minor()] {
				w.books.fail(bankPayments, "", "%+v is booked twice, although nobody said that it is another payment", *p)
			}
			booked[p.Amount.Minor()] = true
		}
		seen[p.Amount.Minor()] = true
		return true
	})
}

func changePromotions(g *dice, _ registry.DomainName, p *registry.TLDPolicy) {
	p.Promotions = nil
	for i := range g.IntN(3) {
		from := g.w.now.AddDate(0, 0, g.IntN(20)-10)
		offer := registry.Promotion{
			Name: fmt.Sprint("offer ", i), From: from, Until: from.AddDate(0, 0, pick(g, 15, 500)), IncludesPremium: g.oneIn(3), Registrars: some(g, 3, g.by),
			Operations: pick(g, []registry.Operation{"create", "renew", "transfer"}, []registry.Operation{"renew", "restore"}),
		}
		if len(offer.Operations) == 3 {
			offer.Years = some[uint32](g, 3, 1, 2)
		}
		if offer.DiscountPercent = pick[uint32](g, 0, 33, 100); offer.DiscountPercent == 0 {
			offer.PriceMinor = g.fine(pick[int64](g, 250, 800))
		}
		p.Promotions = append(p.Promotions, offer)
	}
}

// purchase is what a registrar pays for, at the list price of minor.
type purchase struct {
	operation registry.Operation
	name      registry.DomainName
	by        registry.RegistrarID
	years     uint32
	isPremium bool
	at        time.Time
	minor     int64
}

// step returns the smallest price of a name, in thousandths.
func (s *state) step(name registry.DomainName) int64 {
	if slices.Contains([]string{"KWD", "BHD"}, s.policyOf(name).Currency) {
		return 1
	}
	return 10
}

func (s *state) discounted(name registry.DomainName, minor int64, percent uint32) int64 {
	return registry.FromThousandths(registry.InThousandths(minor) * int64(100-percent) / 100 / s.step(name) * s.step(name))
}

// promoted returns the lowest price that the registrar was offered.
func (s *state) promoted(p purchase) int64 {
	return s.promotedWithTax(p, func(minor int64) int64 { return minor })
}

// promotedWithTax is for a list price that includes tax, which the fixed price of a promotion does not.
func (s *state) promotedWithTax(p purchase, withTax func(int64) int64) int64 {
	offers := []int64{p.minor}
	for _, o := range s.policyOf(p.name).Promotions {
		switch {
		case p.at.Before(o.From), !o.Until.After(p.at), !slices.Contains(o.Operations, p.operation), p.isPremium && !o.IncludesPremium:
		case o.Years != nil && !slices.Contains(o.Years, p.years), o.Registrars != nil && !slices.Contains(o.Registrars, p.by):
		case o.DiscountPercent > 0:
			offers = append(offers, s.discounted(p.name, p.minor, o.DiscountPercent))
		default:
			offers = append(offers, withTax(registry.Times(o.PriceMinor, int64(max(1, p.years)))))
		}
	}
	return registry.Least(p.minor, offers...)
}

// due is what an operation on a registered name costs a registrar at a time.
func (b *books) due(s *state, d *registry.Domain, operation registry.Operation, by registry.RegistrarID, years uint32, at time.Time) int64 {
	list := b.owedAt(s, d, at)
	minor := map[registry.Operation]int64{"renew": registry.Times(list.renew, int64(years)), "transfer": list.ofTransfer(years), "restore": list.restore}[operation]
	return s.promoted(purchase{operation, d.Name, by, years, b.names[d.ROID].agreed != nil && s.listed(d.Name) != nil, at, minor})
}
