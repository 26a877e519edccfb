package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/test/devtest"
)

func TestStoryOpenImportedRegistrars(t *testing.T) {
	t.Parallel()
	c, dir := devtest.Start(t, program(t), "--nodes", "1"), t.TempDir()
	write := func(name, text string) string {
		noError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
		return filepath.Join(dir, name)
	}
	for _, name := range []string{"1.crt", "2.crt", "3.crt"} {
		public, key, err := ed25519.GenerateKey(nil)
		noError(t, err)
		template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
		template.Subject.CommonName = name
		der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
		noError(t, err)
		write(name, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	}
	write("pw", "moved-in-2027\n")
	expiry := time.Now().AddDate(1, 0, 0).Format(time.DateOnly)
	c.MustCLI("import", "csv", "--domains", write("d.csv", strings.ReplaceAll("name,sponsor,expires_at\none.example,one,@\ntwo.example,two,@\nnil.example,nil,@\n", "@", expiry)))
	table := func(rows string) string {
		return write("open.csv", "id,balance,certificates,password_file,credit_limit\n"+rows)
	}
	const good = "one,12.50,1.crt,pw,\ntwo,-3,2.crt,pw,100\nnil,0,3.crt,pw,\n"
	list := func() string { return strings.Join(strings.Fields(c.MustCLI("registrar", "list")), " ") }

	before := list()
	requireLines(t, "bad rows", c.CLI("registrar", "open", table("one,12.50,1.crt,pw,\ntwo,1,1.crt,,\nsix,1,,,\none,1,,,\nnil,,3.crt,pw,\n")).Stderr,
		"certificate of one", "needs a password", `no registrar "six"`, "line 2 too", ":6: balance")
	requireLines(t, "dry run", c.MustCLI("registrar", "open", table(good), "--dry-run"), "would be opened")
	if after := list(); after != before {
		t.Fatalf("changed: %s", after)
	}
	c.MustCLI("registrar", "open", table(good))
	if again := c.MustCLI("registrar", "open", table(good)); strings.Count(again, "opened before") != 3 {
		t.Errorf("second run: %s", again)
	}
	requireLines(t, "list", list(), "active example 12.50 0.00", "active example -3.00 100.00", "active example 0.00 0.00")
	requireLines(t, "show", c.MustCLI("registrar", "show", "one"), "CN=1.crt")
	c.MustCLI("registrar", "set", "nil", "--state", "disabled", "--reason", "stolen")
	before = list()
	requireLines(t, "skipped rows", c.CLI("registrar", "open", table(good+"registrar-a,0,,pw,777\n")).Stderr, "nil stays disabled", "ignored: password_file, credit_limit")
	requireLines(t, "a balance for it", c.CLI("registrar", "open", table("nil,5,3.crt,pw,\n")).Stderr, "was active before")
	if after := list(); after != before {
		t.Fatalf("changed: %s", after)
	}
	c.MustCLI("registrar", "set", "nil", "--deposit", "7")
	requireLines(t, "other amounts", c.CLI("registrar", "open", table("one,13,1.crt,pw,\nnil,7,,,\n")).Stderr, "opened with 12.50", "payment of 7.00 already")
}
