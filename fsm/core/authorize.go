package core

import (
	"cmp"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// admit says whether the actor may send a command that comes from such senders.
func (r *Context) admit(command Command, from Senders) error {
	kind, admitted := r.actor.GetKind(), Senders(0)
	switch kind {
	case fsmpb.ActorKind_ACTOR_KIND_SYSTEM:
		admitted = FromCluster
	case fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		admitted = FromOperatorCall
	case fsmpb.ActorKind_ACTOR_KIND_OFFLINE:
		// In an older state, this actor begins by raising the level.
		if max(r.tx.FeatureLevel(), command.GetFeatureLevelRaise().GetLevel()) >= registry.LevelOfflineActor {
			admitted = FromOffline
		}
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		admitted = fromRegistrar
		if r.actor.GetPerson() != "" {
			admitted |= FromPerson
		}
	}
	if from&admitted == 0 {
		return Refuse(registry.CodeAuthorization, "command", command.Verb(), "this kind of actor may not send this command")
	}
	if kind == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		if err := r.RequireRole(command, from); err != nil {
			return err
		}
		if err := cmp.Or(r.requireTLDStays(command), r.requireNamedEmail(command)); err != nil {
			return err
		}
		return r.requireCitedCase(command)
	}
	if kind != fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
		return nil
	}
	if command.GetPersonRemove() != nil && r.Has(registry.LevelSuspendedRemoval) {
		from |= FromSuspended // a stolen credential is a usual reason for a suspension or a freeze
	}
	if err := r.requireLiveTLD(command, from); err != nil {
		return err
	}
	if err := cmp.Or(r.requireAccessUnheld(), r.requireThawed(command, from)); err != nil {
		return err
	}
	if r.actor.GetPerson() != "" {
		if err := r.requirePersonOfRegistrar(command, from); err != nil {
			return err
		}
	}
	if !agentOf(r.actor).IsZero() {
		if err := r.requireHouseAgent(command); err != nil {
			return err
		}
	}
	return r.requireActiveRegistrar(from)
}

// requireActiveRegistrar says whether the actor is a registrar that may send a command that comes from such senders.
func (r *Context) requireActiveRegistrar(from Senders) error {
	registrar, found := r.tx.Registrar(r.RegistrarID())
	if !found {
		return Refuse(registry.CodeAuthorization, "clID", string(r.RegistrarID()), "there is no such registrar")
	}
	switch {
	case registrar.State == registry.RegistrarActive, registrar.State == registry.RegistrarSuspended && from&FromSuspended != 0:
		return nil
	case registrar.State == registry.RegistrarSuspended && r.Has(registry.LevelSuspendedAnswers):
		if from&answersTransfer != 0 {
			return nil
		}
		return Refuse(registry.CodeAuthorization, "clID", string(r.RegistrarID()), "the registrar is suspended and may only read and answer transfer requests")
	case registrar.State == registry.RegistrarTesting && from&fromRegistrar == 0: // its people set up their access
		return nil
	case registrar.State == registry.RegistrarTesting:
		return Refuse(registry.CodeAuthorization, "clID", string(r.RegistrarID()), "the registrar is not activated yet and may use only its test registry")
	case registrar.State == registry.RegistrarSuspended:
		return Refuse(registry.CodeAuthorization, "clID", string(r.RegistrarID()), "the registrar is suspended and may only read")
	default:
		return Refuse(registry.CodeAuthorization, "clID", string(r.RegistrarID()), "the registrar is disabled")
	}
}

// MayExecute says whether an operator's tool may send the command as it is. The others have calls of their own, or are not
// an operator's.
func (command Command) MayExecute() bool { return command.row.From&viaExecute != 0 }

func (r *Context) RegistrarID() registry.RegistrarID {
	if r.behalf != "" {
		return r.behalf
	}
	return registry.RegistrarID(r.actor.GetId())
}

// requireSponsor says whether the acting registrar sponsors the object.
func (r *Context) requireSponsor(p *registry.Provenance, field, value string) error {
	if p.Sponsor != r.RegistrarID() {
		return Refuse(registry.CodeAuthorization, field, value, "the object is sponsored by another registrar")
	}
	return nil
}

// requireAccredited says whether the acting registrar may register under the TLD, and
// returns the registrar.
func (r *Context) requireAccredited(tld registry.DomainName) (*registry.Registrar, error) {
	registrar, found := r.tx.Registrar(r.RegistrarID())
	if found {
		for _, accredited := range registrar.TLDs {
			if accredited == tld {
				return registrar, nil
			}
		}
	}
	return nil, Refuse(registry.CodeAuthorization, "clID", string(r.RegistrarID()), "the registrar is not accredited for .%s", tld)
}
