package core

import (
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// reservedLoad puts labels and patterns on the list of reserved ones of a TLD. Names that are
// registered stay so.
func (r *Context) reservedLoad(c *fsmpb.ReservedLoad) (*fsmpb.Result, error) {
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	class := registry.ReservedClass(c.GetClass())
	if c.GetWithSecondLevels() {
		if err := r.reserveInLevels(tld, c.GetLabels(), class); err != nil {
			return nil, err
		}
	}
	if err := r.reserveLabels(tld, c.GetLabels(), class); err != nil {
		return nil, err
	}
	return OK(), nil
}

// reserveInLevels is called before a TLD gets labels. Its second levels get those that are new to the TLD. So a level
// that has freed a label does not get it back when the TLD's list is loaded again.
func (r *Context) reserveInLevels(tld *registry.TLD, labels []string, class registry.ReservedClass) error {
	added := slices.DeleteFunc(slices.Clone(labels), func(label string) bool { return r.tx.IsReserved(tld.Name, label) })
	for _, name := range r.listLevelsInReach(tld.Name) {
		level, _ := r.tx.TLD(name) // it has just been listed
		lacking := slices.DeleteFunc(slices.Clone(added), func(label string) bool {
			return r.tx.IsReserved(name, label) || slices.Contains(level.Policy.ReservedLabels, label)
		})
		if len(lacking) == 0 {
			continue
		}
		if err := r.reserveLabels(level, lacking, class); err != nil {
			return Refuse(registry.CodeParameterPolicy, "tld", string(name),
				"this second level has no room for the patterns: remove some of its own, or give --without-second-levels")
		}
	}
	return nil
}

// reserveLabels puts labels on the list of one TLD. It fails only if the TLD would have too many patterns.
func (r *Context) reserveLabels(tld *registry.TLD, labels []string, class registry.ReservedClass) error {
	next := *tld
	next.HasReservedList, next.ReservedPatterns = true, slices.Clone(tld.ReservedPatterns)
	for _, label := range labels {
		r.putReserved(&next, label, cmp.Or(class, r.tx.ReservedClass(tld.Name, label), registry.ClassReserved))
		if tld.IsFollowing() && !r.isMirroring { // it is the staff's from now on, whatever the source does
			r.tx.DeleteMirrored(tld.Name, registry.KindReservedName, label+"."+string(tld.Name))
		}
	}
	if len(next.ReservedPatterns) > len(tld.ReservedPatterns) {
		if err := policy.CheckPatterns(&next); err != nil {
			return err
		}
	}
	if !tld.HasReservedList || !slices.Equal(tld.ReservedPatterns, next.ReservedPatterns) {
		r.tx.PutTLD(&next)
	}
	return nil
}

// reservedRemove takes labels and patterns off the list of reserved ones of a TLD.
func (r *Context) reservedRemove(c *fsmpb.ReservedRemove) (*fsmpb.Result, error) {
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	next := *tld
	next.ReservedPatterns = slices.Clone(tld.ReservedPatterns)
	for _, label := range c.GetLabels() {
		if !r.tx.IsReserved(tld.Name, label) {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "label", label, "the label is not on the list of reserved ones; those of the policy document are changed with it")
		}
		r.putReserved(&next, label, registry.NotReserved)
	}
	if !slices.Equal(tld.ReservedPatterns, next.ReservedPatterns) {
		r.tx.PutTLD(&next)
	}
	return OK(), nil
}

// putReserved writes an entry of the list. A pattern also goes into next, which the caller writes.
func (r *Context) putReserved(next *registry.TLD, label string, class registry.ReservedClass) {
	r.tx.PutReserved(next.Name, label, class)
	if !registry.IsLabelPattern(label) {
		r.indexReserved(next, registry.ReservedLabel{Label: label, Class: class})
		return
	}
	at, found := slices.BinarySearchFunc(next.ReservedPatterns, label, func(p registry.ReservedLabel, label string) int { return cmp.Compare(p.Label, label) })
	if found {
		next.ReservedPatterns = slices.Delete(next.ReservedPatterns, at, at+1)
	}
	if class != registry.NotReserved {
		next.ReservedPatterns = slices.Insert(next.ReservedPatterns, at, registry.ReservedLabel{Label: label, Class: class})
	}
}

// reservedRows returns how many rows a change of the list counts as for the approval rule "lists".
// One pattern can stand for any number of labels.
func reservedRows(labels []string) int {
	if slices.ContainsFunc(labels, registry.IsLabelPattern) {
		return maxListRows
	}
	return len(labels)
}
