package panics

import (
	"errors"
	"fmt"
	"runtime/debug"
)

// Fault is a panic as an error.
type Fault struct {
	value any
	stack []byte
}

// Error reports only that there was a panic; the stack is for the log.
func (f *Fault) Error() string {
	return fmt.Sprintf("internal error, see the log: %v", f.value)
}

// Return recovers a panic and stores it in *err as a *Fault. A goroutine defers it, and whoever
// waits for that goroutine passes the error to Guard.Report.
func Return(err *error) {
	failed := recover()
	if failed == nil {
		return
	}
	if _, is := failed.(final); is {
		panic(failed)
	}
	*err = &Fault{value: failed, stack: debug.Stack()}
}

// Report logs and counts the panic in an error, if there is one.
func (g *Guard) Report(err error, attributes ...any) {
	if fault, is := errors.AsType[*Fault](err); is {
		g.record(fault, attributes)
	}
}
