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
	// callBytes keeps a call well below what a node takes.
	callBytes = 256 << 10
	// maxCallsInFlight lets one be made ready and written to the log while another is applied.
	maxCallsInFlight = 2
)

// outbox hands objects over, some hundred at a time.
type outbox struct {
	*importer
	// isReadBack is set if the objects are only compared.
	isReadBack bool
	// after, if set, is told of each object that is in the registry, or would be.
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
		return nil
	}
	return o.queue(r)
}

func (o *outbox) queue(r *record) error {
	if o.waiting, o.bytes = append(o.waiting, r), o.bytes+proto.Size(r.ImportedObject); len(o.waiting) < callObjects && o.bytes < callBytes {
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
	if !o.has(registry.LevelImportColumns) {
		r.UntoldColumns, r.StandInEmail = 0, ""
	}
	if !o.has(registry.LevelVariantSets) && r.GetVariantOrigin() != "" {
		o.loseNamed(lossElements, r, "without the link to its variants: run cadastre cluster raise-level, and import again")
		r.VariantOrigin = ""
	}
	if o.has(registry.LevelImportCorrection) {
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
	c, mode := &call{parts: slices.Collect(slices.Chunk(records, core.MaxImportedObjects)), ended: make(chan struct{})}, Check
	if o.isReadBack {
		mode = ReadBack
	} else if o.isWriting {
		mode = Write
	}
	commands := make([]*fsmpb.ObjectImport, len(c.parts))
	for i, part := range c.parts {
		commands[i] = &fsmpb.ObjectImport{}
		for _, r := range part {
			commands[i].Objects = append(commands[i].Objects, r.ImportedObject)
		}
	}
	o.callers.Go(func() {
		defer close(c.ended)
		if o.mirror != nil && !o.isReadBack {
			c.results, c.err = o.sendMirror(commands)
			return
		}
		c.results, c.err = o.call(commands, o.followedSource(), mode)
	})
	return c
}

// send hands over what waits, and settles calls until so many are left. It only asks as long as
// nothing was new, so that what an earlier run did is not written to the log again.
func (o *outbox) send(left int) error {
	if len(o.waiting) > 0 {
		c := o.begin(o.waiting)
		if !o.isWriting && !o.DryRun && !o.isReadBack && o.mirror == nil {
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
			o.settle(part, c.results[i])
		}
	}
	if s := &o.summary; o.Progress != nil && !o.isReadBack {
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

// call returns an outcome for each object, or an error.
func (m *importer) call(commands []*fsmpb.ObjectImport, source *fsmpb.FollowedSource, mode Mode) ([]*fsmpb.Result, error) {
	for _, c := range commands {
		c.Source = source
	}
	results, err := m.Registry.Import(m.ctx, commands, mode)
	if err != nil {
		return nil, err
	}
	for i, result := range results {
		if err := fsm.ResultError(result); err != nil {
			return nil, err
		}
		if len(result.GetImported()) != len(commands[i].GetObjects()) {
			return nil, errors.New("the node returned the wrong number of results")
		}
	}
	return results, nil
}

// settle takes the answers to a command.
func (o *outbox) settle(records []*record, result *fsmpb.Result) {
	remarks := result.GetErrors()
	for i, r := range records {
		a, n := answer{outcome: core.ImportOutcome(result.GetImported()[i])}, 0
		for n < len(remarks) && int(remarks[n].GetObject()) == i {
			n++
		}
		if a.remarks, remarks = remarks[:n], remarks[n:]; o.isReadBack {
			o.reportDifferences(r, a)
			continue
		}
		o.done++
		o.reportWork(r, a)
		if kind := a.outcome &^ core.ImportOtherID; o.after != nil && (kind == core.ImportCreated || kind == core.ImportPresent || kind == core.ImportCorrected) {
			o.after(r, a.outcome)
		}
		if o.DryRun {
			o.reportDifferences(r, a)
		} else {
			o.keepForReadBack(r, a)
		}
	}
}
