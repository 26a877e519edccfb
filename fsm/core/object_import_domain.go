package core

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

func (m *importer) domain(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	name := registry.DomainName(o.GetKey())
	tld, found := m.tx.TLD(name.Parent())
	if !found {
		return 0, Refuse(registry.CodeParameterPolicy, "name", o.GetKey(), ".%s is no TLD of this registry", name.Parent())
	}
	have, found := m.tx.Domain(name)
	d, first, err := m.sourceDomain(tld, o, have)
	if err != nil {
		return 0, err
	}
	roid := d.ROID
	switch {
	case found && m.has(registry.LevelImportCorrection) && (have.ROID == roid || m.isImportedObject(have.ROID)):
		return m.correctDomain(tld, o, have, d)
	case first != nil && !found && m.has(registry.LevelRecreatedTLDLoss) && m.predatesTLD(first, tld.Name):
		help := " --help"
		if m.writer != nil { // the text in stored results must not change
			help = ""
		}
		m.lose(LossOtherData, "it was here before its TLD was removed, and comes back only into a following TLD: see cadastre import follow%s", help)
		return ImportDeleted, nil
	case first != nil && (!found || have.ROID != roid):
		return m.deletedDomain(o, d), nil
	case first != nil:
		return m.domainAgainAtLevel5(first, have, d), nil
	case !found && m.wasImportedAndDeleted(o):
		return m.staysDeleted(), nil
	}
	if err := cmp.Or(m.requireFree(tld, d), m.requireCurrency(tld, d.Sponsor), m.requireOwnRegistrant(o)); err != nil {
		return 0, err
	}
	if err := m.chargeCreate(tld, o, d); err != nil {
		return 0, err
	}
	m.reportUnpriced(tld, o, d)
	m.beginOverdue(tld, d)
	m.planned.domain = d
	m.linkVariants(o, d)
	if m.writer != nil {
		return ImportCreated, m.writer.putImportedDomain(tld, nil, d)
	}
	return ImportCreated, nil
}

// requireOwnRegistrant checks the registrant of a new name if the source does not provide it. That
// registrant must be a contact of the name's registrar, because no later run would correct it.
func (m *importer) requireOwnRegistrant(o *fsmpb.ImportedObject) error {
	id := o.GetDomain().GetRegistrant()
	if id == "" || omittedFacts(o)&FactRegistrant == 0 || !m.has(registry.LevelOneImport) {
		return nil
	}
	if c, found := m.tx.Contact(registry.ContactID(id)); !found || string(c.Sponsor) != o.GetSponsor() {
		return Refuse(registry.CodeObjectDoesNotExist, "registrant", id, "%s has no such contact", o.GetSponsor())
	}
	return nil
}

// chargeCreate has the registrar pay for a new name, if the import asks for that.
func (m *importer) chargeCreate(tld *registry.TLD, o *fsmpb.ImportedObject, d *registry.Domain) error {
	years := o.GetChargedYears()
	r := m.writer
	if years == 0 {
		return nil
	}
	quote := policy.Price(m.tx, tld, policy.Sale{Operation: registry.OperationCreate, Name: d.Name, Registrar: d.Sponsor, Years: years, At: m.now})
	if quote.List.IsPremium() && !o.GetPremium() {
		return Refuse(registry.CodeBilling, "name", string(d.Name), "the name has a premium price: pass --premium if the registrar has agreed to it")
	}
	registrar, found := m.tx.Registrar(d.Sponsor)
	if !found || r == nil {
		return nil
	}
	if err := r.requireCredit(tld, registrar, quote.Amount); err != nil {
		return err
	}
	row := r.charge(tld, d.Sponsor, store.LedgerCreate, d, years, quote.Amount, nil)
	d.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(m.now, tld.Policy.AddGraceDays), ChargeRow: row}}
	return nil
}

// deletedDomain returns the outcome for a name that existed here and has been deleted. If an import
// deleted it, that import's files contradict the current files, and nobody here has decided which
// are right.
func (m *importer) deletedDomain(o *fsmpb.ImportedObject, told *registry.Domain) ImportOutcome {
	if last := m.tx.LastVersionOf(told.ROID); last == nil || !last.Deleted || !isImported(last) {
		untaken := m.untakenFacts(told.ROID, FactTerm|FactRegistrant, func(v *store.Version) ImportFacts {
			_, differing := corrected(m.domainFacts(), v.Domain(), told, omittedFacts(o))
			return differing
		})
		if untaken != 0 {
			m.lose(LossOtherData, "it has been deleted here, and never had these values of the files: %s; "+
				"if they are right, have its registrar create it", untaken)
		}
		return m.deleted()
	}
	m.lose(LossOtherData, "an import deleted it while its TLD was following, and it is not imported again: if these files are right, have its registrar create it")
	return ImportDeleted
}

// sourceDomain returns the domain as the source has it, and its first version if it has been here.
func (m *importer) sourceDomain(tld *registry.TLD, o *fsmpb.ImportedObject, have *registry.Domain) (*registry.Domain, *store.Version, error) {
	name := registry.DomainName(o.GetKey())
	roid, first, err := m.identifyDomain(o, tld.Policy.ROIDSuffix, have)
	if err != nil {
		return nil, nil, err
	}
	c := o.GetDomain()
	d := &registry.Domain{
		Provenance: m.provenance(o, roid), Name: name, TLD: tld.Name, ExpiresAt: importedTime(o.GetExpiresAtMs()), Statuses: m.statuses(o),
		Transfer: m.transfer(o), ExpiryGraceEndsAt: importedTime(o.GetExpiryGraceEndsAtMs()), TTLs: m.ttls(tld, registry.KindDomain, c.GetTtls()),
		IDN: m.label(lenientForm(tld), name, c.GetIdnTable()),
	}
	if err := m.setPeriods(tld, d, o); err != nil {
		return nil, nil, err
	}
	// a lock that the source had lifted for a while applies again
	if d.HasRegistryLock = o.GetHasRegistryLock(); d.HasRegistryLock {
		locks := registry.CaseLocks()
		d.SetStatuses(slices.DeleteFunc(d.Statuses, func(s registry.Status) bool { return locks.Has(s) }), locks)
	}
	d.PausedAt = Earlier(importedTime(o.GetPausedAtMs()), m.now) // without a lock here, the periods go on from now
	m.linkContacts(tld, d, c)
	m.importDeadline(d, o.GetDeadline())
	m.linkServers(tld, d, c)
	m.setSecurity(tld, d, c)
	m.remarkOnEligibility(tld, d)
	m.setPrices(tld, d, o)
	return d, first, nil
}

// identifyDomain is identify, except that a read-back skips reading the history of a name that is
// here under its ROID. That search would be more than half of a read-back's work.
func (m *importer) identifyDomain(o *fsmpb.ImportedObject, suffix string, have *registry.Domain) (registry.ROID, *store.Version, error) {
	if m.isReadBack && m.has(registry.LevelImportCorrection) && have != nil && string(have.ROID) == cmp.Or(o.GetRoid(), derivedID(o)+"-"+suffix) {
		return have.ROID, nil, nil
	}
	return m.identify(o, suffix)
}

// label returns the IDN data under which the name is registered, and remarks on the rules for
// labels that the name breaks. A name that fits no IDN table still gets a variant key, so that
// others cannot register its variants.
func (m *importer) label(tld *registry.TLD, name registry.DomainName, table string) registry.IDN {
	m.tolerate(policy.CheckRegistrable(m.tx, m.tx.FeatureLevel(), tld, name))
	for _, other := range m.tx.TLDs() {
		if own := policy.OwnName(&other.Policy, name); own != "" {
			m.remark("taken over although the zone of .%s needs %s: see that the name is the registry's own", other.Name, own)
		}
	}
	if !idn.HasPrefix(name.FirstLabel()) {
		return registry.IDN{}
	}
	named, err := policy.IDNOf(tld, name, table, "")
	if err == nil {
		return named
	}
	m.tolerate(err)
	if named, err = policy.IDNOf(tld, name, "", ""); err == nil {
		return named
	}
	named = registry.IDN{Table: table}
	if set, err := policy.IDNSet(tld); err == nil {
		if label, err := idn.ULabel(name.FirstLabel()); err == nil {
			named.Key = set.Key(label)
		}
	}
	return named
}

// requireCurrency refuses a name for a registrar that could not pay for its renewals.
func (m *importer) requireCurrency(tld *registry.TLD, sponsor registry.RegistrarID) error {
	registrar, found := m.tx.Registrar(sponsor)
	// a dry run has not opened the account that the import would open
	if found && m.writer == nil && m.mayOpenAccount(registrar) {
		return nil
	}
	if found && !registrar.HasAccount(tld.Policy.Currency) && m.tx.FeatureLevel() >= registry.LevelGate {
		return Refuse(registry.CodeBilling, "currency", registrar.Currency,
			"the registrar's account is not in %s, the currency of .%s", tld.Policy.Currency, tld.Name)
	}
	return nil
}

// requireFree refuses a name to which somebody has a right here.
func (m *importer) requireFree(tld *registry.TLD, d *registry.Domain) error {
	_, isTLD := m.tx.TLD(d.Name)
	held, _ := policy.AuctionName(m.tx, d.Name)
	var reason string
	switch {
	case m.tx.HasDomain(d.Name):
		reason = "the name is registered here as another object"
	case isTLD || d.Name == tld.Policy.SacrificialDomain:
		reason = "the name is a TLD here, or kept for hosts of purged domains"
	case policy.OwnRecordUnder(&tld.Policy, d.Name) != "":
		reason = "the policy of the TLD has records at or below the name, which its delegation would hide: remove them from [[records]] first"
	case held != nil:
		reason = "the name is held for an auction"
	case m.tx.IsInCase(d.Name):
		reason = "an open case keeps the name from being registered"
	case m.tx.IsAppliedFor(tld.Name, policy.VariantKey(d.Name, d.IDN)):
		reason = "an application for the name, or a variant of it, is not decided"
	default:
		if variants := policy.VariantsOf(m.tx, tld, d.Name, d.IDN); len(variants) > 0 {
			m.tolerate(policy.CheckVariant(tld, d.Name, d.Sponsor, variants))
		}
		return nil
	}
	return Refuse(registry.CodeObjectExists, "name", string(d.Name), "%s", reason)
}

func importedPeriod(p *fsmpb.ImportedPeriod) (grace registry.GraceKind, phase registry.DeletionPhase) {
	switch registry.RGPStatus(p.GetStatus()) {
	case registry.RGPAddPeriod:
		grace = registry.GraceAdd
	case registry.RGPRenewPeriod:
		grace = registry.GraceRenew
	case registry.RGPAutoRenewPeriod:
		grace = registry.GraceAutoRenew
	case registry.RGPTransferPeriod:
		grace = registry.GraceTransfer
	case registry.RGPRedemptionPeriod:
		phase = registry.PhaseRedemption
	case registry.RGPPendingRestore:
		phase = registry.PhasePendingRestore
	case registry.RGPPendingDelete:
		phase = registry.PhasePendingDelete
	}
	return grace, phase
}

// setPeriods sets the domain's running grace periods and deletion phase from the source. The grace
// periods have no charge here, so a deletion refunds nothing.
func (m *importer) setPeriods(tld *registry.TLD, d *registry.Domain, o *fsmpb.ImportedObject) error {
	before := d.ExpiresAt // a transfer undoes automatic renewals
	for _, p := range o.GetPeriods() {
		grace, phase := importedPeriod(p)
		switch {
		case grace != 0:
			d.Graces = append(d.Graces, registry.Grace{Kind: grace, EndsAt: importedTime(p.GetEndsAtMs())})
		case d.Phase == registry.PhaseNone || d.Phase == registry.PhasePendingDelete || phase == registry.PhasePendingRestore:
			// of several phases, take the mildest
			d.Phase, d.PhaseEndsAt = phase, importedTime(p.GetEndsAtMs())
		}
		if grace == registry.GraceAutoRenew {
			before = policy.WithdrawYears(before, autoRenewYears)
		}
	}
	isDeleted, isRequested := d.Phase != registry.PhaseNone, d.Statuses.Has(registry.StatusPendingCreate)
	switch {
	case isDeleted && isRequested, d.Transfer.IsPending() && (isDeleted || isRequested):
		return Refuse(registry.CodeStatusProhibits, "statuses", "", "only one of a create, a transfer and a deletion can be pending (RFC 5731 section 2.3)")
	case isDeleted:
		d.Statuses = d.Statuses.With(registry.StatusPendingDelete)
		d.Graces = nil
		d.ExpiryGraceEndsAt = time.Time{}
	case d.Statuses.Has(registry.StatusPendingDelete):
		return Refuse(registry.CodeParameterMissing, "deletion_phase", "", "a domain that is being deleted is in one of the phases of RFC 3915")
	case d.Transfer.IsPending():
		d.Transfer.PeriodYears = yearsBetween(before, d.Transfer.ExpiresAt)
		m.reportAddedYear(before, d.Transfer)
	}
	if d.Phase == registry.PhasePendingRestore {
		d.RestoreRequestedAt = cmp.Or(importedTime(o.GetRestoreRequestedAtMs()), m.now)
		d.RedemptionEndsAt = cmp.Or(importedTime(o.GetRedemptionEndsAtMs()), policy.AddDays(d.RestoreRequestedAt, tld.Policy.RedemptionDays))
	}
	return nil
}

// reportAddedYear remarks on a pending transfer that adds no year in the source, unless the maximum
// term explains that. This is not a loss: the date is a forecast from the time of the request, and
// the source may add the year too.
func (m *importer) reportAddedYear(expiry time.Time, t *registry.Transfer) {
	isCapped := expiry.After(policy.AddYears(t.RequestedAt, policy.MaxTermYears-1))
	if m.has(registry.LevelImportedTransferYear) && !t.ExpiresAt.IsZero() && t.ExpiresAt.Year() <= expiry.Year() && !isCapped {
		m.remark("its pending transfer adds no year in the files; here it adds one, which is not charged")
	}
}

// yearsBetween returns the number of years from one expiry to another, at least 1 and at most
// policy.MaxTermYears.
func yearsBetween(from, to time.Time) uint32 {
	return uint32(min(max(1, to.Year()-from.Year()), policy.MaxTermYears))
}

// setSecurity sets the domain's DS records and keys. It keeps DS records with algorithms that new
// delegations may not use, but drops records that would make secondaries refuse the zone.
func (m *importer) setSecurity(tld *registry.TLD, d *registry.Domain, c *fsmpb.DomainCreate) {
	d.MaxSigLifeSeconds = c.GetMaxSigLifeSeconds()
	for _, input := range c.GetDs() {
		switch ds := delegationSignerFromProto(input); {
		case ds.DigestType == 0 || !ds.IsWellFormed(): // type 0 is reserved
			m.lose(LossDS, "without the DS record of key tag %d, whose digest has not the length of type %d", ds.KeyTag, ds.DigestType)
		case !hasSigner(d.DS, input):
			m.tolerate(policy.CheckDelegationSigner(tld, &ds))
			d.DS = append(d.DS, ds)
		}
	}
	for _, input := range c.GetKeys() {
		if key := publicKeyFromProto(input); !slices.ContainsFunc(d.Keys, func(have registry.PublicKey) bool { return have.SameAs(&key) }) {
			m.tolerate(policy.CheckPublicKey(tld, &key))
			d.Keys = append(d.Keys, key)
		}
	}
}

// putImportedDomain writes a domain; old is nil for a new one. A request that waited for the staff
// of the other registry gets a proposal, so that it waits for the staff here.
func (r *Context) putImportedDomain(tld *registry.TLD, old, d *registry.Domain) (err error) {
	pend := func(need registry.StaffNeed, by registry.RegistrarID, request *fsmpb.Command) {
		r.behalf = by
		request.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(by)}
		d.Pending, err = r.pend(tld, need, request)
		r.behalf = ""
	}
	switch {
	case r.isMirroring && d.Pending != nil: // the existing request goes on waiting
	case d.Statuses.Has(registry.StatusPendingCreate):
		create := &fsmpb.DomainCreate{Name: string(d.Name), Registrant: string(d.Registrant), PeriodYears: yearsBetween(d.CreatedAt, d.ExpiresAt)}
		pend(registry.NeedCreate, d.Sponsor, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}})
		if err == nil {
			d.Pending.Years = create.GetPeriodYears()
		}
	case d.Statuses.Has(registry.StatusPendingUpdate):
		pend(registry.NeedDelegation, d.Sponsor, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: &fsmpb.DomainUpdate{Name: string(d.Name)}}})
	case d.Transfer.IsPending() && r.needsStaff(tld, registry.NeedTransfer, d.Registrant):
		request := &fsmpb.DomainTransferRequest{Name: string(d.Name), PeriodYears: d.Transfer.PeriodYears}
		pend(registry.NeedTransfer, d.Transfer.Requester, &fsmpb.Command{Body: &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: request}})
	}
	if err != nil {
		return err
	}
	// earlier freezes do not extend its periods: it was not here then
	if len(r.FrozenTimes(d.TLD, d.CreatedAt)) > 0 {
		d.PeriodsAsOf = r.now
	}
	r.tx.AvoidROID(d.ROID)
	r.setDelegation(old, d)
	if old != nil && old.Sponsor != d.Sponsor {
		r.passSponsorToHosts(d, "")
	}
	// The hosts of a name that waits for staff go on waiting too.
	if _, waited := r.tx.Task(store.TaskHostsWait, string(d.Name)); !waited || (IsUngranted(d) && r.Has(registry.LevelGate)) {
		return nil
	}
	r.adoptHosts(d)
	for _, host := range r.tx.SubordinateHosts(d.Name, purgeSubordinateLimit) { // their glue waited for the domain
		r.MarkDirty(d.TLD, host)
	}
	return nil
}

// ImportedDelegation returns an imported domain with only the fields that determine its records in
// the zone. A dry run has nothing else to compare with the old zone.
func ImportedDelegation(tld *registry.TLD, o *fsmpb.ImportedObject) *registry.Domain {
	m := &importer{result: OK()}
	d := &registry.Domain{Name: registry.DomainName(o.GetKey()), Statuses: m.statuses(o)}
	if m.setPeriods(tld, d, o) == nil {
		m.linkServers(tld, d, o.GetDomain())
		m.setSecurity(tld, d, o.GetDomain())
	}
	return d
}

// lenientForm returns a copy of the TLD without the rules that apply only to registrars' commands.
// For example, a name that works with one name server goes on working.
func lenientForm(tld *registry.TLD) *registry.TLD {
	lenient := *tld
	lenient.Policy.KeyDataInterface = false
	lenient.Policy.IDNTableRequired = false
	lenient.Policy.MinNameServers = 0
	return &lenient
}

func hasSigner(have []registry.DelegationSigner, given *fsmpb.DelegationSigner) bool {
	record := delegationSignerFromProto(given)
	return slices.ContainsFunc(have, func(h registry.DelegationSigner) bool { return h.SameAs(&record) })
}
