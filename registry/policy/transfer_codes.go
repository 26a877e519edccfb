package policy

import "cadastre/registry"

// CheckContactCode refuses the code of a contact for a domain where only its own code opens it.
func CheckContactCode(names Names, d *registry.Domain) error {
	tld, found := names.TLD(d.TLD)
	if !found || tld.Policy.TransferCodes != registry.OwnCodeOnly {
		return nil
	}
	return &registry.Error{
		Code: registry.CodeInvalidAuthInfo, Field: "authInfo",
		Reason: "under ." + string(d.TLD) + " only the domain's own transfer code (authInfo) opens it, not that of a contact",
	}
}
