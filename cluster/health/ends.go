package health

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"time"

	"cadastre/registry"
)

// Ends has what the state knows of certificates, tokens and keys that expire.
type Ends struct {
	Registrars []*registry.Registrar
	Logins     []*registry.Logins
	EscrowKeys []EscrowKey
}

// EscrowKey is a recipient of deposits whose key ends within CertificateSoonDays.
type EscrowKey struct {
	TLD, To string
	EndsAt  time.Time
}

// endFindings are never urgent: the registry runs on, and a deposit that fails has its own finding.
func (r *Reading) endFindings(now time.Time, on findingAdder) {
	for _, registrar := range r.Ends.Registrars {
		if registrar.State != registry.RegistrarDisabled {
			r.pinnedFindings(now, registrar, on)
		}
	}
	for _, owner := range r.Ends.Logins {
		tokenFindings(now, owner, on)
	}
	for _, key := range r.Ends.EscrowKeys {
		if stage, _, text := judgeExpiry(now, key.EndsAt); stage != "" {
			add := on(TopicEscrow, "EscrowKey", "", key.To)
			add(Soon, key.TLD, "the key of the escrow recipient "+key.To+" "+text,
				"ask the recipient for its new key, and put that into pgp_key of the TLD's policy")
		}
	}
}

// pinnedFindings covers the certificates that clientFindings does not see. One that has a successor is
// only noted, until its end.
func (r *Reading) pinnedFindings(now time.Time, registrar *registry.Registrar, on findingAdder) {
	pinned := registrar.DatedCertificates()
	usedMs := r.endInUse(registrar.ID)
	lastMs := usedMs
	for _, c := range pinned {
		lastMs = max(lastMs, c.ExpiresAt.UnixMilli())
	}
	for _, c := range pinned {
		stage, _, text := judgeExpiry(now, c.ExpiresAt)
		hasSuccessor := c.ExpiresAt.UnixMilli() < lastMs
		if stage == "" || stage == stageExpired && hasSuccessor || c.ExpiresAt.UnixMilli() == usedMs {
			continue
		}
		urgency := Soon
		if stage == stageMonth || hasSuccessor {
			urgency = Note
		}
		sum := hex.EncodeToString(c.SHA256)
		add := on(TopicOther, "PinnedCertificate", "", sum)
		add(urgency, string(registrar.ID), "its pinned certificate "+sum+" "+text,
			"have the registrar pin a new one in the console, and remove this one")
	}
}

// endInUse returns the latest end of the certificates that nodes have seen of a registrar.
func (r *Reading) endInUse(id registry.RegistrarID) (atMs int64) {
	for _, m := range r.Members.GetMembers() {
		for _, c := range m.GetHealth().GetClients() {
			if c.GetKind() == "registrar" && c.GetName() == string(id) {
				atMs = max(atMs, c.GetExpiresAtMs())
			}
		}
	}
	return atMs
}

// tokenFindings only notes the tokens of a registrar, which is told by mail and replaces them itself.
func tokenFindings(now time.Time, owner *registry.Logins, on findingAdder) {
	for _, t := range owner.APITokens {
		stage, _, text := judgeExpiry(now, t.ExpiresAt)
		if stage == "" || !t.NeedsSuccessor(now) {
			continue
		}
		urgency := Soon
		if stage == stageMonth || owner.Registrar != "" {
			urgency = Note
		}
		add := on(TopicOther, "APIToken", "", t.ID())
		add(urgency, cmp.Or(string(owner.Registrar), owner.Name),
			fmt.Sprintf("the API token %s (%q) is in use and %s", t.ID(), t.Label, text),
			"give its program a new token, and revoke this one; see docs/api.md")
	}
}
