package registry

// ContactsAtTransfer is the rule for the contacts of a domain that goes to another registrar. The
// values are stored.
type ContactsAtTransfer uint8

// The rules. With the zero value, contacts stay.
const (
	// ContactsStay leaves the contacts with the registrar that holds them, which can go on changing
	// them.
	ContactsStay ContactsAtTransfer = 1
	// ContactsCopied gives the new registrar contacts of its own, with the same data.
	ContactsCopied ContactsAtTransfer = 2
)

// String returns the rule as policies name it, and "" for the zero value.
func (c ContactsAtTransfer) String() string {
	switch c {
	case ContactsStay:
		return "stay"
	case ContactsCopied:
		return "copy"
	default:
		return ""
	}
}

// ParseContactsAtTransfer is the inverse of String.
func ParseContactsAtTransfer(text string) (ContactsAtTransfer, error) {
	for _, c := range []ContactsAtTransfer{0, ContactsStay, ContactsCopied} {
		if c.String() == text {
			return c, nil
		}
	}
	return 0, &Error{
		Code: CodeParameterSyntax, Field: "contacts_at_transfer", Value: text, Reason: "at a transfer contacts stay or are copied: write 'stay' or 'copy'",
	}
}
