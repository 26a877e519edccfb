package node

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"strings"
	"time"

	"cadastre/internal/openid"
	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
)

// maxOpenIDProviders is far above what a registry trusts.
const maxOpenIDProviders = 32

// OpenIDConfig is an OpenID provider by whose tokens authorised requesters are known (RFC 9560).
type OpenIDConfig struct {
	Issuer           string `toml:"issuer" omitted:"required" doc:"This is the provider's https address, exactly as it appears in the provider's access tokens."`
	Name             string `toml:"name,omitempty" omitted:"same as issuer" doc:"Users see this name for the provider."`
	Audience         string `toml:"audience,omitempty" omitted:"same as base_url" doc:"The provider's access tokens must be issued for this audience."`
	CA               string `toml:"ca,omitempty" is:"file" omitted:"the system's CAs" doc:"This PEM file has the CA certificates with which the node verifies the provider."`
	ClientID         string `toml:"client_id,omitempty" doc:"The service is registered at the provider under this client ID. Logging in with a browser needs it."`
	ClientSecretFile string `toml:"client_secret_file,omitempty" is:"file" doc:"This file has the client secret that belongs to client_id."`
}

// validateOpenID looks at what can be told without asking anybody.
func validateOpenID(service string, providers []OpenIDConfig, baseURL string) error {
	if len(providers) > maxOpenIDProviders {
		return fmt.Errorf(`key "%s.openid": at most %d providers are trusted`, service, maxOpenIDProviders)
	}
	for i := range providers {
		p := &providers[i]
		if !strings.HasPrefix(p.Issuer, "https://") {
			return fmt.Errorf(`key "%s.openid.issuer": want an address that begins with https://`, service)
		}
		if p.ClientSecretFile != "" && p.ClientID == "" {
			return fmt.Errorf(`key "%s.openid.client_secret_file" needs "%[1]s.openid.client_id"`, service)
		}
		if p.Audience == "" && baseURL == "" {
			return fmt.Errorf(`key "%s.openid.audience": set it to the audience of the tokens, or set %[1]s.base_url`, service)
		}
	}
	return nil
}

// openIDProviders returns the providers that are trusted, nil for none.
func openIDProviders(service string, providers []OpenIDConfig, baseURL string) (*openid.Providers, error) {
	if len(providers) == 0 {
		return nil, nil
	}
	var trusted []openid.Provider
	for _, p := range providers {
		provider := openid.Provider{Issuer: p.Issuer, Name: cmp.Or(p.Name, p.Issuer), Audience: cmp.Or(p.Audience, baseURL), ClientID: p.ClientID}
		if p.ClientSecretFile != "" {
			secret, err := smallfile.Read(p.ClientSecretFile)
			if err != nil {
				return nil, fmt.Errorf(`key "%s.openid.client_secret_file": %w`, service, err)
			}
			text, err := textfile.Text(secret)
			if err != nil {
				return nil, fmt.Errorf(`key "%s.openid.client_secret_file": %s: %w`, service, p.ClientSecretFile, err)
			}
			provider.ClientSecret = strings.TrimSpace(text)
		}
		if p.CA != "" {
			pem, err := smallfile.Read(p.CA)
			if err != nil {
				return nil, fmt.Errorf(`key "%s.openid.ca": %w`, service, err)
			}
			if provider.RootCAs = x509.NewCertPool(); !provider.RootCAs.AppendCertsFromPEM(pem) {
				return nil, fmt.Errorf(`key "%s.openid.ca": %s has no certificate in PEM`, service, p.CA)
			}
		}
		trusted = append(trusted, provider)
	}
	return openid.New(trusted, time.Now)
}
