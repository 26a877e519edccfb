package cli

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestBrokenConnectionWarnsOfAChange(t *testing.T) {
	for message, want := range map[string]string{
		`error reading from server: EOF`: "may still have been made",
		`connection error: desc = "keepalive ping failed to receive ACK within timeout"`: "may still have been made",
		`connection error: desc = "transport: Error while dialing: connection refused"`:  "cannot be reached",
	} {
		if err := grpcMessage(status.Error(codes.Unavailable, message)); !strings.Contains(err.Error(), want) {
			t.Errorf("got %q, want %q", err, want)
		}
	}
}
