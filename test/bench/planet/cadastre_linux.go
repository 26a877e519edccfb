package planet

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"strings"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

func newCadastre(c *faults.Cluster) *system {
	s := &system{
		name: "Cadastre", process: leader,
		// A node holds a command until there is a leader, so one client with a long timeout is
		// enough.
		probes: 1, probeTimeout: 40 * time.Second,
		connect: func(ctx context.Context, id string) (client, error) { return login(ctx, c, id) },
		lead:    func(ctx context.Context) error { return c.Lead(ctx, leader) },
		leads: func(ctx context.Context) bool {
			leads, err := c.Metric(ctx, leader, "cadastre_raft_is_leader")
			return err == nil && leads == 1
		},
		ready: func(ctx context.Context) error { return c.WaitReady(ctx, leader) },
	}
	for _, node := range c.Info().Nodes {
		s.nodes = append(s.nodes, node.ID)
	}
	return s
}

// registrar is an EPP session.
type registrar struct {
	session *load.Session
	tlds    []string
}

func login(ctx context.Context, c *faults.Cluster, id string) (*registrar, error) {
	node, err := c.Info().Node(id)
	if err != nil {
		return nil, err
	}
	r := &registrar{load.NewSession(c.Info(), c.Info().Registrars[0], node.EPP), c.Info().TLDs}
	return r, r.session.Connect(ctx)
}

func (r *registrar) create(ctx context.Context, tld int) error {
	_, err := r.register(ctx, tld)
	return err
}

// register creates a new name with a name server and a DS record.
func (r *registrar) register(ctx context.Context, tld int) (name string, err error) {
	name = strings.ToLower(rand.Text()) + "." + r.tlds[tld]
	digest := sha256.Sum256([]byte(name))
	return name, r.session.CreateSecure(ctx, name, load.HostName, digest[:])
}

func (r *registrar) check(ctx context.Context) error {
	response, err := r.session.Do(ctx, &eppxml.DomainCheck{Names: []string{"asked." + r.tlds[0]}})
	if err == nil && !response.OK() {
		err = &eppclient.RefusedError{Command: "check", Response: response}
	}
	return err
}

func (r *registrar) close() { r.session.Close() }
