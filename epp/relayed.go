package epp

import (
	"context"

	"cadastre/registry"
)

// relayedSessions stands for all Relayed sessions in the record of activity. They are all of the test
// registry's owner, whatever login name they give.
const relayedSessions registry.RegistrarID = ""

// Relayed is an EPP session of a test registry. Another process holds the connection and has
// checked the client's certificate, so the password alone decides which registrar logs in.
type Relayed struct{ session session }

// Relay opens a Relayed session, and returns it with its greeting.
func (s *Server) Relay() (r *Relayed, greeting []byte) {
	return &Relayed{session{server: s, log: s.log, isRelayed: true}}, s.greeting()
}

// RelayedRefusals returns the latest refusals in Relayed sessions, oldest first.
func (s *Server) RelayedRefusals() []Refusal { return s.Activity(relayedSessions).Refused }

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
