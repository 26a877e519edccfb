package eppcmd

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppclient"
)

const (
	eppDialTimeout = 10 * time.Second
	// eppAnswerTimeout covers an election while a command is under way.
	eppAnswerTimeout = 60 * time.Second
)

// DialEPP connects to an EPP server and reads the greeting.
func DialEPP(ctx context.Context, address string, paths identity.Paths) (*eppclient.Client, error) {
	config, err := eppclient.LoadTLS(paths.CA, paths.Certificate, paths.Key)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, eppDialTimeout)
	defer cancel()
	client, err := eppclient.Dial(ctx, eppclient.Config{Address: address, TLS: config, Timeout: eppAnswerTimeout})
	return client, cli.BlameExpired(config.Certificates[0].Leaf, err)
}

// LoginEPP opens a session with the extensions of the greeting, and with any further ones.
func LoginEPP(ctx context.Context, address string, paths identity.Paths, id, password string, extensionURIs ...string) (*eppclient.Client, error) {
	client, err := DialEPP(ctx, address, paths)
	if err != nil {
		return nil, err
	}
	for _, uri := range extensionURIs {
		if !slices.Contains(client.Greeting.ExtURIs, uri) {
			client.Greeting.ExtURIs = append(client.Greeting.ExtURIs, uri)
		}
	}
	if err := client.Login(ctx, id, password); err != nil {
		_ = client.Close() // the refusal counts
		return nil, err
	}
	return client, nil
}

// NewClTRID returns a client transaction identifier.
func NewClTRID() string { return "CLI-" + cli.RandomID() }
