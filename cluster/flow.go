package cluster

const (
	// streamWindowBytes and connWindowBytes are the flow-control windows of this server. A caller
	// may have a whole request in flight on a stream, and sixteen on a connection. With fixed
	// windows gRPC does not measure the link, for which it would send a ping with nearly every
	// forwarded command.
	streamWindowBytes = MaxMessageBytes
	connWindowBytes   = 16 * MaxMessageBytes
	// streamWorkers is the number of goroutines that answer calls one after the other, so that a
	// call does not have to grow a new stack. Further calls get goroutines of their own.
	streamWorkers = 4
)
