// Package onboarding says how far a registrar has come on its way to activation. The checklist is
// derived from the state, so it is the same on the command line, in the console and in the API.
//
// Start with onboarding.go.
package onboarding

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The names of the steps.
const (
	Details     = "details"
	Deposit     = "deposit"
	Certificate = "certificate"
	FirstUser   = "first_user"
	Test        = "technical_test"
	Activation  = "activation"
)

// Item is a step of the checklist, or an operation of the technical test.
type Item struct {
	Name, Title string
	IsDone      bool
	// Detail is a sentence that says what was done or what is missing.
	Detail string
}

// Checklist returns the steps in their order. The house registrar needs only its details. now is
// the machine's time, by which certificates and invitations expire.
func Checklist(tx *store.ReadTx, r *registry.Registrar, now time.Time) []Item {
	if r.House {
		return []Item{details(r), activation(r)}
	}
	return []Item{details(r), deposit(tx, r), certificate(r, now), firstUser(tx, r, now), test(tx, r), activation(r)}
}

func details(r *registry.Registrar) Item {
	var missing []string
	for _, part := range []struct {
		name  string
		isSet bool
	}{
		{"a TLD", len(r.TLDs) > 0}, {"an e-mail address", r.Email != ""}, {"a postal address", r.Public.City != "" && r.Public.CountryCode != ""},
		{"an e-mail address for abuse", r.Public.AbuseEmail != ""},
	} {
		if !part.isSet {
			missing = append(missing, part.name)
		}
	}
	if len(missing) > 0 {
		return Item{Details, "Details", false, "The registry's staff still have to enter " + strings.Join(missing, ", ") + "."}
	}
	return Item{Details, "Details", true, "The registrar's TLDs, addresses and contact for abuse are set."}
}

func deposit(tx *store.ReadTx, r *registry.Registrar) Item {
	var amounts []string
	for _, a := range r.Accounts() {
		if available, _ := tx.Spendable(r, a, money.Amount{}); available.IsPositive() {
			amounts = append(amounts, available.FormatWithCurrency(a.Currency))
		}
	}
	if len(amounts) == 0 {
		return Item{Deposit, "Deposit", false, "The account has neither money nor credit. The payment reference is " + registry.PaymentReference(r.ID) + "."}
	}
	return Item{Deposit, "Deposit", true, "The registrar can spend " + strings.Join(amounts, " and ") + "."}
}

func certificate(r *registry.Registrar, now time.Time) Item {
	valid := 0
	for _, fingerprint := range r.CertificateSHA256 {
		if own := r.OwnCertificate(fingerprint); own == nil || now.Before(own.ExpiresAt) {
			valid++
		}
	}
	item := Item{Name: Certificate, Title: "Certificate"}
	switch {
	case len(r.CertificateSHA256) == 0:
		item.Detail = "No certificate is pinned. It can be one from a public CA, a self-signed one, or one that the registry issues."
	case valid == 0:
		item.Detail = "The pinned certificates have expired."
	case valid == 1:
		item.IsDone = true
		item.Detail = "One certificate is pinned for EPP."
	default:
		item.IsDone, item.Detail = true, fmt.Sprintf("%d certificates are pinned for EPP.", valid)
	}
	return item
}

func firstUser(tx *store.ReadTx, r *registry.Registrar, now time.Time) Item {
	item := Item{Name: FirstUser, Title: "First user", Detail: "Nobody is invited as its manager yet."}
	for _, p := range tx.People() {
		if p.Registrar != r.ID || !p.Has(registry.ManagerRole) {
			continue
		}
		logins := tx.LoginsOf(p.Registrar, p.Name)
		switch i := logins.Invitation; {
		case len(logins.Passkeys) > 0 || len(p.CertificateSHA256) > 0 || p.OpenID.Subject != "":
			item.IsDone = true
			item.Detail = p.Name + " can log in as its manager."
			return item
		case i.IsOpen(now):
			item.Detail = p.Name + " is invited until " + i.ExpiresAt.UTC().Format(time.DateOnly) + "." + mailState(tx, r, i)
		case i != nil:
			item.Detail = "The invitation of " + p.Name + " has expired."
		default:
			item.Detail = p.Name + " has no passkey yet. If that person is no longer logged in, send a new invitation."
		}
	}
	return item
}

func mailState(tx *store.ReadTx, r *registry.Registrar, i *registry.Invitation) string {
	switch n, found := tx.Notice(registry.RegistrarRecipient(r.ID), registry.NoticeInvitation, i.NoticeKey); {
	case !found:
		return ""
	case n.State == registry.NoticeSent:
		return " The mail was sent."
	case n.Problem() != "":
		return " The mail was not sent: " + n.Problem() + "."
	case n.IsOpen():
		return " The mail waits for a node that sends mail."
	default:
		return " The mail was dropped."
	}
}

func test(tx *store.ReadTx, r *registry.Registrar) Item {
	all := Tests(tx, r)
	passed := len(slices.DeleteFunc(slices.Clone(all), func(i Item) bool { return !i.IsDone }))
	return Item{Test, "Technical test", passed == len(all), fmt.Sprintf("%d of %d operations have succeeded in its test registry.", passed, len(all))}
}

func activation(r *registry.Registrar) Item {
	item := Item{Name: Activation, Title: "Activation", IsDone: r.State == registry.RegistrarActive, Detail: "It is " + r.State.String() + "."}
	if r.State == registry.RegistrarTesting {
		item.Detail = "Until the registry activates it, it can use only its test registry."
	}
	return item
}

// Tests returns the operations that the registrar has to perform in its technical test. Operations
// on contacts and hosts are included only if one of its TLDs uses such objects.
func Tests(tx *store.ReadTx, r *registry.Registrar) (items []Item) {
	hasContacts := false
	hasHosts := false
	for _, name := range r.TLDs {
		if tld, found := tx.TLD(name); found {
			model := tld.Policy.DataModel
			isThin := model == registry.DataModelThin || (model == registry.DataModelPerRegistrar && slices.Contains(r.ThinTLDs, name))
			hasContacts = hasContacts || !isThin
			hasHosts = hasHosts || !tld.Policy.HostAttributes
		}
	}
	for _, operation := range registry.TestOperations() {
		if object, _, _ := strings.Cut(string(operation), ":"); (object == "contact" && !hasContacts) || (object == "host" && !hasHosts) {
			continue
		}
		item := Item{Name: string(operation), Title: titles[operation], Detail: "Not yet"}
		if at, isPassed := r.PassedAt(operation); isPassed {
			item.IsDone, item.Detail = true, "Passed on "+at.UTC().Format(time.DateOnly)
		}
		items = append(items, item)
	}
	return items
}

var titles = map[registry.TestOperation]string{
	registry.TestLogin: "Log in", registry.TestContactCreate: "Create a contact",
	registry.TestContactUpdate: "Change a contact", registry.TestHostCreate: "Create a host",
	registry.TestDomainCheck: "Check a name", registry.TestDomainCreate: "Register a name",
	registry.TestDomainInfo: "Read a domain", registry.TestDomainUpdate: "Change a domain",
	registry.TestDomainRenew: "Renew a domain", registry.TestDomainTransfer: "Request a transfer",
	registry.TestPollAck: "Acknowledge a message", registry.TestDomainDelete: "Delete a domain",
}
