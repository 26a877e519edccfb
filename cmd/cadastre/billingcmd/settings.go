package billingcmd

import (
	"bytes"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/smallfile"
	"cadastre/internal/tomlfile"
	"cadastre/query/invoice"
	"cadastre/registry/policy/document"
)

// keptLogo is the value of "logo" in a settings file that keeps the logo that is already set.
const keptLogo = "keep"

// SettingsFile is the TOML file of the settings.
type SettingsFile struct {
	// LogoFile is a path relative to the settings file.
	LogoFile string `toml:"logo"`
	// TextDir is a path relative to the settings file.
	TextDir string `toml:"text_dir,omitempty"`
	invoice.BillingSettings
}

// ReadFiles reads the logo and the texts that the settings file names. Relative paths start from
// dir.
func (f *SettingsFile) ReadFiles(dir string) (err error) {
	resolve := func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(dir, path)
	}
	if f.LogoFile != "" && f.LogoFile != keptLogo {
		if f.Logo, err = smallfile.Read(resolve(f.LogoFile)); err != nil {
			return fmt.Errorf("key %q: %w", "logo", err)
		}
	}
	if f.TextDir == "" {
		return nil
	}
	return f.ReadTexts(resolve(f.TextDir))
}

func newSettingsCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var change settingsChange
	cmd := &cobra.Command{
		Use:   "settings",
		Short: "Show or set the registry's details for invoices",
		Long: `Prints the settings as a TOML file. With -f it replaces all of them by those of a file. It shows the difference,
and asks first at a terminal. Invoices that were issued stay as they are.
With "-f -", logo and text_dir are relative to the working directory.
docs/staff/invoices.md has an example.`,
		Example: "  cadastre billing settings > billing.toml\n  cadastre billing settings -f billing.toml",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if change.path != "" {
				return change.run(cmd, a, flags)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				settings, err := ReadSettings(ctx, client)
				if err != nil {
					return err
				}
				text, err := settingsText(settings)
				if err != nil {
					return err
				}
				return a.PrintVerbatim(settings, text)
			})
		},
	}
	cmd.Flags().StringVarP(&change.path, "file", "f", "", "TOML file with all settings; - reads standard input")
	cmd.Flags().StringVar(&change.reason, "reason", "", "reason, recorded in the audit log")
	cmd.Flags().BoolVar(&change.yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&change.dryRun, "dry-run", false, "only show the difference")
	return cmd
}

func settingsText(settings *invoice.BillingSettings) (string, error) {
	file := SettingsFile{BillingSettings: *settings}
	if len(settings.Logo) > 0 {
		file.LogoFile = keptLogo
	}
	text, err := toml.Marshal(file)
	return string(text), err
}

// settingsChange holds the flags with which the settings are replaced.
type settingsChange struct {
	path, reason string
	yes, dryRun  bool
}

// run shows the difference, asks for confirmation and replaces the settings. It connects twice,
// because the user may take longer to answer than a call may last.
func (c *settingsChange) run(cmd *cobra.Command, a *cli.App, flags *cli.ConnFlags) error {
	var (
		command    *fsmpb.Command
		difference []string
	)
	err := flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) (err error) {
		command, difference, err = planSettings(ctx, a, client, c.path, c.reason)
		return err
	})
	if err != nil {
		return err
	}
	for _, line := range difference {
		a.Printf("%s\n", cli.Printable(line))
	}
	if c.dryRun {
		return a.PrintResult(map[string]any{"difference": append([]string{}, difference...)}, fmt.Sprintf("%d lines differ; nothing was changed.", len(difference)))
	}
	if len(difference) > 0 && !c.yes && c.path != "-" && a.IsInteractive() {
		if err := a.Confirm("Apply these billing settings?"); err != nil {
			return err
		}
	}
	return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
		if _, err := client.Commit(ctx, command); err != nil {
			return err
		}
		status, err := readStatus(ctx, client)
		if err != nil {
			return err
		}
		return a.PrintResult(status, "The billing settings are set. "+statusText(status))
	})
}

// settingsDifference returns the lines in which two settings differ. old is nil if there are no
// settings yet.
func settingsDifference(old, next *invoice.BillingSettings) ([]string, error) {
	stored := *next
	stored.BankAccounts = slices.Clone(next.BankAccounts)
	for i, account := range stored.BankAccounts { // IBANs are stored without spaces.
		stored.BankAccounts[i].IBAN = strings.ToUpper(strings.Join(strings.Fields(account.IBAN), ""))
	}
	after, err := settingsText(&stored)
	if old == nil || err != nil {
		return document.DiffLines("", after), err
	}
	before, err := settingsText(old)
	lines := document.DiffLines(before, after)
	if len(next.Logo) > 0 && !bytes.Equal(old.Logo, next.Logo) {
		lines = append(lines, "+ another logo")
	}
	return lines, err
}

// ReadSettings asks for the settings in force.
func ReadSettings(ctx context.Context, client *cli.Client) (*invoice.BillingSettings, error) {
	return read[*invoice.BillingSettings](ctx, client, &clusterpb.BillingRequest{What: invoice.WhatSettings})
}

// planSettings reads a file, and returns the command that applies it and the lines that this changes.
func planSettings(ctx context.Context, a *cli.App, client *cli.Client, path, reason string) (*fsmpb.Command, []string, error) {
	in, closeFile, err := a.OpenInput(path)
	if err != nil {
		return nil, nil, err
	}
	defer closeFile()
	name := cli.InputName(path)
	file := &SettingsFile{}
	if err := tomlfile.Decode(in, name, file); err != nil {
		return nil, nil, &cli.UsageError{Reason: err.Error()}
	}
	old, unread := ReadSettings(ctx, client)
	// If the old settings cannot be read, either these are the first settings, or the cluster will
	// refuse to remove what they leave out.
	if unread == nil {
		file.Replace(old)
	}
	if file.LogoFile == keptLogo {
		if unread != nil {
			return nil, nil, unread
		}
		file.Logo = old.Logo
	}
	if err := file.ReadFiles(filepath.Dir(path)); err != nil {
		return nil, nil, &cli.UsageError{Reason: fmt.Sprintf("%s: %v", name, err)}
	}
	command, err := file.Command()
	if err == nil {
		command.Reason = reason
		err = fsm.Lookup(command).Validate()
	}
	if err != nil {
		return nil, nil, &cli.UsageError{Reason: fmt.Sprintf("%s: %v", name, err)}
	}
	difference, err := settingsDifference(old, &file.BillingSettings)
	return command, difference, err
}

func newDetailsCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	given := &invoice.BillingDetails{}
	cmd := &cobra.Command{
		Use:   "details ID",
		Short: "Show or change what invoices say of a registrar",
		Long: `Shows a registrar's billing address, tax, payment terms and payment reference. Flags change only what they name, and an
empty value removes it. Name, address and e-mail then come from the registrar's record; tax and terms from the settings.
--tax-category replaces the rate and the note as well. It holds for all that is not yet invoiced, up to the first
--tax-change. A --tax-change holds for what is sold from its day on, and replaces one of the same day.`,
		Example: "  cadastre billing details acme --street 'Main Street 1' --postal-code 10115 --city Berlin --country DE\n" +
			"  cadastre billing details acme --tax-category AE --tax-number DE123456789\n  cadastre billing details acme --tax-change '2027-07-01 S 19'",
		Args: cobra.ExactArgs(1),
	}
	own := pflag.NewFlagSet("details", pflag.ContinueOnError)
	addDetailsFlags(own, given)
	cmd.Flags().AddFlagSet(own)
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
			request := &clusterpb.BillingRequest{What: invoice.WhatDetails, RegistrarId: args[0]}
			details, err := read[*invoice.RegistrarBilling](ctx, client, request)
			if err != nil {
				return err
			}
			if changeDetails(&details.Own, given, own) {
				command, err := details.Own.Command(args[0])
				if err != nil {
					return &cli.UsageError{Reason: err.Error()}
				}
				command.Reason = reason
				if _, err := client.Commit(ctx, command); err != nil {
					return err
				}
				if details, err = read[*invoice.RegistrarBilling](ctx, client, request); err != nil {
					return err
				}
			}
			return a.PrintResult(details, detailsText(details))
		})
	}
	return cmd
}

func addDetailsFlags(f *pflag.FlagSet, d *invoice.BillingDetails) {
	for _, text := range d.Texts() {
		f.StringVar(text.Value, text.Name, "", text.Help)
	}
	f.StringArrayVar(&d.Party.Street, "street", nil, "line of the address (up to three times)")
	f.StringArray("tax-change", nil, "first day, category, and rate or note, such as '2027-07-01 S 19'; a day alone goes back to the settings (repeatable)")
	f.Uint32Var(&d.TermsDays, "terms-days", 0, "days to pay an invoice; 0 selects those of the settings")
}

// changeDetails copies into d the values of the flags that were given, and reports whether there
// were any.
func changeDetails(d, given *invoice.BillingDetails, f *pflag.FlagSet) (isChanged bool) {
	if f.Changed("tax-category") {
		d.Tax = invoice.BillingTax{}
	}
	for i, text := range given.Texts() {
		if f.Changed(text.Name) {
			*d.Texts()[i].Value, isChanged = *text.Value, true
		}
	}
	if f.Changed("street") {
		d.Party.Street = slices.DeleteFunc(given.Party.Street, func(line string) bool { return line == "" })
		isChanged = true
	}
	changes, _ := f.GetStringArray("tax-change")
	if f.Changed("tax-change") && len(changes) == 0 { // pflag returns a single empty value as an empty list.
		changes = []string{""}
	}
	for _, line := range changes {
		change := invoice.ParseTaxChange(line)
		d.TaxChanges = slices.DeleteFunc(d.TaxChanges, func(old invoice.BillingTaxChange) bool { return line == "" || old.From == change.From })
		isChanged = true
		if line != "" {
			d.TaxChanges = append(d.TaxChanges, change)
		}
	}
	if f.Changed("terms-days") {
		d.TermsDays = given.TermsDays
		isChanged = true
	}
	return isChanged
}

func detailsText(details *invoice.RegistrarBilling) string {
	d := &details.Effective
	var rows [][]string
	for i, text := range d.Texts() {
		if *text.Value != "" {
			rows = append(rows, []string{text.Label, *text.Value})
		}
		if i == 0 && len(d.Party.Street) > 0 {
			rows = append(rows, []string{"Street", strings.Join(d.Party.Street, ", ")})
		}
	}
	for _, change := range details.Own.TaxChanges {
		rows = append(rows, []string{"Tax change", change.String()})
	}
	text := cli.FormatTable(append(rows, []string{"Days to pay", fmt.Sprint(d.TermsDays)}, []string{"Payment reference", details.PaymentReference}))
	if details.Missing != "" {
		text = strings.TrimRight(text, "\n") + "\nAn invoice would lack " + details.Missing + "."
	}
	return text
}
