package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// keyAttempts bounds the search for a key whose tag no other key of the zone has.
const keyAttempts = 20

// zoneOf returns a TLD with its keys, by the newest state.
func (s *Service) zoneOf(ctx context.Context, name string) (input dnssec.RolloverInput, err error) {
	parsed, err := registry.ParseDomainName(name)
	if err != nil {
		return input, err
	}
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		tld, ok := tx.TLD(parsed)
		if !ok {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", name, "there is no such TLD here")
		}
		var err error
		input, err = dnssec.ReadRolloverInput(tx, tld)
		return err
	})
	return input, err
}

// KeyGenerate makes a key that stands by.
func (s *Service) KeyGenerate(ctx context.Context, req *clusterpb.KeyGenerateRequest) (*clusterpb.KeyGenerateResponse, error) {
	zone, err := s.zoneOf(ctx, req.GetTld())
	if err != nil {
		return nil, err
	}
	role := registry.KeyRole(req.GetRole())
	if role == 0 {
		roles := zone.TLD.Policy.Signing.Layout.Roles()
		role = roles[len(roles)-1]
	}
	algorithm := cmp.Or(uint8(req.GetAlgorithm()), policy.SigningAlgorithm(zone.TLD, zone.Keys))
	k, err := s.makeKey(ctx, zone.TLD, role, algorithm, &fsmpb.ZoneKeyAdd{}, req.GetReason())
	if err != nil {
		return nil, err
	}
	if err := s.replicator.AwaitCopies(ctx, *k); err != nil {
		return nil, err
	}
	return &clusterpb.KeyGenerateResponse{Key: keyMessage(zone.TLD, k)}, nil
}

// makeKey makes a key on this node and has its public half added as the command says.
func (s *Service) makeKey(ctx context.Context, tld *registry.TLD, role registry.KeyRole, algorithm uint8, add *fsmpb.ZoneKeyAdd, reason string) (*registry.ZoneKey, error) {
	if err := cluster.CheckReason(reason); err != nil {
		return nil, err
	}
	err := s.requireKeyHolder()
	if err != nil {
		return nil, err
	}
	if !policy.IsZoneAlgorithm(algorithm) {
		return nil, cluster.Refuse(registry.CodeParameterRange, "algorithm", fmt.Sprint(algorithm), "zones are signed with algorithm 13 (ECDSA P-256), 15 (Ed25519) or 8 (RSA-2048)")
	}
	for range keyAttempts {
		var k *registry.ZoneKey
		if k, err = s.replicator.Keys().Generate(tld.Name, role, algorithm); err != nil {
			return nil, err
		}
		add.Tld, add.Id, add.Role, add.Algorithm, add.PublicKey = string(tld.Name), k.ID, uint32(role), uint32(algorithm), k.PublicKey
		k.Rolling, k.Replaces, k.Emergency = add.GetRolling(), add.GetReplaces(), add.GetEmergency()
		if err = s.proposeKey(ctx, add, reason); err == nil {
			return k, nil
		}
		if !errors.Is(err, registry.CodeUnavailable) && !errors.Is(err, registry.CodeOutcomeUnknown) { // it is certain that it is not used
			err = errors.Join(err, s.replicator.Keys().Delete(k))
		}
		if !errors.Is(err, registry.CodeKeyTagTaken) {
			return nil, err
		}
	}
	return nil, err
}

// requireKeyHolder reports whether this node may keep private keys.
func (s *Service) requireKeyHolder() error {
	now, err := s.replicator.ReadKeyState()
	switch {
	case err != nil:
		return err
	case !now.IsVoter:
		return cluster.Refuse(registry.CodeStatusProhibits, "node", s.nodeID, "keys of zones are made and kept on voters: ask one of "+strings.Join(now.Voters, ", "))
	case !s.replicator.Enabled():
		return cluster.Refuse(registry.CodeStatusProhibits, "node", s.nodeID, `this node keeps no keys: set "keys.seal_file" in its configuration`)
	}
	return nil
}

func (s *Service) proposeKey(ctx context.Context, add *fsmpb.ZoneKeyAdd, reason string) error {
	result, err := s.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: cluster.CallerActor(ctx), Reason: reason, Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: add},
	})
	if err != nil {
		return err
	}
	s.surveys.outdate()
	return fsm.ResultError(result)
}

// KeyList shows the keys of a zone.
func (s *Service) KeyList(ctx context.Context, req *clusterpb.KeyListRequest) (*clusterpb.KeyListResponse, error) {
	zone, err := s.zoneOf(ctx, req.GetTld())
	if err != nil {
		return nil, err
	}
	where, err := s.lookForKeys(ctx)
	if err != nil {
		return nil, err
	}
	return keyList(&zone, &where), nil
}

func keyList(zone *dnssec.RolloverInput, where *keyLocations) *clusterpb.KeyListResponse {
	where.tell(zone)
	plan := dnssec.PlanKeys(zone)
	out := &clusterpb.KeyListResponse{SignedAs: zone.Shown.SignedAs}
	for i := range zone.Keys {
		k := keyMessage(zone.TLD, &zone.Keys[i])
		k.HeldBy = where.holders[k.GetId()]
		for _, w := range plan.Waits {
			if w.ID == k.GetId() {
				k.WaitsFor, k.WaitsUntilMs = w.For, cluster.UnixMilli(w.Until)
			}
		}
		out.Keys = append(out.Keys, k)
	}
	for i := range zone.Foreign {
		out.Keys = append(out.Keys, keyMessage(zone.TLD, &zone.Foreign[i]))
	}
	return out
}

// KeyRoll makes successors of keys; what follows is the leader's.
func (s *Service) KeyRoll(ctx context.Context, req *clusterpb.KeyRollRequest) (*clusterpb.KeyRollResponse, error) {
	zone, err := s.zoneOf(ctx, req.GetTld())
	if err != nil {
		return nil, err
	}
	where, err := s.lookForKeys(ctx)
	if err != nil {
		return nil, err
	}
	where.tell(&zone)
	successions, err := dnssec.BeginRollover(&zone, registry.KeyRole(req.GetRole()), uint8(req.GetAlgorithm()), req.GetEmergency())
	if err != nil {
		return nil, err
	}
	out := &clusterpb.KeyRollResponse{}
	var successors []registry.ZoneKey
	for i := range successions {
		next := &successions[i]
		var k *registry.ZoneKey
		switch {
		case !req.GetDryRun():
			if k, err = s.successor(ctx, &zone, next, req); err == nil {
				successors = append(successors, *k)
			}
		case next.Takes != nil:
			k = new(*next.Takes)
		default:
			k, _, err = dnssec.NewZoneKey(zone.TLD.Name, next.Old.Role, next.Algorithm)
		}
		if err != nil {
			return nil, err
		}
		if k.ID == "" {
			k.ID = fmt.Sprintf("new %d", i+1)
		}
		if !k.IsSuccessor() { // one that is on its way is where it is
			k.Rolling, k.Replaces, k.CreatedAt, k.StateAt = true, next.Old.ID, zone.Now, zone.Now
		}
		k.Emergency = req.GetEmergency()
		zone.Keys = append(slices.DeleteFunc(zone.Keys, func(o registry.ZoneKey) bool {
			return o.ID == k.ID || (next.GivesUp != nil && o.ID == next.GivesUp.ID)
		}), *k)
		out.Keys = append(out.Keys, keyMessage(zone.TLD, k))
	}
	if err := s.replicator.AwaitCopies(ctx, successors...); err != nil {
		return nil, err
	}
	for _, event := range dnssec.Timeline(&zone) {
		out.Timeline = append(out.Timeline, &clusterpb.KeyEvent{AtMs: event.At.UnixMilli(), Text: event.Text})
	}
	return out, nil
}

// keyLocations says which voters have which private halves.
type keyLocations struct {
	holders    map[string][]string // as far as they answered
	answered   []string
	voters     int
	leader     string // "" if none is known
	validators cluster.Validators
}

// lookForKeys asks the voters.
func (s *Service) lookForKeys(ctx context.Context) (w keyLocations, err error) {
	now, err := s.replicator.ReadKeyState()
	if err != nil {
		return w, err
	}
	if status, err := s.raft.Status(); err == nil {
		w.leader = status.LeaderID
	}
	w.voters = len(now.Voters)
	var asking sync.WaitGroup // a node that is down keeps each question waiting
	asking.Go(func() { w.validators = s.AskValidators(ctx) })
	w.holders, w.answered = s.replicator.AskHolders(ctx, &now, now.Voters)
	asking.Wait()
	return w, nil
}

func (w *keyLocations) tell(zone *dnssec.RolloverInput) {
	zone.Held = func(id string) bool { return len(w.holders[id]) > w.voters/2 }
	zone.Lagging = func() string { return w.validators.Lagging(zone.TLD.Name, zone.Serial) }
	zone.Validator = w.validators.Of(zone.TLD.Name)
	zone.Lost = func(id string) bool { return len(w.answered) > w.voters/2 && len(w.holders[id]) == 0 }
	// Only a leader that has answered is known to lack a key.
	zone.AtHand = func(id string) bool {
		return !slices.Contains(w.answered, w.leader) || slices.Contains(w.holders[id], w.leader)
	}
}

// successor has a key that is known replace another, or makes one.
func (s *Service) successor(ctx context.Context, zone *dnssec.RolloverInput, next *dnssec.Succession, req *clusterpb.KeyRollRequest) (*registry.ZoneKey, error) {
	add := &fsmpb.ZoneKeyAdd{Rolling: true, Replaces: next.Old.ID, Emergency: req.GetEmergency()}
	if next.Takes == nil {
		return s.makeKey(ctx, zone.TLD, next.Old.Role, next.Algorithm, add, req.GetReason())
	}
	k := *next.Takes
	add.Tld, add.Id, add.Role, add.Algorithm, add.PublicKey = string(k.TLD), k.ID, uint32(k.Role), uint32(k.Algorithm), k.PublicKey
	return &k, s.proposeKey(ctx, add, req.GetReason())
}

func keyMessage(tld *registry.TLD, k *registry.ZoneKey) *clusterpb.ZoneKey {
	out := &clusterpb.ZoneKey{
		Id: k.ID, Role: uint32(k.Role), Algorithm: uint32(k.Algorithm), Tag: uint32(k.Tag), State: uint32(k.State), Rolling: k.Rolling, Replaces: k.Replaces,
		Emergency: k.Emergency, CreatedAtMs: cluster.UnixMilli(k.CreatedAt), StateAtMs: cluster.UnixMilli(k.StateAt), ObservedAtMs: cluster.UnixMilli(k.ObservedAt), DsSeenAtMs: cluster.UnixMilli(k.DSSeenAt),
		Dnskey: dnssec.Record(tld, k).String(), AwaitsConfirmation: k.AwaitsConfirmation(),
	}
	if k.Role.IsEntryPoint() {
		out.Ds = dnssec.DelegationSigner(tld, k).String()
	}
	return out
}

// zonesSettled says whether all signatures that are due are renewed, and all keys where they should be, but for waits. The
// error names a zone that cannot be signed, if it is known where the keys are.
func zonesSettled(tx *store.ReadTx, where *keyLocations) (settled bool, err error) {
	settled = true
	for _, tld := range tx.TLDs() {
		if tld.Policy.Signing.Denial == registry.DenialNone {
			continue
		}
		input, err := dnssec.ReadRolloverInput(tx, tld)
		if err != nil {
			return false, err
		}
		if where != nil {
			where.tell(&input)
			if trouble := dnssec.CannotSign(&input); trouble != "" {
				return false, cluster.Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "the zone cannot be signed: "+trouble)
			}
		}
		owners, chainKeys := tx.ResignDue(tld.Name, tx.Now(), 1)
		hasKeys := slices.ContainsFunc(input.Keys, func(k registry.ZoneKey) bool { return k.State == registry.KeyActive })
		settled = settled && hasKeys && len(owners)+len(chainKeys) == 0 && len(dnssec.PlanKeys(&input).Moves) == 0 && input.Shown.Is(tld, input.Keys)
	}
	return settled, nil
}
