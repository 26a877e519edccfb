// Package tmch exchanges data with the Trademark Clearinghouse (RFC 9361): it fetches the lists and
// brings them into the state, and reports sunrise and claims registrations (LORDN).
//
// Both are jobs of the outbox, so one node at a time does each, and a restored registry does neither
// until an operator says so. The state says what is due and keeps each step, so any node can carry on.
//
// Start with tmch.go.
package tmch

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"cadastre/internal/pause"
	"cadastre/internal/textfile"
	"cadastre/outbox"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// stallTimeout is how long an exchange may make no progress, as for deposits.
	stallTimeout = time.Minute
	// maxExchangeTime ends a download that only trickles, well before the next download is due.
	maxExchangeTime = 30 * time.Minute
	// stepInterval is the pause between two checks of the state for work.
	stepInterval = 250 * time.Millisecond
)

// Client is a node's access to the clearinghouse. It has no default address.
type Client struct {
	// URL is the address of the clearinghouse's database, and CRLURL the address of the CA's CRL.
	// An empty address is never contacted.
	URL, CRLURL string
	// LoginDir has a file for each TLD, named as the TLD is, with USER:PASSWORD.
	LoginDir string
	// CheckSignature checks the OpenPGP signature of a list.
	CheckSignature func(list, signature []byte) error
	// Stall is how long an exchange may make no progress; 0 means stallTimeout.
	Stall time.Duration
}

// failure is an error together with the problem code that the state records for it.
type failure struct {
	problem registry.ClearinghouseProblem
	error
}

func (f *failure) Unwrap() error { return f.error }

// job returns a job that calls step for as long as isDue reports work.
func job(name string, sender *outbox.Sender, isDue func(*store.ReadTx) bool, step func(context.Context, *outbox.Turn) error) outbox.Job {
	return outbox.Job{Name: name, Wanted: isDue, Run: func(ctx context.Context, turn *outbox.Turn) {
		for wait := time.Duration(0); pause.For(ctx, wait) == nil; {
			wait = stepInterval
			err := sender.Cluster.Linearizable(ctx) // so that the last step is not taken again
			if err == nil {
				err = step(ctx, turn)
			}
			if err != nil && ctx.Err() == nil {
				sender.Log.Warn("exchange with the clearinghouse interrupted, a node will carry on", "job", name, "error", err)
				wait = outbox.RetryAfter(2)
			}
		}
	}}
}

type login struct{ user, password string }

// login returns the login of a TLD. It reads the file each time, so that the file can be replaced
// while the node runs.
func (c *Client) login(tld registry.DomainName) (*login, error) {
	file := filepath.Join(c.LoginDir, string(tld))
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, &failure{registry.ClearinghouseLogin, fmt.Errorf("read the login of .%s: %w", tld, err)}
	}
	user, password, found := strings.Cut(strings.TrimSpace(text), ":")
	if !found {
		return nil, &failure{registry.ClearinghouseLogin, fmt.Errorf("%s must have USER:PASSWORD", file)}
	}
	return &login{user, password}, nil
}

// request is a GET, or a POST if it has a body.
type request struct {
	address     string
	login       *login // nil for none
	body        []byte
	contentType string
	maxBytes    int64
}

type answer struct {
	status   int
	location string
	body     []byte
}

// unexpected returns the error for an answer with the wrong status.
func (a *answer) unexpected() error {
	problem := registry.ClearinghouseAnswer
	if a.status == http.StatusUnauthorized || a.status == http.StatusForbidden {
		problem = registry.ClearinghouseLogin
	}
	return &failure{problem, fmt.Errorf("HTTP status %d: %.200q", a.status, a.body)}
}

// progress resets a timer with each write.
type progress struct {
	timer   *time.Timer
	timeout time.Duration
}

func (p progress) Write(data []byte) (int, error) {
	p.timer.Reset(p.timeout)
	return len(data), nil
}

// exchange sends a request and reads the answer. It follows no redirect, because that could send
// the login to another server.
func (c *Client) exchange(ctx context.Context, q *request) (*answer, error) {
	ctx, cancel := context.WithTimeout(ctx, maxExchangeTime)
	defer cancel()
	watch := progress{timeout: cmp.Or(c.Stall, stallTimeout)}
	watch.timer = time.AfterFunc(watch.timeout, cancel)
	defer watch.timer.Stop()
	method := http.MethodGet
	if q.body != nil {
		method = http.MethodPost
	}
	r, err := http.NewRequestWithContext(ctx, method, q.address, bytes.NewReader(q.body))
	if err != nil {
		return nil, &failure{registry.ClearinghouseUnreachable, err}
	}
	r.Close = true // the next request is minutes away, and may come from another node
	if q.login != nil {
		r.SetBasicAuth(q.login.user, q.login.password)
	}
	if q.body != nil {
		r.Header.Set("Content-Type", q.contentType)
	}
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(r)
	if err != nil {
		return nil, &failure{registry.ClearinghouseUnreachable, err}
	}
	defer func() { _ = response.Body.Close() }() // only read
	body, err := io.ReadAll(io.TeeReader(io.LimitReader(response.Body, q.maxBytes+1), watch))
	if err != nil {
		return nil, &failure{registry.ClearinghouseUnreachable, fmt.Errorf("read %s: %w", q.address, err)}
	}
	if int64(len(body)) > q.maxBytes {
		return nil, &failure{registry.ClearinghouseBroken, fmt.Errorf("%s has more than %d bytes", q.address, q.maxBytes)}
	}
	return &answer{status: response.StatusCode, location: response.Header.Get("Location"), body: body}, nil
}

func (c *Client) address(path string) string { return strings.TrimSuffix(c.URL, "/") + path }
