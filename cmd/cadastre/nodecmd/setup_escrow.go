package nodecmd

import (
	"fmt"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// escrowExample returns a recipient of deposits as a comment for the end of a policy that has none.
// Registrars of a country's TLD have no IANA numbers, so that its deposits need all_registrars.
func escrowExample(tld *registry.TLD) string {
	if len(tld.Policy.Escrow) > 0 {
		return ""
	}
	return fmt.Sprintf(`
# To send daily deposits, complete this block and remove each "# "; see docs/operators/icann.md.
# [[escrow]]
# to = 'sftp://user@host:22/folder/'
# host_key = 'ssh-ed25519 ...'
# pgp_key = '''
# -----BEGIN PGP PUBLIC KEY BLOCK-----
# (the rest of the recipient's public key)
# '''
# all_registrars = %t
`, policy.IsOfCountry(tld.Name))
}
