package bankfile_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/bankfile"
	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

const (
	regA, regB registry.RegistrarID = "reg-a", "reg-b"

	ownIBAN, otherIBAN = "NL91ABNA0417164300", "DE89370400440532013000"
)

// transfer is a payment as its payer made it. Its reference is the bank's.
type transfer struct {
	minor     int64
	to        registry.RegistrarID
	isQuoted  bool
	reference string
}

func (t transfer) text() string {
	if t.isQuoted {
		return "Top-up " + registry.PaymentReference(t.to)
	}
	return "Domains"
}

// bankEntry is a line of the bank's books: one transfer, or a batch of them. A negative one is a return.
type bankEntry struct {
	day, reference string
	parts          []transfer
}

func (e bankEntry) minor() (sum int64) {
	for _, t := range e.parts {
		sum = registry.Sum(sum, t.minor)
	}
	return sum
}

func sumOf(entries []bankEntry) (sum int64) {
	for _, e := range entries {
		sum = registry.Sum(sum, e.minor())
	}
	return sum
}

func euros(minor int64) string { return registry.FormatAmount(minor, "EUR") }

// camtStatement is a statement, or one of its pages.
type camtStatement struct {
	id, account string
	page, pages int
	opening     int64
	entries     []bankEntry
	// hidesParts leaves out the amounts within batches.
	hidesParts bool
}

func camtOf(statements ...camtStatement) string {
	var b strings.Builder
	b.WriteString(`<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt>`)
	for _, s := range statements {
		fmt.Fprintf(&b, "<Stmt><Id>%s</Id>", s.id)
		kinds := []string{"OPBD", "CLBD"}
		if s.page > 0 {
			fmt.Fprintf(&b, "<StmtPgntn><PgNb>%d</PgNb><LastPgInd>%t</LastPgInd></StmtPgntn>", s.page, s.page == s.pages)
		}
		if s.page > 1 {
			kinds[0] = "ITBD"
		}
		if s.page < s.pages {
			kinds[1] = "ITBD"
		}
		fmt.Fprintf(&b, "<Acct><Id><IBAN>%s</IBAN></Id></Acct>", cmp.Or(s.account, ownIBAN))
		for i, minor := range []int64{s.opening, registry.Sum(s.opening, sumOf(s.entries))} {
			fmt.Fprintf(&b, `<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd></Bal>`, kinds[i], euros(minor))
		}
		for _, e := range s.entries {
			direction := "<CdtDbtInd>CRDT</CdtDbtInd>"
			if e.minor() < 0 {
				direction = "<CdtDbtInd>DBIT</CdtDbtInd><RvslInd>true</RvslInd>"
			}
			fmt.Fprintf(&b, `<Ntry><Amt Ccy="EUR">%s</Amt>%s<Sts><Cd>BOOK</Cd></Sts>`, euros(max(e.minor(), -e.minor())), direction)
			fmt.Fprintf(&b, "<BookgDt><Dt>%s</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef><NtryDtls>", e.day, e.reference)
			for _, t := range e.parts {
				fmt.Fprintf(&b, "<TxDtls><Refs><AcctSvcrRef>%s</AcctSvcrRef></Refs>", t.reference)
				if !s.hidesParts {
					fmt.Fprintf(&b, `<Amt Ccy="EUR">%s</Amt>`, euros(max(t.minor, -t.minor)))
				}
				fmt.Fprintf(&b, "<RltdPties><Dbtr><Pty><Nm>Payer %s</Nm></Pty></Dbtr></RltdPties><RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls>", t.to, t.text())
			}
			fmt.Fprintf(&b, "</NtryDtls><AddtlNtryInf>Payer %s</AddtlNtryInf></Ntry>", e.parts[0].to)
		}
		b.WriteString("</Stmt>")
	}
	return b.String() + "</BkToCstmrStmt></Document>"
}

// tableOf writes a row for each entry, also for a batch.
func tableOf(opening int64, entries []bankEntry, hasID, hasBalance bool) (string, bankfile.Options) {
	text, balance := "date,amount,payer,text,id,balance\n", opening
	for _, e := range entries {
		balance = registry.Sum(balance, e.minor())
		cells := []string{e.day, euros(e.minor()), "Payer " + string(e.parts[0].to), e.parts[0].text(), "", ""}
		if hasID {
			cells[4] = e.reference
		}
		if hasBalance {
			cells[5] = euros(balance)
		}
		text += strings.Join(cells, ",") + "\n"
	}
	return text, bankfile.Options{Currency: "EUR", Opening: euros(opening), Closing: euros(balance)}
}

// books is a state machine with two registrars and a bank account, on 20 January 2027.
type books struct {
	*logtest.Registry
}

func newBooks(t *testing.T, level uint32) *books { return newBooksIn(t, level, "EUR") }

func newBooksIn(t *testing.T, level uint32, currency string) *books {
	start := time.Date(2027, 1, 20, 0, 0, 0, 0, time.UTC)
	w := &books{logtest.New(t, logtest.Empty(), logtest.Level(level), logtest.At(start))}
	w.must(w.do("billing_settings", `"no_invoices": true, "bank_accounts": [{"currency": %q, "iban": %q}]`, currency, ownIBAN))
	for i, id := range []registry.RegistrarID{regA, regB} {
		w.must(w.do("registrar_create", `"id": %q, "roid": "R%d", "currency": %q`, id, i, currency))
	}
	return w
}

func (w *books) must(err error) {
	w.T.Helper()
	logtest.Check(w.T, err)
}

// do applies a command whose fields are written in JSON.
func (w *books) do(verb, fields string, args ...any) error {
	return w.Send("operator", verb, fields, args...)
}

func (w *books) apply(c *fsmpb.Command) error {
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"}
	return fsm.ResultError(w.Apply(c)[0])
}

// plan does what the command line does before it sends an import.
func (w *books) plan(text string, o bankfile.Options) (plan *invoice.ImportPlan, command *fsmpb.Command, err error) {
	w.T.Helper()
	o.Imported = func(c *fsmpb.BillingImport) (rows *billing.ImportedRows) {
		w.View(func(tx *store.ReadTx) { rows, _ = invoice.FindImportedRows(tx, c) }) // the plan has the same refusal
		return rows
	}
	file, err := bankfile.Read([]byte(text), o)
	w.must(err)
	if w.View(func(tx *store.ReadTx) { plan, err = invoice.PlanImport(tx, file.Import) }); err != nil {
		return nil, nil, err
	}
	return plan, plan.Command(file.Import), nil
}

func (w *books) mustImport(text string, o bankfile.Options) *invoice.ImportPlan {
	w.T.Helper()
	plan, command, err := w.plan(text, o)
	w.must(err)
	w.must(w.apply(command))
	return plan
}

func (w *books) byHand(id registry.RegistrarID, minor int64, reference, day string) error {
	return w.do("registrar_update", `"id": %q, "deposit_minor": %d, "deposit_reference": %q, "deposit_booked_on": %q`, id, minor, reference, day)
}

func (w *books) reverse(id registry.RegistrarID, row uint64, day string, differsFrom uint64) error {
	return w.do("billing_book", `"registrar": %q, "kind": "reversal", "undoes": %d, "text": "returned", "booked_on": %q, "differs_from_row": %d`,
		id, row, day, differsFrom)
}

func (w *books) assign(number uint64, id registry.RegistrarID, differsFrom uint64) error {
	all := w.payments(false)
	return w.apply(all[slices.IndexFunc(all, func(p invoice.BankPayment) bool { return p.Number == number })].Decision(string(id), differsFrom))
}

func (w *books) payments(onlyWaiting bool) (all []invoice.BankPayment) {
	w.View(func(tx *store.ReadTx) {
		twins := billing.NewTwins(tx)
		tx.BankPaymentsAfter(0, onlyWaiting, func(p *store.BankPayment) bool {
			all = append(all, invoice.JudgedPaymentOf(twins, p))
			return true
		})
	})
	return all
}

// missing returns what the status of billing says of missing statements.
func (w *books) missing() (gaps []string) {
	w.View(func(tx *store.ReadTx) { gaps = invoice.ReadStatus(tx).Warnings })
	return slices.DeleteFunc(gaps, func(warning string) bool { return !strings.Contains(warning, "is missing") })
}
