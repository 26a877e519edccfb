package nodecmd

import (
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"strconv"
	"strings"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
)

// config returns the text of the node's configuration. It names the TLD or the cluster, so that an
// interrupted setup continues only for the same TLD or cluster.
func (s *setup) config(seeds []string) string {
	var text string
	if s.join != nil {
		text = fmt.Sprintf("# Written by \"cadastre setup\" for cluster %s.\n", s.join.clusterID)
	} else {
		text = fmt.Sprintf("# Written by \"cadastre setup\" for the TLD %s.\n", s.tld.Name)
	}
	return text + s.usualConfig(seeds)
}

// usualConfig returns a configuration with the default ports, and with the console and the backups
// if s asks for them.
func (s *setup) usualConfig(seeds []string) string {
	text := ConfigText(&ConfigValues{
		Node: s.node, Address: s.address, State: s.stateDir(), TLS: identity.PathsIn(s.tlsDir(), s.node),
		GossipKey: filepath.Join(s.tlsDir(), identity.GossipKeyFile), Seal: s.path(SetupSealFile), seeds: seeds,
	})
	if s.console != nil {
		text += fmt.Sprintf("\n# Browsers warn about the node's own certificate. Set tls_cert and tls_key to use a public one.\n"+
			"[console]\nlisten = %q\ncert_listen = \":%d\" # for logins with a certificate\nbase_url = %q\n",
			":"+s.console.Port(), s.consoleCertificatePort(), s.console)
	}
	if s.backupDir != "" {
		text += fmt.Sprintf("\n[backup]\nfolder = %q\nhour = 0 # UTC\nkeep = 14\nincremental = true\n", s.backupDir)
	}
	return text
}

// ConfigValues holds the values that differ between the nodes' configurations.
type ConfigValues struct {
	Node             string
	Address          netip.Addr
	State, GossipKey string
	Seal             string
	TLS              identity.Paths
	seeds            []string
}

// ConfigText writes a configuration with the usual ports, for people to read and to change.
func ConfigText(v *ConfigValues) string {
	at := func(port string) string { return net.JoinHostPort(v.Address.String(), port) }
	var seeds []string
	for _, seed := range v.seeds {
		seeds = append(seeds, strconv.Quote(seed))
	}
	return fmt.Sprintf(`# Settings of one Cadastre node; docs/reference/node-settings.md describes them all.
# Check this file with "cadastre server --check --config FILE".
# Rules that all nodes share, such as the policy of a TLD, are not here: see "cadastre tld show".
node_id = %q
data_dir = %q

# The node rewrites these files when the CA or the gossip key is replaced.
[tls]
ca = %q
cert = %q
key = %q

# Open these three ports between the nodes only. The command line also needs the grpc port.
[raft]
listen = ":7946"
advertise = %q
[grpc]
listen = ":7947"
advertise = %q
[gossip]
listen = %q # UDP and TCP
key_file = %q
seeds = [%s] # gossip addresses of other nodes

# The seal key encrypts the private DNSSEC keys on this disk. Keep a copy elsewhere.
[keys]
seal_file = %q

# Public services. An empty address or list turns a service off.
[epp]
listen = ":700"
[dns]
listen = [%q]
[whois]
listen = ":43"
[rdap]
listen = ":443"

[metrics]
listen = "127.0.0.1:9153"
`, v.Node, v.State, v.TLS.CA, v.TLS.Certificate, v.TLS.Key, at("7946"), at("7947"), at("7948"), v.GossipKey, strings.Join(seeds, ", "), v.Seal, at("53"))
}

// UnitDirs returns the directories in which systemd looks for the units of packages and of `make
// install`.
func UnitDirs() []string {
	return []string{"/etc/systemd/system", "/usr/local/lib/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"}
}

// sharedOptions are the options of this setup that further nodes should repeat.
func (s *setup) sharedOptions() (text string) {
	if s.dir != SetupConfigDir {
		text += " --dir " + s.dir
	}
	if s.console != nil {
		text += " --console-url " + s.console.String()
	}
	if s.backupDir != "" {
		text += " --backup-dir " + s.backupDir
	}
	return text
}

// consoleHostOption returns the --host option that puts the console's host name into the
// certificate of a further node. It returns "" if the console's host is an IP address, since that
// leads to one node only.
func (s *setup) consoleHostOption() string {
	if s.console == nil || net.ParseIP(s.console.Hostname()) != nil {
		return ""
	}
	return " --host " + s.console.Hostname()
}

// backupNote returns a warning if the backup directory is outside the directory in which the
// systemd service may write, and otherwise "".
func (s *setup) backupNote() string {
	if s.backupDir == "" || s.dir != SetupConfigDir || strings.HasPrefix(s.backupDir+"/", SetupDataDir+"/") {
		return ""
	}
	return fmt.Sprintf("\nThe service may write only under %s. Before you start it, run \"systemctl edit cadastre\", add\n"+
		"ReadWritePaths=%s under [Service], and make sure that the node's user may write there.\n", SetupDataDir, s.backupDir)
}

// startCommand returns the shell command that starts the node. The command uses the systemd unit,
// if that is installed and runs this configuration.
func (s *setup) startCommand() string {
	return startCommandFor(UnitDirs(), s.path(setupConfigFile), "", false) // setup has given the files to the service
}

// printNextSteps prints the next steps for the new node.
func (s *setup) printNextSteps() error {
	flags := s.operatorFlags()
	ca := s.path(setupCADir)
	find := ""
	if s.dir != SetupConfigDir {
		find = fmt.Sprintf("  export CADASTRE_CONTEXTS=%s\n", s.path(cli.ContextsFileName))
	}
	text := fmt.Sprintf(`
Node %[1]s of cluster %[2]s is ready to serve %[3]s. Start it and check it:

  %[4]s
%[5]s  cadastre status

The prices and periods in %[6]s are examples. Edit them, then apply the file:

  cadastre tld apply -f %[6]s

To add a node, for example n2 at 192.0.2.2, prepare a directory for it:

  cadastre ca node n2 --dir %[7]s --host 192.0.2.2%[10]s --out n2
  cadastre cluster token > n2/token

Copy the directory to that machine, install Cadastre there, and run:

  cadastre setup --join %[8]s --from n2%[9]s
  %[4]s

To make that node a name server of %[3]s, add it to [[apex_servers]] in %[6]s and apply the file.
`, s.node, s.ca.ClusterID(), s.tld.Name, s.startCommand(), find, s.tldFile(), ca, s.address, s.sharedOptions(), s.consoleHostOption())
	if s.address.IsLoopback() {
		text += fmt.Sprintf("\nThis node has only the address %s, so other machines cannot reach it. Change the addresses in %s first.\n",
			s.address, s.path(setupConfigFile))
	}
	text += s.backupNote() + fmt.Sprintf(`
Anybody who has the CA directory %s can log in as any user. When all nodes have joined, move it to a machine that is not a node.`, ca)
	return s.app.PrintResult(map[string]string{
		"cluster_id": s.ca.ClusterID(), "node": s.node, "tld": string(s.tld.Name), "config": s.path(setupConfigFile), "ca_dir": ca,
		"addr": flags.Addr, "ca": flags.CA, "cert": flags.Cert, "key": flags.Key,
	}, strings.TrimPrefix(text, "\n"))
}
