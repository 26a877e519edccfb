package objectcmd

import (
	"fmt"

	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// decision holds the flags that are shared by the commands with which staff change a registrar's
// objects.
type decision struct {
	reason                     string
	caseID, caseType, caseName string
	planning
}

func (d *decision) register(f *pflag.FlagSet) {
	f.StringVar(&d.reason, "reason", "", "reason, which the registrar sees")
	f.StringVar(&d.caseID, "case-id", "", "identifier of the dispute or request; without --case-type, the id of a case opened with cadastre case")
	f.StringVar(&d.caseType, "case-type", "", "urs, udrp or custom")
	f.StringVar(&d.caseName, "case-name", "", "what kind of custom case it is")
}

// check validates the flags before a node is called.
func (d *decision) check() error {
	switch {
	case d.reason == "" && (!d.dryRun || d.file == ""):
		return &cli.UsageError{Reason: "--reason is missing: the registrar is told why"}
	case d.caseID == "" && (d.caseType != "" || d.caseName != ""):
		return &cli.UsageError{Reason: "--case-id is missing"}
	}
	switch d.caseType {
	case "", registry.CaseCustom:
	case registry.CaseURS, registry.CaseUDRP:
		if d.caseName != "" {
			return &cli.UsageError{Reason: "--case-name is for cases of type custom"}
		}
	default:
		return &cli.UsageError{Reason: fmt.Sprintf("--case-type %s: want urs, udrp or custom", d.caseType)}
	}
	return nil
}

// about returns the case that the change belongs to, nil if there is none.
func (d *decision) about() *fsmpb.Case {
	if d.caseID == "" {
		return nil
	}
	return &fsmpb.Case{Type: d.caseType, Name: d.caseName, Id: d.caseID}
}
