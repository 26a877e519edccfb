package registry

// Activity is a kind of query or command that is counted for the monthly reports. The numbers are
// stored and append-only.
type Activity uint8

// The kinds, in the order of the columns of ICANN's activity report.
const (
	ActivityWHOIS Activity = iota + 1
	ActivityWebWHOIS
	ActivitySearchableWHOIS // not offered: searches are RDAP's
	ActivityUDPReceived
	ActivityUDPResponded
	ActivityTCPReceived
	ActivityTCPResponded
	ActivityDomainCheck
	ActivityDomainCreate
	ActivityDomainDelete
	ActivityDomainInfo
	ActivityDomainRenew
	ActivityDomainRestoreReport
	ActivityDomainRestoreRequest
	ActivityDomainTransferApprove
	ActivityDomainTransferCancel
	ActivityDomainTransferQuery
	ActivityDomainTransferReject
	ActivityDomainTransferRequest
	ActivityDomainUpdate
	ActivityHostCheck
	ActivityHostCreate
	ActivityHostDelete
	ActivityHostInfo
	ActivityHostUpdate
	ActivityContactCheck
	ActivityContactCreate
	ActivityContactDelete
	ActivityContactInfo
	ActivityContactTransferApprove
	ActivityContactTransferCancel
	ActivityContactTransferQuery
	ActivityContactTransferReject
	ActivityContactTransferRequest
	ActivityContactUpdate
	ActivityRDAP

	LastActivity = ActivityRDAP
)

// MaxActivityCounts bounds the counts that one tick carries: each is a row that is read and
// written.
const MaxActivityCounts = 500

// ReportKind names a monthly report. The values are stored.
type ReportKind uint8

// The reports.
const (
	ReportTransactions  ReportKind = 1
	ReportActivity      ReportKind = 2
	ReportStatement     ReportKind = 3
	ReportServiceLevels ReportKind = 4
	ReportAbuse         ReportKind = 5
)

// String returns the kind as file names and the command line have it.
func (k ReportKind) String() string {
	switch k {
	case ReportTransactions:
		return "transactions"
	case ReportActivity:
		return "activity"
	case ReportServiceLevels:
		return "service-levels"
	case ReportAbuse:
		return "abuse"
	default:
		return "statement"
	}
}
