package bankfile

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// mark is a bank's reference together with the context in which the bank uses it. It includes the
// direction because a returned payment may have the reference of the original payment.
type mark struct {
	statement uint32
	reference string
	position  int
	isDebit   bool
}

func (p *payment) entryMark() mark {
	return mark{p.statement, bankReference(p.reference), p.position, p.milli < 0}
}

func (p *payment) transactionMark() mark {
	return mark{p.statement, bankReference(p.transaction), 0, p.milli < 0}
}

// identities gives the payments of a file their ids and references.
type identities struct {
	// entries and transactions count the uses of each reference within a statement. A reference
	// that is used more than once does not identify a payment.
	entries, transactions map[mark]int
	// seen counts the payments with each identity string, so that payments that look the same still
	// get different ids.
	seen map[string]int
}

func newIdentities(payments []payment) *identities {
	ids := &identities{entries: map[mark]int{}, transactions: map[mark]int{}, seen: map[string]int{}}
	for i := range payments {
		ids.entries[payments[i].entryMark()]++
		ids.transactions[payments[i].transactionMark()]++
	}
	return ids
}

// identify gives the payments their ids and references, and returns them in the form that the
// import command takes.
func identify(payments []payment) (all []*fsmpb.BankPayment) {
	ids := newIdentities(payments)
	for i := range payments {
		p := &payments[i]
		out := &fsmpb.BankPayment{
			Id: ids.shortID(p), FullId: ids.fullID(p), Account: compact(p.account), Day: p.day.Format(time.DateOnly), Currency: p.currency,
			AmountMinor: registry.FromThousandths(p.milli), BatchMinor: registry.FromThousandths(p.batchMilli),
			CreditorReferences: creditorReferences(p.text + " " + p.more + " " + p.documents),
			IsReversal:         p.isReversal, IsBatch: p.isBatch, Payer: oneLine(p.payer, billing.MaxBankTextBytes),
			Text:      oneLine(p.text+" "+p.documents, billing.MaxBankTextBytes),
			Statement: p.statement, IsIdShared: p.isPaged || p.namedAccount != "", BookedAtMs: p.atMs,
		}
		// Only the balances can tell equal rows of two accounts apart.
		if p.namedAccount != "" && p.isBetweenBalances {
			unnamed := *p
			unnamed.namedAccount = ""
			out.UnnamedId = ids.fullID(&unnamed)
		}
		out.Reference = fmt.Sprintf("bank-%x", out.GetFullId()[:8])
		if references := ids.references(p); len(references) > 0 {
			out.Reference, out.OtherReferences = references[0], references[1:]
		}
		all = append(all, out)
	}
	return all
}

func (ids *identities) hash(identity string) []byte {
	ids.seen[identity]++
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d", identity, ids.seen[identity]))
	return sum[:billing.BankPaymentIDBytes]
}

// shortID returns the id under which version 0.3.0 stored a payment, so its computation must never
// change. Payments on two pages of a statement, or in the tables of two accounts, can share this
// id.
func (ids *identities) shortID(p *payment) []byte {
	amount := registry.HundredthsText(registry.FromThousandths(p.milli))
	return ids.hash(fmt.Sprintf("%q %s %s %s %q %d",
		compact(p.account), p.currency, p.day.Format(time.DateOnly), amount, cmp.Or(bankReference(p.reference), p.place), p.position))
}

// fullID returns an id that covers all that the file says about the payment. It is stored like
// shortID, so its computation must never change either. It covers so much because two payments with
// one id would lose one of the payments, while one payment with two ids only waits for a person to
// decide.
func (ids *identities) fullID(p *payment) []byte {
	entry := p.entryMark()
	place := p.place + "\x00" + p.part
	if (entry.reference != "" && ids.entries[entry] == 1) || ids.ownReference(p) != "" {
		place = "" // A unique reference identifies the payment, wherever it stands in an overlapping file.
	}
	return ids.hash(fmt.Sprintf("full %q %s %s %d %q %q %d %q %q", compact(cmp.Or(p.account, p.namedAccount)), p.currency, p.day.Format(time.DateOnly), p.milli,
		entry.reference, bankReference(p.transaction), p.position, squeezed(p.payer+"\x00"+p.text+"\x00"+p.more), place))
}

// ownReference returns the reference in the payment's details, if no other payment has it.
func (ids *identities) ownReference(p *payment) string {
	if own := p.transactionMark(); ids.transactions[own] == 1 {
		return own.reference
	}
	return ""
}

// references returns the references by which the bank knows the payment. The first is the one for
// the ledger.
func (ids *identities) references(p *payment) (all []string) {
	entry := bankReference(p.reference)
	inBatch := ""
	if entry != "" && p.position > 0 {
		inBatch = fmt.Sprint(entry, "/", p.position)
	}
	for _, reference := range []string{inBatch, entry, ids.ownReference(p)} {
		if reference != "" && !slices.Contains(all, reference) {
			all = append(all, reference)
		}
	}
	return all
}

// squeezed removes all white space from a text and puts it in upper case.
func squeezed(text string) string { return strings.ToUpper(strings.Join(strings.Fields(text), "")) }
