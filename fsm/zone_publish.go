package fsm

import (
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// zonePublish puts a publication in force if it builds on the serial that is current.
func (r *applier) zonePublish(c *fsmpb.ZonePublish) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	current := r.tx.ZoneState(tld.Name)
	if c.GetBaseSerial() != current.Serial {
		return nil, refuse(registry.CodeConflict, "base_serial", fmt.Sprint(c.GetBaseSerial()), "the zone is at serial %d already", current.Serial)
	}
	if len(c.GetChanges()) == 0 { // what was dirty turned out to be published already
		r.cleanDirty(tld, c)
		result := ok()
		result.Serial = current.Serial
		return result, nil
	}
	if current.Publications > 0 && current.Beyond == 0 && c.GetSerial() != current.Serial+1 {
		return nil, refuse(registry.CodeParameterRange, "serial", fmt.Sprint(c.GetSerial()), "the serial grows by one per publication, from %d", current.Serial)
	}
	if current.Beyond != 0 && c.GetSerial() != current.NextSerial(c.GetSerial()) { // from level 5 on
		return nil, refuse(registry.CodeParameterRange, "serial", fmt.Sprint(c.GetSerial()), "the next serial must be greater than %d", current.Beyond)
	}
	owners := make([]store.OwnerRecords, 0, len(c.GetChanges()))
	for _, change := range c.GetChanges() {
		records, err := r.ownerRecords(tld.Name, change)
		if err != nil {
			return nil, err
		}
		owners = append(owners, records)
	}
	r.noteDSLeft(tld, owners)
	if err := r.publishWithin(tld, c, current.Publications == 0, owners); err != nil {
		return nil, err
	}
	r.cleanDirty(tld, c)
	r.effects.Published = true
	result := ok()
	result.Serial = c.GetSerial()
	return result, nil
}

// ownerRecords returns what a change publishes.
func (r *applier) ownerRecords(tld registry.DomainName, change *fsmpb.OwnerChange) (records store.OwnerRecords, err error) {
	records = store.OwnerRecords{
		Owner: registry.DomainName(change.GetOwner()), RRs: change.GetRrs(), ChainKey: change.GetChainKey(), NSEC3: change.GetNsec3(), Unchain: change.GetUnchain(),
	}
	if len(change.GetSignatures()) > 0 && !store.Resign(r.tx, tld, &records, change.GetSignatures()) {
		return records, refuse(registry.CodeParameterPolicy, "signatures", string(records.Owner), "the signatures do not fit the records that are published there")
	}
	if records.Owner != tld && !records.Owner.IsBelow(tld) {
		return records, refuse(registry.CodeParameterPolicy, "owner", change.GetOwner(), "the name lies outside the zone %s", tld)
	}
	if records.NSEC3 && len(records.ChainKey) == 0 {
		return records, refuse(registry.CodeParameterPolicy, "chain_key", "", "the NSEC3 record at %s has no place in the chain", records.Owner)
	}
	if change.GetResignAtMs() != 0 {
		records.ResignAt = time.UnixMilli(change.GetResignAtMs()).UTC()
	}
	return records, nil
}

func (r *applier) cleanDirty(tld *registry.TLD, c *fsmpb.ZonePublish) {
	for _, owner := range c.GetCleaned() {
		r.tx.Clean(tld.Name, registry.DomainName(owner), c.GetReadIndex())
	}
	r.forgetUnneededRemovals(tld)
}

// hostsStep is the number of hosts that one tick marks for publishing again. With five ticks a
// second a million take seven minutes.
const hostsStep = 500

// carryOnHosts has the addresses of further hosts published again.
func (r *applier) carryOnHosts() {
	cursor, found := r.tx.Task(store.TaskHostsPublish, "")
	if !found {
		return
	}
	hosts := r.tx.HostsAfter(registry.DomainName(cursor), hostsStep)
	for _, host := range hosts {
		if len(host.Addresses) > 0 {
			r.markHostDirty(host.Name)
		}
	}
	if len(hosts) < hostsStep {
		r.tx.EndTask(store.TaskHostsPublish, "")
		return
	}
	r.tx.PutTask(store.TaskHostsPublish, "", string(hosts[len(hosts)-1].Name))
}
