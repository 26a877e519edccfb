package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *Checker) premiumLoad(c *fsmpb.PremiumLoad) {
	k.Name("tld", c.GetTld())
	k.listLength(len(c.GetNames()))
	for _, name := range c.GetNames() {
		if err := policy.CheckPremiumName(premiumNameFromProto(name)); err != nil && k.Err == nil {
			k.Err = err
		}
	}
}

func (k *Checker) premiumRemove(c *fsmpb.PremiumRemove) {
	k.labels(c.GetTld(), c.GetLabels(), false)
}

func (k *Checker) reservedLoad(c *fsmpb.ReservedLoad) {
	k.labels(c.GetTld(), c.GetLabels(), k.Level >= registry.LevelLabelPatterns)
	k.Require(c.GetClass() <= uint32(registry.ClassBlocked), "class", "", "the class is reserved or blocked")
}

func (k *Checker) reservedRemove(c *fsmpb.ReservedRemove) {
	k.labels(c.GetTld(), c.GetLabels(), k.Level >= registry.LevelLabelPatterns)
}

func (k *Checker) labels(tld string, labels []string, takesPatterns bool) {
	k.Name("tld", tld)
	k.listLength(len(labels))
	check := policy.CheckLabel
	if takesPatterns {
		check = policy.CheckReservedLabel
	}
	for _, label := range labels {
		if err := check(label); err != nil && k.Err == nil {
			k.Err = err
		}
	}
}

func (k *Checker) listLength(n int) {
	k.Require(n > 0, "label", "", "the command names no label")
	k.Count("label", n, maxListEntries)
}
