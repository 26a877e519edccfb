package devcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"cadastre/internal/devcluster"
	"cadastre/internal/smallfile"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// devSettings is what a dev cluster was made with, kept for later runs.
type devSettings struct {
	// Complete is set once the cluster was made; what an interrupted start left is made anew.
	Complete   bool              `json:"complete"`
	ClusterID  string            `json:"cluster_id"`
	BasePort   int               `json:"base_port"`
	Clock      string            `json:"clock"`
	TLDs       []string          `json:"tlds"`
	Registrars map[string]string `json:"registrars"` // id → EPP password
	// Nodes and Replicas are how many the cluster began with, Members those that it has now.
	Nodes    int         `json:"nodes"`
	Replicas int         `json:"replicas"`
	Members  []devMember `json:"members"`
	// NextNumber is the number of the next node to be added; numbers are never used twice,
	// as they stand for ports and names.
	NextNumber int `json:"next_number"`
}

// devMember is a node: its number stands for its name and its block of ports.
type devMember struct {
	Number int               `json:"number"`
	Role   registry.NodeRole `json:"role"`
}

func (m devMember) id() string { return fmt.Sprintf("n%d", m.Number) }

// address returns where the service of the node listens.
func (s *devSettings) address(m devMember, service int) string {
	return devcluster.Address(s.BasePort, m.Number, service)
}

// loadDevSettings returns the settings in dir, nil if no cluster was made there.
func loadDevSettings(dir string) (*devSettings, error) {
	path := filepath.Join(dir, devSettingsFile)
	content, err := smallfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the dev cluster's settings: %w", err)
	}
	var s devSettings
	if err := json.Unmarshal(content, &s); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return &s, nil
}

// devTLD is the policy of a TLD of a dev cluster: thick contacts, nothing required, and one
// apex server for each node.
func devTLD(name registry.DomainName, nodes int) *registry.TLD {
	var servers []registry.ApexServer
	for i := range min(nodes, maxApexServers) {
		servers = append(servers, registry.ApexServer{
			Name:      registry.DomainName(fmt.Sprintf("%c.nic.%s", 'a'+i, name)),
			Addresses: documentationAddresses(i + 1),
		})
	}
	tld := document.Default(name, servers)
	tld.Policy.AllowPrivateAddresses, tld.Policy.MinNameServers, tld.Policy.ReservedLabels = true, 0, []string{"nic"}
	return tld
}

// maxApexServers is how many name servers a TLD may have.
const maxApexServers = 13

// checkSame compares what was asked for with what the cluster was made with.
func (s *devSettings) checkSame(o *devOptions, given func(flag string) bool) error {
	differ := func(flag string, have, want any) error {
		return fmt.Errorf("the cluster in %s was made with --%s %v, not %v; leave the option out or use another directory", o.dir, flag, have, want)
	}
	switch {
	case given("nodes") && o.nodes != s.Nodes:
		return differ("nodes", s.Nodes, o.nodes)
	case given("replicas") && o.replicas != s.Replicas:
		return differ("replicas", s.Replicas, o.replicas)
	case given("base-port") && o.basePort != s.BasePort:
		return differ("base-port", s.BasePort, o.basePort)
	case given("clock") && o.clock != s.Clock:
		return differ("clock", s.Clock, o.clock)
	case given("tld") && !slices.Equal(o.tlds, s.TLDs):
		return differ("tld", s.TLDs, o.tlds)
	}
	return nil
}
