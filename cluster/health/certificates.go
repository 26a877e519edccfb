package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/internal/shellword"
)

// certificateFinding warns of the end of a certificate that a node shows.
func certificateFinding(now time.Time, node string, c *clusterpb.ServiceCertificate, list *findingList) {
	expires := time.UnixMilli(c.GetExpiresAtMs())
	stage, urgency, text := judgeExpiry(now, expires)
	if stage == "" || c.GetExpiresAtMs() == c.GetAuthorityExpiresAtMs() { // authorityFindings reports the end of the CA
		return
	}
	advice := renewCommand
	if stage == stageExpired { // no command reaches the node
		advice = identity.NodeIssueAdvice(node, c.GetHosts())
	}
	if c.GetService() != "node" {
		// Tools renew a public certificate when a third of its life is left, however short its life is.
		if life := expires.Sub(time.UnixMilli(c.GetValidFromMs())); expires.Sub(now) > life/4 {
			return
		}
		advice = "renew the files that the configuration names; they are read again automatically"
	}
	list.add(draft{
		topic: TopicCertificate, kind: "Certificate", detail: []string{c.GetService()}, alert: "CadastreCertificate" + stage,
		urgency: urgency, about: node,
		text:    fmt.Sprintf("the certificate of its service %q %s", c.GetService(), text),
		command: advice,
	})
}

// clientFindings warns of the certificates of staff, registrars and requesters. A client may have
// shown a renewed certificate to one node only, so the latest expiry counts. These findings are never
// urgent, since the registry works for everybody else.
func (r *Reading) clientFindings(now time.Time, list *findingList) {
	expires := map[certificateHolder]int64{}
	for _, m := range r.Members.GetMembers() {
		for _, c := range m.GetHealth().GetClients() {
			client := certificateHolder{kind: c.GetKind(), name: c.GetName()}
			expires[client] = max(expires[client], c.GetExpiresAtMs())
		}
	}
	clients := slices.SortedFunc(maps.Keys(expires), func(a, b certificateHolder) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.name, b.name))
	})
	for _, client := range clients {
		stage, _, text := judgeExpiry(now, time.UnixMilli(expires[client]))
		if stage == "" {
			continue
		}
		urgency := Soon
		if stage == stageMonth {
			urgency = Note
		}
		list.add(draft{
			topic: TopicOther, kind: kindClientCertificate, detail: []string{client.kind},
			alert:   "CadastreClientCertificate" + stage,
			urgency: urgency, about: client.name,
			text:    "the certificate of this " + client.kind + " " + text,
			command: clientRenewal(client),
		})
	}
}

// certificateHolder is a client that logs in with a certificate. Its kind is "operator", "registrar" or "requester".
type certificateHolder struct{ kind, name string }

// clientRenewal returns the advice for giving a client a new certificate.
func clientRenewal(client certificateHolder) string {
	name := shellword.Quote(client.name)
	advice := fmt.Sprintf("cadastre ca %s %s --dir CA --out DIR", client.kind, name)
	switch client.kind {
	case "registrar":
		advice += fmt.Sprintf(", then cadastre registrar set %s --add-epp-cert DIR/%[1]s.crt", name)
	case "requester":
		advice += ", then enter it in its owner's grant or record"
	}
	return advice + ", and hand the files over; this ends at most a day after the old one was last used"
}

// WithCaller returns the findings as a member of staff is to see them. The certificate that this person
// calls with is judged in place of the certificates that the nodes have seen of them.
func WithCaller(findings []Finding, name string, expires, now time.Time) []Finding {
	ownKey := keyOf(kindClientCertificate, name, "operator")
	others := slices.DeleteFunc(slices.Clone(findings), func(f Finding) bool { return f.Key == ownKey })
	list := findingList{all: others}
	if stage, _, text := judgeExpiry(now, expires); stage != "" {
		list.add(draft{
			topic: TopicOther, kind: kindClientCertificate, detail: []string{"operator"},
			alert:   "CadastreClientCertificate" + stage,
			urgency: Soon, about: name,
			text:    "your certificate " + text,
			command: fmt.Sprintf("cadastre ca operator %s --dir CA --out DIR", shellword.Quote(name)),
		})
	}
	return list.sorted()
}

// These are the stages of a certificate's expiry. The name of each stage's alert ends with its value.
const (
	stageMonth   = "ExpiresInAMonth"
	stageSoon    = "Expires"
	stageNow     = "ExpiresNow"
	stageExpired = "Expired"
)

// judgeExpiry returns the stage of a certificate's expiry, with its urgency and the words for it. All
// three are "" while the expiry is far away.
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
