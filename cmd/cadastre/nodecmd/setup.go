package nodecmd

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

// The default directories and user of a node. The package's systemd unit uses the same.
const (
	SetupConfigDir = "/etc/cadastre"
	SetupDataDir   = "/var/lib/cadastre"
	setupUser      = "cadastre"
)

// setupOptions are the flags of `cadastre setup`.
type setupOptions struct {
	tld, tldFile, dir, data, node, address, user string
	join, from, consoleURL, backupDir            string
	model, file                                  string
	start, apply, newRecoveryKey                 bool
	choices                                      applyChoices
	recovery                                     recoverOptions
}

// NewSetupCommand returns the command "setup".
func NewSetupCommand(a *cli.App) *cobra.Command {
	var o setupOptions
	cmd := &cobra.Command{
		Use:   "setup {-f FILE | --from FILE | --recover FILE | --tld TLD | --join ADDR --from DIR}",
		Short: "Set up a registry, or a node on this machine",
		Long: `With -f, runs on your workstation and reads the file that "cadastre init" wrote. The first run creates
the CA and your context in ~/.config/cadastre, and writes a secret file for each node into the working
directory. A later run creates what the cluster lacks, such as the file of a new node, reports what
differs, and changes nothing that the cluster has. It renews your login, also on a new workstation.

With --from and such a file, sets up that node on this machine. With --start it also starts the node
and waits until it is ready. If the node exists, it reports how its settings differ from the file.
With --apply it checks and writes them, keeps what was edited by hand, and reloads the node. It never
restarts one.

With --recover and the file registry.recovery, which -f writes if backups have a destination, brings a
lost registry back. It runs on a workstation, shows what the storage has, asks, and writes the CA, your
context, registry.toml and a file for each node.

Without a file, --tld sets up the first node of a registry with example prices, and keeps the CA on
that node. --join sets up a further one from a directory that holds the files of "cadastre ca node"
and, in a file named token, a join token from "cadastre cluster token".

If setup is interrupted, run it again with the same options and it continues.`,
		Example: `  cadastre setup -f registry.toml
  cadastre setup --from n1.node --start
  cadastre setup --from n1.node --apply
  cadastre setup --recover registry.recovery
  cadastre setup --tld example --policy city
  cadastre setup --join 192.0.2.1 --from n2 --backup-dir /var/lib/cadastre/backups`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd, a) },
	}
	f := cmd.Flags()
	f.StringVarP(&o.file, "file", "f", "", "the file that describes the registry; - reads standard input")
	f.BoolVar(&o.start, "start", false, "with --from FILE: start the node, and wait until it is ready")
	f.BoolVar(&o.apply, "apply", false, "with --from FILE: bring the settings of an existing node into line with the file")
	f.StringSliceVar(&o.choices.overwrite, "overwrite", nil, "with --apply: replace these settings or files even if they were edited by hand")
	f.StringSliceVar(&o.choices.keep, "keep", nil, "with --apply: leave these settings or files as the node has them")
	f.StringVar(&o.tld, "tld", "", "the TLD of the new registry")
	f.StringVar(&o.model, "policy", "", "with --tld: the model policy to start from: "+strings.Join(document.ModelNames(), ", "))
	f.StringVar(&o.tldFile, "tld-file", "", "policy file of the TLD, instead of --tld")
	f.StringVar(&o.join, "join", "", "join the cluster of the node at this host or host:port")
	f.StringVar(&o.from, "from", "",
		"this node's file from \"setup -f\", or - for standard input; with --join, a directory with this node's certificate files and the join token")
	f.StringVar(&o.consoleURL, "console-url", "",
		"serve the web console at this URL, such as https://console.nic.example:8443/, and for logins with a certificate on the next port")
	f.StringVar(&o.backupDir, "backup-dir", "", "save a backup in this directory every day")
	f.StringVar(&o.dir, "dir", SetupConfigDir,
		"directory for the configuration, the CA and the staff user's certificate; with -f, the default is ~/.config/cadastre")
	f.StringVar(&o.data, "data", SetupDataDir, "directory for the node's data; with another --dir, its subdirectory data")
	f.StringVar(&o.node, "node", "n1", "name of the node, which cannot be changed later; with --join, the name in the certificate")
	f.StringVar(&o.address, "address", "",
		"IP address at which other nodes and resolvers reach this machine (default: its only one; with --join, the one in the certificate)")
	f.StringVar(&o.user, "user", "", "user that runs the node (default: cadastre if that user exists and you are root, otherwise you)")
	f.BoolVar(&o.newRecoveryKey, "new-recovery-key", false, "with -f: encrypt backups for a new key, because the recovery file is stolen or lost")
	o.recovery.add(cmd)
	return cmd
}

func (o *setupOptions) run(cmd *cobra.Command, a *cli.App) error {
	if err := o.recovery.check(cmd, recoverOptionNames...); err != nil {
		return err
	}
	switch isSet := cmd.Flags().Changed; {
	case o.recovery.file != "":
		return o.recovery.run(cmd, a, o.dir)
	case !o.apply && (isSet("overwrite") || isSet("keep")):
		return &cli.UsageError{Reason: "--overwrite and --keep go with --apply"}
	case slices.ContainsFunc(o.choices.keep, func(name string) bool { return slices.Contains(o.choices.overwrite, name) }):
		return &cli.UsageError{Reason: "give each setting to either --overwrite or --keep"}
	case o.file != "":
		if !isSet("dir") {
			o.dir = ""
		}
		if err := allowOnly(cmd, "-f", "file", "dir", "new-recovery-key"); err != nil {
			return err
		}
		return setUpCluster(cmd.Context(), a, o.file, o.dir, o.newRecoveryKey)
	case o.newRecoveryKey:
		return &cli.UsageError{Reason: "--new-recovery-key goes with -f FILE"}
	case o.from != "" && o.join+o.tld+o.tldFile == "":
		s, err := o.planMachine(isSet)
		if err != nil {
			return err
		}
		if s.file, err = readNodeFile(a, o.from); err != nil {
			return err
		}
		if err := allowOnly(cmd, "--from FILE", "from", "start", "apply", "overwrite", "keep", "dir", "data", "user"); err != nil {
			return err
		}
		s.app = a
		if o.apply {
			s.apply = &o.choices
		}
		return s.runFromFile(cmd.Context(), o.start)
	case o.apply:
		return &cli.UsageError{Reason: "--apply goes with --from FILE"}
	case o.start:
		return &cli.UsageError{Reason: "--start goes with --from FILE"}
	default:
		s, err := o.plan(isSet)
		if err != nil {
			return err
		}
		s.app = a
		return s.run(cmd.Context())
	}
}

// allowOnly refuses all of the command's own flags except the named ones, because the other values
// come from a file. form names this way of calling the command in the message.
func allowOnly(cmd *cobra.Command, form string, names ...string) (err error) {
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed && !slices.Contains(names, f.Name) {
			err = &cli.UsageError{Reason: fmt.Sprintf("--%s does not go with %s", f.Name, form)}
		}
	})
	return err
}

// planMachine decides the directories and the user.
func (o *setupOptions) planMachine(isSet func(flag string) bool) (*setup, error) {
	dir, err := filepath.Abs(o.dir)
	if err != nil {
		return nil, err
	}
	if isSet("dir") && !isSet("data") {
		o.data = filepath.Join(dir, "data")
	}
	data, err := filepath.Abs(o.data)
	if err != nil {
		return nil, err
	}
	s := &setup{dir: dir, data: data, node: o.node}
	s.owner, err = o.serviceUser()
	return s, err
}

// plan prepares a setup by flags from the options and the machine. It changes nothing.
func (o *setupOptions) plan(isSet func(flag string) bool) (*setup, error) {
	if len(slices.DeleteFunc([]string{o.tld, o.tldFile, o.join}, func(value string) bool { return value == "" })) != 1 {
		return nil, &cli.UsageError{
			Reason: "give either -f FILE on a workstation, --from FILE on a node, --tld TLD or --tld-file FILE for a first node, or --join ADDR for a further one",
		}
	}
	if o.model != "" && o.tld == "" {
		return nil, &cli.UsageError{Reason: "--policy NAME goes with --tld TLD"}
	}
	if (o.join == "") != (o.from == "") {
		return nil, &cli.UsageError{Reason: "--join ADDR and --from DIR must be used together"}
	}
	s, err := o.planMachine(isSet)
	if err != nil {
		return nil, err
	}
	if s.console, err = parseConsoleURL(o.consoleURL); err != nil {
		return nil, err
	}
	if o.backupDir != "" {
		if s.backupDir, err = filepath.Abs(o.backupDir); err != nil {
			return nil, err
		}
	}
	if o.join != "" {
		return s, o.planJoin(s, isSet("node"))
	}
	if s.address, err = o.ownAddress(); err != nil {
		return nil, err
	}
	s.tld, err = o.policy(s.address)
	return s, err
}

// parseConsoleURL parses --console-url, and returns nil for an empty text. The URL needs a port,
// because RDAP uses 443.
func parseConsoleURL(text string) (*url.URL, error) {
	if text == "" {
		return nil, nil
	}
	u, err := url.Parse(text)
	if err == nil && isHost(u.Hostname()) && strings.TrimSuffix(text, "/") == "https://"+u.Host {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		taken := []uint64{0, 43, 53, 443, 700, 7946, 7947, 7948, 9153, 1 << 16}
		if err == nil && !slices.Contains(taken, port) && !slices.Contains(taken, port+1) {
			u.Path = "/"
			return u, nil
		}
	}
	return nil, &cli.UsageError{Reason: fmt.Sprintf("--console-url %s: use an https URL without a path, with a port that no other service of the node uses, "+
		"and whose next port is free too, such as https://console.nic.example:8443/", text)}
}

// isHost reports whether a certificate can be issued for the address or host name.
func isHost(text string) bool {
	_, err := registry.ParseDomainName(text)
	return err == nil || net.ParseIP(text) != nil
}

// ownAddress returns the value of --address, or else the machine's only address that others could
// reach, preferring IPv4. It returns the loopback address if there is none, and fails if there are
// several.
func (o *setupOptions) ownAddress() (netip.Addr, error) {
	if o.address != "" {
		address, err := netip.ParseAddr(o.address)
		if err != nil || address.IsUnspecified() || address.Zone() != "" {
			return address, &cli.UsageError{Reason: fmt.Sprintf("--address %s: want the IP address at which others reach this machine", o.address)}
		}
		return address, nil
	}
	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return netip.Addr{}, fmt.Errorf("look for this machine's address: %w; give it with --address", err)
	}
	var v4, v6 []netip.Addr
	for _, a := range interfaces {
		prefix, err := netip.ParsePrefix(a.String())
		switch {
		case err != nil || !prefix.Addr().IsGlobalUnicast():
		case prefix.Addr().Is4():
			v4 = append(v4, prefix.Addr())
		default:
			v6 = append(v6, prefix.Addr())
		}
	}
	if len(v4) == 0 {
		v4 = v6
	}
	switch len(v4) {
	case 0:
		return netip.AddrFrom4([4]byte{127, 0, 0, 1}), nil
	case 1:
		return v4[0], nil
	default:
		return netip.Addr{}, &cli.UsageError{
			Reason: fmt.Sprintf("this machine has several addresses, %v: use --address to give the one at which others reach it", v4),
		}
	}
}

// serviceUser returns the user as whom the node will run, or nil for the user who runs setup.
func (o *setupOptions) serviceUser() (*user.User, error) {
	if os.Geteuid() != 0 {
		if o.user != "" {
			return nil, &cli.UsageError{Reason: "only root can make files for another user: leave out --user"}
		}
		return nil, nil
	}
	if o.user != "" {
		owner, err := user.Lookup(o.user)
		if err != nil {
			return nil, fmt.Errorf("--user: %w", err)
		}
		return owner, nil
	}
	if owner, err := user.Lookup(setupUser); err == nil {
		return owner, nil
	}
	return nil, nil
}

// policy returns the TLD from --tld-file. Without that flag, it returns a TLD with the model policy
// of --policy or the default policy, and with this node as its name server.
func (o *setupOptions) policy(address netip.Addr) (*registry.TLD, error) {
	if o.tldFile != "" {
		return tldcmd.ReadTLDFile((&cli.App{}), o.tldFile)
	}
	name, err := registry.ParseTypedName(strings.TrimPrefix(o.tld, "."))
	if err != nil {
		return nil, fmt.Errorf("--tld: %w", err)
	}
	servers := []registry.ApexServer{{Name: "a.nic." + name, Addresses: []netip.Addr{address}}}
	if o.model == "" {
		return document.Default(name, servers), nil
	}
	tld, err := document.Model(o.model, name, servers)
	if err != nil {
		return nil, &cli.UsageError{Reason: "--policy: " + err.Error()}
	}
	return tld, nil
}

// leftovers returns the existing paths that a new node would overwrite.
func (s *setup) leftovers() (list []string) {
	paths := []string{s.path(SetupSealFile), s.stateDir(), s.tlsDir()}
	if s.join == nil {
		paths = append(paths, s.path(setupCADir), s.path(setupOperatorDir), s.path(cli.ContextsFileName), s.tldFile())
	}
	for _, path := range paths {
		if _, err := os.Lstat(path); err == nil {
			list = append(list, path)
		}
	}
	slices.Sort(list)
	return list
}

// consoleCertificatePort is where people log in with a certificate: the port after the console's.
func (s *setup) consoleCertificatePort() int {
	port, _ := strconv.Atoi(s.console.Port()) // parseConsoleURL has checked it
	return port + 1
}

// nodeHosts returns the addresses and host names of the first node's certificate.
func (s *setup) nodeHosts() []string {
	hosts := []string{s.address.String(), "127.0.0.1", "localhost"}
	if s.console != nil && !slices.Contains(hosts, s.console.Hostname()) {
		hosts = append(hosts, s.console.Hostname())
	}
	return hosts
}
