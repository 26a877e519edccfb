package eppcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/internal/textfile"
)

// eppFlags say where to log in, and as whom.
type eppFlags struct {
	// unlisted are the extensions that the login names even if the greeting does not list them.
	unlisted             []string
	context              string
	dev, node, registrar string
	addr, ca, cert, key  string
	id, passwordFile     string
	xml, noLogin         bool
	raw                  []string
	address, password    string // resolved
	paths                identity.Paths
	// house is set for "cadastre house", and then takes the place of all the above.
	house *houseFlags
}

// NewEPPCommand returns the command "epp".
func NewEPPCommand(a *cli.App) *cobra.Command {
	flags := &eppFlags{}
	cmd := &cobra.Command{
		Use:   "epp",
		Short: "Send EPP commands as a registrar",
		Long: `A small EPP client: it logs in, sends one command, prints the answer and exits with status 0 if the
result code is 1xxx and 1 otherwise. With --raw it sends frames as they are.`,
		Example: `  cadastre epp create domain demo.example --period 1y
  cadastre epp --dev /tmp/cadastre -r registrar-a --node n2 info domain demo.example --xml
  cadastre epp --raw command.xml`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(flags.raw) == 0 {
				return &cli.UsageError{Reason: "give a command, or --raw FILE"}
			}
			return eppRaw(cmd.Context(), a, flags)
		},
	}
	f := cmd.PersistentFlags()
	f.StringVar(&flags.dev, "dev", "", "directory of a running \"cadastre dev\" cluster")
	f.StringVar(&flags.node, "node", "", "with --dev: the node to connect to (default: the first)")
	f.StringVarP(&flags.registrar, "registrar", "r", "", "with --dev: the registrar to log in as (default: the first)")
	f.StringVar(&flags.context, "context", "", cli.ContextHelp)
	f.StringVar(&flags.addr, "addr", "", "host:port of the EPP server (environment: CADASTRE_EPP_ADDR)")
	f.StringVar(&flags.ca, "ca", "", "CA certificate of the server, PEM (environment: CADASTRE_EPP_CA)")
	f.StringVar(&flags.cert, "cert", "", "your client certificate, PEM (environment: CADASTRE_EPP_CERT)")
	f.StringVar(&flags.key, "key", "", "your client key, PEM (environment: CADASTRE_EPP_KEY)")
	f.StringVar(&flags.id, "id", "", "your registrar id (environment: CADASTRE_EPP_ID)")
	f.StringVar(&flags.passwordFile, "password-file", "", "file whose first line is your password (environment: CADASTRE_EPP_PASSWORD_FILE)")
	f.BoolVar(&flags.xml, "xml", false, "print the server's response as XML")
	cmd.Flags().StringSliceVar(&flags.raw, "raw", nil, "file with a frame to send as it is, - for standard input (repeatable)")
	cmd.Flags().BoolVar(&flags.noLogin, "no-login", false, "with --raw: send no login before the frames")
	cmd.AddCommand(newEPPHelloCommand(a, flags), newEPPCreateCommand(a, flags), newEPPInfoCommand(a, flags),
		newEPPCheckCommand(a, flags), newEPPUpdateCommand(a, flags), newEPPDeleteCommand(a, flags), newEPPRenewCommand(a, flags),
		newEPPRestoreCommand(a, flags), newEPPTransferCommand(a, flags), newEPPPollCommand(a, flags))
	return cmd
}

// complete fills in what no flag says of a server that is no "cadastre dev".
func (f *eppFlags) complete() error {
	passwordFile := func(c *cli.ConnContext) string { return c.EPP.PasswordFile }
	if cmp.Or(f.id, os.Getenv("CADASTRE_EPP_ID"), f.ca, os.Getenv("CADASTRE_EPP_CA")) != "" {
		passwordFile = func(*cli.ConnContext) string { return "" } // it is for the context's registrar and for servers that its CA vouches for
	}
	return cli.CompleteConnection(f.context, []cli.ConnSetting{
		{Value: &f.addr, Variable: "CADASTRE_EPP_ADDR", Context: func(c *cli.ConnContext) string { return c.EPP.Addr }},
		{Value: &f.ca, Variable: "CADASTRE_EPP_CA", Context: func(c *cli.ConnContext) string { return cmp.Or(c.EPP.CA, c.CA) }},
		{Value: &f.cert, Variable: "CADASTRE_EPP_CERT", Context: func(c *cli.ConnContext) string { return c.EPP.Cert }},
		{Value: &f.key, Variable: "CADASTRE_EPP_KEY", Context: func(c *cli.ConnContext) string { return c.EPP.Key }},
		{Value: &f.id, Variable: "CADASTRE_EPP_ID", Context: func(c *cli.ConnContext) string { return c.EPP.ID }},
		{Value: &f.passwordFile, Variable: "CADASTRE_EPP_PASSWORD_FILE", Context: passwordFile},
	})
}

// resolve fills in where to connect and what to log in with.
func (f *eppFlags) resolve(a *cli.App, needsPassword bool) error {
	if f.dev == "" {
		if err := f.complete(); err != nil {
			return err
		}
		var missing []string
		for _, flag := range []struct{ name, value string }{{"--addr", f.addr}, {"--ca", f.ca}, {"--cert", f.cert}, {"--key", f.key}, {"--id", f.id}} {
			if flag.value == "" && (needsPassword || flag.name != "--id") {
				missing = append(missing, flag.name)
			}
		}
		if len(missing) > 0 {
			return &cli.UsageError{Reason: "missing: " + strings.Join(missing, ", ") + "; or give --dev DIR or --context NAME"}
		}
		f.address, f.paths = f.addr, identity.Paths{CA: f.ca, Certificate: f.cert, Key: f.key}
		if !needsPassword {
			return nil
		}
		var err error
		f.password, err = a.ReadPassword(f.passwordFile)
		return err
	}
	info, err := devcluster.ReadInfo(f.dev)
	if err != nil {
		return err
	}
	node, err := info.Node(f.node)
	if err != nil {
		return err
	}
	registrar, err := info.Registrar(f.registrar)
	if err != nil {
		return err
	}
	f.address, f.id, f.password = cmp.Or(f.addr, node.EPP), cmp.Or(f.id, registrar.ID), registrar.Password
	f.paths = identity.Paths{CA: info.CA, Certificate: cmp.Or(f.cert, registrar.Cert), Key: cmp.Or(f.key, registrar.Key)}
	if f.passwordFile != "" {
		f.password, err = a.ReadPassword(f.passwordFile)
	}
	return err
}

// open connects and, unless it is not wanted, logs in.
func (f *eppFlags) open(ctx context.Context, a *cli.App, login bool) (*eppclient.Client, error) {
	if f.house != nil {
		return f.house.open(ctx, a)
	}
	if err := f.resolve(a, login); err != nil {
		return nil, err
	}
	if !login {
		return DialEPP(ctx, f.address, f.paths)
	}
	return LoginEPP(ctx, f.address, f.paths, f.id, f.password, f.unlisted...)
}

// eppSend logs in, sends the command with the encoded elements of extensions and prints the
// answer.
func eppSend(ctx context.Context, a *cli.App, flags *eppFlags, body eppxml.Body, extensions ...[]byte) error {
	if err := withASCIINames(body); err != nil { // before anybody logs in
		return err
	}
	return eppSendMade(ctx, a, flags, func(context.Context, *eppclient.Client) (eppxml.Body, error) { return body, nil }, extensions...)
}

// eppSendMade is eppSend for a command that is made in the session.
func eppSendMade(ctx context.Context, a *cli.App, flags *eppFlags, prepare func(context.Context, *eppclient.Client) (eppxml.Body, error), extensions ...[]byte) error {
	elements, err := extensionElements(extensions)
	if err != nil {
		return err
	}
	for _, e := range elements {
		if e.NS == eppxml.NSRegistrant { // staff can ask for a check in a registry that does not list it
			flags.unlisted = []string{e.NS}
		}
	}
	client, err := flags.open(ctx, a, true)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // everything was said
	body, err := prepare(ctx, client)
	if err == nil {
		err = withASCIINames(body)
	}
	if err != nil {
		return err
	}
	if a.DryRun {
		return cli.EndDryRun("The command is ready and was not sent. EPP has no dry run, so the registry may still refuse it.")
	}
	frame, err := client.Exchange(ctx, eppxml.AppendCommand(nil, &eppxml.Command{Body: body, Extensions: elements, ClTRID: NewClTRID()}))
	if err != nil {
		return &unansweredError{err}
	}
	response, err := eppxml.ParseResponse(frame)
	if err != nil {
		return fmt.Errorf("understand the answer: %w", err)
	}
	if err := printResponse(a, flags, response, frame); err != nil {
		return err
	}
	if renewal, ok := body.(*eppxml.DomainRenew); ok && !response.OK() {
		printExpiry(ctx, a, client, renewal)
	}
	_, _ = client.Do(ctx, &eppxml.Logout{}, NewClTRID()) // a courtesy
	if !response.OK() {
		return &cli.ExitStatusError{Status: cli.ExitError}
	}
	return nil
}

// eppRaw sends frames as they are and prints what comes back.
func eppRaw(ctx context.Context, a *cli.App, flags *eppFlags) error {
	var frames [][]byte
	for _, name := range flags.raw {
		frame, err := readFrameFile(a, name)
		if err != nil {
			return err
		}
		frames = append(frames, frame)
	}
	client, err := flags.open(ctx, a, !flags.noLogin)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // everything was said
	failed := false
	for _, frame := range frames {
		answer, err := client.Exchange(ctx, frame)
		if err != nil {
			return err
		}
		response, err := eppxml.ParseResponse(answer)
		if err != nil { // such as a greeting
			if _, err := fmt.Fprintf(a.Stdout, "%s\n", answer); err != nil {
				return err
			}
			continue
		}
		failed = failed || !response.OK()
		if err := printResponse(a, flags, response, answer); err != nil {
			return err
		}
	}
	if failed {
		return &cli.ExitStatusError{Status: cli.ExitError}
	}
	return nil
}

// maxRawFrameBytes lets frames through that are far beyond what servers accept, so that
// their refusal can be tried.
const maxRawFrameBytes = 16 << 20

func readFrameFile(a *cli.App, name string) ([]byte, error) {
	in, closeFile, err := a.OpenInput(name)
	if err != nil {
		return nil, fmt.Errorf("read the frame: %w", err)
	}
	defer closeFile()
	frame, err := io.ReadAll(textfile.Limit(in, maxRawFrameBytes))
	if err != nil {
		return nil, fmt.Errorf("read the frame: %w", err)
	}
	if len(frame) == 0 {
		return nil, errors.New("the frame is empty")
	}
	return frame, nil
}
