package api

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/registry"
	"cadastre/store"
)

func domainOrderRoutes() []route {
	const kind = registry.KindDomain
	const hosts = "Name servers outside the registry that have no host object get one first; it stays if the order is then refused."
	own := forOrders()
	return []route{
		handle("POST /v1/domains", "createDomain", "Register a name", own, createDomain).created().explained(hosts),
		handle("PATCH /v1/domains/{name}", "updateDomain", "Change a domain", own, updateDomain).about(kind).
			explained("A member that is given replaces what the domain has. The others stay. " + hosts),
		handle("DELETE /v1/domains/{name}", "deleteDomain", "Delete a domain", own, deleteDomain).about(kind),
		handle("POST /v1/domains/{name}/renew", "renewDomain", "Renew a domain", own, renewDomain).about(kind),
		handle("POST /v1/domains/{name}/restore", "restoreDomain", "Restore a deleted domain", own, restoreDomain).about(kind).
			explained("It is deleted again unless a report follows."),
		handle("POST /v1/domains/{name}/restore-report", "reportRestore", "Report on a restored domain", own, reportRestore).about(kind).
			explained("The data and times come from the history. You state: " + strings.Join(orders.RestoreStatements(), " ")),
	}
}

// fee is the most that a registrar agrees to pay.
type fee struct {
	Amount   amount `json:"amount"`
	Currency string `json:"currency" pattern:"^[A-Z]{3}$"`
}

// priced is the part of the input for an order that costs money.
type priced struct {
	Fee *fee `json:"fee,omitempty" doc:"The order is refused if it costs more. A premium name needs this."`
}

func (p priced) agreement(command eppxml.FeeCommandName) [][]byte {
	if p.Fee == nil {
		return nil
	}
	return [][]byte{orders.Agreement(command, p.Fee.Amount.text, p.Fee.Currency)}
}

type domainLists struct {
	Contacts    []DomainContact `json:"contacts,omitempty"`
	NameServers []NameServer    `json:"name_servers,omitempty"`
	DNSSEC      []string        `json:"dnssec,omitempty" lines:"true" doc:"DS records, or DNSKEY records where the TLD takes keys, as in a zone file."`
}

// replace overwrites the lists in parts with the lists that the input has. The other lists stay.
func (l *domainLists) replace(parts *orders.Parts, name registry.DomainName, tld *registry.TLD) error {
	if l.Contacts != nil {
		parts[orders.Contacts] = converted(l.Contacts, func(c DomainContact) string { return c.Role + ":" + string(c.ID) })
	}
	if l.NameServers != nil {
		if !tld.Policy.HostAttributes && slices.ContainsFunc(l.NameServers, func(s NameServer) bool { return len(s.Addresses) > 0 }) {
			return invalid("name_servers", "in this TLD, give the addresses to the host, and only its name here")
		}
		parts[orders.Servers] = converted(l.NameServers, func(s NameServer) string { return orders.Server(s.Name, s.Addresses) })
	}
	if l.DNSSEC == nil {
		return nil
	}
	signers, err := orders.ParseSigners(tld, name, l.DNSSEC...)
	if err != nil {
		return invalid("dnssec", err.Error())
	}
	parts[orders.Signers] = signers
	return nil
}

// createHosts creates the missing host objects of name servers. The commands need no request ids,
// because a repeated request finds that the hosts exist.
func (c *call) createHosts(why ordered, names []string) error {
	for _, name := range names {
		if _, _, err := c.exchange(&Sender{Reason: why.Reason}, &eppxml.HostCreate{Name: name}); err != nil && !errors.Is(err, registry.CodeObjectExists) {
			return err
		}
	}
	return nil
}

type createDomainInput struct {
	Name       registry.DomainName `json:"name" example:"brook.example"`
	Years      uint32              `json:"years,omitempty" max:"10" doc:"The default, and the meaning of 0, is the shortest period that the TLD allows."`
	Registrant registry.ContactID  `json:"registrant,omitempty" example:"holder-a"`
	domainLists
	AllocationToken string `json:"allocation_token,omitempty"`
	Phase           string `json:"phase,omitempty" doc:"The phase of a launch, such as sunrise or custom/name."`
	IDNTable        string `json:"idn_table,omitempty" doc:"For an internationalised name."`
	priced
	ordered
}

func createDomain(c *call, in *createDomainInput) (*Outcome, error) {
	r := &orders.Registration{
		Name: string(in.Name), Registrant: string(in.Registrant), Years: in.Years, Token: in.AllocationToken, Phase: in.Phase, IDNTable: in.IDNTable,
	}
	var (
		tld      *registry.TLD
		newHosts []string
	)
	err := c.view(func(tx *store.ReadTx) (err error) {
		if tld, err = tldOf(tx, in.Name); err != nil {
			return err
		}
		if err := in.replace(&r.Parts, in.Name, tld); err != nil || tx.HasDomain(in.Name) {
			return err
		}
		newHosts, _ = orders.MissingHosts(tx, tld, r.Parts[orders.Servers])
		return nil
	})
	if err := cmp.Or(err, c.createHosts(in.ordered, newHosts)); err != nil {
		return nil, err
	}
	body, extensions := r.Command(tld)
	return c.order(in.ordered, body, append(extensions, in.agreement(eppxml.FeeCreate)...)...)
}

// withOwnDomain calls fn with the registrar's domain and its TLD, within a view.
func (c *call) withOwnDomain(name registry.DomainName, fn func(*store.ReadTx, *registry.Domain, *registry.TLD) error) error {
	return c.view(func(tx *store.ReadTx) error {
		d, found := tx.Domain(name)
		if !found {
			return notFound("domain", string(name))
		}
		if err := c.own(tx, registry.KindDomain, string(name), &d.Provenance); err != nil {
			return err
		}
		tld, _ := tx.TLD(d.TLD) // a TLD with names cannot be removed
		return fn(tx, d, tld)
	})
}

type updateDomainInput struct {
	domainPath
	Registrant registry.ContactID `json:"registrant,omitempty"`
	domainLists
	ClientStatuses []string `json:"client_statuses,omitempty" enum:"clientDeleteProhibited,clientHold,clientRenewProhibited,clientTransferProhibited,clientUpdateProhibited"`
	ordered
}

func updateDomain(c *call, in *updateDomainInput) (*Outcome, error) {
	var (
		body       eppxml.Body
		extensions [][]byte
		newHosts   []string
	)
	err := c.withOwnDomain(in.Name, func(tx *store.ReadTx, d *registry.Domain, tld *registry.TLD) error {
		want := orders.PartsOf(d)
		registrant := cmp.Or(in.Registrant, d.Registrant)
		if in.ClientStatuses != nil {
			want[orders.Statuses] = in.ClientStatuses
		}
		if err := in.replace(&want, d.Name, tld); err != nil {
			return err
		}
		if err := keepOwnDelegation(d, &want); err != nil || (registrant == d.Registrant && want.Equal(orders.PartsOf(d))) {
			return err
		}
		newHosts, _ = orders.MissingHosts(tx, tld, want[orders.Servers])
		body, extensions = orders.Update(tld, d, &want, string(registrant))
		return nil
	})
	if err := cmp.Or(err, c.createHosts(in.ordered, newHosts)); err != nil || body == nil {
		return unchanged(), err
	}
	return c.order(in.ordered, body, extensions...)
}

func deleteDomain(c *call, in *struct {
	domainPath
	orderedByQuery
}) (*Outcome, error) {
	return c.orderForOwn(registry.KindDomain, string(in.Name), ordered{in.Reason}, &eppxml.DomainDelete{Name: string(in.Name)})
}

type renewDomainInput struct {
	domainPath
	ExpiresAt instant `json:"expires_at" example:"2028-03-16" doc:"When the domain expires now. Only the day counts. It keeps a renewal from being done twice."`
	Years     uint32  `json:"years,omitempty" max:"10" doc:"The default, and the meaning of 0, is the shortest period that the TLD allows."`
	priced
	ordered
}

func renewDomain(c *call, in *renewDomainInput) (*Outcome, error) {
	renew := &eppxml.DomainRenew{Name: string(in.Name), CurExpDate: in.ExpiresAt.at.UTC(), Period: orders.Period(in.Years)}
	return c.orderForOwn(registry.KindDomain, string(in.Name), in.ordered, renew, in.agreement(eppxml.FeeRenew)...)
}

func restoreDomain(c *call, in *struct {
	domainPath
	priced
	ordered
}) (*Outcome, error) {
	body, extension := orders.Restore(string(in.Name), nil)
	return c.orderForOwn(registry.KindDomain, string(in.Name), in.ordered, body, append(in.agreement(eppxml.FeeRestore), extension)...)
}

type reportRestoreInput struct {
	domainPath
	Cause string `json:"cause" example:"deleted by mistake" doc:"Why the name was restored."`
	ordered
}

func reportRestore(c *call, in *reportRestoreInput) (*Outcome, error) {
	var report *eppxml.RGPReport
	err := c.withOwnDomain(in.Name, func(tx *store.ReadTx, d *registry.Domain, _ *registry.TLD) error {
		if d.Phase != registry.PhasePendingRestore {
			return refuse(registry.CodeStatusProhibits, "name", string(in.Name), "no restore of the domain waits for a report")
		}
		report = orders.RestoreReport(tx, d, in.Cause)
		return nil
	})
	if err != nil {
		return nil, err
	}
	body, extension := orders.Restore(string(in.Name), report)
	return c.order(in.ordered, body, extension)
}
