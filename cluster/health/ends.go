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

// endFindings warns of pinned certificates, API tokens and escrow keys that expire. These findings are
// never urgent: the registry runs on, and a deposit that fails has its own finding.
func (r *Reading) endFindings(now time.Time, list *findingList) {
	for _, registrar := range r.Ends.Registrars {
		if registrar.State != registry.RegistrarDisabled {
			r.pinnedFindings(now, registrar, list)
		}
	}
	for _, owner := range r.Ends.Logins {
		tokenFindings(now, owner, list)
	}
	for _, key := range r.Ends.EscrowKeys {
		if stage, _, text := judgeExpiry(now, key.EndsAt); stage != "" {
			list.add(draft{
				topic: TopicEscrow, kind: "EscrowKey", detail: []string{key.To},
				urgency: Soon, about: key.TLD,
				text:    "the key of the escrow recipient " + key.To + " " + text,
				command: "ask the recipient for its new key, and put that into pgp_key of the TLD's policy",
			})
		}
	}
}

// pinnedFindings warns of a registrar's pinned certificates that clientFindings does not see. A certificate
// that has a successor gets only a note, and no finding once it has expired.
func (r *Reading) pinnedFindings(now time.Time, registrar *registry.Registrar, list *findingList) {
	pinned := registrar.DatedCertificates()
	usedMs := r.endInUse(registrar.ID)
	lastMs := usedMs
	for _, c := range pinned {
		lastMs = max(lastMs, c.ExpiresAt.UnixMilli())
	}
	for _, c := range pinned {
		stage, _, text := judgeExpiry(now, c.ExpiresAt)
		hasSuccessor := c.ExpiresAt.UnixMilli() < lastMs
		isReplaced := stage == stageExpired && hasSuccessor
		isInUse := c.ExpiresAt.UnixMilli() == usedMs
		if stage == "" || isReplaced || isInUse {
			continue
		}
		urgency := Soon
		if stage == stageMonth || hasSuccessor {
			urgency = Note
		}
		sum := hex.EncodeToString(c.SHA256)
		list.add(draft{
			topic: TopicOther, kind: "PinnedCertificate", detail: []string{sum},
			urgency: urgency, about: string(registrar.ID),
			text:    "its pinned certificate " + sum + " " + text,
			command: "have the registrar pin a new one in the console, and remove this one",
		})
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

// tokenFindings warns of API tokens that are in use and expire. A registrar's token gets only a note,
// because the registrar is told by mail and replaces the token itself.
func tokenFindings(now time.Time, owner *registry.Logins, list *findingList) {
	for _, t := range owner.APITokens {
		stage, _, text := judgeExpiry(now, t.ExpiresAt)
		if stage == "" || !t.NeedsSuccessor(now) {
			continue
		}
		urgency := Soon
		if stage == stageMonth || owner.Registrar != "" {
			urgency = Note
		}
		list.add(draft{
			topic: TopicOther, kind: "APIToken", detail: []string{t.ID()},
			urgency: urgency, about: cmp.Or(string(owner.Registrar), owner.Name),
			text:    fmt.Sprintf("the API token %s (%q) is in use and %s", t.ID(), t.Label, text),
			command: "give its program a new token, and revoke this one; see docs/api.md",
		})
	}
}
