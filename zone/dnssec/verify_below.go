package dnssec

import (
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// readBelow adds to the check the unchanged names below a name that ceases to be a zone cut in this
// publication. Their records were glue, and have to be signed from then on.
func (c *checker) readBelow(changes []Change) error {
	if c.req.Keys == nil {
		return nil
	}
	for i := range changes {
		change := &changes[i]
		if change.NSEC3 || change.Owner == c.req.TLD.Name {
			continue
		}
		was, _ := c.view.Published(c.req.TLD.Name, change.Owner)
		if c.changed[change.Owner].cut || !store.IsDelegation(was) {
			continue
		}
		for _, name := range c.below.names(change.Owner) {
			rrs, published := c.view.Published(c.req.TLD.Name, name)
			if !published || c.changed[name] != nil {
				continue
			}
			records, err := parseWire(rrs)
			if err != nil {
				return fmt.Errorf("check %s: %w", name, err)
			}
			if c.changed[name], err = c.owner(name, records); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkEmptyNames checks the names without records that change, or that lie above a name that
// changes. If authoritative records lie below such a name, the name must have its place in the
// NSEC3 chain (RFC 5155 section 7.1).
func (c *checker) checkEmptyNames() error {
	if _, kept := c.req.way(registry.DenialNSEC3); !kept {
		return nil
	}
	seen := map[registry.DomainName]bool{c.req.TLD.Name: true}
	for name, owner := range c.changed {
		if strings.HasPrefix(string(name), "\x00") || owner.glue {
			continue
		}
		names := zone.Ancestors(c.req.TLD.Name, name)
		if len(owner.sets) == 0 {
			names = append(names, name)
		}
		for _, empty := range names {
			if seen[empty] || c.hasRecords(empty) {
				continue
			}
			seen[empty] = true
			isAbove := len(owner.sets) > 0 && empty != name
			for _, below := range c.below.names(empty) {
				isAbove = isAbove || c.hasRecords(below)
			}
			if isAbove && len(c.chainRecords(string(ChainKey(registry.DenialNSEC3, empty)))) == 0 {
				return fmt.Errorf("check %s: names with records lie below it, and it has no NSEC3 record", empty)
			}
		}
	}
	return nil
}

// hasRecords reports whether the name has any records once the publication is in force.
func (c *checker) hasRecords(name registry.DomainName) bool {
	if owner := c.changed[name]; owner != nil {
		return len(owner.sets) > 0
	}
	_, published := c.view.Published(c.req.TLD.Name, name)
	return published
}
