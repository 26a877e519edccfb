package core

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An import takes over the objects of another registry as they are. If an object breaks a rule for
// new objects, it gets a remark and is not refused. An object that anything but an import has
// changed here is never replaced. Nothing is charged and nobody gets a message.

// ImportOutcome is the outcome of importing one object. The numbers are stored.
type ImportOutcome uint8

// The outcomes.
const (
	ImportCreated ImportOutcome = 1 // or completed
	ImportPresent ImportOutcome = 2
	ImportDeleted ImportOutcome = 3 // it was imported before and deleted since
	ImportRefused ImportOutcome = 4
	// ImportCorrected is for an object that took other values of the file.
	ImportCorrected ImportOutcome = 5
	// ImportRemoved is for an object that the source of a following TLD no longer has.
	ImportRemoved ImportOutcome = 6
	// ImportOtherID is added for a contact that is here under OtherContactID.
	ImportOtherID ImportOutcome = 0x80
)

// objectImportVerb is the protobuf field number of the object_import command.
const objectImportVerb = 310

func isImported(v *store.Version) bool { return v.VerbNumber == objectImportVerb }

// wrote reports whether an import wrote the version, so that another import may replace it.
func (m *importer) wrote(v *store.Version) bool {
	return isImported(v) || (m.has(registry.LevelOneImport) && (isByAnyImport(v) || CauseVerb(&v.Cause) == "host_import"))
}

// importer imports or checks the objects of one command, one after another. For each object it
// decides first and writes last, so that a refused object leaves nothing behind.
//
// In the import code, have is the object as it is stored here, and told is the object as the source
// has it.
type importer struct {
	// rules are needed only to import into a following TLD.
	rules *Rules
	tx    *store.ReadTx
	now   time.Time
	// writer is nil in a check, which writes nothing. A check assumes that the objects that an
	// object refers to will have been imported before it.
	writer *Context
	// isReadBack is set in the check at the end of an import, which makes no such assumption.
	isReadBack bool
	result     *fsmpb.Result
	// mirror is set for a following TLD.
	mirror *mirror
	// dryRun and planned are about the current object. dryRun is nil outside a dry run.
	dryRun  *fsmpb.ImportDryRun
	planned plannedObject
}

func (r *Context) objectImport(c *fsmpb.ObjectImport) (*fsmpb.Result, error) {
	r.party = ByImport
	return (&importer{rules: r.rules, tx: &r.tx.ReadTx, now: r.now, writer: r}).run(c)
}

// CheckImport returns the result that a valid command would have, and writes nothing.
func (rules *Rules) CheckImport(tx *store.ReadTx, c *fsmpb.ObjectImport) *fsmpb.Result {
	return (&importer{rules: rules, tx: tx, now: tx.Now()}).check(c)
}

// ReadBackImport compares the objects of a command with the stored objects. If the result says that
// an object would be created, corrected or removed, the stored state differs from the source.
func (rules *Rules) ReadBackImport(tx *store.ReadTx, c *fsmpb.ObjectImport) *fsmpb.Result {
	return (&importer{rules: rules, tx: tx, now: tx.Now(), isReadBack: true}).check(c)
}

func (m *importer) check(c *fsmpb.ObjectImport) *fsmpb.Result {
	result, err := m.run(c)
	if err != nil {
		return Refusal(err)
	}
	return result
}

func (m *importer) run(c *fsmpb.ObjectImport) (*fsmpb.Result, error) {
	if err := m.beginMirror(c.GetSource()); err != nil {
		return nil, err
	}
	m.result = OK()
	for _, o := range c.GetObjects() {
		remarks := len(m.result.GetErrors())
		m.planned = plannedObject{}
		if m.writer == nil {
			m.dryRun = o.GetDryRun()
		}
		outcome, err := m.object(o)
		if err != nil {
			outcome = ImportRefused
			m.result.Errors = m.result.GetErrors()[:remarks]
			m.lose("", "%s", errorRule(err))
		}
		m.result.Imported = append(m.result.Imported, byte(outcome))
		if m.dryRun != nil {
			m.result.Forecasts = append(m.result.Forecasts, m.forecast(o, outcome))
		}
	}
	return m.result, nil
}

func (m *importer) object(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	for _, id := range []string{o.GetSponsor(), o.GetTransfer().GetRequester(), o.GetTransfer().GetLosing()} {
		if id == "" || m.writer == nil {
			continue
		}
		if _, found := m.tx.Registrar(registry.RegistrarID(id)); !found {
			return 0, Refuse(registry.CodeObjectDoesNotExist, "clID", id, "there is no such registrar")
		}
	}
	m.reportMissingGlue(o)
	if m.mirror != nil {
		outcome, err := m.mirror.take(o)
		if err != nil || !m.has(registry.LevelSourceLimits) {
			return outcome, err
		}
		return m.mirror.recordSource(o, outcome), nil
	}
	switch registry.ObjectKind(o.GetKind()) {
	case registry.KindRegistrar:
		return m.registrar(o)
	case registry.KindContact:
		return m.contact(o)
	case registry.KindHost:
		return m.host(o)
	default:
		return m.domain(o)
	}
}

// remark adds a remark about the current object.
func (m *importer) remark(format string, args ...any) *fsmpb.FieldError {
	remark := &fsmpb.FieldError{Object: uint32(len(m.result.GetImported())), Reason: fmt.Sprintf(format, args...)}
	m.result.Errors = append(m.result.Errors, remark)
	return remark
}

// lose records a loss: a way in which the current object differs here from what it was in the
// source.
func (m *importer) lose(loss ImportLoss, format string, args ...any) *fsmpb.FieldError {
	finding := m.remark(format, args...)
	finding.Field = string(loss)
	finding.IsLoss = true
	return finding
}

func (m *importer) has(level uint32) bool { return m.tx.FeatureLevel() >= level }

// tolerate adds a remark if the current object breaks a rule that a new object would have to keep.
// broken may be nil.
func (m *importer) tolerate(broken error) {
	if broken != nil {
		m.remark("taken over although %s", errorRule(broken))
	}
}

func errorRule(err error) string {
	refused, is := errors.AsType[*registry.Error](err)
	switch {
	case !is:
		return err.Error()
	case refused.Value == "" || refused.Field == "name":
		return refused.Reason
	default:
		return fmt.Sprintf("%s (%s %s)", refused.Reason, refused.Field, refused.Value)
	}
}

// present is the outcome for an object that is here already.
func (m *importer) present(isSame bool) ImportOutcome {
	if !isSame {
		m.lose(LossOtherData, "it is here already with other data, which stays")
	}
	return ImportPresent
}

func (m *importer) deleted() ImportOutcome {
	m.remark("it was here before and has been deleted or renamed since")
	return ImportDeleted
}

func importedTime(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

func (m *importer) provenance(o *fsmpb.ImportedObject, roid registry.ROID) registry.Provenance {
	return registry.Provenance{
		ROID: roid, Sponsor: registry.RegistrarID(o.GetSponsor()), Creator: registry.RegistrarID(cmp.Or(o.GetCreator(), o.GetSponsor())),
		CreatedAt: cmp.Or(importedTime(o.GetCreatedAtMs()), m.now), Updater: registry.RegistrarID(o.GetUpdater()),
		UpdatedAt: importedTime(o.GetUpdatedAtMs()), TransferredAt: importedTime(o.GetTransferredAtMs()),
	}
}

// statuses returns the statuses of an imported object that are kept, which are those that somebody
// can remove again here. It reports the others as a loss.
func (m *importer) statuses(o *fsmpb.ImportedObject) registry.Statuses {
	var kept registry.Statuses
	kind := registry.ObjectKind(o.GetKind())
	isRequested := o.GetTransfer().GetStatus() == uint32(registry.TransferPending)
	if kind != registry.KindHost && isRequested && !isTransferLocked(o) && !m.isTransferToSponsor(o) {
		kept = kept.With(registry.StatusPendingTransfer)
	}
	for _, s := range o.GetStatuses() {
		switch status := registry.Status(s); {
		case status == registry.StatusPendingTransfer && (kind == registry.KindHost || isRequested):
			// a host has this status only through its domain
		case status == registry.StatusPendingUpdate && kind == registry.KindDomain && !isRequested && !isCreateOrDeletePending(o):
			kept = kept.With(status)
			m.remark("no file says what its pending update would change: it waits for staff and ends as refused, and its registrar sends it again")
		case registry.IsClientStatus(kind, status), registry.IsServerStatus(kind, status),
			kind == registry.KindDomain && (status == registry.StatusPendingCreate || status == registry.StatusPendingDelete):
			kept = kept.With(status)
		default:
			m.lose(LossStatuses, "without the status %s: it is none of a %s here, or what waits is not told", s, kind)
		}
	}
	return kept
}

// isCreateOrDeletePending reports whether the create or the deletion of a domain is pending.
func isCreateOrDeletePending(o *fsmpb.ImportedObject) bool {
	isPhase := func(p *fsmpb.ImportedPeriod) bool { _, phase := importedPeriod(p); return phase != registry.PhaseNone }
	return slices.Contains(o.GetStatuses(), string(registry.StatusPendingCreate)) || slices.ContainsFunc(o.GetPeriods(), isPhase)
}

// isTransferLocked reports whether the registry forbids transfers of the object. If a transfer were
// imported as pending all the same, it would complete by itself.
func isTransferLocked(o *fsmpb.ImportedObject) bool {
	return o.GetHasRegistryLock() || slices.Contains(o.GetStatuses(), string(registry.StatusServerTransferProhibited))
}

func (m *importer) transfer(o *fsmpb.ImportedObject) *registry.Transfer {
	t := o.GetTransfer()
	if t == nil {
		return nil
	}
	transfer := &registry.Transfer{
		Status: registry.TransferStatus(t.GetStatus()), Requester: registry.RegistrarID(t.GetRequester()), RequestedAt: importedTime(t.GetRequestedAtMs()),
		Losing: registry.RegistrarID(t.GetLosing()), ActAt: importedTime(t.GetActAtMs()), ExpiresAt: importedTime(t.GetExpiresAtMs()),
	}
	// A deposit names the registrar that acted, and for a cancelled transfer that is the requester.
	if transfer.IsPending() || transfer.Losing == "" || transfer.Losing == transfer.Requester {
		transfer.Losing = registry.RegistrarID(o.GetSponsor())
	}
	if transfer.IsPending() && isTransferLocked(o) {
		m.lose(LossTransfer, "its pending transfer is cancelled: the registry forbids it (RFC 5731 section 2.3)")
		return ended(transfer, registry.TransferServerCancelled, m.now, time.Time{})
	}
	if transfer.IsPending() && m.isTransferToSponsor(o) {
		m.lose(LossTransfer, "its pending transfer is cancelled: the registrar that asks for it sponsors it already")
		return ended(transfer, registry.TransferServerCancelled, m.now, time.Time{})
	}
	return transfer
}

// isTransferToSponsor reports whether the object would go to the registrar that has it, as when two
// registrars are mapped to one.
func (m *importer) isTransferToSponsor(o *fsmpb.ImportedObject) bool {
	return o.GetTransfer().GetRequester() == o.GetSponsor() && (m.tx == nil || m.tx.FeatureLevel() >= registry.LevelGate)
}

// ttls returns the imported TTLs if the TLD allows them, and otherwise reports a loss. Key
// rollovers and signatures rely on the TLD's bounds.
func (m *importer) ttls(tld *registry.TLD, kind registry.ObjectKind, input []*fsmpb.TTL) registry.TTLs {
	ttls, err := changeTTLs(tld, kind, nil, input)
	if err != nil {
		m.lose(LossTTLs, "without its TTLs: %s", errorRule(err))
	}
	return ttls
}

// registrar imports a registrar. A new registrar can do nothing until an operator has given it
// credentials and enabled it.
func (m *importer) registrar(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	id := registry.RegistrarID(o.GetKey())
	c := o.GetRegistrar()
	if have, found := m.tx.Registrar(id); found {
		if opened := m.openAccount(have, c); opened != nil {
			m.correctRegistrar(opened, c)
			return ImportCorrected, nil
		}
		return m.correctRegistrar(have, c), nil
	}
	roid, _, err := m.identify(o, operatorROIDSuffix)
	if err := cmp.Or(err, requireCurrency(m.tx, m.tx.FeatureLevel(), c.GetCurrency())); err != nil || m.writer == nil {
		return ImportCreated, err
	}
	tlds, err := m.writer.RequireTLDs(c.GetTlds())
	if err != nil {
		return 0, err
	}
	p := m.provenance(o, roid)
	registrar := &registry.Registrar{
		ID: id, ROID: roid, Name: c.GetName(), Email: c.GetEmail(), URL: c.GetUrl(), IANAID: c.GetIanaId(), State: registry.RegistrarDisabled,
		AwaitsActivation: true, TLDs: tlds, Currency: c.GetCurrency(), CreatedAt: p.CreatedAt, UpdatedAt: cmp.Or(p.UpdatedAt, p.CreatedAt),
	}
	changePublic(&registrar.Public, c.GetPublic())
	m.writer.tx.AvoidROID(roid)
	m.writer.tx.PutRegistrar(registrar)
	return ImportCreated, nil
}
