package registry

import "strings"

// The parts of a SiteChange with which the holder of a name of the house registrar stops a transfer.
const (
	ChangeCodeEnded        = "code_ended"
	ChangeTransferRejected = "transfer_rejected"
)

// Agent is somebody who gives an order for the house registrar without being one of its people.
// At most one field is set.
type Agent struct {
	// Staff is the name of a member of staff.
	Staff string
	// Contact is a contact who has logged in to the site for registrants.
	Contact ContactID
}

// IsZero reports whether there is no agent.
func (a Agent) IsZero() bool { return a == Agent{} }

// String returns the agent as the history keeps it, "staff:NAME" or "contact:ID", and "" for none.
func (a Agent) String() string {
	switch {
	case a.Staff != "":
		return ToStaff + ":" + a.Staff
	case a.Contact != "":
		return ToContact + ":" + string(a.Contact)
	default:
		return ""
	}
}

// ParseAgent is the inverse of String. It returns no agent for the name of a registrar's person.
func ParseAgent(text string) Agent {
	switch kind, id, _ := strings.Cut(text, ":"); kind {
	case ToStaff:
		return Agent{Staff: id}
	case ToContact:
		return Agent{Contact: ContactID(id)}
	default:
		return Agent{}
	}
}
