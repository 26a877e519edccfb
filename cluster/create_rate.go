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

// The leader counts each registrar's creates, from whichever node they come. It keeps the count
// only in memory, before the log. So creates that fail count too, and creates beyond the rate never
// reach the log.

// createBurst limits a burst: a registrar can save up the creates of this much time. All registrars
// spend their saved creates at the instant at which names become free, and everybody else waits
// behind them.
const createBurst = 100 * time.Millisecond

// earlyMargin is how much too early a create may reach the leader. A create that its own node has
// already paced arrives a little early or late, and should not need a second trip for that.
const earlyMargin = 10 * time.Millisecond

// earlyError says that a create was counted, and must be sent again when its turn has come. The
// leader does not wait for that itself, since the same call carries the commands of other
// registrars.
type earlyError struct{ turnIn time.Duration }

func (e *earlyError) Error() string { return fmt.Sprintf("the command's turn comes in %v", e.turnIn) }

// countCreate counts a command that this node has received as the leader against its registrar's
// rate of creates. It returns nil if the command can be proposed now.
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

// awaitTurn waits until the turn of a command has come, and returns a copy of it that the leader
// will not count again. The wait is measured from sentAt, so the trip to the leader is not added to
// it.
func awaitTurn(ctx context.Context, command *fsmpb.Command, sentAt time.Time, early *earlyError) (*fsmpb.Command, error) {
	if err := pause.For(ctx, early.turnIn-time.Since(sentAt)); err != nil {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Reason: "the command's turn did not come in time; nothing was done", Err: err}
	}
	counted := proto.CloneOf(command) // an earlier attempt may still be reading it
	counted.CreatesPerSecond = 0
	return counted, nil
}
