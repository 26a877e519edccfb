package escrowcmd

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow"
	"cadastre/escrow/sealed"
	"cadastre/internal/smallfile"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// verifiedDeposit is the output of "cadastre escrow verify --json" for each file.
type verifiedDeposit struct {
	File string `json:"file"`
	*escrow.Report
}

func newEscrowVerifyCommand(a *cli.App) *cobra.Command {
	var keyFile, signerFile, policyFile string
	cmd := &cobra.Command{
		Use:   "verify FILE...",
		Short: "Check deposits, without a cluster",
		Long: `Checks the format of deposits, their counts, and that every object they refer to is present, as
ICANN's registry tests do. Findings have the codes of those tests, and the exit status is 1 if there
are any.

A FILE is an encrypted deposit (.ryde), a .tar file, an XML document with the files of the CSV model
beside it, or a directory of deposits. List all parts of a deposit that was split. An encrypted
deposit needs the recipient's private key. With --signer, the signature beside it (.sig) is checked
too. With --policy, the tests that depend on the data model, the host model and the IDN tables run
too.`,
		Example: "  cadastre escrow verify example_2027-03-01_full_S1_R0.xml\n  cadastre escrow verify example_2027-03-01_full_S1_R0.ryde --pgp-key agent-private.asc --signer registry-public.asc",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			check := &depositCheck{}
			if err := errors.Join(check.readKeys(keyFile, signerFile), check.readPolicy(policyFile)); err != nil {
				return err
			}
			deposits, err := escrow.GroupFiles(expandDirs(args))
			if err != nil {
				return err
			}
			if len(deposits) == 0 {
				return &cli.UsageError{Reason: "these are signatures, tables or reports: name the deposits (.ryde, .tar, .xml) beside them"}
			}
			findings := 0
			documents := []verifiedDeposit{}
			text := ""
			for _, parts := range deposits {
				file := parts[0]
				report, err := check.deposit(parts)
				if err != nil {
					return err
				}
				findings += len(report.Findings) + report.More
				documents = append(documents, verifiedDeposit{file, report})
				text += file + ": " + report.Text()
			}
			if findings == 0 {
				text += "Nothing is wrong."
				if keyFile != "" && signerFile == "" {
					text += " No signature was checked: that takes --signer."
				}
			}
			if err := a.PrintResult(documents, text); err != nil || findings == 0 {
				return err
			}
			return fmt.Errorf("findings: %d", findings)
		},
	}
	cmd.Flags().StringVar(&keyFile, "pgp-key", "", "file with the private OpenPGP key for which the deposits are encrypted")
	cmd.Flags().StringVar(&signerFile, "signer", "", "file with the OpenPGP key that signed them")
	cmd.Flags().StringVar(&policyFile, "policy", "", "file with the TLD's policy, as \"tld show\" prints it")
	return cmd
}

// expandDirs replaces each directory in paths with the deposit files in it. Any other path, and a
// directory without deposits, stays in the list, so that the code that reads it reports what is
// wrong.
func expandDirs(paths []string) (files []string) {
	for _, path := range paths {
		before := len(files)
		entries, _ := os.ReadDir(path)
		for _, entry := range entries {
			if _, err := escrow.ParseFileName(entry.Name()); err == nil {
				files = append(files, filepath.Join(path, entry.Name()))
			}
		}
		if len(files) == before {
			files = append(files, path)
		}
	}
	return files
}

// depositCheck verifies deposit files. Its keys and the TLD's policy are optional.
type depositCheck struct {
	key, signer sealed.Keys
	tld         *registry.TLD
}

func (c *depositCheck) readPolicy(file string) error {
	if file == "" {
		return nil
	}
	text, err := smallfile.Read(file)
	if err != nil {
		return err
	}
	decoded, err := document.Decode(bytes.NewReader(text), file)
	if err == nil {
		c.tld, err = decoded.Rules()
	}
	return err
}

func (c *depositCheck) readKeys(keyFile, signerFile string) (err error) {
	if keyFile != "" {
		c.key, err = sealed.ReadPrivateKeys(keyFile)
	}
	if err == nil && signerFile != "" {
		c.signer, err = sealed.ReadKeys(signerFile)
	}
	return err
}

// deposit verifies one deposit, which is one file or several parts.
func (c *depositCheck) deposit(parts []string) (report *escrow.Report, err error) {
	found := []escrow.Finding{}
	note := func(code string, err error) {
		if err != nil {
			found = append(found, escrow.Finding{Code: code, Text: strings.Replace(err.Error(), code+": ", "", 1)})
		}
	}
	name, err := escrow.ParseFileName(filepath.Base(parts[0]))
	note("INVALID_FILENAME", err)
	var pieces []io.Reader
	packing := sealed.Plain
	isSigned := len(c.signer) > 0
	for i, file := range parts {
		f, err := os.Open(file)
		if err != nil {
			return nil, fmt.Errorf("check the deposit: %w", err)
		}
		defer func() { _ = f.Close() }() // only read
		if i == 0 {
			packing = sealed.PackingOf(f)
		}
		if filepath.Ext(file) == ".ryde" { // recipients accept only encrypted files as .ryde
			packing = sealed.Encrypted
		}
		pieces = append(pieces, f)
		if packing == sealed.Encrypted {
			err := c.signature(file, f)
			isSigned = isSigned && err == nil
			note("INVALID_SIGNATURE", err)
		}
	}
	check, in := escrow.Check{Name: name, TLD: c.tld}, io.MultiReader(pieces...)
	switch {
	case packing == sealed.Encrypted && len(c.key) == 0:
		return nil, &cli.UsageError{Reason: parts[0] + " is encrypted: --pgp-key FILE is required"}
	case packing == sealed.Encrypted:
		report, err = c.encrypted(check, in, isSigned)
	case packing == sealed.Archive:
		report, err = check.VerifyArchive(func(member func(string, io.Reader) error) error { return sealed.EachFile(in, member) })
	default:
		check.FilesDir = filepath.Dir(parts[0])
		report, err = check.Verify(in)
	}
	if errors.Is(err, sealed.ErrDecryption) {
		note(sealed.ErrDecryption.Error(), err)
		report = &escrow.Report{}
		err = nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", parts[0], err)
	}
	report.Findings = append(found, report.Findings...)
	return report, nil
}

// encrypted checks an OpenPGP message.
func (c *depositCheck) encrypted(check escrow.Check, in io.Reader, isSigned bool) (*escrow.Report, error) {
	unpack := sealed.Unpack
	isBare := false
	if isSigned {
		unpack = sealed.UnpackSigned
	}
	report, err := check.VerifyArchive(func(member func(string, io.Reader) error) error {
		return unpack(in, c.key, func(name string, file io.Reader) error {
			isBare = name == sealed.BareName
			return member(name, file)
		})
	})
	if err == nil && isBare {
		report.Findings = append(report.Findings,
			escrow.Finding{Code: "MISSING_FILES", Text: "the message holds the document itself, and agents expect a tar archive with it"})
	}
	return report, err
}

// signature verifies the .sig file beside a file, and rewinds f. It does nothing if no signer's key
// was given.
func (c *depositCheck) signature(file string, f *os.File) error {
	if len(c.signer) == 0 {
		return nil
	}
	signature, err := os.Open(strings.TrimSuffix(file, filepath.Ext(file)) + ".sig")
	if err != nil {
		return err
	}
	defer func() { _ = signature.Close() }() // only read
	err = sealed.CheckSignature(bufio.NewReaderSize(f, 1<<16), signature, c.signer)
	_, seekErr := f.Seek(0, io.SeekStart)
	return errors.Join(err, seekErr)
}
