package store

import (
	"time"

	"cadastre/registry"
)

// Outline is the undecoded row of a domain, host, contact or organisation. A list reads from it the
// few fields by which it filters, counts or sorts, without allocating, and decodes only the objects
// that it shows. An outline and all that it returns, except the decoded objects, is valid only
// until the next outline is read.
type Outline struct {
	// Key is the object's name, or its id in the form in which ids are compared.
	Key []byte

	kind    registry.ObjectKind
	row     []byte
	hasHead bool
	head    Head
	// statuses are those of the head, and afterName is the row from the field after the name on.
	statuses  [][]byte
	afterName []byte

	// These are used again for each row.
	state       registry.Domain
	deadline    registry.VerificationDeadline
	oneServer   [1]registry.DomainName
	statusNames map[string]registry.Status
}

// Head has the fields with which the row of an object begins.
type Head struct {
	// Name is the object's name, or its id as it was given.
	Name, Sponsor                       []byte
	CreatedAt, UpdatedAt, TransferredAt time.Time
	HasCode                             bool
	// TLD and ExpiresAt are set for domains only.
	TLD       []byte
	ExpiresAt time.Time
}

func (o *Outline) reset(key, row []byte) *Outline {
	o.Key, o.row, o.hasHead = key, row, false
	return o
}

// Domain decodes the row of a domain.
func (o *Outline) Domain() *registry.Domain { return decodeDomain(o.row) }

// Host decodes the row of a host.
func (o *Outline) Host() *registry.Host { return decodeHost(o.row) }

// Contact decodes the row of a contact.
func (o *Outline) Contact() *registry.Contact { return decodeContact(o.row) }

// Org decodes the row of an organisation.
func (o *Outline) Org() *registry.Org { return decodeOrg(o.row) }

// Head picks fields of objectFields, and the first ones of domainFields.
func (o *Outline) Head() *Head {
	if !o.hasHead {
		o.readHead()
	}
	return &o.head
}

func (o *Outline) readHead() {
	o.head, o.hasHead = Head{}, true
	o.statuses, o.afterName = o.statuses[:0], nil
	h := &o.head
	d := decoder{b: o.row}
	for d.next() {
		switch d.num {
		case fieldSponsor:
			h.Sponsor = d.raw
		case fieldCreatedAt:
			h.CreatedAt = d.time()
		case fieldUpdatedAt:
			h.UpdatedAt = d.time()
		case fieldTransferredAt:
			h.TransferredAt = d.time()
		case fieldStatus:
			o.statuses = append(o.statuses, d.raw)
		case fieldAuthInfo:
			h.HasCode = true
		case fieldObjectName:
			h.Name, o.afterName = d.raw, d.b
			if o.kind != registry.KindDomain {
				return
			}
		case fieldDomainTLD:
			h.TLD = d.raw
		case fieldDomainExpiresAt:
			h.ExpiresAt, o.afterName = d.time(), d.b
			return
		}
	}
	d.end("object")
}

// State returns a domain that is in the same state as that of the row. It has the statuses, the
// phase, the kinds and ends of the graces, the pause, the end of the grace after expiry, and what
// cases and redirects do to it. Of name servers and a verification deadline, it may tell only
// whether there are any, and whether the deadline holds the name.
func (o *Outline) State() *registry.Domain {
	o.Head()
	s := &o.state
	s.Statuses, s.Graces, s.NameServers, s.Verification = s.Statuses[:0], s.Graces[:0], nil, nil
	s.Phase, s.ExpiryGraceEndsAt, s.PausedAt = registry.PhaseNone, time.Time{}, time.Time{}
	for _, status := range o.statuses {
		s.Statuses = append(s.Statuses, o.statusNamed(status))
	}
	d := decoder{b: o.afterName}
	for d.next() {
		switch d.num {
		case fieldDomainNameServer, fieldDomainHostAttribute:
			s.NameServers = o.oneServer[:]
		case fieldDomainGrace:
			var g registry.Grace
			for in := (decoder{b: d.raw}); in.next(); {
				switch in.num {
				case fieldGraceKind:
					g.Kind = registry.GraceKind(in.val)
				case fieldGraceEndsAt:
					g.EndsAt = in.time()
				}
			}
			s.Graces = append(s.Graces, g)
		case fieldDomainPhase:
			s.Phase = registry.DeletionPhase(d.val)
		case fieldDomainExpiryGraceEndsAt:
			s.ExpiryGraceEndsAt = d.time()
		case fieldDomainPausedAt:
			s.PausedAt = d.time()
		case fieldDomainDeadline:
			s.Verification, o.deadline.IsHeld = &o.deadline, false
			for in := (decoder{b: d.raw}); in.next(); {
				o.deadline.IsHeld = o.deadline.IsHeld || (in.num == fieldDeadlineIsHeld && in.bool())
			}
		case fieldDomainCaseStatus, fieldDomainRedirect: // rare enough to be decoded
			return o.Domain()
		}
	}
	d.end("domain")
	return s
}

// statusNamed makes a string only the first time that it meets a status.
func (o *Outline) statusNamed(raw []byte) registry.Status {
	status, isKnown := o.statusNames[string(raw)]
	if !isKnown {
		status = registry.Status(raw)
		o.statusNames[string(status)] = status
	}
	return status
}

// HasNameServer reports whether a domain has the name server, as a host object or an attribute.
func (o *Outline) HasNameServer(server registry.DomainName) bool {
	o.Head()
	d := decoder{b: o.afterName}
	for d.next() {
		if (d.num == fieldDomainNameServer && string(d.raw) == string(server)) ||
			(d.num == fieldDomainHostAttribute && string(rawField(d.raw, fieldHostAttributeName)) == string(server)) {
			return true
		}
	}
	d.end("domain")
	return false
}

// HasContact reports whether a domain has the contact in any role.
func (o *Outline) HasContact(id registry.ContactID) bool {
	key := id.Key()
	is := func(raw []byte) bool { return string(raw) == key || registry.ContactID(raw).Key() == key }
	o.Head()
	d := decoder{b: o.afterName}
	for d.next() {
		if (d.num == fieldDomainRegistrant && is(d.raw)) || (d.num == fieldDomainContact && is(rawField(d.raw, fieldDomainContactID))) {
			return true
		}
	}
	d.end("domain")
	return false
}

// Checks decodes the verification checks of a contact.
func (o *Outline) Checks() (checks registry.ContactChecks) {
	d := decoder{b: o.row}
	for d.next() {
		if d.num == fieldContactCheck {
			checks = append(checks, readValue("contact", d.raw, contactCheckFields))
		}
	}
	d.end("contact")
	return checks
}
