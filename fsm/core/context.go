package core

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Context holds what the rules need while one command is applied: the transaction, the time and the
// actor. Its methods write objects through the gate (gate.go).
type Context struct {
	rules *Rules
	tx    *store.Tx
	now   time.Time // registry time
	// level is the cluster's feature level.
	level  uint32
	actor  *fsmpb.Actor
	reason string // the reason that an operator gave for the command
	// behalf is the registrar for which an operator acts. It is "" if the actor acts for itself.
	behalf  registry.RegistrarID
	clTRID  string
	effects *Effects
	watched []watchedBalance
	// extraWork is the work that a due item took beyond the usual amount.
	extraWork int
	// parts is the number of log entries over which the running job spreads its step. 0 means 1.
	parts int
	// createdCount counts the objects that the command created as a side effect, which keeps their
	// identifiers distinct.
	createdCount uint64
	// isApproved is set if staff has approved the change.
	isApproved bool
	// proposedOn is the Day of the proposal that is being applied, and otherwise zero.
	proposedOn time.Time
	// isDeferred is set if a due item can only continue with the next tick.
	isDeferred bool
	// isSecret suppresses change messages to registrars, because the command is about a secret
	// case.
	isSecret bool

	// party says on whose authority objects are being changed at the moment.
	party Party
	// isMirroring is set during an import into a following TLD. Such an import decides itself what
	// it may change.
	isMirroring bool
	// obeysLocks is set while staff undo changes. Unlike other commands of staff, an undo does not
	// override locks.
	obeysLocks bool
	// isCorrection is set while a contact is written if the house registrar has declared that the
	// contact stays the same customer.
	isCorrection bool
	// refusal is the first refusal by the gate in this command. run returns it.
	refusal error
	// staffEffects accumulates the effects of all changes that staff have made in this command.
	staffEffects Effect
	// counted holds the names that have counted against a change limit.
	counted map[registry.DomainName]bool
	// isSharingRegistrant is set while the variants of a name get its new registrant.
	isSharingRegistrant bool
	// checkedName has passed the rules on labels in this command, so the gate need not ask them again.
	checkedName registry.DomainName
	// isClockStopped keeps a manual clock from moving on in this tick.
	isClockStopped bool
	// observe, if it is set, sees each change before the gate writes it. Previews and moves set it.
	observe func(change)
}

// Has reports whether the cluster has reached the feature level, so that the rules of that level
// apply.
func (r *Context) Has(level uint32) bool { return r.level >= level }

// setLevel raises the feature level.
func (r *Context) setLevel(level uint32) {
	r.level = level
	r.tx.SetFeatureLevel(level)
}

// Apply applies one command of the log at the registry time now. A refusal is a result too, and then nothing is written.
func (rules *Rules) Apply(tx *store.Tx, logged *fsmpb.Command, now time.Time, effects *Effects) *fsmpb.Result {
	command := rules.Lookup(logged)
	at := tx.At()
	level := tx.FeatureLevel()
	r := &Context{
		rules: rules, tx: tx, now: now, level: level, effects: effects,
		actor: command.GetActor(), party: partyOf(command.GetActor()), reason: command.GetReason(), clTRID: command.GetCltrid(),
	}
	cause := store.Cause{
		ActorKind: uint32(r.actor.GetKind()), Actor: r.actor.GetId(), Person: personOrAgent(r.actor),
		CLTRID: command.GetCltrid(), Reason: command.GetReason(), At: now,
	}
	causeVerb(&cause, command, level)
	if level >= registry.LevelCauseDetails {
		cause.Node = cmp.Or(command.GetRequestId().GetViaNode(), command.GetRequestId().GetOriginNode())
	}
	cause.Case, cause.SecretCase = casesOfCause(&tx.ReadTx, command)
	tx.SetCause(cause)
	result, err := r.apply(command)
	if err != nil {
		tx.Drop()
		result = Refusal(err)
	} else {
		r.forgetCopies()
		r.warnOfDelegation(command.GetDelegationWarning())
		r.tellLowBalances()
		recordClusterChange(tx, command, result.GetProposal())
	}
	result.Term = at.Term
	result.Index = at.Index
	result.Position = at.InEntry
	result.TimeMs = tx.Now().UnixMilli()
	result.RequestDigest = command.GetRequestId().GetDigest()
	if r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
		queue := tx.PollQueue(r.RegistrarID())
		result.QueueCount = queue.Count
		result.QueueHead = queue.Head
	}
	return result
}

// TrialContext returns a context in which the registry itself acts, on a transaction that is never committed.
func (rules *Rules) TrialContext(trial *store.Tx, now time.Time) *Context {
	return &Context{rules: rules, tx: trial, now: now, level: trial.FeatureLevel(), effects: &Effects{}}
}

// apply validates the command, checks that the actor may send it, and carries it out or turns it
// into a proposal. A *registry.Error means that the rules refuse the command, and the caller then
// drops whatever was written.
func (r *Context) apply(command Command) (*fsmpb.Result, error) {
	if len(command.ProtoReflect().GetUnknown()) > 0 || command.GetBody() == nil {
		panic(&Halt{Index: r.tx.At().Index, Reason: "it holds a command that this program does not know"})
	}
	if err := r.requireUnstopped(); err != nil {
		return nil, err
	}
	if err := command.validate(r.tx.FeatureLevel()); err != nil {
		return nil, err
	}
	if err := r.admit(command, command.row.From); err != nil {
		return nil, err
	}
	if err := r.checkBaseVersion(command.GetSeen()); err != nil {
		return nil, err
	}
	if rules, applies := r.approvalRulesFor(command); applies {
		return r.runOrPropose(command, &rules)
	}
	if r.actor.GetContact() != "" {
		return r.runForContact(command)
	}
	return r.run(command)
}

// run calls the command's handler. It returns the handler's error or, if there is none, the gate's
// refusal.
func (r *Context) run(command Command) (*fsmpb.Result, error) {
	result, err := command.row.Handler.apply(r, command.body, command.paid)
	if err == nil {
		err = r.refusal
	}
	r.refusal = nil
	return result, err
}

// Drop forgets all that the command has written so far.
func (r *Context) Drop() {
	r.tx.Drop()
	r.watched = nil
	r.createdCount = 0
}

// Refusal turns an error of the rules into a result. Any other error is a defect and stops the
// node.
func Refusal(err error) *fsmpb.Result {
	var refused *registry.Error
	if !errors.As(err, &refused) {
		panic(err)
	}
	detail := &fsmpb.FieldError{Field: refused.Field, Value: refused.Value, Reason: refused.Reason}
	if rule := refused.Rule; rule != nil {
		detail.Rule = append([]string{rule.Key}, rule.Values...)
	}
	return &fsmpb.Result{Code: uint32(refused.Code), Errors: []*fsmpb.FieldError{detail}}
}

// OK returns a result that reports success and nothing else.
func OK() *fsmpb.Result { return &fsmpb.Result{Code: uint32(registry.CodeOK)} }

// Refuse returns the error with which a rule refuses a command. reason and args are formatted as by
// fmt.Sprintf.
func Refuse(code registry.Code, field, value, reason string, args ...any) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: fmt.Sprintf(reason, args...)}
}

// Effects says what applying a batch may have made necessary elsewhere on the node.
type Effects struct {
	Published bool // a zone has a new serial
	Dirty     bool // names await publication
	// HashComparedIndex is the index at which the state hash was last found equal to the
	// leader's, 0 if no entry compared them.
	HashComparedIndex uint64
	// LeaderNow is the leader's latest timestamp in the state after the batch.
	LeaderNow time.Time
	// Job is the job of a tick that is running, so that a panic can name it.
	Job string
}
