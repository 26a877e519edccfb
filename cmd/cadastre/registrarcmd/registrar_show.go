package registrarcmd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/shellword"
	"cadastre/query/onboarding"
	"cadastre/registry"
)

func newRegistrarShowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show ID",
		Short:   "Show a registrar, with the checklist of its onboarding",
		Long:    "Shows a registrar's details, money and certificates, which steps of its onboarding are done, and the commands for those that are left.",
		Example: "  cadastre registrar show acme",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r, err := cli.Call(cmd, flags, (*cli.Client).GetRegistrar, &clusterpb.GetRegistrarRequest{Id: args[0]})
			if err != nil {
				return err
			}
			d := jsondoc.RegistrarOf(r)
			return a.PrintResult(d, registrarText(a, &d)+checklistText(&d))
		},
	}
}

func describeState(d *jsondoc.Registrar) string {
	if d.IsAccessHeld {
		return d.State + ", held after a restore"
	}
	return d.State
}

func registrarText(a *cli.App, d *jsondoc.Registrar) string {
	state := describeState(d)
	credit := d.CreditLimit + " " + d.Currency
	p := &d.Public
	if d.House {
		state = state + ", house registrar"
		credit = "none"
	}
	address := slices.DeleteFunc(append(slices.Clone(p.Street), strings.TrimSpace(p.PostalCode+" "+p.City), p.StateProvince, p.Country),
		func(part string) bool { return part == "" })
	rows := [][]string{
		{"Registrar", d.ID}, {"Name", d.Name}, {"State", state}, {"TLDs", strings.Join(d.TLDs, ", ")}, {"E-mail", d.Email}, {"Web", d.URL},
		{"Address", strings.Join(address, ", ")}, {"Phone", p.Phone}, {"Abuse", strings.TrimSpace(p.AbuseEmail + " " + p.AbusePhone)},
		{"Balance", d.Balance + " " + d.Currency}, {"Credit limit", credit},
	}
	for _, other := range d.OtherAccounts {
		rows = append(rows, []string{"Balance", other.Balance + " " + other.Currency + ", credit limit " + other.CreditLimit})
	}
	for _, fingerprint := range d.Certificates {
		if at := slices.IndexFunc(d.OwnCertificates, func(c jsondoc.OwnCertificate) bool { return c.SHA256 == fingerprint }); at >= 0 {
			fingerprint += " (" + d.OwnCertificates[at].Subject + ", until " + d.OwnCertificates[at].ExpiresAt + ")"
		}
		rows = append(rows, []string{"Certificate", fingerprint})
	}
	rows = append(rows, []string{"Logins from", cmp.Or(strings.Join(d.Sources, ", "), "anywhere")}, []string{"Created", d.CreatedAt})
	return strings.TrimSpace(a.FormatNameTable(slices.DeleteFunc(rows, func(row []string) bool { return row[1] == "" })))
}

// checklistText formats the onboarding checklist. While the registrar is in the state testing, it
// also lists the operations of the test and the commands for the open steps.
func checklistText(d *jsondoc.Registrar) string {
	isTesting := d.State == registry.RegistrarTesting.String()
	box := map[bool]string{true: "[x] ", false: "[ ] "}
	next := map[string]string{
		onboarding.Details:     "set ID --add-tld TLD --email ADDRESS --city CITY --country CC --abuse-email ADDRESS",
		onboarding.Deposit:     "set ID --deposit AMOUNT --reference REFERENCE",
		onboarding.Certificate: "set ID --add-own-cert FILE",
		onboarding.FirstUser:   "invite ID NAME --email ADDRESS",
		onboarding.Activation:  "set ID --state active",
	}
	text := "\n\nOnboarding"
	for _, step := range d.Checklist {
		text += "\n  " + box[step.Done] + step.Title + ": " + cli.Printable(step.Detail)
		if command := next[step.Name]; isTesting && !step.Done && command != "" {
			text += "\n      cadastre registrar " + strings.Replace(command, "ID", shellword.Quote(cli.Printable(d.ID)), 1)
		}
		if isTesting && step.Name == onboarding.Test {
			for _, operation := range d.Tests {
				text += "\n      " + box[operation.Done] + operation.Name
			}
		}
	}
	return text
}
