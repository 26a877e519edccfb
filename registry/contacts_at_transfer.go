package registry

// ContactsAtTransfer is the rule for the contacts of a domain that goes to another registrar.
// Stored.
type ContactsAtTransfer uint8

// The ways. Without any of them contacts stay.
const (
	// ContactsStay with the registrar that holds them, which can go on changing them.
	ContactsStay ContactsAtTransfer = 1
	// ContactsCopied become contacts of the new registrar, with the same data.
	ContactsCopied ContactsAtTransfer = 2
)

// String returns the way as policies name it, "" for none.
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
