package console

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// withEffects sets a plan's rows to the effects of its command, so that the author sees the same
// rows as an approver will.
func (req *request) withEffects(body proto.Message, p *plan) (*plan, error) {
	return p, req.view(func(tx *store.ReadTx) error {
		p.Rows = commandEffects(req.zone, tx, req.visibleIn(tx), body)
		return nil
	})
}

// commandEffects returns the preview rows of a command or call, by comparing it with the state. For
// a message type that it does not know, it shows every field.
func commandEffects(tz timeZone, tx *store.ReadTx, v *visible.View, body proto.Message) []difference {
	switch c := body.(type) {
	case *fsmpb.DomainServerUpdate:
		d, _ := tx.Domain(registry.DomainName(c.GetName()))
		return lockDifferences(d, c.GetAddStatuses(), c.GetRemoveStatuses())
	case *fsmpb.DomainServerTransfer, *fsmpb.DomainServerDelete, *fsmpb.DomainServerSet, *fsmpb.DomainLock, *fsmpb.DomainUnlock,
		*fsmpb.DomainServerRestore, *fsmpb.DomainServerRenew:
		if d, found := tx.Domain(registry.DomainName(subjectIn(body))); found {
			return effectsOnDomain(tz, tx, d, body)
		}
	case *fsmpb.CaseAct, *fsmpb.CaseClose:
		if file, found := v.Case(subjectIn(body)); found {
			return effectsOnCase(tz, file, body)
		}
	case *fsmpb.CaseRelease:
		if file, found := v.Case(c.GetId()); found {
			return effectsOfRelease(tz, v, file, c)
		}
	case *fsmpb.BillingImport, *fsmpb.BillingDecide, *fsmpb.BillingWaive:
		if rows := bankEffects(tx, v, body); rows != nil {
			return rows
		}
	case *fsmpb.TLDPut:
		var before history.Facts
		next := &registry.TLD{Name: registry.DomainName(c.GetName()), Policy: core.PolicyFromProto(c.GetPolicy())}
		old, found := tx.TLD(next.Name)
		policy.FillLeftOut(old, next)
		if found {
			before = history.PolicyFacts(&old.Policy)
		}
		return factDifferences(before, history.PolicyFacts(&next.Policy))
	}
	return fieldDifferences(tz, presentFields(tx, body), body)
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
		isNew := slices.ContainsFunc(d.RGPPeriods(tx.Now()), func(p registry.RGPPeriod) bool { return p.Status == registry.RGPAddPeriod })
		add("Registration", "Paid until "+tz.day(d.ExpiresAt), "Deleted; its registrar can restore it for a while")
		if c.GetNow() || isNew {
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
		if core.GetsNewHolder(tx, d, registry.ContactID(c.GetRegistrant())) {
			rows = append(rows, replacedContacts(orders.PartsOf(d)[orders.Contacts], c.GetRegistrant())...)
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
	term.After = tz.day(policy.AddYears(d.ExpiresAt, years))
	price := difference{Subject: "Charge to " + sponsorName(tx, d.Sponsor), After: "Nothing"}
	if !c.GetFree() {
		price.After = policy.Price(tx, tld, policy.Renewal(d, years, tx.Now())).Amount.FormatWithCurrency(tld.Policy.Currency)
	}
	return []difference{term, price}
}

func effectsOfRelease(tz timeZone, v *visible.View, c *visible.Case, release *fsmpb.CaseRelease) (rows []difference) {
	before := caseMeasures(tz, c)
	for _, name := range release.GetNames() {
		effect := difference{Subject: name, Before: "In the case. " + before, After: "Free of the case"}
		if !v.HasCaseName(c, registry.DomainName(name)) {
			effect = difference{Subject: name, Problem: "It is not in the case"}
		}
		rows = append(rows, effect)
	}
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

// accountInUse is the key under which presentFields gives the currency of the amounts. No field has this name.
const accountInUse = "account in use"

// presentFields returns the current values in the state for the fields of a message, by field name.
func presentFields(tx *store.ReadTx, body proto.Message) map[string]string {
	present := map[string]string{}
	switch c := body.(type) {
	case *fsmpb.PersonSet:
		if p, found := tx.Person(registry.RegistrarID(c.GetRegistrar()), c.GetName()); found {
			present["roles"], present["tlds"] = strings.Trim(fmt.Sprint(p.Roles), "[]"), strings.Join(asTexts(p.TLDs), " ")
			present["certificate_sha256"] = hex.EncodeToString(p.CertificateSHA256)
			present["openid_issuer"] = p.OpenID.Issuer
			present["openid_subject"] = p.OpenID.Subject
		}
	case *fsmpb.ApprovalRules:
		rules := tx.ApprovalRules()
		present["groups"], present["money_minor"] = strings.Trim(fmt.Sprint(rules.Groups), "[]"), registry.HundredthsText(rules.MoneyMinor)
		present["list_rows"], present["lapse_days"] = fmt.Sprint(rules.ListRows), fmt.Sprint(rules.LapseDays)
	case *fsmpb.RegistrarUpdate:
		if r, found := tx.Registrar(registry.RegistrarID(c.GetId())); found {
			account, _ := r.Account(c.GetAccountCurrency())
			present[accountInUse] = account.Currency
			if c.CreditLimitMinor != nil {
				present["credit_limit_minor"] = registry.HundredthsText(account.CreditLimitMinor)
			}
		}
	}
	return present
}

// fieldDifferences returns a row for each field of the message that is set, and for each unset
// field that has a current value in present.
func fieldDifferences(tz timeZone, present map[string]string, body proto.Message) (rows []difference) {
	if body == nil {
		return nil
	}
	message := body.ProtoReflect()
	currency := present[accountInUse]
	if priced, is := body.(interface{ GetCurrency() string }); is {
		currency = cmp.Or(priced.GetCurrency(), currency)
	}
	for i, fields := 0, message.Descriptor().Fields(); i < fields.Len(); i++ {
		f := fields.Get(i)
		name := string(fields.Get(i).Name())
		if message.Has(f) || present[name] != "" {
			before := history.Fact{Name: name, Value: present[name]}.Readable(currency)
			after := history.Fact{Name: name, Value: fieldText(tz, f, message.Get(f))}.Readable(currency)
			rows = append(rows, difference{Subject: keyText(after.Name), Before: before.Value, After: after.Value})
		}
	}
	return rows
}

func fieldText(tz timeZone, f protoreflect.FieldDescriptor, value protoreflect.Value) string {
	var parts []string
	switch known := value.Interface().(type) {
	case protoreflect.List:
		for i := range known.Len() {
			parts = append(parts, fieldText(tz, f, known.Get(i)))
		}
		return strings.Join(parts, " ")
	case protoreflect.Message:
		for _, d := range fieldDifferences(tz, nil, known.Interface()) {
			parts = append(parts, d.Subject+": "+d.After)
		}
		return "(" + strings.Join(parts, ", ") + ")"
	case []byte:
		if f.Name() == "logo" {
			return describeFile(known)
		}
		return hex.EncodeToString(known)
	case int64:
		if strings.HasSuffix(string(f.Name()), "_at_ms") {
			return tz.minute(time.UnixMilli(known))
		}
		if strings.HasSuffix(string(f.Name()), "_minor") {
			return registry.HundredthsText(known)
		}
	case uint32:
		switch f.Name() {
		case "roles":
			return registry.PersonRole(known).String()
		case "rate":
			return registry.FormatPercent(int64(known)) + " %"
		case "groups":
			return registry.ApprovalGroup(known).String()
		}
	}
	return value.String()
}
