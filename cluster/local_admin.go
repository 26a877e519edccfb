package cluster

import (
	"cmp"
	"context"
	"io"
	"path"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// LocalCaller is a person whom another part of this node has identified. It is a user of a
// registrar, or a member of staff if Registrar is empty.
type LocalCaller struct {
	Registrar registry.RegistrarID
	Name      string
	// ReadsLocally makes reads use this node's state as it is, so that they need no leader.
	ReadsLocally bool
	IsUrgent     bool
	// FirstRequest, if set, is the id of the first command that the calls propose. The ids of
	// further commands count on from it.
	FirstRequest *fsmpb.RequestID
	// Seen is the version that the first command is based on, if any.
	Seen *fsmpb.Seen
	// ClTRID is the client transaction id of the commands that have none.
	ClTRID string
}

// LocalAdmin returns a client that calls the Admin service within the process, without a
// connection. Its calls pass the same gatekeeper as those of the command line.
func (s *Server) LocalAdmin(caller LocalCaller) clusterpb.AdminClient {
	return clusterpb.NewAdminClient(&localConn{LocalCaller: caller, server: s})
}

// AdmitLocal checks the caller's rights for a call as LocalAdmin would, without making the call.
// For a registrar's user, it also narrows the request to that registrar's data.
func (s *Server) AdmitLocal(ctx context.Context, caller LocalCaller, method string, request any) error {
	ctx, err := (&localConn{LocalCaller: caller, server: s}).admit(ctx, method)
	if err != nil {
		return err
	}
	return s.requireWithin(ctx, method, request)
}

// localConn is the grpc.ClientConnInterface of a LocalCaller.
type localConn struct {
	LocalCaller
	server   *Server
	proposed atomic.Uint64
}

type localKey struct{}

// localConnFromContext returns the localConn through which a call has come, or nil if the call came
// over the network.
func localConnFromContext(ctx context.Context) *localConn {
	c, _ := ctx.Value(localKey{}).(*localConn)
	return c
}

func (c *localConn) context(ctx context.Context) context.Context {
	if c.IsUrgent {
		ctx = metadata.NewIncomingContext(ctx, metadata.Pairs(UrgentKey, "1"))
	}
	return context.WithValue(ctx, localKey{}, c)
}

// mark gives a command the next request id, if the caller has set FirstRequest. It then also sets
// the default ClTRID and, for the first command, Seen.
func (c *localConn) mark(command *fsmpb.Command) {
	if c == nil || c.FirstRequest == nil {
		return
	}
	command.Cltrid = cmp.Or(command.GetCltrid(), c.ClTRID)
	before := c.proposed.Add(1) - 1
	command.RequestId = proto.CloneOf(c.FirstRequest)
	command.RequestId.Counter += before
	if before == 0 {
		command.Seen = c.Seen
	}
}

// admit is gatekeeper.admit for a caller who is known without a certificate.
func (c *localConn) admit(ctx context.Context, method string) (context.Context, error) {
	gate := c.server.gate
	id := identity.Identity{ClusterID: gate.clusterID, Kind: identity.KindOperator, Name: c.Name}
	if c.Registrar != "" {
		id.Kind = identity.KindRequester
	}
	return gate.admitAs(ctx, id, method, func() (person *registry.Person, err error) {
		err = c.server.store.View(func(tx *store.ReadTx) error {
			person, _ = tx.Person(c.Registrar, c.Name)
			return nil
		})
		return person, err
	})
}

func copyMessage(to, from any) error {
	proto.Merge(to.(proto.Message), from.(proto.Message))
	return nil
}

func (c *localConn) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	for _, known := range clusterpb.Admin_ServiceDesc.Methods {
		if known.MethodName != path.Base(method) {
			continue
		}
		response, err := known.Handler(c.server.admin, c.context(ctx), func(m any) error { return copyMessage(m, request) }, c.server.unary)
		if err != nil {
			return clusterpb.ErrorFromStatus(err)
		}
		return copyMessage(reply, response)
	}
	return Refuse(registry.CodeUnimplementedOption, "method", method, "there is no such call")
}

// NewStream makes a call that has one request and many answers. The call runs until all answers are
// read or ctx ends.
func (c *localConn) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, _ ...grpc.CallOption) (grpc.ClientStream, error) {
	if desc.ClientStreams {
		return nil, Refuse(registry.CodeUnimplementedOption, "method", method, "this call needs a connection")
	}
	return &localStream{ctx: c.context(ctx), answers: make(chan proto.Message), serve: func(stream grpc.ServerStream) error {
		return c.server.stream(c.server.admin, stream, &grpc.StreamServerInfo{FullMethod: method, IsServerStream: true}, desc.Handler)
	}}, nil
}

// localStream is the caller's end of a stream. Like the other end it has no headers and trailers.
type localStream struct {
	grpc.ClientStream
	ctx     context.Context
	serve   func(grpc.ServerStream) error
	answers chan proto.Message
	err     error // written before answers is closed
}

func (s *localStream) CloseSend() error { return nil }

func (s *localStream) SendMsg(request any) error {
	go func() {
		defer close(s.answers)
		s.err = s.serve(&localServerStream{caller: s, request: request})
	}()
	return nil
}

func (s *localStream) RecvMsg(m any) error {
	answer, isOpen := <-s.answers
	switch {
	case isOpen:
		return copyMessage(m, answer)
	case s.err != nil:
		return clusterpb.ErrorFromStatus(s.err)
	default:
		return io.EOF
	}
}

type localServerStream struct {
	grpc.ServerStream
	caller  *localStream
	request any
}

func (s *localServerStream) Context() context.Context { return s.caller.ctx }
func (s *localServerStream) RecvMsg(m any) error      { return copyMessage(m, s.request) }

func (s *localServerStream) SendMsg(m any) error {
	select {
	case s.caller.answers <- proto.Clone(m.(proto.Message)):
		// The message is cloned because the sender may reuse it.
		return nil
	case <-s.caller.ctx.Done():
		return s.caller.ctx.Err()
	}
}
