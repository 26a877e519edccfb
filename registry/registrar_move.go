package registry

// MovePart is one kind of object that goes from one registrar to another in a RegistrarMove. The
// values are stored.
type MovePart uint8

// The parts, in the order in which they are moved. A domain's links follow the objects that they
// lead to.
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
	// TLD is the TLD whose names are moved. If it is empty, all names are moved, and everything
	// else of the registrar.
	TLD DomainName
	// Part and Cursor say how far it has come.
	Part   MovePart
	Cursor string
}

// Concerns reports whether the move includes the names under the TLD.
func (m *RegistrarMove) Concerns(tld DomainName) bool { return m.TLD == "" || m.TLD == tld }
