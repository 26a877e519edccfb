package registry

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// CheckedField is a part of a contact that is verified separately. The values are stored.
type CheckedField string

// The fields. The name includes the organisation, the kind and the identity number.
const (
	CheckedName    CheckedField = "name"
	CheckedAddress CheckedField = "address"
	CheckedEmail   CheckedField = "email"
	CheckedPhone   CheckedField = "phone"
)

// CheckedFields lists the fields, in the order in which they are stored and shown.
func CheckedFields() []CheckedField {
	return []CheckedField{CheckedName, CheckedAddress, CheckedEmail, CheckedPhone}
}

// CheckMethods lists the ways in which a field can be checked: an electronic identity, a document,
// an official register, an answer to a message, call or letter, a payment, a meeting, or any other.
func CheckMethods() []string {
	return []string{"electronic_id", "document", "register", "reachability", "payment", "in_person", "other"}
}

// CheckState is how far the verification of a field has come. The values are stored.
type CheckState string

// The states.
const (
	CheckRequested CheckState = "requested"
	CheckVerified  CheckState = "verified"
	CheckFailed    CheckState = "failed"
	// CheckEnded means that staff withdrew the request, or that the verified value changed while the
	// check was still on its way to the contact's names.
	CheckEnded CheckState = "ended"
)

// ContactCheck is the verification of one field of a contact.
type ContactCheck struct {
	Field CheckedField
	State CheckState
	// At is when the state was reported or requested, and By is the registrar or member of staff
	// who did that. By is empty for a request that a TLD's policy made.
	At time.Time
	By string
	// Method is one of CheckMethods, and Reference is where whoever checked keeps the evidence.
	Method    string
	Reference string
	// RequestedAt is when the request was made that this check answers, or has yet to answer. It is
	// zero if nobody asked.
	RequestedAt time.Time
}

// IsOpen reports whether the field was requested and is not verified yet.
func (c ContactCheck) IsOpen() bool {
	return !c.RequestedAt.IsZero() && (c.State == CheckRequested || c.State == CheckFailed)
}

// Answers reports whether the check settles a request that was made at the given time.
func (c ContactCheck) Answers(requestedAt time.Time) bool {
	return (c.State == CheckVerified || c.State == CheckEnded) && !c.At.Before(requestedAt)
}

// ContactChecks holds at most one check for each field, in the order of CheckedFields. A value is
// never changed once it belongs to a contact.
type ContactChecks []ContactCheck

// Of returns the check of a field. Its state is empty if there is none.
func (checks ContactChecks) Of(field CheckedField) ContactCheck {
	for _, c := range checks {
		if c.Field == field {
			return c
		}
	}
	return ContactCheck{Field: field}
}

// With returns a copy of the checks in which check replaces the check of the same field.
func (checks ContactChecks) With(check ContactCheck) ContactChecks {
	var all ContactChecks
	for _, field := range CheckedFields() {
		c := checks.Of(field)
		if field == check.Field {
			c = check
		}
		if c.State != "" {
			all = append(all, c)
		}
	}
	return all
}

// Open returns the fields that are still to be verified, and when the first of them was requested.
func (checks ContactChecks) Open() (fields []CheckedField, since time.Time) {
	for _, c := range checks {
		if !c.IsOpen() {
			continue
		}
		fields = append(fields, c.Field)
		if since.IsZero() || c.RequestedAt.Before(since) {
			since = c.RequestedAt
		}
	}
	return fields, since
}

// WrongValue points to a value that staff found wrong and that was corrected since. It holds no
// personal data itself.
type WrongValue struct {
	Field CheckedField
	// ROID and Version name the last version in the history that had the value. For a copied
	// contact, that may be a version of the original.
	ROID    ROID
	Version LogPlace
}

// FilledFields returns the fields for which the contact has a value that could be checked.
func (c *Contact) FilledFields() []CheckedField {
	return slices.DeleteFunc(CheckedFields(), func(field CheckedField) bool { return field == CheckedPhone && c.Voice.Number == "" })
}

// VerificationDeadline is what becomes of a name unless its registrant is verified. A value is never
// changed once it belongs to a domain.
type VerificationDeadline struct {
	// Fields are the registrant's fields that need a check made at RequestedAt or later.
	Fields      []CheckedField
	RequestedAt time.Time
	// SetAt is when the name got the deadline.
	SetAt time.Time
	// HoldAt is when the name leaves the zone, and DeleteAt when it is deleted. The zero time means
	// never.
	HoldAt, DeleteAt time.Time
	IsHeld           bool
	// DeletionWaits is set if DeleteAt has come, and a case, a lock, a review or the state of the name
	// keeps it from being deleted.
	DeletionWaits bool
	// PutOffFor is the number of the request under review for which the deadline was postponed. No
	// later request postpones it again.
	PutOffFor uint64
}

// Awaits reports whether the deadline asks for a check of the field.
func (v *VerificationDeadline) Awaits(field CheckedField) bool {
	return slices.Contains(v.Fields, field)
}

// Holds reports whether the deadline keeps its name out of the zone. It may be called on nil.
func (v *VerificationDeadline) Holds() bool { return v != nil && v.IsHeld }

// DueAt returns when the next step comes, zero if none does. It may be called on nil.
func (v *VerificationDeadline) DueAt() time.Time {
	switch {
	case v == nil || v.DeletionWaits:
		return time.Time{}
	case v.IsHeld:
		return v.DeleteAt
	default:
		return v.HoldAt
	}
}

// PutOff returns a copy of the deadline with its next step postponed to until. A later step is
// postponed by the same amount.
func (v *VerificationDeadline) PutOff(until time.Time) *VerificationDeadline {
	moved := *v
	if !v.IsHeld {
		moved.HoldAt = until
	}
	if !v.DeleteAt.IsZero() {
		moved.DeleteAt = v.DeleteAt.Add(until.Sub(v.DueAt()))
	}
	return &moved
}

// FirstDueAt returns the earlier of NextDueAt and the next step of the verification deadline, zero
// if there is neither.
func (d *Domain) FirstDueAt() time.Time {
	life := d.NextDueAt()
	verification := d.Verification.DueAt()
	if life.IsZero() || (!verification.IsZero() && verification.Before(life)) {
		return verification
	}
	return life
}

// HoldDelay is the number of days from a request for verification to the hold, as a policy stores
// it. 0 stands for the default, so a delay of zero days is stored as the special value holdAtOnce.
type HoldDelay uint32

const (
	defaultHoldDays           = 14
	holdAtOnce      HoldDelay = math.MaxUint32
	// MaxHoldDays is far above what any registry allows.
	MaxHoldDays = 365
)

// HoldDelayOf is the inverse of Days.
func HoldDelayOf(days uint32) (HoldDelay, error) {
	switch {
	case days > MaxHoldDays:
		return 0, &Error{Code: CodeParameterRange, Field: "hold_after_days", Value: fmt.Sprint(days), Reason: fmt.Sprintf("want 0 to %d days", MaxHoldDays)}
	case days == 0:
		return holdAtOnce, nil
	case days == defaultHoldDays:
		return 0, nil
	default:
		return HoldDelay(days), nil
	}
}

// Days returns the number of days.
func (h HoldDelay) Days() uint32 {
	switch h {
	case 0:
		return defaultHoldDays
	case holdAtOnce:
		return 0
	default:
		return uint32(h)
	}
}

// String returns the number of days as text.
func (h HoldDelay) String() string { return fmt.Sprint(h.Days()) }

// verificationText tells a registrar how the deadline of a name stands. Its first 32 characters
// make sense alone, because a change message has no room for more (RFC 8590 section 4.1).
func verificationText(v *VerificationDeadline) string {
	if v == nil {
		return "verification no longer needed"
	}
	fields := ""
	for i, field := range v.Fields {
		if i > 0 {
			fields += ", "
		}
		fields += string(field)
	}
	text := fmt.Sprintf("verify registrant by %s; without a check of its %s, the name goes on hold at %s",
		v.HoldAt.Format(time.DateOnly), fields, v.HoldAt.Format(time.RFC3339))
	if v.HoldAt.IsZero() {
		text = "registrant not verified; a check of its " + fields + " is missing"
	}
	if v.IsHeld {
		text = fmt.Sprintf("on hold: registrant not verified; without a check of its %s, the name stays on hold", fields)
	}
	if !v.DeleteAt.IsZero() && !v.DeletionWaits {
		text += " and is deleted at " + v.DeleteAt.Format(time.RFC3339)
	}
	return text
}
