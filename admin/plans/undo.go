package plans

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/timetext"
	"cadastre/registry"
)

const day = 24 * time.Hour

// ParseUndo builds the action that undoes an actor's changes between two times. Each time may also
// be a span before now, where now is the registry's time. If until is a day or a minute, all of
// that day or minute is included.
func ParseUndo(actor, since, until string, now time.Time) (*fsmpb.PlanAction, error) {
	sinceMs, _, sinceErr := parseTime("since", since, now)
	_, untilMs, untilErr := parseTime("until", until, now)
	return &fsmpb.PlanAction{Body: &fsmpb.PlanAction_Undo{Undo: &fsmpb.Undo{Actor: actor, SinceMs: sinceMs, UntilMs: untilMs}}}, cmp.Or(sinceErr, untilErr)
}

// parseTime returns the first and the last millisecond that a text stands for. Both are 0 for an
// empty text.
func parseTime(field, text string, now time.Time) (first, last int64, err error) {
	if text == "" {
		return 0, 0, nil
	}
	at, err := timetext.Parse(text)
	length := time.Millisecond
	if span := parseSpan(text); span > 0 {
		at = now.Add(-span)
		err = nil
	}
	for layout, unit := range map[string]time.Duration{
		time.DateOnly: day, time.DateTime: time.Second, "2006-01-02 15:04": time.Minute, "2 Jan 2006, 15:04": time.Minute,
	} {
		if parsed, mismatch := time.Parse(layout, strings.TrimSuffix(text, " UTC")); mismatch == nil {
			at = parsed
			length = unit
			err = nil
		}
	}
	if err != nil {
		return 0, 0, &registry.Error{Code: registry.CodeParameterSyntax, Field: field, Reason: err.Error() + ", or a span such as 2h or 2d"}
	}
	return max(at.UnixMilli(), 1), max(at.Add(length).UnixMilli()-1, 1), nil
}

// parseSpan reads a span such as "2h" or "2d". It returns 0 for any other text.
func parseSpan(text string) time.Duration {
	number, isDays := strings.CutSuffix(text, "d")
	if days, err := strconv.ParseUint(number, 10, 16); isDays && err == nil {
		return time.Duration(days) * day
	}
	span, _ := time.ParseDuration(text)
	return span
}
