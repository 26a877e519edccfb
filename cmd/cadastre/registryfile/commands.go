package registryfile

import (
	"slices"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// Operator is the first staff user, in whose name a registry is founded.
	Operator = "admin"
	// houseID is the id of the house registrar.
	houseID = "house"
	// setupReason is the reason that the history records for the commands of a setup.
	setupReason = "cadastre setup"
)

// Commands returns the commands that turn an empty cluster into the registry that the file
// describes.
func (f *File) Commands() ([]*fsmpb.Command, error) {
	var commands []*fsmpb.Command
	for _, tld := range f.TLDs() {
		commands = append(commands, tldCommand(tld))
	}
	if f.billing != nil {
		command, err := f.billingCommand()
		if err != nil {
			return nil, err
		}
		commands = append(commands, command)
	}
	if f.hasHouse() {
		commands = append(commands, f.houseCommand())
	}
	return commands, nil
}

// ByOperator gives a command the actor and the reason of a setup. A running cluster takes the actor from the certificate instead.
func ByOperator(command *fsmpb.Command) *fsmpb.Command {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: Operator}
	command.Reason = setupReason
	return command
}

func tldCommand(tld *registry.TLD) *fsmpb.Command {
	return ByOperator(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
		Name: string(tld.Name), Roid: cli.RandomID(), Policy: core.PolicyToProto(&tld.Policy),
	}}})
}

func (f *File) billingCommand() (*fsmpb.Command, error) {
	command, err := f.billing.Command()
	if err != nil {
		return nil, err
	}
	return ByOperator(command), nil
}

// hasHouse reports whether the registry has customers of its own.
func (f *File) hasHouse() bool { return slices.ContainsFunc(f.TLDs(), needsHouse) }

func needsHouse(tld *registry.TLD) bool {
	return tld.Policy.DirectEnabled || tld.Policy.PortalApplications
}

func (f *File) houseCommand() *fsmpb.Command {
	var names []string
	for _, tld := range f.TLDs() {
		names = append(names, string(tld.Name))
	}
	return ByOperator(&fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: houseID, Roid: cli.RandomID(), House: true, Name: f.billing.Seller.Name, Email: f.billing.Seller.Email,
		Tlds: names, Currency: f.TLD.Policy.Currency,
	}}})
}
