package cluster

import (
	"context"
	"errors"
	"io"
	"path"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// A list need not fit into one message. If a call's row in package calls has InParts set, the
// client makes that call through the InParts method, which streams the answer in parts. Callers see
// none of this, because Dial installs the client's side.

const (
	// PartBytes is the size of a part of an answer, and of the rows in a chunk of a stream. It
	// leaves room below MaxMessageBytes for the row that exceeds it.
	PartBytes = MaxMessageBytes / 4
	// maxAnswerBytes bounds the memory that a client gives one answer: some million rows.
	maxAnswerBytes = 1 << 30
)

// InParts makes a call that lists rows on the caller's behalf, and streams its answers in parts.
// The caller's rights for that call are checked exactly as if it were made directly.
func (s *AdminService) InParts(req *clusterpb.InPartsRequest, stream grpc.ServerStreamingServer[clusterpb.AnswerPart]) error {
	if !calls.Of(req.GetMethod()).InParts {
		return status.Error(codes.Unimplemented, "this call is not answered in parts")
	}
	name := path.Base(req.GetMethod())
	parts := &partSender{ServerStream: stream, request: req.GetRequest()}
	for _, m := range clusterpb.Admin_ServiceDesc.Streams {
		if m.StreamName == name {
			return s.stream(s.admin, parts, &grpc.StreamServerInfo{FullMethod: req.GetMethod(), IsServerStream: true}, m.Handler)
		}
	}
	methods := clusterpb.Admin_ServiceDesc.Methods
	at := slices.IndexFunc(methods, func(m grpc.MethodDesc) bool { return m.MethodName == name })
	answer, err := methods[at].Handler(s.admin, stream.Context(), parts.RecvMsg, s.unary)
	if err != nil {
		return err
	}
	return parts.SendMsg(answer)
}

// partSender is the stream of InParts as the call inside it sees it.
type partSender struct {
	grpc.ServerStream
	request []byte
}

func (p *partSender) RecvMsg(request any) error {
	if err := proto.Unmarshal(p.request, request.(proto.Message)); err != nil {
		return Refuse(registry.CodeParameterSyntax, "request", "", "this is not a request of the call")
	}
	return nil
}

func (p *partSender) SendMsg(answer any) error {
	data, err := proto.Marshal(answer.(proto.Message))
	for ; err == nil && len(data) > PartBytes; data = data[PartBytes:] {
		err = p.ServerStream.SendMsg(&clusterpb.AnswerPart{Data: data[:PartBytes]})
	}
	if err != nil {
		return err
	}
	return p.ServerStream.SendMsg(&clusterpb.AnswerPart{Data: data, Last: true})
}

// callInParts is the client's interceptor for unary calls. It makes a call that lists rows as a
// stream, which streamInParts then sends through InParts. Other calls pass unchanged.
func callInParts(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if !calls.Of(method).InParts {
		return invoke(ctx, method, request, reply, conn, options...)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, method, options...)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(request); err != nil {
		return err
	}
	if err := stream.RecvMsg(reply); err != nil {
		return err
	}
	if err := stream.RecvMsg(reply); !errors.Is(err, io.EOF) { // the status of the call
		return err
	}
	return nil
}

// streamInParts is the client's interceptor for streams. It opens the stream of a call that lists
// rows through InParts. Other streams pass unchanged.
func streamInParts(
	ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string, open grpc.Streamer, options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	if !calls.Of(method).InParts {
		return open(ctx, desc, conn, method, options...)
	}
	parts, err := open(ctx, desc, conn, clusterpb.Admin_InParts_FullMethodName, options...)
	if err != nil {
		return nil, err
	}
	return &partReceiver{ClientStream: parts, method: method}, nil
}

// partReceiver puts the parts of each answer together again.
type partReceiver struct {
	grpc.ClientStream
	method string
}

func (p *partReceiver) SendMsg(request any) error {
	encoded, err := proto.Marshal(request.(proto.Message))
	if err != nil {
		return err
	}
	return p.ClientStream.SendMsg(&clusterpb.InPartsRequest{Method: p.method, Request: encoded})
}

func (p *partReceiver) RecvMsg(answer any) error {
	var data []byte
	for len(data) <= maxAnswerBytes {
		part := &clusterpb.AnswerPart{}
		if err := p.ClientStream.RecvMsg(part); err != nil {
			return err
		}
		data = append(data, part.GetData()...)
		if part.GetLast() {
			return proto.Unmarshal(data, answer.(proto.Message))
		}
	}
	return status.Errorf(codes.ResourceExhausted, "the answer has more than %d MiB: ask for less", maxAnswerBytes>>20)
}
