package e2e

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"cadastre/internal/devcluster"
	"cadastre/query/events"
	"cadastre/test/bench/load"
)

// hangingWebhook is the name of the webhook whose requests a webhookReceiver never answers.
const hangingWebhook = "hanging"

// webhookReceiver takes the webhooks of a dev cluster on loopback, and verifies each request with the library
// of the Standard Webhooks specification.
type webhookReceiver struct {
	cluster *devcluster.Cluster
	server  *httptest.Server

	mu        sync.Mutex
	verifiers map[string]*standardwebhooks.Webhook
	ids       map[string][]string
	fault     error
}

// startReceiver starts a receiver, and restarts the nodes with settings that let them reach it.
func startReceiver(ctx context.Context, c *devcluster.Cluster, info *devcluster.Info) (*webhookReceiver, error) {
	r := &webhookReceiver{cluster: c, verifiers: map[string]*standardwebhooks.Webhook{}, ids: map[string][]string{}}
	r.server = httptest.NewUnstartedServer(http.HandlerFunc(r.receive))
	r.server.Config.ErrorLog = log.New(io.Discard, "", 0) // killed nodes break off handshakes
	r.server.StartTLS()
	ca := filepath.Join(c.Dir(), "receiver.crt")
	err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: r.server.Certificate().Raw}), 0o600)
	for _, node := range info.Nodes {
		if err == nil {
			err = reconfigure(ctx, c, node, fmt.Sprintf("\n[webhooks]\nallow_networks = [\"127.0.0.1/32\"]\nca_file = %q\n", ca))
		}
	}
	if err == nil {
		_, err = load.Leader(ctx, c)
	}
	if err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

func reconfigure(ctx context.Context, c *devcluster.Cluster, node devcluster.Node, more string) error {
	config, err := os.ReadFile(node.Config)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(node.Config, append(config, more...), 0o600), c.KillNode(ctx, node.ID), c.StartNode(ctx, node.ID))
}

// Close stops the receiver.
func (r *webhookReceiver) Close() {
	r.server.CloseClientConnections()
	r.server.Close()
}

// Add creates a webhook of the staff whose URL points to the receiver.
func (r *webhookReceiver) Add(ctx context.Context, name string, flags ...string) error {
	out, err := r.cluster.Run(ctx, append([]string{"webhook", "add", name, "--url", r.server.URL + "/" + name, "--json", "--dev", r.cluster.Dir()}, flags...)...)
	if err != nil {
		return err
	}
	var added struct{ Secret string }
	if err := json.Unmarshal([]byte(out), &added); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.verifiers[name], err = standardwebhooks.NewWebhook(added.Secret)
	return err
}

func (r *webhookReceiver) receive(_ http.ResponseWriter, request *http.Request) {
	name := request.URL.Path[1:]
	body, err := io.ReadAll(request.Body)
	if err != nil || name == hangingWebhook {
		<-request.Context().Done()
		panic(http.ErrAbortHandler) // a return would answer 200, which a client that is closing can still read
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var event events.Event
	if verifier := r.verifiers[name]; verifier == nil {
		err = fmt.Errorf("a request for %s before its secret was known", name)
	} else {
		err = errors.Join(verifier.Verify(body, request.Header), json.Unmarshal(body, &event))
	}
	r.ids[name] = append(r.ids[name], event.ID)
	if err != nil {
		r.fault = err
	}
}

// Received returns the ids of all events that a webhook has got, repeats included, and an error if any
// request could not be verified.
func (r *webhookReceiver) Received(name string) ([]string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ids[name][:len(r.ids[name]):len(r.ids[name])], r.fault
}
