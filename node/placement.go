package node

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"cadastre/cluster"
)

const (
	// maxSiteBytes keeps the name of a site fit for a column of a table.
	maxSiteBytes = 64
	// minMoveAfter leaves a new leader the time to measure its links.
	minMoveAfter = time.Second
)

// LeaderConfig configures which voter should lead.
type LeaderConfig struct {
	Priority  uint32   `toml:"priority,omitempty" doc:"Among the healthy voters that are in contact with the most others, one with the highest priority leads. Round trips decide between voters of the same priority."`
	MoveAfter Duration `toml:"move_after,omitempty" zero:"1m" range:"at least 1s" doc:"This node hands leadership over once another voter has been healthy and better placed for this long."`
	Stay      bool     `toml:"stay,omitempty" doc:"If true, this node does not hand leadership over to a better placed voter. It still hands over if it lacks DNSSEC keys, or contact with a majority of the voters."`
}

func (c *Config) validatePlacement() error {
	if len(c.Site) > maxSiteBytes || strings.ContainsFunc(c.Site, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return fmt.Errorf(`key "site": %q must be at most %d bytes of printable text`, c.Site, maxSiteBytes)
	}
	if after := time.Duration(c.Leader.MoveAfter); after != 0 && after < minMoveAfter {
		return fmt.Errorf(`key "leader.move_after": %s must be at least %s; set "leader.stay" to keep the leader where it is`, after, minMoveAfter)
	}
	return nil
}

func (c *Config) placement() cluster.PlacementSettings {
	return cluster.PlacementSettings{Site: c.Site, Priority: c.Leader.Priority, MoveAfter: time.Duration(c.Leader.MoveAfter), Stay: c.Leader.Stay}
}
