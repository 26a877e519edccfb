package health

import (
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// lossFinding reports a zone that has lost a large part of its delegations. The advice is for the
// largest cause.
func lossFinding(z *clusterpb.ZoneStatus, list *findingList) {
	loss := z.GetLoss()
	if len(loss.GetCauses()) == 0 {
		return
	}
	var causes []string
	for _, c := range loss.GetCauses() {
		cause, _ := explainDeparture(registry.DepartureCause(c.GetCause()))
		causes = append(causes, fmt.Sprintf("%s (%d)", cause, c.GetNames()))
	}
	largest := loss.GetCauses()[0]
	_, advice := explainDeparture(registry.DepartureCause(largest.GetCause()))
	text := fmt.Sprintf("the zone has lost %d of its %d delegations within %d days, through %s",
		loss.GetLost(), loss.GetBefore(), policy.LossDays, strings.Join(causes, ", "))
	list.add(draft{
		topic: TopicOther, kind: "ZoneShrinks", alert: "CadastreZoneShrinks",
		urgency: Soon, about: z.GetTld(),
		text:    text,
		command: advice + "; one of the names is " + largest.GetExample(),
	})
}

// explainDeparture returns the words for a cause by which names leave the zone, and the advice for it.
func explainDeparture(c registry.DepartureCause) (cause, advice string) {
	switch c {
	case registry.DepartureExpiry:
		return "expiry", "have the registrars renew or restore the expired names, or check auto_renew in the policy"
	case registry.DepartureDeletion:
		return "deletion", "unless the deletions are intended, have the names restored within their redemption period"
	case registry.DepartureVerification:
		return "missed verification deadlines",
			"have the registrants verified, or run cadastre contact request-verification ID --withdraw --reason TEXT"
	case registry.DepartureServerHold:
		return "serverHold", "unless the holds are intended, lift them with cadastre domain status, or in the case that set them"
	case registry.DepartureClientHold:
		return "clientHold", "ask the registrars whether they meant to set clientHold"
	case registry.DepartureNameServers:
		return "removed name servers", "have the registrars add name servers; a purged domain takes the hosts below it along"
	default: // from a node of a later release
		return "another cause", "ask cadastre domain why"
	}
}
