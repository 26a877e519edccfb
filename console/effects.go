package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/plans"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/query/history"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// withEffects sets a plan's rows to the effects of its command, and adds its warnings, so that the
// author sees the same as an approver will.
func (req *request) withEffects(body proto.Message, p *plan) (*plan, error) {
	return p, req.view(func(tx *store.ReadTx) error {
		p.Rows = commandEffects(req.zone, tx, req.visibleIn(tx), body)
		p.Warnings = append(p.Warnings, commandWarnings(tx, req.visibleIn(tx), body)...)
		return nil
	})
}

// lockChanges is a command that sets and removes server statuses.
type lockChanges interface {
	GetAddStatuses() []string
	GetRemoveStatuses() []string
}

// commandEffects returns the preview rows of a command or call, by comparing it with the state.
// Where there is nothing to compare it with, it returns commandValues.
func commandEffects(tz timeZone, tx *store.ReadTx, v *visible.View, body proto.Message) []difference {
	if labels := labelChangeOf(tx, body); labels != nil {
		rows, _, _ := labels.compare(tx)
		return rows
	}
	switch c := body.(type) {
	case *fsmpb.DomainServerUpdate:
		d, _ := tx.Domain(registry.DomainName(c.GetName()))
		return lockDifferences(d, c.GetAddStatuses(), c.GetRemoveStatuses())
	case *fsmpb.HostServerUpdate, *fsmpb.ContactServerUpdate, *fsmpb.OrgServerUpdate:
		return lockDifferences(nil, c.(lockChanges).GetAddStatuses(), c.(lockChanges).GetRemoveStatuses())
	case *fsmpb.DomainServerTransfer, *fsmpb.DomainServerDelete, *fsmpb.DomainServerSet, *fsmpb.DomainLock, *fsmpb.DomainUnlock,
		*fsmpb.DomainServerRestore, *fsmpb.DomainServerRenew:
		if d, found := tx.Domain(registry.DomainName(subjectIn(body))); found {
			return effectsOnDomain(tz, tx, d, body)
		}
	case *fsmpb.CaseAct, *fsmpb.CaseClose:
		if file, found := v.Case(subjectIn(body)); found {
			return effectsOnCase(tz, file, body)
		}
	case *fsmpb.CaseOpen:
		if file, found := v.Case(c.GetId()); found {
			return rowsOfNames(c.GetNames(), func(name string) difference { return joiningCase(tz, tx, file, registry.DomainName(name)) })
		}
	case *fsmpb.CaseRelease:
		if file, found := v.Case(c.GetId()); found {
			return effectsOfRelease(tz, v, file, c)
		}
	case *fsmpb.BillingImport, *fsmpb.BillingDecide, *fsmpb.BillingWaive:
		if rows := bankEffects(tx, v, body); rows != nil {
			return rows
		}
	case *fsmpb.BillingBook:
		if c.GetInvoice() == "" {
			break
		}
		if note, customer, err := v.CreditNoteOf(c); err == nil {
			return creditNoteRows(note, customer, c.GetText())
		}
	case *fsmpb.BillingSettings:
		return settingsEffects(tz, tx, c)
	case *fsmpb.CustomerJoin:
		if row, err := joinRow(v, c); err == nil {
			return []difference{row}
		}
	case *fsmpb.RegistrarUpdate:
		return registrarEffects(tz, tx, c)
	case *fsmpb.RetentionSet:
		return retentionRows(privacy.RetentionToProto(tx.Retention()), c)
	case *fsmpb.TLDPut:
		old, _ := tx.TLD(registry.DomainName(c.GetName()))
		return policyRows(tz, old, proposedPolicy(old, c), tx.Now())
	case *fsmpb.PersonSet:
		return personRows(v.Person(registry.RegistrarID(c.GetRegistrar()), c.GetName()), c)
	case *fsmpb.PersonRemove:
		return personDifferences(v.Person(registry.RegistrarID(c.GetRegistrar()), c.GetName()), &registry.Person{})
	case *fsmpb.ApprovalRules:
		return ruleChanges(new(tx.ApprovalRules()), rulesIn(c))
	}
	return commandValues(tz, tx, body)
}

// commandValues returns rows with the values of a command or call itself, which have no Before.
func commandValues(tz timeZone, tx *store.ReadTx, body proto.Message) (rows []difference) {
	if labels := labelChangeOf(tx, body); labels != nil {
		return labels.values()
	}
	switch c := body.(type) {
	case *fsmpb.DomainServerUpdate, *fsmpb.HostServerUpdate, *fsmpb.ContactServerUpdate, *fsmpb.OrgServerUpdate:
		for _, d := range lockDifferences(nil, c.(lockChanges).GetAddStatuses(), c.(lockChanges).GetRemoveStatuses()) {
			rows = append(rows, difference{Subject: d.Subject, After: d.After})
		}
	case *fsmpb.DomainServerSet, *fsmpb.DomainServerTransfer, *fsmpb.DomainLock, *fsmpb.DomainUnlock:
		for _, d := range effectsOnDomain(tz, tx, &registry.Domain{}, c) {
			rows = append(rows, difference{Subject: d.Subject, After: d.After})
		}
	case *fsmpb.DomainServerDelete:
		rows = []difference{{Subject: "Registration", After: "Deleted"}}
		if c.GetNow() {
			rows[0].After = "Deleted and free; nobody can restore it"
		}
	case *fsmpb.DomainServerRestore:
		rows = []difference{{Subject: "Registration", After: "Restored"}}
	case *fsmpb.CaseOpen:
		rows = rowsOfNames(c.GetNames(), func(name string) difference { return difference{Subject: name, After: "In the case"} })
	case *fsmpb.CaseRelease:
		rows = rowsOfNames(c.GetNames(), func(name string) difference { return difference{Subject: name, After: "Free of the case"} })
	case *fsmpb.RegistrarUpdate:
		rows = registrarValues(tz, tx, c)
	case *fsmpb.RetentionSet:
		rows = retentionRows(nil, c)
	case *fsmpb.BillingBook:
		rows = bookingValues(tz, tx, c)
	case *fsmpb.APITokenCreate:
		rows = apiTokenRows(c)
	case *fsmpb.TLDPut:
		rows = policyRows(tz, nil, proposedPolicy(nil, c), tx.Now())
	case *fsmpb.PersonSet:
		rows = personRows(&registry.Person{}, c)
	case *fsmpb.ApprovalRules:
		rows = ruleValues(rulesIn(c))
	case *fsmpb.PlanStart:
		rows = []difference{{Subject: counted(c.GetObjects(), "object", "objects"), After: upperFirst(tz.withReadableTimes(plans.ActionText(c.GetAction())))}}
		if c.GetAction().GetUndo() != nil {
			rows[0].After = undoText(tz, c.GetAction())
		}
	}
	if len(rows) == 0 {
		return fieldWriter{zone: tz}.values(body)
	}
	return rows
}

// rowsOfNames returns a row for each of the first names of a list.
func rowsOfNames(names []string, rowOf func(name string) difference) (rows []difference) {
	for _, name := range names[:min(len(names), maxBulkNames)] {
		rows = append(rows, rowOf(name))
	}
	return withRest(rows, len(names))
}

// commandWarnings returns the harm that a command would do in the present state.
func commandWarnings(tx *store.ReadTx, v *visible.View, body proto.Message) []string {
	switch c := body.(type) {
	case *fsmpb.DomainServerDelete:
		if d, found := tx.Domain(registry.DomainName(c.GetName())); found && (c.GetNow() || isFreedByDeletion(tx, d)) {
			return []string{plans.FinalDeletionText([]string{c.GetName()})}
		}
	case *fsmpb.DomainCreate:
		if warning := core.WarnOfLostSale(tx, c); warning != "" {
			return []string{warning}
		}
	case *fsmpb.PersonSet:
		return personWarnings(v, c)
	case *fsmpb.PersonRemove:
		return lastManagerWarnings(v, v.Person(registry.RegistrarID(c.GetRegistrar()), c.GetName()), &registry.Person{})
	case *fsmpb.ApprovalRules:
		return ruleWarnings(v, rulesIn(c))
	}
	return nil
}

// isFreedByDeletion reports whether an ordinary deletion leaves no time in which to restore the name.
func isFreedByDeletion(tx *store.ReadTx, d *registry.Domain) bool {
	tld, found := tx.TLD(d.TLD)
	isNew := slices.ContainsFunc(d.RGPPeriods(tx.Now()), func(p registry.RGPPeriod) bool { return p.Status == registry.RGPAddPeriod })
	return isNew || (found && tld.Policy.RedemptionDays == 0)
}

// subjectIn returns the name or id of what a command or request is about, "" for nothing.
func subjectIn(body proto.Message) string { return history.SubjectOf(body) }

func effectsOnDomain(tz timeZone, tx *store.ReadTx, d *registry.Domain, body proto.Message) (rows []difference) {
	add := func(what, before, after string) {
		rows = append(rows, difference{Subject: what, Before: before, After: after})
	}
	lock := ""
	if d.IsLocked() && d.UnlockedUntil.IsZero() {
		lock = "In force"
	}
	switch c := body.(type) {
	case *fsmpb.DomainLock:
		add("Registry lock", lock, "In force")
	case *fsmpb.DomainUnlock:
		add("Registry lock", lock, "Lifted permanently")
		if c.GetSeconds() > 0 {
			rows[0].After = fmt.Sprintf("Lifted for %.3g hours", float64(c.GetSeconds())/time.Hour.Seconds())
		}
	case *fsmpb.DomainServerTransfer:
		add("Registrar", sponsorName(tx, d.Sponsor), sponsorName(tx, registry.RegistrarID(c.GetTo())))
		if c.GetRegistrant() != "" {
			add("Registrant", string(d.Registrant), c.GetRegistrant())
		}
	case *fsmpb.DomainServerDelete:
		add("Registration", "Paid until "+tz.day(d.ExpiresAt), "Deleted; its registrar can restore it for a while")
		if c.GetNow() || isFreedByDeletion(tx, d) {
			rows[0].After = "Deleted and free; nobody can restore it"
		}
	case *fsmpb.DomainServerRestore:
		after := "Restored; paid until " + tz.day(d.ExpiresAt)
		if !d.ExpiresAt.After(tx.Now()) {
			after = "Restored, but it expired on " + tz.day(d.ExpiresAt) + " and needs a renewal"
		}
		add("Registration", domainState(tz, tx, d, tx.Now()).Text, after)
	case *fsmpb.DomainServerRenew:
		return effectsOfRenewal(tz, tx, d, c)
	case *fsmpb.DomainServerSet:
		if c.Registrant != nil {
			add("Registrant", string(d.Registrant), c.GetRegistrant())
		}
		if d.Name != "" && core.GetsNewHolder(tx, d, registry.ContactID(c.GetRegistrant())) {
			others := orders.PartsOf(d)[orders.Contacts]
			for _, set := range c.GetContacts() { // these roles have rows of their own
				others = slices.DeleteFunc(others, func(contact string) bool { return strings.HasPrefix(contact, set.GetRole()+":") })
			}
			rows = append(rows, replacedContacts(others, c.GetRegistrant())...)
		}
		for _, set := range c.GetContacts() {
			role := registry.ContactRole(set.GetRole())
			add(roleLabel(role), contactsInRole(d, role), strings.Join(set.GetIds(), ", "))
		}
		if c.GetNameServers() != nil {
			add("Name servers", strings.Join(asTexts(d.NameServerNames()), ", "), strings.Join(c.GetNameServers().GetNames(), ", "))
		}
		if c.GetDs() != nil {
			add("DS records", strings.Join(signerLines(d.DS), ", "), strings.Join(signerLines(signersIn(c.GetDs().GetRecords())), ", "))
		}
		if c.PriceClass != nil {
			add("Price class", d.PriceClass, c.GetPriceClass())
		}
	}
	return rows
}

func effectsOfRenewal(tz timeZone, tx *store.ReadTx, d *registry.Domain, c *fsmpb.DomainServerRenew) []difference {
	tld, found := tx.TLD(d.TLD)
	if !found {
		return nil
	}
	term := difference{Subject: "Paid until", Before: tz.day(d.ExpiresAt)}
	years, err := policy.PeriodYears(tld, c.GetPeriodYears())
	if err != nil {
		term.Problem = "The TLD has no period of " + counted(c.GetPeriodYears(), "year", "years")
		return []difference{term}
	}
	until := policy.AddYears(d.ExpiresAt, years)
	term.After = tz.day(until)
	if !until.After(tx.Now()) {
		term.After += ", so it is still expired and needs more years"
	}
	price := difference{Subject: "Charge to " + sponsorName(tx, d.Sponsor), After: "Nothing"}
	if !c.GetFree() {
		price.After = policy.Price(tx, tld, policy.Renewal(d, years, tx.Now())).Amount.FormatWithCurrency(tld.Policy.Currency)
	}
	return []difference{term, price}
}

func effectsOfRelease(tz timeZone, v *visible.View, c *visible.Case, release *fsmpb.CaseRelease) (rows []difference) {
	before := caseMeasures(tz, c)
	rows = rowsOfNames(release.GetNames(), func(name string) difference {
		if !v.HasCaseName(c, registry.DomainName(name)) {
			return difference{Subject: name, Problem: "It is not in the case"}
		}
		return difference{Subject: name, Before: "In the case. " + before, After: "Free of the case"}
	})
	c.Locks = c.Locks && !release.GetLock()
	c.Holds = c.Holds && !release.GetHold()
	if release.GetRedirect() {
		c.Redirect = nil
	}
	if after := caseMeasures(tz, c); after != before {
		rows = append(rows, difference{Subject: counted(c.Names, "name", "names") + " of " + caseTitle(c), Before: before, After: after})
	}
	return rows
}

func signersIn(input []*fsmpb.DelegationSigner) (all []registry.DelegationSigner) {
	for _, ds := range input {
		all = append(all, registry.DelegationSigner{
			KeyTag: uint16(ds.GetKeyTag()), Algorithm: uint8(ds.GetAlgorithm()), DigestType: uint8(ds.GetDigestType()), Digest: ds.GetDigest(),
		})
	}
	return all
}

func effectsOnCase(tz timeZone, c *visible.Case, body proto.Message) []difference {
	effect := difference{Subject: counted(c.Names, "name", "names") + " of " + caseTitle(c), Before: caseMeasures(tz, c), After: "Free of the case"}
	if act, isAct := body.(*fsmpb.CaseAct); isAct {
		c.Locks = c.Locks || act.GetLock()
		c.Holds = c.Holds || act.GetHold()
		c.Renews = c.Renews || act.GetRenew()
		if act.GetRedirect() != nil {
			c.Redirect = &registry.Redirect{DS: signersIn(act.GetDs())}
			for _, name := range act.GetRedirect().GetNames() {
				c.Redirect.NameServers = append(c.Redirect.NameServers, registry.DomainName(name))
			}
		}
		effect.After = caseMeasures(tz, c)
	}
	return []difference{effect}
}

func factDifferences(before, after history.Facts) (rows []difference) {
	for _, facts := range []history.Facts{before, after} {
		currency := ""
		if at := slices.IndexFunc(facts, func(f history.Fact) bool { return f.Name == "currency" }); at >= 0 {
			currency = facts[at].Value
		}
		for i := range facts {
			facts[i] = facts[i].Readable(currency)
		}
	}
	for _, d := range history.Compare(before, after) {
		rows = append(rows, difference{Subject: keyText(d.Name), Before: strings.Join(d.Before, "; "), After: strings.Join(d.After, "; ")})
	}
	return rows
}

// registrarEffects returns the rows of an update of a registrar, with its present values.
func registrarEffects(tz timeZone, tx *store.ReadTx, c *fsmpb.RegistrarUpdate) []difference {
	r, found := tx.Registrar(registry.RegistrarID(c.GetId()))
	if !found {
		return registrarValues(tz, tx, c)
	}
	account, _ := r.Account(c.GetAccountCurrency())
	present := newRegistrarUpdate()
	present.Id, present.AccountCurrency = c.GetId(), c.GetAccountCurrency()
	present.State, present.House = new(uint32(r.State)), new(r.House)
	present.CreditLimitMinor, present.LowBalanceMinor = new(account.CreditLimitMinor), new(account.LowBalanceMinor)
	for _, s := range registrarSettings(r, present) {
		switch into := s.into.(type) {
		case **string:
			*into = new(fmt.Sprint(s.have))
		case **uint32:
			number, _ := s.have.(uint32)
			*into = &number
		}
	}
	rest := proto.CloneOf(c)
	rest.Billing = nil
	rows := withPresent(registrarValues(tz, tx, rest), registrarValues(tz, tx, present))
	if c.GetBilling() == nil {
		return rows
	}
	var before *fsmpb.Command
	if details, err := invoice.ReadDetails(tx, r.ID); err == nil {
		before, _ = details.Own.Command(c.GetId()) // what is stored has passed the same checks
	}
	return append(rows, fieldWriter{zone: tz}.changes(before.GetRegistrarUpdate().GetBilling(), c.GetBilling())...)
}

// registrarValues returns the rows of an update of a registrar, in the words of the forms for its account.
func registrarValues(tz timeZone, tx *store.ReadTx, c *fsmpb.RegistrarUpdate) (rows []difference) {
	currency := c.GetAccountCurrency()
	if r, found := tx.Registrar(registry.RegistrarID(c.GetId())); found {
		currency = cmp.Or(currency, r.Currency)
	}
	rest := proto.CloneOf(c)
	rest.Id, rest.AccountCurrency = "", ""
	if c.DepositMinor != nil {
		rows = depositRows(c, currency)
		rest.DepositMinor, rest.DepositReference, rest.DepositBookedOn = nil, "", ""
	}
	if c.CreditLimitMinor != nil {
		rows = append(rows, difference{Subject: "The credit limit", After: formatAmount(money.Of(c.GetCreditLimitMinor()), currency)})
		rest.CreditLimitMinor = nil
		if c.GetAccountCurrency() != "" {
			rows = append(rows, difference{Subject: "Account", After: currency})
		}
	}
	if proto.Size(rest.GetPublic()) == 0 {
		rest.Public = nil
	}
	return append(rows, fieldWriter{tz, currency}.values(rest)...)
}

// settingsEffects compares new billing settings with those in force.
func settingsEffects(tz timeZone, tx *store.ReadTx, c *fsmpb.BillingSettings) []difference {
	var before *fsmpb.Command
	if settings, err := invoice.ReadSettings(tx, 0); err == nil {
		before, _ = settings.Command() // what is stored has passed the same checks
	}
	return fieldWriter{zone: tz}.changes(before.GetBillingSettings(), c)
}
