package policy

import (
	"errors"
	"slices"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// Names is the state that decides whether a name is free; *store.ReadTx implements it.
type Names interface {
	Lists
	Releases
	Clock
	Domain(name registry.DomainName) (*registry.Domain, bool)
	HasDomain(name registry.DomainName) bool
	TLD(name registry.DomainName) (*registry.TLD, bool)
	TLDs() []*registry.TLD
	// RegisteredVariants returns up to limit other registered names whose variant key is common.
	RegisteredVariants(tld, name registry.DomainName, common string, limit int) []registry.DomainName
	// VariantOrigin returns a ROID that is the same for names that were registered as variants of
	// each other.
	VariantOrigin(d *registry.Domain) registry.ROID
	// ReservedVariantClass returns the strictest class of the listed internationalised labels whose
	// variant key is common.
	ReservedVariantClass(tld registry.DomainName, common string) registry.ReservedClass
	// IsRekeying reports whether RegisteredVariants and VariantsInCases may miss names, because the tables have just changed.
	IsRekeying(tld registry.DomainName) bool
	Registrar(id registry.RegistrarID) (*registry.Registrar, bool)
	// IsAppliedFor reports whether there is an undecided application for a name whose variant key
	// is common.
	IsAppliedFor(tld registry.DomainName, common string) bool
	// IsInCase reports whether an open case is about the name.
	IsInCase(name registry.DomainName) bool
	// IsInKnownCase is like IsInCase, but leaves out secret cases.
	IsInKnownCase(name registry.DomainName) bool
	HasOpenCases() bool
	// VariantsInCases returns up to limit internationalised names of open cases whose variant key
	// is common.
	VariantsInCases(tld registry.DomainName, common string, limit int) []registry.DomainName
	// LostSalesOfVariants returns the names that are kept after a restore, and whose variant key is common.
	LostSalesOfVariants(tld registry.DomainName, common string) []registry.LostSale
	// FeatureLevel returns the feature level whose rules apply.
	FeatureLevel() uint32
}

// NameRequest is a name that somebody wants to have.
type NameRequest struct {
	TLD  *registry.TLD
	Name registry.DomainName
	// Registrar is the requesting registrar; "" for none in particular.
	Registrar registry.RegistrarID
	// PeriodYears is the period of the registration, or 0 for the minimum of the TLD.
	PeriodYears uint32
	// IDNTable and UName are the registrar's data for an internationalised name, or "". OnlyAsks is
	// set for a mere query, which may leave out the table even where the TLD requires it.
	IDNTable, UName string
	OnlyAsks        bool
	// OpensReserved is set if a token or an operator allows the request to have a reserved label.
	OpensReserved bool
	// Token is an allocation token that CheckToken has accepted, or nil.
	Token *registry.AllocationToken
	// IsAfterDrop asks as if the name's registration had been purged and any auction were over.
	IsAfterDrop bool
	// IsAnnouncement asks what can be told ahead of time, and so leaves out secret cases.
	IsAnnouncement bool
	// IsApplication is set if the name is applied for, or such an application is allocated: others
	// may have applied too.
	IsApplication bool
	// IsImport is set if the name is registered already, in the registry that it comes from. The
	// rules of CheckLabelRules are for new names only.
	IsImport bool
	// IsTaken is set if the name is already kept for the registrar, as it is while its registration
	// waits for staff. Only the rules on its label are checked then.
	IsTaken bool
}

// UnavailableReason is the reason why a domain name cannot be registered.
type UnavailableReason uint8

// The obstacles, in the order in which they are looked for.
const (
	Available UnavailableReason = iota
	UnavailableTLD
	UnavailableForm
	UnavailableReserved
	UnavailableBlocked
	UnavailableRegistered
	UnavailableCharacters
	UnavailableShort
	UnavailableLong
	UnavailableDigits
	UnavailableReservedVariant
	UnavailablePeriod
	UnavailableRekeying
	UnavailableVariant
	UnavailableApplication
	UnavailableAuction
)

// unavailable is a refusal that carries its UnavailableReason.
type unavailable struct {
	reason UnavailableReason
	err    error
}

func (u *unavailable) Error() string { return u.err.Error() }
func (u *unavailable) Unwrap() error { return u.err }

// ReasonOf returns the reason in an error of CheckName, and Available for nil.
func ReasonOf(err error) UnavailableReason {
	if u, found := errors.AsType[*unavailable](err); found {
		return u.reason
	}
	return Available
}

// CheckName returns an error unless the name can be registered, and otherwise the IDN data with
// which it would be registered. Registrations, applications, allocations and mere queries all call
// it; imports of objects call only CheckRegistrable. It does not check whether the present phase of
// the TLD's launch gives out names.
func CheckName(names Names, req *NameRequest) (registry.IDN, error) {
	hinder := func(reason UnavailableReason, err error) (registry.IDN, error) {
		return registry.IDN{}, &unavailable{reason: reason, err: err}
	}
	if _, isTLD := names.TLD(req.Name); isTLD {
		return hinder(UnavailableTLD, &registry.Error{Code: registry.CodeObjectExists, Field: "name", Value: string(req.Name),
			Reason: "the name is a TLD of its own here, and names below it can be registered"})
	}
	if err := checkLabelOffered(names, req); err != nil {
		return registry.IDN{}, err
	}
	if err := checkOwnName(names, req); err != nil {
		return hinder(UnavailableReserved, err)
	}
	if names.HasDomain(req.Name) && !req.IsAfterDrop && !req.IsTaken {
		return hinder(UnavailableRegistered,
			&registry.Error{Code: registry.CodeObjectExists, Field: "name", Value: string(req.Name), Reason: "the name is registered"})
	}
	if err := checkNotInCase(names, req); err != nil && !req.IsTaken {
		return registry.IDN{}, err
	}
	tld := req.TLD
	if req.OnlyAsks && tld.Policy.IDNTableRequired {
		lenient := *tld
		lenient.Policy.IDNTableRequired = false
		tld = &lenient
	}
	named, err := IDNOf(tld, req.Name, req.IDNTable, req.UName)
	if err != nil {
		return hinder(UnavailableCharacters, err)
	}
	if named.Key != "" && !req.IsImport && names.FeatureLevel() >= registry.LevelNonJoiners {
		if err := idn.CheckNonJoiners(idn.Display(req.Name.FirstLabel())); err != nil {
			return hinder(UnavailableCharacters, labelError(req.Name, err))
		}
	}
	if err := CheckLabelRules(tld, req.Name); err != nil && !req.IsImport {
		return registry.IDN{}, err
	}
	if err := CheckReservedVariant(names, names.FeatureLevel(), tld, req.Name, named, req.OpensReserved); err != nil {
		return registry.IDN{}, err
	}
	if req.IsTaken {
		return named, nil
	}
	if _, err := PeriodYears(tld, req.PeriodYears); err != nil {
		return hinder(UnavailablePeriod, err)
	}
	if err := CheckVariantsKnown(names, tld, req.Name); err != nil {
		return hinder(UnavailableRekeying, err)
	}
	if variants := VariantsOf(names, tld, req.Name, named); len(variants) > 0 {
		if err := CheckVariant(tld, req.Name, req.Registrar, variants); err != nil {
			return hinder(UnavailableVariant, err)
		}
		if err := checkAllocatable(names.FeatureLevel(), req, named, variants); err != nil {
			return hinder(UnavailableVariant, err)
		}
	}
	if !req.IsApplication && names.IsAppliedFor(tld.Name, VariantKey(req.Name, named)) {
		return hinder(UnavailableApplication, &registry.Error{Code: registry.CodeStatusProhibits, Field: "name", Value: string(req.Name),
			Reason: "somebody applied for the name, or a variant of it, in an earlier phase of the launch, and the registry has not decided yet (RFC 8334 section 2.4)"})
	}
	if err := checkNotInAuction(names, req, named); err != nil {
		return registry.IDN{}, err
	}
	isOfOther := func(sale registry.LostSale) bool { return sale.Registrar != req.Registrar }
	if !req.IsImport && slices.ContainsFunc(names.LostSalesOfVariants(tld.Name, VariantKey(req.Name, named)), isOfOther) {
		return hinder(UnavailableReserved, &registry.Error{Code: registry.CodeParameterPolicy, Field: "name", Value: string(req.Name),
			Reason: "the name was sold before the registry was restored, and is kept for the registrar that sold it"})
	}
	return named, nil
}

// checkNotInCase refuses a name that an open case keeps. A secret case causes this refusal only for
// somebody who would otherwise get the name.
func checkNotInCase(names Names, req *NameRequest) error {
	kept := KeptByCases(names, req.TLD, req.Name)
	if len(kept) == 0 || (req.IsImport && kept[0] != req.Name) {
		return nil
	}
	if !slices.ContainsFunc(kept, names.IsInKnownCase) {
		if err := checkNotInAuction(names, req, registry.IDN{}); err != nil || req.IsAnnouncement {
			return err
		}
	}
	return &unavailable{
		reason: UnavailableReserved, err: &registry.Error{Code: registry.CodeParameterPolicy, Field: "name", Value: string(req.Name), Reason: "the name is reserved"},
	}
}

// KeptByCases returns the name if an open case keeps it, followed by the name's unregistered
// variants that an open case keeps. The variants count because whoever registered the name would
// keep everybody else from them.
func KeptByCases(names Names, tld *registry.TLD, name registry.DomainName) (kept []registry.DomainName) {
	if names.IsInCase(name) {
		kept = append(kept, name)
	}
	if !OffersIDNs(tld) || !names.HasOpenCases() || names.FeatureLevel() < registry.LevelReservedVariants {
		return kept
	}
	common := VariantKeyOf(tld, name)
	if set, err := IDNSet(tld); err != nil || !set.MayHaveVariants(common) {
		return kept
	}
	plain := registry.DomainName(common) + "." + tld.Name // an ASCII label is its own key
	for _, other := range append(names.VariantsInCases(tld.Name, common, maxVariants), plain) {
		if other == name || VariantKeyOf(tld, other) != common || !names.IsInCase(other) {
			continue
		}
		if _, isRegistered := names.Domain(other); !isRegistered {
			kept = append(kept, other)
		}
	}
	return kept
}

func checkLabelOffered(names Names, req *NameRequest) error {
	class := ReservedClassOf(names, names.FeatureLevel(), req.TLD, req.Name.FirstLabel())
	switch err := checkOffered(names.FeatureLevel(), req.TLD, req.Name); {
	case err == nil:
		return checkNotWithheld(req.Name, class, req.OpensReserved)
	case class != registry.NotReserved:
		return &unavailable{reason: UnavailableReserved, err: err}
	default:
		return &unavailable{reason: UnavailableForm, err: err}
	}
}

// maxVariants limits how many variants are looked at. A single variant that is not the registrar's
// own settles the matter, and whoever holds hundreds of variants of one label gets no more.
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
