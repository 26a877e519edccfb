package nodecmd

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/durable"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
	"cadastre/node"
	"cadastre/registry"
)

// replaceAdvice is a format whose first argument is the node.
const replaceAdvice = "run \"cadastre cluster remove %[1]s\" and \"cadastre setup -f\" on the workstation, and use the new file"

// runFromFile sets up the node of s.file, or compares the file with the node that this machine has.
func (s *setup) runFromFile(ctx context.Context, start bool) error {
	f := s.file
	s.node, s.address, s.backupDir = f.Node, f.Address, filepath.Join(s.data, "backups")
	if start && !isService(UnitDirs(), s.path(setupConfigFile)) {
		return &cli.UsageError{Reason: "--start needs the systemd unit of the package, and the directory " + SetupConfigDir}
	}
	settings, err := s.fileSettings()
	if err != nil {
		return err
	}
	var differences []string
	if _, err = os.Lstat(s.path(setupConfigFile)); err == nil {
		differences, err = s.completeNode(ctx, settings)
	} else {
		err = s.createNode(ctx, settings)
	}
	if err != nil {
		return err
	}
	return s.finishFromFile(ctx, start, differences)
}

// fileSettings returns the whole configuration that the file asks for.
func (s *setup) fileSettings() (tomlfile.Settings, error) {
	usual, err := tomlfile.ParseSettings(s.usualConfig(nil))
	if err != nil {
		return nil, err
	}
	given, err := tomlfile.ParseSettings(s.file.Settings)
	settings := usual.With(given)
	s.backupDir, _ = settings["backup.folder"].(string)
	if s.backupDir != "" && !filepath.IsAbs(s.backupDir) {
		s.backupDir = s.path(s.backupDir)
	}
	return settings, err
}

func (s *setup) createNode(ctx context.Context, settings tomlfile.Settings) error {
	f := s.file
	if err := s.checkFile(ctx, settings); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	text, err := settings.TOML()
	if err != nil {
		return err
	}
	s.join = &setupJoin{clusterID: f.ClusterID, files: f.Credentials, token: f.Token}
	origin, create := "founded", setupStep{"found the registry", s.foundCluster}
	if !f.isFounding() {
		s.join.peer, origin, create = f.Peers[0], "joined", setupStep{"join the cluster, whose first node must be running", s.joinCluster}
	}
	err = s.begin(fmt.Sprintf("# Written by \"cadastre setup\" when this node %s cluster %s.\n"+
		"# docs/reference/node-settings.md describes all settings. Check this file with \"cadastre server --check --config FILE\".\n%s", origin, f.ClusterID, text))
	if err != nil {
		return err
	}
	err = s.runSteps(ctx, setupStep{"install the node's certificate", s.installCertificate}, setupStep{"write the files that the settings name", s.writeAttachments}, create)
	if err != nil {
		return err
	}
	return os.Rename(s.path(setupUnfinished), s.path(setupConfigFile))
}

// checkFile returns an error if the file must not set up a node on this machine.
func (s *setup) checkFile(ctx context.Context, settings tomlfile.Settings) error {
	f := s.file
	switch {
	case len(f.Credentials) == 0:
		return fmt.Errorf("%[1]s is a member of the cluster, so its file sets up no node. To replace its machine, "+replaceAdvice, f.Node)
	case time.Now().After(f.Expires):
		return fmt.Errorf("the file expired at %s: run \"cadastre setup -f\" on the workstation again", f.Expires.Format(time.RFC3339))
	}
	cfg, err := node.ConfigOf(settings)
	if err != nil {
		return err
	}
	for _, address := range append([]string{cfg.Gossip.Listen}, cfg.DNS.Listen...) {
		host, _, _ := net.SplitHostPort(address) // ConfigOf has checked it
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, "0"))
		if err != nil {
			return fmt.Errorf("the file is for node %s, whose address %s this machine does not have", f.Node, host)
		}
		_ = listener.Close() // nothing was accepted
	}
	if !f.isFounding() {
		return nil
	}
	peer, err := answeringPeer(ctx, f)
	if peer != "" {
		return fmt.Errorf("the registry exists already, as the node at %[2]s shows, and this file would found a second one. To bring %[1]s back, "+replaceAdvice, f.Node, peer)
	}
	return err
}

// answeringPeer returns the address of a peer that shows a certificate of the file's cluster, or "".
func answeringPeer(ctx context.Context, f *nodeFile) (peer string, err error) {
	dir, err := os.MkdirTemp("", "cadastre-setup-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := durable.WriteFiles(dir, f.Credentials); err != nil {
		return "", err
	}
	creds, err := identity.LoadCredentials(identity.PathsIn(dir, f.Node), slog.New(slog.DiscardHandler))
	if err != nil {
		return "", err
	}
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: cluster.DialTimeout}, Config: creds.PeerClientTLS("")}
	dialer.Config.NextProtos = []string{"h2"}
	for _, address := range f.Peers {
		if conn, err := dialer.DialContext(ctx, "tcp", address); err == nil {
			_ = conn.Close() // the handshake was all
			return address, nil
		}
	}
	return "", ctx.Err()
}

// foundCluster creates the state. That of an interrupted run has served nobody, and is made anew.
func (s *setup) foundCluster(ctx context.Context) error {
	commands := make([]*fsmpb.Command, len(s.file.Commands))
	for i, encoded := range s.file.Commands {
		commands[i] = &fsmpb.Command{}
		if err := proto.Unmarshal(encoded, commands[i]); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(s.stateDir()); err != nil {
		return err
	}
	return s.withLog(func(cfg *node.Config, log io.Writer) error {
		_, err := node.Init(ctx, cfg, node.Clock{Mode: registry.ClockSystem, Start: time.Now()}, log, commands...)
		if err == nil {
			s.app.Printf("Founded cluster %s with the TLD %s.\n", s.file.ClusterID, s.file.TLD)
		}
		return err
	})
}

// writeAttachments writes those that are missing, so that only the node's user can read them.
func (s *setup) writeAttachments(context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(s.file.Attachments)) {
		path, content := s.path(name), s.file.Attachments[name]
		present, err := os.ReadFile(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), durable.WriteFile(path, content, 0o600), s.chown(path)); err != nil {
				return err
			}
			s.app.Printf("Wrote %s.\n", path)
		case err != nil:
			return err
		case !bytes.Equal(present, content):
			s.app.Printf("Warning: %s differs from the workstation's, and stays as it is.\n", path)
		}
	}
	return nil
}

// completeNode gives the node on this machine the files and the data that it lacks, and returns how it differs from the file.
func (s *setup) completeNode(ctx context.Context, wanted tomlfile.Settings) (differences []string, err error) {
	path := s.path(setupConfigFile)
	cfg, err := node.LoadConfig(path)
	if err != nil {
		return nil, err
	}
	creds, err := identity.LoadCredentials(identity.Paths{CA: cfg.TLS.CA, Certificate: cfg.TLS.Cert, Key: cfg.TLS.Key}, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	if creds.ClusterID() != s.file.ClusterID || cfg.NodeID != s.node {
		return nil, fmt.Errorf("this machine has node %s of cluster %s, but the file is for node %s of cluster %s; nothing was changed", cfg.NodeID, creds.ClusterID(), s.node, s.file.ClusterID)
	}
	if err := errors.Join(s.writeAttachments(ctx), s.rejoin(ctx, cfg)); err != nil {
		return nil, err
	}
	for _, host := range s.file.Hosts {
		if creds.Certificate().VerifyHostname(host) != nil {
			differences = append(differences, fmt.Sprintf("the node's certificate lacks %s; to renew it, see docs/operators/certificates.md", host))
		}
	}
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	present, err := tomlfile.ParseSettings(text)
	if err != nil {
		return nil, err
	}
	for _, key := range wanted.Keys() {
		if key == "gossip.seeds" || reflect.DeepEqual(wanted[key], present[key]) { // any one seed is enough
			continue
		}
		value := "not set"
		if present[key] != nil {
			value = tomlfile.Format(present[key])
		}
		differences = append(differences, fmt.Sprintf("%s: %s in the file, %s on this node", key, tomlfile.Format(wanted[key]), value))
	}
	return differences, nil
}

// rejoin copies the database to a node whose data directory is gone, as after a restore of the cluster.
func (s *setup) rejoin(ctx context.Context, cfg *node.Config) error {
	if s.file.Token == "" {
		if _, err := os.Stat(cfg.DataDir); err != nil {
			return fmt.Errorf("node %[1]s has no data (%[2]w): "+replaceAdvice, s.node, err)
		}
		return nil
	}
	if cfg.HasStarted() {
		return nil
	}
	paths := map[string]string{s.node + ".crt": cfg.TLS.Cert, s.node + ".key": cfg.TLS.Key}
	for _, file := range s.file.Credentials { // the node's removal has revoked its earlier certificate
		if path := paths[file.Name]; path != "" {
			if err := errors.Join(durable.WriteFile(path, file.Content, file.Mode), s.chown(path)); err != nil {
				return err
			}
		}
	}
	s.join = &setupJoin{clusterID: s.file.ClusterID, token: s.file.Token, peer: s.file.Peers[0]}
	return s.runSteps(ctx, setupStep{"join the cluster", s.joinCluster})
}
