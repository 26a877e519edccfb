package core

import (
	"slices"

	"cadastre/registry"
)

// changeStatuses adds and removes what a registrar asked for on an object of the kind.
// Only client statuses can be set; adding one that is there or removing one that is not
// fails (RFC 5731 section 3.2.5).
func changeStatuses(kind registry.ObjectKind, have registry.Statuses, add, remove []string) (registry.Statuses, error) {
	next := have
	for _, s := range remove {
		status := registry.Status(s)
		if !registry.IsClientStatus(kind, status) {
			return nil, Refuse(registry.CodeParameterPolicy, "status", s, "only client statuses of %s can be removed by its registrar", withArticle(kind))
		}
		if !have.Has(status) {
			return nil, Refuse(registry.CodeParameterPolicy, "status", s, "the status to remove is not set")
		}
		next = next.Without(status)
	}
	for _, s := range add {
		status := registry.Status(s)
		if !registry.IsClientStatus(kind, status) {
			return nil, Refuse(registry.CodeParameterPolicy, "status", s, "only client statuses of %s can be set by its registrar", withArticle(kind))
		}
		if next.Has(status) {
			return nil, Refuse(registry.CodeParameterPolicy, "status", s, "the status to add is set already")
		}
		next = next.With(status)
	}
	return next, nil
}

// requireUpdatable says whether the statuses admit an update. While clientUpdateProhibited is
// set, only an update that lifts it does anything (RFC 5731 sections 2.3 and 3.2.5): from
// registry.LevelUnlockAndUpdate on together with whatever the other statuses allow, below alone.
func (r *Context) requireUpdatable(have registry.Statuses, onlyStatuses bool, add, remove []string) error {
	if forbidding := FirstOf(have, registry.StatusServerUpdateProhibited, registry.StatusPendingDelete, registry.StatusPendingTransfer,
		registry.StatusPendingUpdate, registry.StatusPendingCreate); forbidding != "" {
		return Refuse(registry.CodeStatusProhibits, "status", string(forbidding), "the status forbids updates")
	}
	lock := string(registry.StatusClientUpdateProhibited)
	if !have.Has(registry.StatusClientUpdateProhibited) {
		return nil
	}
	if !r.Has(registry.LevelUnlockAndUpdate) {
		return requireOnlyUnlock(onlyStatuses, add, remove)
	}
	if slices.Contains(remove, lock) && !slices.Contains(add, lock) {
		return nil
	}
	return Refuse(registry.CodeStatusProhibits, "status", lock, "while it is set, an update has to remove it, alone or with other changes (RFC 5731 section 2.3)")
}

// requireDeletable says whether the statuses admit a deletion.
func requireDeletable(have registry.Statuses) error {
	forbidding := FirstOf(have, registry.StatusClientDeleteProhibited, registry.StatusServerDeleteProhibited,
		registry.StatusPendingDelete, registry.StatusPendingTransfer, registry.StatusPendingUpdate, registry.StatusPendingCreate)
	if forbidding != "" {
		return Refuse(registry.CodeStatusProhibits, "status", string(forbidding), "the status forbids deletion")
	}
	return nil
}

// FirstOf returns the first of the wanted statuses that is set, or "".
func FirstOf(have registry.Statuses, wanted ...registry.Status) registry.Status {
	for _, status := range wanted {
		if have.Has(status) {
			return status
		}
	}
	return ""
}

func withArticle(kind registry.ObjectKind) string {
	if kind == registry.KindOrg {
		return "an organisation"
	}
	return "a " + kind.String()
}
