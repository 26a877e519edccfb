package registryfile

import (
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

const (
	// Operator is the first staff user, in whose name a registry is founded.
	Operator = "admin"
	// houseID is the id of the house registrar.
	houseID = "house"
)

// Commands returns what makes the registry out of an empty cluster.
func (f *File) Commands() ([]*fsmpb.Command, error) {
	commands := []*fsmpb.Command{f.tldCommand()}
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
	command.Actor, command.Reason = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: Operator}, "cadastre setup"
	return command
}

func (f *File) tldCommand() *fsmpb.Command {
	return ByOperator(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{
		Name: string(f.TLD.Name), Roid: cli.RandomID(), Policy: core.PolicyToProto(&f.TLD.Policy),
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
func (f *File) hasHouse() bool { return f.TLD.Policy.DirectEnabled || f.TLD.Policy.PortalApplications }

func (f *File) houseCommand() *fsmpb.Command {
	return ByOperator(&fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{
		Id: houseID, Roid: cli.RandomID(), House: true, Name: f.billing.Seller.Name, Email: f.billing.Seller.Email,
		Tlds: []string{string(f.TLD.Name)}, Currency: f.TLD.Policy.Currency,
	}}})
}
