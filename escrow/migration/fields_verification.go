package migration

import (
	"net/url"
	"strings"

	"cadastre/fsm/fsmpb"
)

// setCheck stores a check of a contact in the form that Cadastre's deposits have, or the flag for
// an e-mail address that is not confirmed yet. No finding quotes a check, because its reference may
// be personal data.
func (r *record) setCheck(field, value string) bool {
	if field == "has_unconfirmed_email" {
		r.HasUnconfirmedEmail = r.flag(field, value)
		return true
	}
	if field != "check" {
		return false
	}
	p, err := url.ParseQuery(value)
	if err != nil || !p.Has("field") || !p.Has("state") || !p.Has("at") {
		r.fail(field, "…", "a check such as field=email&state=verified&at=2027-03-01&method=reachability")
		return true
	}
	r.Checks = append(r.Checks, &fsmpb.ImportedCheck{
		Field: p.Get("field"), State: p.Get("state"), AtMs: r.partMillis(field, p, "at"), By: p.Get("by"), Method: p.Get("method"), Reference: p.Get("reference"),
		RequestedAtMs: r.partMillis(field, p, "requested_at"),
	})
	return true
}

// setDeadline stores the deadline for verifying a domain's registrant, in the form that Cadastre's
// deposits have.
func (r *record) setDeadline(field, value string) bool {
	if field != "verification" {
		return false
	}
	p, err := url.ParseQuery(value)
	// the deadline of a redirected name has no hold_at
	if err != nil || !p.Has("fields") || !p.Has("requested_at") || (!p.Has("hold_at") && !p.Has("set_at")) {
		r.fail(field, value, "a deadline such as fields=name+email&requested_at=2027-03-01&hold_at=2027-03-15")
		return true
	}
	r.Deadline = &fsmpb.ImportedDeadline{
		Fields: strings.Fields(p.Get("fields")), RequestedAtMs: r.partMillis(field, p, "requested_at"), SetAtMs: r.partMillis(field, p, "set_at"),
		HoldAtMs: r.partMillis(field, p, "hold_at"), DeleteAtMs: r.partMillis(field, p, "delete_at"),
		Held: p.Get("held") == "true", DeletionWaits: p.Get("deletion_waits") == "true", OwnHold: p.Get("own_hold") == "true",
	}
	return true
}

func (r *record) partMillis(field string, parts url.Values, name string) int64 {
	if !parts.Has(name) {
		return 0
	}
	return r.millis(field+" "+name, parts.Get(name))
}
