package e2e

import (
	"path/filepath"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func TestStoryOwnCertificateExpires(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	ca, err := identity.LoadCA(filepath.Join(c.Dir, "ca"))
	if err != nil {
		t.Fatal(err)
	}
	issue := func(kind identity.Kind, name string, lifetime time.Duration) identity.Paths {
		t.Helper()
		dir := t.TempDir()
		bundle, err := ca.Issue(kind, name, nil, lifetime)
		if err != nil {
			t.Fatal(err)
		}
		if err := bundle.Write(dir); err != nil {
			t.Fatal(err)
		}
		return identity.PathsIn(dir, name)
	}
	runWith := func(p identity.Paths, args ...string) string {
		t.Helper()
		r := devtest.Run(t, program(t), append(args, "--ca", p.CA, "--cert", p.Certificate, "--key", p.Key)...)
		return r.Stdout + r.Stderr
	}
	runAs := func(kind identity.Kind, name string, lifetime time.Duration, args ...string) string {
		t.Helper()
		return runWith(issue(kind, name, lifetime), args...)
	}
	first := issue(identity.KindOperator, "ann", time.Hour)
	// Certificates count whole seconds, so one that lasts a nanosecond has expired when it is used.
	node := c.Node("n1")
	requireLines(t, "status", runAs(identity.KindOperator, "ann", 48*time.Hour, "status", "--addr", node.Admin),
		"warning ann: your certificate expires within 2 days cadastre ca operator ann")
	requireLines(t, "status", runAs(identity.KindOperator, "ann", time.Nanosecond, "status", "--addr", node.Admin),
		"cadastre: your certificate expired on", "cadastre ca operator ann")
	requireLines(t, "epp", runAs(identity.KindRegistrar, "registrar-a", time.Nanosecond, "epp", "check", "domain", "a.example",
		"--addr", node.EPP, "--id", "registrar-a", "--password-file", clitest.TempFile(t, "password", "not-reached")),
		"your certificate expired on", "ask the registry for a new one")
	requireLines(t, "status", runAs(identity.KindRegistrar, "registrar-a", 99*24*time.Hour, "status", "--addr", node.Admin),
		"your certificate is that of the registrar registrar-a, but this command needs a staff certificate")
	requireLines(t, "status of another operator", c.CLI("status").Stdout, "warning ann: the certificate of this operator expires within 2 days")
	eppArgs := []string{"epp", "check", "domain", "a.example", "--addr", node.EPP, "--id", "registrar-a", "--password-file", clitest.TempFile(t, "password", "not-reached")}
	requireLines(t, "epp", runAs(identity.KindOperator, "bob", 99*24*time.Hour, eppArgs...), "is that of the operator bob, but EPP needs a registrar's certificate")
	c.CLI("operator", "revoke", "ann", "--reason", "left")
	requireLines(t, "status", runWith(first, "status", "--addr", node.Admin), "the certificate was revoked", "cadastre ca operator ann")
	if ca, err = identity.InitCA(filepath.Join(t.TempDir(), "other"), ""); err != nil {
		t.Fatal(err)
	}
	requireLines(t, "status", runAs(identity.KindOperator, "ann", time.Hour, "status", "--addr", node.Admin),
		"are not from the node's CA", "cadastre ca operator ann")
	foreign := issue(identity.KindRegistrar, "registrar-a", time.Hour)
	requireLines(t, "epp", runWith(foreign, eppArgs...), "is not from a CA in your --ca file")
	foreign.CA = first.CA
	requireLines(t, "epp", runWith(foreign, eppArgs...), "the server refuses your certificate", "ask the registry for a new one")
}
