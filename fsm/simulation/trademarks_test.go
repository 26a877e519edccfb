package simulation_test

import (
	"crypto/sha256"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/tmchtest"
)

// reported: each registration on a mark or a notice has exactly one line for the clearinghouse.
const reported invariant = "reported"

func trademarkGenerators() []generator {
	keeper := byStaff(registry.KeeperRole)
	return []generator{
		{"tmch_authority", "launches", 2, keeper, (*dice).tmchAuthority},
		{"tmch_load", "launches", 3, keeper, (*dice).tmchLoad},
		{"launch_application_create", "launches", 8, byRegistrar(), (*dice).applicationWithMark},
		{"lordn_step", "launches", 4, byCluster(), (*dice).lordnStep},
		{"lordn_decide", "launches", 2, keeper, func(g *dice) (c proto.Message) {
			g.w.view(func(tx *store.ReadTx) {
				if s := find(g, tx.AllLordnSeries(), func(s *registry.LordnSeries) bool { return s.Rejected > 0 }); s != nil {
					c = &fsmpb.LordnDecide{Tld: string(s.TLD), Dismiss: g.oneIn(3)}
				} else if s := find(g, tx.AllLordnSeries(), func(s *registry.LordnSeries) bool { return s.InFile > 0 }); s != nil && g.oneIn(3) {
					c = &fsmpb.LordnDecide{Tld: string(s.TLD), Dismiss: g.oneIn(3), File: string(s.Kind)}
				}
			})
			return c
		}},
	}
}

// tmchAuthority is followed by the loads without which no mark and no claim is judged.
func (g *dice) tmchAuthority() proto.Message {
	g.following = []string{"tmch_load"}
	return &fsmpb.TmchAuthority{Certificate: []byte("ca")}
}

// tmchLoad goes on until each list is there, and from then on changes one at random.
func (g *dice) tmchLoad() proto.Message {
	var s registry.TrademarkListState
	list := pick(g, registry.RevokedMarks, registry.ClaimsList)
	g.w.view(func(tx *store.ReadTx) {
		for _, other := range []registry.TrademarkList{registry.RevokedSigners, registry.RevokedMarks, registry.ClaimsList} {
			if !tx.HasTrademarkList(other) {
				list, g.following = other, []string{"tmch_load"}
			}
		}
		s = tx.TrademarkList(list)
	})
	if g.oneIn(30) { // the loads may be refused for ever, as in a freeze
		g.following = nil
	}
	c := &fsmpb.TmchLoad{List: string(list), Load: s.Load, CreatedAtMs: g.now.UnixMilli(), Entries: s.Entries, Step: fsmpb.TmchLoad_END}
	switch {
	case s.Load == 0:
		c.Step = fsmpb.TmchLoad_BEGIN
	case list == registry.ClaimsList && (s.Entries == 0 || g.oneIn(2)):
		c.Step = fsmpb.TmchLoad_CHANGE
		for _, label := range some(g, 2, labels()...) {
			c.Put = append(c.Put, &fsmpb.TmchEntry{Key: label, LookupKey: "key", ListedAtMs: g.inDays(-g.IntN(3))})
		}
	case list == registry.RevokedMarks && g.oneIn(2):
		c.Step, c.Put, c.Remove = fsmpb.TmchLoad_CHANGE, []*fsmpb.TmchEntry{{Key: pick(g, "1-1", "2-1")}}, some(g, 2, "1-1")
	}
	return c
}

// withNotice adds the notice that a listed label needs, most of the time, and has the reports go out.
func (g *dice) withNotice(c *fsmpb.DomainCreate) *fsmpb.DomainCreate {
	label, isListed := registry.DomainName(c.GetName()).FirstLabel(), false
	g.w.view(func(tx *store.ReadTx) { _, isListed = tx.TrademarkEntry(registry.ClaimsList, label) })
	if isListed && !g.oneIn(8) {
		notAfter := g.w.now.Add(100 * day)
		c.ClaimsNotices = []*fsmpb.ClaimsNotice{{Id: tmchtest.NoticeID(label, notAfter), NotAfterMs: notAfter.UnixMilli(), AcceptedAtMs: g.w.now.UnixMilli()}}
		g.following = append(g.following, "lordn_step")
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
	c.Domain.SignedMark = core.SignedMarkToProto(&registry.SignedMark{
		ID: pick(g, "1-1", "3-1", "4-1", "5-1"), NotBefore: from, NotAfter: until, Labels: []string{registry.DomainName(c.GetDomain().GetName()).FirstLabel()},
		SignerSerial: "a1", SignerNotBefore: from, SignerNotAfter: until, AuthoritySHA256: authority[:],
	})
	return c
}

// lordnStep takes the lease if nobody has it, and most of the time goes on until a file has its log.
func (g *dice) lordnStep() (step proto.Message) {
	g.w.view(func(tx *store.ReadTx) {
		s, lease := find(g, tx.AllLordnSeries(), func(s *registry.LordnSeries) bool { return s.Waiting+s.InFile > 0 }), tx.OutboxLease("lordn")
		if s == nil {
			return
		}
		if !g.oneIn(6) && (s.InFile > 0 || s.IsDue(g.now)) {
			g.following = append(g.following, "lordn_step")
		}
		if lease.Attempt == 0 {
			g.planned = append(g.planned, command(cluster(), &fsmpb.OutboxLease{Job: "lordn", Node: "n1"}, "outbox_lease"))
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
			g.following = append(g.following, some(g, 2, "lordn_decide")...)
		}
	})
	return step
}

// checkReports counts the registrations with a proof in the history.
func (w *world) checkReports(tx *store.ReadTx, all []events.Event) {
	var registered, lines uint64
	isSeen := map[registry.ROID]bool{}
	for _, e := range all {
		if roid := registry.ROID(e.Data.ROID); strings.HasPrefix(e.Type, "domain.") && !isSeen[roid] {
			isSeen[roid] = true
			tx.History(roid, func(v *store.Version) bool {
				// A request that ends ungranted with hosts below it goes straight to its purge.
				isRegistered := !v.Deleted && v.Domain().Trademark != nil && !v.Domain().Statuses.Has(registry.StatusPendingCreate) && v.Domain().Phase == registry.PhaseNone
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
