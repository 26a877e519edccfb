package core

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// Bounds of what comes with a create during a launch, far above what launches have.
const (
	maxLaunchCodes     = 10
	maxClaimsNotices   = 20
	maxMarkOctets      = 32 << 10
	maxLaunchIDOctets  = 255 // of codes, notices, validators and names of phases and statuses
	maxStatusNameChars = 64
)

func (k *Checker) launchApplicationCreate(c *fsmpb.LaunchApplicationCreate) {
	k.Require(c.GetDomain() != nil && c.GetDomain().GetLaunchPhase() != nil, "phase", "", "an application is for a domain, in a phase")
	k.domainCreate(c.GetDomain())
	k.roid(c.GetApplicationRoid())
	k.launchCodes(c.GetCodes())
	k.Require(c.GetDomain().GetSignedMark() == nil || len(c.GetCodes()) == 0, "codeMark", "", "an application brings codes or a signed mark, not both")
	k.Require(len(c.GetMark()) <= maxMarkOctets && len(c.GetMarkName()) <= maxMarkOctets, "signedMark", "", "a mark is longer than %d bytes", maxMarkOctets)
}

func (k *Checker) launchApplicationUpdate(c *fsmpb.LaunchApplicationUpdate) {
	k.applicationID(c.GetApplicationId())
	k.launchPhase(c.GetLaunchPhase())
	k.Require(c.GetChange() != nil, "name", "", "an update says what to change")
	k.domainUpdate(c.GetChange())
}

func (k *Checker) launchApplicationDelete(c *fsmpb.LaunchApplicationDelete) {
	k.applicationID(c.GetApplicationId())
	k.launchPhase(c.GetLaunchPhase())
	k.Name("name", c.GetName())
}

func (k *Checker) launchApplicationDecide(c *fsmpb.LaunchApplicationDecide) {
	k.applicationID(c.GetApplicationId())
	isCustom := registry.ApplicationStatus(c.GetStatus()) == registry.ApplicationCustom
	k.Require(c.GetStatus() >= uint32(registry.ApplicationPendingValidation) && c.GetStatus() <= uint32(registry.ApplicationCustom),
		"status", fmt.Sprint(c.GetStatus()), "there is no such status (RFC 8334 section 2.4)")
	k.Require(isCustom == (c.GetStatusName() != "") && len(c.GetStatusName()) <= maxStatusNameChars, "status", c.GetStatusName(),
		"a custom status, and no other, has a name, of at most %d characters", maxStatusNameChars)
}

func (k *Checker) applicationID(id string) {
	k.Require(id != "" && len(id) <= maxROIDChars, "applicationID", "", "the identifier of an application has 1 to %d characters", maxROIDChars)
}

func (k *Checker) launchPhase(p *fsmpb.LaunchPhaseName) {
	k.Require(len(p.GetType()) <= maxLaunchIDOctets && len(p.GetName()) <= maxLaunchIDOctets, "phase", "", "the name of a phase is longer than %d octets", maxLaunchIDOctets)
}

func (k *Checker) launchPhases(phases []*fsmpb.LaunchPhase) {
	k.Count("launch_phases", len(phases), policy.MaxLaunchPhases)
	for _, p := range phases {
		k.launchPhase(p.GetPhase())
		k.TimeInRange("starts_at", p.GetStartsAtMs())
		k.TimeInRange("ends_at", p.GetEndsAtMs())
	}
}

func (k *Checker) launchCodes(codes []*fsmpb.LaunchCode) {
	k.Count("codeMark", len(codes), maxLaunchCodes)
	for _, c := range codes {
		k.Require(len(c.GetCode()) <= maxLaunchIDOctets && len(c.GetValidatorId()) <= maxLaunchIDOctets, "codeMark", "", "a code is longer than %d octets", maxLaunchIDOctets)
		k.Require(len(c.GetMark()) <= maxMarkOctets, "codeMark", "", "a mark is longer than %d octets", maxMarkOctets)
		k.Require(c.GetCode() != "" || len(c.GetMark()) > 0, "codeMark", "", "a code or a mark is required")
	}
}

func (k *Checker) claimsNotices(notices []*fsmpb.ClaimsNotice) {
	k.Count("notice", len(notices), maxClaimsNotices)
	for _, n := range notices {
		k.Require(n.GetId() != "" && len(n.GetId()) <= maxLaunchIDOctets && len(n.GetValidatorId()) <= maxLaunchIDOctets,
			"noticeID", "", "the identifier of a notice has 1 to %d octets", maxLaunchIDOctets)
		k.TimeInRange("notAfter", n.GetNotAfterMs())
		k.TimeInRange("acceptedDate", n.GetAcceptedAtMs())
	}
}
