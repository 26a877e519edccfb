package bindkey

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The key of RFC 8080 section 6.1.
const (
	secret      = "ODIyNjAzODQ2MjgwODAxMjI2NDUxOTAyMDQxNDIyNjI="
	privateFile = "Private-key-format: v1.2\nAlgorithm: 15 (ED25519)\nPrivateKey: " + secret + "\n"
	publicFile  = "; a comment\nexample.com. 3600 IN DNSKEY 257 3 15 (\n l02Woi0iS8Aa25FQkUd9RMzZHJpBoRQwAQEX1SxZJA4= )\n"
)

func TestFiles(t *testing.T) {
	windows := func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", " \r\n") }
	for name, test := range map[string]struct{ public, private, state, want string }{
		"plain":          {publicFile, privateFile, "", "signs"},
		"from Windows":   {windows(publicFile), windows(privateFile), "", "signs"},
		"active":         {publicFile, privateFile + "Activate: 20270101000000\nInactive: 20280101000000", "", "signs"},
		"coming":         {publicFile, privateFile + "Publish: 20270101000000\nActivate: 20280101000000", "", "published"},
		"retired":        {publicFile, privateFile + "Activate: 20260101000000\nInactive: 20270101000000", "", "published"},
		"deleted":        {publicFile, privateFile + "Activate: 20260101000000\nDelete: 20270101000000", "", "unused"},
		"only made":      {publicFile, privateFile + "Created: 20260101000000", "", "unused"},
		"behind a plan":  {publicFile, privateFile + "Delete: 20270101000000", "DNSKEYState: omnipresent\nKRRSIGState: omnipresent", "signs"},
		"hidden":         {publicFile, privateFile, "DNSKEYState: hidden", "unused"},
		"no time":        {publicFile, privateFile + "Activate: soon", "", "has no time"},
		"another zone":   {strings.Replace(publicFile, ".com", ".net", 1), privateFile, "", `of the zone "example.net."`},
		"revoked":        {strings.Replace(publicFile, "257", "385", 1), privateFile, "", "flags 385"},
		"cut off":        {strings.Replace(publicFile, "JA4=", "", 1), privateFile, "", "cut off"},
		"another key":    {publicFile, strings.Replace(privateFile, "ODIy", "AAAA", 1), "", "not the private half"},
		"no secret":      {publicFile, "Private-key-format: v1.3\n", "", "no usable private key"},
		"no RSA numbers": {strings.Replace(publicFile, "15 (", "8 ( AwEAAbbb", 1), privateFile, "", "no usable private key"},
		"in a token":     {publicFile, "Private-key-format: v1.3\nLabel: a2V5", "", "in a token"},
		"swapped":        {"PrivateKey: " + secret, publicFile, "", "want whole DNSKEY records"},
		"too long":       {publicFile, strings.Repeat("a\n", maxFileBytes), "", "at most"},
	} {
		base := filepath.Join(t.TempDir(), "K")
		for suffix, content := range map[string]string{".key": test.public, ".private": test.private, ".state": test.state} {
			if err := os.WriteFile(base+suffix, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		got := "unused"
		switch k, isPublished, err := readPair("example.com", base, time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)); {
		case err != nil:
			got = err.Error()
		case k.Private != nil:
			got = "signs"
		case isPublished:
			got = "published"
		}
		if !strings.Contains(got, test.want) || strings.Contains(got, secret[4:20]) {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

func TestKeysOfBIND(t *testing.T) {
	if _, err := exec.LookPath("dnssec-keygen"); err != nil {
		t.Skip("SKIPPED: dnssec-keygen is not installed (Debian: apt-get install bind9-utils)")
	}
	for _, args := range []string{"-a 8 -b 1024", "-a 13 -f KSK", "-a 15", "-a 13 -C", "-k default"} {
		dir := t.TempDir()
		if out, err := exec.CommandContext(t.Context(), "dnssec-keygen", append(strings.Fields(args), "-K", dir, "example")...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", args, err, out)
		}
		files, _ := filepath.Glob(filepath.Join(dir, "*"))
		if keys, _, err := ReadPairs("example", files, time.Now()); err != nil || len(keys) != 1 {
			t.Errorf("%s: %d keys, %v", args, len(keys), err)
		}
	}
}

func FuzzKeyFiles(f *testing.F) {
	f.Add(publicFile, privateFile)
	f.Add("@ DNSKEY 256 3 8 AwEAAbbb", "Private-key-format: v1.3\nModulus: "+strings.Repeat("////", 44)+"\nPublicExponent: AQAB\nPrime1: AQ==\n")
	f.Fuzz(func(_ *testing.T, public, private string) {
		keys, _ := parsePublic("example.com", public)
		_, _, _ = parseFields(private).use(time.Time{})
		for _, k := range keys {
			_, _ = parseFields(private).privateKey(&k)
		}
	})
}

func TestAllFilesOfLDNSAreNamed(t *testing.T) {
	base, files := filepath.Join(t.TempDir(), "Kexample.com.+015+03613"), []string{}
	for _, file := range [][2]string{{".ds", "example.com.\tIN\tDS\t3613 15 2 3aa5\n"}, {".key", publicFile}, {".private", privateFile}} {
		files = append(files, base+file[0])
		if err := os.WriteFile(base+file[0], []byte(file[1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if keys, _, err := ReadPairs("example.com", files, time.Now()); err != nil || len(keys) != 1 || keys[0].Private == nil {
		t.Errorf("%d pairs, %v", len(keys), err)
	}
	if keys, err := ReadPublic("example.com", files); err != nil || len(keys) != 1 {
		t.Errorf("%d public keys, %v", len(keys), err)
	}
}
