package cluster

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
)

// The leader counts each registrar's creates, from whichever node they come. The count is in its
// memory only, so creates that fail count too, and those beyond the rate never reach the log.

// createBurst is the time whose creates a registrar can save up. All registrars spend them at the
// instant at which names become free, and everybody else waits behind them.
const createBurst = 100 * time.Millisecond

// earlyMargin is how much too early a create may reach the leader. One that its own node has
// spaced out arrives a little early or late, and should not make a second trip for that.
const earlyMargin = 10 * time.Millisecond

// earlyError tells that a create was counted and is to be sent again when its turn has come. The
// leader does not wait itself, since the commands of other registrars share the call.
type earlyError struct{ turnIn time.Duration }

func (e *earlyError) Error() string { return fmt.Sprintf("the command's turn comes in %v", e.turnIn) }

// countCreate counts a command that this node has got as the leader. It returns nil if the command
// can be proposed now.
func (f *Forwarder) countCreate(command *fsmpb.Command) error {
	perSecond := command.GetCreatesPerSecond()
	if perSecond == 0 {
		return nil
	}
	switch wait, admitted := f.createRates.Take(time.Now(), command.GetActor().GetId(), perSecond); {
	case !admitted:
		return &registry.Error{Code: registry.CodeOverloaded, Field: registry.FieldCreateRate,
			Reason: fmt.Sprintf("more than %d creates a second, the registrar's limit over all servers; nothing was done, send it again later", perSecond)}
	case wait > earlyMargin:
		return &earlyError{turnIn: wait}
	default:
		return nil
	}
}

// awaitTurn waits until a command that was sent at a time is due, and returns it in the form that is
// not counted again. The wait begins when it was sent, so the way to the leader is not added to it.
func awaitTurn(ctx context.Context, command *fsmpb.Command, sentAt time.Time, early *earlyError) (*fsmpb.Command, error) {
	if err := pause.For(ctx, early.turnIn-time.Since(sentAt)); err != nil {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Reason: "the command's turn did not come in time; nothing was done", Err: err}
	}
	counted := proto.CloneOf(command) // an earlier attempt may still be reading it
	counted.CreatesPerSecond = 0
	return counted, nil
}
