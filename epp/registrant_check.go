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

// shownChecks returns the checks of a contact for an info response. Only the contact's sponsor gets
// them, and it sees a check's reference only if that refers to its own files.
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
