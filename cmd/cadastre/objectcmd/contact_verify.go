package objectcmd

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

func newContactVerifyCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var until, evidence, reason string
	cmd := &cobra.Command{
		Use:   "verify ID --until DATE --evidence FILE",
		Short: "Record that a contact's identity was verified",
		Long: `Records that a contact's identity was verified, until when this is valid, and the hash of the
evidence file. You keep the file itself. A change of the contact's name or organisation ends the
verification. If a TLD's policy sets verified_passes, a verified registrant skips manual review.`,
		Example: "  cadastre contact verify sh8013 --until 2029-01-01 --evidence register-extract.pdf",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			at, err := time.Parse(time.DateOnly, until)
			if err != nil {
				return &cli.UsageError{Reason: fmt.Sprintf("--until %q: want a date such as 2029-01-01", until)}
			}
			if evidence == "" {
				return &cli.UsageError{Reason: "--evidence is missing: the file that proves who it is"}
			}
			sum, err := fileSHA256(evidence)
			if err != nil {
				return fmt.Errorf("read the evidence: %w", err)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				verify := &fsmpb.ContactVerify{Id: args[0], UntilMs: at.UnixMilli(), EvidenceSha256: sum}
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ContactVerify{ContactVerify: verify}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"contact": args[0], "until": until, "evidence_sha256": fmt.Sprintf("%x", sum), "raft_index": result.GetIndex()},
					fmt.Sprintf("The contact %s counts as checked until %s.", args[0], until))
			})
		},
	}
	cmd.Flags().StringVar(&until, "until", "", "date until which the verification is valid")
	cmd.Flags().StringVar(&evidence, "evidence", "", "evidence file; only its hash is stored")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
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
