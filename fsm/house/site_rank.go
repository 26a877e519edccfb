package house

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactRank is how much a contact may do with a name of the house registrar. Each rank includes
// the ranks below it.
type contactRank uint8

const (
	rankNone contactRank = iota
	rankTechnical
	rankAdministrative
	rankRegistrant
	// rankStaff is above the rank of any contact.
	rankStaff
)

// rankOf returns the highest rank that a contact's roles give it for a name.
func rankOf(d *registry.Domain, id registry.ContactID) (rank contactRank) {
	if d.Registrant != "" && d.Registrant.Key() == id.Key() {
		return rankRegistrant
	}
	for _, c := range d.Contacts {
		if c.ID.Key() != id.Key() {
			continue
		}
		switch c.Role {
		case "admin":
			rank = rankAdministrative
		case "tech":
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
			// A technical contact may change these fields.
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
