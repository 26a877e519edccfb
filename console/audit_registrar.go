package console

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// laterVersionsRead is how many versions of a registrar a row of the audit log reads at most, when
// it looks for later changes of the same setting.
const laterVersionsRead = 30

// registrarPart is one setting of a registrar, with the form and the role needed to change it.
type registrarPart struct {
	label string
	role  registry.PersonRole
	// page is the path of the form, below the registrar's URL. field is the form's field, or "" if
	// the former values cannot be filled in.
	page, field string
	values      []string
}

func registrarParts(r *registry.Registrar) []registrarPart {
	const policy, finance = registry.PolicyRole, registry.FinanceRole
	parts := []registrarPart{
		{"State", policy, "change", "state", []string{r.State.String()}},
		{"TLDs", policy, "change", "tld", asTexts(r.TLDs)},
		{"TLDs without contacts", policy, "change", "thin-tld", asTexts(r.ThinTLDs)},
		{"Credit limit", finance, "credit", "amount", []string{registry.FormatAmount(r.CreditLimit, r.Currency)}},
		{"Balance warning", finance, "warning", "amount", []string{registry.FormatAmount(r.LowBalanceMinor, r.Currency)}},
		{"Networks", policy, "access/networks", "networks", []string{cmp.Or(strings.Join(networkTexts(r), " "), anyNetwork)}},
		{"Automatic updates", policy, "access/automation", "automation", []string{automationChoice(r.NoAutomation)}},
		{"Certificates", policy, "access", "", []string{fmt.Sprintf("%x", r.CertificateSHA256)}},
		{"Password", policy, "password", "", []string{r.PasswordHash}},
	}
	for _, s := range registrarSettings(r, newRegistrarUpdate()) {
		label, _, _ := strings.Cut(s.label, " (")
		parts = append(parts, registrarPart{label, policy, "change", s.name, []string{fmt.Sprint(s.have)}})
	}
	return parts
}

// changedParts returns the parts in which two versions of a registrar differ, with their earlier
// values. A payment changes no part.
func changedParts(before, after *store.Version) (changed []registrarPart) {
	now := registrarParts(after.Registrar())
	for i, part := range registrarParts(before.Registrar()) {
		if !slices.Equal(part.values, now[i].values) {
			changed = append(changed, part)
		}
	}
	return changed
}

// registrarStep is one change of a registrar.
type registrarStep struct {
	change    *store.Change
	registrar *registry.Registrar
	isFirst   bool
	changed   []registrarPart
	paid      []money.Amount
}

// registrarStepOf returns what a change did to a registrar, or nil if it is about something else or
// deleted the registrar. The result is cached, because both the action cell and the undo cell need
// it, and finding a payment in the ledger takes twenty look-ups.
func (a *auditReader) registrarStepOf(c *store.Change) *registrarStep {
	if c.Kind != registry.KindRegistrar || c.Deleted {
		return nil
	}
	if s := a.registrar; s != nil && s.change.ROID == c.ROID && s.change.Index == c.Index && s.change.InEntry == c.InEntry {
		return s
	}
	before := a.tx.VersionBefore(c)
	s := &registrarStep{change: new(*c), registrar: c.Content.Registrar(), isFirst: before == nil}
	if !s.isFirst {
		s.changed, s.paid = changedParts(before, c.Content), paymentAmounts(a.tx, s.registrar, c.Index)
	}
	a.registrar = s
	return s
}

// action describes the step. It returns "" if no part changed and nothing was paid, so that the
// command's name is shown instead.
func (s *registrarStep) action() string {
	r := s.registrar
	actions := []string{}
	for _, part := range s.changed {
		switch {
		case part.field == "state":
			actions = append(actions, "State set to "+r.State.String())
		case part.page == "credit":
			actions = append(actions, "Credit limit set to "+formatAmount(money.Of(r.CreditLimit), r.Currency))
		default:
			actions = append(actions, part.label+" changed")
		}
	}
	switch paid := s.paid; {
	case len(paid) == 1:
		actions = append(actions, "Payment of "+signedAmount(paid[0], r.Currency)+" booked")
	case len(paid) > 1: // the ledger does not say which command of a log entry made a row
		actions = append(actions, "Payment booked")
	}
	return strings.Join(actions, ". ")
}

// undoHint links to a form that is filled in with the earlier values, unless that would take back a
// later change too.
func (s *registrarStep) undoHint(tx *store.ReadTx) undoHint {
	r := s.registrar
	changed := s.changed
	paid := s.paid
	if s.isFirst {
		return undoHint{text: "Disable it", role: registry.PolicyRole, address: withQuery(accountPath(r, "change"), "state", registry.RegistrarDisabled.String())}
	}
	byHand := undoHint{text: "Open the record", role: registry.PolicyRole, address: accountPath(r)}
	switch isAgain, isKnown := isChangedAgain(tx, s.change, changed); {
	case len(changed)+len(paid) == 0:
		return undoHint{}
	case len(changed) == 0 && (isAgain || !isKnown || len(paid) > 1): // it may be corrected already
		return undoHint{text: "See the ledger", role: registry.FinanceRole, address: withQuery(accountPath(r, "ledger"), "kind", store.LedgerDeposit.String())}
	case len(changed) == 0:
		return byForm(registry.FinanceRole, withQuery(accountPath(r, "deposit"), "amount", paid[0].Neg().Format(r.Currency), "preview", "1"))
	case isAgain:
		return undoHint{text: changedAgain}
	case !isKnown || len(paid) > 0 || slices.ContainsFunc(changed, func(p registrarPart) bool { return p.page != changed[0].page }):
		return byHand
	}
	form := accountPath(r, strings.Split(changed[0].page, "/")...)
	back := url.Values{"preview": {"1"}}
	if changed[0].field == "" {
		return undoHint{text: "Change it again", role: changed[0].role, address: form}
	}
	for _, part := range changed {
		back[part.field] = namedValues(part.values)
	}
	return byForm(changed[0].role, addressWith(form, back))
}

// isChangedAgain reports whether a version after c changed one of the parts again or, if parts is
// empty, booked another payment. isKnown is set if the search reached c itself, which it may not
// within laterVersionsRead versions.
func isChangedAgain(tx *store.ReadTx, c *store.Change, parts []registrarPart) (isAgain, isKnown bool) {
	var later *store.Version
	read := 0
	tx.VersionsBack(c.ROID, math.MaxUint64, 0, func(v *store.Version) bool {
		if later != nil {
			again := changedParts(v, later)
			isAgain = len(again)+len(parts) == 0 || slices.ContainsFunc(again, func(a registrarPart) bool {
				return slices.ContainsFunc(parts, func(p registrarPart) bool { return p.label == a.label })
			})
		}
		later = v
		isKnown = v.Index == c.Index && v.InEntry == c.InEntry
		read = read + 1
		return !isAgain && !isKnown && read <= laterVersionsRead
	})
	return isAgain, isKnown
}

// paymentAmounts returns the amounts that the log entry at index paid into the registrar's account.
// A correction is negative.
func paymentAmounts(tx *store.ReadTx, r *registry.Registrar, index uint64) (amounts []money.Amount) {
	for _, row := range tx.PostingsOf(index) {
		switch account := store.RegistrarAccount(r.ID); {
		case row.Kind != store.LedgerDeposit:
		case row.To == account:
			amounts = append(amounts, row.Amount)
		case row.From == account:
			amounts = append(amounts, row.Amount.Neg())
		}
	}
	return amounts
}
