package mail

import (
	"context"
	"sync/atomic"
)

// Switch is a Transport that can be replaced while it is in use. Set must be called before any
// other method.
type Switch struct {
	current atomic.Pointer[Transport]
}

// Set chooses the transport of the next connections.
func (s *Switch) Set(transport Transport) { s.current.Store(&transport) }

func (s *Switch) String() string { return (*s.current.Load()).String() }

func (s *Switch) open(ctx context.Context, from Mailbox) (session, error) {
	return (*s.current.Load()).open(ctx, from)
}
