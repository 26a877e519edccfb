package fsm

import (
	"errors"
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// applier applies one command.
type applier struct {
	tx  *store.Tx
	now time.Time // registry time
	// level is the cluster's feature level.
	level  uint32
	actor  *fsmpb.Actor
	reason string // why an operator does it
	// behalf is the registrar for whom an operator acts; "": the actor acts for itself.
	behalf  registry.RegistrarID
	clTRID  string
	effects *Effects
	watched []watchedBalance
	// extraWork is the work that a due item took beyond the usual amount.
	extraWork int
	// parts is over how many entries the running job spreads its step; 0 means 1.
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
	// isSecret keeps change messages from registrars, because the command is about a secret case.
	isSecret bool

	// party is on whose authority objects are changed at the moment.
	party party
	// isMirroring is set for an import into a following TLD, which decides itself what it may change.
	isMirroring bool
	// obeysLocks is set while staff undo changes, which passes no lock.
	obeysLocks bool
	// refusal is the first one of the gate.
	refusal error
	// staffEffects are the effects of all that staff has changed.
	staffEffects effect
	// counted holds the names that have counted against a change limit.
	counted map[registry.DomainName]bool
	// isSharingRegistrant is set while the variants of a name get its new registrant.
	isSharingRegistrant bool
	// checkedName has passed the rules on labels in this command, so the gate need not ask them again.
	checkedName registry.DomainName
	// isBankReversal is set while a payment is booked by which the bank undoes another.
	isBankReversal bool
	// sale is set while the house registrar orders what a direct customer has paid for.
	sale *paidSale
	// hasRequestToCheck is set once the command has left a payment request for the next tick.
	hasRequestToCheck bool
	// observe, if it is set, sees each change before the gate writes it. Previews and moves set it.
	observe func(change)
}

// has reports whether the rule of the feature level holds.
func (r *applier) has(level uint32) bool { return r.level >= level }

// setLevel raises the feature level.
func (r *applier) setLevel(level uint32) {
	r.level = level
	r.tx.SetFeatureLevel(level)
}

// apply checks the command's shape and the actor's kind, and does what it says. A
// *registry.Error means that the rules refuse it; whatever was written is dropped then.
func (r *applier) apply(command *fsmpb.Command, known commandRow) (*fsmpb.Result, error) {
	if len(command.ProtoReflect().GetUnknown()) > 0 || command.GetBody() == nil {
		panic(&Halt{Index: r.tx.At().Index, Reason: "it holds a command that this program does not know"})
	}
	if err := known.validate(command, r.tx.FeatureLevel()); err != nil {
		return nil, err
	}
	if err := r.admit(command, known.from); err != nil {
		return nil, err
	}
	if err := r.checkBaseVersion(command.GetSeen()); err != nil {
		return nil, err
	}
	if rules, applies := r.approvalRulesFor(command); applies {
		return r.runOrHold(command, known, &rules)
	}
	if r.actor.GetContact() != "" {
		return r.runForContact(command, known)
	}
	return r.run(known)
}

// run does what a command says, unless it or the gate refuses.
func (r *applier) run(known commandRow) (*fsmpb.Result, error) {
	result, err := known.rules.apply(r, known.body)
	if err == nil {
		err = r.refusal
	}
	r.refusal = nil
	return result, err
}

// drop forgets all that the command has written so far.
func (r *applier) drop() {
	r.tx.Drop()
	r.watched, r.createdCount = nil, 0
}

// refusal turns an error of the rules into a result. Any other error is a defect and stops the
// node.
func refusal(err error) *fsmpb.Result {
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

// ok returns a result that says only that it is done.
func ok() *fsmpb.Result { return &fsmpb.Result{Code: uint32(registry.CodeOK)} }

// ResultError returns the refusal that the result stands for, nil if it is none.
func ResultError(result *fsmpb.Result) error {
	code := registry.Code(result.GetCode())
	if code.IsSuccess() {
		return nil
	}
	e := &registry.Error{Code: code}
	if list := result.GetErrors(); len(list) > 0 {
		e.Field, e.Value, e.Reason = list[0].GetField(), list[0].GetValue(), list[0].GetReason()
		if rule := list[0].GetRule(); len(rule) > 0 {
			e.Rule = registry.NewRule(rule[0], rule[1:]...)
		}
	}
	return e
}

// refuse makes a refusal by the rules.
func refuse(code registry.Code, field, value, reason string, args ...any) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: fmt.Sprintf(reason, args...)}
}
