package dnslab

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// Registry is a dev cluster with the TLD "example".
type Registry struct {
	*devtest.Cluster
	Program string
	lab     *Lab
}

// StartRegistry starts a dev cluster with further arguments for `cadastre dev`. The nodes whose ids
// are in probers have a prober that uses Resolver, and the last node's name server also answers at
// TLDAddress. Next, pass the result of Registry.Delegation to StartResolver.
func (l *Lab) StartRegistry(probers []string, args ...string) *Registry {
	l.t.Helper()
	program, err := devcluster.Build(l.t.Context(), l.t.TempDir())
	l.must(err)
	r := &Registry{Cluster: devtest.Start(l.t, program, args...), Program: program, lab: l}
	nodes := r.Info().Nodes
	r.Stop()
	for _, node := range nodes {
		if slices.Contains(probers, node.ID) {
			config, err := os.ReadFile(node.Config)
			l.must(err)
			l.must(os.WriteFile(node.Config, append(config, "\n[prober]\nresolver = '"+Resolver+"'\n"...), 0o600))
		}
	}
	r.Run()
	l.Relay(Relay{Address: TLDAddress, To: nodes[len(nodes)-1].DNS})
	return r
}

// Delegation returns the records with which the root delegates "example" to the registry.
func (r *Registry) Delegation() string {
	fields := strings.Fields(r.MustCLI("key", "ds", "example"))
	return Delegation("example", TLDAddress, strings.Join(fields[slices.Index(fields, "DS")+1:][:4], " "))
}

// Automate changes settings under [automation] in the policy. Each is a line such as "checks = true".
func (r *Registry) Automate(settings ...string) {
	r.lab.t.Helper()
	head, table, _ := strings.Cut(r.MustCLI("tld", "show", "example"), "\n[automation]\n")
	for _, setting := range settings {
		key, _, _ := strings.Cut(setting, " ")
		line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(key) + ` = .*$`).FindString(table)
		if line == "" {
			r.lab.t.Fatalf("the policy has no key %s under [automation]:\n%s", key, cmp.Or(table, head))
		}
		table = strings.Replace(table, "\n"+line+"\n", "\n"+setting+"\n", 1)
	}
	file := filepath.Join(r.lab.t.TempDir(), "example.toml")
	r.lab.must(os.WriteFile(file, []byte(head+"\n[automation]\n"+table), 0o600))
	r.MustCLI("tld", "apply", "--yes", "-f", file)
}

// StartNode starts a node again that was killed.
func (r *Registry) StartNode(id string) {
	r.lab.t.Helper()
	if result := devtest.Run(r.lab.t, r.Program, "dev", "--dir", r.Dir, "--start", id); result.Code != 0 {
		r.lab.t.Fatal(result.Stderr)
	}
}
