package faults

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

const (
	// objectLife is how long all sessions work on the same contact and the same domain. Short
	// histories of many objects are checked quickly, while checking one long history may take for
	// ever.
	objectLife = 2 * time.Second
	// historyReaders is the number of sessions on each node that only read. One further session on
	// each node writes.
	historyReaders = 2
	// failurePause follows a command without a definite answer.
	failurePause = 300 * time.Millisecond
	// objectCheckTimeout bounds the check of one object's history.
	objectCheckTimeout = time.Minute
	// registered is the value of a domain that exists. The value of a contact is its e-mail
	// address.
	registered = "registered"
	// codeMissing is the result of EPP for an object that does not exist.
	codeMissing = 2303
)

type verb string

const (
	verbCreate verb = "create"
	verbUpdate verb = "update"
	verbRead   verb = "read"
)

type outcome string

const (
	outcomeDone    outcome = "done"
	outcomeRefused outcome = "refused" // because the object exists, or because it does not
	outcomeUnknown outcome = "unknown"
)

// operation is a command with its answer. The value is what was written or read, and an object
// that does not exist has the value "".
type operation struct {
	node, object   string
	verb           verb
	value          string
	outcome        outcome
	sent, answered time.Time
}

// step is the specification against which histories are checked. It reports whether a single
// server, whose object has the given value, could have given the operation's answer. It also
// returns the object's value afterwards.
func (o *operation) step(value string) (bool, string) {
	if o.verb == verbRead {
		return o.value == value, value
	}
	if (o.verb == verbCreate) == (value == "") {
		return o.outcome != outcomeRefused, o.value
	}
	return o.outcome != outcomeDone, value
}

// history records the answers that EPP sessions on all nodes got about objects for which they
// compete. A session stays with its node, however badly the node is connected.
type history struct {
	began time.Time

	mu         sync.Mutex
	operations []*operation
	unexpected error // the first answer that the specification does not know
}

// recordHistory sends commands to the cluster and records the answers, until stop is called. pace
// is the mean pause between two commands of a session.
func recordHistory(r *load.Registrar, info *devcluster.Info, pace time.Duration) (h *history, stop func()) {
	h = &history{began: time.Now()}
	ctx, cancel := context.WithCancel(context.Background())
	var sessions sync.WaitGroup
	for _, node := range info.Nodes {
		for i := range 1 + historyReaders {
			sessions.Go(func() {
				for ; ctx.Err() == nil; load.Pause(ctx, failurePause) {
					client, err := r.Login(ctx, node)
					if err != nil {
						continue
					}
					for ctx.Err() == nil && h.send(client, h.choose(node.ID, info.TLDs[0], i == 0)) {
						load.Pause(ctx, rand.N(2*pace+1))
					}
					_ = client.Close() // it may be broken
				}
			})
		}
	}
	return h, func() {
		cancel()
		sessions.Wait()
	}
}

// choose returns the next operation, on one of the present objects or on one of their predecessors.
// If writes is false, the operation is a read.
func (h *history) choose(node, tld string, writes bool) *operation {
	number := int(time.Since(h.began)/objectLife) + min(rand.IntN(4), 1)
	o := &operation{node: node, object: fmt.Sprintf("shared-%d", number), verb: verbRead}
	isDomain := rand.IntN(4) == 0
	if isDomain {
		o.object += "." + tld
	}
	switch {
	case !writes:
	case isDomain:
		o.verb = verbCreate
		o.value = registered
	default:
		o.verb, o.value = verbUpdate, fmt.Sprintf("%x@holder.test", rand.Uint64())
		if rand.IntN(3) == 0 {
			o.verb = verbCreate
		}
	}
	return o
}

func (o *operation) command() eppxml.Body {
	isDomain := strings.Contains(o.object, ".")
	switch {
	case isDomain && o.verb == verbRead:
		return &eppxml.DomainInfo{Name: o.object}
	case isDomain:
		return &eppxml.DomainCreate{Name: o.object, AuthInfo: &eppxml.AuthInfo{}}
	case o.verb == verbRead:
		return &eppxml.ContactInfo{ID: o.object}
	case o.verb == verbUpdate:
		return &eppxml.ContactUpdate{ID: o.object, Chg: &eppxml.ContactChg{Email: o.value}}
	}
	postal := eppxml.PostalInfo{Type: eppxml.PostalInt, Name: "Holder", Addr: eppxml.PostalAddr{City: "Oslo", CC: "NO"}}
	return &eppxml.ContactCreate{ID: o.object, PostalInfos: []eppxml.PostalInfo{postal}, Email: o.value, AuthInfo: &eppxml.AuthInfo{}}
}

// send does and records the operation, and reports whether it had a definite answer.
func (h *history) send(client *eppclient.Client, o *operation) bool {
	o.sent = time.Now()
	response, err := client.Do(context.Background(), o.command(), "history-1") // the client has a timeout
	o.answered = time.Now()
	o.outcome = outcomeDone
	var unexpected error
	switch {
	case err != nil || response.Code() >= 2400:
		o.outcome = outcomeUnknown
	case response.Code() == codeExists && o.verb == verbCreate, response.Code() == codeMissing && o.verb != verbCreate:
		o.outcome = outcomeRefused
	case response.Code() != codeDone:
		unexpected = fmt.Errorf("%s of %s through %s: %d %q", o.verb, o.object, o.node, response.Code(), response.Results[0].Reasons)
	case o.verb == verbRead:
		o.value = registered
		if contact := response.Data(eppxml.NSContact, "infData"); contact != nil {
			o.value = contact.Child("email").Text
		}
	}
	h.add(o, unexpected)
	return o.outcome != outcomeUnknown
}

func (h *history) add(o *operation, unexpected error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.unexpected == nil {
		h.unexpected = unexpected
	}
	if o.verb != verbRead || o.outcome != outcomeUnknown { // a read without an answer says nothing
		h.operations = append(h.operations, o)
	}
}

// errNotLinearizable means that no single server could have given the answers.
var errNotLinearizable = errors.New("the history is not linearizable")

// check has porcupine look for an order of each object's operations that one server could have
// taken, and returns a summary. Every one of the nodes must have answered reads and writes.
func (h *history) check(nodes []devcluster.Node) (summary string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.unexpected != nil {
		return "", h.unexpected
	}
	objects := make(map[string][]*operation)
	reads := make(map[string]int)
	writes := make(map[string]int)
	unknown := 0
	for _, o := range h.operations {
		objects[o.object] = append(objects[o.object], o)
		switch {
		case o.outcome == outcomeUnknown:
			unknown++
		case o.verb == verbRead:
			reads[o.node]++
		default:
			writes[o.node]++
		}
	}
	for _, object := range slices.Sorted(maps.Keys(objects)) {
		if err := h.checkObject(objects[object]); err != nil {
			return "", err
		}
	}
	for _, node := range nodes {
		if reads[node.ID] == 0 || writes[node.ID] == 0 {
			return "", fmt.Errorf("the history has %d reads and %d writes through %s, which proves nothing", reads[node.ID], writes[node.ID], node.ID)
		}
		summary += fmt.Sprintf(", %d reads and %d writes through %s", reads[node.ID], writes[node.ID], node.ID)
	}
	return fmt.Sprintf("the history of %d objects is linearizable%s, and %d writes without an answer", len(objects), summary, unknown), nil
}

func (h *history) checkObject(operations []*operation) error {
	model := porcupine.Model{
		Init: func() any { return "" },
		Step: func(value, input, _ any) (bool, any) { return input.(*operation).step(value.(string)) },
	}
	var calls []porcupine.Operation
	for _, o := range operations {
		call := porcupine.Operation{Input: o, Call: int64(o.sent.Sub(h.began)), Return: int64(o.answered.Sub(h.began))}
		if o.outcome == outcomeUnknown {
			// it may take effect at any later time, and taking effect last is the same as never
			call.Return = math.MaxInt64
		}
		calls = append(calls, call)
	}
	switch porcupine.CheckOperationsTimeout(model, calls, objectCheckTimeout) {
	case porcupine.Ok:
		return nil
	case porcupine.Unknown:
		return fmt.Errorf("the history of %s could not be checked within %s", operations[0].object, objectCheckTimeout)
	}
	var text strings.Builder
	for _, o := range operations {
		fmt.Fprintf(&text, "\n%s to %s %s: %s %q: %s", o.sent.Format(time.StampMicro), o.answered.Format(time.StampMicro), o.node, o.verb, o.value, o.outcome)
	}
	return fmt.Errorf("%s: %w:%s", operations[0].object, errNotLinearizable, text.String())
}
