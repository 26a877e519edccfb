package policy

import (
	"fmt"
	"strings"

	"cadastre/registry"
)

// maxPaymentBytes is what one value in a mail may have.
const maxPaymentBytes = 1000

// checkPortal returns the rule that the settings of the site for registrants break, or "".
func checkPortal(p *registry.TLDPolicy) string {
	switch {
	case p.PortalApplications && !p.PortalEnabled:
		return "applications are made on the site: set enabled too"
	case len(p.PortalPayment) > maxPaymentBytes || strings.ContainsFunc(p.PortalPayment, registry.IsDeceptive):
		return fmt.Sprintf("payment is one line of at most %d bytes", maxPaymentBytes)
	}
	return ""
}
