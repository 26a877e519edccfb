package epp

import (
	"cmp"
	"context"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainCheck is <check> of domains (RFC 5731 section 3.1.1).
func (c *call) domainCheck(ctx context.Context, q *eppxml.DomainCheck) (*commandResult, error) {
	if err := checkCount(len(q.Names)); err != nil {
		return nil, err
	}
	fees, err := askedFees(c.extensions.feeCheck)
	if err != nil {
		return nil, err
	}
	phase, err := c.checkedPhase()
	if err != nil {
		return nil, err
	}
	var feeData *eppxml.FeeChkData
	results := make([]eppxml.CheckResult, 0, len(q.Names))
	err = c.view(ctx, func(tx *store.ReadTx) error {
		if phase != nil {
			if err := requirePhaseOfAll(tx, q.Names, *phase); err != nil {
				return err
			}
		}
		results = results[:0]
		for _, name := range q.Names {
			results = append(results, checked(name, c.domainUnavailable(tx, name)))
		}
		if fees != nil {
			var err error
			feeData, err = c.checkFees(tx, fees, results)
			return err
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	a := ok(eppxml.AppendDomainChkData(nil, results))
	if feeData != nil {
		a.extensions = append(a.extensions, extensionData{uri: eppxml.NSFee, xml: eppxml.AppendFeeChkData(nil, feeData)})
	}
	return a, nil
}

// domainUnavailable says why the name cannot be registered now, "" if it can.
func (c *call) domainUnavailable(tx *store.ReadTx, given string) string {
	name, err := registry.ParseDomainName(given)
	if err != nil {
		return syntaxReason(given)
	}
	if _, isTLD := tx.TLD(name); isTLD {
		return reasonIsTLD
	}
	tld, inside := tx.TLDOf(name)
	if !inside {
		return reasonOutside
	}
	if name.Parent() != tld.Name {
		return reasonTooDeep
	}
	if _, mismatch := c.checkedToken(tx, tld, name); mismatch && !tx.HasDomain(name) {
		return reasonTokenMismatch
	}
	obstacle := c.obstacle(tx, tld, name)
	switch {
	case (obstacle == policy.Available || obstacle > policy.UnavailableRegistered) && !c.isOpen(tx, tld):
		return reasonNotOpen
	case obstacle == policy.UnavailableRegistered || obstacle == policy.UnavailableAuction:
		return cmp.Or(dropReason(tx, tld, name), obstacleReason(obstacle))
	case obstacle != policy.Available:
		return obstacleReason(obstacle)
	default:
		return c.registrarObstacle(tx, tld, name)
	}
}

// registrarObstacle says why the asking registrar cannot register a name that can be had, "" if it can.
func (c *call) registrarObstacle(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) string {
	registrar, found := tx.Registrar(c.registrar)
	switch {
	case !found || !slices.Contains(registrar.TLDs, tld.Name):
		return reasonNotAccredited
	case registrar.State != registry.RegistrarActive:
		return reasonSuspended
	case c.extensions.feeCheck != nil:
		return ""
	}
	// A create of a premium name fails without its fee, so that the name is not there for who does not ask for fees (RFC 8748
	// section 4).
	if prices := policy.PricesOfNew(tx, tld, name, tx.Now()); prices.IsPremium() {
		return reasonPremium
	}
	if c.dropFee(tx, tld, name).IsPositive() {
		return reasonDropFee
	}
	return ""
}

// obstacle says what keeps the registrar from the name, with the token and in the phase that the command presents.
func (c *call) obstacle(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName) policy.UnavailableReason {
	token, _ := c.checkedToken(tx, tld, name)
	request := &policy.NameRequest{
		TLD: tld, Name: name, Registrar: c.registrar, OnlyAsks: true, OpensReserved: token != nil && token.UnlocksReserved, Token: token, IsApplication: c.applies(tx, tld),
	}
	_, err := policy.CheckName(tx, request)
	if policy.ReasonOf(err) == policy.UnavailableRegistered && isDropped(tx, tld, name) {
		request.IsAfterDrop = true
		_, err = policy.CheckName(tx, request)
	}
	return policy.ReasonOf(err)
}

// obstacleReason says in a few words why a name cannot be had, "" if it can.
func obstacleReason(obstacle policy.UnavailableReason) string {
	switch obstacle {
	case policy.Available:
		return ""
	case policy.UnavailableTLD:
		return reasonIsTLD
	case policy.UnavailableReserved, policy.UnavailableReservedVariant:
		return reasonReserved
	case policy.UnavailableBlocked:
		return reasonBlocked
	case policy.UnavailableShort:
		return reasonShort
	case policy.UnavailableLong:
		return reasonLong
	case policy.UnavailableDigits:
		return reasonDigits
	case policy.UnavailableRegistered:
		return reasonInUse
	case policy.UnavailableCharacters:
		return reasonCharacters
	case policy.UnavailableRekeying:
		return reasonRekeying
	case policy.UnavailableVariant:
		return reasonVariant
	case policy.UnavailableApplication:
		return reasonAppliedFor
	case policy.UnavailableAuction:
		return reasonAuction
	default:
		return reasonNotAvailable
	}
}
