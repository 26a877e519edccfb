package publisher_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestDeletionsWhileAChainIsBuilt deletes names as a zone begins to get a chain of NSEC3 records
// beside that of NSEC records: the neighbours of the names, whose NSEC records change, have no
// place in the new chain yet.
func TestDeletionsWhileAChainIsBuilt(t *testing.T) {
	n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC})
	for i := range 8 {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
		n.secureIt(t, fmt.Sprintf("d%d.example", i))
	}
	n.settle(t)
	n.sign(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainDelete{DomainDelete: &fsmpb.DomainDelete{Name: "d4.example"}}})
	n.settle(t)
	n.validate(t)
}

func (n *signingNode) secureIt(t *testing.T, name string) {
	t.Helper()
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: &fsmpb.DomainUpdate{
		Name: name, AddDs: []*fsmpb.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)}},
	}}})
}
