package registry

import "time"

// Rules for DS records that the registry has changed at the wish of a domain's own zone.
const (
	// DSTrialTime is for how long such a change can be undone. It is short, because whoever has a
	// replaced key must not be able to bring it back.
	DSTrialTime = 10 * time.Minute
	// ShortDSTTLSeconds limits the TTL of the new records for ShortDSTime, so that a correction
	// takes effect soon (RFC 10026). Two days outlast the old records in any cache.
	ShortDSTTLSeconds = 600
	ShortDSTime       = 48 * time.Hour
)

// DSChange is the record of an automatic change of DS records. It is kept for ShortDSTime.
type DSChange struct {
	At   time.Time
	Name DomainName
	// Node is the node that made the change and watches its effect.
	Node string
	// DS and Keys are what the domain had before.
	DS       []DelegationSigner
	Keys     []PublicKey
	IsUndone bool
}

// IsOnTrial reports whether the change is the latest change of the domain's DS records, and can
// still be undone.
func (c *DSChange) IsOnTrial(d *Domain, now time.Time) bool {
	return !c.IsUndone && d.AutomaticDSAt.Equal(c.At) && now.Sub(c.At) < DSTrialTime
}

// IsSigned reports whether the domain has DS records, or keys to make them from.
func (d *Domain) IsSigned() bool { return len(d.DS)+len(d.Keys) > 0 }
