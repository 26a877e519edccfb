package registry

import (
	"strconv"
	"time"
)

// The longest retention period, in either unit.
const maxRetentionYears, maxRetentionDays = 100, 36500

// UnusedNoticeDays is how long before the deletion of an unused contact its registrar is told, at
// least. A shorter retention period shortens the notice.
const UnusedNoticeDays = 30

// Retention says how long the whole cluster keeps personal data. The zero value keeps all of it.
type Retention struct {
	// UnusedContacts counts from when a contact was last used, changed or transferred.
	UnusedContacts RetentionPeriod
	// History counts from when a version of a contact was replaced or deleted.
	History RetentionPeriod
	// DisclosureLog and Messages count from when the record or the message was made.
	DisclosureLog, Messages RetentionPeriod
}

// IsBounded reports whether the data of contacts is removed automatically in the end.
func (r *Retention) IsBounded() bool { return r.UnusedContacts.IsSet() && r.History.IsSet() }

// RetentionPeriod is a number of either years or days. The zero value means for ever.
type RetentionPeriod struct{ Years, Days uint32 }

// retentionOff is how the zero period is written.
const retentionOff = "off"

// ParseRetentionPeriod reads a period such as 180d, 7y or off. A refusal names the field.
func ParseRetentionPeriod(field, text string) (RetentionPeriod, error) {
	if text == retentionOff {
		return RetentionPeriod{}, nil
	}
	digits := max(0, len(text)-1)
	count, err := strconv.ParseUint(text[:digits], 10, 32)
	switch unit := text[digits:]; {
	case err != nil || count == 0:
	case unit == "y" && count <= maxRetentionYears:
		return RetentionPeriod{Years: uint32(count)}, nil
	case unit == "d" && count <= maxRetentionDays:
		return RetentionPeriod{Days: uint32(count)}, nil
	}
	return RetentionPeriod{}, &Error{Code: CodeParameterSyntax, Field: field, Value: text,
		Reason: "a period is a number of days or years from 1d to 100y, such as 180d or 7y, or off to keep the data for ever"}
}

// String is the inverse of ParseRetentionPeriod.
func (p RetentionPeriod) String() string {
	switch {
	case p.Years > 0:
		return strconv.FormatUint(uint64(p.Years), 10) + "y"
	case p.Days > 0:
		return strconv.FormatUint(uint64(p.Days), 10) + "d"
	default:
		return retentionOff
	}
}

// IsSet reports whether the period ends at all.
func (p RetentionPeriod) IsSet() bool { return p != RetentionPeriod{} }

// End returns when a period that is set ends, if it begins at the given time.
func (p RetentionPeriod) End(from time.Time) time.Time {
	return from.AddDate(int(p.Years), 0, int(p.Days))
}

// IsOver reports whether the period that began at the given time has ended by now.
func (p RetentionPeriod) IsOver(from, now time.Time) bool {
	return p.IsSet() && !p.End(from).After(now)
}

// Notice returns how long before the deletion of an unused contact its registrar is told.
func (p RetentionPeriod) Notice() time.Duration {
	days := uint32(UnusedNoticeDays)
	if p.Years == 0 {
		days = min(days, p.Days)
	}
	return time.Duration(days) * 24 * time.Hour
}
