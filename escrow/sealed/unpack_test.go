package sealed_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/escrow/sealed"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(err error) { must(0, err) }

// quickKey returns a key of Curve25519 that lists no compression algorithm.
func quickKey() *openpgp.Entity {
	return must(openpgp.NewEntity("agent", "", "agent@example.com", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA}))
}

// through returns what a writer makes of the content.
func through(content []byte, wrap func(io.Writer) io.WriteCloser) []byte {
	var out bytes.Buffer
	w := wrap(&out)
	must(w.Write(content))
	check(w.Close())
	return out.Bytes()
}

func armoured(kind string, content []byte) []byte {
	return append(through(content, func(w io.Writer) io.WriteCloser { return must(armor.Encode(w, kind, nil)) }), '\n')
}

func encrypted(to *openpgp.Entity, content []byte) []byte {
	return through(content, func(w io.Writer) io.WriteCloser { return must(openpgp.Encrypt(w, sealed.Keys{to}, nil, nil, nil)) })
}

func zipped(content []byte) []byte {
	return through(content, func(w io.Writer) io.WriteCloser { return gzip.NewWriter(w) })
}

func archive() []byte {
	return through([]byte(text), func(w io.Writer) io.WriteCloser {
		out := tar.NewWriter(w)
		check(out.WriteHeader(&tar.Header{Name: "./", Typeflag: tar.TypeDir}))
		check(out.WriteHeader(&tar.Header{Name: "d.xml", Size: int64(len(text))}))
		return out
	})
}

// unpacked returns the files of a message, or the error.
func unpacked(unpack func(io.Reader, sealed.Keys, func(string, io.Reader) error) error, message []byte, key *openpgp.Entity) (files string) {
	err := unpack(bytes.NewReader(message), sealed.Keys{key}, func(name string, file io.Reader) error {
		content, err := io.ReadAll(io.LimitReader(file, 1<<20))
		files += name + " " + string(content)
		return err
	})
	if err != nil {
		return err.Error()
	}
	return files
}

func TestFormsOfMessages(t *testing.T) {
	key := quickKey()
	message := encrypted(key, archive())
	ascii := armoured("PGP MESSAGE", message)
	for name, tt := range map[string]struct {
		message []byte
		want    string
	}{
		"armoured":          {ascii, "d.xml " + text},
		"from Windows":      {append([]byte("\ufeff"), bytes.ReplaceAll(ascii, []byte("\n"), []byte("\r\n"))...), "d.xml " + text},
		"gzip":              {encrypted(key, zipped(archive())), "d.xml " + text},
		"without tar":       {encrypted(key, []byte(text)), sealed.BareName + " " + text},
		"two messages":      {slices.Concat(message, message), "more follows the end of the message"},
		"two armoured ones": {slices.Concat(ascii, ascii), "more follows the end of the message"},
		"two archives":      {encrypted(key, slices.Concat(archive(), archive())), "more follows its end"},
		"cut off":           {message[:len(message)/2], "one of its parts is missing"},
		"for another key":   {encrypted(quickKey(), archive()), "it takes the recipient's private key"},
	} {
		if got := unpacked(sealed.Unpack, tt.message, key); !strings.Contains(got, tt.want) || sealed.PackingOf(bytes.NewReader(tt.message)) != sealed.Encrypted {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
	wide := "\xff\xfe" + strings.Repeat("<\x00", 400)
	for content, want := range map[string]sealed.Packing{
		text: sealed.Plain, "\ufeff" + text: sealed.Plain, wide: sealed.Plain, "": sealed.Plain, string(archive()): sealed.Archive, string(zipped(archive())): sealed.Archive,
	} {
		if got := sealed.PackingOf(strings.NewReader(content)); got != want {
			t.Errorf("%.20q has the packing %d, want %d", content, got, want)
		}
	}
}

// TestMessageWithoutIntegrityPacket has GnuPG pack a deposit as Nomulus does.
func TestMessageWithoutIntegrityPacket(t *testing.T) {
	if _, err := exec.LookPath("gpg"); err != nil {
		t.Skip("SKIPPED: gpg is not installed")
	}
	key, dir := quickKey(), t.TempDir()
	public := filepath.Join(dir, "agent.pub")
	check(os.WriteFile(public, must(sealed.Public(sealed.Keys{key})), 0o600))
	gpg := exec.CommandContext(t.Context(), "gpg", "--homedir", dir, "--batch", "--no-autostart", "--rfc2440", "--cipher-algo", "AES128", "--recipient-file", public, "--encrypt")
	gpg.Stdin = bytes.NewReader(archive())
	message := must(gpg.Output())
	if got := unpacked(sealed.UnpackSigned, message, key); got != "d.xml "+text {
		t.Errorf("with a signature: %s", got)
	}
	if got := unpacked(sealed.Unpack, message, key); !strings.Contains(got, "--signer") || strings.Contains(got, "private key") {
		t.Errorf("without a signature: %s", got)
	}
}

func TestEveryKeyOfAFileGetsACompressedDeposit(t *testing.T) {
	first, second := quickKey(), quickKey()
	one, two := must(sealed.Public(sealed.Keys{first})), must(sealed.Public(sealed.Keys{second}))
	oneText, twoText := armoured(openpgp.PublicKeyType, one), armoured(openpgp.PublicKeyType, two)
	content := strings.Repeat(text, 1000)
	deposit := must(os.Create(filepath.Join(t.TempDir(), "plain")))
	defer deposit.Close()
	must(deposit.WriteString(content))
	for name, file := range map[string][]byte{
		"binary": slices.Concat(one, two), "armoured": slices.Concat(oneText, []byte("The new key:\n"), twoText), "no line end between": slices.Concat(bytes.TrimSpace(oneText), twoText),
	} {
		var message bytes.Buffer
		check(sealed.Seal(&message, deposit, "d.xml", time.Now(), must(sealed.ParseRecipient(file, name))))
		if message.Len() > len(content)/10 {
			t.Errorf("%s: %d bytes became %d", name, len(content), message.Len())
		}
		for _, key := range []*openpgp.Entity{first, second} {
			if got := unpacked(sealed.Unpack, message.Bytes(), key); got != "d.xml "+content {
				t.Errorf("%s: %.100s", name, got)
			}
		}
	}
	damaged := slices.Clone(two)
	damaged[bytes.Index(damaged, []byte("agent@"))] ^= 1
	for _, tt := range [][2]string{{string(one) + string(damaged), "key 2 in f cannot be read"}, {string(one) + string(twoText), "are mixed"}, {string(oneText) + string(two), "are mixed"}} {
		if _, err := sealed.ParseRecipient([]byte(tt[0]), "f"); !strings.Contains(fmt.Sprint(err), tt[1]) {
			t.Errorf("%v, want %s", err, tt[1])
		}
	}
	var signatures []byte
	for _, key := range []*openpgp.Entity{first, second} {
		var signature bytes.Buffer
		check(sealed.Sign(&signature, strings.NewReader(text), sealed.Keys{key}))
		signatures = append(signatures, armoured(openpgp.SignatureType, signature.Bytes())...)
	}
	if err := sealed.CheckSignature(strings.NewReader(text), bytes.NewReader(signatures), sealed.Keys{second}); err != nil {
		t.Errorf("the second of two signatures: %v", err)
	}
}

// FuzzPacking reads the same bytes as keys, as a signature, as a message and as an archive.
func FuzzPacking(f *testing.F) {
	key := quickKey()
	f.Add(armoured(openpgp.PublicKeyType, must(sealed.Public(sealed.Keys{key}))))
	f.Add(encrypted(key, []byte(text)))
	f.Add(zipped(archive()))
	f.Add(archive())
	f.Fuzz(func(_ *testing.T, data []byte) {
		sealed.PackingOf(bytes.NewReader(data))
		_, _ = sealed.ParseRecipient(data, "f")
		_ = sealed.CheckSignature(strings.NewReader(text), bytes.NewReader(data), sealed.Keys{key})
		unpacked(sealed.UnpackSigned, data, key)
		_ = sealed.EachFile(bytes.NewReader(data), func(string, io.Reader) error { return nil })
	})
}
