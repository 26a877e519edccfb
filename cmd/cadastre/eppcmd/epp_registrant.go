package eppcmd

import (
	"strings"

	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// registrantFlags are the flags for the kind and the identity number of a contact.
type registrantFlags struct{ kind, identity string }

func (r *registrantFlags) register(f *pflag.FlagSet) {
	f.StringVar(&r.kind, "kind", "", "person or organisation")
	f.StringVar(&r.identity, "identity", "", "identity number as TYPE:COUNTRY:NUMBER; the type is one of "+strings.Join(registry.IdentityTypes(), ", "))
}

// elements returns the extension element for a create or an update, or none without the flags. An
// empty flag removes the value.
func (r *registrantFlags) elements(f *pflag.FlagSet, verb string) ([][]byte, error) {
	var given eppxml.Registrant
	if f.Changed("kind") {
		if err := registry.ContactKind(r.kind).Check(); err != nil {
			return nil, &cli.UsageError{Reason: "--kind " + r.kind + ": want person or organisation"}
		}
		given.Kind = &r.kind
	}
	if f.Changed("identity") {
		number, err := registry.ParseIdentityNumber(r.identity)
		if err != nil {
			return nil, &cli.UsageError{Reason: err.Error()}
		}
		given.Identity = new(eppxml.RegistrantIdentity(number))
	}
	if given.Kind == nil && given.Identity == nil {
		return nil, nil
	}
	return [][]byte{eppxml.AppendRegistrant(nil, verb, &given)}, nil
}
