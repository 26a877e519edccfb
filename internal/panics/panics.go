// Package panics keeps a panic in one piece of work, such as answering one query, from ending the
// node. Otherwise the same query would end one node after the other.
package panics

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"time"
)

// logInterval is the least time between two logged panics. Each log line has some kilobytes of
// stack, and somebody who knows a query that panics may send it all day.
const logInterval = 5 * time.Second

// final is implemented by panic values that must still end the node, such as a storage failure.
type final interface{ EndsNode() }

// Guard recovers, logs and counts panics. It may be used by several goroutines.
type Guard struct {
	log      *slog.Logger
	count    atomic.Uint64
	loggedAt atomic.Int64 // Unix nanoseconds
}

// New returns a guard that logs to log.
func New(log *slog.Logger) *Guard { return &Guard{log: log} }

// Count returns how many panics were recovered.
func (g *Guard) Count() uint64 { return g.count.Load() }

// Catch recovers a panic of the function that defers it, which then returns. If err is not nil,
// *err is set to an error that describes the panic. The attributes are logged to say whose work it
// was.
func (g *Guard) Catch(err *error, attributes ...any) {
	failed := recover()
	if failed == nil {
		return
	}
	if _, is := failed.(final); is {
		panic(failed)
	}
	fault := &Fault{value: failed, stack: debug.Stack()}
	g.record(fault, attributes)
	if err != nil {
		*err = errors.New(fault.Error()) // Not a *Fault, so that Report does not count the panic again.
	}
}

func (g *Guard) record(fault *Fault, attributes []any) {
	count := g.count.Add(1)
	now := time.Now().UnixNano()
	last := g.loggedAt.Load()
	if now-last < int64(logInterval) || !g.loggedAt.CompareAndSwap(last, now) {
		return
	}
	g.log.With(attributes...).Error("an internal error ended one operation; the node keeps running",
		"panic", fmt.Sprint(fault.value), "count", count, "stack", string(fault.stack))
}
