package epp

import (
	"cmp"
	"context"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Person is one of a registrar's people, whom another door has let in, with what goes with one
// command.
type Person struct {
	Registrar registry.RegistrarID
	Name      string
	// Staff or Contact, in the place of Name, is an agent of the house registrar.
	Staff   string
	Contact registry.ContactID
	Reason  string
	// Request makes a command that is sent again happen once; nil: each is a new one.
	Request *fsmpb.RequestID
	// Seen, if set, is the version of the object on which the person builds.
	Seen *fsmpb.Seen
	// IsCorrection marks the update of a contact as one that keeps its direct customer.
	IsCorrection bool

	// Result and Refusal are set by Exchange: what the log answered if the command got that far, and
	// why the command failed if a rule refused it.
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
	if command.GetAuthInfoFailure() == nil { // every wrong guess counts, also under the same request
		command.Reason = strings.ToValidUTF8(p.Reason, "\uFFFD")
		command.RequestId = p.Request
		command.Seen = p.Seen
	}
}

// Exchange answers a frame as a session of the registrar with all extensions would, within the same
// rates. The person's roles are judged where a command is applied; who may query is the caller's to
// say. The server need not listen.
func (s *Server) Exchange(ctx context.Context, from *Person, frame []byte) []byte {
	response, _ := s.sessionOf(from).answer(ctx, frame)
	return response
}

// ResultCode returns the code of RFC 5730 with which the server answers a refusal.
func ResultCode(code registry.Code) int { return resultCode(code) }

// Message returns the sentence of a message anywhere in a queue, and the frame that a poll would
// bring.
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
