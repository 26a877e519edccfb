package listing

import (
	"slices"
	"strings"
	"time"

	"cadastre/internal/timetext"
	"cadastre/registry"
	"cadastre/store"
)

// Parameter is something by which lists are filtered. A flag has hyphens where its name has
// underscores.
type Parameter struct{ Name, Meaning string }

// Parameters returns what the objects of the kind can be filtered by.
func Parameters(kind registry.ObjectKind) []Parameter {
	registrar := Parameter{"registrar", "only those of the registrar with this id"}
	if kind == registry.KindContact {
		return []Parameter{
			registrar,
			{"verification", "only contacts with an open request for verification (due), or with a failed check (failed); adds columns"},
		}
	}
	if kind != registry.KindDomain {
		return []Parameter{registrar}
	}
	return []Parameter{
		{"tld", "only names in this TLD"},
		registrar,
		{"contains", "only names that contain this text; without a dot, it is looked for before the TLD"},
		{"status", "only names with this status, such as serverHold or redemptionPeriod"},
		{"ns", "only names with this name server"},
		{"contact", "only names with this contact, in any role"},
		{"expires_before", "only names that expire before this date or time"},
		{"created_since", "only names registered since this date or time"},
		{"changed_since", "only names registered, changed or transferred since this date or time"},
		{"verification", "only names with a deadline for a check of their registrant (due), or on hold for it (held); adds columns"},
	}
}

// Filter selects the objects of a kind to list.
type Filter struct {
	kind registry.ObjectKind

	// Each field below is the value of a parameter. A zero value lets all objects pass.
	tld           registry.DomainName
	registrar     registry.RegistrarID
	namePart      *NamePart
	status        string
	nameServer    registry.DomainName
	contact       registry.ContactID
	expiresBefore time.Time
	createdSince  time.Time
	changedSince  time.Time
	verification  string
}

// NewFilter returns a filter that all objects of the kind pass.
func NewFilter(kind registry.ObjectKind) (*Filter, error) {
	if Columns(kind) == nil {
		return nil, &registry.Error{
			Code: registry.CodeParameterPolicy, Field: "kind", Value: kind.String(),
			Reason: "want domains, hosts, contacts or organisations",
		}
	}
	return &Filter{kind: kind}, nil
}

// Set narrows the filter by a parameter. An empty value changes nothing.
func (f *Filter) Set(name, value string) (err error) {
	bad := func(code registry.Code, reason string) error {
		return &registry.Error{Code: code, Field: name, Value: value, Reason: reason}
	}
	known := Parameters(f.kind)
	if !slices.ContainsFunc(known, func(p Parameter) bool { return p.Name == name }) {
		names := make([]string, 0, len(known))
		for _, p := range known {
			names = append(names, p.Name)
		}
		return bad(registry.CodeParameterPolicy, "a list is filtered by "+strings.Join(names, ", "))
	}
	if value == "" {
		return nil
	}
	switch name {
	case "tld":
		f.tld, err = registry.ParseTypedName(value)
	case "registrar":
		f.registrar, err = registry.ParseRegistrarID(value)
	case "ns":
		f.nameServer, err = registry.ParseTypedName(value)
	case "contact":
		f.contact, err = registry.ParseContactID(value)
	case "contains":
		var isValid bool
		f.namePart, isValid = ParseNamePart(value)
		if !isValid {
			return bad(registry.CodeParameterSyntax, "a part of a name has only letters, digits, hyphens and dots")
		}
	case "status":
		f.status = value
		if !slices.Contains(domainStatuses(), value) {
			return bad(registry.CodeParameterRange, "a domain has no such status; want one of "+strings.Join(domainStatuses(), ", "))
		}
	case "verification":
		f.verification = value
		if !slices.Contains(verificationStates(f.kind), value) {
			return bad(registry.CodeParameterRange, "want "+strings.Join(verificationStates(f.kind), " or "))
		}
	case "expires_before":
		f.expiresBefore, err = timetext.Parse(value)
	case "created_since":
		f.createdSince, err = timetext.Parse(value)
	case "changed_since":
		f.changedSince, err = timetext.Parse(value)
	}
	if err != nil {
		return &registry.Error{Code: registry.CodeParameterSyntax, Field: name, Reason: err.Error()}
	}
	return nil
}

// domainStatuses lists the statuses that a domain can have, as disclose.DomainStatuses shows them.
func domainStatuses() []string {
	return []string{
		string(registry.StatusOK),
		string(registry.StatusInactive),
		string(registry.StatusPendingCreate),
		string(registry.StatusPendingTransfer),
		string(registry.StatusPendingDelete),
		string(registry.StatusPendingUpdate),

		string(registry.RGPAddPeriod),
		string(registry.RGPRenewPeriod),
		string(registry.RGPAutoRenewPeriod),
		string(registry.RGPTransferPeriod),
		string(registry.RGPRedemptionPeriod),
		string(registry.RGPPendingRestore),

		string(registry.StatusClientDeleteProhibited),
		string(registry.StatusClientHold),
		string(registry.StatusClientRenewProhibited),
		string(registry.StatusClientTransferProhibited),
		string(registry.StatusClientUpdateProhibited),

		string(registry.StatusServerDeleteProhibited),
		string(registry.StatusServerHold),
		string(registry.StatusServerRenewProhibited),
		string(registry.StatusServerTransferProhibited),
		string(registry.StatusServerUpdateProhibited),
	}
}

// passes reports whether an object passes the filter and belongs to the walk's part. It reads no more
// of the object than that takes.
func (f *Filter) passes(o *store.Outline, w *walk) bool {
	switch {
	case !w.Prefix.matchesKey(o.Key):
		return false
	case f.registrar != "" && string(o.Head().Sponsor) != string(f.registrar):
		return false
	case f.kind == registry.KindDomain:
		return f.passesDomain(o, w) && f.passesState(o, w)
	case f.kind == registry.KindHost:
		return len(w.TLDs) == 0 || w.isWithin([]byte(o.Host().Superordinate.Parent()))
	default:
		return f.verification == "" || f.passesChecks(o.Checks())
	}
}

// passesDomain reports whether a domain passes the parameters about its name, dates, name servers and contacts.
func (f *Filter) passesDomain(o *store.Outline, w *walk) bool {
	switch {
	case f.tld != "" && string(o.Head().TLD) != string(f.tld):
		return false
	case len(w.TLDs) > 0 && !w.isWithin(o.Head().TLD):
		return false
	case !f.namePart.isIn(o.Key):
		return false
	case !f.expiresBefore.IsZero() && !expiresBefore(o.Head(), f.expiresBefore):
		return false
	case !f.createdSince.IsZero() && o.Head().CreatedAt.Before(f.createdSince):
		return false
	case !f.changedSince.IsZero() && !hasChangedSince(o.Head(), f.changedSince):
		return false
	case f.nameServer != "" && !o.HasNameServer(f.nameServer):
		return false
	default:
		return f.contact == "" || o.HasContact(f.contact)
	}
}

// passesState reports whether a domain passes the conditions on its state.
func (f *Filter) passesState(o *store.Outline, w *walk) bool {
	if f.status == "" && f.verification == "" && w.Keeps == nil {
		return true
	}
	d := o.State()
	switch {
	case !f.passesDeadline(d.Verification):
		return false
	case w.Keeps != nil && !w.Keeps(d):
		return false
	default:
		return f.status == "" || slices.Contains(w.statusesOf(d), f.status)
	}
}

func expiresBefore(d *store.Head, at time.Time) bool {
	return !d.ExpiresAt.IsZero() && d.ExpiresAt.Before(at)
}

// hasChangedSince reports whether a domain was created, updated or transferred at the given time or later.
func hasChangedSince(d *store.Head, at time.Time) bool {
	return !d.CreatedAt.Before(at) || !d.UpdatedAt.Before(at) || !d.TransferredAt.Before(at)
}
