package admin

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/dnssec"
)

// KeyImport takes over the DNSSEC keys of another signer. The private keys are sealed (stored
// encrypted) on this voter, and the other voters fetch them from here. They never enter the Raft
// log: a second person approves the command, which has only the public keys, and not this call.
func (s *Service) KeyImport(ctx context.Context, req *clusterpb.KeyImportRequest) (*clusterpb.KeyImportResponse, error) {
	if err := cluster.CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	if n := len(req.GetKeys()); n == 0 || n > registry.MaxImportedKeys {
		return nil, cluster.Refuse(registry.CodeParameterRange, "keys", fmt.Sprint(n), fmt.Sprintf("1 to %d keys are imported at a time", registry.MaxImportedKeys))
	}
	zone, err := s.zoneOf(ctx, req.GetTld())
	if err != nil {
		return nil, err
	}
	keys, body := importedKeys(&zone, req)
	command := &fsmpb.Command{
		Actor: cluster.CallerActor(ctx), Reason: req.GetReason(), Urgent: cluster.IsUrgent(ctx), Body: &fsmpb.Command_ZoneKeyImport{ZoneKeyImport: body},
	}
	if err := fsm.Lookup(command).Validate(); err != nil {
		return nil, err
	}
	sealed, err := s.sealImported(keys, req.GetKeys())
	if err == nil {
		err = s.proposeImport(ctx, command)
	}
	if errors.Is(err, registry.CodeSecondPerson) || errors.Is(err, registry.CodeUnavailable) || errors.Is(err, registry.CodeOutcomeUnknown) {
		return nil, err // The command may still take effect, so the sealed keys are kept.
	}
	if err != nil {
		for _, k := range sealed {
			err = errors.Join(err, s.replicator.Keys().Discard(k))
		}
		return nil, err
	}
	if zone, err = s.zoneOf(ctx, req.GetTld()); err != nil {
		return nil, err
	}
	if err := s.replicator.AwaitImport(ctx, body); err != nil {
		return nil, err
	}
	out := &clusterpb.KeyImportResponse{IsSigned: zone.TLD.Policy.Signing.Denial != registry.DenialNone}
	for _, k := range slices.Concat(zone.Keys, zone.Foreign) {
		if k.State != registry.KeyRemoved && slices.ContainsFunc(keys, k.SameAs) {
			out.Keys = append(out.Keys, keyMessage(zone.TLD, &k))
		}
	}
	return out, nil
}

// importedKeys gives the keys of a request their roles and ids, and returns them with the body of
// the import command. A key that the zone already has keeps its id and role, so that importing it
// restores a private key that was lost.
func importedKeys(zone *dnssec.RolloverInput, req *clusterpb.KeyImportRequest) ([]registry.ZoneKey, *fsmpb.ZoneKeyImport) {
	var keys []registry.ZoneKey
	body := &fsmpb.ZoneKeyImport{Tld: string(zone.TLD.Name), Replace: req.GetReplace()}
	isSplit := slices.ContainsFunc(req.GetKeys(), func(p *clusterpb.KeyPair) bool { return !p.GetIsEntryPoint() && len(p.GetPrivateKey()) > 0 })
	for _, pair := range req.GetKeys() {
		id := make([]byte, 16)
		_, _ = rand.Read(id) // never fails
		k := registry.ZoneKey{
			TLD: zone.TLD.Name, ID: hex.EncodeToString(id), Role: registry.KeyKSK, Algorithm: uint8(pair.GetAlgorithm()), PublicKey: pair.GetPublicKey(),
		}
		signs := len(pair.GetPrivateKey()) > 0
		if !pair.GetIsEntryPoint() {
			k.Role = registry.KeyZSK
		} else if signs && !isSplit && zone.TLD.Policy.Signing.Layout == registry.LayoutCSK {
			// Under another layout, a lone entry point key means that its ZSK was forgotten.
			k.Role = registry.KeyCSK
		}
		if at := slices.IndexFunc(zone.Keys, func(o registry.ZoneKey) bool { return o.State != registry.KeyRemoved && k.SameAs(o) }); at >= 0 {
			k = zone.Keys[at]
		}
		keys = append(keys, k)
		named := &fsmpb.ImportedKey{Id: k.ID, Role: uint32(k.Role), Algorithm: pair.GetAlgorithm(), PublicKey: k.PublicKey}
		if signs {
			body.Keys = append(body.Keys, named)
		} else {
			body.Foreign = append(body.Foreign, named)
		}
	}
	return keys, body
}

// sealImported stores the private keys of pairs encrypted on this node. keys[i] belongs to
// pairs[i]. It returns the keys that it has stored and that the replicated state does not know yet.
func (s *Service) sealImported(keys []registry.ZoneKey, pairs []*clusterpb.KeyPair) (sealed []*registry.ZoneKey, err error) {
	for i, pair := range pairs {
		private := pair.GetPrivateKey()
		if len(private) == 0 {
			continue
		}
		if len(private) > cluster.MaxPrivateKeyBytes {
			return sealed, cluster.Refuse(registry.CodeParameterRange, "private_key", "", "it is longer than any key")
		}
		if k := &keys[i]; registry.KeyTag(k.Flags(), k.Algorithm, k.PublicKey) == 0 {
			return sealed, cluster.Refuse(registry.CodeParameterRange, "key_tag", "0",
				dnssec.ErrZeroTag.Error()+": have the old signer roll to another key first")
		}
		if err := s.requireKeyHolder(); err != nil {
			return sealed, err
		}
		if err := s.replicator.Keys().Put(&keys[i], private); err != nil {
			return sealed, cluster.Refuse(registry.CodeStatusProhibits, "node", s.nodeID, err.Error())
		}
		if keys[i].State == 0 {
			sealed = append(sealed, &keys[i])
		}
	}
	return sealed, nil
}

func (s *Service) proposeImport(ctx context.Context, command *fsmpb.Command) error {
	result, err := s.forwarder.Propose(ctx, command)
	if err != nil {
		return err
	}
	if err := cluster.PendingError(ctx, result); err != nil {
		return err
	}
	return fsm.ResultError(result)
}
