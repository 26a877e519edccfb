package health

import (
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
)

func TestFindingsOfTheAuthority(t *testing.T) {
	node := func(level uint32, life, left, leftOfCA time.Duration) trouble {
		return func(r *Reading, m *clusterpb.Member) {
			certificate("node", life+5*time.Minute, left)(r, m)
			m.Certificates[0].AuthorityExpiresAtMs = in(leftOfCA)
			m.Health.FeatureLevel = level
		}
	}
	requireKeys(t, "more than a year is left", node(9, 3650*day, 366*day, 366*day))
	requireKeys(t, "the last year", node(9, 3650*day, 364*day, 364*day), "AuthorityEnds/cluster")
	requireKeys(t, "no renewal helps", node(9, 3650*day, 2*day, 2*day), "AuthorityEnds/cluster")
	requireKeys(t, "an older cluster", node(9, 397*day, 300*day, 3000*day), "YearlyCertificates/cluster")
	requireKeys(t, "it cannot revoke yet", node(8, 397*day, 300*day, 3000*day))
	requireKeys(t, "the operator chose a year", node(9, 365*day, 300*day, 3000*day))
}
