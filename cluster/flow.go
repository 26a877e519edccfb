package cluster

const (
	// streamWindowBytes and connWindowBytes are what a caller may have on its way to this server: a
	// whole request, and sixteen of those on a connection. With fixed windows gRPC does not measure
	// the link, for which it sends a ping with nearly every forwarded command.
	streamWindowBytes = MaxMessageBytes
	connWindowBytes   = 16 * MaxMessageBytes
	// streamWorkers are goroutines that answer calls one after the other, so that a call does not
	// have to grow a new stack. Further calls get goroutines of their own.
	streamWorkers = 4
)
