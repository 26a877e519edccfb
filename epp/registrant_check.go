package epp

import (
	"cadastre/epp/eppxml"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
)

// reportedChecks returns the checks that a create or update reports.
func reportedChecks(given *eppxml.Registrant) (reports []*fsmpb.CheckReport) {
	if given == nil {
		return nil
	}
	for _, check := range given.Checks {
		reports = append(reports, &fsmpb.CheckReport{Fields: check.Fields, Failed: check.Result == "failed", Method: check.Method, Reference: check.Reference})
	}
	return reports
}

// shownChecks is what an info says of a contact's checks: all to its sponsor, but a reference only to
// the registrar whose files it names.
func (c *call) shownChecks(contact *registry.Contact) (shown []eppxml.RegistrantVerification) {
	if contact.Sponsor != c.registrar {
		return nil
	}
	for _, check := range history.ChecksOf(contact, history.SponsorLook(c.registrar)) {
		shown = append(shown, eppxml.RegistrantVerification{
			Field: string(check.Field), State: string(check.State), Date: check.At, Method: check.Method, RequestDate: check.RequestedAt, Reference: check.Reference,
		})
	}
	return shown
}
