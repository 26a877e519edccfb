package store

import (
	"time"

	"cadastre/registry"
)

// MaxWalkedAddresses bounds the addresses of a zone's name servers that are asked and remembered. It is
// nearly ten for each of 13 servers.
const MaxWalkedAddresses = 128

// ZoneWalk is what a new leader has to know of the earlier walks from the parent to a zone.
type ZoneWalk struct {
	// LiveSince is when a walk first ended at the registry's own data. Before that, all fields are zero.
	LiveSince time.Time
	// FailingSince is since when the walks fail at every server, or zero.
	FailingSince time.Time
	// Answered are the listed addresses that have answered at some time.
	Answered []ServerAddress
}

// IsLive reports whether resolvers are known to depend on the zone.
func (w ZoneWalk) IsLive() bool { return !w.LiveSince.IsZero() }

// ServerAddress is one address of a name server.
type ServerAddress struct {
	Name    registry.DomainName
	Address string
}

func serverAddressFields(f *fields, s *ServerAddress) {
	text(f, 1, &s.Name)
	text(f, 2, &s.Address)
}

// ParentServer returns the setting signing.parent_server that holds for a zone. A zone below another
// of the cluster follows that one's setting.
func (tx *ReadTx) ParentServer(tld *registry.TLD) string {
	if parent, isNested := tx.TLDOf(tld.Name); isNested {
		return tx.ParentServer(parent)
	}
	return tld.Policy.Signing.ParentServer
}

// MayBeLive reports whether a zone's parent is watched, and no other registry runs it or a zone above it.
func (tx *ReadTx) MayBeLive(tld *registry.TLD) bool {
	if tld.IsFollowing() {
		return false
	}
	if parent, isNested := tx.TLDOf(tld.Name); isNested {
		return tx.MayBeLive(parent)
	}
	return tld.Policy.Signing.ParentServer != ""
}
