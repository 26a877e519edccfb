package cli

import (
	"crypto/x509"
	"fmt"
	"time"

	"cadastre/cluster/identity"
)

// CheckDates returns an error if the caller's own certificate has expired or is not valid yet. It
// explains a failed connection: a node refuses such a certificate without saying why.
func CheckDates(own *x509.Certificate) error {
	const layout = "2006-01-02 at 15:04 UTC"
	switch now := time.Now(); {
	case now.Before(own.NotBefore):
		return fmt.Errorf("your certificate is not valid before %s; check the clocks of this machine and of the one that issued it",
			own.NotBefore.UTC().Format(layout))
	case !now.After(own.NotAfter):
		return nil
	}
	advice := "ask the registry for a new one"
	if id, err := identity.ParseIdentity(own); err == nil && id.Kind == identity.KindOperator {
		advice = "if this machine has the CA, run cadastre ca renew; otherwise have a new one issued: " + id.IssueCommand()
	}
	return fmt.Errorf("your certificate expired on %s; %s", own.NotAfter.UTC().Format(layout), advice)
}
