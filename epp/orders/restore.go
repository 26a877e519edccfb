package orders

import (
	"fmt"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Restore returns the command that requests a restore or, if report is not nil, the command that
// sends the restore report (RFC 3915).
func Restore(name string, report *eppxml.RGPReport) (body eppxml.Body, extension []byte) {
	restore := &eppxml.RGPRestore{Op: eppxml.RestoreRequest}
	if report != nil {
		restore = &eppxml.RGPRestore{Op: eppxml.RestoreReport, Report: report}
	}
	return &eppxml.DomainUpdate{Name: name, Chg: &eppxml.DomainChg{}}, eppxml.AppendRGPUpdate(nil, restore)
}

// RestoreStatements returns what a registrar states with a report, as RFC 3915 section 4.2.5 asks.
func RestoreStatements() []string {
	return []string{"We have not restored the name to use or sell it ourselves.", "This report is true as far as we know."}
}

// RestoreReport builds a restore report for the domain, with cause as its reason. It takes the data
// and times from the domain's history.
func RestoreReport(tx *store.ReadTx, d *registry.Domain, cause string) *eppxml.RGPReport {
	data := func(d *registry.Domain) string {
		return fmt.Sprintf("registrant: %s; name servers: %s", d.Registrant, strings.Trim(fmt.Sprint(d.NameServerNames()), "[]"))
	}
	r := &eppxml.RGPReport{PostData: data(d), ResTime: d.RestoreRequestedAt, ResReason: cause, Statements: RestoreStatements()}
	r.PreData = r.PostData
	r.DelTime = r.ResTime
	read := 0
	tx.HistoryBack(d.ROID, func(version *store.Version) bool {
		read++
		if version.Deleted || version.Domain().Phase == registry.PhaseNone {
			return false
		}
		if version.At.Before(r.DelTime) {
			r.PreData = data(version.Domain())
			r.DelTime = version.At
		}
		return read < core.MaxWaitingVersions
	})
	return r
}
