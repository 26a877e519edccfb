package core

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// checkOwnRecords refuses a new record in the TLD's policy under a label that a registrar has
// registered or could register. Once the record is there, nobody can register its label.
func (r *Context) checkOwnRecords(old, next *registry.TLD) error {
	for _, record := range next.Policy.Records {
		name := record.Name.AncestorWithLabels(next.Name.Labels() + 1)
		if name == "" || strings.HasPrefix(string(name), "_") {
			continue
		}
		_, isTLD := r.tx.TLD(name)
		switch {
		case isTLD:
			return Refuse(registry.CodeObjectExists, "records", string(record.Name), "%s is a TLD of its own here: put the record into its policy", name)
		case r.tx.HasDomain(name):
			return Refuse(registry.CodeObjectExists, "records", string(record.Name), "%s is registered, so its records belong on its own name servers", name)
		case name == next.Policy.SacrificialDomain:
			return Refuse(registry.CodeParameterPolicy, "records", string(record.Name),
				"%s is the sacrificial domain, which holds only the hosts of purged domains", name)
		case old != nil && policy.OwnRecordUnder(&old.Policy, name) != "":
		case policy.OwnName(&next.Policy, name) == "" && policy.ReservedClassOf(r.tx, r.level, next, name.FirstLabel()) == registry.NotReserved:
			return Refuse(registry.CodeParameterPolicy, "records", string(record.Name),
				"the zone's own records lie under reserved labels: add '%s' to reserved_labels", name.FirstLabel())
		}
	}
	return nil
}

// markOwnRecordsDirty asks for the names to be published whose records a change of the policy may
// have changed. old is nil for a new TLD.
func (r *Context) markOwnRecordsDirty(old, next *registry.TLD) {
	records := next.Policy.Records
	if old != nil {
		records = slices.Concat(records, old.Policy.Records)
	}
	for _, record := range records {
		r.MarkDirty(next.Name, record.Name)
	}
	if next.Policy.Automation.DSYNC || (old != nil && old.Policy.Automation.DSYNC) {
		r.MarkDirty(next.Name, policy.NotifyName(next.Name))
	}
}

func ownRecordsFromProto(messages []*fsmpb.OwnRecord) (records []registry.OwnRecord) {
	for _, m := range messages {
		records = append(records, registry.OwnRecord{Name: registry.DomainName(m.GetName()), Type: registry.RecordType(m.GetType()), Data: m.GetData()})
	}
	return records
}

func ownRecordsToProto(records []registry.OwnRecord) (messages []*fsmpb.OwnRecord) {
	for _, r := range records {
		messages = append(messages, &fsmpb.OwnRecord{Name: string(r.Name), Type: string(r.Type), Data: r.Data})
	}
	return messages
}

// Owner checks the name of a published record, whose labels may begin with an underscore.
func (k *Checker) Owner(field, value string) {
	if name, err := registry.ParseOwnerName(value); err != nil || string(name) != value {
		k.Name(field, value)
	}
}
