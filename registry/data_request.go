package registry

import "time"

// DataRequestTime is how long a registry has to answer a request for withheld data (Directive (EU)
// 2022/2555, article 28(5)).
const DataRequestTime = 72 * time.Hour

// DataRequest is somebody's request for registration data that the public does not see.
type DataRequest struct {
	// ID is the registry's own file reference.
	ID        string
	Requester string
	// Subject is the domain name or the contact id that it is about.
	Subject string
	// Purpose is the interest that the requester has stated.
	Purpose    string
	ReceivedAt time.Time
	RecordedBy string
	// AnsweredAt is zero until it is answered.
	AnsweredAt time.Time
	AnsweredBy string
	IsGranted  bool
	// Reason is why it was granted or refused.
	Reason string
}

// DueAt returns when the answer is due.
func (r *DataRequest) DueAt() time.Time { return r.ReceivedAt.Add(DataRequestTime) }

// State returns "open", "overdue", "granted" or "refused".
func (r *DataRequest) State(now time.Time) string {
	switch {
	case r.IsGranted:
		return "granted"
	case !r.AnsweredAt.IsZero():
		return "refused"
	case now.After(r.DueAt()):
		return "overdue"
	default:
		return "open"
	}
}
