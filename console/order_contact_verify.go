package console

import (
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/query/history"
	"cadastre/registry"
)

// verifyOrder is the form in which a registrar reports a check of its contact.
func verifyOrder() order {
	return order{
		kind: registry.KindContact, verb: "verify", title: "Report a check of a contact", line: "update", isEdit: true,
		subtitle: "Once all that the registry has requested is verified, the contact's names lose their deadline and their hold.",
		action:   "Report the check of", done: "Reported the check of", compose: composeCheck,
		fields: func(_ *ordering, i *orderItem) []field { return checkFormFields(i.contact) },
	}
}

func composeCheck(o *ordering, i *orderItem) error {
	report, rows, err := o.checkReport(i.contact, history.SponsorLook(o.Registrar))
	if err != nil {
		return err
	}
	check := eppxml.RegistrantCheck{Fields: report.GetFields(), Result: "verified", Method: report.GetMethod(), Reference: report.GetReference()}
	if report.GetFailed() {
		check.Result = "failed"
	}
	i.changes, i.body = rows, &eppxml.ContactUpdate{ID: i.name}
	i.extensions = [][]byte{eppxml.AppendRegistrant(nil, "update", &eppxml.Registrant{Checks: []eppxml.RegistrantCheck{check}})}
	i.flags = []string{"--" + check.Result, strings.Join(check.Fields, ","), "--method", check.Method}
	if check.Reference != "" {
		i.flags = append(i.flags, "--reference", check.Reference)
	}
	return nil
}
