package admin

import (
	"context"
	"fmt"

	"cadastre/cluster"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// requireKeepers refuses to begin signing a zone while a voter reports that it cannot keep private
// keys. If that voter became leader, the zone would no longer be updated, and registrars would be
// charged for names that nobody can look up. The check is made here because the state machine
// cannot know what each node has.
func (s *Service) requireKeepers(ctx context.Context, put *fsmpb.TLDPut) error {
	if registry.Denial(put.GetPolicy().GetSigning().GetDenial()) == registry.DenialNone {
		return nil
	}
	isSigned := false
	err := s.store.View(func(tx *store.ReadTx) error {
		tld, found := tx.TLD(registry.DomainName(put.GetName()))
		isSigned = found && tld.Policy.Signing.Denial != registry.DenialNone
		return nil
	})
	if err != nil || isSigned {
		return err
	}
	members, err := s.KnownMembers("")
	if err != nil {
		return err
	}
	// A voter that does not answer in time is no reason to refuse.
	ctx, cancel := context.WithTimeout(ctx, s.TimeoutForAll(2*cluster.StatusTimeout))
	defer cancel()
	for _, m := range members {
		if !m.GetVotes() {
			continue
		}
		if status := s.QueryMember(ctx, m); status != nil && status.KeepsKeys != nil && !status.GetKeepsKeys() {
			return cluster.Refuse(registry.CodeStatusProhibits, "signing.denial", "", fmt.Sprintf(
				"the voter %s cannot keep the zone's keys: make a seal key there (cadastre key new-seal), name it in keys.seal_file of its configuration and start it again; or leave the zone unsigned for now (denial = 'none')", m.GetId()))
		}
	}
	return nil
}
