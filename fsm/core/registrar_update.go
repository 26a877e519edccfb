package core

import (
	"bytes"
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxRegistrarCertificates leaves room for several systems and for rotation.
	maxRegistrarCertificates = 16
	// maxBarredCertificates is four whole sets; beyond that the oldest is forgotten.
	maxBarredCertificates = 4 * maxRegistrarCertificates
)

func (r *Context) registrarUpdate(c *fsmpb.RegistrarUpdate) (*fsmpb.Result, error) {
	old, found := r.tx.Registrar(registry.RegistrarID(c.GetId()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such registrar")
	}
	if c.GetUrl() != old.URL {
		if err := r.requireWebAddress(c.GetUrl()); err != nil {
			return nil, err
		}
	}
	next := *old
	setIf(&next.Name, c.Name)
	setIf(&next.Email, c.Email)
	setIf(&next.URL, c.Url)
	setIf(&next.IANAID, c.IanaId)
	setIf(&next.PasswordHash, c.PasswordHash)
	if err := cmp.Or(r.requireWholeTerms(old, c), r.changeAccounts(&next, c)); err != nil {
		return nil, err
	}
	if c.State != nil {
		next.State = registry.RegistrarState(c.GetState())
	}
	if c.GetDisable() {
		next.State = registry.RegistrarDisabled
	}
	next.AwaitsActivation = old.AwaitsActivation && (c.State == nil || next.State == registry.RegistrarTesting) && !c.GetDisable()
	if err := r.pinCertificates(&next, withOwnFingerprints(c.GetAddCertificateSha256(), c.GetAddOwnCertificates()), c.GetRemoveCertificateSha256()); err != nil {
		return nil, err
	}
	setIf(&next.House, c.House)
	describeIssuedCertificates(&next, c.GetIssuedCertificates())
	if err := cmp.Or(r.requireOnlyHouse(&next), r.registrarChanging(old, &next), r.describeOwnCertificates(&next, c.GetAddOwnCertificates())); err != nil {
		return nil, err
	}
	added, err := r.RequireTLDs(c.GetAddTlds())
	if err != nil {
		return nil, err
	}
	if err := r.requireNotMoving(old.ID, added); err != nil {
		return nil, err
	}
	if err := r.requireCurrencyOf(&next, added, old.TLDs); err != nil {
		return nil, err
	}
	next.TLDs = ChangeTLDs(old.TLDs, added, c.GetRemoveTlds())
	if added, err = r.RequireTLDs(c.GetAddThinTlds()); err != nil {
		return nil, err
	}
	next.ThinTLDs = ChangeTLDs(old.ThinTLDs, added, c.GetRemoveThinTlds())
	if next.Sources, err = r.sourcesAfter(old, c); err != nil {
		return nil, err
	}
	changePublic(&next.Public, c.GetPublic())
	setIf(&next.QueryRate, c.QueryRate)
	setIf(&next.TransformRate, c.TransformRate)
	setIf(&next.ChangeLimit, c.ChangeLimit)
	setIf(&next.NoAutomation, c.NoAutomation)
	next.UpdatedAt = r.now
	r.watchBalance(next.ID, cmp.Or(c.GetAccountCurrency(), next.Currency))
	r.tx.PutRegistrar(&next)
	r.onRegistrarStateChanged(old, &next)
	return OK(), r.registrarChanged(&next, c)
}

func setIf[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

// pinCertificates changes the certificates of a registrar. Its own people cannot bring back one that staff have taken away.
func (r *Context) pinCertificates(registrar *registry.Registrar, add, remove [][]byte) error {
	before := registrar.CertificateSHA256
	registrar.CertificateSHA256 = changeCertificates(before, add, remove)
	if len(registrar.CertificateSHA256) > maxRegistrarCertificates {
		return Refuse(registry.CodeParameterPolicy, "certificate", "", "a registrar has at most %d certificates", maxRegistrarCertificates)
	}
	if !r.Has(registry.LevelCertificatePins) {
		return nil
	}
	registrar.PinsCertificates = registrar.PinsCertificates || len(registrar.CertificateSHA256) < len(before)
	if r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		barred := changeCertificates(changeCertificates(registrar.BarredCertificates, remove, nil), nil, add)
		registrar.BarredCertificates = barred[max(0, len(barred)-maxBarredCertificates):]
		return nil
	}
	if slices.ContainsFunc(add, func(fp []byte) bool { return hasFingerprint(registrar.BarredCertificates, fp) }) {
		return Refuse(registry.CodeAuthorization, "certificate", "", "the registry has withdrawn this certificate: ask its staff for a new one")
	}
	return nil
}

func hasFingerprint(list [][]byte, fp []byte) bool {
	return slices.ContainsFunc(list, func(other []byte) bool { return bytes.Equal(other, fp) })
}

func changeCertificates(have, add, remove [][]byte) [][]byte {
	var out [][]byte
	for _, fp := range have {
		if !hasFingerprint(remove, fp) {
			out = append(out, fp)
		}
	}
	for _, fp := range add {
		if !hasFingerprint(out, fp) {
			out = append(out, fp)
		}
	}
	return out
}

func ChangeTLDs(have, add []registry.DomainName, remove []string) []registry.DomainName {
	var out []registry.DomainName
	for _, tld := range have {
		if !slices.Contains(remove, string(tld)) {
			out = append(out, tld)
		}
	}
	for _, tld := range add {
		if !slices.Contains(out, tld) {
			out = append(out, tld)
		}
	}
	slices.Sort(out)
	return out
}
