package migration

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
)

const (
	// callObjects are handed over at once: enough that the wait for the disk does not count, few enough that registrars' commands get between.
	callObjects = 500
	// callOctets keeps a call well below what a node takes.
	callOctets = 256 << 10
)

// outbox hands objects over, some hundred at a time.
type outbox struct {
	*run
	// after is told of each object that is in the registry, or would be.
	after   func(*record, fsm.ImportOutcome)
	waiting []*record
	octets  int
}

func (o *outbox) add(r *record) error {
	for _, id := range registrarsOf(r) {
		*id = o.idHere(*id)
	}
	if err := fsm.ValidateImported(r.ImportedObject); err != nil {
		o.refuse(r, err.Error())
	} else {
		o.waiting, o.octets = append(o.waiting, r), o.octets+proto.Size(r.ImportedObject)
	}
	if len(o.waiting) < callObjects && o.octets < callOctets {
		return nil
	}
	return o.flush()
}

// flush only asks as long as nothing was new, so that what an earlier run did is not written to the log again.
func (o *outbox) flush() error {
	if len(o.waiting) == 0 {
		return nil
	}
	parts := slices.Collect(slices.Chunk(o.waiting, fsm.MaxImportedObjects))
	commands := make([]*fsmpb.ObjectImport, len(parts))
	for i, part := range parts {
		commands[i] = &fsmpb.ObjectImport{}
		for _, r := range part {
			commands[i].Objects = append(commands[i].Objects, r.ImportedObject)
		}
	}
	results, err := o.Registry.Import(o.ctx, commands, !o.isWriting)
	if err == nil && !o.isWriting && !o.DryRun && slices.ContainsFunc(results, hasNew) {
		o.isWriting = true
		results, err = o.Registry.Import(o.ctx, commands, false)
	}
	if err != nil {
		return err
	}
	for i, part := range parts {
		if err := o.settle(part, results[i]); err != nil {
			return err
		}
	}
	o.done += len(o.waiting)
	o.waiting, o.octets = o.waiting[:0], 0
	if s := &o.summary; o.Progress != nil {
		all := s.Registrars.Found + s.Contacts.Found + s.Hosts.Found + s.Domains.Found
		o.Progress(min(o.done, all), all)
	}
	return nil
}

func hasNew(result *fsmpb.Result) bool {
	return slices.ContainsFunc(result.GetImported(), func(b byte) bool { return fsm.ImportOutcome(b)&^fsm.ImportOtherID == fsm.ImportCreated })
}

// settle counts and reports what became of the objects of a command.
func (o *outbox) settle(records []*record, result *fsmpb.Result) error {
	if err := fsm.ResultError(result); err != nil {
		return err
	}
	if len(result.GetImported()) != len(records) {
		return errors.New("the node answers with another number of results")
	}
	remarks := result.GetErrors()
	for i, r := range records {
		outcome, reason := fsm.ImportOutcome(result.GetImported()[i]), "import it again to learn why"
		for ; len(remarks) > 0 && int(remarks[0].GetObject()) == i; remarks = remarks[1:] {
			switch reason = remarks[0].GetReason(); {
			case outcome == fsm.ImportRefused:
			case remarks[0].GetIsLoss():
				o.report(findingLoss, r, reason)
			default:
				o.report(findingNote, r, reason)
			}
		}
		switch count := o.summary.count(r.kind()); outcome &^ fsm.ImportOtherID {
		case fsm.ImportCreated:
			count.Created++
			o.after(r, outcome)
		case fsm.ImportPresent:
			count.Present++
			o.after(r, outcome)
		case fsm.ImportRefused:
			o.refuse(r, reason)
		}
	}
	return nil
}
