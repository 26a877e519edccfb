package clustercmd

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
)

// NewCACommand returns the command "ca".
func NewCACommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "ca",
		Short: "Create the cluster's CA and issue certificates",
		Long: `Each cluster has its own certificate authority (CA), which is a directory of files. Keep it on a
machine that is not a node: anybody who has it can issue a certificate for any node, registrar or
staff user.`,
		Example: "  cadastre ca init --dir ca\n  cadastre ca node n1 --dir ca --out n1 --host 192.0.2.10 --host n1.nic.example",
	}
	cmd.AddCommand(newCAInitCommand(a), newCARenewCommand(a), newCARotateCommand(a))
	for _, k := range []issueKind{
		{identity.KindNode, "NODE-ID", identity.DefaultNodeLifetime, "n1"},
		{identity.KindRegistrar, "REGISTRAR-ID", identity.DefaultClientLifetime, "registrar-a"},
		{identity.KindOperator, "NAME", identity.DefaultOperatorLifetime, "alice"},
		{identity.KindRequester, "NAME", identity.DefaultClientLifetime, "police"},
	} {
		cmd.AddCommand(newCAIssueCommand(a, k))
	}
	return cmd
}

func newCAInitCommand(a *cli.App) *cobra.Command {
	var dir, clusterID string
	cmd := &cobra.Command{
		Use:     "init --dir DIR",
		Short:   "Create the CA of a new cluster",
		Long:    "Creates a CA and a gossip key in DIR. The cluster's id is random unless you give one.",
		Example: "  cadastre ca init --dir ca",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if dir == "" {
				return &cli.UsageError{Reason: "--dir DIR is required"}
			}
			ca, err := identity.InitCA(dir, clusterID)
			if err != nil {
				return err
			}
			return a.PrintResult(map[string]string{"cluster_id": ca.ClusterID(), "dir": dir},
				fmt.Sprintf("Made the CA of cluster %s in %s.", ca.ClusterID(), dir))
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "directory in which to create the CA")
	cmd.Flags().StringVar(&clusterID, "cluster-id", "", "id of the cluster (default: random)")
	return cmd
}

// issueKind is what differs between the issuing verbs.
type issueKind struct {
	kind     identity.Kind
	argument string
	lifetime time.Duration
	example  string
}

func newCAIssueCommand(a *cli.App, k issueKind) *cobra.Command {
	var (
		dir, out, request string
		hosts             []string
		lifetime          time.Duration
	)
	again := "To renew a certificate, issue another for the same name. A node's certificate keeps its hosts unless you give --host."
	if k.kind == identity.KindRequester {
		again = "A new certificate needs a new grant: cadastre disclosure grant."
	}
	who := map[identity.Kind]string{
		identity.KindNode: "a node", identity.KindRegistrar: "a registrar", identity.KindOperator: "a staff user",
		identity.KindRequester: "an authorised RDAP user or a registrar's employee",
	}[k.kind]
	cmd := &cobra.Command{
		Use:   fmt.Sprintf("%s %s --dir CA --out DIR", k.kind, k.argument),
		Short: fmt.Sprintf("Issue a certificate for %s", who),
		Long: fmt.Sprintf(`Issues a key and a certificate for %s and writes them to a directory, with the CA's
certificate beside them. Files of the same name there are replaced. %s`, who, again),
		Example: fmt.Sprintf("  cadastre ca %s %s --dir ca --out %s", k.kind, k.example, k.example),
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if dir == "" || out == "" {
				return &cli.UsageError{Reason: "--dir CA and --out DIR are required"}
			}
			ca, err := identity.LoadCA(dir)
			if err != nil {
				return err
			}
			if err := checkLifetimeFlag(cmd, ca, lifetime); err != nil {
				return err
			}
			if k.kind == identity.KindNode && len(hosts) == 0 && request == "" {
				hosts = hostsSoFar(a, identity.PathsIn(out, args[0]).Certificate)
			}
			bundle, err := issue(ca, k.kind, args[0], request, hosts, lifetime)
			if err != nil {
				return err
			}
			if err := bundle.Write(out); err != nil {
				return err
			}
			return printIssued(a, bundle, identity.PathsIn(out, args[0]), request == "")
		},
	}
	cmd.Flags().StringVar(&dir, "dir", "", "directory of the CA")
	cmd.Flags().StringVar(&out, "out", "", "directory to write to")
	cmd.Flags().DurationVar(&lifetime, "lifetime", k.lifetime, fmt.Sprintf(
		"how long the certificate is valid, in hours; the default is %d days, or until the CA ends", k.lifetime/(24*time.Hour)))
	if k.kind != identity.KindNode {
		cmd.Flags().StringVar(&request, "request", "", "certificate request (PKCS #10), if the owner has created the key and keeps it")
	} else {
		cmd.Flags().StringVar(&request, "request", "", "the node's request, from its page in the console: the node keeps its key")
		cmd.Flags().StringSliceVar(&hosts, "host", nil, "IP address or host name at which the node is reached (repeatable)")
	}
	return cmd
}

// checkLifetimeFlag refuses a --lifetime that the CA cannot give. A default is shortened to fit.
func checkLifetimeFlag(cmd *cobra.Command, ca *identity.CA, lifetime time.Duration) error {
	if !cmd.Flags().Changed("lifetime") {
		return nil
	}
	return ca.CheckLifetime(lifetime)
}

// hostsSoFar returns the hosts of the certificate that is renewed. Clients of a node's services compare them with its address.
func hostsSoFar(a *cli.App, path string) (hosts []string) {
	content, err := smallfile.Read(path)
	if err == nil {
		if block, _ := pem.Decode(content); block != nil {
			if old, err := x509.ParseCertificate(block.Bytes); err == nil {
				hosts = identity.Hosts(old)
			}
		}
	}
	if len(hosts) == 0 {
		a.Printf("Note: the certificate names no host, so that registrars' clients refuse it: give --host for the addresses and names of the node.\n")
	}
	return hosts
}

// issue makes a key and a certificate or, if request names a file, the certificate alone.
func issue(ca *identity.CA, kind identity.Kind, name, request string, hosts []string, lifetime time.Duration) (*identity.Bundle, error) {
	if request == "" {
		return ca.Issue(kind, name, hosts, lifetime)
	}
	content, err := smallfile.Read(request)
	if err != nil {
		return nil, fmt.Errorf("read the certificate request: %w", err)
	}
	if text, err := textfile.Text(content); err == nil { // else it is in DER
		content = []byte(text)
	}
	if kind == identity.KindNode {
		return ca.RenewNode(name, content, hosts, lifetime)
	}
	return ca.IssueFor(kind, name, content, lifetime)
}

// printIssued says what was written.
func printIssued(a *cli.App, bundle *identity.Bundle, paths identity.Paths, withKey bool) error {
	fingerprint := fmt.Sprintf("%x", identity.Fingerprint(bundle.Certificate))
	document := map[string]string{
		"identity": bundle.Identity.String(), "ca": paths.CA, "cert": paths.Certificate,
		"sha256": fingerprint, "not_after": bundle.Certificate.NotAfter.UTC().Format(time.RFC3339),
	}
	files := paths.Certificate
	if withKey {
		document["key"], files = paths.Key, files+" and "+paths.Key
	}
	text := fmt.Sprintf("Issued %s for %s.\nSHA-256 fingerprint: %s", files, bundle.Identity, fingerprint)
	if bundle.Identity.Kind == identity.KindOperator {
		text += fmt.Sprintf("\nIf %s has no roles yet, an administrator gives some with: cadastre person set %[1]s --role ROLE", bundle.Identity.Name)
	}
	return a.PrintResult(document, text)
}
