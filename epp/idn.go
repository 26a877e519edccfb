package epp

import (
	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/registry/idn"
)

// idnElements are what commands carry about internationalised names.
var idnElements = []extensionElement{{"data", isBody[*eppxml.DomainCreate], func(e *eppxml.Element, x *commandExtensions) (err *eppxml.Error) {
	x.idn, err = eppxml.DecodeIDNData(e)
	return err
}}}

// addIDN puts what the registrar says of an internationalised name into the command.
func (c *call) addIDN(command *fsmpb.DomainCreate) {
	if given := c.extensions.idn; given != nil {
		command.IdnTable, command.IdnUname = given.Table, given.UName
	}
}

// shownIDN is what create and info say of an internationalised name: the table under which
// it is registered, and the name in Unicode.
func shownIDN(name, table string) []extensionData {
	if table == "" {
		return nil
	}
	return []extensionData{{uri: eppxml.NSIDN, xml: eppxml.AppendIDNData(nil, &eppxml.IDNData{Table: table, UName: idn.Display(name)})}}
}
