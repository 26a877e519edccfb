package epp

import (
	"context"
	"fmt"

	"cadastre/epp/eppxml"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// usualDataBytes holds the data or the fees in the answer to a create, so that their buffer need
// not grow.
const usualDataBytes = 384

// call is one command being answered.
type call struct {
	server    *Server
	registrar registry.RegistrarID
	clTRID    string
	// person is who sends the command for the registrar, nil if its software does.
	person *Person
	// extensions is what the command carries beside its body.
	extensions commandExtensions
	// services are what the session may use.
	services *services
	// object names what the command is about, for errors: a domain's name element, or the
	// command itself.
	object eppxml.Value
	// standing is how the registrar stands, and what the TLDs are like, as this node has it.
	standing *standing
	// queue is how the registrar's messages stood where the command was answered.
	queue registry.PollQueue
	// wrongAttempt is the object of another registrar at whose authorisation information the
	// command failed.
	wrongAttempt registry.ROID
	// isCodeSkipped is set if a trial has come to presented authorisation information.
	isCodeSkipped bool
	// weakAuthInfo says what is missing where new authorisation information is weak.
	weakAuthInfo string
	// changes says that the command is meant to change something: only then does it matter whether it was done.
	changes bool
	// createsPerSecond is the rate at which the leader is to take the registrar's creates, 0 for any.
	createsPerSecond uint32
	// svTRID is set once the command has its place in the log.
	svTRID string
}

// view runs fn over a state that holds everything acknowledged before the command came.
func (c *call) view(ctx context.Context, fn func(tx *store.ReadTx) error) error {
	err := c.server.cfg.Reader.View(ctx, func(tx *store.ReadTx) error {
		if c.registrar != "" {
			c.queue = tx.PollQueue(c.registrar)
		}
		return fn(tx)
	})
	if err != nil {
		return fmt.Errorf("read the state: %w", err)
	}
	return nil
}

// carryOut has the command done and returns its result. The error is a *registry.Error if
// the command was refused here or where it was applied.
func (c *call) carryOut(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(c.registrar)}
	command.Cltrid = c.clTRID
	if c.person != nil {
		c.person.sign(command)
	}
	if err := fsm.Lookup(command).Validate(); err != nil {
		return nil, err
	}
	if err := c.checkDelegation(ctx, command); err != nil {
		return nil, err
	}
	result, err := c.server.cfg.Proposer.Propose(ctx, command)
	if err != nil {
		return nil, fmt.Errorf("propose %s: %w", core.Verb(command), err)
	}
	if c.person != nil {
		c.person.Result = result
	}
	c.svTRID = logTRID(result)
	c.queue = registry.PollQueue{Count: result.GetQueueCount(), Head: result.GetQueueHead()}
	return result, fsm.ResultError(result)
}

// done answers a transform that was done.
func (c *call) done(result *fsmpb.Result, data []byte) *commandResult {
	return &commandResult{code: resultCode(registry.Code(result.GetCode())), data: data, svTRID: c.svTRID}
}

// transform has a command done that has no response data.
func (c *call) transform(ctx context.Context, command *fsmpb.Command) (*commandResult, error) {
	result, err := c.carryOut(ctx, command)
	if err != nil {
		return nil, err
	}
	return c.done(result, nil), nil
}

func refuse(code registry.Code, field, value, reason string, args ...any) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: fmt.Sprintf(reason, args...)}
}
