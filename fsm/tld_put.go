package fsm

import (
	"cmp"
	"net/netip"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// tldPut makes a TLD or replaces its policy.
func (r *applier) tldPut(c *fsmpb.TLDPut) (*fsmpb.Result, error) {
	tld := &registry.TLD{Name: registry.DomainName(c.GetName()), CreatedAt: r.now, UpdatedAt: r.now}
	tld.Policy = PolicyFromProto(c.GetPolicy())
	old, exists := r.tx.TLD(tld.Name)
	r.fillLeftOut(old, tld)
	if err := policy.CheckPolicy(tld.Name, &tld.Policy); err != nil {
		return nil, err
	}
	if err := policy.CheckBounds(&tld.Policy); err != nil {
		return nil, err
	}
	if err := cmp.Or(r.checkRevision(old, tld, c), r.checkROIDSuffix(old, tld)); err != nil {
		return nil, err
	}
	if exists {
		if err := r.checkPolicyChange(old, tld); err != nil {
			return nil, err
		}
		tld.ROID, tld.CreatedAt = old.ROID, old.CreatedAt
		tld.HasPremiumList, tld.HasReservedList = old.HasPremiumList, old.HasReservedList
		if tld.Policy.HostAttributes != old.Policy.HostAttributes {
			return nil, refuse(registry.CodeParameterPolicy, "host_attributes", c.GetName(), "whether name servers are objects or attributes is chosen when a TLD is made (RFC 5731 section 1.1)")
		}
	} else {
		if _, found := r.tx.Task(store.TaskForgetLists, string(tld.Name)); found {
			return nil, refuse(registry.CodeStatusProhibits, "name", c.GetName(), "the lists of the former TLD of this name are still being deleted: try again in a minute")
		}
		if err := r.checkNesting(tld); err != nil {
			return nil, err
		}
		roid, err := r.newROID(c.GetRoid(), tld.Policy.ROIDSuffix)
		if err != nil {
			return nil, err
		}
		tld.ROID = roid
	}
	if err := r.checkSacrificialDomain(old, tld); err != nil {
		return nil, err
	}
	if err := r.checkOwnNames(old, tld); err != nil {
		return nil, err
	}
	if err := r.followEscrow(old, tld); err != nil {
		return nil, err
	}
	neighbours := r.neighbours(tld)
	r.tx.PutTLD(tld)
	r.markApexDirty(tld)
	r.beginNotices(tld)
	if first := tld.Policy.FirstSerial; first != 0 && (!exists || old.Policy.FirstSerial != first) { // from registry.LevelSerialRaise on
		r.tx.RaiseSerial(tld.Name, first)
	}
	if !exists {
		r.takePlace(tld, neighbours)
	} else {
		r.followContacts(old, tld)
		r.followSigning(old, tld)
		r.markApexDirty(old)
		r.noteShorterTTLs(old, tld)
		if policy.ChangesTTLs(old, tld) || r.has(registry.LevelRepublishFairly) && policy.ChangesSigned(old, tld) {
			r.tx.PutTask(store.TaskRepublish, string(tld.Name), "")
		}
	}
	result := ok()
	result.Roid, result.CreatedAtMs = string(tld.ROID), tld.CreatedAt.UnixMilli()
	return result, nil
}

// checkROIDSuffix refuses a new suffix that makes answers and deposits fail their schemas. One that feature level 4 admitted can stay.
func (r *applier) checkROIDSuffix(old, next *registry.TLD) error {
	suffix := next.Policy.ROIDSuffix
	if !r.has(registry.LevelROIDSuffix) || !strings.Contains(suffix, "_") || old != nil && old.Policy.ROIDSuffix == suffix {
		return nil
	}
	return refuse(registry.CodeParameterPolicy, "roid_suffix", suffix, "the schema of EPP allows no underscore in the suffix of a ROID (RFC 5730 section 4.2)")
}

// checkPolicyChange says whether what is there under a TLD allows its next policy.
func (r *applier) checkPolicyChange(old, next *registry.TLD) error {
	if err := r.checkIDNChange(old, next); err != nil {
		return err
	}
	if err := r.checkSigningChange(old, next); err != nil {
		return err
	}
	return r.checkCurrencyChange(old, next)
}

// checkSacrificialDomain says whether the sacrificial domain of a TLD can become another one:
// nobody may have registered the new one, and no host may live on under the old one, which
// can be registered from then on.
func (r *applier) checkSacrificialDomain(old, next *registry.TLD) error {
	name := next.Policy.SacrificialDomain
	if old != nil && old.Policy.SacrificialDomain == name {
		return nil
	}
	if old != nil && old.Policy.SacrificialDomain != "" && len(r.tx.SubordinateHosts(old.Policy.SacrificialDomain, 1)) > 0 {
		return refuse(registry.CodeAssociationForbids, "sacrificial_domain", string(old.Policy.SacrificialDomain), "hosts live on under the present sacrificial domain")
	}
	if name != "" && r.tx.HasDomain(name) {
		return refuse(registry.CodeObjectExists, "sacrificial_domain", string(name), "the sacrificial domain is registered")
	}
	if _, isTLD := r.tx.TLD(name); isTLD { // from registry.LevelNestedTLDs on
		return refuse(registry.CodeObjectExists, "sacrificial_domain", string(name), "it is a TLD of its own here")
	}
	return nil
}

// AddressesToProto converts addresses to their form in the log.
func AddressesToProto(addresses []netip.Addr) [][]byte {
	var out [][]byte
	for _, addr := range addresses {
		out = append(out, addr.AsSlice())
	}
	return out
}

// addressesFromProto converts addresses whose lengths Validate has checked.
func addressesFromProto(addresses [][]byte) []netip.Addr {
	var out []netip.Addr
	for _, b := range addresses {
		if addr, ok := netip.AddrFromSlice(b); ok {
			out = append(out, addr)
		}
	}
	return out
}
