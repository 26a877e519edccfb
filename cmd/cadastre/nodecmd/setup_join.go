package nodecmd

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/durable"
	"cadastre/internal/smallfile"
	"cadastre/internal/textfile"
	"cadastre/node"
)

// setupTokenFile is the file in the directory of --from that holds the join token.
const setupTokenFile = "token"

// setupJoin is what a further node needs to join a cluster.
type setupJoin struct {
	clusterID string
	from      string // the directory of --from
	peer      string // host:port of a member's admin service
	token     string
	leaf      *x509.Certificate
	files     []durable.File // as "cadastre ca node" wrote them
}

// planJoin reads and checks the directory of --from, and takes the node's name and address from it.
func (o *setupOptions) planJoin(s *setup, isNodeGiven bool) (err error) {
	if !isNodeGiven {
		if s.node, err = onlyNodeIn(o.from); err != nil {
			return err
		}
	}
	creds, err := identity.LoadCredentials(identity.PathsIn(o.from, s.node), slog.New(slog.DiscardHandler))
	if err != nil {
		return fmt.Errorf("--from %s: %w", o.from, err)
	}
	if id := creds.Identity(); id.Kind != identity.KindNode || id.Name != s.node {
		return fmt.Errorf("--from %s holds a certificate of the %s %s, not of a node %s: issue one with \"cadastre ca node\"", o.from, id.Kind, id.Name, s.node)
	}
	if problem := creds.Expired(time.Now()); problem != "" {
		return fmt.Errorf("--from %s: %s", o.from, problem)
	}
	if addresses := creds.Certificate().IPAddresses; o.address == "" && len(addresses) == 1 {
		o.address = addresses[0].String()
	}
	if s.address, err = o.ownAddress(); err != nil {
		return err
	}
	s.join = &setupJoin{clusterID: creds.ClusterID(), from: o.from, peer: o.join, leaf: creds.Certificate()}
	if _, _, err := net.SplitHostPort(o.join); err != nil {
		s.join.peer = net.JoinHostPort(strings.Trim(o.join, "[]"), "7947")
	}
	return s.join.readFiles(s.node)
}

// onlyNodeIn returns the name of the one certificate in the directory, apart from the CA's.
func onlyNodeIn(dir string) (string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return "", fmt.Errorf("--from: %w", err)
	}
	var names []string
	for _, entry := range entries {
		if name, isCertificate := strings.CutSuffix(entry.Name(), ".crt"); isCertificate && entry.Name() != identity.CACertFile {
			names = append(names, name)
		}
	}
	switch len(names) {
	case 0:
		return "", fmt.Errorf("--from %s holds no node certificate: give the directory that \"cadastre ca node\" wrote", dir)
	case 1:
		return names[0], nil
	default:
		return "", &cli.UsageError{Reason: fmt.Sprintf("--from %s holds the certificates of %s: choose one with --node", dir, strings.Join(names, ", "))}
	}
}

func (j *setupJoin) readFiles(nodeID string) error {
	token, err := textfile.ReadFile(filepath.Join(j.from, setupTokenFile))
	if j.token = strings.TrimSpace(token); err == nil && j.token == "" {
		err = errors.New("the file is empty")
	}
	if err != nil {
		return fmt.Errorf("read the join token: %w; create it with: cadastre cluster token > %s", err, filepath.Join(j.from, setupTokenFile))
	}
	j.files = []durable.File{
		{Name: identity.CACertFile, Mode: 0o644}, {Name: nodeID + ".key", Mode: 0o600},
		{Name: nodeID + ".crt", Mode: 0o644}, {Name: identity.GossipKeyFile, Mode: 0o600},
	}
	for i := range j.files {
		if j.files[i].Content, err = smallfile.Read(filepath.Join(j.from, j.files[i].Name)); err != nil {
			return fmt.Errorf("--from: %w", err)
		}
	}
	return nil
}

func (s *setup) installCertificate(context.Context) error {
	if err := os.MkdirAll(s.tlsDir(), 0o700); err != nil {
		return err
	}
	if err := errors.Join(durable.WriteFiles(s.tlsDir(), s.join.files), s.makeSealKey()); err != nil {
		return err
	}
	s.app.Printf("Installed the certificate of node %s and created its seal key.\n", s.node)
	if option := s.consoleHostOption(); option != "" && s.join.leaf.VerifyHostname(s.console.Hostname()) != nil {
		s.app.Printf("Warning: the certificate lacks the console's host name. Issue it again with%s as well, or set tls_cert under [console].\n", option)
	}
	return nil
}

func (s *setup) joinCluster(ctx context.Context) error {
	return s.withLog(func(cfg *node.Config, log io.Writer) error {
		_, err := node.Join(ctx, cfg, s.join.peer, s.join.token, log, s.app.ShowSeed)
		if s.file != nil && cluster.IsRevoked(err) {
			return errors.New("the file is from before the node's removal: " + newFileAdvice + ", and use the new file")
		}
		if err != nil && !errors.Is(err, cluster.ErrAlreadyJoined) {
			return err
		}
		s.app.Printf("Copied the database of cluster %s.\n", s.join.clusterID)
		return nil
	})
}

// finishJoin writes the configuration and prints the next steps. The peer's address enters the
// configuration only here, so that a mistyped --join can be corrected when setup is run again.
func (s *setup) finishJoin() error {
	host, _, _ := net.SplitHostPort(s.join.peer) // planJoin has added a missing port
	if err := cli.WriteAtomic(s.path(setupConfigFile), s.config([]string{net.JoinHostPort(host, "7948")}), 0o644); err != nil {
		return err
	}
	if err := os.Remove(s.path(setupUnfinished)); err != nil {
		return fmt.Errorf("finish the configuration: %w", err)
	}
	return s.app.PrintResult(map[string]string{"cluster_id": s.join.clusterID, "node": s.node, "config": s.path(setupConfigFile)},
		fmt.Sprintf("Node %s has joined cluster %s. Start it:\n\n  %s\n%s\nDelete the directory %s here and where you prepared it: it holds the node's private key.",
			s.node, s.join.clusterID, s.startCommand(), s.backupNote(), s.join.from))
}
