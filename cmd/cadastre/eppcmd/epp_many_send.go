package eppcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/internal/pause"
)

const (
	// manyTimeout is how long a domain's command is retried while the server takes no commands. It
	// is long enough for a restart of all nodes.
	manyTimeout = 10 * time.Minute
	// The pause between retries starts at firstManyPause and doubles up to longestManyPause.
	firstManyPause, longestManyPause = time.Second, 30 * time.Second
	// manyProgress is the number of domains between two progress messages.
	manyProgress = 1000
)

// eppSession is a session with an EPP server.
type eppSession interface {
	Exchange(ctx context.Context, frame []byte) ([]byte, error)
	Close() error
}

// manySender sends the commands for many domains one after another, and opens a new session when
// needed.
type manySender struct {
	app        *cli.App
	flags      *eppFlags
	command    manyCommand
	extensions []eppxml.Element
	results    *manyResults
	session    eppSession // nil if there is none
	hasStarted bool       // whether a login has ever succeeded
	// login and wait are replaced in tests. sendAll sets the defaults if they are nil.
	login func(ctx context.Context) (eppSession, error)
	wait  func(ctx context.Context, d time.Duration) error
}

// errTryLater means that the server takes no commands now, or that an answer was lost.
type errTryLater struct{ err error }

func (e *errTryLater) Error() string { return e.err.Error() }
func (e *errTryLater) Unwrap() error { return e.err }

func (s *manySender) sendAll(ctx context.Context, items []manyItem) error {
	if s.login == nil {
		s.login = func(ctx context.Context) (eppSession, error) { return s.flags.open(ctx, s.app, true) }
	}
	if s.wait == nil {
		s.wait = pause.For
	}
	defer s.disconnect()
	for i, item := range items {
		if err := s.insist(ctx, item); err != nil {
			return fmt.Errorf("%s: %w", item.name, err)
		}
		if (i+1)%manyProgress == 0 {
			s.app.Printf("%d of %d\n", i+1, len(items))
		}
	}
	if s.session != nil {
		_, _ = s.ask(ctx, &eppxml.Logout{}, nil) // a courtesy
	}
	return nil
}

// insist sends the command for a domain and records the result. After an errTryLater it retries
// with growing pauses, for up to manyTimeout.
func (s *manySender) insist(ctx context.Context, item manyItem) error {
	waited := time.Duration(0)
	next := firstManyPause
	for {
		result, err := s.try(ctx, item)
		if err == nil {
			return s.results.add(item.name, result)
		}
		later := (*errTryLater)(nil)
		s.disconnect()
		if !errors.As(err, &later) || ctx.Err() != nil || waited >= manyTimeout {
			return err
		}
		if waited == 0 {
			s.app.Printf("%s: %v; trying again\n", item.name, err)
		}
		if err := s.wait(ctx, next); err != nil {
			return err
		}
		waited = waited + next
		next = min(2*next, longestManyPause)
	}
}

func (s *manySender) disconnect() {
	if s.session != nil {
		_ = s.session.Close() // no more commands are sent in this session
		s.session = nil
	}
}

// try sends the command for a domain once. If a renewal or deletion was sent before and its answer
// was lost, try first looks the domain up, and does not repeat a command that took effect.
func (s *manySender) try(ctx context.Context, item manyItem) (manyResult, error) {
	if s.session == nil {
		session, err := s.login(ctx)
		if err != nil {
			return manyResult{}, s.loginError(err)
		}
		s.session = session
		s.hasStarted = true
	}
	expires, isSent := s.results.sentFrom(item.name)
	if expires.IsZero() {
		expires = item.expires
	}
	if expires.IsZero() {
		expires = s.command.expires
	}
	isRenewal := s.command.verb == "renew"
	if (isSent && s.command.verb != "update") || (isRenewal && expires.IsZero()) {
		now, err := s.look(ctx, item.name)
		switch {
		case err != nil:
			return manyResult{}, err
		case isSent && s.isDone(now, expires):
			return manyResult{code: 1000, message: s.command.done + ": an earlier start did it"}, nil
		case isRenewal && now.refusal.code != 0:
			return now.refusal, nil
		case expires.IsZero():
			expires = now.expires
		}
	}
	sent := manyResult{message: underWay}
	if isRenewal {
		sent.message += " expires_at " + expires.UTC().Format(time.DateOnly)
	}
	if err := s.results.add(item.name, sent); err != nil {
		return manyResult{}, err
	}
	response, err := s.ask(ctx, s.command.body(item.name, expires), s.extensions)
	if err != nil {
		return manyResult{}, err
	}
	return s.resultOf(response), nil
}

// domainSnapshot holds a domain's data from an info response.
type domainSnapshot struct {
	expires   time.Time
	isDeleted bool
	refusal   manyResult // the result of a refused info command; its code is 0 otherwise
}

// look sends an info command for a domain. A domain that does not exist (code 2303) or is pending
// deletion counts as deleted.
func (s *manySender) look(ctx context.Context, name string) (domainSnapshot, error) {
	response, err := s.ask(ctx, &eppxml.DomainInfo{Name: name}, nil)
	if err != nil {
		return domainSnapshot{}, err
	}
	now := domainSnapshot{isDeleted: response.Code() == 2303}
	if !response.OK() {
		now.refusal = s.resultOf(response)
		return now, nil
	}
	now.expires = responseExpiry(response)
	if data := response.Data(eppxml.NSDomain, "infData"); data != nil {
		now.isDeleted = slices.ContainsFunc(data.Children, func(e eppxml.Element) bool {
			return e.Name == "status" && slices.ContainsFunc(e.Attrs, func(a eppxml.Attr) bool { return a.Name == "s" && a.Value == "pendingDelete" })
		})
	}
	return now, nil
}

// isDone reports whether the domain is as the command would leave it. For a renewal, expires is the
// expiry date before the renewal.
func (s *manySender) isDone(now domainSnapshot, expires time.Time) bool {
	if s.command.verb == "delete" {
		return now.isDeleted
	}
	return !now.expires.IsZero() && now.expires.UTC().Format(time.DateOnly) != expires.UTC().Format(time.DateOnly)
}

// ask sends a command over the session. It returns an errTryLater if the exchange fails or the
// server's answer means that the client should try later.
func (s *manySender) ask(ctx context.Context, body eppxml.Body, extensions []eppxml.Element) (*eppxml.ParsedResponse, error) {
	frame, err := s.session.Exchange(ctx, eppxml.AppendCommand(nil, &eppxml.Command{Body: body, Extensions: extensions, ClTRID: NewClTRID()}))
	if err != nil {
		return nil, &errTryLater{err}
	}
	response, err := eppxml.ParseResponse(frame)
	if err != nil {
		return nil, fmt.Errorf("understand the answer: %w", err)
	}
	if isForLater(response.Code()) {
		return nil, &errTryLater{&eppclient.RefusedError{Command: string(body.Verb()), Response: response}}
	}
	return response, nil
}

// isForLater reports whether a result code means that the server may accept the command, or the
// session, later (RFC 5730 section 3).
func isForLater(code int) bool { return code == 2400 || code == 2500 || code == 2502 }

// loginError wraps a login error in errTryLater if the server is temporarily away or busy. It does
// not for a server that was never reached, whose address may be wrong, or for a server that refuses
// the registrar, because retries could lock the registrar out.
func (s *manySender) loginError(err error) error {
	refused, isRefused := errors.AsType[*eppclient.RefusedError](err)
	if (isRefused && isForLater(refused.Response.Code())) || (!isRefused && s.hasStarted) {
		return &errTryLater{err}
	}
	return err
}

func (s *manySender) resultOf(response *eppxml.ParsedResponse) manyResult {
	result := response.Results[0]
	message := strings.Join(append([]string{result.Msg}, result.Reasons...), ": ")
	if response.OK() {
		message = s.command.done + ": " + message
	}
	return manyResult{code: result.Code, message: message}
}

// responseExpiry returns the expiry date in the answer to a domain info, or the zero time if it has
// none.
func responseExpiry(response *eppxml.ParsedResponse) time.Time {
	data := response.Data(eppxml.NSDomain, "infData")
	if data == nil {
		return time.Time{}
	}
	for _, e := range data.Children {
		if e.Name == "exDate" {
			at, _ := time.Parse(time.RFC3339, e.Text) // zero if the text is not a time
			return at
		}
	}
	return time.Time{}
}
