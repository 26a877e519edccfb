package objectcmd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/shellword"
	"cadastre/registry"
)

// verifyFlags holds the flags of "contact verify".
type verifyFlags struct {
	until, evidence, reason string
	method, reference       string
	fields                  []string
	failed                  bool
}

// command returns the check that the flags describe.
func (f *verifyFlags) command(id string) (*fsmpb.ContactVerify, error) {
	verify := &fsmpb.ContactVerify{Id: id}
	hasFile := f.until != "" || f.evidence != ""
	if !hasFile && f.method == "" {
		return nil, &cli.UsageError{
			Reason: "--method is missing: say how it was checked (" + strings.Join(registry.CheckMethods(), ", ") + "), or give --until and --evidence",
		}
	}
	// older feature levels only accept a command without Check
	if f.method != "" || f.reference != "" || len(f.fields) > 0 || f.failed {
		verify.Check = &fsmpb.CheckReport{Fields: f.fields, Failed: f.failed, Method: cmp.Or(f.method, "document"), Reference: f.reference}
	}
	if !hasFile {
		return verify, nil
	}
	until, err := cli.ParseDay("until", f.until)
	if err != nil {
		return nil, err
	}
	if f.evidence == "" {
		return nil, &cli.UsageError{Reason: "--evidence is missing: the file that proves who it is"}
	}
	verify.UntilMs = until.UnixMilli()
	if verify.EvidenceSha256, err = fileSHA256(f.evidence); err != nil {
		return nil, fmt.Errorf("read the evidence: %w", err)
	}
	return verify, nil
}

// summary says what was recorded.
func (f *verifyFlags) summary(id string, fields []string) string {
	named := strings.Join(fields, ", ")
	switch {
	case f.failed:
		return fmt.Sprintf("Recorded that the check of %s failed: %s. Its names have a deadline.", id, named)
	case f.until == "":
		return fmt.Sprintf("The contact %s is verified: %s.", id, named)
	case len(fields) > 1:
		return fmt.Sprintf("The contact %s counts as checked until %s. Verified: %s.", id, f.until, named)
	default:
		return fmt.Sprintf("The contact %s counts as checked until %s.", id, f.until)
	}
}

// record records the check for each of the contacts. One that is refused, or waits for a second
// person, does not hold up the others.
func (f *verifyFlags) record(ctx context.Context, a *cli.App, client *cli.Client, verify *fsmpb.ContactVerify, ids []string) error {
	var last *fsmpb.Result
	var recorded, waiting, lines []string
	var failures []error
	for _, id := range ids {
		verify.Id = id
		result, err := client.Commit(ctx, &fsmpb.Command{Reason: f.reason, Body: &fsmpb.Command_ContactVerify{ContactVerify: verify}})
		if err == nil {
			last = result
			recorded = append(recorded, id)
			lines = append(lines, f.summary(id, result.GetCheckedFields()))
			continue
		}
		if errors.Is(err, registry.CodeSecondPerson) {
			waiting = append(waiting, id)
		}
		if len(ids) > 1 {
			err = fmt.Errorf("%s: %w", id, err)
		}
		failures = append(failures, err)
	}
	others := []unconfirmedContact{}
	if checked := slices.Concat(recorded, waiting); !f.failed && len(checked) > 0 {
		var text []string
		others, text = listUnconfirmed(ctx, client, checked)
		lines = append(lines, text...)
	}
	if len(recorded) > 0 {
		failures = append(failures, a.PrintResult(map[string]any{
			"contact": recorded[0], "contacts": recorded, "until": f.until, "evidence_sha256": fmt.Sprintf("%x", verify.GetEvidenceSha256()),
			"fields": cli.NonNil(last.GetCheckedFields()), "failed": f.failed, "raft_index": last.GetIndex(), "unconfirmed": others,
		}, strings.Join(lines, "\n")))
	} else if len(lines) > 0 && !a.JSON {
		a.Printf("%s\n", strings.Join(lines, "\n"))
	}
	if len(ids) == 1 {
		return failures[0]
	}
	return errors.Join(failures...)
}

func newContactVerifyCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var f verifyFlags
	cmd := &cobra.Command{
		Use:   "verify ID...",
		Short: "Record the result of checking a contact",
		Long: `Records that the name, address, e-mail address or telephone number of a contact was checked. You keep
the evidence yourself. Once all that was requested is verified, the contact's names lose their
deadline and their hold. With --failed, the names get a deadline, as after a request. A changed value
ends the check of that value.

A contact that came to the house registrar from another one can manage its names on the site for
registrants only after a check with --fields email. Make sure that the address is that person's own.
Each transfer makes a contact of its own, so the command then lists the other unconfirmed contacts with
the same holder and e-mail address, and their names. Give several ids to record one check for all.
While staff's finding stands that the e-mail address is wrong, a successful check needs --fields.

With --until and --evidence, a check of the name also has an end date and the hash of a file. Until
that date, the registrant skips manual review in TLDs whose policy sets verified_passes.`,
		Example: `  cadastre contact verify sh8013 --fields name,address --method register --reference 'file 2027-113'
  cadastre contact verify sh8013 --until 2029-01-01 --evidence register-extract.pdf
  cadastre contact verify C1A_0_1 C1F_0_1 --fields email --method document`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			verify, err := f.command(args[0])
			if err != nil {
				return err
			}
			client, err := flags.Dial(cmd.Context())
			if err != nil {
				return err
			}
			defer client.Close()
			return f.record(cmd.Context(), a, client, verify, args)
		},
	}
	cmd.Flags().StringSliceVar(&f.fields, "fields", nil, "what was checked: name, address, email, phone (default: what is requested, or else the name)")
	cmd.Flags().StringVar(&f.method, "method", "", "how it was checked: "+strings.Join(registry.CheckMethods(), ", "))
	cmd.Flags().StringVar(&f.reference, "reference", "", "where you keep the evidence, such as a file number")
	cmd.Flags().BoolVar(&f.failed, "failed", false, "the check showed that the data are wrong; needs --reason")
	cmd.Flags().StringVar(&f.until, "until", "", "date until which the registrant may skip manual review")
	cmd.Flags().StringVar(&f.evidence, "evidence", "", "evidence file, with --until; only its hash is stored")
	cmd.Flags().StringVar(&f.reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func newContactRequestVerificationCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	request := &fsmpb.ContactVerificationRequest{}
	cmd := &cobra.Command{
		Use:   "request-verification ID --reason TEXT",
		Short: "Ask for a contact to be verified, with a deadline for its names",
		Long: `Asks the registrar to verify a contact. Every name that the contact holds gets the deadline of its
TLD's [verification] policy: it goes on hold after hold_after_days, and is deleted after
delete_after_days, unless the registrar or staff report a successful check. The registrar gets a
message with your reason, and one with the dates for each name. Asking again does not move them.

While staff's finding stands that the e-mail address is wrong, --withdraw needs --fields.`,
		Example: `  cadastre contact request-verification sh8013 --reason 'mail to the registrant bounces'
  cadastre contact request-verification sh8013 --withdraw --reason 'asked by mistake'`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			request.Id = args[0]
			if reason == "" {
				return &cli.UsageError{Reason: "--reason is missing: the registrar is told why"}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ContactVerificationRequest{ContactVerificationRequest: request}})
				if err != nil {
					return err
				}
				fields := strings.Join(result.GetCheckedFields(), ", ")
				text := fmt.Sprintf("Requested verification of %s: %s.\nFor the dates, run: cadastre domain list --verification due --contact %s",
					args[0], fields, shellword.Quote(args[0]))
				if request.GetWithdraw() {
					text = fmt.Sprintf("Withdrew the request for verification of %s: %s.", args[0], fields)
				}
				return a.PrintResult(map[string]any{
					"contact": args[0], "fields": result.GetCheckedFields(), "withdrawn": request.GetWithdraw(), "raft_index": result.GetIndex(),
				}, text)
			})
		},
	}
	cmd.Flags().StringSliceVar(&request.Fields, "fields", nil, "what is to be checked: name, address, email, phone (default: all that the contact has)")
	cmd.Flags().BoolVar(&request.Withdraw, "withdraw", false, "take the request back, for --fields or for all that are requested")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, which the registrar is told")
	return cmd
}

func fileSHA256(name string) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // only read
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return hash.Sum(nil), err
}
