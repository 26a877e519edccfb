package cli

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// grpcMessage drops gRPC's own framing from an error, which means nothing to an operator.
func grpcMessage(err error) error {
	s, ok := status.FromError(err)
	if !ok {
		return err
	}
	switch s.Code() {
	case codes.Unavailable:
		if !wasNeverSent(s.Message()) {
			return fmt.Errorf("the connection to the node failed: %s; a change may still have been made, so check before you repeat it", s.Message())
		}
		return fmt.Errorf("the node cannot be reached: %s; check that it runs, and the address and certificate that you use", s.Message())
	case codes.DeadlineExceeded:
		return fmt.Errorf("no answer in time: %s; a change may still have been made, so check before you repeat it", s.Message())
	default:
		return fmt.Errorf("%s", s.Message())
	}
}

// wasNeverSent reports whether gRPC failed before it had a connection. It uses the same code for a connection that
// broke during the call, so only the text tells them apart. An unknown text counts as possibly sent.
func wasNeverSent(message string) bool {
	return slices.ContainsFunc([]string{
		"Error while dialing", "authentication handshake failed", "error reading server preface", "name resolver error", "produced zero addresses",
	}, func(text string) bool { return strings.Contains(message, text) })
}
