package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/openid/openidtest"
	"cadastre/test/devtest"
)

// TestStoryRequesterOfAnOpenIDProvider has a node trust a provider, and grants somebody whom it identifies a look.
func TestStoryRequesterOfAnOpenIDProvider(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	c.MustCLI("epp", "create", "contact", "c-holder", "--name", "Hidden Holder", "--city", "Bern", "--cc", "CH", "--email", "holder@example.net")
	c.MustCLI("epp", "create", "domain", "kept.example", "--registrant", "c-holder")
	provider := openidtest.New(t)
	ca := filepath.Join(t.TempDir(), "idp.crt")
	if err := os.WriteFile(ca, provider.CertificatePEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.OpenFile(filepath.Join(c.Dir, "n1", "node.toml"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fmt.Fprintf(file, "\n[[rdap.openid]]\nissuer = %q\nname = 'Court'\naudience = 'rdap-test'\nca = %q\n", provider.Issuer, ca); err != nil {
		t.Fatal(err)
	}
	if err := file.Close(); err != nil {
		t.Fatal(err)
	}
	c.KillNode("n1")
	if r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", "n1"); r.Code != cli.ExitOK {
		t.Fatal(r.Stderr)
	}
	authority, err := os.ReadFile(c.Info().CA)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	client, node := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true}, Timeout: 20 * time.Second}, c.Node("n1")
	token := provider.Token(openidtest.Claims{"iss": provider.Issuer, "sub": "clerk-1", "aud": "rdap-test", "exp": time.Now().Add(time.Hour).Unix(),
		"email": "clerk@court.example", "email_verified": true, "rdap_allowed_purposes": []string{"legalActions"}})
	ask := func(wantWhole bool) func() error {
		return func() error {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, node.RDAP+"domain/kept.example?farv1_qp=legalActions", nil)
			if err != nil {
				return err
			}
			r.Header.Set("Authorization", "Bearer "+token)
			response, err := client.Do(r)
			if err != nil {
				return err
			}
			defer func() { _ = response.Body.Close() }() // only read
			body, err := io.ReadAll(response.Body)
			if err == nil && (response.StatusCode != http.StatusOK || strings.Contains(string(body), "Hidden Holder") != wantWhole) {
				err = errors.New(response.Status + " " + string(body))
			}
			return err
		}
	}
	c.Eventually(30*time.Second, "an answer without a grant", ask(false))
	c.MustCLI("disclosure", "grant", "court", "--openid-issuer", provider.Issuer, "--openid-email", "clerk@court.example", "--purpose", "case 8", "--days", "2")
	c.Eventually(30*time.Second, "an answer with a grant", ask(true))
	if log := c.MustCLI("disclosure", "log"); !strings.Contains(log, "case 8 (legalActions)") || !strings.Contains(log, "domain kept.example") {
		t.Errorf("on record is\n%s", log)
	}
	list := c.MustCLI("disclosure", "list", "--json")
	_, id, _ := strings.Cut(list, `"id":`)
	id = strings.Split(id, `"`)[1]
	if !strings.Contains(list, "clerk@court.example") {
		t.Errorf("the grants are %s", list)
	}
	if r := c.CLI("disclosure", "log", "--grant", "nope"); r.Code == 0 || !strings.Contains(r.Stderr, "no such grant") {
		t.Errorf("the log of an unknown grant is %+v", r)
	}
	c.MustCLI("disclosure", "revoke", id)
	c.Eventually(30*time.Second, "an answer after the grant", ask(false))
	for _, wrong := range [][]string{
		{"--openid-issuer", provider.Issuer}, {"--openid-email", "a@b.example"}, {"--openid-issuer", provider.Issuer, "--openid-email", "a@b.example", "--openid-subject", "a"},
		{"--requester-cert", ca, "--openid-issuer", provider.Issuer, "--openid-subject", "a"}, nil,
		{"--openid-issuer", provider.Issuer, "--openid-subject", "a", "--days", "213520"}, {"--openid-issuer", provider.Issuer, "--openid-subject", "a", "--days", "0"},
	} {
		if r := c.CLI(append([]string{"disclosure", "grant", "x", "--purpose", "y"}, wrong...)...); r.Code != cli.ExitUsage {
			t.Errorf("%q ends with %d: %s", wrong, r.Code, r.Stderr)
		}
	}
}
