package store

import (
	"time"

	"cadastre/registry"
)

// The site for registrants.
const (
	tablePortalSession table = 0x67 // session key → when it ends
	tablePortalRequest table = 0x68 // id → request
	tablePortalIndex   table = 0x69 // one of the marks below, the value that the mark indexes, id of a request
	tablePortalLogout  table = 0x6b // when the session ends, session key
)

// The parts of tablePortalIndex.
const (
	requestsByAddress = 'a' // address key
	requestsByEnd     = 'e' // time
	requestsByName    = 'n' // name of a handover
	requestsByQueue   = 'q' // queue, state, time of creation
	requestsByState   = 's' // state, time of creation
)

// metaPromptMail is the row that holds the time of PromptMailAt.
const metaPromptMail = "prompt-mail"

// PromptMailAt returns the last time at which a notice that somebody is waiting for was queued.
func (tx *ReadTx) PromptMailAt() time.Time { return tx.metaTime(metaPromptMail) }

// SetPromptMailAt sets the time that PromptMailAt returns.
func (tx *Tx) SetPromptMailAt(at time.Time) { tx.setMetaTime(metaPromptMail, at) }

// PortalSession is a login to the site.
type PortalSession struct {
	Key    registry.SessionKey
	EndsAt time.Time
}

func (s *PortalSession) logoutKey() key {
	return tablePortalLogout.key().uint(uint64(s.EndsAt.UnixMilli())).bytes(s.Key[:])
}

func portalSessionFields(f *fields, s *PortalSession) { f.time(1, &s.EndsAt) }

func decodePortalSession(rest, value []byte) PortalSession {
	s := readValue("session of the site", value, portalSessionFields)
	copy(s.Key[:], rest)
	return s
}

// PortalSession returns the session with the key. The session may have expired.
func (tx *ReadTx) PortalSession(k registry.SessionKey) (PortalSession, bool) {
	value, found := tx.get(tablePortalSession.key().bytes(k[:]))
	return decodePortalSession(k[:], value), found
}

// PortalSessionsOf returns the sessions of an address.
func (tx *ReadTx) PortalSessionsOf(address registry.AddressKey) (all []PortalSession) {
	tx.scan(tablePortalSession.key().bytes(address[:]), nil, func(rest, value []byte) bool {
		all = append(all, decodePortalSession(append(address[:], rest...), value))
		return true
	})
	return all
}

// PutPortalSession writes a new session.
func (tx *Tx) PutPortalSession(s PortalSession) {
	tx.set(tablePortalSession.key().bytes(s.Key[:]), writeRow(&s, portalSessionFields))
	tx.set(s.logoutKey(), nil)
}

// DeletePortalSession ends a session.
func (tx *Tx) DeletePortalSession(s PortalSession) {
	tx.del(tablePortalSession.key().bytes(s.Key[:]))
	tx.del(s.logoutKey())
}

// PurgePortalSessions deletes up to limit sessions whose time is over, and returns their number.
func (tx *Tx) PurgePortalSessions(now time.Time, limit int) int {
	var over []PortalSession
	tx.scan(tablePortalLogout.key(), nil, func(rest, _ []byte) bool {
		s := PortalSession{EndsAt: decodeTime("end of a session", rest[:min(8, len(rest))])}
		if s.EndsAt.After(now) {
			return false
		}
		copy(s.Key[:], skipBytes(rest, 8))
		over = append(over, s)
		return len(over) < limit
	})
	for _, s := range over {
		tx.DeletePortalSession(s)
	}
	return len(over)
}

func portalIndex(mark byte) key { return append(tablePortalIndex.key(), mark) }

func requestAddressRow(address registry.AddressKey, r *registry.PortalRequest) key {
	return portalIndex(requestsByAddress).bytes(address[:]).tail(r.ID)
}

func (tx *ReadTx) portalRequestKeys(r *registry.PortalRequest) []key {
	if r == nil {
		return nil
	}
	keys := []key{
		requestAddressRow(tx.indexedAddressKey(indexOfRequests, r.ID, r.Address), r),
		portalIndex(requestsByState).str(string(r.State)).uint(uint64(r.CreatedAt.UnixMilli())).tail(r.ID),
	}
	if !r.EndsAt.IsZero() {
		keys = append(keys, portalIndex(requestsByEnd).uint(uint64(r.EndsAt.UnixMilli())).tail(r.ID))
	}
	if r.Queue != "" && r.IsOpen() {
		keys = append(keys, requestQueue(r.Queue, r.State).uint(uint64(r.CreatedAt.UnixMilli())).tail(r.ID))
	}
	if r.Kind == registry.RequestHandover {
		keys = append(keys, portalIndex(requestsByName).str(string(r.Name)).tail(r.ID))
	}
	return keys
}

func requestIDOf(rest []byte) string {
	return string(rest[max(0, len(rest)-registry.RequestIDLength):])
}

// PortalRequest returns the request with the id.
func (tx *ReadTx) PortalRequest(id string) (*registry.PortalRequest, bool) {
	return getRow(tx, tablePortalRequest.key().tail(id), decodePortalRequest)
}

func (tx *ReadTx) eachPortalRequest(prefix key, fn func(*registry.PortalRequest) bool) {
	tx.scan(prefix, nil, func(rest, _ []byte) bool {
		r, found := tx.PortalRequest(requestIDOf(rest))
		return !found || fn(r)
	})
}

// EachPortalRequest calls fn for the requests in a state, oldest first, until it returns false.
func (tx *ReadTx) EachPortalRequest(state registry.RequestState, fn func(*registry.PortalRequest) bool) {
	tx.eachPortalRequest(portalIndex(requestsByState).str(string(state)), fn)
}

// CountPortalRequests returns the number of requests in a state, up to limit.
func (tx *ReadTx) CountPortalRequests(state registry.RequestState, limit int) int {
	return tx.countRows(portalIndex(requestsByState).str(string(state)), limit)
}

func requestQueue(queue string, state registry.RequestState) key {
	return portalIndex(requestsByQueue).str(queue).str(string(state))
}

// CountQueuedRequests returns the number of open requests of a queue that are in a state, up to limit.
func (tx *ReadTx) CountQueuedRequests(queue string, state registry.RequestState, limit int) int {
	return tx.countRows(requestQueue(queue, state), limit)
}

// OldestQueuedRequest returns the oldest open request of a queue that is in the given state, or nil
// if there is none.
func (tx *ReadTx) OldestQueuedRequest(queue string, state registry.RequestState) (oldest *registry.PortalRequest) {
	tx.eachPortalRequest(requestQueue(queue, state), func(r *registry.PortalRequest) bool {
		oldest = r
		return false
	})
	return oldest
}

// PortalRequestsOf returns the requests whose mail goes to the address.
func (tx *ReadTx) PortalRequestsOf(address registry.AddressKey) (all []*registry.PortalRequest) {
	tx.eachPortalRequest(portalIndex(requestsByAddress).bytes(address[:]), func(r *registry.PortalRequest) bool {
		all = append(all, r)
		return true
	})
	return all
}

// EachPortalRequestAddress calls fn with the address of each request that PortalRequestsOf can return.
func (tx *ReadTx) EachPortalRequestAddress(fn func(registry.AddressKey)) {
	tx.scan(portalIndex(requestsByAddress), nil, func(rest, _ []byte) bool {
		var address registry.AddressKey
		copy(address[:], rest)
		fn(address)
		return true
	})
}

// HandoverOf returns the offer of a name to a new holder, nil if there is none.
func (tx *ReadTx) HandoverOf(name registry.DomainName) (offer *registry.PortalRequest) {
	tx.eachPortalRequest(portalIndex(requestsByName).str(string(name)), func(r *registry.PortalRequest) bool {
		offer = r
		return false
	})
	return offer
}

// EndedPortalRequests returns up to limit requests whose time is over.
func (tx *ReadTx) EndedPortalRequests(now time.Time, limit int) (ended []*registry.PortalRequest) {
	tx.eachPortalRequest(portalIndex(requestsByEnd), func(r *registry.PortalRequest) bool {
		if r.EndsAt.After(now) {
			return false
		}
		ended = append(ended, r)
		return len(ended) < limit
	})
	return ended
}

// PutPortalRequest writes a request. old is the version that it replaces, nil for a new one.
func (tx *Tx) PutPortalRequest(old, r *registry.PortalRequest) {
	tx.set(tablePortalRequest.key().tail(r.ID), writeRow(r, portalRequestFields))
	tx.moveIndexes(tx.portalRequestKeys(old), tx.portalRequestKeys(r))
}

// DeletePortalRequest deletes a request with its notices, and has the nodes scrub their files.
func (tx *Tx) DeletePortalRequest(r *registry.PortalRequest) {
	tx.del(tablePortalRequest.key().tail(r.ID))
	tx.moveIndexes(tx.portalRequestKeys(r), nil)
	tx.forgetNoticesOf(r.Recipient())
	tx.endApplicantSessions(r)
	tx.NoteErased(tx.Now())
}

func decodePortalRequest(value []byte) *registry.PortalRequest {
	return readNew("request of the site", value, portalRequestFields)
}

func portalRequestFields(f *fields, r *registry.PortalRequest) {
	text(f, 1, &r.ID)
	text(f, 2, &r.Kind)
	text(f, 3, &r.State)
	text(f, 4, &r.Name)
	text(f, 5, &r.Address)
	text(f, 6, &r.Language)
	number(f, 7, &r.Years)
	f.signed(8, &r.PriceMinor)
	text(f, 9, &r.Currency)
	optional(f, 10, &r.Holder, func(f *fields, h *registry.Holder) {
		message(f, 1, &h.Postal, true, postalFields)
		phone(f, 2, &h.Voice)
		text(f, 3, &h.Kind)
		text(f, 4, &h.Identity.Type)
		text(f, 5, &h.Identity.Country)
		text(f, 6, &h.Identity.Number)
		optional(f, 7, &h.Terms, acceptedTermsFields)
	})
	text(f, 11, &r.Contact)
	f.bytes(12, &r.Basis)
	f.time(13, &r.CreatedAt)
	f.time(14, &r.EndsAt)
	text(f, 15, &r.DecidedBy)
	text(f, 16, &r.Reason)
	messages(f, 1300, &r.Bindings, bindingFields)
	text(f, 1640, &r.Queue)
	text(f, 1100, &r.Payment)
	text(f, 1420, &r.ContactROID)
}

func acceptedTermsFields(f *fields, t *registry.AcceptedTerms) {
	text(f, 1, &t.TLD)
	text(f, 2, &t.Version)
	f.time(3, &t.At)
}

func policyPortalFields(f *fields, p *registry.TLDPolicy) {
	text(f, 1180, &p.PortalTermsVersion)
	text(f, 1181, &p.PortalTermsURL)
	text(f, 1182, &p.PortalPrivacyURL)
	f.flag(1183, &p.PortalYearlyReminder)
	f.flag(970, &p.PortalEnabled)
	f.flag(971, &p.PortalApplications)
	text(f, 972, &p.PortalPayment)
}
