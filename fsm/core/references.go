package core

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// A name or an id can pass to somebody else while a command waits. This file finds all objects that
// a command names, and binding.go says what has to stay the same about each.

// referent says what kind of object a field of a command refers to.
type referent uint8

const (
	aRegistrant referent = iota + 1
	aContact
	anOrg
	aRegistrar
	aTLD
	// aHost is a name server that may be a host object. aServer is a name server that is only a
	// name.
	aHost
	aServer
	// aReturningHost is a host that is to get its former name again.
	aReturningHost
	// aDomain is a name that need not be registered.
	aDomain
	// aNewName is a name that is to be registered.
	aNewName
	// aNameOnSite is a name that somebody applies for, or that its holder offers, on the site for
	// registrants.
	aNameOnSite
	// aRemoval is a list of links to remove from an object. It does not matter what has become of
	// the linked objects.
	aRemoval
)

// referents lists the fields of commands that name an object, other than the object that the
// command is about. That object is covered by the version in a proposal, and a request under review
// is stored in the object itself. Numbers and hashes are never given out twice, so only text fields
// are listed.
//
// TestEveryNameInACommandIsClassified fails for a text field that has not been classified. The
// table decides what is stored, so a new line for a released field needs a feature level.
var referents = map[string]referent{
	"DomainCreate.name":         aNewName,
	"DomainCreate.registrant":   aRegistrant,
	"DomainCreate.name_servers": aHost,

	"DomainUpdate.registrant":       aRegistrant,
	"DomainUpdate.add_name_servers": aHost,
	"DomainUpdate.remove_contacts":  aRemoval,
	"DomainUpdate.remove_orgs":      aRemoval,

	"DomainContact.id":   aContact,
	"HostAttribute.name": aServer,
	"OrgLink.id":         anOrg,

	"HostCreate.name":           aServer,
	"HostUpdate.new_name":       aServer,
	"HostUpdate.remove_orgs":    aRemoval,
	"ContactUpdate.remove_orgs": aRemoval,
	"OrgCreate.parent":          anOrg,
	"OrgUpdate.parent":          anOrg,
	"OrgUpdate.remove_contacts": aRemoval,
	"OrgContact.id":             aContact,

	"DomainServerSet.registrant":      aRegistrant,
	"DomainServerTransfer.registrant": aRegistrant,
	"DomainServerTransfer.to":         aRegistrar,
	"RoleContacts.ids":                aContact,
	"NameServerSet.names":             aHost,
	"HostReturn.name":                 aReturningHost,
	"CaseOpen.names":                  aDomain,
	"ContactErase.keep":               aContact,
	"PortalRequest.name":              aNameOnSite,

	"RegistrarCreate.tlds":          aTLD,
	"RegistrarCreate.thin_tlds":     aTLD,
	"RegistrarUpdate.add_tlds":      aTLD,
	"RegistrarUpdate.add_thin_tlds": aTLD,
	"RegistrarMove.to":              aRegistrar,
	"RegistrarMove.tld":             aTLD,
	"PersonSet.tlds":                aTLD,

	"TLDPolicy.sacrificial_domain": aDomain,
	"ApexServer.name":              aServer,
	"Promotion.registrars":         aRegistrar,
}

// reference is a name or an id in a command.
type reference struct {
	to   referent
	name string
}

// referencesOf returns all names and ids that a command, or a part of a command, refers to, in the
// order of its fields.
func referencesOf(command proto.Message) (references []reference) {
	message := command.ProtoReflect()
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		if !message.Has(field) {
			continue
		}
		to := referents[nameOfField(field)]
		for _, value := range valuesOf(message, field) {
			switch {
			case to == aRemoval:
			case field.Kind() == protoreflect.MessageKind:
				references = append(references, referencesOf(value.Message().Interface())...)
			case to != 0 && value.String() != "":
				references = append(references, reference{to, value.String()})
			}
		}
	}
	return references
}

func nameOfField(field protoreflect.FieldDescriptor) string {
	return string(field.ContainingMessage().Name()) + "." + string(field.Name())
}

// valuesOf returns the elements of a repeated field, or the one value of another. No command has a map.
func valuesOf(message protoreflect.Message, field protoreflect.FieldDescriptor) []protoreflect.Value {
	if !field.IsList() {
		return []protoreflect.Value{message.Get(field)}
	}
	list := message.Get(field).List()
	values := make([]protoreflect.Value, list.Len())
	for i := range values {
		values[i] = list.Get(i)
	}
	return values
}
