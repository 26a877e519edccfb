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
	"net/netip"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/durable"
	"cadastre/internal/tomlfile"
	"cadastre/node"
	"cadastre/registry"
)

// replaceAdvice is a format whose first argument is the node.
const replaceAdvice = "run \"cadastre cluster remove %[1]s\" and \"cadastre setup -f\" on the workstation, and use the new file"

const newFileAdvice = "run \"cadastre setup -f\" on the workstation again"

// runFromFile sets up the node of s.file, or compares the file with the node that this machine has.
func (s *setup) runFromFile(ctx context.Context, start bool) error {
	f := s.file
	s.node = f.Node
	s.address = f.Address
	if start && !isService(UnitDirs(), s.path(setupConfigFile)) {
		return &cli.UsageError{Reason: "--start needs the systemd unit of the package, and the directory " + SetupConfigDir}
	}
	if err := s.refuseOldNodes(ctx); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	// sudo passes on the caller's umask, which could shut the node's user out of new directories.
	defer syscall.Umask(syscall.Umask(0o022))
	var result comparison
	_, err := os.Lstat(s.path(setupConfigFile))
	if err == nil {
		result, err = s.completeNode(ctx)
	} else {
		err = s.createNode(ctx)
	}
	if errors.Is(err, fs.ErrPermission) && os.Geteuid() != 0 {
		return fmt.Errorf("%w; run the command with sudo", err)
	}
	if err != nil {
		return err
	}
	return s.finishFromFile(ctx, start, result)
}

// fileSettings returns the whole configuration that the file asks for on this machine.
func (s *setup) fileSettings(ctx context.Context) (tomlfile.Settings, error) {
	s.backupDir = filepath.Join(s.data, "backups")
	usual, err := tomlfile.ParseSettings(s.usualConfig(nil))
	if err != nil {
		return nil, err
	}
	given, err := tomlfile.ParseSettings(s.file.Settings)
	settings := usual.With(given)
	listenBehindNAT(settings, func(public netip.Addr) netip.Addr { return s.privateAddressFor(ctx, public) })
	s.noteBackupDir(settings)
	return settings, err
}

func (s *setup) noteBackupDir(settings tomlfile.Settings) {
	s.backupDir, _ = settings["backup.folder"].(string)
	if s.backupDir != "" && !filepath.IsAbs(s.backupDir) {
		s.backupDir = s.path(s.backupDir)
	}
}

func (s *setup) createNode(ctx context.Context) error {
	f := s.file
	wanted, err := s.fileSettings(ctx)
	if err != nil {
		return err
	}
	settings, err := s.withEdits(ctx, wanted)
	if err != nil {
		return err
	}
	s.noteBackupDir(settings)
	if err := s.checkFile(ctx, settings); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	if private := s.privateAddressFor(ctx, f.Address); private != f.Address {
		s.app.Printf("This machine does not have %s, so the node listens at %s and expects NAT.\n", f.Address, private)
	}
	text, err := settings.TOML()
	if err != nil {
		return err
	}
	s.join = &setupJoin{clusterID: f.ClusterID, files: f.Credentials, token: f.Token}
	origin := "founded"
	create := setupStep{"found the registry", s.foundCluster}
	if f.Restore != nil {
		origin = "restored"
		create.what = "restore the registry"
	}
	if !f.isFounding() {
		s.join.peer = f.Peers[0]
		origin = "joined"
		create = setupStep{"join the cluster, whose first node must be running", s.joinCluster}
	}
	err = s.begin(fmt.Sprintf("# Written by \"cadastre setup\" when this node %s cluster %s.\n"+
		"# docs/reference/node-settings.md describes all settings. Check this file with \"cadastre server --check --config FILE\".\n%s", origin, f.ClusterID, text))
	if err != nil {
		return err
	}
	err = s.runSteps(ctx,
		setupStep{"install the node's certificate", s.installCertificate},
		setupStep{"write the files that the settings name", s.writeAttachments},
		setupStep{"write the node's own files", s.writeOwnFiles},
		create)
	if err != nil {
		return err
	}
	if err := s.writeRecord(s.recordOf(wanted)); err != nil {
		return err
	}
	return os.Rename(s.path(setupUnfinished), s.path(setupConfigFile))
}

// checkFile returns an error if the file must not set up a node on this machine.
func (s *setup) checkFile(ctx context.Context, settings tomlfile.Settings) error {
	f := s.file
	if len(f.Credentials) == 0 {
		return fmt.Errorf("%[1]s is a member of the cluster, so its file sets up no node. To replace its machine, "+replaceAdvice, f.Node)
	}
	if err := f.checkExpiry(); err != nil {
		return err
	}
	cfg, err := node.ConfigOf(settings)
	if err != nil {
		return err
	}
	for _, address := range append([]string{cfg.Gossip.Listen}, cfg.DNS.Listen...) {
		host, _, _ := net.SplitHostPort(address) // ConfigOf has checked it
		if !canListenAt(ctx, host) {
			return fmt.Errorf("the file is for node %s, whose address %s this machine does not have, "+
				"neither itself nor through NAT: use that node's machine, or correct nodes.%[1]s and %[3]s", f.Node, host, f.renewalAdvice())
		}
	}
	if !f.isFounding() {
		return checkPeerPort(ctx, f.Peers)
	}
	peer, err := answeringPeer(ctx, f)
	if peer != "" {
		return fmt.Errorf("the registry exists already, as the node at %[2]s shows, and this file would found a second one. To bring %[1]s back, "+replaceAdvice,
			f.Node, peer)
	}
	return err
}

func canListenAt(ctx context.Context, host string) bool {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, "0"))
	if err == nil {
		_ = listener.Close() // nothing was accepted
	}
	return err == nil
}

// renewalAdvice tells the operator how to get a new node file. "setup -f" needs a running cluster,
// which may not exist during a recovery.
func (f *nodeFile) renewalAdvice() string {
	const repeat = "repeat \"cadastre setup --recover\" on the workstation, and use its new files for all nodes"
	switch {
	case f.Restore != nil:
		return repeat
	case f.IsRecovery:
		return newFileAdvice + " if the first node runs; otherwise " + repeat
	default:
		return newFileAdvice
	}
}

func (f *nodeFile) checkExpiry() error {
	if time.Now().After(f.Expires) {
		return fmt.Errorf("the file expired at %s: %s", f.Expires.Format(time.RFC3339), f.renewalAdvice())
	}
	return nil
}

func checkPeerPort(ctx context.Context, peers []string) error {
	if len(peers) == 0 {
		return errors.New("the file names no node to join: " + newFileAdvice)
	}
	if err := cluster.TryPort(ctx, peers[0]); err != nil {
		return fmt.Errorf("the node to join does not answer (%w): start it first, and %s", err, firewallAdvice)
	}
	return nil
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
			_ = conn.Close() // only the handshake was needed
			return address, nil
		}
	}
	return "", ctx.Err()
}

// foundCluster creates the state, or restores it from a backup. A state that an interrupted run has
// left was never served, so it is deleted first.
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
	if s.file.Restore != nil {
		return s.restoreCluster(ctx, commands)
	}
	commands = append(node.FirstAdministrator(setupOperatorName), commands...)
	return s.withLog(func(cfg *node.Config, log io.Writer) error {
		_, err := node.Init(ctx, cfg, node.Clock{Mode: registry.ClockSystem, Start: time.Now()}, log, commands...)
		if err == nil {
			s.app.Printf("Founded cluster %s with the TLD %s.\n", s.file.ClusterID, s.file.TLD)
		}
		return err
	})
}

// writeAttachments writes the attachments that the node lacks, readable only by the node's user. It
// warns of attachments that differ.
func (s *setup) writeAttachments(context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(s.file.Attachments)) {
		path := s.path(name)
		content := s.file.Attachments[name]
		present, err := os.ReadFile(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			if err := s.addAttachment(name); err != nil {
				return err
			}
			s.app.Printf("Wrote %s.\n", path)
		case err != nil:
			return err
		case !bytes.Equal(present, content):
			s.app.Printf("Warning: %s differs from the workstation's, and stays as it is without --apply.\n", path)
		}
	}
	return nil
}

// addAttachment writes an attachment and adds it to the setup record, so that --apply does not take
// it for an edit by hand.
func (s *setup) addAttachment(name string) error {
	if err := s.putAttachment(s.dir, name); err != nil || s.record == nil {
		return err
	}
	s.record.Files[name] = contentHash(s.file.Attachments[name])
	return s.writeRecord(s.record)
}

// completeNode gives the existing node on this machine the attachments and the data that it lacks.
// With --apply it also changes the node's settings.
func (s *setup) completeNode(ctx context.Context) (result comparison, err error) {
	cfg, err := s.openNode()
	if err != nil {
		return result, err
	}
	wanted, err := s.fileSettings(ctx)
	if err != nil {
		return result, err
	}
	if s.apply != nil {
		result, err = s.applyFile(ctx, cfg, wanted)
	} else {
		result, err = s.compareFile(ctx, wanted)
	}
	if err != nil {
		return result, err
	}
	if err := s.rejoin(ctx, cfg); err != nil {
		return result, err
	}
	creds, err := nodeCredentials(cfg)
	if err != nil {
		return result, err
	}
	for _, host := range s.file.Hosts {
		if creds.Certificate().VerifyHostname(host) != nil {
			result.differences = append(result.differences,
				fmt.Sprintf("the node's certificate lacks %s; to renew it, see docs/operators/certificates.md", host))
		}
	}
	return result, nil
}

func nodeCredentials(cfg *node.Config) (*identity.Credentials, error) {
	paths := identity.Paths{CA: cfg.TLS.CA, Certificate: cfg.TLS.Cert, Key: cfg.TLS.Key}
	return identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
}

// openNode checks that this machine's node is the node that the file is for, and reads the record
// of its setup.
func (s *setup) openNode() (*node.Config, error) {
	cfg, err := node.LoadConfig(s.path(setupConfigFile))
	if err != nil {
		return nil, err
	}
	creds, err := nodeCredentials(cfg)
	if err != nil {
		return nil, err
	}
	if creds.ClusterID() != s.file.ClusterID || cfg.NodeID != s.node {
		return nil, fmt.Errorf("this machine has node %s of cluster %s, but the file is for node %s of cluster %s; "+
			"nothing was changed. If its node was set up here by mistake, see docs/reference/registry-file.md, "+
			"\"Rented machines\"", cfg.NodeID, creds.ClusterID(), s.node, s.file.ClusterID)
	}
	s.record, err = s.readRecord()
	if err != nil {
		return nil, err
	}
	if filepath.Join(s.record.Data, "state") == cfg.DataDir {
		s.data = s.record.Data
	}
	if s.record.User != "" {
		s.owner, err = user.Lookup(s.record.User)
	}
	return cfg, err
}

func (s *setup) compareFile(ctx context.Context, wanted tomlfile.Settings) (result comparison, err error) {
	present, err := readSettings(s.path(setupConfigFile))
	if err != nil {
		return result, err
	}
	for _, d := range findDifferences(s.record.Settings, formatSettings(present), formatSettings(wanted), false) {
		if d.wanted != "" || d.recorded != "" {
			result.differences = append(result.differences, d.String())
		}
	}
	return result, s.writeAttachments(ctx)
}

// replaceCertificate installs the certificate from the node file, because the node's removal has
// revoked its earlier certificates. It keeps an installed certificate that is newer than the file.
func (s *setup) replaceCertificate(cfg *node.Config) error {
	if err := s.file.checkExpiry(); err != nil {
		return err
	}
	present, err := nodeCredentials(cfg)
	if err != nil {
		return err
	}
	if identity.IssuedAt(present.Certificate()).After(s.file.written()) {
		return nil
	}
	paths := map[string]string{identity.CACertFile: cfg.TLS.CA, s.node + ".crt": cfg.TLS.Cert, s.node + ".key": cfg.TLS.Key}
	for _, file := range s.file.Credentials {
		if paths[file.Name] == "" {
			continue
		}
		if err := replaceFile(paths[file.Name], file.Content, file.Mode, s.chown); err != nil {
			return err
		}
	}
	return nil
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
	if _, err := os.Stat(cfg.RemovedFile()); err == nil {
		return fmt.Errorf("node %s was removed, and still has its data: move %s away, and run the same command again",
			s.node, cfg.DataDir)
	}
	if err := s.replaceCertificate(cfg); err != nil {
		return err
	}
	s.join = &setupJoin{clusterID: s.file.ClusterID, token: s.file.Token, peer: s.file.Peers[0]}
	return s.runSteps(ctx, setupStep{"join the cluster", s.joinCluster})
}
