package policy

import (
	"errors"
	"slices"

	"cadastre/registry"
)

// Names is the state that decides whether a name is free; *store.ReadTx implements it.
type Names interface {
	Lists
	Domain(name registry.DomainName) (*registry.Domain, bool)
	TLD(name registry.DomainName) (*registry.TLD, bool)
	TLDs() []*registry.TLD
	// RegisteredVariants returns up to limit other names with the same key.
	RegisteredVariants(tld, name registry.DomainName, common string, limit int) []registry.DomainName
	// IsAppliedFor reports whether an application for a name of the key is not decided.
	IsAppliedFor(tld registry.DomainName, common string) bool
	// IsInCase reports whether an open case is about the name.
	IsInCase(name registry.DomainName) bool
	// FeatureLevel returns the level by whose rules it is decided.
	FeatureLevel() uint32
}

// Wish is a name that somebody wants to have.
type Wish struct {
	TLD  *registry.TLD
	Name registry.DomainName
	// Registrar is the requesting registrar; "" for none in particular.
	Registrar registry.RegistrarID
	// PeriodYears is for how long, 0 for the minimum of the TLD.
	PeriodYears uint32
	// IDNTable and UName are the registrar's data for an internationalised name, or "". OnlyAsks
	// says that it may leave out the table where one is required.
	IDNTable, UName string
	OnlyAsks        bool
	// OpensReserved is set if a token, or an operator, opens reserved labels to it.
	OpensReserved bool
	// IsApplication is set if the name is applied for, or such an application is allocated: others
	// may have applied too.
	IsApplication bool
}

// Obstacle is the reason why a domain name cannot be registered.
type Obstacle uint8

// The obstacles, in the order in which they are looked for.
const (
	NoObstacle Obstacle = iota
	ObstacleTLD
	ObstacleForm
	ObstacleReserved
	ObstacleRegistered
	ObstacleCharacters
	ObstacleReservedVariant
	ObstaclePeriod
	ObstacleVariant
	ObstacleApplication
)

// unavailable is a refusal that carries its UnavailableReason.
type unavailable struct {
	obstacle Obstacle
	err      error
}

func (u *unavailable) Error() string { return u.err.Error() }
func (u *unavailable) Unwrap() error { return u.err }

// ObstacleOf returns what CheckName found, NoObstacle for nil.
func ObstacleOf(err error) Obstacle {
	if u, found := errors.AsType[*unavailable](err); found {
		return u.obstacle
	}
	return NoObstacle
}

// CheckName reports whether the name can be had, and what it is registered as. Registrations,
// applications, allocations, imports and all who only ask come here. When the phases of the TLD's
// launch give out names is another question.
func CheckName(names Names, w *Wish) (registry.IDN, error) {
	hinder := func(obstacle Obstacle, err error) (registry.IDN, error) {
		return registry.IDN{}, &unavailable{obstacle: obstacle, err: err}
	}
	if _, isTLD := names.TLD(w.Name); isTLD {
		return hinder(ObstacleTLD, &registry.Error{Code: registry.CodeObjectExists, Field: "name", Value: string(w.Name),
			Reason: "the name is a TLD of its own here, and names below it can be registered"})
	}
	if err := checkLabelOffered(names, w); err != nil {
		if IsReserved(names, w.TLD, w.Name.FirstLabel()) {
			return hinder(ObstacleReserved, err)
		}
		return hinder(ObstacleForm, err)
	}
	if err := checkOwnName(names, w); err != nil {
		return hinder(ObstacleReserved, err)
	}
	if _, found := names.Domain(w.Name); found {
		return hinder(ObstacleRegistered, &registry.Error{Code: registry.CodeObjectExists, Field: "name", Value: string(w.Name), Reason: "the name is registered"})
	}
	if names.IsInCase(w.Name) {
		return hinder(ObstacleReserved, &registry.Error{Code: registry.CodeParameterPolicy, Field: "name", Value: string(w.Name), Reason: "the name is reserved"})
	}
	tld := w.TLD
	if w.OnlyAsks && tld.Policy.IDNTableRequired {
		lenient := *tld
		lenient.Policy.IDNTableRequired = false
		tld = &lenient
	}
	named, err := IDNOf(tld, w.Name, w.IDNTable, w.UName)
	if err != nil {
		return hinder(ObstacleCharacters, err)
	}
	if !w.OpensReserved {
		if err := CheckReservedVariant(names, tld, w.Name, named); err != nil {
			return hinder(ObstacleReservedVariant, err)
		}
	}
	if _, err := PeriodYears(tld, w.PeriodYears); err != nil {
		return hinder(ObstaclePeriod, err)
	}
	if variants := VariantsOf(names, tld, w.Name, named); len(variants) > 0 {
		if err := CheckVariant(tld, w.Name, w.Registrar, variants); err != nil {
			return hinder(ObstacleVariant, err)
		}
	}
	if !w.IsApplication && names.IsAppliedFor(tld.Name, VariantKey(w.Name, named)) {
		return hinder(ObstacleApplication, &registry.Error{Code: registry.CodeStatusProhibits, Field: "name", Value: string(w.Name),
			Reason: "somebody applied for the name, or a variant of it, in an earlier phase of the launch, and the registry has not decided yet (RFC 8334 section 2.4)"})
	}
	return named, nil
}

func checkLabelOffered(names Names, w *Wish) error {
	if w.OpensReserved {
		return checkOffered(w.TLD, w.Name)
	}
	return CheckRegistrable(names, w.TLD, w.Name)
}

// maxVariants bounds how many variants are looked at: one that is not the registrar's own
// settles the matter, and who holds hundreds of one label gets no more.
const maxVariants = 256

// VariantsOf returns the registered variants of a name, the oldest first.
func VariantsOf(names Names, tld *registry.TLD, name registry.DomainName, of registry.IDN) []*registry.Domain {
	if !OffersIDNs(tld) {
		return nil
	}
	var all []*registry.Domain
	for _, variant := range names.RegisteredVariants(tld.Name, name, VariantKey(name, of), maxVariants) {
		if other, found := names.Domain(variant); found {
			all = append(all, other)
		}
	}
	slices.SortStableFunc(all, func(a, b *registry.Domain) int { return a.CreatedAt.Compare(b.CreatedAt) })
	return all
}
