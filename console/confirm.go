package console

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// previewLifetime is shorter than the quarter of an hour for which the state keeps results, by
	// which a repeated form is known.
	previewLifetime = 12 * time.Minute
	// changeTimeout bounds a change of many objects, which goes on when the browser leaves.
	changeTimeout = 5 * time.Minute
	// formOrigin stands in request ids where other commands have their node, and can be no node's
	// name.
	formOrigin = "/console"
)

func digest(parts ...any) string {
	sum := sha256.New()
	_, _ = fmt.Fprintf(sum, "%#v", parts) // a hash takes everything
	return base64.RawURLEncoding.EncodeToString(sum.Sum(nil)[:16])
}

// digestOfEntries is the same for the fields as they are shown and as a browser sends them back.
func digestOfEntries(fields []field) string {
	var entries []string
	for _, f := range fields {
		switch {
		case f.Kind == fieldTicks:
			for _, o := range f.Options {
				entries = append(entries, strconv.FormatBool(f.Holds(o.Value)))
			}
		case f.Kind == fieldHidden:
			entries = append(entries, strings.Fields(strings.Join(f.Values, " "))...)
		default:
			entries = append(entries, f.Value)
		}
	}
	return digest(entries)
}

// newOnce names one attempt at a change, and says when its preview was made.
func newOnce() string { return fmt.Sprintf("%d-%s", time.Now().Unix(), rand.Text()) }

// attempt is the same on every node for a form that this person sends again.
func (req *request) attempt() uint64 {
	sum := sha256.Sum256([]byte(digest(req.Registrar, req.Name, req.r.URL.Path, req.value("_once"))))
	return binary.BigEndian.Uint64(sum[:])
}

// requestID returns the id of a form's n-th command, from 1.
func (req *request) requestID(n uint64) *fsmpb.RequestID {
	id := &fsmpb.RequestID{OriginNode: formOrigin, BootEpoch: req.attempt(), Counter: n}
	if req.hasSessions { // lower levels do not know the field
		id.ViaNode = req.server.cfg.NodeID
	}
	return id
}

// attempts are the forms that this node is carrying out.
type attempts struct{ running sync.Map }

// enter has a second click, or a colleague with the same form, wait for the first.
func (a *attempts) enter(ctx context.Context, form string) (release func(), err error) {
	ended := make(chan struct{})
	for {
		first, isRunning := a.running.LoadOrStore(form, ended)
		if !isRunning {
			return func() { a.running.Delete(form); close(ended) }, nil
		}
		select {
		case <-first.(chan struct{}):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// answerRepeated answers a form whose first command has taken effect before.
func (req *request) answerRepeated() (isRepeated bool, err error) {
	result := &fsmpb.Result{}
	err = req.view(func(tx *store.ReadTx) error {
		var stored []byte
		stored, isRepeated = tx.Result(fsm.RequestID(&fsmpb.Command{RequestId: req.requestID(1)}))
		return proto.Unmarshal(stored, result)
	})
	if err != nil || !isRepeated || !registry.Code(result.GetCode()).IsSuccess() {
		return false, err
	}
	req.setFlash("This form has arrived before. Nothing was done twice. If it had several steps, check that all were taken.")
	return true, req.redirect(req.value("_back"))
}

// lastChangeOf returns the newest version of an object, an empty one if it was never changed.
func (req *request) lastChangeOf(roid registry.ROID) (*store.Version, error) {
	last := &store.Version{}
	if roid == "" {
		return last, nil
	}
	err := req.view(func(tx *store.ReadTx) error {
		tx.HistoryBack(roid, func(version *store.Version) bool {
			last = version
			return false
		})
		return nil
	})
	return last, err
}

func (req *request) changedMeanwhile(last *store.Version) error {
	what := "this has changed since you opened the form"
	if last.Actor != "" && (req.isStaff() || last.Actor == string(req.Registrar)) {
		what = fmt.Sprintf("%s changed %s at %s", last.Actor, last.Key, req.zone.format(last.At, time.TimeOnly))
	}
	return conflicting("Not changed: " + what + ". Compare, then try again")
}

func conflicting(message string) error {
	return &registry.Error{Code: registry.CodeConflict, Reason: message}
}

func errReadOnly() error {
	return &registry.Error{Code: registry.CodeUnavailable, Reason: "Not done: the cluster has no leader. Try again when it has one"}
}

// checkConfirmed reports whether what would be done is what the viewer has seen and agreed to.
func (req *request) checkConfirmed(page *changePage) error {
	seconds, _, _ := strings.Cut(req.value("_once"), "-")
	shownAt, _ := strconv.ParseInt(seconds, 10, 64) // what is no number is long ago
	switch {
	case req.isReadOnly:
		return errReadOnly()
	case req.value("_entries") != page.Entries:
		return conflicting("Not done yet: you have changed the entries. Look at what will change now")
	case req.value("_rows") != page.Rows || page.Plan.Button == "":
		return req.changedMeanwhile(&store.Version{})
	case time.Since(time.Unix(shownAt, 0)).Abs() > previewLifetime:
		return conflicting("Not done now: the preview was too old. If you have not sent it before, confirm this one")
	}
	if err := requireFilled(page.Late); err != nil || !req.needsPasskey(page.Plan) {
		return err
	}
	if req.value("_passkey") == "" {
		return unproven("Not done: this is confirmed with your passkey, which needs scripts, or on the port that asks for your certificate")
	}
	_, err := req.checkPasskey(actionPurpose(page, req.value("_once")), req.logins)
	return err
}

// carryOut does what the plan says.
func (req *request) carryOut(p *plan) (*outcome, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(req.ctx), changeTimeout)
	defer cancel()
	defer func(before context.Context) { req.ctx = before }(req.ctx)
	req.ctx, req.admin = ctx, req.server.cfg.Cluster.Admin(Caller{
		Registrar: req.Registrar, Name: req.Name, FirstRequest: req.requestID(1), Seen: req.seen, IsUrgent: p.UrgentUnder != 0 && req.r.PostForm.Has("_urgent"),
	})
	if p.Do == nil {
		return req.executeAll(p)
	}
	done, err := p.Do()
	if number, waits := proposalFromError(err); waits {
		return awaitingSecond([]string{number}), nil
	}
	return done, err
}

func (req *request) executeAll(p *plan) (*outcome, error) {
	var proposals []string
	for i, command := range p.Commands {
		_, err := req.execute(command)
		number, waits := proposalFromError(err)
		switch {
		case waits:
			proposals = append(proposals, number)
		case err != nil && i > 0:
			return nil, conflicting(fmt.Sprintf("Only %d of %d steps were taken. %s", i, len(p.Commands), req.explain(err)))
		case err != nil:
			return nil, err
		}
	}
	if len(proposals) == 0 {
		return &outcome{Message: cmp.Or(p.Done, "Done.")}, nil
	}
	done := awaitingSecond(proposals)
	if len(proposals) < len(p.Commands) {
		done.Message += " The other steps are done."
	}
	return done, nil
}

// proposalFromError returns the number of the proposal, if the error says that one waits for a
// second person.
func proposalFromError(err error) (number string, waits bool) {
	if refused, isRefusal := errors.AsType[*registry.Error](err); isRefusal && refused.Code == registry.CodeSecondPerson {
		return refused.Value, true
	}
	return "", false
}

func awaitingSecond(proposals []string) *outcome {
	if len(proposals) > 1 {
		return &outcome{Message: fmt.Sprintf("Not done yet: %d proposals wait for a second person.", len(proposals))}
	}
	return &outcome{Message: "Not done yet: proposal " + proposals[0] + " waits for a second person."}
}
