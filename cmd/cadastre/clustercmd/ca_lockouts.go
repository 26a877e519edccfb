package clustercmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
)

// lockouts says, a line each, whom the last step of a CA's replacement will or may lock out. A node
// knows only the clients that have come since its start, so whoever was not seen is in doubt.
func lockouts(members []*clusterpb.Member, dependents []*clusterpb.AuthorityDependent) (lines []string) {
	cameOldMs := map[string]int64{}
	cameNewMs := map[string]int64{}
	cameOldTo := map[string]string{}
	for _, m := range members {
		for _, c := range m.GetOldClients() {
			who := c.GetKind() + " " + c.GetName()
			if c.GetLastAtMs() > cameOldMs[who] {
				cameOldMs[who] = c.GetLastAtMs()
				cameOldTo[who] = m.GetId()
			}
		}
		for _, c := range m.GetHealth().GetNewClients() {
			who := c.GetKind() + " " + c.GetName()
			cameNewMs[who] = max(cameNewMs[who], c.GetLastAtMs())
		}
	}
	for _, who := range slices.Sorted(maps.Keys(cameOldMs)) {
		if cameOldMs[who] > cameNewMs[who] {
			lines = append(lines, fmt.Sprintf("%s came to node %s with a certificate of the old CA, last at %s, and will be locked out",
				who, cameOldTo[who], time.UnixMilli(cameOldMs[who]).UTC().Format(time.RFC3339)))
		}
	}
	var doubts []string
	for _, d := range dependents {
		who := d.GetKind() + " " + d.GetName()
		if len(d.GetApiTokens()) > 0 {
			lines = append(lines, fmt.Sprintf("%s will lose the API tokens that staff have made: %s", who, strings.Join(d.GetApiTokens(), ", ")))
		}
		if d.GetPasskeys() > 0 {
			lines = append(lines, who+" will lose all passkeys, and needs a new invitation")
		}
		if d.GetHasOwnCertificate() {
			doubts = append(doubts, who+" has its own certificate, and may be locked out unless it has loaded the new ca.crt")
		}
		if d.GetHasIssuedCertificate() && cameOldMs[who] == 0 && cameNewMs[who] == 0 {
			doubts = append(doubts, who+" was not seen with a certificate of the new CA, and may be locked out")
		}
	}
	slices.Sort(doubts)
	return append(lines, slices.Compact(doubts)...)
}
