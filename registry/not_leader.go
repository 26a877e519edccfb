package registry

import "fmt"

// NotLeaderError is returned when only the leader can do what was asked. Nothing was done.
// The leader's id and address are empty if this node does not know one. It matches CodeUnavailable.
type NotLeaderError struct {
	LeaderID      string
	LeaderAddress string
}

// Error names the leader, if known.
func (e *NotLeaderError) Error() string {
	if e.LeaderID == "" {
		return "this node is not the leader and knows none"
	}
	return fmt.Sprintf("this node is not the leader; node %s at %s is", e.LeaderID, e.LeaderAddress)
}

// Unwrap makes the error match CodeUnavailable.
func (e *NotLeaderError) Unwrap() error { return CodeUnavailable }
