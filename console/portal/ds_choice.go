package portal

import (
	"net/http"

	"cadastre/epp/orders"
	"cadastre/query/mailbox"
	"cadastre/registry"
)

// Whoever gives a signed name a new name server or address decides about its DS records. The form of the name
// servers asks when it is sent with such a change, and the answer takes effect together with the servers.

const dsChoice, keepDS, replaceDS, removeDS = "former_ds", "keep", "replace", "remove"

// dsChoiceFields returns the fields with that question, if the form has come back with it or needs it.
func (v *visit) dsChoiceFields() []field {
	if v.r.Method != http.MethodPost {
		return nil
	}
	servers, err := v.parseServers()
	if !v.r.PostForm.Has(dsChoice) && (err != nil || !v.needsDSChoice(servers)) {
		return nil
	}
	choice := field{Name: dsChoice, Label: v.text("servers.ds_label"), Hint: v.text("servers.ds_hint"), Options: []option{
		{"", v.text("servers.ds_choose")}, {removeDS, v.text("servers.ds_remove")}, {replaceDS, v.text("servers.ds_replace")}, {keepDS, v.text("servers.ds_keep")},
	}}
	records := v.signersField()
	records.Label = v.text("servers.ds_records", "records", records.Label)
	return []field{choice, records}
}

// needsDSChoice reports whether the typed servers give a signed name a new server or address.
func (v *visit) needsDSChoice(servers []registry.HostAttribute) bool {
	var typed []string
	var hosts []registry.HostAttribute
	_ = v.viewMailbox(func(m mailbox.View) error { // without the hosts, every address counts as new
		hosts = m.ListHosts(v.domain)
		return nil
	})
	for _, s := range servers {
		typed = append(typed, orders.Server(s.Name, s.Addresses))
	}
	return v.domain.NeedsDSChoice(typed, hosts...)
}

// chosenSigners returns the records that the name is to have with these name servers.
func (v *visit) chosenSigners(servers []registry.HostAttribute) ([]string, error) {
	choice := v.value(dsChoice)
	hasRecords := v.r.PostForm.Has(dsChoice) && v.value("records") != ""
	switch {
	case choice == replaceDS && hasRecords:
		return v.parseSigners()
	case choice == replaceDS:
		return nil, v.invalid("records", "servers.ds_missing")
	case hasRecords:
		return nil, v.invalid(dsChoice, "servers.ds_unused")
	case choice == removeDS:
		return nil, nil
	case choice != keepDS && v.needsDSChoice(servers):
		return nil, v.invalid(dsChoice, "servers.ds_needed")
	default:
		return orders.PartsOf(v.domain)[orders.Signers], nil
	}
}
