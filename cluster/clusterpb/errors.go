package clusterpb

import (
	"google.golang.org/grpc/status"

	"cadastre/registry"
)

// ErrorFromStatus is the inverse of cluster.StatusFromError for a client: a *registry.Error or a
// *registry.NotLeaderError where the status carries one, otherwise err as it is.
func ErrorFromStatus(err error) error {
	s, ok := status.FromError(err)
	if err == nil || !ok {
		return err
	}
	for _, detail := range s.Details() {
		switch d := detail.(type) {
		case *NotLeader:
			return &registry.NotLeaderError{LeaderID: d.LeaderId, LeaderAddress: d.LeaderAddress}
		case *ErrorDetail:
			return &registry.Error{Code: registry.Code(d.Code), Field: d.Field, Value: d.Value, Reason: d.Reason}
		}
	}
	return err
}
