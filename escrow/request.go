package escrow

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"time"

	"cadastre/registry"
)

// Type is the type of a deposit.
type Type = registry.DepositType

// The types, in the words of file names.
const (
	Full = registry.DepositFull // everything
	Diff = registry.DepositDiff // what changed since the midnight before
	Thin = registry.DepositThin // names and their registrars alone, for bulk registration data access
)

// ParseType reads the name of a type.
func ParseType(s string) (Type, error) {
	switch t := Type(s); t {
	case Full, Diff, Thin:
		return t, nil
	default:
		return "", &registry.Error{Code: registry.CodeParameterSyntax, Field: "type", Value: s, Reason: "the types of deposits are full, diff and thin"}
	}
}

// Request describes the deposit to write.
type Request struct {
	TLD  registry.DomainName
	Type Type
	// At is a midnight (UTC): the deposit holds what was there just before it. Zero: what is there
	// now.
	At time.Time
	// Registrar leaves only its names, with what they use; "": those of all.
	Registrar registry.RegistrarID
	// AllRegistrars takes in registrars without a number of IANA, with their names.
	AllRegistrars bool
	// Resend is the number of earlier versions of the deposit.
	Resend uint32
	// EPP describes the services of the EPP servers.
	EPP Services
	// Dir is the directory for temporary files; "" means the system's.
	Dir string
	// Cache, if set, has this deposit remembered, and makes a differential one faster.
	Cache *Cache
}

// Services are the namespaces of objects and extensions that EPP servers offer.
type Services struct {
	Objects, Extensions []string
}

// Count is the number of objects of a namespace.
type Count = registry.DepositCount

// Summary describes the contents of a deposit.
type Summary struct {
	ID        string
	Type      Type
	Watermark time.Time
	Counts    []Count
	// Omitted are the names left out because their registrars have no number of IANA.
	Omitted uint64
	// NotHeld counts what else the registry has and the deposit has not.
	NotHeld []NotHeld
	// IsFromChanges is set if the request's Cache made it needless to read all objects.
	IsFromChanges bool
}

const secondsOfDayDigits = 5

// depositID returns the id of the deposit of an instant: the date and how many seconds of the day
// have passed.
func depositID(at time.Time) string {
	at = at.UTC()
	return fmt.Sprintf("%s%0*d", at.Format("20060102"), secondsOfDayDigits, at.Hour()*3600+at.Minute()*60+at.Second())
}

// idOf returns the id of the requested deposit of an instant. Ids are unique (RFC 8909 section
// 5.1) and have 13 characters at most, so that a part of the registry has a digest of the whole's.
func (r *Request) idOf(at time.Time) string {
	if r.scope() == ScopeWhole {
		return depositID(at)
	}
	sum := sha256.Sum256([]byte(depositID(at) + r.scope() + " " + string(r.Registrar)))
	return "P" + base32.StdEncoding.EncodeToString(sum[:])[:12]
}

// previous returns of when the deposit before that of the instant is: the midnight before.
func previous(at time.Time) time.Time {
	midnight := at.UTC().Truncate(24 * time.Hour)
	if midnight.Equal(at) {
		return midnight.AddDate(0, 0, -1)
	}
	return midnight
}
