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
	// callObjects is the number of objects sent in one call. It is large enough that the wait for
	// the disk does not matter, and small enough that registrars' commands get in between.
	callObjects = 500
	// callBytes limits the size of a call, and keeps it well below what a node accepts.
	callBytes = 256 << 10
	// maxCallsInFlight lets one call be prepared and written to the log while another is applied.
	maxCallsInFlight = 2
)

// outbox sends objects to the registry in batches of a few hundred.
type outbox struct {
	*importer
	// isReadBack is set if the objects are only compared.
	isReadBack bool
	// after, if set, is called for each object that is in the registry after the call, or would be.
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
	o.prepareDryRun(r)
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

// prepareCorrection marks the facts that the source does not tell, so that correcting an existing
// object leaves them alone. It also drops what the cluster's feature level does not support.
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
		r.UntoldColumns = 0
		r.StandInEmail = ""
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
	r.Untold = 0
	r.PriceClass = ""
	r.AgreedPrices = nil
}

// flush returns when all that was added has been answered.
func (o *outbox) flush() error { return o.send(0) }

// call is one call to the registry. Its answers and err are set by the time ended is closed.
type call struct {
	records []*record
	ended   chan struct{}
	answers []answer
	err     error
}

func (o *outbox) begin(records []*record) *call {
	c := &call{records: records, ended: make(chan struct{})}
	mode := Check
	if o.isReadBack {
		mode = ReadBack
	} else if o.isWriting {
		mode = Write
	}
	o.callers.Go(func() {
		defer close(c.ended)
		c.answers, c.err = o.askAboutBothDates(records, mode)
	})
	return c
}

// askRegistry returns one answer for each record.
func (m *importer) askRegistry(records []*record, mode Mode) ([]answer, error) {
	if m.mirror != nil {
		return m.askMirrors(records, mode)
	}
	return m.ask(nil, records, mode)
}

// ask hands records to a following TLD, or to the live ones if f is nil.
func (m *importer) ask(f *mirror, records []*record, mode Mode) (answers []answer, err error) {
	var commands []*fsmpb.ObjectImport
	for part := range slices.Chunk(records, core.MaxImportedObjects) {
		c := &fsmpb.ObjectImport{}
		for _, r := range part {
			c.Objects = append(c.Objects, r.ImportedObject)
		}
		commands = append(commands, c)
	}
	var results []*fsmpb.Result
	switch {
	case len(commands) == 0:
	case f != nil && mode != ReadBack:
		results, err = m.sendMirror(f, commands)
	default:
		results, err = m.call(commands, m.followedSource(f), mode)
	}
	for i, result := range results {
		answers = append(answers, splitResult(commands[i], result)...)
	}
	return answers, err
}

func splitResult(c *fsmpb.ObjectImport, result *fsmpb.Result) []answer {
	answers := make([]answer, len(c.GetObjects()))
	forecasts := result.GetForecasts()
	for i, o := range c.GetObjects() {
		answers[i].outcome = core.ImportOutcome(result.GetImported()[i])
		if o.GetDryRun() != nil && len(forecasts) > 0 {
			answers[i].forecast = forecasts[0]
			forecasts = forecasts[1:]
		}
	}
	for _, remark := range result.GetErrors() {
		a := &answers[remark.GetObject()]
		a.remarks = append(a.remarks, remark)
	}
	return answers
}

// send sends the waiting records, and then handles the answers to calls until at most left calls
// are outstanding. Until a batch would change something, it only checks the records without writing
// them, so that what an earlier run did is not written to the log again.
func (o *outbox) send(left int) error {
	if len(o.waiting) > 0 {
		c := o.begin(o.waiting)
		if !o.isWriting && !o.DryRun && !o.isReadBack && o.mirror == nil {
			<-c.ended
			if o.isWriting = slices.ContainsFunc(c.answers, answer.isChange); o.isWriting {
				c = o.begin(o.waiting)
			}
		}
		o.calls = append(o.calls, c)
		o.waiting = nil
		o.bytes = 0
	}
	for ; len(o.calls) > left; o.calls = slices.Delete(o.calls, 0, 1) {
		c := o.calls[0]
		<-c.ended
		if c.err != nil {
			return c.err
		}
		for i, r := range c.records {
			o.settle(r, c.answers[i])
		}
	}
	s := &o.summary
	if o.Progress != nil && !o.isReadBack {
		all := s.Registrars.Found + s.Contacts.Found + s.Hosts.Found + s.Domains.Found
		o.Progress(min(o.done, all), all)
	}
	return nil
}

func isChange(b byte) bool {
	outcome := core.ImportOutcome(b) &^ core.ImportOtherID
	return outcome == core.ImportCreated || outcome == core.ImportCorrected || outcome == core.ImportRemoved
}

// call sends the commands to the registry. It returns an error unless each command succeeds and has
// an outcome for each of its objects.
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

// settle handles the registry's answer about an object.
func (o *outbox) settle(r *record, a answer) {
	if o.isReadBack {
		o.reportDifferences(r, a)
		return
	}
	o.done++
	o.reportWork(r, a)
	if !a.hasArrived() {
		o.recordMissingHost(r)
	} else if o.after != nil {
		o.after(r, a.outcome)
	}
	o.predict(r, a)
	if o.DryRun {
		o.reportDifferences(r, a)
	} else {
		o.keepForReadBack(r, a)
	}
}
