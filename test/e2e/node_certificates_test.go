package e2e

import (
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

func requireFailure(t *testing.T, r devcluster.Result, text string) {
	t.Helper()
	if r.Code == cli.ExitOK || !strings.Contains(r.Stderr, text) {
		t.Fatalf("want a failure with %q, got status %d: %s%s", text, r.Code, r.Stdout, r.Stderr)
	}
}

// Registry time is far ahead here, and must not count for certificates.
func TestStoryRemovalRevokesForGood(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--replicas", "1", "--clock", "manual")
	c.MustCLI("clock", "advance", "48h")
	o := killAll(t, c)
	ca := filepath.Join(c.Dir, "ca")
	config := o.node("n2").Config
	files := filepath.Join(filepath.Dir(config), "tls")
	rebuild := []string{"node", "rebuild", "--config", config, "--role", "replica"}
	o.start("n1")
	o.waitServing("n1")
	o.operate("n1", rebuild...) // a member keeps its certificate

	o.must("ca", "node", "n2", "--dir", ca, "--out", files) // a moment too early
	requireLines(t, "the removal", o.operate("n1", "cluster", "remove", "n2"), "are revoked")
	prompt := t.TempDir()
	o.must("ca", "node", "n2", "--dir", ca, "--out", prompt)
	requireFailure(t, o.try("n1", "cluster", "remove", "n2"), "no such node")
	refusal := o.try("n1", rebuild...)
	requireFailure(t, refusal, "revoked")
	o.loseData("n2")
	token := strings.TrimSpace(o.operate("n1", "cluster", "token", "--role", "replica"))
	requireOutcome(t, cli.ExitError, "revoked",
		"cluster", "join", "--config", config, "--peer", o.node("n1").Admin, "--token", token)

	old := t.TempDir()
	noError(t, os.CopyFS(old, os.DirFS(files)))
	advice := regexp.MustCompile(`cadastre (ca node .*), then`).FindStringSubmatch(refusal.Stderr)[1]
	o.must(strings.Fields(strings.NewReplacer("CA", ca, "--out n2", "--out "+files, "'", "").Replace(advice))...)
	o.operate("n1", rebuild...)
	o.start("n2")
	o.waitServing("n2")
	o.register("n2", "back", 1)
	noError(t, knock(t, o.node("n1").Raft, identity.PathsIn(prompt, "n2")))
	o.c.Eventually(catchUpTime, "Raft refuses the old certificate", func() error {
		if knock(t, o.node("n1").Raft, identity.PathsIn(old, "n2")) == nil {
			return errors.New("the connection stands")
		}
		return nil
	})
	o.stop("n2")
	noError(t, os.Rename(files, files+".new"))
	noError(t, os.Rename(old, files))
	requireFailure(t, devtest.Run(t, program(t), "server", "--config", config), "revoked")
	noError(t, os.Rename(files, old))
	noError(t, os.Rename(files+".new", files))

	// A recovery drops n2 and revokes nothing, but the operator still can.
	o.stop("n1")
	o.must("cluster", "recover", "--config", o.node("n1").Config, "--yes")
	o.start("n1")
	o.waitServing("n1")
	o.operate("n1", append(rebuild, "--dry-run")...)
	o.operate("n1", "cluster", "remove", "n2")
	requireFailure(t, o.try("n1", rebuild...), "revoked")
}

func TestStoryRenewal(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--replicas", "1")
	o := killAll(t, c)
	ca := filepath.Join(c.Dir, "ca")
	files := filepath.Join(filepath.Dir(o.node("n2").Config), "tls")
	o.must("ca", "node", "n2", "--dir", ca, "--out", files, "--lifetime", "240h")
	o.start("n1")
	o.waitServing("n1")
	requireFailure(t, o.try("n1", "ca", "renew"), "node n2 was not renewed")
	requireFailure(t, o.try("n1", "ca", "renew", "--lifetime", "100000h"), "outlive the CA")
	requireFailure(t, o.try("n1", "ca", "renew", "--dir", t.TempDir()), "holds no CA")
	o.start("n2")
	o.waitServing("n2")
	r := o.readerAt("n1")
	r.await("Certificate/n2/node", true)

	ann := identity.PathsIn(t.TempDir(), "ann")
	asAnn := func(args ...string) []string {
		return append(args, "--addr", o.node("n1").Admin, "--ca", ann.CA, "--cert", ann.Certificate, "--key", ann.Key)
	}
	o.must("ca", "operator", "ann", "--dir", ca, "--out", filepath.Dir(ann.CA), "--lifetime", "1ns")
	requireOutcome(t, cli.ExitError, "expired", asAnn("tld", "list")...)
	o.must(asAnn("ca", "renew", "--dir", ca)...)
	o.must(asAnn("tld", "list")...)
	r.await("Certificate/n2/node", false)
	o.register("n2", "renewed", 1)

	requireFailure(t, o.try("n1", "ca", "renew", "--lifetime", "4800h"), "cannot shorten") // that of n1
	r.await("NodeDown/n2", false)
	o.operate("n1", "ca", "renew")
	paths := identity.PathsIn(files, "n2")
	pair, err := tls.LoadX509KeyPair(paths.Certificate, paths.Key)
	noError(t, err)
	if lifetime := pair.Leaf.NotAfter.Sub(identity.IssuedAt(pair.Leaf)); lifetime != 4800*time.Hour {
		t.Errorf("the chosen lifetime of n2 has become %s", lifetime)
	}

	o.operate("n1", "operator", "revoke", "ann")
	// Within the second of the revocation, the node refuses the new certificate as well.
	await.True(t, catchUpTime, "the renewal is refused", func() bool {
		result := devtest.Run(t, program(t), asAnn("ca", "renew", "--dir", ca)...)
		requireFailure(t, result, "revoked")
		return strings.Contains(result.Stderr, "nothing was renewed")
	})
	requireOutcome(t, cli.ExitError, "revoked", asAnn("tld", "list")...)

	// A replacement was interrupted, and only n2 was given the file with both CAs.
	_, _, err = identity.NextCA(ca)
	noError(t, err)
	both, err := os.ReadFile(filepath.Join(ca, "next", identity.CACertFile))
	noError(t, err)
	noError(t, os.WriteFile(filepath.Join(files, identity.CACertFile), both, 0o600))
	r.run(r.remedy("AuthoritiesDiffer/cluster", "CA", ca)[0])
	r.await("AuthoritiesDiffer/cluster", false)
	o.register("n2", "agreed", 1)
}
