package orders

import (
	"cmp"
	"errors"
	"slices"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/registry/money"
)

// Quote is what a check says about one command for one name (RFC 8748).
type Quote struct {
	Command eppxml.FeeCommandName
	// Reason says why there is no price, and Class is "standard" unless it is a premium name.
	Reason, Class string
	Price         money.Amount
}

// CheckedName is the answer of a check with fees about one name.
type CheckedName struct {
	// Obstacle says why the name cannot be registered, "" if it can.
	Obstacle string
	Currency string
	// Quotes has at least one element. If any quote has a Reason, only the quotes with a Reason are
	// included.
	Quotes []Quote
}

// CheckWithFees returns the command that asks about names and the prices of commands for them.
func CheckWithFees(names []string, years uint32, commands ...eppxml.FeeCommandName) (body eppxml.Body, extension []byte) {
	fees := &eppxml.FeeCheck{}
	for _, name := range commands {
		command := eppxml.FeeCommand{Name: name}
		if name != eppxml.FeeRestore {
			command.Period = Period(years)
		}
		fees.Commands = append(fees.Commands, command)
	}
	return &eppxml.DomainCheck{Names: names}, eppxml.AppendFeeCheck(nil, fees)
}

// ReadCheck parses the response to a command from CheckWithFees. count is the number of names that
// were checked.
func ReadCheck(answer *eppxml.ParsedResponse, count int) (checked []CheckedName, err error) {
	at := slices.IndexFunc(answer.Extensions, func(e eppxml.Element) bool { return e.NS == eppxml.NSFee })
	names := answer.Data(eppxml.NSDomain, "chkData")
	if at < 0 || names == nil || len(names.Children) != count || len(answer.Extensions[at].Children) != 1+count {
		return nil, errors.New("a check was not answered for each name")
	}
	currency := answer.Extensions[at].Children[0].Text
	for n, fees := range answer.Extensions[at].Children[1:] {
		name := CheckedName{Obstacle: childText(&names.Children[n], "reason"), Currency: currency}
		commands := slices.DeleteFunc(slices.Clone(fees.Children), func(e eppxml.Element) bool { return e.Name != "command" })
		if len(commands) == 0 {
			commands = append(commands, fees)
		}
		for _, command := range commands {
			verb, _ := command.Attr("name")
			quote := Quote{Command: eppxml.FeeCommandName(verb), Reason: childText(&command, "reason"), Class: childText(&fees, "class")}
			if quote.Price, err = sumOfFees(&command, currency); err != nil {
				return nil, err
			}
			name.Quotes = append(name.Quotes, quote)
		}
		checked = append(checked, name)
	}
	return checked, nil
}

func sumOfFees(command *eppxml.Element, currency string) (sum money.Amount, err error) {
	for _, part := range command.Children {
		if part.Name != "fee" {
			continue
		}
		minor, err := registry.ParseAmount(part.Text, currency)
		if err != nil {
			return money.Amount{}, err
		}
		sum = sum.Plus(money.Of(minor))
	}
	return sum, nil
}

func childText(e *eppxml.Element, name string) string {
	return cmp.Or(e.Child(name), &eppxml.Element{}).Text
}

// Agreement returns the extension by which a command agrees to no more than the price.
func Agreement(command eppxml.FeeCommandName, price, currency string) []byte {
	verb := string(command)
	if command == eppxml.FeeRestore {
		verb = "update"
	}
	return eppxml.AppendFeeTransform(nil, verb, &eppxml.FeeTransform{Currency: currency, Fees: []eppxml.Fee{{Amount: price}}})
}
