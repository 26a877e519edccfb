package policy

import "cadastre/registry"

// CheckFollowDS returns an error unless the DS records of a domain may follow its CDS and CDNSKEY
// records. Locks are no obstacle to new records, because a name whose keys roll would stop
// resolving (RFC 10026).
func CheckFollowDS(tld *registry.TLD, sponsor *registry.Registrar, d *registry.Domain) error {
	switch a := &tld.Policy.Automation; {
	case !a.DS:
		return refuseFollowing(d, "the TLD does not update DS records automatically")
	case !d.IsSigned() && !a.FirstDS:
		return refuseFollowing(d, "the TLD does not add first DS records automatically")
	}
	return checkFollow(sponsor, d)
}

// CheckRemoveDS returns an error if a domain that may follow its CDS records must not use them to
// give up DNSSEC.
func CheckRemoveDS(level uint32, tld *registry.TLD, d *registry.Domain) error {
	if isLockedAgainstAutomation(level, tld, d.Statuses) {
		return refuseFollowing(d, "the registry has locked the name, so its zone cannot remove its DS records")
	}
	return nil
}

// isLockedAgainstAutomation reports whether staff have forbidden updates of an object, as every
// lock does, and the TLD's policy does not let automatic changes override that.
func isLockedAgainstAutomation(level uint32, tld *registry.TLD, statuses registry.Statuses) bool {
	return level >= registry.LevelLockedAutomation && statuses.Has(registry.StatusServerUpdateProhibited) && !tld.Policy.Automation.OverrideLocks
}

// CheckFollowServers returns an error unless the name servers of a domain may follow its CSYNC
// record.
func CheckFollowServers(level uint32, tld *registry.TLD, sponsor *registry.Registrar, d *registry.Domain) error {
	switch {
	case !tld.Policy.Automation.CSYNC:
		return refuseFollowing(d, "the TLD does not update name servers automatically")
	case !d.IsSigned():
		return refuseFollowing(d, "only a name with DS records can ask for other name servers (RFC 7477 section 2)")
	case d.IsLockInForce():
		return refuseFollowing(d, "a registry lock or a case protects the name servers")
	case isLockedAgainstAutomation(level, tld, d.Statuses):
		return refuseFollowing(d, "the status serverUpdateProhibited protects the name servers")
	}
	return checkFollow(sponsor, d)
}

// CheckFollowGlue returns an error unless the addresses of a host may follow the CSYNC record of
// its domain.
func CheckFollowGlue(level uint32, tld *registry.TLD, h *registry.Host) error {
	if isLockedAgainstAutomation(level, tld, h.Statuses) {
		return &registry.Error{Code: registry.CodeStatusProhibits, Field: "ns", Value: string(h.Name),
			Reason: "the status serverUpdateProhibited protects the addresses of " + string(h.Name)}
	}
	return nil
}

func checkFollow(sponsor *registry.Registrar, d *registry.Domain) error {
	switch {
	case sponsor == nil || sponsor.NoAutomation:
		return refuseFollowing(d, "its registrar has opted out of automatic updates")
	case d.AutomationSuspended:
		return refuseFollowing(d, "all its DS records were removed by hand, which suspends automatic updates until its registrar adds one")
	case !d.IsTestable():
		return refuseFollowing(d, "its own name servers are not in the zone")
	}
	return nil
}

func refuseFollowing(d *registry.Domain, reason string) error {
	return &registry.Error{Code: registry.CodeStatusProhibits, Field: "name", Value: string(d.Name), Reason: reason}
}

// DSTTLSeconds is the TTL of a domain's DS records, which is short after an automatic change.
func DSTTLSeconds(tld *registry.TLD, d *registry.Domain) uint32 {
	usual := TTLSeconds(tld, d.TTLs, registry.RecordDS)
	if d.AutomaticDSAt.IsZero() {
		return usual
	}
	return min(usual, registry.ShortDSTTLSeconds)
}

// NotifyName is where the zone says that it accepts notifications for all its domains (RFC 9859
// section 3.1).
func NotifyName(tld registry.DomainName) registry.DomainName { return "_dsync." + tld }
