package cluster

import (
	"context"

	"cadastre/internal/recheck"
	"cadastre/registry"
)

// readmit repeats the access check for a running call. It refuses the call if the caller has lost a
// right since the call began.
func (s *Server) readmit(ctx context.Context, method string) (err error) {
	defer s.panics.Catch(&err, "method", method)
	now, err := s.gate.admit(ctx, method)
	if err == nil && !CallerRoles(now).KeepsRightsOf(CallerRoles(ctx)) {
		return Refuse(registry.CodeAuthorization, "role", "", "your roles have changed while the call was under way; make it again")
	}
	return err
}

// whileAdmitted makes a call that only reads. The call fails if its caller loses a right before it
// has answered.
func (s *Server) whileAdmitted(ctx context.Context, method string, call func(context.Context) error) error {
	check := func() error { return s.readmit(ctx, method) }
	if err := recheck.Run(ctx, check, call); err != nil {
		return err
	}
	return check()
}

// SendMsg sends nothing more once the caller has lost the right to the stream.
func (s *admittedStream) SendMsg(m any) error {
	if err := recheck.Err(s.ctx); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(m)
}
