package cli

import (
	"errors"
	"fmt"

	"cadastre/cluster/identity"
	"cadastre/registry"
)

// blameCertificate adds to a connection error what is wrong with the caller's certificate, if
// anything, and how to get a good certificate.
func blameCertificate(creds *identity.Credentials, err error) error {
	if err == nil {
		return nil
	}
	if wrong := CheckDates(creds.Certificate()); wrong != nil {
		return wrong
	}
	id := creds.Identity()
	trusted, issuer := creds.Authorities()
	advice := "get a new one from the machine that has the CA: " + identity.Identity{Kind: identity.KindOperator, Name: id.Name}.IssueCommand()
	switch {
	case id.Kind == identity.KindRegistrar, id.Kind != identity.KindOperator && errors.Is(err, registry.CodeAuthorization):
		return fmt.Errorf("your certificate is that of the %s %s, but this command needs a staff certificate from \"cadastre ca operator\": %w",
			id.Kind, id.Name, err)
	case errors.Is(err, registry.CodeAuthentication):
		return fmt.Errorf("%w; %s", err, advice)
	case identity.IsUnknownAuthority(err):
		return fmt.Errorf("your certificate and your ca.crt are not from the node's CA: the address is of another cluster, or the CA was replaced; if so, %s (%w)",
			advice, err)
	case issuer != nil && !issuer.Equal(trusted[0]):
		return fmt.Errorf("%w; your certificate is from a CA that was being replaced, and is refused once that is finished; %s", err, advice)
	default:
		return err
	}
}
