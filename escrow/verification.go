package escrow

import (
	"net/url"
	"strings"
	"time"

	"cadastre/registry"
)

// RFC 9022 has no element for the checks of contacts or for verification deadlines. Each is written
// as an extra (see ExtraTarget) whose value is encoded like the query of a URL.

// extraParts are the parts of one extra. Those that are empty are left out.
type extraParts url.Values

func (p extraParts) text(name, value string) {
	if value != "" {
		p[name] = []string{value}
	}
}

func (p extraParts) time(name string, at time.Time) {
	if !at.IsZero() {
		p.text(name, at.UTC().Format(timeLayout))
	}
}

func (p extraParts) flag(name string, isSet bool) {
	if isSet {
		p.text(name, "true")
	}
}

func (w *writer) checks(checks registry.ContactChecks) {
	for _, check := range checks {
		p := extraParts{}
		p.text("field", string(check.Field))
		p.text("state", string(check.State))
		p.time("at", check.At)
		p.text("by", check.By)
		p.text("method", check.Method)
		p.text("reference", check.Reference)
		p.time("requested_at", check.RequestedAt)
		w.extra("check", url.Values(p).Encode())
	}
}

func (w *writer) deadline(d *registry.Domain) {
	v := d.Verification
	if v == nil {
		return
	}
	var fields []string
	for _, field := range v.Fields {
		fields = append(fields, string(field))
	}
	p := extraParts{}
	p.text("fields", strings.Join(fields, " "))
	p.time("requested_at", v.RequestedAt)
	p.time("set_at", v.SetAt)
	// no hold for a redirected domain: the redirect overrides it, and in a rebuilt registry
	// outlasts its case
	if d.Redirect == nil {
		p.time("hold_at", v.HoldAt)
		p.time("delete_at", v.DeleteAt)
		p.flag("held", v.IsHeld)
		p.flag("deletion_waits", v.DeletionWaits)
		p.flag("own_hold", d.OwnStatuses().Has(registry.StatusServerHold))
	}
	w.extra("verification", url.Values(p).Encode())
}
