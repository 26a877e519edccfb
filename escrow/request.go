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

// The types of deposits. Their values are the words used in file names.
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
	// At is a midnight (UTC), and the deposit holds the state just before it. If At is zero, the
	// deposit holds the present state.
	At time.Time
	// Registrar, if set, limits the deposit to this registrar's domains and the objects that they
	// use.
	Registrar registry.RegistrarID
	// AllRegistrars also includes the registrars that have no IANA number, and their domains.
	AllRegistrars bool
	// Resend is the number of earlier versions of the deposit.
	Resend uint32
	// EPP describes the services of the EPP servers.
	EPP Services
	// Dir is the directory for temporary files; "" means the system's.
	Dir string
	// Cache, if set, stores this deposit's totals, and makes a differential deposit faster.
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
	// Omitted is the number of domains that were left out because their registrars have no IANA
	// number.
	Omitted uint64
	// NotHeld counts the other data that the registry has and the deposit lacks.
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

// idOf returns the id of the requested deposit at an instant. Ids must be unique (RFC 8909 section
// 5.1) and have at most 13 characters, which the id of a whole deposit uses up. So the id of a
// partial deposit is a digest of that id and the scope.
func (r *Request) idOf(at time.Time) string {
	if r.scope() == ScopeWhole {
		return depositID(at)
	}
	sum := sha256.Sum256([]byte(depositID(at) + r.scope() + " " + string(r.Registrar)))
	return "P" + base32.StdEncoding.EncodeToString(sum[:])[:12]
}

// previous returns the watermark of the deposit that precedes the deposit at the instant: the last
// midnight before at.
func previous(at time.Time) time.Time {
	midnight := at.UTC().Truncate(24 * time.Hour)
	if midnight.Equal(at) {
		return midnight.AddDate(0, 0, -1)
	}
	return midnight
}
