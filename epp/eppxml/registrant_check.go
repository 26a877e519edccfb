package eppxml

import "time"

// RegistrantCheck is <registrant:check>, by which a registrar reports that it has checked fields of a
// contact.
type RegistrantCheck struct {
	Fields []string
	// Result is verified or failed.
	Result, Method, Reference string
}

// RegistrantVerification is <registrant:verification>, which says in an info how far a field is
// verified.
type RegistrantVerification struct {
	// State is requested, verified or failed.
	Field, State      string
	Date              time.Time
	Method, Reference string
	// RequestDate is zero if nobody asked for the check.
	RequestDate time.Time
}

// maxCheckedFields and maxCheckReference are limits of the schema: the number of fields or checks,
// and the length of a reference.
const maxCheckedFields, maxCheckReference = 4, 255

func (d *decoder) checkedField(n int32, raw string) string {
	return d.oneOf(n, raw, "name", "address", "email", "phone")
}

func (d *decoder) checkMethod(n int32) string {
	return d.oneOf(n, d.token(n, 0, noMax), "electronic_id", "document", "register", "reachability", "payment", "in_person", "other")
}

func (d *decoder) registrantCheck(n int32) (out RegistrantCheck) {
	c := d.sequence(n)
	c.many("field", 1, maxCheckedFields, func(n int32) { out.Fields = append(out.Fields, d.checkedField(n, d.token(n, 0, noMax))) })
	result := c.expect("result")
	out.Result = d.oneOf(result, d.token(result, 0, noMax), "verified", "failed")
	out.Method = d.checkMethod(c.expect("method"))
	if n, ok := c.optional("reference"); ok {
		out.Reference = d.token(n, 1, maxCheckReference)
	}
	c.end()
	return out
}

func (d *decoder) registrantVerification(n int32) (out RegistrantVerification) {
	c := d.sequence(n)
	field := c.expect("field")
	out.Field = d.checkedField(field, d.token(field, 0, noMax))
	state := c.expect("state")
	out.State = d.oneOf(state, d.token(state, 0, noMax), "requested", "verified", "failed")
	out.Date = d.dateTime(c.expect("date"))
	if n, ok := c.optional("method"); ok {
		out.Method = d.checkMethod(n)
	}
	if n, ok := c.optional("reference"); ok {
		out.Reference = d.token(n, 1, maxCheckReference)
	}
	if n, ok := c.optional("reqDate"); ok {
		out.RequestDate = d.dateTime(n)
	}
	c.end()
	return out
}

func appendRegistrantChecks(dst []byte, r *Registrant) []byte {
	for _, check := range r.Checks {
		dst = append(dst, "<registrant:check>"...)
		for _, field := range check.Fields {
			dst = appendLeaf(dst, "registrant:field", field)
		}
		dst = appendLeaf(appendLeaf(dst, "registrant:result", check.Result), "registrant:method", check.Method)
		dst = appendClose(appendOptional(dst, "registrant:reference", check.Reference), "registrant:check")
	}
	for _, v := range r.Verifications {
		dst = appendLeaf(append(dst, "<registrant:verification>"...), "registrant:field", v.Field)
		dst = appendTime(appendLeaf(dst, "registrant:state", v.State), "registrant:date", v.Date)
		dst = appendOptional(appendOptional(dst, "registrant:method", v.Method), "registrant:reference", v.Reference)
		if !v.RequestDate.IsZero() {
			dst = appendTime(dst, "registrant:reqDate", v.RequestDate)
		}
		dst = appendClose(dst, "registrant:verification")
	}
	return dst
}
