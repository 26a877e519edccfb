package registry

import "time"

// DepartureCause says why a name left its zone. The values are stored.
type DepartureCause uint8

// The causes.
const (
	DepartureExpiry DepartureCause = iota + 1
	DepartureDeletion
	DepartureVerification
	DepartureServerHold
	DepartureClientHold
	DepartureNameServers
)

// Departures counts the names that left a zone for one cause on one day.
type Departures struct {
	Day   time.Time
	Cause DepartureCause
	Names uint64
	// Example is the first of the names.
	Example DomainName
	// Delegations is the largest number of delegations that the zone had when one of the names
	// left.
	Delegations uint64
}
