package escrowcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// objectImportHelp is the help text that the imports of deposits and tables share.
const objectImportHelp = `ROIDs, dates, statuses, grace periods, transfers, contacts and DS records are kept. Nothing is charged.
Registrars that are not here are made, disabled. No name is purged by being imported: what is overdue
begins at the import. If that would charge for an object, let it expire or transfer it in a live TLD,
the import stops before its first change, and names the --accept that it needs.

` + importHelp

// importHelp is the help text that applies to every import.
const importHelp = `The TLD must be here, with its policy. What the rules would refuse of a new object, such as a reserved
name, is taken over and listed. Nothing is deleted, unless the TLD follows the other registry: it then
becomes equal to the files (see "cadastre import follow"). In a live TLD, names that expire soon get their
payment requests and notices afterwards; a dry run counts them.

All files are read before anything changes; sorting takes about twice their size in the directory of the
report, and a workbook up to twenty times its size. Started again, an import continues where it stopped.
Objects that only imports have touched take the values of a corrected file. At the end the objects and the
zone are read back. The exit status is 1 if they differ from the files; the report has file and line, and
the name by which --accept takes a loss.`

// objectImport holds the flags and the connection of an import. It implements migration.Registry
// and migration.Follower by calling the cluster.
type objectImport struct {
	client               *cli.Client
	app                  *cli.App
	dryRun, premium, yes bool
	afterFinish          bool
	isRehearsed          bool
	accept               []string
	zone, reason, report string
	// prepare, if set, is called once the cluster has answered, before the files are read.
	prepare func(context.Context) error
	// print, if set, replaces the usual summary.
	print func(*migration.Summary) error
}

func (o *objectImport) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.BoolVar(&o.dryRun, "dry-run", false, "show what was found and what will not fit, and change nothing")
	f.StringVar(&o.zone, "compare-zone", "",
		"the old registry's last zone file: list the records that differ (ignoring TTLs and signatures) and continue above its serial")
	f.BoolVar(&o.premium, "premium", false, "names on the list of premium names get its prices, to which their registrars have agreed")
	f.BoolVar(&o.yes, "yes", false, "for a following TLD: do not ask about files that lack unusually much, or are older than the last")
	f.BoolVar(&o.afterFinish, "after-finish", false, "correct a TLD that has followed another registry and is live now")
	f.BoolVar(&o.isRehearsed, "rehearsed", false, "set by a rehearsal, which publishes only between its commands")
	f.Lookup("rehearsed").Hidden = true
	f.StringSliceVar(&o.accept, "accept", nil, "losses that neither stop the import nor make the exit status 1: "+strings.Join(migration.LossNames(), ", "))
	f.StringVar(&o.reason, "reason", "import", "what the history gives as the reason")
	f.StringVar(&o.report, "report", "", "where all findings are listed (default: FILE.skipped)")
}

// options builds the options of the import from the flags and from the cluster's time, TLDs and
// registrars.
func (o *objectImport) options(ctx context.Context) (*migration.Options, error) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	// An empty import checks the permission, so that a caller who lacks it does not find out only
	// after hours of reading.
	if _, err := o.Import(ctx, nil, migration.Check); err != nil {
		return nil, err
	}
	clock, clockErr := o.client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
	tlds, tldsErr := o.client.ListTLDs(ctx, &clusterpb.ListTLDsRequest{})
	registrars, err := o.client.ListRegistrars(ctx, &clusterpb.ListRegistrarsRequest{})
	if err := cmp.Or(clockErr, tldsErr, err); err != nil {
		return nil, cli.UserError(err)
	}
	options := &migration.Options{
		Registry: o, Follower: o, Now: time.UnixMilli(clock.GetTimeMs()).UTC(), DryRun: o.dryRun, Zone: o.zone, Dir: filepath.Dir(o.report),
		Accept: o.accept, Premium: o.premium, AfterFinish: o.afterFinish, IsRehearsed: o.isRehearsed, Level: tlds.GetFeatureLevel(),
		TLDs: map[registry.DomainName]*registry.TLD{}, Registrars: map[registry.RegistrarID]*registry.Registrar{},
	}
	if o.premium && options.Level < registry.LevelImportCorrection {
		return nil, errors.New("--premium needs feature level 6: see cadastre cluster raise-level")
	}
	for _, listed := range tlds.GetTlds() {
		tld, err := o.client.GetTLD(ctx, &clusterpb.GetTLDRequest{Name: listed.GetName()})
		if err != nil {
			return nil, cli.UserError(err)
		}
		name := registry.DomainName(tld.GetName())
		options.TLDs[name] = &registry.TLD{Name: name, Policy: core.PolicyFromProto(tld.GetPolicy()), Following: followingOfProto(tld.GetFollowing())}
		if ms := tld.GetFollowedUntilMs(); ms != 0 {
			options.TLDs[name].FollowedUntil = time.UnixMilli(ms).UTC()
		}
	}
	for _, r := range registrars.GetRegistrars() {
		registrar := &registry.Registrar{Name: r.GetName(), IANAID: r.GetIanaId(), House: r.GetHouse()}
		for _, tld := range r.GetTlds() {
			registrar.TLDs = append(registrar.TLDs, registry.DomainName(tld))
		}
		options.Registrars[registry.RegistrarID(r.GetId())] = registrar
	}
	return options, nil
}

// run imports a source. first is the path of the source's first file, from which the default name
// of the report is derived.
func (o *objectImport) run(ctx context.Context, a *cli.App, flags *cli.ConnFlags, source migration.Source, first string) (err error) {
	for _, name := range o.accept {
		if err := migration.CheckLossName(name); err != nil {
			return &cli.UsageError{Reason: "--accept: " + err.Error()}
		}
	}
	if _, err := os.Stat(first); err != nil {
		return err
	}
	o.app = a
	o.report = cmp.Or(o.report, first+".skipped")
	if o.client, err = flags.Dial(ctx); err != nil {
		return err
	}
	defer o.client.Close()
	options, err := o.options(ctx)
	if err == nil && o.prepare != nil {
		err = o.prepare(ctx)
	}
	if err != nil {
		return err
	}
	f, err := os.OpenFile(o.report, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600) // it may quote personal data
	if err != nil {
		return fmt.Errorf("open the report of the import (--report names another place): %w", err)
	}
	report := bufio.NewWriter(f)
	options.Report = report
	options.Progress = func(done, all int) { a.ShowBar("importing", int64(done), int64(all), fmt.Sprintf("%d objects", all)) }
	summary, err := migration.Run(ctx, source, options)
	a.ClearStatus()
	if _, isUnaccepted := errors.AsType[*migration.UnacceptedError](err); isUnaccepted {
		err = fmt.Errorf("%w. They are listed in %s", err, o.report)
	}
	if err := errors.Join(err, report.Flush(), f.Close()); err != nil {
		return err
	}
	err = o.raiseSerials(ctx, summary.Zone)
	if err := errors.Join(err, o.printSummary(summary)); err != nil || summary.Misfits == 0 {
		return err
	}
	a.Printf("Not everything fits: see %s.\n", o.report) // the summary's ending does not show that
	return &cli.ExitStatusError{Status: cli.ExitError}
}

// raiseSerials raises each zone's serial above the serial of the old registry's zone. A secondary
// that holds the old zone would not copy a zone with a lower serial.
func (o *objectImport) raiseSerials(ctx context.Context, compared *migration.ZoneComparison) error {
	if compared == nil || o.dryRun {
		return nil
	}
	var failures []error
	for _, z := range compared.Zones {
		if z.Serial == 0 {
			continue
		}
		raise := &fsmpb.ZoneSerialRaise{Tld: string(z.TLD), Beyond: z.Serial}
		_, err := o.client.Commit(ctx, &fsmpb.Command{Reason: o.reason, Body: &fsmpb.Command_ZoneSerialRaise{ZoneSerialRaise: raise}})
		if err != nil {
			failures = append(failures, fmt.Errorf("raise the serial of %s above %d: %w", z.TLD, z.Serial, err))
		}
	}
	return errors.Join(failures...)
}

func (o *objectImport) printSummary(summary *migration.Summary) error {
	if o.print != nil {
		return o.print(summary)
	}
	document := struct {
		*migration.Summary
		Report string `json:"report"`
	}{summary, o.report}
	return o.app.PrintResult(document, summary.Text(o.report))
}
