package publisher

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

const (
	// keeperInterval is how often the keys are looked at.
	keeperInterval = 500 * time.Millisecond
	// keyAttempts bounds the search for a key whose tag no other key of the zone has.
	keyAttempts = 20
)

// custody makes keys and keeps their private halves.
type custody interface {
	Enabled() bool
	Generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error)
	Delete(k *registry.ZoneKey) error
}

// KeeperConfig says what a Keeper works with.
type KeeperConfig struct {
	Proposer proposer
	Viewer   viewer
	Custody  custody
	// Held says whether a majority of the voters have the private half of a key.
	Held func(ctx context.Context, id string) bool
	// AtHand says whether this node has the private half of a key; nil: as Custody says, if it can tell.
	AtHand func(k *registry.ZoneKey) bool
	// Lost says of a key that is not at hand whether no voter has its private half; nil: none has.
	Lost func(ctx context.Context, id string) bool
	// ParentTags asks a server of the parent, or a resolver, which of the keys the zone's DS set points to, and returns
	// their ids, and "" if it points to others, and the TTL of the set; nil: nobody is asked.
	ParentTags func(ctx context.Context, server string, tld *registry.TLD, keys []registry.ZoneKey) (ids []string, ttlSeconds uint32, err error)
	// Lagging returns a validator that does not serve a zone at the serial or a later one, or ""; nil: there is none.
	Lagging func(ctx context.Context, zone registry.DomainName, serial uint32) string
	Logger  *slog.Logger
	// Alarms has what an operator is to do about the keys of zones; nil: only the log does.
	Alarms *Alarms
	// Panics logs and counts panics; nil: one of its own does.
	Panics *panics.Guard
}

// Keeper takes the keys of zones through their lives while its node leads: it makes the first ones and those that the
// policy asks for, and does what dnssec.PlanKeys says.
type Keeper struct {
	KeeperConfig
	parents map[registry.DomainName]parentAnswer
	shown   map[subject]showing
}

// NewKeeper returns a keeper that does not run yet.
func NewKeeper(cfg KeeperConfig) *Keeper {
	if cfg.Panics == nil {
		cfg.Panics = panics.New(cfg.Logger)
	}
	if cfg.Alarms == nil {
		cfg.Alarms = &Alarms{}
	}
	if keys, tells := cfg.Custody.(interface {
		Has(k *registry.ZoneKey) bool
	}); tells && cfg.AtHand == nil {
		cfg.AtHand = keys.Has
	}
	return &Keeper{KeeperConfig: cfg, parents: make(map[registry.DomainName]parentAnswer), shown: make(map[subject]showing)}
}

// Run looks after the keys until ctx is done.
func (k *Keeper) Run(ctx context.Context) error {
	ticker := time.NewTicker(keeperInterval)
	defer ticker.Stop()
	defer k.Alarms.reset()
	for {
		moved, err := k.Step(ctx)
		if err != nil && ctx.Err() == nil {
			k.Logger.Warn("could not look after the keys of zones, trying again", "error", err)
		}
		if moved && err == nil && ctx.Err() == nil {
			continue
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// Step does what can be done now and says whether anything was.
func (k *Keeper) Step(ctx context.Context) (moved bool, err error) {
	var zones []dnssec.RolloverInput
	err = k.Viewer.View(func(tx *store.ReadTx) error {
		k.Alarms.forgetRemoved(tx)
		for _, tld := range tx.TLDs() {
			if tld.Policy.Signing.Denial == registry.DenialNone {
				k.Alarms.clear(tld.Name)
				continue
			}
			input, err := dnssec.ReadRolloverInput(tx, tld)
			if err != nil {
				return err
			}
			if err := k.readParent(tx, &input); err != nil {
				return err
			}
			zones = append(zones, input)
		}
		return nil
	})
	if err != nil {
		return false, fmt.Errorf("read the keys of zones: %w", err)
	}
	var errs []error
	for i := range zones {
		did, err := k.zone(ctx, &zones[i])
		moved = moved || did
		if err != nil {
			errs = append(errs, fmt.Errorf("keys of %s: %w", zones[i].TLD.Name, err))
		}
	}
	return moved, errors.Join(errs...)
}

// zone looks after the keys of one zone. A fault of the program that it meets there leaves the other zones their turn.
func (k *Keeper) zone(ctx context.Context, zone *dnssec.RolloverInput) (moved bool, err error) {
	defer k.Panics.Catch(&err, "tld", zone.TLD.Name)
	made, err := k.generate(ctx, zone)
	k.look(ctx, zone)
	k.report(zone, err)
	if made || err != nil {
		return made, err
	}
	plan := dnssec.PlanKeys(zone)
	if len(plan.Moves) == 0 {
		return k.askParent(ctx, zone, &plan)
	}
	step := &fsmpb.ZoneKeyStep{Tld: string(zone.TLD.Name)}
	for _, m := range plan.Moves {
		step.Moves = append(step.Moves, &fsmpb.ZoneKeyMove{Id: m.ID, From: uint32(m.From), To: uint32(m.To), Announce: m.Announce})
	}
	err = k.proposeForKeys(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyStep{ZoneKeyStep: step}})
	if errors.Is(err, registry.CodeConflict) {
		return false, nil // planned on a state that is gone; the next round plans anew
	}
	if err != nil {
		return false, err
	}
	for _, m := range plan.Moves {
		if m.From != m.To {
			k.Logger.Info("a key of a zone goes on", "tld", zone.TLD.Name, "tag", m.Tag, "from", m.From, "to", m.To)
		}
	}
	return true, nil
}

// look tells the input who has the private halves and what the parent said.
func (k *Keeper) look(ctx context.Context, zone *dnssec.RolloverInput) {
	zone.Held = func(id string) bool { return k.Held == nil || k.Held(ctx, id) }
	zone.Lagging = func() string {
		return k.lagging(ctx, subject{zone.TLD.Name, zone.TLD.Name}, fmt.Sprint(zone.Shown), zone.Serial)
	}
	if k.AtHand != nil {
		zone.AtHand = func(id string) bool {
			at := slices.IndexFunc(zone.Keys, func(key registry.ZoneKey) bool { return key.ID == id })
			return at < 0 || k.AtHand(&zone.Keys[at])
		}
		zone.Lost = func(id string) bool { return !zone.AtHand(id) && (k.Lost == nil || k.Lost(ctx, id)) }
	}
	if k.asksParent(zone) {
		zone.Confirmed = func(id string) bool { return k.confirmed(zone, id) }
	}
}

// report raises or lowers the alarm about the keys of a zone.
func (k *Keeper) report(zone *dnssec.RolloverInput, err error) {
	var troubles []string
	for _, problem := range dnssec.Problems(zone) {
		if !problem.CanWait {
			troubles = append(troubles, problem.String())
		}
	}
	if err != nil {
		troubles = append(troubles, err.Error())
	}
	if answer := k.parents[zone.TLD.Name]; answer.known && zone.Level < registry.LevelDSMissing && zone.Guard.DSGoneAt.IsZero() {
		for i := range zone.Keys { // the state cannot note it yet
			key := &zone.Keys[i]
			if (key.State == registry.KeyReady || key.State == registry.KeyActive) && isMissed(zone, key, answer.ids) && !slices.Contains(answer.ids, key.ID) {
				troubles = append(troubles, fmt.Sprintf("the parent does not point to key %d any more: give it the DS record (cadastre key ds %s)", key.Tag, zone.TLD.Name))
			}
		}
	}
	if len(troubles) == 0 {
		if k.Alarms.clear(zone.TLD.Name) {
			k.Logger.Info("the keys of the zone are well again", "tld", zone.TLD.Name)
		}
		return
	}
	if reason := strings.Join(troubles, "; "); k.Alarms.set(zone.TLD.Name, reason, time.Now()) {
		k.Logger.Error("the keys of a zone need an operator's attention", "tld", zone.TLD.Name, "reason", reason)
	}
}

// generate makes the first keys of a zone and successors of ZSKs that have served their time.
func (k *Keeper) generate(ctx context.Context, zone *dnssec.RolloverInput) (made bool, err error) {
	for _, need := range needed(zone) {
		if !k.Custody.Enabled() {
			return made, errors.New(`the zone needs a key, but this node keeps none: set key "keys.seal_file" of its configuration`)
		}
		if err := k.makeKey(ctx, zone, need); err != nil {
			return made, err
		}
		made = true
	}
	return made, nil
}

func (k *Keeper) makeKey(ctx context.Context, zone *dnssec.RolloverInput, need keyNeed) (err error) {
	for range keyAttempts {
		var key *registry.ZoneKey
		if key, err = k.Custody.Generate(zone.TLD.Name, need.role, need.algorithm); err != nil {
			return err
		}
		err = k.proposeForKeys(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: &fsmpb.ZoneKeyAdd{
			Tld: string(zone.TLD.Name), Id: key.ID, Role: uint32(key.Role), Algorithm: uint32(key.Algorithm), PublicKey: key.PublicKey,
			Rolling: true, Replaces: need.replaces, Emergency: need.emergency,
		}}})
		if err == nil {
			k.Logger.Info("made a key of a zone", "tld", zone.TLD.Name, "role", key.Role, "algorithm", key.Algorithm, "tag", key.Tag, "key", key.ID)
			return nil
		}
		if refused, is := errors.AsType[*registry.Error](err); is && refused.Code != registry.CodeUnavailable && refused.Code != registry.CodeOutcomeUnknown {
			err = errors.Join(err, k.Custody.Delete(key))
		}
		if !errors.Is(err, registry.CodeKeyTagTaken) {
			return err
		}
	}
	return err
}

func (k *Keeper) proposeForKeys(ctx context.Context, command *fsmpb.Command) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "keeper"}
	result, err := k.Proposer.Propose(ctx, command)
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}
