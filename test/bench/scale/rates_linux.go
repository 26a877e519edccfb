package scale

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/test/bench/load"
)

// caller sends one request at a time to a node.
type caller struct {
	node    *node
	session *load.Session
	web     *http.Client
}

func (c *caller) anyName() string { return c.node.name(rand.IntN(c.node.names)) }

func (c *caller) do(ctx context.Context, body eppxml.Body) error {
	response, err := c.session.Do(ctx, body)
	if err == nil && !response.OK() {
		err = &eppclient.RefusedError{Command: "query", Response: response}
	}
	return err
}

func (c *caller) check(ctx context.Context) error {
	return c.do(ctx, &eppxml.DomainCheck{Names: []string{c.anyName()}})
}

func (c *caller) info(ctx context.Context) error {
	return c.do(ctx, &eppxml.DomainInfo{Name: c.anyName()})
}

// newName returns a free name that sorts at a random position among the existing names.
func (n *node) newName() string {
	return fmt.Sprintf("bulk-%07d-%x.%s", rand.IntN(n.names), rand.Uint64(), n.Info.TLDs[0])
}

func (c *caller) create(ctx context.Context) error {
	_, err := c.session.Create(ctx, c.node.newName(), load.HostName)
	return err
}

func (c *caller) rdap(ctx context.Context) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.node.Info.Nodes[0].RDAP+"domain/"+c.anyName(), nil)
	if err != nil {
		return err
	}
	response, err := c.web.Do(request)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", request.URL, response.Status)
	}
	return errors.Join(err, response.Body.Close())
}

func (n *node) connect(ctx context.Context) (callers []*caller, err error) {
	registrar := n.Info.Registrars[0]
	config, err := eppclient.LoadTLS(n.Info.CA, registrar.Cert, registrar.Key)
	if err != nil {
		return nil, err
	}
	for range n.sessions {
		c := &caller{
			node: n, session: load.NewSession(n.Info, registrar, n.Info.Nodes[0].EPP),
			web: &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: config.RootCAs, MinVersion: tls.VersionTLS12}}},
		}
		callers = append(callers, c)
		if err := errors.Join(c.check(ctx), c.rdap(ctx)); err != nil {
			return callers, err
		}
	}
	return callers, nil
}

func closeAll(callers []*caller) {
	for _, c := range callers {
		c.session.Close()
		c.web.CloseIdleConnections()
	}
}

// rate is how many requests a node answered in a second, and in a second of its processor time.
type rate struct{ perSecond, perCPUSecond float64 }

// loadTurn has all callers send requests for one turn.
func (n *node) loadTurn(ctx context.Context, callers []*caller, send func(*caller, context.Context) error) (r rate, peakMB int64, err error) {
	var count atomic.Int64
	c, err := n.watch(ctx, nil, func() error {
		var group errgroup.Group
		end := time.Now().Add(n.turn)
		for _, c := range callers {
			group.Go(func() (err error) {
				for err == nil && time.Now().Before(end) {
					err = send(c, ctx)
					count.Add(1)
				}
				return err
			})
		}
		return group.Wait()
	})
	return rate{float64(count.Load()) / c.Took.Seconds(), float64(count.Load()) / c.CPU.Seconds()}, c.PeakMB, err
}

func medianRate(rates []rate) rate {
	median := func(of func(rate) float64) float64 {
		values := make([]float64, len(rates))
		for i, r := range rates {
			values[i] = of(r)
		}
		slices.Sort(values)
		return values[len(values)/2]
	}
	return rate{median(func(r rate) float64 { return r.perSecond }), median(func(r rate) float64 { return r.perCPUSecond })}
}

// measureRates loads the nodes in alternating turns, so that all see the same machine.
func measureRates(ctx context.Context, o *options, nodes []*node) (err error) {
	callers := make([][]*caller, len(nodes))
	peakMB := make([]int64, len(nodes))
	defer func() { closeAll(slices.Concat(callers...)) }()
	for i, n := range nodes {
		if callers[i], err = n.connect(ctx); err != nil {
			return err
		}
	}
	for _, kind := range []struct {
		name string
		send func(*caller, context.Context) error
	}{{"checks", (*caller).check}, {"infos", (*caller).info}, {"RDAP lookups", (*caller).rdap}, {"creates", (*caller).create}} {
		rates := make([][]rate, len(nodes))
		for turn := range o.turns * len(nodes) {
			i := turn % len(nodes)
			r, peak, err := nodes[i].loadTurn(ctx, callers[i], kind.send)
			if err != nil {
				return fmt.Errorf("%s: %w", kind.name, err)
			}
			rates[i], peakMB[i] = append(rates[i], r), max(peakMB[i], peak)
		}
		for i, n := range nodes {
			own := medianRate(rates[i])
			smaller := medianRate(rates[max(0, i-1)])
			n.say(kind.name, "%.0f a second, %.0f a second of CPU; %.2f and %.2f of the size before",
				own.perSecond, own.perCPUSecond, own.perSecond/smaller.perSecond, own.perCPUSecond/smaller.perCPUSecond)
		}
	}
	for i, n := range nodes {
		n.say("under load", "at most %d MB of memory", peakMB[i])
	}
	return nil
}
