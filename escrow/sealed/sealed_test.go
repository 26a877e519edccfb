package sealed_test

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/escrow/sealed"
)

const text = "<deposit>all that there is</deposit>"

// newKey makes a key and writes its two halves to files.
func newKey(t *testing.T, name string) (public, private string) {
	t.Helper()
	entity, err := openpgp.NewEntity(name, "", name+"@example.com", &packet.Config{RSABits: 2048, Algorithm: packet.PubKeyAlgoRSA})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	public, private = filepath.Join(dir, name+".pub"), filepath.Join(dir, name+".asc")
	var half, whole bytes.Buffer
	armoured, err := armor.Encode(&whole, openpgp.PrivateKeyType, nil)
	if err := errors.Join(err, entity.SerializePrivate(armoured, nil), armoured.Close(), entity.Serialize(&half)); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(public, half.Bytes(), 0o600), os.WriteFile(private, whole.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return public, private
}

func keys(t *testing.T, file string, read func(string) (openpgp.EntityList, error)) openpgp.EntityList {
	t.Helper()
	keys, err := read(file)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// seal returns a deposit for the agent, and its signature.
func seal(t *testing.T, agent, signer string) (message, signature []byte) {
	t.Helper()
	deposit, err := os.Create(filepath.Join(t.TempDir(), "plain"))
	if err != nil {
		t.Fatal(err)
	}
	defer deposit.Close()
	if _, err := deposit.WriteString(text); err != nil {
		t.Fatal(err)
	}
	var out, signed bytes.Buffer
	if err := sealed.Seal(&out, deposit, "example.xml", time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC), keys(t, agent, sealed.ReadKeys)); err != nil {
		t.Fatal(err)
	}
	if err := sealed.Sign(&signed, bytes.NewReader(out.Bytes()), keys(t, signer, sealed.ReadPrivateKeys)); err != nil {
		t.Fatal(err)
	}
	return out.Bytes(), signed.Bytes()
}

func TestSealed(t *testing.T) {
	agentPublic, agentPrivate := newKey(t, "agent")
	public, private := newKey(t, "registry")
	message, signature := seal(t, agentPublic, private)
	if bytes.Contains(message, []byte("all that")) {
		t.Error("the deposit can be read")
	}
	var read string
	open := func(message []byte, key string) error {
		return sealed.Unpack(bytes.NewReader(message), keys(t, key, sealed.ReadPrivateKeys), func(name string, deposit io.Reader) error {
			data, err := io.ReadAll(deposit)
			read = name + " " + string(data)
			return err
		})
	}
	if err := open(message, agentPrivate); err != nil || read != "example.xml "+text {
		t.Errorf("%q: %v", read, err)
	}
	if err := open(message, private); !errors.Is(err, sealed.ErrDecryption) {
		t.Errorf("with another key: %v", err)
	}
	changed := bytes.Clone(message)
	changed[len(changed)-3] ^= 1
	if err := open(changed, agentPrivate); !errors.Is(err, sealed.ErrDecryption) {
		t.Errorf("a changed octet: %v", err)
	}
	check := func(message []byte, key string) error {
		return sealed.CheckSignature(bytes.NewReader(message), bytes.NewReader(signature), keys(t, key, sealed.ReadKeys))
	}
	if err := check(message, public); err != nil {
		t.Error(err)
	}
	if err := check(changed, public); !errors.Is(err, sealed.ErrSignature) {
		t.Errorf("the signature of a changed message: %v", err)
	}
	if err := check(message, agentPublic); !errors.Is(err, sealed.ErrSignature) {
		t.Errorf("the signature of somebody else: %v", err)
	}
	if _, err := sealed.ReadPrivateKeys(public); err == nil || !strings.Contains(err.Error(), "the private one is needed") {
		t.Errorf("a public key for a private one: %v", err)
	}
}

// TestGnuPG has GnuPG, which agents use, decrypt a deposit and check its signature.
func TestGnuPG(t *testing.T) {
	program, err := exec.LookPath("gpg")
	if err != nil {
		t.Skip("SKIPPED: gpg is not installed")
	}
	agentPublic, agentPrivate := newKey(t, "agent")
	public, private := newKey(t, "registry")
	message, signature := seal(t, agentPublic, private)
	home, err := os.MkdirTemp("", "gpg") // the path of its socket must be short
	if err != nil {
		t.Fatal(err)
	}
	gpg := func(args ...string) []byte {
		t.Helper()
		var stderr bytes.Buffer
		cmd := exec.CommandContext(t.Context(), program, append([]string{"--homedir", home, "--batch", "--yes", "--trust-model", "always"}, args...)...)
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Errorf("gpg %v: %v\n%s", args, err, stderr.String())
		}
		return out
	}
	t.Cleanup(func() {
		_ = exec.Command("gpgconf", "--homedir", home, "--kill", "gpg-agent").Run() // the one that gpg started for this directory
		_ = os.RemoveAll(home)
	})
	gpg("--import", agentPrivate, public)
	ryde, sig := filepath.Join(home, "d.ryde"), filepath.Join(home, "d.sig")
	if err := errors.Join(os.WriteFile(ryde, message, 0o600), os.WriteFile(sig, signature, 0o600)); err != nil {
		t.Fatal(err)
	}
	gpg("--verify", sig, ryde)
	if archive := gpg("--decrypt", ryde); !bytes.Contains(archive, []byte(text)) {
		t.Errorf("gpg decrypts to %q", archive)
	}
}
