package store

import "cadastre/registry"

// Requests for withheld data.
const (
	tableDataRequest      table = 0x7a // id → request
	tableDataRequestQueue table = 0x7b // open or answered, time of receipt, id
)

func dataRequestQueue(isAnswered bool) key {
	if isAnswered {
		return tableDataRequestQueue.key().bytes([]byte{1})
	}
	return tableDataRequestQueue.key().bytes([]byte{0})
}

func dataRequestKeys(r *registry.DataRequest) []key {
	if r == nil {
		return nil
	}
	return []key{dataRequestQueue(!r.AnsweredAt.IsZero()).uint(uint64(r.ReceivedAt.UnixMilli())).tail(r.ID)}
}

// DataRequest returns the request with the id.
func (tx *ReadTx) DataRequest(id string) (*registry.DataRequest, bool) {
	return getRow(tx, tableDataRequest.key().tail(id), decodeDataRequest)
}

// EachDataRequest calls fn for the open or for the answered requests, oldest first, until it returns
// false.
func (tx *ReadTx) EachDataRequest(isAnswered bool, fn func(*registry.DataRequest) bool) {
	tx.scan(dataRequestQueue(isAnswered), nil, func(rest, _ []byte) bool {
		r, found := tx.DataRequest(string(skipBytes(rest, 8)))
		return !found || fn(r)
	})
}

// PutDataRequest writes a request. old is the version that it replaces, nil for a new one.
func (tx *Tx) PutDataRequest(old, r *registry.DataRequest) {
	tx.set(tableDataRequest.key().tail(r.ID), writeRow(r, dataRequestFields))
	tx.moveIndexes(dataRequestKeys(old), dataRequestKeys(r))
}

// DeleteDataRequest forgets a request.
func (tx *Tx) DeleteDataRequest(r *registry.DataRequest) {
	tx.del(tableDataRequest.key().tail(r.ID))
	tx.moveIndexes(dataRequestKeys(r), nil)
}

func decodeDataRequest(value []byte) *registry.DataRequest {
	return readNew("data request", value, dataRequestFields)
}

func dataRequestFields(f *fields, r *registry.DataRequest) {
	text(f, 1, &r.ID)
	text(f, 2, &r.Requester)
	text(f, 3, &r.Subject)
	text(f, 4, &r.Purpose)
	f.time(5, &r.ReceivedAt)
	text(f, 6, &r.RecordedBy)
	f.time(7, &r.AnsweredAt)
	text(f, 8, &r.AnsweredBy)
	f.flag(9, &r.IsGranted)
	text(f, 10, &r.Reason)
}

// dropOldDataRequests deletes the answered requests whose retention period, that of the disclosure
// log, is over. It begins at the cursor from. It returns where to go on, and whether it is done.
func (tx *Tx) dropOldDataRequests(period registry.RetentionPeriod, from string, budget *int) (cursor string, isDone bool) {
	if tx.FeatureLevel() < registry.LevelRequestsInTime {
		return "", tx.dropFirstDataRequests(period, budget)
	}
	isTooNew := false
	cursor, isDone = tx.walkRows(dataRequestQueue(true), from, budget, func(rest, _ []byte) bool {
		r, found := tx.DataRequest(string(skipBytes(rest, 8)))
		*budget -= costScan
		if found && period.IsOver(r.AnsweredAt, tx.Now()) {
			tx.retireDataRequest(r)
			*budget -= costWrite
		}
		isTooNew = found && !period.IsOver(r.ReceivedAt, tx.Now()) // the queue is in the order of receipt
		return !isTooNew
	})
	if isTooNew {
		return "", true
	}
	return cursor, isDone
}

func (tx *Tx) retireDataRequest(r *registry.DataRequest) {
	tx.DeleteDataRequest(r)
	tx.cache.retired.DataRequests++
	tx.NoteErased(tx.Now())
}

func (s *search) dataRequest(k key, value []byte) {
	request := decodeDataRequest(value)
	r := s.redaction()
	r.Words(&request.Purpose)
	r.Words(&request.Reason)
	if s.values.Identify(request.Requester) { // the person who is searched for is the requester
		r.Whole(&request.Requester)
	}
	if s.takes(r, Quote{Kind: QuoteDisclosure, Subject: request.Subject, At: request.ReceivedAt, By: request.Requester, IsOfRequest: true},
		s.about(request.Subject)) {
		s.write.set(k, writeRow(request, dataRequestFields))
	}
}
