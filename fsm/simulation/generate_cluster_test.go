package simulation_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
	"math/big"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// clusterGenerators make the commands about nodes, the clock, grants, maintenances and reports.
func clusterGenerators() []generator {
	keeper := byStaff(registry.KeeperRole)
	return []generator{
		{"cluster_init", "nodes", 1, byCluster(), (*dice).clusterInit},
		{"tick", "", 2, byCluster(), (*dice).tick},
		{"clock_set", "nodes", 1, keeper, func(g *dice) proto.Message { return &fsmpb.ClockSet{TimeMs: g.inDays(-g.IntN(2))} }},
		{"feature_level_raise", "nodes", 1, keeper, func(g *dice) proto.Message { return &fsmpb.FeatureLevelRaise{Level: g.level} }},
		{"join_token_create", "nodes", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.JoinTokenCreate{TokenSha256: g.sum(1), Role: g.nodeRole(), LifetimeSeconds: 7 * 24 * 3600}
		}},
		{"node_join", "nodes", 1, byCluster(), func(g *dice) proto.Message { return &fsmpb.NodeJoin{TokenSha256: g.sum(1), Node: node(g.nodeID())} }},
		{"node_update", "nodes", 1, byCluster(), func(g *dice) proto.Message {
			update := &fsmpb.NodeUpdate{NodeId: g.nodeID(), RaftAddress: g.unique("node.test:")}
			if g.level >= registry.LevelRetiredAddresses {
				update.DnsAddresses = []string{"192.0.2.53", "2001:db8::53"}
			}
			return update
		}},
		{"node_remove", "nodes", 1, keeper, func(g *dice) proto.Message {
			id := g.nodeID()
			return &fsmpb.NodeRemove{NodeId: id, Revoke: id == "n1"}
		}},
		{"node_role", "nodes", 1, keeper, func(g *dice) proto.Message { return &fsmpb.NodeRole{NodeId: g.nodeID(), Role: g.nodeRole()} }},
		{"leader_transfer", "nodes", 1, keeper, func(g *dice) proto.Message { return &fsmpb.NodeDeed{Id: g.nodeID()} }},
		{"node_certificate", "nodes", 1, keeper, func(g *dice) proto.Message { return &fsmpb.NodeDeed{Id: g.nodeID()} }},
		{"numbers_raise", "nodes", 1, byOffline(), (*dice).restoreBackup},
		{"periods_resume", "nodes", 2, byStaff(registry.KeeperRole), (*dice).periodsResume},
		{"lost_time_hold", "nodes", 1, byOffline(), (*dice).lostTimeHold},
		{"lost_time_release", "nodes", 3, byStaff(registry.KeeperRole), (*dice).lostTimeRelease},
		{"trust_put", "nodes", 1, keeper, (*dice).trustPut},
		{"report_sent", "records", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.ReportSent{Tld: g.tld(), MonthMs: g.month(), Kind: uint32(registry.ReportActivity), Sha256: g.sum(2)}
		}},
		{"disclosure_grant", "records", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.DisclosureGrant{Id: g.grantID(), Requester: "police", Purpose: g.aboutAnybody("inquiries"), CertificateSha256: g.sum(9), ExpiresAtMs: g.inDays(300)}
		}},
		{"disclosure_revoke", "records", 1, keeper, func(g *dice) proto.Message { return &fsmpb.DisclosureRevoke{Id: g.grantID()} }},
		{"disclosure_record", "records", 1, byCluster(), func(g *dice) proto.Message {
			return &fsmpb.DisclosureRecord{GrantId: g.grantID(), Kind: uint32(registry.KindDomain), Key: string(pick(g, g.names...))}
		}},
		{"maintenance_create", "maintenances", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.MaintenanceCreate{Roid: g.unique("M"), Item: g.maintenanceItem()}
		}},
		{"maintenance_update", "maintenances", 1, keeper, func(g *dice) proto.Message {
			m := g.maintenance()
			return &fsmpb.MaintenanceUpdate{Id: string(m.ROID), Revision: m.Revision, Item: g.maintenanceItem()}
		}},
		{"maintenance_cancel", "maintenances", 1, keeper, func(g *dice) proto.Message { return &fsmpb.MaintenanceCancel{Id: string(g.maintenance().ROID)} }},
	}
}

func node(id string) *fsmpb.Node {
	return &fsmpb.Node{Id: id, Role: uint32(registry.RoleVoter), RaftAddress: id + ".test:1", GrpcAddress: id + ".test:2", MaxFeatureLevel: registry.MaxFeatureLevel}
}

func (g *dice) nodeID() string { return pick(g, "n1", "n2") }

func (g *dice) nodeRole() uint32 { return uint32(pick(g, registry.RoleVoter, registry.RoleReplica)) }

// grantID returns one of a few, which change as the world goes on.
func (g *dice) grantID() string { return fmt.Sprint("G", g.number/500, "-", g.IntN(2)) }

func (g *dice) month() int64 {
	return time.Date(g.now.Year(), g.now.Month(), 1, 0, 0, 0, 0, time.UTC).UnixMilli()
}

func (g *dice) clusterInit() proto.Message {
	mode := registry.ClockSystem
	if g.oneIn(6) {
		mode = registry.ClockManual
	}
	return &fsmpb.ClusterInit{ClusterId: "simulation", ClockMode: uint32(mode), ClockStartMs: beginning().UnixMilli(), FirstNode: node("n1"), FeatureLevel: g.level}
}

// tick is a single one, which may leave work to the next, or one that carries counts.
func (g *dice) tick() proto.Message {
	if g.oneIn(2) {
		if parts := uint32(g.number) % core.MaxTickParts; parts > 1 && g.level >= registry.LevelTickParts {
			return &fsmpb.Tick{Parts: parts, Part: uint32(g.number) / core.MaxTickParts % parts}
		}
		return &fsmpb.Tick{}
	}
	count := &fsmpb.ActivityCount{MonthMs: g.month(), Tld: g.tld(), Activity: uint32(registry.ActivityDomainCreate), Registrar: string(g.by), Count: 1}
	batch := &fsmpb.ActivityBatch{NodeId: g.nodeID(), Number: uint64(g.number), Counts: []*fsmpb.ActivityCount{count}}
	if g.level >= registry.LevelServiceLevels {
		batch.Uptimes = []*fsmpb.Uptime{{Service: uint32(registry.ServiceDNS), FromMs: count.GetMonthMs() - 1000, ToMs: count.GetMonthMs() + 1000}}
	}
	return &fsmpb.Tick{Activity: batch}
}

func (g *dice) trustPut() proto.Message {
	key := ed25519.NewKeyFromSeed(g.sum(2))
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: beginning(), NotAfter: beginning().AddDate(20, 0, 0), KeyUsage: x509.KeyUsageCertSign}
	c := &fsmpb.TrustPut{Authorities: [][]byte{must(x509.CreateCertificate(nil, template, template, key.Public(), key))}}
	g.w.view(func(tx *store.ReadTx) { c.ExpectedVersion, _ = tx.Trust() })
	return c
}

func (g *dice) maintenanceItem() *fsmpb.MaintenanceItem {
	return &fsmpb.MaintenanceItem{
		Systems: []*fsmpb.MaintenanceSystem{{Name: "EPP", Impact: "full"}}, Environment: "production",
		StartMs: g.inDays(40), EndMs: g.inDays(41), CourtesyHours: pick[uint32](g, 0, 24), Tlds: some(g, 2, g.tld()),
	}
}

// maintenance picks one that has not ended, or makes one up.
func (g *dice) maintenance() (m *registry.Maintenance) {
	g.w.view(func(tx *store.ReadTx) {
		m = find(g, tx.Maintenances(), func(m *registry.Maintenance) bool { return m.EndsAt.After(g.now) })
	})
	if m == nil {
		return &registry.Maintenance{ROID: "M-NONE"}
	}
	return m
}

// zoneGenerators make the commands about zones, their keys and their deposits. The publisher sends
// its own commands beside these.
func zoneGenerators() []generator {
	keeper := byStaff(registry.KeeperRole)
	return []generator{
		{"zone_publish", "zones", 1, byCluster(), func(g *dice) proto.Message {
			tld := g.tld()
			return &fsmpb.ZonePublish{Tld: tld, BaseSerial: g.serial(tld) + uint32(g.IntN(2))}
		}},
		{"zone_hold", "zones", 1, byCluster(), func(g *dice) proto.Message {
			tld := g.tld()
			return &fsmpb.ZoneHold{Tld: tld, BaseSerial: g.serial(tld) + uint32(g.IntN(3)), Limit: "too many"}
		}},
		{"zone_release", "zones", 2, keeper, func(g *dice) proto.Message { return &fsmpb.ZoneRelease{Tld: g.tld()} }},
		{"zone_serial_raise", "zones", 1, keeper, func(g *dice) proto.Message {
			tld := g.tld()
			return &fsmpb.ZoneSerialRaise{Tld: tld, Beyond: g.serial(tld) + 5}
		}},
		{"zone_key_add", "keys", 1, byCluster(), func(g *dice) proto.Message {
			old, k := g.zoneKey(), g.newZoneKey()
			g.actor = pick(g, cluster(), operator(root))
			c := &fsmpb.ZoneKeyAdd{Tld: string(old.TLD), Id: k.Id, Role: k.Role, Algorithm: k.Algorithm, PublicKey: k.PublicKey, Rolling: true}
			if old.State == registry.KeyActive {
				c.Replaces, c.Role = old.ID, uint32(old.Role)
			}
			return c
		}},
		{"zone_key_import", "keys", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.ZoneKeyImport{Tld: g.tld(), Keys: some(g, 4, g.newZoneKey()), Foreign: some(g, 4, g.newZoneKey()), Replace: g.oneIn(2)}
		}},
		{"zone_keys_adopt", "keys", 1, byOffline(), func(g *dice) proto.Message {
			k := g.zoneKey()
			return &fsmpb.ZoneKeysAdopt{Tld: string(k.TLD), Keys: some(g, 2, g.newZoneKey()), Missing: some(g, 2, k.ID)}
		}},
		{"zone_key_step", "keys", 3, byCluster(), func(g *dice) proto.Message {
			k := g.zoneKey()
			move := &fsmpb.ZoneKeyMove{Id: k.ID, From: uint32(k.State), To: uint32(pick(g, k.State, k.State+1, registry.KeyActive))}
			return &fsmpb.ZoneKeyStep{Tld: string(k.TLD), Moves: []*fsmpb.ZoneKeyMove{move}}
		}},
		{"zone_key_ds_seen", "keys", 1, keeper, func(g *dice) proto.Message {
			k := g.zoneKey()
			g.actor = pick(g, cluster(), nil)
			return &fsmpb.ZoneKeyDSSeen{Tld: string(k.TLD), Id: k.ID}
		}},
		{"zone_key_retire", "keys", 1, keeper, func(g *dice) proto.Message {
			k := g.zoneKey()
			return &fsmpb.ZoneKeyRetire{Tld: string(k.TLD), Id: k.ID}
		}},
		{"zone_key_ds_removed", "keys", 1, keeper, func(g *dice) proto.Message {
			k := g.zoneKey()
			return &fsmpb.ZoneKeyDSRemoved{Tld: string(k.TLD), Id: k.ID}
		}},
		{"zone_ds_gone", "keys", 1, keeper, func(g *dice) proto.Message { return &fsmpb.ZoneDSGone{Tld: g.tld()} }},
		{"zone_ds_missing", "keys", 1, byCluster(), func(g *dice) proto.Message {
			k := g.zoneKey()
			return &fsmpb.ZoneDSMissing{Tld: string(k.TLD), Id: pick(g, "", k.ID)}
		}},
		{"zone_ds_ttl_seen", "keys", 1, byCluster(), func(g *dice) proto.Message {
			return &fsmpb.ZoneDSTTLSeen{Tld: g.tld(), TtlSeconds: pick[uint32](g, 300, 172800)}
		}},
		{"zone_walked", "keys", 1, byCluster(), func(g *dice) proto.Message {
			answered := []*fsmpb.ServerAddress{{Name: "a.nic.example", Address: pick(g, "192.0.2.1", "2001:db8::1")}}
			return &fsmpb.ZoneWalked{Tld: g.tld(), Answered: answered, Fails: g.oneIn(3)}
		}},
		{"escrow_send", "escrow", 1, keeper, func(g *dice) proto.Message {
			return &fsmpb.EscrowSend{Tld: g.tld(), DayMs: g.now.Truncate(day).UnixMilli(), GiveUp: g.oneIn(4)}
		}},
		{"escrow_step", "escrow", 3, byCluster(), (*dice).escrowStep},
	}
}

func (g *dice) serial(tld string) (serial uint32) {
	g.w.view(func(tx *store.ReadTx) { serial = tx.ZoneState(registry.DomainName(tld)).Serial })
	return serial
}

func (g *dice) newZoneKey() *fsmpb.ImportedKey {
	id := fmt.Sprintf("%032x", g.Uint64())
	return &fsmpb.ImportedKey{Id: id, Role: uint32(registry.KeyCSK), Algorithm: 15, PublicKey: []byte(id)}
}

// zoneKey picks a key that is not removed, or makes one up.
func (g *dice) zoneKey() registry.ZoneKey {
	chosen := registry.ZoneKey{TLD: registry.DomainName(g.tld()), ID: fmt.Sprintf("%032x", 0)}
	g.w.view(func(tx *store.ReadTx) {
		for i, k := range tx.ZoneKeys(chosen.TLD) {
			if k.State != registry.KeyRemoved && (chosen.State == 0 || g.oneIn(i+1)) {
				chosen = k
			}
		}
	})
	return chosen
}

// escrowStep takes the next step with the deposit that is leased, or claims one.
func (g *dice) escrowStep() (body proto.Message) {
	g.w.view(func(tx *store.ReadTx) {
		c := &fsmpb.EscrowStep{Node: "n1", Kind: fsmpb.EscrowStep_CLAIM, Parts: 1, Problem: uint32(registry.ProblemUpload)}
		lease, _ := tx.EscrowLease()
		d, found := tx.Deposit(lease.DepositKey)
		if found && d.IsOpen() {
			c.Attempt, c.Kind = lease.Attempt, fsmpb.EscrowStep_UPLOADED+fsmpb.EscrowStep_Kind(d.Stage-registry.DepositWaiting)
			c.Kind = pick(g, c.Kind, c.Kind, c.Kind, fsmpb.EscrowStep_RENEW, fsmpb.EscrowStep_FAILED)
		} else if d = pick(g, tx.OpenDeposits(registry.DomainName(g.tld()))...); d == nil {
			return
		}
		c.Tld, c.To, c.Thin, c.DayMs, body = string(d.TLD), d.To, d.IsThin, d.Day.UnixMilli(), c
	})
	return body
}
