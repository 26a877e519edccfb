package store

import (
	"strconv"
	"time"

	"cadastre/registry"
)

// tableLeft says where erasures have had to leave personal data.
const tableLeft table = 0x7f // ROID of an erased contact, LeftKind, id

// LeftKind is a kind of record whose texts an erasure has to leave. The values are stored on disk.
type LeftKind string

// The kinds.
const (
	// LeftInCase lasts until the case closes.
	LeftInCase LeftKind = "case"
	// LeftInPayment lasts until staff assign or dismiss the payment.
	LeftInPayment LeftKind = "bank payment"
	// LeftInInvoice is permanent, because an issued invoice or credit note never changes. For a
	// direct customer's document, it lasts until DirectSale.KeepUntil.
	LeftInInvoice LeftKind = "invoice"
)

// maxLeftListed bounds the records that LeftOf names, to keep the list of erasures short. If there
// are more, a last entry says so.
const maxLeftListed = 20

func leftKey(contact registry.ROID, kind LeftKind, id string) key {
	return tableLeft.key().str(string(contact)).str(string(kind)).tail(id)
}

// leave records in tableLeft that the record with the id still quotes the contact.
func (s *search) leave(kind LeftKind, id string) { s.write.set(leftKey(s.roid, kind, id), nil) }

// LeftOf names the records that still quote an erased contact, such as "case C-1". It does not give
// the id of a secret case.
func (tx *ReadTx) LeftOf(contact registry.ROID) (left []string) {
	tx.scan(tableLeft.key().str(string(contact)), nil, func(rest, _ []byte) bool {
		kind, id := cutKey("what an erasure has left", rest)
		name := kind + " " + id
		switch LeftKind(kind) {
		case LeftInCase:
			if file, found := tx.CaseFile(id); found && file.IsSecret {
				name = "a secret case"
			}
		case LeftInPayment:
			if number, _ := strconv.ParseUint(id, 10, 64); !tx.IsBankPaymentQueued(number) {
				return true
			}
		case LeftInInvoice:
			if i, found := tx.Invoice(id); found && i.Direct != nil {
				if i.Direct.Customer == "" {
					return true
				}
				name += " (until " + i.Direct.KeepUntil.UTC().Format(time.DateOnly) + ")"
			}
		}
		if len(left) == maxLeftListed {
			name = "more"
		}
		left = append(left, name)
		return len(left) <= maxLeftListed
	})
	return left
}
