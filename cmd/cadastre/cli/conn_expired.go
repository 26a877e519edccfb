package cli

import (
	"crypto/x509"
	"fmt"
	"time"

	"cadastre/cluster/identity"
)

// BlameExpired returns why a connection failed: the caller's own certificate if that has expired,
// and otherwise err. A node refuses such a certificate by closing the connection, so err seldom
// says it.
func BlameExpired(own *x509.Certificate, err error) error {
	if err == nil || !time.Now().After(own.NotAfter) {
		return err
	}
	advice := "ask the registry for a new one"
	if id, err := identity.ParseIdentity(own); err == nil && id.Kind == identity.KindOperator {
		advice = "issue a new one on the machine that has the CA: " + id.IssueCommand()
	}
	return fmt.Errorf("your certificate expired on %s; %s", own.NotAfter.UTC().Format("2006-01-02 at 15:04 UTC"), advice)
}
