package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/admin/calendar"
	"cadastre/admin/rehearsal"
	"cadastre/backup"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/tempdir"
	"cadastre/internal/textfile"
	"cadastre/node"
	"cadastre/registry/policy/document"
)

// defaultFollow is how long the rehearsal of an upgrade waits for new log entries to replay, when
// it starts from a fresh copy of the state instead of a backup.
const defaultFollow = time.Minute

const rehearseHelp = `Copies the state of a node, or unpacks a backup, and runs the copy forward in this process. It prints
a calendar: names that expire, leave the zone and are purged, registrars that run out of credit, prices,
launch phases, key rollovers, certificates and tokens that end, holds of the zone, and the growth of the
data. It validates the zone against a model of resolvers' caches, and checks the state. On each day
it looks for the findings of "cadastre status" that follow from the state.

The copy sends nothing and signs with stand-in keys. It holds personal data, so copying a node needs
the keeper role. It is removed at the end, also after Ctrl-C. Registrars do nothing in a rehearsal,
except for the renewals of --renewal-rate.

--policy and --script try changes, and the report shows the difference from a run without them. A
script has a time and any staff command on each line:

  2027-03-01  tld apply -f example.toml
  +30d        key roll example --algorithm 15
  +30d        parent stop example
  +60d        retention set --unused-contacts 90d
  +90d        registrar set acme --deposit 5000.00

--upgrade is for a new program on a node's machine, before it is installed. It replays that node's log
on a backup, compares state hashes with the running release, raises the feature level on the copy
and checks it. It says whether you can upgrade one node at a time, or must stop all nodes. It goes
on to the calendar only if --days is given.

The exit status is 0 if nothing needs attention, 3 if something does, and 1 if the rehearsal failed.`

// rehearseFlags are the flags of "rehearse".
type rehearseFlags struct {
	conn                   cli.ConnFlags
	commands               func(dir string) rehearsal.Commands
	days, renewalRate      int
	backup, temp           string
	parentDelay            string
	policies, certificates []string
	script, page, names    string
	isUpgrade, isWorker    bool
	config                 string
	follow                 time.Duration
}

// NewRehearseCommand returns the command "rehearse". The function commands returns the command line
// interface that runs the lines of a script located in dir.
func NewRehearseCommand(a *cli.App, commands func(dir string) rehearsal.Commands) *cobra.Command {
	f := rehearseFlags{commands: commands}
	cmd := &cobra.Command{
		Use:   "rehearse",
		Short: "See the next 400 days on a copy of the registry",
		Long:  rehearseHelp,
		Example: "  cadastre rehearse --html next-year.html\n  cadastre rehearse --backup monday.backup --days 90 --policy example.toml\n" +
			"  cadastre rehearse --upgrade --config /etc/cadastre/node.toml",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.isWorker {
				return rehearsal.Work(cmd.Context(), a.Stdin, a.Stdout, node.NewStandIn)
			}
			if err := f.check(cmd.Flags().Changed); err != nil {
				return err
			}
			report, err := f.rehearse(cmd.Context(), a)
			if err != nil && cmd.Context().Err() != nil {
				return errors.New("the rehearsal was interrupted, and its copy is removed")
			}
			if err != nil {
				return err
			}
			return f.print(a, report)
		},
	}
	f.conn.AddFlags(cmd)
	flags := cmd.Flags()
	flags.IntVar(&f.days, "days", rehearsal.DefaultDays, "how many days to rehearse")
	flags.IntVar(&f.renewalRate, "renewal-rate", 0, "in TLDs without auto_renew: how many of 100 expiring names their registrars renew")
	flags.StringVar(&f.backup, "backup", "", "rehearse on this backup instead of a node's state")
	flags.StringVar(&f.temp, "temp-dir", "", "where to keep the copy (default: beside the backup, or the system's temporary directory)")
	flags.StringVar(&f.parentDelay, "parent-delay", "7d", "how long a parent zone takes to change its DS records")
	flags.StringArrayVar(&f.policies, "policy", nil, "try this policy file from the first day on (repeatable)")
	flags.StringVar(&f.script, "script", "", "try the commands of this file, each at its time")
	flags.StringArrayVar(&f.certificates, "certificate", nil, "also look at the end of the certificate in this PEM file (repeatable)")
	flags.StringVar(&f.page, "html", "", "also write the report to this file, as a page with plots")
	flags.StringVar(&f.names, "names", "", "write every name that expires, is renewed, leaves the zone or is purged to this CSV file")
	flags.BoolVar(&f.isUpgrade, "upgrade", false, "replay a node's log with this program, then raise the feature level on the copy")
	flags.StringVar(&f.config, "config", "", "with --upgrade: the configuration of the node on this machine")
	flags.DurationVar(&f.follow, "follow", defaultFollow, "with --upgrade and no backup that the log reaches back to: how long to wait for new entries")
	flags.BoolVar(&f.isWorker, "worker", false, "run the rehearsal of a node")
	_ = flags.MarkHidden("worker") // cannot fail: the flag is defined above
	return cmd
}

// check validates the combination of flags. For --upgrade without --days, it also sets f.days to 0,
// so that no calendar is rehearsed.
func (f *rehearseFlags) check(isGiven func(flag string) bool) error {
	reason := ""
	switch {
	case f.days < 1 || f.days > rehearsal.MaxDays:
		reason = fmt.Sprintf("--days %d is not from 1 to %d", f.days, rehearsal.MaxDays)
	case f.renewalRate < 0 || f.renewalRate > 100:
		reason = fmt.Sprintf("--renewal-rate %d is not a percentage from 0 to 100", f.renewalRate)
	case !f.isUpgrade && (isGiven("config") || isGiven("follow")):
		reason = "--config and --follow are only for --upgrade"
	case !f.isUpgrade && f.backup != "" && f.conn != cli.ConnFlags{}:
		reason = "--backup reads a file and asks no node: leave out the connection flags"
	case !f.isUpgrade:
	case f.config == "" && f.conn.Dev == "":
		reason = "--upgrade reads the log of the node on this machine: give its --config FILE"
	case f.follow < 0:
		reason = fmt.Sprintf("--follow %s is below 0", f.follow)
	case isGiven("days"):
	case len(f.policies)+len(f.certificates) > 0 || f.script != "" || f.names != "" || isGiven("parent-delay") || isGiven("renewal-rate"):
		reason = "with --upgrade, the flags of the calendar need --days"
	default:
		f.days = 0
	}
	if reason != "" {
		return &cli.UsageError{Reason: reason}
	}
	return nil
}

// job builds the rehearsal's job from the flags. It reads all files that the flags name, so that a
// mistake shows before the state is copied.
func (f *rehearseFlags) job(ctx context.Context) (*rehearsal.Job, error) {
	addDelay, err := cli.ParseSpan(f.parentDelay)
	if err != nil {
		return nil, err
	}
	now := time.Now().UTC()
	job := &rehearsal.Job{Days: f.days, RenewalPercent: f.renewalRate, ParentDelay: addDelay(now).Sub(now)}
	for _, file := range f.policies {
		text, err := readText(file)
		if err != nil {
			return nil, err
		}
		change, err := rehearsal.PolicyChange(file, text)
		if err != nil {
			return nil, err
		}
		job.Changes = append(job.Changes, change)
	}
	if f.script != "" {
		text, err := readText(f.script)
		if err != nil {
			return nil, err
		}
		job.Commands = f.commands(filepath.Dir(f.script))
		changes, err := rehearsal.ParseScript(ctx, f.script, text, job.Commands)
		if err != nil {
			return nil, err
		}
		job.Changes = append(job.Changes, changes...)
	}
	if _, err := os.Stat(filepath.Dir(f.page)); err != nil {
		return nil, fmt.Errorf("--html: %w", err)
	}
	job.Certificates, err = readCertificates(f.certificates)
	return job, err
}

func readText(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }() // only read
	text, err := io.ReadAll(textfile.Limit(f, document.MaxBytes))
	if err != nil {
		return "", fmt.Errorf("read %s: %w", file, err)
	}
	return string(text), nil
}

func (f *rehearseFlags) rehearse(ctx context.Context, a *cli.App) (_ *calendar.Report, err error) {
	job, err := f.job(ctx)
	if err != nil {
		return nil, err
	}
	if f.backup != "" {
		f.temp = cmp.Or(f.temp, backup.Beside(f.backup))
	}
	// A script's commands run in another working directory.
	if f.temp, err = filepath.Abs(cmp.Or(f.temp, os.TempDir())); err != nil {
		return nil, err
	}
	dir, remove, err := tempdir.Make(f.temp, "cadastre-rehearse-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary directory (see --temp-dir): %w", err)
	}
	defer func() { err = errors.Join(err, remove()) }()
	var names strings.Builder
	if f.names != "" {
		if _, err := os.Stat(filepath.Dir(f.names)); err != nil {
			return nil, fmt.Errorf("--names: %w", err)
		}
		job.Names = &names
	}
	step := ""
	defer a.ClearStatus()
	job.Dir = filepath.Join(dir, "copy")
	job.Progress = func(p rehearsal.Progress) {
		if p.Step != step {
			step = p.Step
			a.PrintStep(step)
		}
		if p.Done > 0 {
			a.ShowBar("days", int64(p.Done), int64(p.Total), fmt.Sprint(p.Total))
		}
	}
	a.PrintStep("copying the state")
	done, err := f.copyState(ctx, a, job)
	if err != nil {
		return nil, err
	}
	defer done()
	report, err := rehearsal.Run(ctx, job, node.NewStandIn)
	if err == nil && f.names != "" {
		err = cli.WriteAtomic(f.names, names.String(), 0o600)
	}
	return report, err
}

func (f *rehearseFlags) print(a *cli.App, report *calendar.Report) error {
	if err := a.PrintResult(report, reportText(a, report)); err != nil {
		return err
	}
	if f.page != "" {
		page, err := report.Page()
		if err != nil {
			return err
		}
		if err := cli.WriteAtomic(f.page, page, 0o600); err != nil {
			return err
		}
	}
	if len(report.Findings) > 0 {
		return &cli.ExitStatusError{Status: cli.ExitAttention}
	}
	return nil
}

// reportText formats the report as text. The findings come last, so that they stay visible on a
// terminal.
func reportText(a *cli.App, r *calendar.Report) string {
	var b strings.Builder
	line := func(text string) { b.WriteString(cli.Printable(text) + "\n") }
	for _, sentence := range r.Summary() {
		line(sentence)
	}
	if len(r.Assumptions) > 0 {
		b.WriteString("\nAssumptions\n")
	}
	for _, sentence := range r.Assumptions {
		line("- " + sentence)
	}
	for _, t := range append(r.Tables(), r.DifferenceTables()...) {
		for i := range t.Head {
			t.Head[i] = strings.ToUpper(t.Head[i])
		}
		fmt.Fprintf(&b, "\n%s\n%s", t.Title, a.FormatNameTable(append([][]string{t.Head}, t.Rows...)))
	}
	fmt.Fprintf(&b, "\n%s\n", r.Headline())
	for _, f := range r.Findings {
		line(fmt.Sprintf("%s  %s: %s.", f.Date, f.Object, f.Text))
		line(fmt.Sprintf("            What to do: %s.", f.Fix))
	}
	return b.String()
}
