package health

import (
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/registry"
)

const (
	// authorityWarning leaves time to give every registrar a new certificate.
	authorityWarning      = 365 * day
	renewCommand          = "on the machine that has the CA: cadastre ca renew"
	finishRotationCommand = "give everybody a new certificate, then run cadastre ca rotate --dir CA --finish"
)

// authorityFindings warns of the dates on which all nodes would stop at once.
func (r *Reading) authorityFindings(now time.Time, list *findingList) {
	var (
		end    time.Time
		yearly []string
	)
	advice := "cadastre ca rotate --dir CA"
	for _, m := range r.Members.GetMembers() {
		for _, c := range m.GetCertificates() {
			if c.GetAuthorityExpiresAtMs() == 0 {
				continue
			}
			if at := time.UnixMilli(c.GetAuthorityExpiresAtMs()); end.IsZero() || at.Before(end) {
				end = at
			}
			if m.GetHealth().GetTrustedAuthorities() > 1 {
				advice = finishRotationCommand
			} else if isYearly(c) && m.GetHealth().GetFeatureLevel() >= registry.LevelNodeRevocation {
				yearly = append(yearly, m.GetId())
			}
		}
	}
	if len(yearly) > 0 {
		text := "the certificates of " + strings.Join(yearly, ", ") +
			" still end after 397 days, which stops those nodes; one renewal makes them last as long as the CA"
		list.add(draft{
			topic: TopicOther, kind: "YearlyCertificates",
			urgency: Soon, about: "cluster",
			text:    text,
			command: renewCommand,
		})
	}
	if end.IsZero() || end.Sub(now) >= authorityWarning {
		return
	}
	urgency := Soon
	if WholeDays(end.Sub(now)) < CertificateSoonDays {
		urgency = Now
	}
	list.add(draft{
		topic: TopicOther, kind: "AuthorityEnds",
		urgency: urgency, about: "cluster",
		text:    "the CA ends on " + end.UTC().Format(time.DateOnly) + ", and all nodes and logins stop working then",
		command: advice,
	})
}

// isYearly reports whether a node's certificate has the default lifetime of earlier releases. Any other
// lifetime was chosen by an operator.
func isYearly(c *clusterpb.ServiceCertificate) bool {
	lifetime := time.Duration(c.GetExpiresAtMs()-c.GetValidFromMs()) * time.Millisecond
	return lifetime == identity.YearlyNodeLifetime+identity.ClockSkewAllowance
}
