package core

import (
	"fmt"

	"cadastre/fsm/fsmpb"
)

const (
	maxROIDChars = 89 // 80, a hyphen and a suffix of 8 (eppcom-1.0, roidType)
	// maxPeriodYears is what periodType of domain-1.0 admits; policies admit less.
	maxPeriodYears = 99
)

func (k *Checker) domainTransferRequest(c *fsmpb.DomainTransferRequest) {
	k.Name("name", c.GetName())
	k.authProof(c.GetAuthProof())
	k.fee(c.GetFee())
	k.presentedToken(c.GetAllocationTokenSha256())
	k.Require(c.GetPeriodYears() <= maxPeriodYears, "period", fmt.Sprint(c.GetPeriodYears()), "a period has at most %d years", maxPeriodYears)
}

func (k *Checker) contactTransferRequest(c *fsmpb.ContactTransferRequest) {
	k.ContactID("id", c.GetId())
	k.authProof(c.GetAuthProof())
}

// authProof bounds a proof; an empty one is well-formed and proves nothing.
func (k *Checker) authProof(p *fsmpb.AuthProof) {
	k.Require(len(p.GetRoid()) <= maxROIDChars && len(p.GetSalt()) <= sha256Octets && len(p.GetHash()) <= sha256Octets,
		"authInfo", "", "a proof of authorisation information is a salted SHA-256")
}
