package migration

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// Registrars read dates in UTC, and holders in the registry's time zone. So a date without a time
// stands for the first instant at which it is that day in both. Releases up to 0.6.0 took midnight
// in UTC, which is the day before west of Greenwich.

// days gives dates their time of day. Its zero value leaves them as they are.
type days struct{ zone *time.Location }

// start returns the later of the midnights that begin the day of a time in UTC.
func (d days) start(at time.Time) time.Time {
	year, month, day := at.UTC().Date()
	inUTC := time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
	local := time.Date(year, month, day, 0, 0, 0, 0, d.zone)
	if local.Day() != day { // the clocks skip midnight, and the day begins when they do
		_, local = local.ZoneBounds()
	}
	return core.Later(inUTC, local.UTC())
}

// instant returns the time that a cell stands for. at is the cell as read in UTC.
func (d days) instant(cell string, at time.Time) time.Time {
	namesTime := strings.Contains(cell, ":") || strings.HasSuffix(cell, "Z") || strings.HasSuffix(cell, "UTC")
	if d.zone == nil || namesTime || !at.Equal(at.Truncate(24*time.Hour)) {
		return at
	}
	return d.start(at)
}

// inUTC undoes instant: it returns midnight in UTC for the start of a day, and any other time as it is.
func (d days) inUTC(ms int64) int64 {
	at := time.UnixMilli(ms)
	if d.zone == nil || ms == 0 || !at.Equal(d.start(at)) {
		return ms
	}
	return at.Truncate(24 * time.Hour).UnixMilli()
}

// objectInUTC returns a copy of an object with inUTC for its dates, or nil if that changes none.
func (d days) objectInUTC(object *fsmpb.ImportedObject) *fsmpb.ImportedObject {
	o := proto.CloneOf(object)
	times := []*int64{
		&o.CreatedAtMs, &o.UpdatedAtMs, &o.TransferredAtMs, &o.ExpiresAtMs,
		&o.ExpiryGraceEndsAtMs, &o.RestoreRequestedAtMs, &o.RedemptionEndsAtMs, &o.PausedAtMs,
	}
	if o.GetTransfer() != nil {
		times = append(times, &o.Transfer.RequestedAtMs, &o.Transfer.ActAtMs, &o.Transfer.ExpiresAtMs)
	}
	for _, period := range o.GetPeriods() {
		times = append(times, &period.EndsAtMs)
	}
	for _, ms := range times {
		*ms = d.inUTC(*ms)
	}
	if proto.Equal(o, object) {
		return nil
	}
	return o
}

// isConflict reports whether an object is refused, or stays with other data than the files have.
func (a answer) isConflict() bool {
	isOtherData := func(remark *fsmpb.FieldError) bool { return core.ImportLoss(remark.GetField()) == core.LossOtherData }
	return a.outcome == core.ImportRefused || (!a.isChange() && slices.ContainsFunc(a.remarks, isOtherData))
}

// askAboutBothDates is askRegistry for objects that an earlier release may have imported.
func (m *importer) askAboutBothDates(records []*record, mode Mode) ([]answer, error) {
	if m.mirror != nil && mode != ReadBack {
		err := m.keepCreationsInUTC(records)
		if err != nil {
			return nil, err
		}
	}
	answers, err := m.askRegistry(records, mode)
	if err != nil {
		return nil, err
	}
	return answers, m.askWithDatesInUTC(records, answers, mode)
}

// askWithDatesInUTC asks again about the objects that have a conflict, with the dates that an
// earlier release gave them. Where that ends the conflict, the record keeps those dates and the new answer.
func (m *importer) askWithDatesInUTC(records []*record, answers []answer, mode Mode) error {
	var again []*record
	var places []int
	for i, r := range records {
		if m.days.zone == nil || !answers[i].isConflict() {
			continue
		}
		earlier := *r
		earlier.ImportedObject = m.days.objectInUTC(r.ImportedObject)
		if earlier.ImportedObject != nil {
			again = append(again, &earlier)
			places = append(places, i)
		}
	}
	second, err := m.askRegistry(again, mode)
	if err != nil {
		return err
	}
	for i, place := range places {
		if !second[i].isConflict() {
			records[place].ImportedObject = again[i].ImportedObject
			answers[place] = second[i]
		}
	}
	return nil
}

// keepCreationsInUTC gives the records the dates of creation that an earlier release gave their
// objects. A following TLD would take an object with a later one for a new one, and replace its own.
func (m *importer) keepCreationsInUTC(records []*record) error {
	var moved []*record
	for _, r := range records {
		if r.GetRoid() == "" && m.days.inUTC(r.GetCreatedAtMs()) != r.GetCreatedAtMs() {
			moved = append(moved, r)
		}
	}
	answers, err := m.askRegistry(moved, ReadBack) // which writes nothing
	if err != nil {
		return err
	}
	var unknown, earlier []*record
	for i, r := range moved {
		if answers[i].isNew() {
			inUTC := *r
			inUTC.ImportedObject = proto.CloneOf(r.ImportedObject)
			inUTC.CreatedAtMs = m.days.inUTC(r.GetCreatedAtMs())
			unknown = append(unknown, r)
			earlier = append(earlier, &inUTC)
		}
	}
	answers, err = m.askRegistry(earlier, ReadBack)
	if err != nil {
		return err
	}
	for i, r := range unknown {
		if answers[i].hasArrived() && !answers[i].isNew() {
			r.CreatedAtMs = earlier[i].GetCreatedAtMs()
		}
	}
	return nil
}

func (a answer) isNew() bool { return a.outcome&^core.ImportOtherID == core.ImportCreated }
