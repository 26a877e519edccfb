package node

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
	"cadastre/zone/keystore"
	"cadastre/zone/publisher"
)

// AdoptedKey is a zone key whose state was changed by a restore.
type AdoptedKey struct {
	TLD   registry.DomainName `json:"tld"`
	Tag   uint16              `json:"tag"`
	Role  string              `json:"role"`
	State string              `json:"state"`
}

// keyAdopter brings the zone keys of a restored state in line with a keys directory or an HSM that
// is newer than the backup.
type keyAdopter struct {
	*takeover
	keys   *keystore.Keys
	logger *slog.Logger
	// stateAt is the time of the last entry of the restored state.
	stateAt time.Time
	report  *RecoveryReport
}

// restoredZone is a TLD with its keys as the state has them.
type restoredZone struct {
	tld  *registry.TLD
	keys []registry.ZoneKey
}

func (a *keyAdopter) zones() (zones map[registry.DomainName]restoredZone, order []registry.DomainName, err error) {
	zones = map[registry.DomainName]restoredZone{}
	err = a.store.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			zones[tld.Name] = restoredZone{tld, tx.ZoneKeys(tld.Name)}
			order = append(order, tld.Name)
		}
		return nil
	})
	return zones, order, err
}

func (a *keyAdopter) problem(format string, args ...any) {
	a.report.KeyProblems = append(a.report.KeyProblems, fmt.Sprintf(format, args...))
}

// clockMargin is how far the clocks of this machine and of the last leader may lie apart.
const clockMargin = 24 * time.Hour

// run adopts keys and signs their zones again. What goes wrong with a key goes into the report: it
// must not keep a registry from being restored.
func (a *keyAdopter) run(ctx context.Context) error {
	zones, order, err := a.zones()
	if err != nil {
		return err
	}
	found, err := a.keys.Unknown(func(tld registry.DomainName, id string) bool {
		return slices.ContainsFunc(zones[tld].keys, func(k registry.ZoneKey) bool { return k.ID == id })
	})
	if err != nil {
		a.problem("The private keys were not compared with the data: %v. If a key was made after the backup, fix this and restore again.", err)
		return a.listMissing(a.keys.Lacks)
	}
	newer := map[registry.DomainName][]registry.ZoneKey{}
	for _, f := range found {
		switch k := f.Key; {
		case f.Err != nil:
			a.problem("The key %s of %s cannot be read: %v.", k.ID, k.TLD, f.Err)
		case k.CreatedAt.IsZero():
			a.problem(`The key %s of %s in the HSM is not used, because its label has no role and no date. If this cluster made it after the backup, write {"role": "KSK", "written_at": %q} or the same with ZSK or CSK into keys/%[2]s/%[1]s.json, and restore again.`,
				k.ID, k.TLD, a.stateAt.UTC().Format(time.RFC3339))
		case k.CreatedAt.Before(a.stateAt.Add(-clockMargin)):
			a.problem("The key %s of %s is older than the restored data, which does not know it. It is not used.", k.ID, k.TLD)
		case zones[k.TLD].tld == nil:
			a.problem("The key %s belongs to %s, which the restored data does not have. Have its parent remove the DS record before you create that TLD again.",
				k.ID, k.TLD)
		default:
			newer[k.TLD] = append(newer[k.TLD], k)
		}
	}
	for _, name := range order {
		if err := a.adopt(ctx, zones[name], newer[name]); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			a.problem("The zone %s is not signed with the keys that are here: %v.", name, err)
		}
	}
	return a.listMissing(a.keys.Lacks)
}

// listMissing adds to the report the keys in use whose private keys are missing.
func (a *keyAdopter) listMissing(lacks func(*registry.ZoneKey) bool) error {
	zones, order, err := a.zones()
	for _, name := range order {
		for _, k := range zones[name].keys {
			switch {
			case k.State == registry.KeyRemoved || !lacks(&k):
			case k.State == registry.KeyRestored:
				a.problem("The key %d of %s is not here. That is right if a rollover has ended it since the backup. If the parent points to it, put your copy back before you start the node.",
					k.Tag, k.TLD)
			default:
				a.report.MissingKeys = append(a.report.MissingKeys, fmt.Sprintf("%s %d", k.TLD, k.Tag))
			}
		}
	}
	return err
}

// adopt tells the state machine which private keys of a zone are missing and which were made after
// the backup (newer). It then has the zone signed again.
func (a *keyAdopter) adopt(ctx context.Context, zone restoredZone, newer []registry.ZoneKey) error {
	name := zone.tld.Name
	command := &fsmpb.ZoneKeysAdopt{Tld: string(name)}
	var lost []registry.KeyRole // the roles of active keys whose private keys are missing
	hasOthers := false          // whether a key that is not active has its private key here
	for _, k := range zone.keys {
		switch {
		case k.State == registry.KeyRemoved:
		case a.keys.Exists(&k):
			hasOthers = hasOthers || k.State != registry.KeyActive
		default:
			command.Missing = append(command.Missing, k.ID)
			if k.State == registry.KeyActive {
				lost = append(lost, k.Role)
			}
		}
	}
	for _, k := range newer {
		if k.Role == 0 {
			k.Role = guessRole(zone.tld, lost, len(newer))
		}
		if k.Role == 0 {
			a.problem(`The key %s of %s may be a KSK or a ZSK. Write {"role": "KSK", "written_at": %q} or the same with ZSK into %s.json beside it, and restore again.`,
				k.ID, name, k.CreatedAt.UTC().Format(time.RFC3339), k.ID)
			continue
		}
		command.Keys = append(command.Keys, &fsmpb.ImportedKey{Id: k.ID, Role: uint32(k.Role), Algorithm: uint32(k.Algorithm), PublicKey: k.PublicKey})
	}
	if len(command.Keys) == 0 && !hasOthers {
		return nil
	}
	if err := a.commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeysAdopt{ZoneKeysAdopt: command}}); err != nil {
		return err
	}
	after, _, err := a.zones()
	if err != nil {
		return err
	}
	keys := after[name].keys
	changed := slices.DeleteFunc(slices.Clone(keys), func(k registry.ZoneKey) bool {
		return slices.ContainsFunc(zone.keys, func(old registry.ZoneKey) bool { return old.ID == k.ID && old.State == k.State })
	})
	for _, k := range changed {
		a.report.AdoptedKeys = append(a.report.AdoptedKeys, AdoptedKey{TLD: name, Tag: k.Tag, Role: k.Role.String(), State: k.State.String()})
	}
	if !isSigned(zone.tld) {
		a.report.SignedZones = append(a.report.SignedZones, string(name))
	}
	if registry.AwaitConfirmation(keys) {
		a.problem("All keys of %s stay published until you confirm the parent's. After the start, %s", name, dnssec.ConfirmationAdvice(name))
	}
	return publisher.New(a.propose, a.store, publisher.NewKeyring(a.keys), a.logger).SettleZone(ctx, name)
}

func isSigned(tld *registry.TLD) bool { return tld.Policy.Signing.Denial != registry.DenialNone }

// guessRole returns the likely role of a key whose role is not recorded beside it, or 0 if there is
// no clue. lost has the roles of the missing active keys, and newer is the number of keys made
// after the backup.
func guessRole(tld *registry.TLD, lost []registry.KeyRole, newer int) registry.KeyRole {
	switch signing := &tld.Policy.Signing; {
	case signing.Layout == registry.LayoutCSK && (signing.Denial != registry.DenialNone || newer == 1):
		return registry.KeyCSK
	case len(lost) == 1 && newer == 1:
		return lost[0]
	default:
		return 0
	}
}
