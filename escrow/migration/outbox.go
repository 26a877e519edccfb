package migration

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// callObjects are handed over at once: enough that the wait for the disk does not count, few
	// enough that registrars' commands get between.
	callObjects = 500
	// CallBytes keeps a call well below what a node takes.
	CallBytes = 256 << 10
	// maxCallsInFlight lets one be made ready and written to the log while another is applied.
	maxCallsInFlight = 2
)

// outbox hands objects over, some hundred at a time.
type outbox struct {
	*importer
	// after is told of each object that is in the registry, or would be.
	after   func(*record, core.ImportOutcome)
	waiting []*record
	bytes   int
	calls   []*call
}

func (o *outbox) add(r *record) error {
	for _, id := range registrarFields(r) {
		*id = o.localID(*id)
	}
	o.prepareCorrection(r)
	if err := core.ValidateImported(r.ImportedObject); err != nil {
		o.refuse(r, err.Error())
	} else {
		o.waiting, o.bytes = append(o.waiting, r), o.bytes+proto.Size(r.ImportedObject)
	}
	if len(o.waiting) < callObjects && o.bytes < CallBytes {
		return nil
	}
	return o.send(maxCallsInFlight - 1)
}

// prepareCorrection says what a correction is to leave alone, in a command that the cluster takes.
func (o *outbox) prepareCorrection(r *record) {
	r.Untold, r.Premium = r.GetUntold()|uint32(o.omitted[r.kind()]), o.Premium && r.kind() == registry.KindDomain
	switch r.role {
	case roleMention:
		r.Untold = uint32(core.AllFacts)
	case roleAttribute:
		r.Untold = uint32(core.AllFacts &^ core.FactAddresses)
	}
	r.UntoldColumns |= uint32(o.omittedColumns[r.kind()])
	if o.LacksColumns || o.IsBelowLevel6 {
		r.UntoldColumns, r.StandInEmail = 0, ""
	}
	if o.LacksVariantSets && r.GetVariantOrigin() != "" {
		o.loseNamed(lossElements, r, "without the link to its variants: run cadastre cluster raise-level, and import again")
		r.VariantOrigin = ""
	}
	if !o.IsBelowLevel6 {
		return
	}
	if r.GetPriceClass() != "" {
		o.loseNamed(core.LossPremium, r, "without its class %s: run cadastre cluster raise-level, and import again", r.GetPriceClass())
	}
	r.Untold, r.PriceClass, r.AgreedPrices = 0, "", nil
}

// flush returns when all that was added has been answered.
func (o *outbox) flush() error { return o.send(0) }

// call is one to the registry; results and err are set when ended is closed.
type call struct {
	parts   [][]*record
	ended   chan struct{}
	results []*fsmpb.Result
	err     error
}

func (o *outbox) begin(records []*record) *call {
	c, check := &call{parts: slices.Collect(slices.Chunk(records, core.MaxImportedObjects)), ended: make(chan struct{})}, !o.isWriting
	commands := make([]*fsmpb.ObjectImport, len(c.parts))
	for i, part := range c.parts {
		commands[i] = &fsmpb.ObjectImport{}
		for _, r := range part {
			commands[i].Objects = append(commands[i].Objects, r.ImportedObject)
		}
	}
	o.callers.Go(func() {
		defer close(c.ended)
		if o.sendMirror != nil {
			c.results, c.err = o.mirror(commands)
			return
		}
		c.results, c.err = o.Registry.Import(o.ctx, commands, check)
	})
	return c
}

// send hands over what waits, and settles calls until so many are left. It only asks as long as
// nothing was new, so that what an earlier run did is not written to the log again.
func (o *outbox) send(left int) error {
	if len(o.waiting) > 0 {
		c := o.begin(o.waiting)
		if !o.isWriting && !o.DryRun && o.sendMirror == nil {
			<-c.ended
			if o.isWriting = slices.ContainsFunc(c.results, hasNew); o.isWriting {
				c = o.begin(o.waiting)
			}
		}
		o.calls, o.waiting, o.bytes = append(o.calls, c), nil, 0
	}
	for ; len(o.calls) > left; o.calls = slices.Delete(o.calls, 0, 1) {
		c := o.calls[0]
		if <-c.ended; c.err != nil {
			return c.err
		}
		for i, part := range c.parts {
			if err := o.settle(part, c.results[i]); err != nil {
				return err
			}
			o.done += len(part)
		}
	}
	if s := &o.summary; o.Progress != nil {
		all := s.Registrars.Found + s.Contacts.Found + s.Hosts.Found + s.Domains.Found
		o.Progress(min(o.done, all), all)
	}
	return nil
}

func hasNew(result *fsmpb.Result) bool { return slices.ContainsFunc(result.GetImported(), isChange) }

func isChange(b byte) bool {
	outcome := core.ImportOutcome(b) &^ core.ImportOtherID
	return outcome == core.ImportCreated || outcome == core.ImportCorrected || outcome == core.ImportRemoved
}

// settle counts and reports what became of the objects of a command.
func (o *outbox) settle(records []*record, result *fsmpb.Result) error {
	if err := fsm.ResultError(result); err != nil {
		return err
	}
	if len(result.GetImported()) != len(records) {
		return errors.New("the node returned the wrong number of results")
	}
	remarks := result.GetErrors()
	for i, r := range records {
		outcome, reason := core.ImportOutcome(result.GetImported()[i]), "import it again to learn why"
		for ; len(remarks) > 0 && int(remarks[0].GetObject()) == i; remarks = remarks[1:] {
			switch reason = remarks[0].GetReason(); {
			case outcome == core.ImportRefused:
			case remarks[0].GetIsLoss():
				o.summary.Due.add(remarks[0])
				o.loseNamed(core.ImportLoss(remarks[0].GetField()), r, "%s", reason)
			default:
				o.report(findingNote, r, "", reason)
			}
		}
		switch count := o.summary.count(r.kind()); outcome &^ core.ImportOtherID {
		case core.ImportCreated:
			count.Created++
			o.after(r, outcome)
		case core.ImportPresent:
			if !r.GetIsRemoved() && !r.GetIsUnchanged() {
				count.Present++
			}
			o.after(r, outcome)
		case core.ImportRemoved:
			if o.summary.Following.Deleted.add(r.kind()); r.kind() == registry.KindDomain || r.kind() == registry.KindContact {
				o.note(r, "deleted: the source no longer has it")
			}
		case core.ImportCorrected:
			count.Corrected++
			o.after(r, outcome)
		case core.ImportRefused:
			o.refuse(r, reason)
		}
	}
	return nil
}
