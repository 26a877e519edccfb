package core

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// After a flood, staff dismiss many abuse reports or applications at once. An id that cannot be
// dismissed is skipped and listed in the result, because the queues change while staff make their
// choice.

// MaxDismissed limits the ids in one command. Each id writes a few rows.
const MaxDismissed = 500

// DismissedText is the subject of a dismissal in the audit log.
func DismissedText[C interface {
	proto.Message
	GetIds() []string
}](c C) string {
	switch ids := c.GetIds(); len(ids) {
	case 0:
		return ""
	case 1:
		return ids[0]
	default:
		return fmt.Sprintf("%s +%d", ids[0], len(ids)-1)
	}
}

// DismissEach calls dismiss for each id. dismiss returns the reason why it skipped the id, or "" on
// success. The result lists the skipped ids with their reasons.
func DismissEach(ids []string, dismiss func(id string) (obstacle string)) *fsmpb.Result {
	result := OK()
	for _, id := range ids {
		if obstacle := dismiss(id); obstacle != "" {
			result.Errors = append(result.Errors, &fsmpb.FieldError{Field: "id", Value: id, Reason: obstacle})
		}
	}
	return result
}

func (r *Context) abuseReportsDismiss(c *fsmpb.AbuseReportsDismiss) (*fsmpb.Result, error) {
	return DismissEach(c.GetIds(), func(id string) string {
		old, found := r.tx.AbuseReport(id)
		switch {
		case !found:
			return "there is no such report"
		case old.Decision != "":
			return "the report is decided already"
		}
		next := *old
		next.Decision = registry.AbuseDismissed
		next.DecidedAt = r.now
		next.DecidedBy = r.actor.GetId()
		next.Reason = r.reason
		r.tx.PutAbuseReport(old, &next)
		return ""
	}), nil
}

func (k *Checker) Dismissed(ids []string) {
	k.Require(len(ids) > 0, "ids", "", "give at least one reference; nothing was changed")
	k.Count("ids", len(ids), MaxDismissed)
	for _, id := range ids {
		k.Require(IsLine(id) && len(id) <= MaxTextChars, "ids", "", "each reference is one short line")
	}
}

func (k *Checker) abuseReportsDismiss(c *fsmpb.AbuseReportsDismiss) {
	k.Dismissed(c.GetIds())
	k.Require(k.Reason != "", "reason", "", "say why the reports are dismissed")
}
