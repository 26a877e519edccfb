package simulation_test

import (
	"crypto/sha256"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// reported: each registration on a mark or a notice has exactly one line for the clearinghouse.
const reported invariant = "reported"

func trademarkGenerators() []generator {
	keeper := byStaff(registry.KeeperRole)
	return []generator{
		{"tmch_authority", "launches", 2, keeper, func(*dice) proto.Message { return &fsmpb.TmchAuthority{Certificate: []byte("ca")} }},
		{"tmch_load", "launches", 3, keeper, (*dice).tmchLoad},
		{"launch_application_create", "launches", 8, byRegistrar(), (*dice).applicationWithMark},
		{"outbox_lease", "launches", 1, byCluster(), func(*dice) proto.Message { return &fsmpb.OutboxLease{Job: "lordn", Node: "n1"} }},
		{"lordn_step", "launches", 4, byCluster(), (*dice).lordnStep},
		{"lordn_decide", "launches", 2, keeper, func(g *dice) (c proto.Message) {
			g.w.view(func(tx *store.ReadTx) {
				if s := pick(g, tx.AllLordnSeries()...); s != nil {
					c = &fsmpb.LordnDecide{Tld: string(s.TLD), Dismiss: g.oneIn(3)}
				}
			})
			return c
		}},
	}
}

func (g *dice) tmchLoad() proto.Message {
	var s registry.TrademarkListState
	g.w.view(func(tx *store.ReadTx) { s = tx.TrademarkList(registry.RevokedMarks) })
	c := &fsmpb.TmchLoad{List: string(registry.RevokedMarks), Load: s.Load, CreatedAtMs: g.now.UnixMilli(), Entries: s.Entries, Step: fsmpb.TmchLoad_END}
	if s.Load == 0 {
		c.Step = fsmpb.TmchLoad_BEGIN
	} else if !g.oneIn(3) {
		c.Step, c.Put, c.Remove = fsmpb.TmchLoad_CHANGE, []*fsmpb.TmchEntry{{Key: pick(g, "1-1", "2-1")}}, some(g, 2, "1-1")
	}
	return c
}

func (g *dice) applicationWithMark() proto.Message {
	c, isMade := g.applicationCreate().(*fsmpb.LaunchApplicationCreate)
	if !isMade {
		return nil
	}
	authority, from, until := sha256.Sum256([]byte("ca")), g.now.Add(-day), g.now.Add(400*day)
	c.Codes, c.MarkName, c.Mark = nil, "A mark", []byte("<mark/>")
	c.Domain.SignedMark = fsm.SignedMarkToProto(&registry.SignedMark{
		ID: pick(g, "1-1", "3-1", "4-1", "5-1"), NotBefore: from, NotAfter: until, Labels: []string{registry.DomainName(c.GetDomain().GetName()).FirstLabel()},
		SignerSerial: "a1", SignerNotBefore: from, SignerNotAfter: until, AuthoritySHA256: authority[:],
	})
	return c
}

func (g *dice) lordnStep() (step proto.Message) {
	g.w.view(func(tx *store.ReadTx) {
		s, lease := pick(g, tx.AllLordnSeries()...), tx.OutboxLease("lordn")
		if s == nil {
			return
		}
		c := &fsmpb.LordnStep{
			Tld: string(s.TLD), Kind: string(s.Kind), FileAtMs: s.FileAt.UnixMilli(), Lease: &fsmpb.OutboxLease{Job: "lordn", Node: lease.Node, Attempt: lease.Attempt},
		}
		switch step = c; {
		case s.InFile == 0:
			c.Step = fsmpb.LordnStep_OPEN
		case g.oneIn(5):
			c.Step, c.Problem = fsmpb.LordnStep_FAILED, uint32(pick(g, registry.ClearinghouseUnreachable, registry.ClearinghouseLostFile))
		case s.LogPath == "":
			c.Step, c.LogPath = fsmpb.LordnStep_SENT, "/log"
		default:
			c.Step = pick(g, fsmpb.LordnStep_NO_LOG, fsmpb.LordnStep_ACCEPTED, fsmpb.LordnStep_REJECTED)
			c.Results = []*fsmpb.LordnStep_Result{{Roid: string(tx.LordnLines(s, registry.LordnInFile, 1)[0].ROID), Code: pick[uint32](g, 2000, 3610, 4606)}}
		}
	})
	return step
}

// checkReports counts the registrations with a proof in the history.
func (w *world) checkReports(tx *store.ReadTx) {
	if tx.FeatureLevel() < registry.LevelEvents || !tx.IsAuditComplete() {
		return
	}
	var registered, lines uint64
	isSeen := map[registry.ROID]bool{}
	for _, e := range follow(tx, &registry.Person{}, 100) {
		if roid := registry.ROID(e.Data.ROID); strings.HasPrefix(e.Type, "domain.") && !isSeen[roid] {
			isSeen[roid] = true
			tx.History(roid, func(v *store.Version) bool {
				isRegistered := !v.Deleted && v.Domain().Trademark != nil && !v.Domain().Statuses.Has(registry.StatusPendingCreate)
				if isRegistered {
					registered++
				}
				return !isRegistered
			})
		}
	}
	for _, s := range tx.AllLordnSeries() {
		lines += s.Waiting + s.InFile + s.Rejected + s.Accepted + s.Dismissed
	}
	if lines != registered {
		w.books.fail(reported, "", "%d names were registered on a mark or a notice, and the reports have %d lines", registered, lines)
	}
}
