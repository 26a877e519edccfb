package nodecmd

import "cadastre/registry"

// escrowExample returns a commented-out [[escrow]] block to append to a policy that has no
// recipient of deposits.
func escrowExample(tld *registry.TLD) string {
	if len(tld.Policy.Escrow) > 0 {
		return ""
	}
	return `
# To send daily deposits, complete this block and remove each "# "; see docs/operators/icann.md.
# [[escrow]]
# to = 'sftp://user@host:22/folder/'
# host_key = 'ssh-ed25519 ...'
# pgp_key = '''
# -----BEGIN PGP PUBLIC KEY BLOCK-----
# (the rest of the recipient's public key)
# '''
`
}
