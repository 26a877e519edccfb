package epp

import "context"

// Relayed is a session of a test registry. Another process holds its connection and has judged its
// certificate, so the password alone says which registrar logs in.
type Relayed struct{ session session }

// Relay opens such a session.
func (s *Server) Relay() (r *Relayed, greeting []byte) {
	return &Relayed{session{server: s, log: s.log, isRelayed: true}}, s.greeting()
}

// Answer returns the response to a frame, and whether the connection is to be closed after it.
func (r *Relayed) Answer(ctx context.Context, frame []byte) (response []byte, ends bool) {
	response, goOn := r.session.answer(ctx, frame)
	return response, !goOn
}

// Close ends the session.
func (r *Relayed) Close() {
	if s := &r.session; s.registrar != "" {
		s.server.slots.releaseSession(s.registrar)
	}
}
