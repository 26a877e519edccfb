package simulation_test

import (
	"crypto/sha256"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// peopleGenerators make the commands about people, their logins and their approvals.
func peopleGenerators() []generator {
	keeper := byStaff(registry.KeeperRole)
	return []generator{
		{"person_set", "people", 6, keeper, (*dice).personSet},
		{"person_remove", "people", 1, keeper, (*dice).personRemove},
		{"operator_revoke", "people", 2, keeper, func(g *dice) proto.Message {
			return &fsmpb.OperatorRevoke{Name: pick(g, staffNames()...), Sha256: pick(g, nil, nil, g.sum(2))}
		}},
		{"approval_rules", "approvals", 1, keeper, (*dice).approvalRules},
		{"approval_decide", "", 30, byStaff(0), (*dice).approvalDecide},
		{"call_propose", "approvals", 3, keeper, func(g *dice) proto.Message {
			c := &fsmpb.CallPropose{Method: "a call", Group: uint32(pick(g, registry.ApproveKeys, registry.ApproveNodes)), Urgent: g.oneIn(4)}
			if g.level >= registry.LevelProposalLife {
				c.NodeId, c.Tld = pick(g, "", g.nodeID()), pick(g, "", g.tld())
			}
			return c
		}},
		{"call_end", "approvals", 4, byStaff(0), func(g *dice) proto.Message {
			p := g.recentProposal(func(p *registry.Proposal) bool { return p.State == registry.ProposalRunning })
			if p == nil {
				return nil
			}
			g.actor = operator(p.DecidedBy)
			return &fsmpb.CallEnd{Number: p.Number, Code: uint32(pick(g, registry.CodeOK, registry.CodeOK, registry.CodeConflict))}
		}},
		{"session_open", "logins", 2, byCluster(), func(g *dice) proto.Message {
			registrar, name := g.loginOwner()
			return &fsmpb.SessionOpen{
				Name: name, Registrar: registrar, TokenSha256: g.sum(1), Way: uint32(registry.LoginByCertificate), Proof: fingerprint(registrar, name), ProofAtMs: g.inDays(0),
			}
		}},
		{"session_use", "logins", 1, byCluster(), func(g *dice) proto.Message {
			registrar, name := g.loginOwner()
			return &fsmpb.SessionUse{Name: name, Registrar: registrar, TokenSha256: g.sum(1), IsLast: g.oneIn(3)}
		}},
		{"login_refuse", "logins", 1, byCluster(), func(*dice) proto.Message {
			return &fsmpb.LoginRefuse{Who: "eve", Way: uint32(registry.LoginByPasskey), Code: uint32(registry.CodeAuthentication)}
		}},
		{"login_end", "logins", 1, byStaff(0), func(g *dice) proto.Message {
			registrar, name := g.loginOwner()
			return &fsmpb.LoginEnd{Name: name, Registrar: registrar, PasskeyId: g.sum(3)}
		}},
		{"api_token_create", "logins", 3, byStaff(0), (*dice).apiTokenCreate},
		{"api_token_revoke", "logins", 1, byStaff(0), (*dice).apiTokenRevoke},
		{"secret_end", "logins", 2, keeper, (*dice).secretEnd},
		{"answer_keep", "logins", 1, byCluster(), func(*dice) proto.Message { return &fsmpb.AnswerKeep{} }},
		{"api_tokens_resume", "logins", 1, keeper, func(*dice) proto.Message { return &fsmpb.APITokensResume{} }},
		{"passkey_add", "logins", 2, byStaff(0), func(g *dice) proto.Message {
			g.actor = pick(g, operator(root), operator(root), g.personOf(g.by))
			return &fsmpb.PasskeyAdd{Label: "key", Id: g.sum(3), PublicKey: g.sum(1), TokenSha256: g.sum(1), ChallengeKey: g.sum(1)}
		}},
	}
}

func fingerprint(registrar, name string) []byte {
	sum := sha256.Sum256([]byte(registrar + name))
	return sum[:]
}

func (g *dice) loginOwner() (registrar, name string) {
	if p := pick(g, g.people...); p != nil && p.Name != registry.Others && g.oneIn(2) {
		return string(p.Registrar), p.Name
	}
	return "", root
}

// personSet is about staff, all others, or the people of a registrar, whom a manager may name too.
func (g *dice) personSet() proto.Message {
	if g.oneIn(2) {
		c := &fsmpb.PersonSet{Name: pick(g, registrarPeople()...), Registrar: string(g.by), Roles: numbers([]registry.PersonRole{pick(g, registry.RegistrarRoles()...)})}
		c.CertificateSha256 = fingerprint(c.Registrar, c.Name)
		if g.oneIn(3) {
			g.actor = g.personOf(g.by)
		}
		return c
	}
	c := &fsmpb.PersonSet{Name: pick(g, append(staffNames(), registry.Others)...), Roles: numbers(append(some(g, 2, registry.StaffRoles()[1:]...), registry.ViewerRole))}
	if g.oneIn(4) {
		c.Tlds = []string{pick(g, g.tlds.keys...)}
	}
	return c
}

func (g *dice) personRemove() proto.Message {
	p := find(g, g.people, func(p *registry.Person) bool { return p.Name != root })
	if p == nil {
		return nil
	}
	if p.Registrar != "" && g.oneIn(2) {
		g.actor = g.personOf(p.Registrar)
	}
	return &fsmpb.PersonRemove{Name: p.Name, Registrar: string(p.Registrar)}
}

func (g *dice) approvalRules() proto.Message {
	return &fsmpb.ApprovalRules{
		Groups: numbers(some(g, pick(g, 1, 2, 2, 4), registry.ApprovalGroups()...)), ListRows: uint32(g.IntN(3)), MoneyMinor: pick[int64](g, 0, 40_000), LapseDays: pick[uint32](g, 0, 2, 60),
	}
}

// recentProposal picks one of the latest proposals that fits, or now and then any of them.
func (g *dice) recentProposal(fits func(*registry.Proposal) bool) *registry.Proposal {
	const recent = 8
	var all []*registry.Proposal
	if len(g.w.proposed) == 0 {
		return nil
	}
	g.w.view(func(tx *store.ReadTx) {
		for number := len(g.w.proposed); number > max(0, len(g.w.proposed)-recent); number-- {
			if p, found := tx.Proposal(uint64(number)); found {
				all = append(all, p)
			}
		}
	})
	if g.oneIn(12) {
		return pick(g, all...)
	}
	return find(g, all, fits)
}

// approvalDecide mostly approves, as somebody else with the role; but authors try too.
func (g *dice) approvalDecide() proto.Message {
	p := g.recentProposal(func(p *registry.Proposal) bool {
		return p.IsOpen() && (g.w.now.Sub(p.At) < 7*day || g.oneIn(8))
	})
	if p == nil {
		return nil
	}
	g.actor = operator(g.staffWith(p.Group.Role()))
	if d := find(g, g.domains.rows, func(d *registry.Domain) bool { return d.Pending != nil && d.Pending.Proposal == p.Number }); d != nil && d.Pending.IsDue && g.oneIn(3) {
		g.planned = append(g.planned, command(operator(root), &fsmpb.RegistrarUpdate{Id: string(d.Transfer.Requester), Disable: true}, "registrar_update"),
			command(g.actor, &fsmpb.ApprovalDecide{Number: p.Number, Approve: true}, "approval_decide"))
		return nil // the receiver loses its rights just before
	}
	return &fsmpb.ApprovalDecide{Number: p.Number, Approve: !g.oneIn(5), Undone: p.State == registry.ProposalDisputed && g.oneIn(2)}
}
