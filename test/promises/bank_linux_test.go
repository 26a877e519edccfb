package promises

import (
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

const iban = "NL91ABNA0417164300"

// bank has the money that came to the registry's account.
type bank struct {
	payments []*payment
	// references are the registrars', by their ids.
	references map[string]string
	// importedUntil is the last day of the last statement, and openMonth the first that is not closed.
	importedUntil, openMonth time.Time
	statements               int
}

// payment is made by a registrar or by a customer.
type payment struct {
	id, text, registrar string
	customer            *customer
	amount              amount
	day                 time.Time
	// number is the registry's while the payment waits for a person, and otherwise 0.
	number int
}

func (r *registry) today() time.Time { return r.now.Truncate(day) }

func referenceIn(text string) string {
	return regexp.MustCompile(`RF\d{18}`).FindString(strings.NewReplacer(" ", "", "<span>", "", "</span>", "").Replace(text))
}

func (s *story) pay(p payment) {
	p.id, p.day = fmt.Sprintf("B%08d", len(s.bank.payments)+1), s.today()
	s.bank.payments = append(s.bank.payments, &p)
	s.note("pays", p.id, p.amount, p.text)
}

func (b *bank) isImported(p *payment) bool { return !p.day.After(b.importedUntil) }

// paidBy returns what a registrar has paid, without what waits for a person.
func (b *bank) paidBy(registrar string) (sum amount) {
	for _, p := range b.payments {
		if p.registrar == registrar && b.isImported(p) && p.number == 0 {
			sum += p.amount
		}
	}
	return sum
}

// statement returns a camt.053 file for the days from first to last.
func (b *bank) statement(first, last time.Time) string {
	var opening, closing amount
	var entries strings.Builder
	for _, p := range b.payments {
		switch {
		case p.day.Before(first):
			opening += p.amount
		case !p.day.After(last):
			closing += p.amount
			fmt.Fprintf(&entries, `<Ntry><Amt Ccy="EUR">%v</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef>`+
				`<BkTxCd/><NtryDtls><TxDtls><RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>`, p.amount, p.day.Format(time.DateOnly), p.id, p.text)
		}
	}
	balance := func(kind string, a amount, on time.Time) string {
		return fmt.Sprintf(`<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="EUR">%v</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>%s</Dt></Dt></Bal>`, kind, a, on.Format(time.DateOnly))
	}
	b.statements++
	return fmt.Sprintf(`<?xml version="1.0" encoding="UTF-8"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>`+
		`<GrpHdr><MsgId>M%[1]d</MsgId><CreDtTm>%[2]sT20:00:00</CreDtTm></GrpHdr><Stmt><Id>S%[1]d</Id><CreDtTm>%[2]sT20:00:00</CreDtTm>`+
		`<Acct><Id><IBAN>%[3]s</IBAN></Id><Ccy>EUR</Ccy></Acct>%[4]s%[5]s%[6]s</Stmt></BkToCstmrStmt></Document>`,
		b.statements, last.Format(time.DateOnly), iban, balance("OPBD", opening, first), balance("CLBD", opening+closing, last), entries.String())
}

func (s *story) importStatement() { s.carryOut(s.statementOrder()) }

// statementOrder imports the days until yesterday, often with some that the books have already.
func (s *story) statementOrder() order {
	first, last := s.bank.importedUntil.Add(day-pick(s, 0, s.days(0, 90))), s.today().Add(-day)
	if !last.After(s.bank.importedUntil) {
		return order{}
	}
	file := base64.StdEncoding.EncodeToString([]byte(s.bank.statement(first, last)))
	return order{s.inTurn(request{staff, "POST /bank-statements", object{"file": file}}), func(a answer) {
		s.note("imports", first.Format(time.DateOnly), last.Format(time.DateOnly))
		s.hold(bookedOnce, a.isOK(), "the statement", "it gets %v", a)
		fresh := slices.DeleteFunc(slices.Clone(s.bank.payments), func(p *payment) bool { return s.bank.isImported(p) || p.day.After(last) })
		s.bank.importedUntil = last
		s.auditPayments()
		for _, p := range fresh {
			if p.customer != nil {
				s.sell(p)
			}
		}
	}}
}

// auditPayments requires that each imported payment is listed once, as booked or as waiting, and no other.
func (s *story) auditPayments() {
	type listed struct {
		Number           int
		Reference, State string
		Amount           amount
	}
	found := map[string][]listed{}
	for _, p := range list[listed](s, "/bank-payments?all=true&") {
		found[p.Reference] = append(found[p.Reference], p)
	}
	for _, p := range s.bank.payments {
		if all := found[p.id]; s.bank.isImported(p) {
			s.hold(bookedOnce, len(all) == 1 && all[0].Amount == p.amount && (all[0].State == "booked" || all[0].State == "waiting"), p.id, "%v is listed as %+v", p.amount, all)
			delete(found, p.id)
			if p.number = 0; all[0].State == "waiting" {
				p.number = all[0].Number
			}
		}
	}
	s.hold(bookedOnce, len(found) == 0, "the payments", "no statement had %v", found)
}

// keepBooks has the bookkeeper assign what waits and close months, and the registrars pay.
func (s *story) keepBooks() {
	for _, p := range s.bank.payments {
		if p.number != 0 {
			s.note("assigns", p.id)
			s.must(fmt.Sprint("POST /bank-payments/", p.number, "/assign"), object{"registrar": p.registrar})
			p.number = 0
		}
	}
	for s.chance(70) && s.carryOut(s.closingOrder()) {
		continue // the other months are left to the next step, where a fault may meet them
	}
	for _, id := range []string{registrarA, registrarB} {
		if s.chance(60) {
			s.pay(payment{registrar: id, amount: amount(100_00 + len(s.bank.payments)), text: pick(s, s.bank.references[id], s.bank.references[id], "for domains")})
		}
	}
}
