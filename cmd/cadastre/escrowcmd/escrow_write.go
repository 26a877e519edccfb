package escrowcmd

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow"
	"cadastre/escrow/sealed"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// depositWrite describes a deposit to write and its destination.
type depositWrite struct {
	request *clusterpb.EscrowWriteRequest
	date    string
	dir     string
	plain   bool
	// to and by are the files with the recipient's key and our own.
	to, by string
	keys   depositKeys
}

func newEscrowWriteCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	w := &depositWrite{request: &clusterpb.EscrowWriteRequest{}}
	cmd := &cobra.Command{
		Use:   "write TLD",
		Short: "Write a deposit of a TLD",
		Long: `Writes a deposit into a directory, under the name that ICANN's contracts give it. It holds the
current data or, with --date, the data at 00:00 UTC on that day; every node writes the same bytes.
Types: full; diff, what changed since the midnight before; thin, names and registrars alone, as for
ICANN's bulk access. The file is compressed and encrypted for the recipient (.ryde), with a
signature beside it (.sig). Registrars without an IANA number and their domains are left out, unless
--all-registrars is given; a deposit that would leave out every name is refused. --pgp-key,
--part-mb and --all-registrars default to those of the policy's first [[escrow]] for such deposits.
Without --sign-key the node signs, with its escrow.pgp_key_file.`,
		Example: "  cadastre escrow write example --out /tmp --plain --all-registrars\n  cadastre escrow write example --date 2027-03-01 --type diff --out /srv/escrow --pgp-key agent.asc --sign-key registry.asc",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := w.check(args[0]); err != nil {
				return err
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			if err := w.followPolicy(cmd, client); err != nil {
				return err
			}
			done, err := w.run(cmd.Context(), client)
			if err != nil {
				return err
			}
			return a.PrintResult(done, done.text())
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&w.date, "date", "", "deposit the data as of 00:00 UTC on this day, such as 2027-03-01 (default: now)")
	cmd.Flags().StringVar(&w.request.Type, "type", string(escrow.Full), "full, diff or thin")
	cmd.Flags().StringVar(&w.dir, "out", ".", "the directory for the file")
	cmd.Flags().BoolVar(&w.plain, "plain", false, "write the XML alone, neither packed nor encrypted")
	cmd.Flags().StringVar(&w.to, "pgp-key", "", "file with the OpenPGP key of the recipient, such as the escrow agent")
	cmd.Flags().StringVar(&w.by, "sign-key", "", "file with the private OpenPGP key of the registry")
	cmd.Flags().StringVar(&w.request.Registrar, "registrar", "", "only the names of this registrar, with what they use")
	cmd.Flags().BoolVar(&w.request.AllRegistrars, "all-registrars", false, "include registrars without an IANA number, and their domains")
	cmd.Flags().Uint32Var(&w.request.PartMb, "part-mb", 0, "split the packed file into parts of so many million bytes; 0: never")
	cmd.Flags().Uint32Var(&w.request.Resend, "resend", 0, "how often this deposit was sent before: the R in its name")
	return cmd
}

// check validates the flags and reads the key files, before any node is called.
func (w *depositWrite) check(tld string) (err error) {
	if _, err := escrow.ParseType(w.request.GetType()); err != nil {
		return &cli.UsageError{Reason: "--type: " + err.Error()}
	}
	if w.request.Tld, err = cli.ParseName(tld); err != nil {
		return err
	}
	if w.plain && (w.to != "" || w.by != "" || w.request.GetPartMb() != 0) {
		return &cli.UsageError{Reason: "--plain cannot be combined with --pgp-key, --sign-key or --part-mb"}
	}
	if w.request.GetResend() > policy.MaxResend {
		return &cli.UsageError{Reason: fmt.Sprintf("--resend is at most %d (RFC 8909)", policy.MaxResend)}
	}
	if w.request.AtMs, err = depositDay(w.date); err == nil && w.to != "" {
		w.keys.to, err = sealed.ReadKeys(w.to)
	}
	if err == nil && w.by != "" {
		w.keys.by, err = sealed.ReadSigner(w.by)
	}
	return err
}

// followPolicy takes the settings that the flags leave open from a recipient in the TLD's policy.
// It uses the first recipient of the same kind of deposit (thin or not), or else the first
// recipient of all.
func (w *depositWrite) followPolicy(cmd *cobra.Command, client *cli.Client) error {
	tld, err := client.GetTLD(cmd.Context(), &clusterpb.GetTLDRequest{Name: w.request.GetTld()})
	if err != nil {
		return cli.UserError(err)
	}
	var recipient *fsmpb.EscrowRecipient
	if all := tld.GetPolicy().GetEscrow(); len(all) > 0 {
		recipient = all[max(0, slices.IndexFunc(all, func(r *fsmpb.EscrowRecipient) bool {
			return (r.GetType() == string(escrow.Thin)) == (w.request.GetType() == string(escrow.Thin))
		}))]
	}
	if !cmd.Flags().Changed("all-registrars") {
		w.request.AllRegistrars = recipient.GetAllRegistrars() || (recipient == nil && policy.IsCountryCode(registry.DomainName(w.request.GetTld())))
	}
	if !cmd.Flags().Changed("part-mb") {
		w.request.PartMb = recipient.GetPartMb()
	}
	switch {
	case w.plain:
		return nil
	case w.to == "" && recipient == nil:
		return &cli.UsageError{Reason: "the policy has no [[escrow]] with a key to encrypt for: want --pgp-key FILE or --plain"}
	case w.to == "":
		w.keys.to, err = sealed.ParseRecipient([]byte(recipient.GetPgpKey()), "the policy's pgp_key")
	}
	if err == nil && w.by == "" {
		w.request.PgpKey, err = sealed.Public(w.keys.to)
	}
	return err
}

// WrittenDeposit is the output of "cadastre escrow write --json".
type WrittenDeposit struct {
	File      string            `json:"file"`
	Signature string            `json:"signature,omitempty"`
	Parts     int               `json:"parts"`
	ID        string            `json:"id"`
	Watermark string            `json:"watermark"`
	Objects   map[string]uint64 `json:"objects"`
	Omitted   uint64            `json:"omitted_names"`
	// NotHeld counts the data that the registry has but that no deposit contains.
	NotHeld         map[string]uint64 `json:"not_held,omitempty"`
	counts, notHeld []string
}

func (d *WrittenDeposit) text() string {
	text := fmt.Sprintf("Wrote %s: %s at %s.\n", d.File, strings.Join(d.counts, ", "), d.Watermark)
	if d.Parts > 1 {
		text += fmt.Sprintf("It is the first of %d parts.\n", d.Parts)
	}
	if d.Omitted > 0 {
		text += fmt.Sprintf("Left out %d names of registrars without an IANA number; --all-registrars includes them.\n", d.Omitted)
	}
	if len(d.notHeld) > 0 {
		text += "A registry that is rebuilt from it would lack:\n  " + strings.Join(d.notHeld, "\n  ") + "\n"
	}
	return text + "Only a backup holds everything.\n"
}

// run writes the deposit into temporary files, and gives them their final names when they are
// complete.
func (w *depositWrite) run(ctx context.Context, client *cli.Client) (*WrittenDeposit, error) {
	files := &newFiles{dir: w.dir}
	defer files.remove()
	summary, err := w.receive(ctx, client, files)
	if err != nil {
		return nil, err
	}
	watermark := time.UnixMilli(summary.GetWatermarkMs()).UTC()
	name := escrow.NewFileName(&escrow.Request{
		TLD: registry.DomainName(w.request.GetTld()), Type: escrow.Type(w.request.GetType()),
		Registrar: registry.RegistrarID(w.request.GetRegistrar()), Resend: w.request.GetResend(),
	}, watermark)
	done := documentOfDeposit(summary, watermark)
	parts := len(files.open) / 2
	if w.by != "" {
		if parts, err = w.keys.seal(files, name, watermark, w.request.GetPartMb()); err != nil {
			return nil, err
		}
	}
	names := name.Files(uint32(parts))
	if w.plain {
		names = []string{name.String() + ".xml"}
	}
	paths, err := files.name(names...)
	if err != nil {
		return nil, err
	}
	done.File = paths[len(paths)/2]
	done.Parts = max(1, parts)
	if !w.plain {
		done.Signature = paths[0]
	}
	return done, nil
}

func documentOfDeposit(summary *clusterpb.EscrowSummary, watermark time.Time) *WrittenDeposit {
	done := &WrittenDeposit{
		ID: summary.GetId(), Watermark: watermark.Format(time.RFC3339), Omitted: summary.GetOmitted(), Objects: map[string]uint64{}, NotHeld: map[string]uint64{},
	}
	for _, count := range summary.GetNotHeld() {
		done.NotHeld[count.GetUri()] = count.GetObjects()
		done.notHeld = append(done.notHeld, fmt.Sprintf("%d %s", count.GetObjects(), count.GetUri()))
	}
	for _, count := range summary.GetCounts() {
		done.Objects[count.GetUri()] = count.GetObjects()
		name := strings.TrimSuffix(count.GetUri()[strings.LastIndexByte(count.GetUri(), ':')+1:], "-1.0")
		done.counts = append(done.counts, fmt.Sprintf("%d %s", count.GetObjects(), name))
	}
	return done
}

// receive writes what the node sends.
func (w *depositWrite) receive(ctx context.Context, client *cli.Client, files *newFiles) (*clusterpb.EscrowSummary, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := client.EscrowWrite(ctx, w.request)
	if err != nil {
		return nil, cli.UserError(err)
	}
	var out *os.File
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		if out == nil || chunk.GetNextFile() {
			if out, err = files.create(); err != nil {
				return nil, err
			}
		}
		if _, err := out.Write(chunk.GetData()); err != nil {
			return nil, fmt.Errorf("write the deposit: %w", err)
		}
		if chunk.GetSummary() != nil {
			return chunk.GetSummary(), nil
		}
	}
}
