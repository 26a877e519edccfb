package customers

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

const iban = "NL91ABNA0417164300"

// bank has all money that came and went, with the card provider's.
type bank struct {
	entries    []*entry
	statements []string
	// beforeBackup counts the statements that the backup has.
	beforeBackup int
	balance      amount
	// importedUntil is the last day of the last statement, and day the one that new entries get, if not today.
	importedUntil, day time.Time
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
	// state is "bank" until it is reported, and then as the registry has it.
	state    string
	number   int
	bookedTo string
	// returns is the payment that it takes back.
	returns *entry
	// isLost is set if it was reported after the backup.
	isLost bool
	// isAudited is set once an audit has seen a repayment, or a payment or a return booked.
	isAudited bool
}

func (e *entry) isDone() bool { return e.state == "booked" || e.state == "dismissed" }

func (s *story) onBankDay(on time.Time, do func()) {
	s.bank.day = slices.MaxFunc([]time.Time{on, s.bank.importedUntil.Add(day)}, time.Time.Compare)
	do()
	s.bank.day = time.Time{}
}

func (s *story) addEntry(e *entry) *entry {
	e.id, e.day, e.state = fmt.Sprintf("B%08d", len(s.bank.entries)+1), cmp.Or(s.bank.day, s.today()), "bank"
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

// statement returns a camt.053 file with the entries up to a day.
func (s *story) statement(until time.Time) string {
	money := func(a amount) string {
		return fmt.Sprintf(`<Amt Ccy=%q>%s</Amt><CdtDbtInd>%s</CdtDbtInd>`, s.currency.code, s.currency.format(max(a, -a)), map[bool]string{true: "DBIT", false: "CRDT"}[a < 0])
	}
	balance := func(kind string, on time.Time) string {
		return fmt.Sprintf(`<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp>%s<Dt><Dt>%s</Dt></Dt></Bal>`, kind, money(s.bank.balance), on.Format(time.DateOnly))
	}
	opening := balance("OPBD", s.bank.importedUntil.Add(day))
	var rows strings.Builder
	for _, e := range slices.SortedStableFunc(slices.Values(s.bank.entries), func(a, b *entry) int { return a.day.Compare(b.day) }) {
		if e.state == "bank" && !e.day.After(until) {
			e.state, e.isLost, s.bank.balance = "imported", s.backup != "", s.bank.balance+e.amount
			fmt.Fprintf(&rows, `<Ntry>%s<RvslInd>%t</RvslInd><Sts>BOOK</Sts><BookgDt><Dt>%s</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef><BkTxCd/>`+
				`<NtryDtls><TxDtls><RltdPties><Dbtr><Nm>%v</Nm></Dbtr></RltdPties><RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>`,
				money(e.amount), e.kind == "return", e.day.Format(time.DateOnly), e.id, e.person, e.text)
		}
	}
	s.bank.importedUntil = until
	return fmt.Sprintf(`<?xml version="1.0" encoding="UTF-8"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02"><BkToCstmrStmt>`+
		`<GrpHdr><MsgId>M%[1]d</MsgId><CreDtTm>%[2]sT20:00:00</CreDtTm></GrpHdr><Stmt><Id>S%[1]d</Id><CreDtTm>%[2]sT20:00:00</CreDtTm>`+
		`<Acct><Id><IBAN>%[3]s</IBAN></Id><Ccy>%[4]s</Ccy></Acct>%[5]s%[6]s%[7]s</Stmt></BkToCstmrStmt></Document>`,
		len(s.bank.statements), until.Format(time.DateOnly), iban, s.currency.code, opening, balance("CLBD", until), rows.String())
}

func (s *story) upload(statement string) {
	s.must("POST /bank-statements", object{"file": base64.StdEncoding.EncodeToString([]byte(statement))})
}

// keepBooks is a bookkeeper who lets work lie for two weeks, unless the registry says that a name waits for her.
func (s *story) keepBooks() {
	for _, p := range s.people {
		p.wishes = slices.DeleteFunc(p.wishes, func(w *wish) bool {
			return !w.lapsesOn.IsZero() && !s.today().Before(w.lapsesOn) && w.payment != nil && w.payment.state != "booked"
		})
	}
	isNeeded := len(list[request](s.node, "/payment-requests", "show=held&")) > 0
	if isNeeded {
		s.note("waits for the books")
	}
	isOverdue := func(e *entry) bool { return !e.isDone() && s.today().Sub(e.day) > 14*day }
	if isNeeded = isNeeded || s.backup != "" || slices.ContainsFunc(s.bank.entries, isOverdue); isNeeded || s.chance(50) {
		s.bank.statements = append(s.bank.statements, s.statement(s.today().Add(-day)))
		if s.upload(s.bank.statements[len(s.bank.statements)-1]); s.chance(5) {
			s.upload(pick(s, s.bank.statements...))
		}
	}
	if s.readPayments(); isNeeded || s.chance(60) {
		s.decide()
	}
	s.advance(time.Second)
}

// readPayments requires each reported entry to be listed once, and a booked one to be its payer's.
func (s *story) readPayments() {
	listed := map[string][]bankPayment{}
	for _, p := range list[bankPayment](s.node, "/bank-payments", "all=true&") {
		listed[p.Reference] = append(listed[p.Reference], p)
	}
	for _, e := range s.bank.entries {
		found := listed[e.id]
		if delete(listed, e.id); e.state == "bank" || e.kind == "card" && e.state == "booked" && len(found) == 0 {
			continue
		}
		s.hold(len(found) == 1 && found[0].Amount == e.amount && found[0].Day.Equal(e.day), "%s of %v over %d is listed as %v", e.id, e.person, e.amount, found)
		if e.state == "imported" && found[0].State == "waiting" {
			s.note("waits: "+found[0].Doubt, e.id, e.person)
		}
		if e.state, e.number, e.bookedTo = found[0].State, found[0].Number, found[0].Request; e.state == "booked" && e.bookedTo != "" {
			s.hold(s.ownerOf(e.bookedTo) == e.person, "%s of %v is booked to %v", e.id, e.person, s.ownerOf(e.bookedTo))
		}
	}
	s.hold(len(listed) == 0, "the bank never had the payments %v", listed)
}

// decide has the bookkeeper find out what each waiting payment is for.
func (s *story) decide() {
	for _, e := range s.bank.entries {
		path := fmt.Sprint("POST /bank-payments/", e.number)
		if e.state != "waiting" {
			continue
		} else if e.kind == "payout" || e.kind == "fee" {
			s.must(path+"/dismiss", object{"reason": "booked by hand"})
			continue
		}
		body := object{"registrar": s.targetOf(e)}
		a := s.call(path+"/assign", body)
		if row := regexp.MustCompile(`--differs-from (\d+)`).FindSubmatch(a.body); !a.isOK() && row != nil {
			body["differs_from"], _ = strconv.Atoi(string(row[1]))
			a = s.call(path+"/assign", body)
		}
		s.hold(a.isOK(), "%s of %v cannot be assigned: %s", e.id, e.person, a.body)
		s.note("assigned", e.id, e.person, body)
		s.readPayments() // its return may be the next
	}
	s.readPayments()
}

// targetOf returns the request that a payment is for, or a name if the payment quotes that or a restore has lost the request.
func (s *story) targetOf(e *entry) string {
	switch {
	case e.kind == "registrar":
		return registrar
	case e.kind == "return":
		return cmp.Or(e.returns.bookedTo, s.targetOf(e.returns))
	}
	w, _ := s.wishFor(e.request)
	if w == nil {
		return s.requests[e.request].Items[0].Name
	} else if slices.ContainsFunc(w.items, func(i item) bool { return i.Name == e.text }) {
		return e.text
	}
	return e.request
}
