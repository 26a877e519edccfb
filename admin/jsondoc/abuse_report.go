package jsondoc

import "cadastre/cluster/clusterpb"

// AbuseReport is a complaint about how a name is used.
type AbuseReport struct {
	ID         string `json:"id"`
	State      string `json:"state" enum:"open,case,referred,dismissed"`
	Name       string `json:"name"`
	Registrar  string `json:"registrar" doc:"The name's registrar when the report came."`
	Category   string `json:"category"`
	Details    string `json:"details" doc:"What the reporter wrote. Nobody has checked it."`
	Reporter   string `json:"reporter"`
	ReceivedAt string `json:"received_at" format:"date-time"`
	RecordedBy string `json:"recorded_by" doc:"It is empty for a report from the public form."`
	DecidedAt  string `json:"decided_at,omitempty" format:"date-time"`
	DecidedBy  string `json:"decided_by,omitempty"`
	Reason     string `json:"reason,omitempty"`
	Case       string `json:"case,omitempty"`
}

// AbuseReportOf converts a report.
func AbuseReportOf(r *clusterpb.AbuseReport) AbuseReport {
	return AbuseReport{
		ID: r.GetId(), State: r.GetState(), Name: r.GetName(), Registrar: r.GetRegistrar(),
		Category: r.GetCategory(), Details: r.GetDetails(), Reporter: r.GetReporter(),
		ReceivedAt: Time(r.GetReceivedAtMs()), RecordedBy: r.GetRecordedBy(),
		DecidedAt: Time(r.GetDecidedAtMs()), DecidedBy: r.GetDecidedBy(), Reason: r.GetReason(), Case: r.GetCaseId(),
	}
}
