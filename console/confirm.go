package console

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// previewLifetime is how long a preview can be confirmed. It is shorter than the 15 minutes for
	// which the state keeps the results of commands, because a repeated form is recognised by its
	// stored result.
	previewLifetime = 12 * time.Minute
	// changeTimeout limits how long a change of many objects may take. The change continues if the
	// browser disconnects.
	changeTimeout = 5 * time.Minute
)

func digest(parts ...any) string {
	sum := sha256.New()
	_, _ = fmt.Fprintf(sum, "%#v", parts) // writing to a hash cannot fail
	return base64.RawURLEncoding.EncodeToString(sum.Sum(nil)[:16])
}

// digestOfEntries returns a digest of the fields' values. It is the same for the fields as they are
// shown and as a browser sends them back.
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

// newOnce returns a token that identifies one attempt at a change. It begins with the time at which
// the preview was made.
func newOnce() string { return fmt.Sprintf("%d-%s", time.Now().Unix(), rand.Text()) }

// requestID returns the request id of a form's n-th command, counting from 1. It is the same on
// every node if the same person sends the form again.
func (req *request) requestID(n uint64) *fsmpb.RequestID {
	attempt := sha256.Sum256([]byte(digest(req.Registrar, req.Name, req.r.URL.Path, req.value("_once"))))
	via := ""
	if req.hasSessions { // lower feature levels do not know the field
		via = req.server.cfg.NodeID
	}
	return fsm.DeriveRequestID(fsm.OriginConsole, attempt[:], n, via)
}

// attempts tracks the forms that this node is carrying out.
type attempts struct{ running sync.Map }

// enter waits until no other request carries out the same form, so that a second click, or a
// colleague with the same form, waits for the first. The caller calls release when it is done.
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

// answerRepeated detects a form that was sent before, by the stored success of its first command.
// It answers such a form with a message and a redirect.
func (req *request) answerRepeated() (isRepeated bool, err error) {
	var first *fsmpb.Result
	err = req.view(func(tx *store.ReadTx) (err error) {
		first, err = fsm.FindResult(tx, req.requestID(1))
		return err
	})
	if err != nil || first == nil || !registry.Code(first.GetCode()).IsSuccess() {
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

// checkConfirmed returns an error unless what would be done is what the viewer has seen and agreed
// to.
func (req *request) checkConfirmed(page *changePage) error {
	seconds, _, _ := strings.Cut(req.value("_once"), "-")
	shownAt, _ := strconv.ParseInt(seconds, 10, 64) // an invalid token counts as too old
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
	if _, err := req.readFields(page.Late); err != nil || !req.needsPasskey(page.Plan) {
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
	joined := 0 // the later parts of a list that waits
	for i, command := range p.Commands {
		_, err := req.execute(command)
		number, waits := proposalFromError(err)
		switch {
		case waits && command.GetListPart().GetFirstProposal() != 0:
			joined++
		case waits:
			joinList(p.Commands[i:], number)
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
	if len(proposals)+joined < len(p.Commands) {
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
