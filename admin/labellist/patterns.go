package labellist

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// CheckRoom refuses reserved labels with which the TLD would have too many patterns. The state
// machine checks one batch at a time, so it would refuse such a list only after part of the list is
// loaded.
func CheckRoom(tld *registry.TLD, labels []string) error {
	listed := map[string]bool{}
	for _, pattern := range tld.ReservedPatterns {
		listed[pattern.Label] = true
	}
	next := registry.TLD{Policy: tld.Policy, ReservedPatterns: slices.Clone(tld.ReservedPatterns)}
	for _, label := range labels {
		if registry.IsLabelPattern(label) && !listed[label] {
			next.ReservedPatterns = append(next.ReservedPatterns, registry.ReservedLabel{Label: label})
		}
	}
	return policy.CheckPatterns(&next)
}
