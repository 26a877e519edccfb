package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/internal/openid/openidtest"
)

func TestOpenIDProvidersOfAConfiguration(t *testing.T) {
	path := writeConfig(t, minimalConfig+"\n[[rdap.openid]]\nissuer = 'https://idp.example'\naudience = 'x'\nca = 'idp.crt'\nclient_id = 'rdap'\nclient_secret_file = 'secret'\n")
	c, err := LoadConfig(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []struct{ name, content, wantKey string }{
		{"other", "", "rdap.openid.client_secret_file"}, {"secret", "s\n", "rdap.openid.ca"}, {"idp.crt", "no certificate", "rdap.openid.ca"},
		{"idp.crt", string(openidtest.New(t).CertificatePEM()), ""},
	} {
		if err := os.WriteFile(filepath.Join(filepath.Dir(path), file.name), []byte(file.content), 0o600); err != nil {
			t.Fatal(err)
		}
		providers, err := c.RDAP.openIDProviders()
		if (file.wantKey != "" && (err == nil || !strings.Contains(err.Error(), file.wantKey))) || (file.wantKey == "" && (err != nil || !providers.OffersLogin())) {
			t.Errorf("with %s the providers are %v, %v", file.name, providers, err)
		}
	}
}
