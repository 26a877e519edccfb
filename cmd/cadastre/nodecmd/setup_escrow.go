package nodecmd

import (
	"fmt"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// escrowExample returns a commented-out [[escrow]] block to append to a policy that has no
// recipient of deposits. The registrars of a country-code TLD have no IANA numbers, so its deposits
// need all_registrars.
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
