package raftnode

import (
	"slices"

	"github.com/hashicorp/raft"
)

// SetShortOfRoom names the voters whose disks are nearly full: they are to lead only if no other
// can.
func (n *Node) SetShortOfRoom(ids []string) { n.shortOfRoom.Store(&ids) }

// successor returns the voter that is to lead next: one with room on its disk that was heard
// lately, and the most up to date among those. "" leaves the choice to raft, which asks for the
// latter only.
func (n *Node) successor() string {
	short := n.shortOfRoom.Load()
	if short == nil || len(*short) == 0 {
		return ""
	}
	status, err := n.Status()
	if err != nil {
		return ""
	}
	servers, err := n.Servers()
	if err != nil {
		return ""
	}
	best, acknowledged := "", uint64(0)
	for _, s := range servers {
		contact, isPeer := status.Peers[s.ID]
		if !isPeer || s.Suffrage != Voter || !contact.IsRecent || slices.Contains(*short, s.ID) {
			continue
		}
		if best == "" || contact.LastLogIndex > acknowledged {
			best, acknowledged = s.ID, contact.LastLogIndex
		}
	}
	return best
}

// beginTransfer begins to hand leadership to the voter, or to the successor if none is named.
func (n *Node) beginTransfer(r *raft.Raft, servers []Server, toID string) raft.Future {
	if toID == "" {
		toID = n.successor()
	}
	if at := slices.IndexFunc(servers, func(s Server) bool { return s.ID == toID && s.Suffrage == Voter }); at >= 0 {
		return r.LeadershipTransferToServer(raft.ServerID(servers[at].ID), raft.ServerAddress(servers[at].Address))
	}
	return r.LeadershipTransfer()
}
