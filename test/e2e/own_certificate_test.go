package e2e

import (
	"path/filepath"
	"testing"
	"time"

	"cadastre/cluster/identity"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

func TestOwnCertificateExpires(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	ca, err := identity.LoadCA(filepath.Join(c.Dir, "ca"))
	if err != nil {
		t.Fatal(err)
	}
	runAs := func(kind identity.Kind, name string, lifetime time.Duration, args ...string) string {
		t.Helper()
		dir := t.TempDir()
		bundle, err := ca.Issue(kind, name, nil, lifetime)
		if err != nil {
			t.Fatal(err)
		}
		if err := bundle.Write(dir); err != nil {
			t.Fatal(err)
		}
		p := identity.PathsIn(dir, name)
		r := devtest.Run(t, program(t), append(args, "--ca", p.CA, "--cert", p.Certificate, "--key", p.Key)...)
		return r.Stdout + r.Stderr
	}
	// Certificates count whole seconds, so one that lasts a nanosecond has expired when it is used.
	node := c.Node("n1")
	requireLines(t, "status", runAs(identity.KindOperator, "ann", 48*time.Hour, "status", "--addr", node.Admin),
		"critical ann: your certificate expires within 2 days cadastre ca operator ann")
	requireLines(t, "status", runAs(identity.KindOperator, "ann", time.Nanosecond, "status", "--addr", node.Admin),
		"cadastre: your certificate expired on", "cadastre ca operator ann")
	requireLines(t, "epp", runAs(identity.KindRegistrar, "registrar-a", time.Nanosecond, "epp", "check", "domain", "a.example",
		"--addr", node.EPP, "--id", "registrar-a", "--password-file", clitest.TempFile(t, "password", "not-reached")),
		"your certificate expired on", "ask the registry for a new one")
	requireLines(t, "status", runAs(identity.KindRegistrar, "registrar-a", 99*24*time.Hour, "status", "--addr", node.Admin),
		"your certificate is that of the registrar registrar-a, but this command needs a staff certificate")
	requireLines(t, "status of another operator", c.CLI("status").Stdout, "critical ann: the certificate of this operator expires within 2 days")
	if ca, err = identity.InitCA(filepath.Join(t.TempDir(), "other"), ""); err != nil {
		t.Fatal(err)
	}
	requireLines(t, "status", runAs(identity.KindOperator, "ann", time.Hour, "status", "--addr", node.Admin),
		"are not from the node's CA", "cadastre ca operator ann")
}
