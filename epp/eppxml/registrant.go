package eppxml

// NSRegistrant is the namespace of Cadastre's own extension of contacts. Its schema is
// docs/schemas/registrant-1.0.xsd.
const NSRegistrant = "urn:cadastre:epp:registrant-1.0"

// Registrant is <registrant:create>, <registrant:update> or <registrant:infData>. A nil field
// stands for an absent element. In an update, an empty value removes the stored value.
type Registrant struct {
	// Kind is person or organisation.
	Kind     *string
	Identity *RegistrantIdentity
	// Checks are in a create or an update, and Verifications in an info.
	Checks        []RegistrantCheck
	Verifications []RegistrantVerification
}

// RegistrantIdentity is the identity number of a contact.
type RegistrantIdentity struct {
	Type, Country, Number string
}

// maxIdentityNumber is the bound of registrant:numberType.
const maxIdentityNumber = 64

// DecodeRegistrant decodes the element of the given name: create, update or infData.
func DecodeRegistrant(e *Element, name string) (*Registrant, *Error) {
	out := &Registrant{}
	err := decodeElement(e, func(d *decoder, n int32) {
		c := d.sequence(d.rootOf(n, NSRegistrant, name))
		if n, ok := c.optional("kind"); ok {
			out.Kind = new(d.oneOf(n, d.token(n, 0, noMax), "person", "organisation", ""))
		}
		if n, ok := c.optional("identity"); ok {
			out.Identity = d.registrantIdentity(n)
		}
		if name == "infData" {
			c.many("verification", 0, maxCheckedFields, func(n int32) { out.Verifications = append(out.Verifications, d.registrantVerification(n)) })
		} else {
			c.many("check", 0, maxCheckedFields, func(n int32) { out.Checks = append(out.Checks, d.registrantCheck(n)) })
		}
		c.end()
	})
	return out, err
}

func (d *decoder) registrantIdentity(n int32) *RegistrantIdentity {
	out := &RegistrantIdentity{}
	a := d.attributes(n)
	if raw, ok := a.optional("type"); ok {
		out.Type = d.oneOf(n, raw, "national", "passport", "company", "tax", "other")
	}
	if raw, ok := a.optional("country"); ok {
		out.Country = collapse(raw)
		d.length(n, out.Country, 2, 2, out.Country)
	}
	a.end()
	out.Number = d.tokenBody(n, 0, maxIdentityNumber)
	return out
}

// AppendRegistrant appends the element of the given name: create, update or infData.
func AppendRegistrant(dst []byte, name string, r *Registrant) []byte {
	dst = appendObjectOpen(dst, "registrant", NSRegistrant, name)
	if r.Kind != nil {
		dst = appendLeaf(dst, "registrant:kind", *r.Kind)
	}
	if number := r.Identity; number != nil {
		dst = append(dst, "<registrant:identity"...)
		if number.Type != "" {
			dst = appendAttr(dst, "type", number.Type)
		}
		if number.Country != "" {
			dst = appendAttr(dst, "country", number.Country)
		}
		dst = appendClose(appendText(append(dst, '>'), number.Number), "registrant:identity")
	}
	return appendClose(appendRegistrantChecks(dst, r), "registrant:"+name)
}
