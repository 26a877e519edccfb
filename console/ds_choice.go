package console

import (
	"slices"

	"cadastre/admin/plans"
	"cadastre/epp/orders"
	"cadastre/query/namestate"
	"cadastre/registry"
)

// Whoever gives a signed name a new name server or address decides about its DS records. A form that has the
// records replaces them when they are edited. Its field dsChoice keeps or removes them.

const dsChoice, keepDS, removeDS = "former-ds", "keep", "remove"

func dsChoiceField() field {
	return field{
		Name: dsChoice, Label: "If a signed name gets a new name server or address", Kind: fieldSelect,
		Hint:    "Keep its DS records only if the new servers sign with the same keys.",
		Options: []option{{"", "Ask me about its DS records"}, {keepDS, "Keep its DS records"}, {removeDS, "Remove its DS records"}},
	}
}

// dsChoiceFields returns that field for the form of one name, or none if the name is not signed.
func dsChoiceFields(d *registry.Domain) []field {
	if !d.IsSigned() {
		return nil
	}
	return []field{dsChoiceField()}
}

// askAboutDS returns the error with which a form asks for the choice. how names the ways to answer.
func askAboutDS(fieldName, how string, names ...string) error {
	return invalid(fieldName, upperFirst(plans.DSQuestion(names))+". "+how)
}

const (
	keepOrRemoveDS        = "Choose whether to keep or remove the records"
	keepRemoveOrReplaceDS = keepOrRemoveDS + ", or enter new ones"
)

// withDSChoice returns the parts that an order gives its item, without the former DS records if they are to go.
// how is that of askAboutDS.
func (o *ordering) withDSChoice(i *orderItem, want orders.Parts, how string) (orders.Parts, error) {
	if !i.domain.NeedsDSChoice(want[orders.Servers]) {
		return want, nil
	}
	former := orders.PartsOf(i.domain)[orders.Signers]
	added, removed := orders.Missing(former, want[orders.Signers]), orders.Missing(want[orders.Signers], former)
	switch choice := o.entry(dsChoice); {
	case choice == removeDS:
		want[orders.Signers] = added
	case choice != keepDS && len(added)+len(removed) == 0:
		return want, askAboutDS(dsChoice, how, i.name)
	}
	return want, nil
}

// dsChoiceFieldsOfHost returns the question for the form of a host. A change of a host cannot remove the records.
func (o *ordering) dsChoiceFieldsOfHost(host *registry.Host) []field {
	if namestate.FindSignedOwner(o.tx, host) == nil {
		return nil
	}
	choice := dsChoiceField()
	choice.Options = slices.DeleteFunc(choice.Options, func(o option) bool { return o.Value == removeDS })
	return []field{choice}
}

// requireDSChoiceOfHost asks about the DS records for a host that gets a new name or address, if its own signed name uses it.
func (o *ordering) requireDSChoiceOfHost(host *registry.Host) error {
	owner := namestate.FindSignedOwner(o.tx, host)
	if owner == nil || o.entry(dsChoice) == keepDS {
		return nil
	}
	return askAboutDS(dsChoice, "Choose to keep the records, or first remove or replace them on the name's page", string(owner.Name))
}
