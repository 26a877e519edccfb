package crowd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sync/errgroup"

	"cadastre/test/bench/load"
)

const (
	// newcomersInterval is the pause between two rounds of newcomers.
	newcomersInterval = 200 * time.Millisecond
	// newcomersNetwork is the first of the networks that the crowd does not use.
	newcomersNetwork = 60_000
)

// watch sends newcomers to the node. It keeps their longest waits.
type watch struct {
	*bench
	rounds                        int
	customer, registrar, resolver time.Duration
}

func (b *bench) newWatch() *watch { return &watch{bench: b} }

// sendDuring sends newcomers again and again while the work runs, and once more after it.
func (w *watch) sendDuring(ctx context.Context, work func() error) error {
	ended := make(chan error, 1)
	go func() { ended <- work() }()
	for {
		select {
		case err := <-ended:
			return errors.Join(err, w.sendNewcomers(ctx))
		case <-time.After(newcomersInterval):
		}
		if err := w.sendNewcomers(ctx); err != nil {
			return errors.Join(err, <-ended)
		}
	}
}

func (w *watch) sendNewcomers(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	w.rounds++
	var group errgroup.Group
	send := func(who string, longest *time.Duration, visit func(context.Context) error) {
		group.Go(func() error {
			began := time.Now()
			if err := visit(ctx); err != nil {
				return fmt.Errorf("%s gets no answer: %w", who, err)
			}
			*longest = max(*longest, time.Since(began))
			return nil
		})
	}
	send("a customer", &w.customer, w.visitSite)
	send("a registrar", &w.registrar, w.logIn)
	send("a resolver", &w.resolver, w.resolve)
	return group.Wait()
}

// visitSite opens a page and sends a form. The site may find fault with the form, but not be too busy.
func (w *watch) visitSite(ctx context.Context) error {
	conn, err := newDialer(newcomersNetwork+w.rounds).DialContext(ctx, "tcp", findHost(w.node.Portal))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()               // nothing is pending
	_ = conn.SetDeadline(time.Now().Add(stepTimeout)) // if that fails, so does the request
	secured := secure(conn, "http/1.1")
	const form = "POST /login HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 6\r\n\r\nemail="
	for _, request := range []string{pageRequest, form} {
		status, err := ask(secured, request)
		if err != nil {
			return err
		}
		if status >= http.StatusTooManyRequests {
			return fmt.Errorf("status %d", status)
		}
	}
	return nil
}

func (w *watch) logIn(ctx context.Context) error {
	session := load.NewSession(w.info, w.info.Registrars[0], w.node.EPP)
	defer session.Close()
	return session.Connect(ctx)
}

func (w *watch) resolve(ctx context.Context) error {
	client := &dns.Client{Net: "tcp", Timeout: stepTimeout, Dialer: newDialer(newcomersNetwork + w.rounds)}
	_, _, err := client.ExchangeContext(ctx, new(dns.Msg).SetQuestion(dns.Fqdn(w.info.TLDs[0]), dns.TypeSOA), w.node.DNS)
	return err
}

// readMemoryInUse returns the bytes of the node's heap and stacks after a garbage collection.
func (b *bench) readMemoryInUse(ctx context.Context) (inUse int64, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+findHost(b.node.Metrics)+"/debug/pprof/heap?gc=1&debug=1", nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer func() { _ = response.Body.Close() }() // only read
	profile, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err
	}
	sizes := regexp.MustCompile(`# (?:HeapAlloc|Stack) = (\d+)`).FindAllSubmatch(profile, -1)
	if len(sizes) != 2 {
		return 0, fmt.Errorf("the heap profile has no sizes: %.100s", profile)
	}
	for _, size := range sizes {
		bytes, _ := strconv.ParseInt(string(size[1]), 10, 64) // they are digits
		inUse += bytes
	}
	return inUse, nil
}
