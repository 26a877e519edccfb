package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/escrowcmd"
	"cadastre/escrow/sealed"
	"cadastre/test/devtest"
)

// depositsOfTwoNodes has both nodes write the deposit of a midnight, changes the registry in
// between, and checks what they wrote.
func depositsOfTwoNodes(t *testing.T, c *devtest.Cluster) {
	for i, id := range []string{"registrar-a", "registrar-b"} {
		c.MustCLI("registrar", "set", id, "--iana-id", []string{"8", "9"}[i])
	}
	c.MustCLI("clock", "set", "2001-07-08")
	dir := t.TempDir()
	write := func(node string, more ...string) string {
		t.Helper()
		var done escrowcmd.WrittenDeposit
		out := c.MustCLI(append([]string{"escrow", "write", "test", "--node", node, "--date", "2001-07-08", "--out", dir, "--json"}, more...)...)
		if err := json.Unmarshal([]byte(out), &done); err != nil || done.Objects["urn:ietf:params:xml:ns:rdeDomain-1.0"] != 5 {
			t.Fatalf("%s: %v", out, err)
		}
		return done.File
	}
	read := func(file string) []byte {
		t.Helper()
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	file := write("n1", "--plain")
	first := read(file)
	c.MustCLI("epp", "create", "domain", "later.test")
	c.MustCLI("epp", "delete", "domain", "demo-0.test")
	if second := read(write("n2", "--plain")); !bytes.Equal(first, second) {
		t.Errorf("two nodes write different deposits:\n%s\n%s", first, second)
	}
	if filepath.Base(file) != "test_2001-07-08_full_S1_R0.xml" {
		t.Errorf("the file is %s", file)
	}
	if r := devtest.Run(t, program(t), "escrow", "verify", file); r.Code != cli.ExitOK || !strings.Contains(r.Stdout, "Nothing is wrong") {
		t.Errorf("verify: %+v", r)
	}
	key := newPGPKey(t)
	packed := write("n2", "--pgp-key", key, "--sign-key", key)
	if r := devtest.Run(t, program(t), "escrow", "verify", packed, "--pgp-key", key, "--signer", key); r.Code != cli.ExitOK || !strings.Contains(r.Stdout, "5 urn:ietf:params:xml:ns:rdeDomain-1.0") {
		t.Errorf("verify of the packed file: %+v", r)
	}
	requireLines(t, "verify of a folder", devtest.Run(t, program(t), "escrow", "verify", dir, "--pgp-key", key).Stdout, file, packed, "No signature was checked")
	requireLines(t, "verify with another key", devtest.Run(t, program(t), "escrow", "verify", packed, "--pgp-key", newPGPKey(t)).Stdout,
		"no deposit could be read", "the recipient's private key")
	requireLines(t, "show", c.MustCLI("show", "demo-1.test"), "demo-1.test", "expires")
	if err := os.WriteFile(file, bytes.Replace(first, []byte("demo-1.test"), []byte("demo-2.test"), 1), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := devtest.Run(t, program(t), "escrow", "verify", file); r.Code != cli.ExitError || !strings.Contains(r.Stdout, "DOMAIN_HAS_NON_UNIQUE_NAME") {
		t.Errorf("verify of a changed file: %+v", r)
	}
	if left, err := filepath.Glob(filepath.Join(dir, ".deposit*")); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

// publicHalf returns that of the key in a file, armoured.
func publicHalf(t *testing.T, file string) string {
	t.Helper()
	var text strings.Builder
	keys, readErr := sealed.ReadKeys(file)
	w, err := armor.Encode(&text, openpgp.PublicKeyType, nil)
	if err = errors.Join(readErr, err); err == nil {
		err = errors.Join(keys[0].Serialize(w), w.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// newPGPKey makes a key and returns the file of its private key.
func newPGPKey(t *testing.T) string {
	t.Helper()
	entity, err := openpgp.NewEntity("agent", "", "agent@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA})
	var key bytes.Buffer
	if err == nil {
		err = entity.SerializePrivate(&key, nil)
	}
	file := filepath.Join(t.TempDir(), "key")
	if err = errors.Join(err, os.WriteFile(file, key.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return file
}
