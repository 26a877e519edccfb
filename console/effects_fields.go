package console

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/registry"
	"cadastre/registry/money"
)

// This file puts any command or call into words, field by field. It serves those that have no rows
// of their own in effects.go.

// bookkeepingFields say nothing about what a command does: they are random, or derived from other fields.
var bookkeepingFields = []protoreflect.Name{"roid", "expected_revision", "link_sha256", "token_sha256", "offsets", "removes_omitted", "removes_tax_changes"}

// fieldWords are the words in the names of fields that people write differently.
var fieldWords = map[string]string{
	"tld": "TLD", "tlds": "TLDs", "ds": "DS", "url": "URL", "iban": "IBAN", "bic": "BIC", "vat": "VAT", "iana": "IANA", "rdap": "RDAP", "whois": "WHOIS",
	"sha256": "SHA-256", "email": "e-mail", "openid": "OpenID", "idn": "IDN", "minor": "", "ms": "",
}

func fieldLabel(f protoreflect.FieldDescriptor) string {
	words := strings.Split(string(f.Name()), "_")
	for i, word := range words {
		if written, differs := fieldWords[word]; differs {
			words[i] = written
		}
	}
	return strings.TrimSpace(strings.Join(words, " "))
}

// billingLabels are the labels of the forms for billing settings and details, where they differ from the names of the fields.
var billingLabels = map[protoreflect.Name]string{
	"terms_days": "Days to pay", "buyer_reference": "Buyer's reference", "tax_changes": "Changes of tax", "number_prefix": "Prefix of the numbers",
	"close_on_day": "Close automatically on day", "no_invoices": "Invoices are issued elsewhere", "language": "Language of invoices",
	"count_tax_from": "Count tax against credit from", "tax_currency": "Currency of the tax",
}

// fieldSubject returns the subject of a field's row. above is that of the message around it, if any.
func fieldSubject(above string, f protoreflect.FieldDescriptor) string {
	label := fieldLabel(f)
	switch message := f.ContainingMessage(); {
	case message.Name() == "BillingSettings" || message.Name() == "BillingDetails":
		return cmp.Or(billingLabels[f.Name()], upperFirst(label))
	case message.Name() == "BillingTax":
		return "Tax " + label
	case above == "" || above == "Seller":
		return upperFirst(label)
	case message.Name() == "BillingParty": // the registrar has a name and an address of its own too
		return "Billing details: " + upperFirst(label)
	case message.Fields().Len() == 1: // the message only wraps this field
		return above
	default:
		return above + ": " + label
	}
}

// fieldWriter writes the values of fields. currency is that of the amounts, unless a message names its own.
type fieldWriter struct {
	zone     timeZone
	currency string
}

// values returns a row for each field of the message that is set, also in the messages inside it.
func (w fieldWriter) values(body proto.Message) []difference {
	if body == nil {
		return nil
	}
	return w.rows("", body.ProtoReflect())
}

// changes compares a message that replaces present as a whole with it.
func (w fieldWriter) changes(present, body proto.Message) []difference {
	before := w.values(present)
	rows := withPresent(w.values(body), before)
	for _, old := range before {
		if !slices.ContainsFunc(rows, func(d difference) bool { return d.Subject == old.Subject }) {
			rows = append(rows, difference{Subject: old.Subject, Before: old.After})
		}
	}
	return slices.DeleteFunc(rows, func(d difference) bool { return d.Before == d.After })
}

// withPresent gives each row, as its Before, the After of the row in present that has the same subject.
func withPresent(rows, present []difference) []difference {
	for i := range rows {
		if at := slices.IndexFunc(present, func(d difference) bool { return d.Subject == rows[i].Subject }); at >= 0 {
			rows[i].Before = present[at].After
		}
	}
	return rows
}

func (w fieldWriter) rows(above string, message protoreflect.Message) (rows []difference) {
	if priced, is := message.Interface().(interface{ GetCurrency() string }); is {
		w.currency = cmp.Or(priced.GetCurrency(), w.currency)
	}
	for i, fields := 0, message.Descriptor().Fields(); i < fields.Len(); i++ {
		f := fields.Get(i)
		if !message.Has(f) || slices.Contains(bookkeepingFields, f.Name()) {
			continue
		}
		rows = append(rows, w.rowsOfField(fieldSubject(above, f), f, message.Get(f))...)
	}
	return rows
}

func (w fieldWriter) rowsOfField(subject string, f protoreflect.FieldDescriptor, value protoreflect.Value) (rows []difference) {
	switch {
	case f.Message() == nil:
		return []difference{{Subject: subject, After: w.text(f, value)}}
	case f.IsList():
		for i := range value.List().Len() {
			rows = append(rows, difference{Subject: fmt.Sprint(subject, " ", i+1), After: w.text(f, value.List().Get(i))})
		}
		return rows
	case proto.Size(value.Message().Interface()) == 0: // an empty message removes what the field stands for
		return []difference{{Subject: subject}}
	default:
		return w.rows(subject, value.Message())
	}
}

func (w fieldWriter) text(f protoreflect.FieldDescriptor, value protoreflect.Value) string {
	var parts []string
	name := string(f.Name())
	switch known := value.Interface().(type) {
	case protoreflect.List:
		for i := range known.Len() {
			parts = append(parts, w.text(f, known.Get(i)))
		}
		return strings.Join(parts, ", ")
	case protoreflect.Message:
		for _, d := range w.rows("", known) {
			parts = append(parts, d.Subject+": "+cmp.Or(d.After, "none"))
		}
		return strings.Join(parts, "; ")
	case bool:
		return yesOrNo(known)
	case []byte:
		if name == "logo" {
			return describeFile(known)
		}
		return hex.EncodeToString(known)
	case int64:
		if strings.HasSuffix(name, "_ms") {
			return w.zone.minute(time.UnixMilli(known))
		}
		if strings.HasSuffix(name, "_minor") {
			return strings.TrimSpace(formatMoney(money.Of(known), w.currency))
		}
	case uint32:
		return numberText(f, known)
	}
	return value.String()
}

// numberText writes a number, or the word that it stands for.
func numberText(f protoreflect.FieldDescriptor, number uint32) string {
	switch message := f.ContainingMessage().Name(); {
	case f.Name() == "roles":
		return registry.PersonRole(number).String()
	case f.Name() == "rate":
		return registry.FormatPercent(int64(number)) + " %"
	case f.Name() == "groups":
		return registry.ApprovalGroup(number).String()
	case f.Name() == "state" && message == "RegistrarUpdate":
		return registry.RegistrarState(number).String()
	case f.Name() == "role" && message == "SetRoleRequest":
		return registry.NodeRole(number).String()
	case f.Name() == "role" && strings.HasPrefix(string(message), "Key"):
		return registry.KeyRole(number).String()
	default:
		return fmt.Sprint(number)
	}
}

func yesOrNo(isSo bool) string {
	if isSo {
		return "Yes"
	}
	return "No"
}
