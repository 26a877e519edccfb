package registry

// TransferCodes says whose transfer codes open a domain. Stored.
type TransferCodes uint8

// The choices. Without any of them, the codes of contacts open it too.
const (
	// CodesOfContacts open a domain as its own code does (RFC 5731 section 3.2.4).
	CodesOfContacts TransferCodes = 1
	// OwnCodeOnly lets no code but its own open a domain.
	OwnCodeOnly TransferCodes = 2
)

// String returns the choice as policies name it, "" for none.
func (c TransferCodes) String() string {
	switch c {
	case CodesOfContacts:
		return "contacts"
	case OwnCodeOnly:
		return "own"
	default:
		return ""
	}
}

// ParseTransferCodes is the inverse of String.
func ParseTransferCodes(text string) (TransferCodes, error) {
	for _, c := range []TransferCodes{0, CodesOfContacts, OwnCodeOnly} {
		if c.String() == text {
			return c, nil
		}
	}
	return 0, &Error{
		Code: CodeParameterSyntax, Field: "transfer_codes", Value: text,
		Reason: "a name is opened by its own code, or also by those of its contacts: write 'own' or 'contacts'",
	}
}
