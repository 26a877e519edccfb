package customers

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"
)

// account is one of the registry's at the bank.
type account struct {
	name, iban string
	balance    amount
	// importedUntil is the last day of its last statement.
	importedUntil time.Time
}

// bank has all money that came and went, with the card provider's.
type bank struct {
	entries    []*entry
	statements []statement
	// beforeBackup counts the statements that the backup has.
	beforeBackup int
	// Requests name the main account. Some customers still pay into the old one.
	main, old account
	// day is the one that new entries get, if not today.
	day time.Time
}

// entry is one movement of money.
type entry struct {
	id, text string
	// kind is payment, card, return, payout, fee or registrar.
	kind   string
	amount amount
	day    time.Time
	person *person
	// request is the one for which the payer means it.
	request string
	// state is "bank" until it is reported, and then as the registry has it. It is "misassigned" while another customer has the money.
	state    string
	number   int
	bookedTo string
	// unquoted has the other requests that the payer means it for, with their amounts.
	unquoted []share
	// omits has the names that had left a request, whose mail asked only for its other names.
	omits []term
	// shares is what is booked of it if it is divided. bookedPart is their sum while its surplus waits.
	shares     []share
	bookedPart amount
	hasSurplus bool
	// returns is the payment that it takes back.
	returns *entry
	// isLost is set if it was reported after the backup.
	isLost bool
	// isAudited is set once an audit has seen a repayment, or a payment or a return booked.
	isAudited bool
	// account is the main one unless the payer chooses the other.
	account *account
	// together has all entries that are one transfer at the bank, and have one id.
	together []*entry
	// isUnclear is set until the payer of a mistyped reference has called.
	isUnclear bool
	// leftUntil is when the bookkeeper gets round to it, if she has put it aside.
	leftUntil time.Time
	// bookedOn is when it was first seen booked.
	bookedOn time.Time
	// mistake is set once the bookkeeper has assigned it to the wrong customer.
	mistake *mistake
}

// total is the amount of its transfer.
func (e *entry) total() amount {
	return sum(e.together, func(part *entry) amount { return part.amount })
}

// isDone reports whether the bookkeeper believes that she has dealt with it.
func (e *entry) isDone() bool {
	return e.state == "booked" || e.state == "misassigned" || e.state == "dismissed"
}

// bookedFor returns the person who has its money in the books once it is booked.
func (e *entry) bookedFor() *person {
	if e.state == "misassigned" {
		return e.mistake.holder
	}
	return e.person
}

func (s *story) onBankDay(on time.Time, do func()) {
	s.bank.day = slices.MaxFunc([]time.Time{on, s.bank.main.importedUntil.Add(day)}, time.Time.Compare)
	do()
	s.bank.day = time.Time{}
}

func (s *story) addEntry(e *entry) *entry {
	e.id, e.day, e.state = fmt.Sprintf("B%08d", len(s.bank.entries)+1), cmp.Or(s.bank.day, s.today()), "bank"
	e.account = cmp.Or(e.account, &s.bank.main)
	e.together = []*entry{e}
	s.bank.entries = append(s.bank.entries, e)
	if e.kind == "card" {
		e.day = s.today()
		s.reportCard(e)
	}
	s.note(e.kind, e.id, e.day.Format(time.DateOnly), e.person, e.amount, e.text, e.state)
	return e
}

func (s *story) chargeBankFee() {
	s.addEntry(&entry{kind: "fee", amount: -s.currency.worth(300), text: "Charges"})
}

// reportCard does what a bridge to a card provider does. The registry must take the money.
func (s *story) reportCard(e *entry) {
	a := s.call("POST /payment-requests/"+e.request+"/payments", object{"amount": s.currency.format(e.amount), "currency": s.currency.code, "reference": e.id})
	s.hold(a.isOK(), "the card payment %s of %v is refused: %s", e.id, e.person, a.body)
	if e.state, e.bookedTo, e.isLost = "booked", e.request, s.backup != ""; a.status == http.StatusAccepted {
		e.state = "imported"
	}
}

// report moves an account on to the end of a day, and returns its new transfers in the order of their days.
func (s *story) report(of *account, until time.Time) (transfers []*entry) {
	for _, e := range slices.SortedStableFunc(slices.Values(s.bank.entries), func(a, b *entry) int { return a.day.Compare(b.day) }) {
		if e.state != "bank" || e.account != of || e.day.After(until) {
			continue
		}
		e.state = "imported"
		e.isLost = s.backup != ""
		of.balance += e.amount
		if e == e.together[0] {
			transfers = append(transfers, e)
		}
	}
	of.importedUntil = until
	return transfers
}

// camt returns a camt.053 file with the transfers between two states of an account.
func (s *story) camt(before, after account, transfers []*entry) string {
	money := func(a amount) string {
		return fmt.Sprintf(`<Amt Ccy=%q>%s</Amt><CdtDbtInd>%s</CdtDbtInd>`, s.currency.code, s.currency.format(max(a, -a)), map[bool]string{true: "DBIT", false: "CRDT"}[a < 0])
	}
	balance := func(kind string, a amount, on time.Time) string {
		return fmt.Sprintf(`<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp>%s<Dt><Dt>%s</Dt></Dt></Bal>`, kind, money(a), on.Format(time.DateOnly))
	}
	opening := balance("OPBD", before.balance, before.importedUntil.Add(day))
	closing := balance("CLBD", after.balance, after.importedUntil)
	var rows strings.Builder
	for _, e := range transfers {
		fmt.Fprintf(&rows, `<Ntry>%s<RvslInd>%t</RvslInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef><BkTxCd/>`+
			`<NtryDtls><TxDtls><RltdPties><Dbtr><Nm>%v</Nm></Dbtr></RltdPties><RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>`,
			money(e.total()), e.kind == "return", e.day.Format(time.DateOnly), e.id, e.person, e.text)
	}
	return fmt.Sprintf(`<?xml version="1.0" encoding="UTF-8"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>`+
		`<GrpHdr><MsgId>%[1]s-%[2]s</MsgId><CreDtTm>%[2]sT20:00:00</CreDtTm></GrpHdr><Stmt><Id>%[1]s-%[2]s</Id><CreDtTm>%[2]sT20:00:00</CreDtTm>`+
		`<Acct><Id><IBAN>%[3]s</IBAN></Id><Ccy>%[4]s</Ccy></Acct>%[5]s%[6]s%[7]s</Stmt></BkToCstmrStmt></Document>`,
		after.name, after.importedUntil.Format(time.DateOnly), after.iban, s.currency.code, opening, closing, rows.String())
}
