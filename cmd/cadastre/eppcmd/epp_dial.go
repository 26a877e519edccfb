package eppcmd

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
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
	if err != nil {
		return nil, blameCertificate(config.Certificates[0].Leaf, err)
	}
	return client, nil
}

// blameCertificate adds to the error of a connection what is wrong with the caller's certificate,
// if anything is, and how to get a good one.
func blameCertificate(own *x509.Certificate, err error) error {
	if wrong := cli.CheckDates(own); wrong != nil {
		return wrong
	}
	if _, is := errors.AsType[x509.UnknownAuthorityError](err); is {
		return fmt.Errorf("the server's certificate is not from a CA in your --ca file; check the address, and if the registry has replaced its CA, ask it for the new ca.crt and a new certificate (%w)", err)
	}
	if alert, is := errors.AsType[*net.OpError](err); !is || alert.Op != "remote error" { // as crypto/tls reports an alert
		return err
	}
	if id, bad := identity.ParseIdentity(own); bad == nil && id.Kind != identity.KindRegistrar {
		return fmt.Errorf("your certificate is that of the %s %s, but EPP needs a registrar's certificate (%w)", id.Kind, id.Name, err)
	}
	return fmt.Errorf("the server refuses your certificate, which may be of another registry or of a CA that was replaced, or not be pinned; ask the registry for a new one (%w)", err)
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
