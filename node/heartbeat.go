package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"cadastre/admin"
	"cadastre/cluster/health"
	"cadastre/internal/pause"
)

const (
	// heartbeatInterval is how often a node calls the outside monitor.
	heartbeatInterval = 5 * time.Minute
	// firstHeartbeat is the wait after a start, in which the node takes its first look at its metrics.
	firstHeartbeat = health.WatchInterval * 3 / 2
	// heartbeatTimeout bounds one call.
	heartbeatTimeout = 20 * time.Second
)

// MonitorConfig configures the outside monitor, which raises an alarm when the registry cannot
// report trouble itself.
type MonitorConfig struct {
	HeartbeatURL string `toml:"heartbeat_url,omitempty" reload:"yes" doc:"The node sends a GET request without data to this URL every five minutes, while it has a leader, no finding is critical, no mail of findings is undelivered, and the outbox is not held."`
}

// validate checks the URL. Its error does not quote the URL, which is usually a secret.
func (c *MonitorConfig) validate() error {
	if c.HeartbeatURL == "" {
		return nil
	}
	parsed, err := url.Parse(c.HeartbeatURL)
	if err != nil || (parsed.Scheme != "https" && parsed.Scheme != "http") || parsed.Hostname() == "" {
		return errors.New(`key "monitor.heartbeat_url": want a URL such as https://monitor.example/ping/TOKEN`)
	}
	return nil
}

func (n *node) startHeartbeat(s *stage, service *admin.Service) {
	address := func() string { return n.reloadedConfig().Monitor.HeartbeatURL }
	isWell := func(ctx context.Context) bool {
		if address() == "" {
			return false
		}
		overview, err := n.overviewToReport(ctx, service)
		return err == nil && !health.NeedsOutsideAlarm(overview)
	}
	call := func(ctx context.Context) error { return callMonitor(ctx, address()) }
	s.start(func(ctx context.Context) error {
		n.keepAt(ctx, "heartbeat", func(ctx context.Context) { n.heartbeat.run(ctx, isWell, call) })
		return nil
	})
}

// heartbeat calls the outside monitor while the registry is well. The zero value is ready.
type heartbeat struct {
	lastResult atomic.Pointer[error]
	// newURL is signalled when the URL has changed, and ends the wait for the next call.
	newURL chan struct{}
}

// callSoon lets an operator who has changed the URL see at once whether it works.
func (h *heartbeat) callSoon() {
	select {
	case h.newURL <- struct{}{}:
	default:
	}
}

func (h *heartbeat) run(ctx context.Context, isWell func(context.Context) bool, call func(context.Context) error) {
	if pause.For(ctx, firstHeartbeat) != nil {
		return
	}
	for {
		if isWell(ctx) {
			h.lastResult.Store(new(call(ctx)))
		}
		select {
		case <-ctx.Done():
			return
		case <-h.newURL:
			h.lastResult.Store(nil)
		case <-time.After(heartbeatInterval):
		}
	}
}

// problem says why the last call failed, or is "".
func (h *heartbeat) problem() string {
	if result := h.lastResult.Load(); result != nil && *result != nil {
		return (*result).Error()
	}
	return ""
}

// callMonitor sends one heartbeat. It follows no redirect, because that may lead to a login page
// that answers 200. Its errors do not contain the URL.
func callMonitor(ctx context.Context, address string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return errors.New("its URL is not valid")
	}
	request.Close = true
	client := &http.Client{
		Timeout:       heartbeatTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if err != nil {
		return errors.Unwrap(err) // it is always a *url.Error
	}
	_ = response.Body.Close() // only the status counts
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("it answers with status %d", response.StatusCode)
	}
	return nil
}
