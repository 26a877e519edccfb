package registry

// Binding ties something that waits, such as a proposal, to one object that it names, as that
// object was when the waiting began.
type Binding struct {
	// ObjectLink says which object it was. A link to a domain may have the name of a name server as
	// its ID, and then has the ROID of the registration above that server.
	ObjectLink
	// Covers says which parts of the object must stay the same, and Digest is a hash of those
	// parts.
	Covers ObjectParts
	Digest []byte
}

// ObjectParts is a set of the parts of an object that a Binding can cover. The values are stored.
type ObjectParts uint16

const (
	// PartExistence means that the object must still exist. It is covered unless the waiting action
	// can do without the object.
	PartExistence ObjectParts = 1 << iota
	// PartSponsor is the registrar of a domain or contact.
	PartSponsor
	// PartHolder is the registrant of a domain, and whether the domain is being deleted.
	PartHolder
	// PartAddresses are the addresses of a name server.
	PartAddresses
	// PartNames are the names and organisations of a contact.
	PartNames
	// PartKind says whether a contact is a person or an organisation.
	PartKind
	// PartNumber is the identity number of a contact.
	PartNumber
	// PartMailAddress is the address with which a contact logs in to the site for registrants.
	PartMailAddress
	// PartCode is the transfer code of a contact, which is valid for the contact's names too.
	PartCode
)

// Has reports whether the set has one of the parts.
func (p ObjectParts) Has(other ObjectParts) bool { return p&other != 0 }
