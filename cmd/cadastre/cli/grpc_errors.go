package cli

import (
	"fmt"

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
		return fmt.Errorf("the node cannot be reached: %s; check that it runs, and the address and certificate that you use", s.Message())
	case codes.DeadlineExceeded:
		return fmt.Errorf("no answer in time: %s; a change may still have been made, so check before you repeat it", s.Message())
	default:
		return fmt.Errorf("%s", s.Message())
	}
}
