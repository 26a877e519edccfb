package epp

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxFeeCommands bounds the commands whose fees one check asks for, several times what there is.
const maxFeeCommands = 20

// standardClass is the class of names at the usual prices (RFC 8748 section 3.7).
const standardClass = "standard"

// What fees are called.
const (
	feeRegistration = "Registration fee"
	feeRenewal      = "Renewal fee"
	feeTransfer     = "Transfer fee"
	feeRestore      = "Restore fee"
	feeRefund       = "Refund"
)

// askedFees returns what a check asks of fees, nil for nothing. Equal questions are one; a subphase is one of a phase (RFC 8748
// section 3.8).
func askedFees(given *eppxml.FeeCheck) (*eppxml.FeeCheck, error) {
	if given == nil {
		return nil, nil
	}
	asked := &eppxml.FeeCheck{Currency: given.Currency}
	for _, command := range given.Commands {
		if command.Subphase != "" && command.Phase == "" {
			return nil, refuse(registry.CodeParameterMissing, "command", string(command.Name), "a subphase must be given with its phase (RFC 8748 section 3.8)")
		}
		if slices.Contains(asked.Commands, command) {
			continue
		}
		if asked.Commands = append(asked.Commands, command); len(asked.Commands) > maxFeeCommands {
			return nil, refuse(registry.CodeParameterPolicy, "command", "", "a check asks for the fees of at most %d commands", maxFeeCommands)
		}
	}
	return asked, nil
}

// checkFees answers <fee:check> for the names of a domain check (RFC 8748 section 5.1.1).
// All fees of an answer are in one currency: the one asked for or else that of the first name.
func (c *call) checkFees(tx *store.ReadTx, q *eppxml.FeeCheck, names []eppxml.CheckResult) (*eppxml.FeeChkData, error) {
	data := &eppxml.FeeChkData{Currency: q.Currency}
	for i := range names {
		o := eppxml.FeeObject{ID: names[i].ID}
		name, err := registry.ParseDomainName(names[i].ID)
		tld, inside := tx.TLDOf(name)
		switch {
		case err != nil:
			o.Reason = syntaxReason(names[i].ID)
		case !inside:
			o.Reason = reasonOutside
		case !tx.HasDomain(name) && !names[i].Avail && names[i].Reason != reasonNotOpen: // a name of a later phase has its price now
			o.Reason = names[i].Reason
		case data.Currency != "" && data.Currency != tld.Policy.Currency:
			o.Reason = "Fees are in " + tld.Policy.Currency
		default:
			data.Currency = tld.Policy.Currency
			commands, err := c.inPhases(tld, q.Commands, tx.Now())
			if err != nil {
				return nil, err
			}
			c.quoteFees(tx, tld, name, commands, &o)
		}
		data.Objects = append(data.Objects, o)
	}
	if data.Currency == "" { // no name has a price; the element is required nevertheless
		if registrar, found := tx.Registrar(c.registrar); found {
			data.Currency = registrar.Currency
		}
	}
	return data, nil
}

// inPhases returns the commands with the phase that each is about: the one that it names, or that the check names, or else the
// one that runs (RFC 8748 section 3.8).
func (c *call) inPhases(tld *registry.TLD, commands []eppxml.FeeCommand, now time.Time) ([]eppxml.FeeCommand, error) {
	running, only := policy.PhaseByDefault(tld, now)
	if asked := c.extensions.launchCheck; asked != nil && asked.Phase != nil { // it was seen to run
		running, only = registry.Phase(*asked.Phase), true
	}
	commands = slices.Clone(commands)
	for i := range commands {
		command := &commands[i]
		switch {
		case command.Phase != "":
			meant := policy.PhasesNamed(tld, registry.Phase{Type: command.Phase, Name: command.Subphase})
			if len(meant) == 0 {
				return nil, refuse(registry.CodeParameterRange, "command", string(command.Name), "the launch of .%s has no such phase", tld.Name)
			}
			if len(meant) > 1 {
				return nil, refuse(registry.CodeParameterMissing, "command", string(command.Name), "the launch of .%s has several such phases; name the subphase", tld.Name)
			}
			command.Subphase = meant[0].Name
		case !only:
			return nil, refuse(registry.CodeParameterMissing, "command", string(command.Name), "several phases of the launch of .%s run now; name one", tld.Name)
		default:
			command.Phase, command.Subphase = running.Type, running.Name
		}
	}
	return commands, nil
}

// feeSubject is the name that fees are asked of.
type feeSubject struct {
	tld *registry.TLD
	tx  *store.ReadTx
	// sale has what all commands share. Its domain is nil if the name is not registered.
	sale policy.Sale
	// offered are the list prices of a new registration, kept those of everything else.
	offered, kept policy.Prices
	// token is the allocation token that the command presents and that applies, nil for none.
	token *registry.AllocationToken
	// dropFee is what a create costs on top of its price.
	dropFee money.Amount
	// renewsOnRestore says that a restore would renew the domain too.
	renewsOnRestore bool
}

func (c *call) quoteFees(tx *store.ReadTx, tld *registry.TLD, name registry.DomainName, commands []eppxml.FeeCommand, o *eppxml.FeeObject) {
	s := &feeSubject{tld: tld, tx: tx, sale: policy.Sale{Name: name, Registrar: c.registrar, At: tx.Now()}, offered: policy.PricesOfNew(tx, tld, name, tx.Now())}
	s.kept, s.dropFee = s.offered, c.dropFee(tx, tld, name)
	s.token, _ = c.checkedToken(tx, tld, name)
	if domain, found := tx.Domain(name); found {
		s.kept, s.sale.Domain = policy.PricesOf(tx, tld, domain, tx.Now()), domain
		s.renewsOnRestore = !domain.ExpiresAt.After(tx.Now())
	}
	o.Avail, o.Class = true, standardClass
	if s.kept.IsPremium() {
		o.Class = s.kept.Class
	}
	for i := range commands {
		quote := s.quote(&commands[i])
		o.Avail = o.Avail && quote.Reason == ""
		o.Commands = append(o.Commands, quote)
	}
}

// quote returns what one command costs, or why it is not possible: then the fees of the whole name count as unavailable.
func (s *feeSubject) quote(command *eppxml.FeeCommand) eppxml.FeeQuote {
	q := eppxml.FeeQuote{FeeCommand: *command, Standard: !s.kept.IsPremium()}
	if command.Name == eppxml.FeeCreate {
		q.Standard = !s.offered.IsPremium() && s.dropFee.IsZero()
	}
	years, err := periodYears(command.Period)
	switch {
	case err != nil:
		q.Reason = "Periods are in years"
	default:
		err = s.fillQuote(&q, years)
	}
	if known, refused := errors.AsType[*registry.Error](err); refused && q.Reason == "" {
		q.Reason = known.Reason
	}
	if q.Reason != "" {
		q.Standard = false
	}
	return q
}

// fillQuote sets fees and period; 0 years stand for the usual period.
func (s *feeSubject) fillQuote(q *eppxml.FeeQuote, years uint32) (err error) {
	p := &s.tld.Policy
	switch q.Name {
	case eppxml.FeeCreate, eppxml.FeeRenew:
		if years, err = policy.PeriodYears(s.tld, years); err != nil {
			return err
		}
		if q.Name == eppxml.FeeCreate {
			q.Fees = append([]eppxml.Fee{s.fee(feeRegistration, registry.OperationCreate, years, p.AddGraceDays)}, dropFees(p, s.dropFee)...)
		} else {
			q.Fees = []eppxml.Fee{s.fee(feeRenewal, registry.OperationRenew, years, p.RenewGraceDays)}
		}
	case eppxml.FeeTransfer:
		if years, err = policy.TransferPeriodYears(s.tld, years); err != nil {
			return err
		}
		q.Fees = []eppxml.Fee{s.fee(feeTransfer, registry.OperationTransfer, years, p.TransferGraceDays)}
	case eppxml.FeeRestore:
		years = 0
		q.Fees = []eppxml.Fee{s.fee(feeRestore, registry.OperationRestore, 0, 0)}
		if s.renewsOnRestore {
			q.Fees = append(q.Fees, s.fee(feeRenewal, registry.OperationRenew, 1, 0))
		}
	case eppxml.FeeUpdate, eppxml.FeeDelete: // the period means nothing, but every answer has one (RFC 8748 section 5.1.1)
		if years == 0 {
			if years, err = policy.PeriodYears(s.tld, 0); err != nil {
				return err
			}
		}
		q.Fees = []eppxml.Fee{{Amount: registry.FormatAmount(0, s.tld.Policy.Currency)}}
	default:
		return refuse(registry.CodeUnimplementedOption, "command", "", "No such command")
	}
	q.Period = eppxml.Period{}
	if years > 0 {
		q.Period = eppxml.Period{Count: int(years), Unit: eppxml.UnitYear}
	}
	return nil
}

// fee is what the command would charge now. Its description names the promotion, if there is one.
func (s *feeSubject) fee(description string, operation registry.Operation, years, graceDays uint32) eppxml.Fee {
	sale := s.sale
	sale.Operation, sale.Years = operation, years
	switch operation {
	case registry.OperationCreate:
		sale.Domain, sale.Token = nil, s.token
	case registry.OperationTransfer:
		sale.Token = s.token
	}
	quote := policy.Price(s.tx, s.tld, sale)
	if quote.Promotion != "" {
		description += " (" + quote.Promotion + ")"
	}
	return refundableFee(description, quote.Amount, s.tld.Policy.Currency, graceDays)
}

// refundableFee is a fee that is given back if the domain is deleted within the days; 0: it
// is not.
func refundableFee(description string, amount money.Amount, currency string, graceDays uint32) eppxml.Fee {
	refundable := graceDays > 0
	f := eppxml.Fee{Amount: amount.Format(currency), Description: description, Refundable: &refundable}
	if refundable {
		f.GracePeriod = fmt.Sprintf("P%dD", graceDays)
	}
	return f
}
