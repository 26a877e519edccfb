package registry

// MovePart is one part of what goes from a registrar to another. Stored.
type MovePart uint8

// The parts, in the order in which they go: links of a domain follow what they lead to.
const (
	MoveOrgs         MovePart = 0
	MoveDomains      MovePart = 1
	MoveHosts        MovePart = 2
	MoveContacts     MovePart = 3
	MoveApplications MovePart = 4
	MoveDone         MovePart = 5
)

// RegistrarMove is the work of giving the objects of a registrar to another one.
type RegistrarMove struct {
	From, To RegistrarID
	// TLD is the one whose names go; "": all do, and everything else of the registrar.
	TLD DomainName
	// Part and Cursor say how far it has come.
	Part   MovePart
	Cursor string
}

// Concerns reports whether names under the TLD go.
func (m *RegistrarMove) Concerns(tld DomainName) bool { return m.TLD == "" || m.TLD == tld }
