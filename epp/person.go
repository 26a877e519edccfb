package epp

import (
	"cmp"
	"context"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Person is one of a registrar's people who was authenticated by another service, such as the
// console, rather than by an EPP login. It also holds the options and the outcome of one command.
type Person struct {
	Registrar registry.RegistrarID
	Name      string
	// Staff or Contact is set instead of Name when a staff user or a contact acts for the house
	// registrar.
	Staff   string
	Contact registry.ContactID
	Reason  string
	// Request is the request id, which makes a command that is sent again take effect only once. If
	// it is nil, every command counts as a new one.
	Request *fsmpb.RequestID
	// Seen, if set, is the version of the object on which the person has based the command.
	Seen *fsmpb.Seen
	// IsCorrection marks the update of a contact as one that keeps its direct customer.
	IsCorrection bool
	// CorrectsCustomer has a correction go on to the customer's other contacts.
	CorrectsCustomer bool

	// Result and Refusal are set by Exchange. Result is the state machine's answer, if the command
	// reached the log. Refusal is the reason why the command failed, if a rule refused it.
	Result  *fsmpb.Result
	Refusal error
}

func (p *Person) sign(command *fsmpb.Command) {
	command.Actor.Person = p.Name
	command.Actor.Staff = p.Staff
	command.Actor.Contact = string(p.Contact)
	if update := command.GetContactUpdate(); update != nil {
		update.IsCorrection = p.IsCorrection
	}
	// a wrong transfer code gets no request id, so that every guess counts, even within one request
	if command.GetAuthInfoFailure() == nil {
		command.Reason = strings.ToValidUTF8(p.Reason, "\uFFFD")
		command.RequestId = p.Request
		command.Seen = p.Seen
	}
}

// Exchange answers an EPP frame for a person. It behaves like a session of the person's registrar
// that has all extensions, and the same rate limits apply. The state machine checks the person's
// roles when it applies a command, but the caller must decide who may send queries. The server does
// not have to be listening.
func (s *Server) Exchange(ctx context.Context, from *Person, frame []byte) []byte {
	response, _ := s.sessionOf(from).answer(ctx, frame)
	return response
}

// ResultCode returns the code of RFC 5730 with which the server answers a refusal.
func ResultCode(code registry.Code) int { return resultCode(code) }

// Message returns the text of a poll message at any position in its queue, and the frame that a
// poll would deliver for it.
func (s *Server) Message(tx *store.ReadTx, m *registry.PollMessage) (text string, frame []byte, err error) {
	reader := s.sessionOf(&Person{Registrar: m.Registrar})
	c := &call{server: s, registrar: m.Registrar, services: &reader.services, queue: tx.PollQueue(m.Registrar)}
	a, err := c.deliver(tx, m)
	if err != nil {
		return "", nil, err
	}
	return a.msgQ.Msg, reader.response(a, c), nil
}

func (s *Server) sessionOf(p *Person) *session {
	return &session{
		server: s, log: s.log.With("person", cmp.Or(p.Name, p.Staff)), person: p, registrar: p.Registrar,
		services: services{objects: objectURIs, extensions: extensionURIs()},
	}
}
