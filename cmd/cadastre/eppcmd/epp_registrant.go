package eppcmd

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/registry"
)

// registrantFlags are the flags for the kind, the identity number and the checks of a contact.
type registrantFlags struct {
	kind, identity    string
	verified, failed  []string
	method, reference string
}

func (r *registrantFlags) register(f *pflag.FlagSet) {
	f.StringVar(&r.kind, "kind", "", "person or organisation")
	f.StringVar(&r.identity, "identity", "", "identity number as TYPE:COUNTRY:NUMBER; the type is one of "+strings.Join(registry.IdentityTypes(), ", "))
	f.StringSliceVar(&r.verified, "verified", nil, "fields that you have verified: name, address, email, phone")
	f.StringSliceVar(&r.failed, "failed", nil, "fields that your check showed to be wrong")
	f.StringVar(&r.method, "method", "", "how you checked: "+strings.Join(registry.CheckMethods(), ", "))
	f.StringVar(&r.reference, "reference", "", "where you keep the evidence of the check")
}

// checks returns what --verified and --failed report.
func (r *registrantFlags) checks() (checks []eppxml.RegistrantCheck, err error) {
	for _, check := range []eppxml.RegistrantCheck{{Fields: r.verified, Result: "verified"}, {Fields: r.failed, Result: "failed"}} {
		check.Method = r.method
		check.Reference = r.reference
		if len(check.Fields) > 0 {
			checks = append(checks, check)
		}
	}
	switch {
	case len(checks) == 0 && r.method+r.reference != "":
		return nil, &cli.UsageError{Reason: "--method and --reference describe a check: give its fields with --verified or --failed"}
	case len(checks) > 0 && !slices.Contains(registry.CheckMethods(), r.method):
		return nil, &cli.UsageError{Reason: "a check needs --method, which is one of " + strings.Join(registry.CheckMethods(), ", ")}
	}
	return checks, nil
}

// elements returns the extension element for a contact's create or update, or nothing if none of
// the flags is given. A flag with an empty value removes the stored value.
func (r *registrantFlags) elements(f *pflag.FlagSet, verb string) ([][]byte, error) {
	checks, err := r.checks()
	if err != nil {
		return nil, err
	}
	given := eppxml.Registrant{Checks: checks}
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
	if given.Kind == nil && given.Identity == nil && checks == nil {
		return nil, nil
	}
	return [][]byte{eppxml.AppendRegistrant(nil, verb, &given)}, nil
}
