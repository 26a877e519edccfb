package fsm

import (
	"cadastre/fsm/fsmpb"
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

func checkLabels[C interface {
	GetTld() string
	GetLabels() []string
}](k *checker, c C) {
	k.name("tld", c.GetTld())
	k.listLength(len(c.GetLabels()))
	for _, label := range c.GetLabels() {
		if err := policy.CheckLabel(label); err != nil && k.err == nil {
			k.err = err
		}
	}
}

func (k *checker) listLength(n int) {
	k.require(n > 0, "label", "", "the command names no label")
	k.count("label", n, maxListEntries)
}
