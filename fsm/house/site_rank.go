package house

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactRank is how much a contact may do with a name of the house registrar. Each rank includes
// those below it.
type contactRank uint8

const (
	rankNone contactRank = iota
	rankTechnical
	rankAdministrative
	rankRegistrant
	// rankStaff is above that of any contact.
	rankStaff
)

func rankOf(d *registry.Domain, id registry.ContactID) (rank contactRank) {
	if d.Registrant != "" && d.Registrant.Key() == id.Key() {
		return rankRegistrant
	}
	for _, c := range d.Contacts {
		switch {
		case c.ID.Key() != id.Key():
		case c.Role == "admin":
			rank = rankAdministrative
		case c.Role == "tech":
			rank = max(rank, rankTechnical)
		}
	}
	return rank
}

// rankForUpdate returns the lowest rank that may make all changes of the update.
func rankForUpdate(c *fsmpb.DomainUpdate) contactRank {
	rank := rankTechnical
	c.ProtoReflect().Range(func(field protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
		switch field.Name() {
		case "name", "add_name_servers", "remove_name_servers", "add_host_attributes", "remove_host_attributes",
			"remove_all_ds", "remove_ds", "remove_keys", "add_ds", "add_keys":
		case "add_contacts", "remove_contacts":
			rank = max(rank, rankAdministrative)
		case "registrant", "auth_info":
			rank = max(rank, rankRegistrant)
		default:
			rank = rankStaff
		}
		return true
	})
	return rank
}
