package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *checker) premiumLoad(c *fsmpb.PremiumLoad) {
	k.name("tld", c.GetTld())
	k.listLength(len(c.GetNames()))
	for _, name := range c.GetNames() {
		if err := policy.CheckPremiumName(premiumNameFromProto(name)); err != nil && k.err == nil {
			k.err = err
		}
	}
}

func (k *checker) premiumRemove(c *fsmpb.PremiumRemove) {
	k.labels(c.GetTld(), c.GetLabels(), false)
}

func (k *checker) reservedLoad(c *fsmpb.ReservedLoad) {
	k.labels(c.GetTld(), c.GetLabels(), k.level >= registry.LevelLabelPatterns)
	k.require(c.GetClass() <= uint32(registry.ClassBlocked), "class", "", "the class is reserved or blocked")
}

func (k *checker) reservedRemove(c *fsmpb.ReservedRemove) {
	k.labels(c.GetTld(), c.GetLabels(), k.level >= registry.LevelLabelPatterns)
}

func (k *checker) labels(tld string, labels []string, takesPatterns bool) {
	k.name("tld", tld)
	k.listLength(len(labels))
	check := policy.CheckLabel
	if takesPatterns {
		check = policy.CheckReservedLabel
	}
	for _, label := range labels {
		if err := check(label); err != nil && k.err == nil {
			k.err = err
		}
	}
}

func (k *checker) listLength(n int) {
	k.require(n > 0, "label", "", "the command names no label")
	k.count("label", n, maxListEntries)
}
