package planet

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"cadastre/test/bench/load"
)

const (
	etcdClientPort, etcdPeerPort = ":2379", ":2380"
	// etcdValueBytes is about the size of a create in Cadastre's log.
	etcdValueBytes = 512
	// etcdTimeout is above the seven seconds after which etcd gives a request up.
	etcdTimeout = 10 * time.Second
)

// startEtcd starts an etcd on each voter, with its default timeouts and pre-vote, without TLS.
func startEtcd(ctx context.Context, w *world, binary string) (*system, error) {
	c := w.cluster
	connect := func(id string) *etcdClient {
		return &etcdClient{"http://" + c.Address(id) + etcdClientPort, &http.Client{Transport: &http.Transport{}, Timeout: etcdTimeout}}
	}
	var members []string
	for _, id := range w.voters() {
		members = append(members, id+"=http://"+c.Address(id)+etcdPeerPort)
	}
	for _, id := range w.voters() {
		clients, peers := connect(id).url, "http://"+c.Address(id)+etcdPeerPort
		c.AddProgram("etcd-"+id, id, binary, "--name", id, "--data-dir", filepath.Join(w.dir, "etcd-"+id), "--pre-vote",
			"--listen-client-urls", clients, "--advertise-client-urls", clients, "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
			"--initial-cluster", strings.Join(members, ","), "--logger", "zap", "--log-level", "error")
		if err := c.StartNode("etcd-" + id); err != nil {
			return nil, err
		}
	}
	first := connect(leader)
	s := &system{
		name: "etcd", nodes: w.voters(), process: "etcd-" + leader,
		// A put that went to a dead leader is lost until its timeout, so many clients keep sending
		// new puts.
		probes: 16, probeTimeout: 800 * time.Millisecond,
		connect: func(_ context.Context, id string) (client, error) { return connect(id), nil },
		leads: func(ctx context.Context) bool {
			own, leading, err := first.status(ctx)
			return err == nil && own == leading
		},
		ready: func(ctx context.Context) error {
			return load.Until(ctx, "etcd does not answer", func() error { return first.check(ctx) })
		},
	}
	s.lead = func(ctx context.Context) error {
		return load.Until(ctx, "etcd's first node does not lead", func() error {
			own, leading, err := first.status(ctx)
			if err != nil || own == leading {
				return err
			}
			errs := []error{errors.New("another leads")}
			for _, id := range s.nodes[1:] { // only the leader obeys
				other := connect(id)
				errs = append(errs, other.call(ctx, "maintenance/transfer-leadership", map[string]string{"targetID": own}, nil))
				other.close()
			}
			return errors.Join(errs...)
		})
	}
	return s, s.ready(ctx)
}

// etcdClient speaks to the JSON gateway of one node.
type etcdClient struct {
	url  string
	http *http.Client
}

func (e *etcdClient) call(ctx context.Context, method string, arguments, answer any) error {
	body, err := json.Marshal(arguments)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url+"/v3/"+method, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := e.http.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // read below
	body, err = io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("etcd's %s: %s", method, body)
	case answer == nil:
		return nil
	}
	return json.Unmarshal(body, answer)
}

// status returns the member id of the node and that of its leader.
func (e *etcdClient) status(ctx context.Context) (own, leading string, err error) {
	var answer struct {
		Header struct {
			Member string `json:"member_id"`
		} `json:"header"`
		Leader string `json:"leader"`
	}
	err = e.call(ctx, "maintenance/status", struct{}{}, &answer)
	return answer.Header.Member, answer.Leader, err
}

func (e *etcdClient) create(ctx context.Context, _ int) error {
	return e.call(ctx, "kv/put", map[string][]byte{"key": []byte(rand.Text()), "value": make([]byte, etcdValueBytes)}, nil)
}

func (e *etcdClient) check(ctx context.Context) error {
	return e.call(ctx, "kv/range", map[string][]byte{"key": []byte("asked")}, nil)
}

func (e *etcdClient) close() { e.http.CloseIdleConnections() }
