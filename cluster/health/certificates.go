package health

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/internal/shellword"
)

// certificateFinding warns of the end of a certificate that a node shows.
func certificateFinding(now time.Time, node string, c *clusterpb.ServiceCertificate, on findingAdder) {
	expires := time.UnixMilli(c.GetExpiresAtMs())
	stage, urgency, text := judgeExpiry(now, expires)
	if stage == "" || c.GetExpiresAtMs() == c.GetAuthorityExpiresAtMs() { // authorityFindings has that end
		return
	}
	advice := renewCommand
	if stage == stageExpired {
		advice = nodeRenewal(node, c)
	}
	if c.GetService() != "node" {
		// Tools renew a public certificate when a third of its life is left, however short that is.
		if life := expires.Sub(time.UnixMilli(c.GetValidFromMs())); expires.Sub(now) > life/4 {
			return
		}
		advice = "renew the files that the configuration names; they are read again automatically"
	}
	add := on(TopicCertificate, "Certificate", "CadastreCertificate"+stage, c.GetService())
	add(urgency, node, fmt.Sprintf("the certificate of its service %q %s", c.GetService(), text), advice)
}

// nodeRenewal is the advice for a node whose certificate has expired, so that no command reaches it.
func nodeRenewal(node string, c *clusterpb.ServiceCertificate) string {
	if c.GetValidFromMs() == 0 { // an earlier release does not tell them
		return `see docs/operators/certificates.md, "Renew a node's certificate"`
	}
	return identity.NodeIssueAdvice(node, c.GetHosts())
}

// clientFindings warns of the certificates of staff, registrars and requesters. A client may have
// shown a renewed certificate to one node only, so the latest expiry counts. None is urgent, since the
// registry works for everybody else.
func (r *Reading) clientFindings(now time.Time, on findingAdder) {
	expires := map[[2]string]int64{}
	for _, m := range r.Members.GetMembers() {
		for _, c := range m.GetHealth().GetClients() {
			client := [2]string{c.GetKind(), c.GetName()}
			expires[client] = max(expires[client], c.GetExpiresAtMs())
		}
	}
	clients := slices.SortedFunc(maps.Keys(expires), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	for _, client := range clients {
		kind := client[0]
		name := client[1]
		stage, _, text := judgeExpiry(now, time.UnixMilli(expires[client]))
		if stage == "" {
			continue
		}
		urgency := Soon
		if stage == stageMonth {
			urgency = Note
		}
		add := on(TopicOther, kindClientCertificate, "CadastreClientCertificate"+stage, kind)
		add(urgency, name, "the certificate of this "+kind+" "+text, clientRenewal(kind, name))
	}
}

func clientRenewal(kind, name string) string {
	name = shellword.Quote(name)
	advice := fmt.Sprintf("cadastre ca %s %s --dir CA --out DIR", kind, name)
	switch kind {
	case "registrar":
		advice += fmt.Sprintf(", then cadastre registrar set %s --add-epp-cert DIR/%[1]s.crt", name)
	case "requester":
		advice += ", then enter it in its owner's grant or record"
	}
	return advice + ", and hand the files over; this ends at most a day after the old one was last used"
}

// WithCaller returns the list with the certificate that a member of staff asks with, in the place of
// those that the nodes have seen of that person.
func WithCaller(findings []Finding, name string, expires, now time.Time) []Finding {
	list := findingList{all: slices.DeleteFunc(slices.Clone(findings), func(f Finding) bool {
		return f.Key == keyOf(kindClientCertificate, name, "operator")
	})}
	if stage, _, text := judgeExpiry(now, expires); stage != "" {
		add := list.on(TopicOther, kindClientCertificate, "CadastreClientCertificate"+stage, "operator")
		command := fmt.Sprintf("cadastre ca operator %s --dir CA --out DIR", shellword.Quote(name))
		add(Soon, name, "your certificate "+text, command)
	}
	return list.sorted()
}

// The stages of a certificate's end, as the names of the alerts end.
const (
	stageMonth   = "ExpiresInAMonth"
	stageSoon    = "Expires"
	stageNow     = "ExpiresNow"
	stageExpired = "Expired"
)

// judgeExpiry returns the stage of a certificate, "" while its end is far.
func judgeExpiry(now, expires time.Time) (stage, urgency, text string) {
	days := WholeDays(expires.Sub(now))
	text = fmt.Sprintf("expires within %d days", days+1)
	switch {
	case !expires.After(now):
		return stageExpired, Now, "has expired"
	case days < certificateNow:
		return stageNow, Now, text
	case days < certificateWeeks:
		return stageSoon, Soon, text
	case days < CertificateSoonDays:
		return stageMonth, Soon, text
	default:
		return "", "", ""
	}
}
