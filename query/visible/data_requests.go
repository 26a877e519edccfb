package visible

import (
	"iter"

	"cadastre/registry"
)

// DataRequest is a request for withheld data. Only staff of all TLDs see any.
type DataRequest struct {
	registry.DataRequest
	// These fields replace the fields of the same names in the embedded DataRequest, which are
	// empty.
	Requester, Purpose, Reason Text
}

func dataRequestOf(stored *registry.DataRequest) *DataRequest {
	r := &DataRequest{DataRequest: *stored}
	take := func(words *string) Text { return takeText(0, r.Subject, words) }
	r.Requester, r.Purpose, r.Reason = take(&r.DataRequest.Requester), take(&r.DataRequest.Purpose), take(&r.DataRequest.Reason)
	return r
}

// DataRequest returns the request with the id.
func (v *View) DataRequest(id string) (*DataRequest, bool) {
	stored, found := v.tx.DataRequest(id)
	if !found || !v.seesAllTLDs() {
		return nil, false
	}
	return dataRequestOf(stored), true
}

// DataRequests yields the answered requests if isAnswered is set, and otherwise the open ones, the
// oldest first. It stops early if the viewer's context is done.
func (v *View) DataRequests(isAnswered bool) iter.Seq[*DataRequest] {
	return func(yield func(*DataRequest) bool) {
		if v.seesAllTLDs() {
			v.tx.EachDataRequest(isAnswered, func(r *registry.DataRequest) bool {
				return yield(dataRequestOf(r)) && v.viewer.ctx.Err() == nil
			})
		}
	}
}
