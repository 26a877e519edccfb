package tldcmd

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/sealed"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox/tmch"
	"cadastre/registry"
)

// tmchFiles are the flags of "tmch load".
type tmchFiles struct {
	ca, crl, smdrl, dnl, surl, key string
	isUnsigned, force              bool
}

func newTMCHLoadCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	files := &tmchFiles{}
	cmd := &cobra.Command{
		Use:   "load [--ca FILE] [--crl FILE] [--smdrl FILE] [--dnl FILE] [--surl FILE]",
		Short: "Load the CA and the lists from files",
		Long: `Loads the files that are given. Each is checked from end to end before anything changes, and only the
differences from the loaded list are sent. A load that breaks off is completed by running it again.

The CRL must be signed by the CA. Each other list needs its OpenPGP signature beside it, such as
dnl-latest.sig beside dnl-latest.csv, and --pgp-key. A list that is older than the loaded one, or lacks
more than a tenth of its entries, needs --force.`,
		Example: "  cadastre tmch load --ca tmch.crt --crl tmch.crl\n  cadastre tmch load --dnl dnl-latest.csv --smdrl smdrl-latest.csv --pgp-key marksdb.asc\n  cadastre tmch load --dnl test-dnl.csv --unsigned",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch hasLists := files.smdrl+files.dnl+files.surl != ""; {
			case !hasLists && files.ca+files.crl == "":
				return &cli.UsageError{Reason: "give at least one of --ca, --crl, --smdrl, --dnl and --surl"}
			case hasLists && files.isUnsigned == (files.key != ""):
				return &cli.UsageError{Reason: "give either --pgp-key FILE with the clearinghouse's key, or --unsigned for test lists without a signature"}
			}
			client, err := flags.Dial(cmd.Context()) // without the timeout of one call: a first load takes many calls
			if err != nil {
				return err
			}
			defer client.Close()
			return files.load(cmd.Context(), a, client)
		},
	}
	f := cmd.Flags()
	f.StringVar(&files.ca, "ca", "", "certificate of the clearinghouse's CA, which replaces the loaded one")
	f.StringVar(&files.crl, "crl", "", "the CA's list of revoked certificates")
	f.StringVar(&files.smdrl, "smdrl", "", "list of revoked signed marks")
	f.StringVar(&files.dnl, "dnl", "", "claims list")
	f.StringVar(&files.surl, "surl", "", "sunrise list, which only a qualified launch needs")
	f.StringVar(&files.key, "pgp-key", "", "OpenPGP public key with which the clearinghouse signs its lists")
	f.BoolVar(&files.isUnsigned, "unsigned", false, "accept lists without a signature, as test lists are")
	f.BoolVar(&files.force, "force", false, "accept a list that is older or much shorter than the loaded one")
	return cmd
}

func (f *tmchFiles) load(ctx context.Context, a *cli.App, client *cli.Client) error {
	status, err := client.TmchStatus(ctx, &clusterpb.TmchStatusRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	ca, lists, err := f.read(status.GetAuthority())
	if err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	loaded := []map[string]any{}
	text := ""
	if f.ca != "" {
		if !bytes.Equal(ca.Raw, status.GetAuthority()) {
			if _, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_TmchAuthority{TmchAuthority: &fsmpb.TmchAuthority{Certificate: ca.Raw}}}); err != nil {
				if len(lists) > 0 {
					a.Printf("The lists were not loaded. Run this again once the CA is in force.\n")
				}
				return err
			}
		}
		text = fmt.Sprintf("The CA is %s.\n", cli.Printable(ca.Subject.CommonName))
	}
	loader := newListLoader(client, f.force)
	for _, list := range lists {
		changes, err := loader.Load(ctx, list)
		if err != nil {
			a.Printf("%s", text)
			return err
		}
		loaded = append(loaded, map[string]any{"list": list.Name, "entries": len(list.Entries), "put": changes.Put, "removed": changes.Removed})
		text += fmt.Sprintf("The %s has %d entries: %d new or changed, %d removed.\n", list.Name.Title(), len(list.Entries), changes.Put, changes.Removed)
	}
	return a.PrintResult(map[string]any{"ca_loaded": f.ca != "", "lists": loaded}, text)
}

func newListLoader(client *cli.Client, force bool) *tmch.Loader {
	return &tmch.Loader{
		Force: force,
		Commit: func(ctx context.Context, step *fsmpb.TmchLoad) (uint64, error) {
			result, err := client.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_TmchLoad{TmchLoad: step}})
			return result.GetIndex(), err
		},
		Page: func(ctx context.Context, list, after string) ([]*fsmpb.TmchEntry, error) {
			page, err := client.TmchEntries(ctx, &clusterpb.TmchEntriesRequest{List: list, After: after})
			if err != nil {
				return nil, cli.UserError(err)
			}
			return page.GetEntries(), nil
		},
	}
}

// read reads and checks all files. authority is the CA certificate that the registry has, which
// --ca replaces.
func (f *tmchFiles) read(authority []byte) (ca *x509.Certificate, lists []*tmch.List, err error) {
	if f.ca != "" {
		if authority, err = readListFile(f.ca); err != nil {
			return nil, nil, err
		}
	}
	if ca, err = tmch.ParseAuthority(authority); err != nil && f.ca != "" {
		return nil, nil, fmt.Errorf("%s: %w", f.ca, err)
	}
	if ca == nil && f.crl != "" {
		return nil, nil, errors.New("the CRL is checked with the CA's certificate, which is not loaded: add --ca FILE")
	}
	paths := map[registry.TrademarkList]string{
		registry.RevokedSigners: f.crl, registry.RevokedMarks: f.smdrl, registry.ClaimsList: f.dnl, registry.SunriseList: f.surl,
	}
	for _, name := range registry.TrademarkLists() {
		if paths[name] == "" {
			continue
		}
		list, err := f.readList(name, paths[name], ca)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", paths[name], err)
		}
		lists = append(lists, list)
	}
	return ca, lists, nil
}

func (f *tmchFiles) readList(name registry.TrademarkList, path string, ca *x509.Certificate) (*tmch.List, error) {
	content, err := readListFile(path)
	if err != nil {
		return nil, err
	}
	if name == registry.RevokedSigners {
		return tmch.ParseCRL(content, ca)
	}
	if !f.isUnsigned {
		if err := f.checkSignature(path, content); err != nil {
			return nil, err
		}
	}
	list, err := tmch.ParseList(name, content)
	if err != nil {
		return nil, err
	}
	list.IsSigned = !f.isUnsigned
	return list, nil
}

func (f *tmchFiles) checkSignature(path string, content []byte) error {
	keys, err := sealed.ReadKeys(f.key)
	if err != nil {
		return err
	}
	beside := strings.TrimSuffix(path, filepath.Ext(path)) + ".sig"
	signature, err := readListFile(beside)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("its signature %s is missing", beside)
	}
	if err != nil {
		return err
	}
	if sealed.CheckSignature(bytes.NewReader(content), bytes.NewReader(signature), keys) != nil {
		return fmt.Errorf("%s is not a signature of this file by a valid key in %s", beside, f.key)
	}
	return nil
}

// readListFile returns a file's bytes without any conversion, since the signatures cover the exact
// bytes.
func readListFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // only read
	content, err := io.ReadAll(io.LimitReader(file, tmch.MaxListBytes+1))
	if err == nil && len(content) > tmch.MaxListBytes {
		return nil, fmt.Errorf("the file has more than %d MiB", tmch.MaxListBytes>>20)
	}
	return content, err
}
