package fsm

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Staff dismiss many abuse reports or applications at once after a flood. A reference that cannot be
// dismissed is left out and named in the result, since the queues move while staff choose.

// MaxDismissed bounds the references of one command, each of which writes a few rows.
const MaxDismissed = 500

// dismissedText is the subject of a dismissal in the audit log.
func dismissedText[C interface {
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

// dismissEach calls dismiss for each reference. That returns why it leaves one out, or "".
func dismissEach(ids []string, dismiss func(id string) (obstacle string)) *fsmpb.Result {
	result := ok()
	for _, id := range ids {
		if obstacle := dismiss(id); obstacle != "" {
			result.Errors = append(result.Errors, &fsmpb.FieldError{Field: "id", Value: id, Reason: obstacle})
		}
	}
	return result
}

func (r *applier) abuseReportsDismiss(c *fsmpb.AbuseReportsDismiss) (*fsmpb.Result, error) {
	return dismissEach(c.GetIds(), func(id string) string {
		old, found := r.tx.AbuseReport(id)
		switch {
		case !found:
			return "there is no such report"
		case old.Decision != "":
			return "the report is decided already"
		}
		next := *old
		next.Decision, next.DecidedAt, next.DecidedBy, next.Reason = registry.AbuseDismissed, r.now, r.actor.GetId(), r.reason
		r.tx.PutAbuseReport(old, &next)
		return ""
	}), nil
}

// applicationsDismiss sends no mail to an address that nobody has confirmed, which may be a stranger's.
func (r *applier) applicationsDismiss(c *fsmpb.ApplicationsDismiss) (*fsmpb.Result, error) {
	return dismissEach(c.GetIds(), func(id string) string {
		switch request, found := r.tx.PortalRequest(id); {
		case !found || request.Kind != registry.RequestApplication:
			return "there is no such application"
		case request.State == registry.RequestUnconfirmed:
			r.tx.DeletePortalRequest(request)
		case request.State == registry.RequestWaiting:
			r.endPortalRequest(request, registry.RequestRefused, request.Contact)
		default:
			return "the application does not wait any more"
		}
		return ""
	}), nil
}

func (k *checker) dismissed(ids []string) {
	k.require(len(ids) > 0, "ids", "", "give at least one reference; nothing was changed")
	k.count("ids", len(ids), MaxDismissed)
	for _, id := range ids {
		k.require(isLine(id) && len(id) <= maxTextChars, "ids", "", "each reference is one short line")
	}
}

func (k *checker) abuseReportsDismiss(c *fsmpb.AbuseReportsDismiss) {
	k.dismissed(c.GetIds())
	k.require(k.reason != "", "reason", "", "say why the reports are dismissed")
}

func (k *checker) applicationsDismiss(c *fsmpb.ApplicationsDismiss) {
	k.dismissed(c.GetIds())
	k.require(isLine(k.reason) && len(k.reason) <= maxRefusalBytes,
		"reason", "", "say in one line why the applications are dismissed; it is mailed to those who have confirmed theirs")
}
