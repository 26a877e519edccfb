package console

import (
	"strings"

	"cadastre/epp/orders"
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
	report, rows, err := o.checkReport(i.contact, history.SponsorLook(o.registrar.ID))
	if err != nil {
		return err
	}
	i.sends(orders.Check(i.name, report))
	result := map[bool]string{false: "--verified", true: "--failed"}[report.GetFailed()]
	i.changes = rows
	i.flags = []string{result, strings.Join(report.GetFields(), ","), "--method", report.GetMethod()}
	i.flags = append(i.flags, flagEach("--reference", []string{report.GetReference()})...)
	return nil
}
