package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/registryfile"
	"cadastre/cmd/cadastre/tldcmd"
	"cadastre/internal/pause"
	"cadastre/node"
	"cadastre/registry"
	"cadastre/zone/keystore"
)

// Names in the configuration directory.
const (
	setupConfigFile   = "node.toml"
	setupUnfinished   = "node.toml.unfinished" // the configuration until all else is done
	SetupSealFile     = "seal.key"
	setupCADir        = "ca"
	setupOperatorDir  = "operator"
	setupOperatorName = registryfile.Operator
	setupLogFile      = "setup.log"
)

// contextsText returns a contexts file with which the first staff user's commands find the nodes
// without options. addresses is a list in TOML.
func contextsText(name, addresses string) string {
	return fmt.Sprintf(`default = "%s"

[context.%[1]s]
addr = %s
ca = "operator/ca.crt"
cert = "operator/admin.crt"
key = "operator/admin.key"
`, name, addresses)
}

// setupTimeout bounds the making of a cluster and the signing of an empty zone on a busy machine.
const setupTimeout = 2 * time.Minute

// setup creates a node: the first of a new cluster, or one that joins a cluster.
type setup struct {
	app       *cli.App
	dir, data string // absolute
	node      string
	address   netip.Addr
	owner     *user.User // nil: whoever runs this
	console   *url.URL   // nil: no console
	backupDir string     // absolute; "": no daily backups

	// The first node has tld and ca. A further node has join.
	tld  *registry.TLD
	ca   *identity.CA
	join *setupJoin
	// file is set if the node comes from a workstation's file and not from flags.
	file *nodeFile
	// record is set if the node of that file exists already. apply is set if its settings are to
	// change.
	record *setupRecord
	apply  *applyChoices
}

func (s *setup) path(name string) string { return filepath.Join(s.dir, name) }
func (s *setup) stateDir() string        { return filepath.Join(s.data, "state") }
func (s *setup) tlsDir() string          { return filepath.Join(s.data, "tls") }
func (s *setup) tldFile() string         { return s.path(string(s.tld.Name) + ".toml") }

// setupStep is a part of the setup that can be repeated after an interruption.
type setupStep struct {
	what string
	do   func(ctx context.Context) error
}

// run performs a setup by flags, step by step. node.toml gets its name last, so its presence means
// that the setup is complete.
func (s *setup) run(ctx context.Context) error {
	steps := []setupStep{{"install the node's certificate", s.installCertificate}, {"join the cluster", s.joinCluster}}
	if s.join == nil { // a join takes as long as copying the database does
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, setupTimeout)
		defer cancel()
		steps = []setupStep{
			{"create the CA", s.makeAuthority}, {"create keys and certificates", s.makeKeys},
			{"create the cluster", s.makeCluster}, {"create the signed TLD", s.makeTLD},
		}
	}
	if err := s.begin(s.config(nil)); err != nil {
		return err
	}
	if err := s.runSteps(ctx, steps...); err != nil {
		return err
	}
	if s.join != nil {
		return s.finishJoin()
	}
	if err := os.Rename(s.path(setupUnfinished), s.path(setupConfigFile)); err != nil {
		return fmt.Errorf("finish the configuration: %w", err)
	}
	return s.printNextSteps()
}

// runSteps runs the steps in order, and then gives the files to the node's user.
func (s *setup) runSteps(ctx context.Context, steps ...setupStep) error {
	for _, step := range append(steps, setupStep{"give the files to the node's user", s.chownData}) {
		if err := step.do(ctx); err != nil {
			return fmt.Errorf("%s: %w; the earlier steps are kept: run the same command again to continue", step.what, err)
		}
	}
	return nil
}

// begin creates the directories and writes config as the unfinished configuration. It refuses to
// overwrite anything. If the same unfinished configuration exists, the files belong to an
// interrupted run of this setup, which continues.
func (s *setup) begin(config string) error {
	if _, err := os.Lstat(s.path(setupConfigFile)); err == nil {
		return fmt.Errorf("%s already exists, so this machine has a node; nothing was changed", s.path(setupConfigFile))
	}
	unfinished, err := os.ReadFile(s.path(setupUnfinished))
	switch {
	case err == nil && string(unfinished) == config:
		s.app.Printf("Continuing the interrupted setup.\n")
		return nil
	case err == nil:
		return fmt.Errorf("an interrupted setup with other options left %s: run it again with the same ones, or delete the files that it created: %s",
			s.path(setupUnfinished), strings.Join(append(s.leftovers(), s.path(setupUnfinished)), ", "))
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("look for an earlier setup: %w", err)
	}
	if found := s.leftovers(); len(found) > 0 {
		return fmt.Errorf("%s would be overwritten; nothing was changed", strings.Join(found, " and "))
	}
	if err := errors.Join(os.MkdirAll(s.dir, 0o755), os.MkdirAll(s.data, 0o750)); err != nil {
		return fmt.Errorf("create the directories: %w", err)
	}
	return cli.WriteAtomic(s.path(setupUnfinished), config, 0o644)
}

func (s *setup) makeAuthority(context.Context) (err error) {
	dir := s.path(setupCADir)
	if _, err := os.Stat(filepath.Join(dir, identity.CACertFile)); errors.Is(err, fs.ErrNotExist) {
		if err := os.RemoveAll(dir); err != nil { // an authority without its certificate has issued nothing
			return err
		}
		if s.ca, err = identity.InitCA(dir, ""); err != nil {
			return err
		}
		s.app.Printf("Created the CA in %s.\n", dir)
		return nil
	}
	s.ca, err = identity.LoadCA(dir)
	return err
}

func (s *setup) makeKeys(context.Context) error {
	for _, holder := range []struct {
		kind     identity.Kind
		name     string
		hosts    []string
		lifetime time.Duration
		dir      string
	}{
		{identity.KindNode, s.node, s.nodeHosts(), identity.DefaultNodeLifetime, s.tlsDir()},
		{identity.KindOperator, setupOperatorName, nil, identity.DefaultOperatorLifetime, s.path(setupOperatorDir)},
	} {
		bundle, err := s.ca.Issue(holder.kind, holder.name, holder.hosts, holder.lifetime)
		if err != nil {
			return err
		}
		if err := bundle.Write(holder.dir); err != nil {
			return err
		}
	}
	if err := s.makeSealKey(); err != nil {
		return err
	}
	s.app.Printf("Created the certificates of node %s and staff user %s, and the node's seal key.\n", s.node, setupOperatorName)
	return cli.WriteAtomic(s.path(cli.ContextsFileName), contextsText("local", `["127.0.0.1:7947"]`), 0o644)
}

// makeSealKey creates the seal key, with which the node encrypts DNSSEC keys on disk. It keeps the
// key of an interrupted run, which may have encrypted something already.
func (s *setup) makeSealKey() error {
	if _, err := os.Stat(s.path(SetupSealFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return keystore.NewSealKey(s.path(SetupSealFile))
}

// makeCluster makes the state with this node as its only voter.
func (s *setup) makeCluster(ctx context.Context) error {
	return s.withLog(func(cfg *node.Config, log io.Writer) error {
		_, err := node.Init(ctx, cfg, node.Clock{Mode: registry.ClockSystem, Start: time.Now()}, log)
		if made, isMade := errors.AsType[*node.ClusterExistsError](err); isMade && made.ClusterID == s.ca.ClusterID() {
			return nil
		}
		if err == nil {
			s.app.Printf("Created cluster %s.\n", s.ca.ClusterID())
		}
		return err
	})
}

// withLog calls fn with the node's configuration and the file setup.log, which shows the reasons if
// something fails.
func (s *setup) withLog(fn func(cfg *node.Config, log io.Writer) error) error {
	cfg, err := node.LoadConfig(s.path(setupUnfinished))
	if errors.Is(err, fs.ErrNotExist) { // a finished node joins again
		cfg, err = node.LoadConfig(s.path(setupConfigFile))
	}
	if err != nil {
		return err
	}
	log, err := os.OpenFile(filepath.Join(s.data, setupLogFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("open the log: %w", err)
	}
	return errors.Join(fn(cfg, log), log.Close())
}

// makeTLD runs the node without its services until the TLD is there and signed.
func (s *setup) makeTLD(ctx context.Context) error {
	err := s.withLog(func(cfg *node.Config, log io.Writer) error {
		cfg.EPP.Listen, cfg.DNS.Listen, cfg.WHOIS.Listen, cfg.RDAP.Listen, cfg.Metrics.Listen, cfg.Gossip.Listen = "", nil, "", "", "", ""
		cfg.Console = node.ConsoleConfig{}
		cfg.API = node.APIConfig{}
		cfg.Backup = node.BackupConfig{}
		running, stop := context.WithCancel(ctx)
		ended := make(chan error, 1)
		go func() {
			ended <- node.Run(running, cfg, log, nil)
			stop()
		}()
		err := s.applyAndSign(running)
		stop()
		return errors.Join(err, <-ended)
	})
	if err == nil {
		s.app.Printf("Created the TLD %s. Its policy is in %s.\n", s.tld.Name, s.tldFile())
		if countries := s.tld.Policy.RegistrantCountries; len(countries) > 0 {
			s.app.Printf("Its registrants must be in %s: see registrant_countries in that file.\n", strings.Join(countries, " or "))
		}
	}
	return err
}

// applyAndSign gives the first staff user all roles, and applies the TLD's policy. It then writes the
// policy in force, which includes the defaults that new TLDs get, to the TLD's file. It returns once
// the zone is published, and signed if the policy says so.
func (s *setup) applyAndSign(ctx context.Context) error {
	flags := s.operatorFlags()
	var client *cli.Client
	err := retry(ctx, func() (err error) {
		client, err = flags.Dial(ctx)
		return err
	})
	if err != nil {
		return err
	}
	defer client.Close()
	var inForce tldcmd.CurrentPolicy
	err = cli.RetryWithoutLeader(ctx, func() error { // the node answers before it is the leader
		for _, command := range node.FirstAdministrator(setupOperatorName) {
			if _, err := client.Commit(ctx, command); err != nil {
				return err
			}
		}
		if _, err := tldcmd.ApplyTLD(ctx, client, s.tld, "cadastre setup"); err != nil {
			return err
		}
		inForce, err = tldcmd.ReadCurrentPolicy(ctx, client, s.tld.Name)
		return err
	})
	if err != nil {
		return err
	}
	if err := cli.WriteAtomic(s.tldFile(), inForce.Document+escrowExample(s.tld), 0o644); err != nil {
		return err
	}
	denial := s.tld.Policy.Signing.Denial
	return retry(ctx, func() error {
		response, err := client.ZoneStatus(ctx, &clusterpb.ZoneStatusRequest{Tld: string(s.tld.Name)})
		switch {
		case err != nil:
			return cli.UserError(err)
		case len(response.GetZones()) != 1 || response.GetZones()[0].GetPublications() == 0:
			return errors.New("the zone is not published yet")
		case denial != registry.DenialNone && !strings.HasPrefix(response.GetZones()[0].GetSignedAs(), denial.String()):
			// also if the zone is only partly signed
			return errors.New("the zone is not signed yet")
		}
		return nil
	})
}

// setupPollInterval is the pause between two attempts of retry.
const setupPollInterval = 50 * time.Millisecond

// retry calls try until it succeeds. If ctx ends first, it returns the last error of try.
func retry(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		if pause.For(ctx, setupPollInterval) != nil {
			return err
		}
	}
}

// operatorFlags are those with which the operator calls the node from this machine.
func (s *setup) operatorFlags() *cli.ConnFlags {
	paths := identity.PathsIn(s.path(setupOperatorDir), setupOperatorName)
	return &cli.ConnFlags{Addr: "127.0.0.1:7947", CA: paths.CA, Cert: paths.Certificate, Key: paths.Key}
}

// chownData makes the node's user the owner of its data. The seal key stays with root, because the
// service manager passes it to the node.
func (s *setup) chownData(context.Context) error {
	if err := s.makeBackupDir(); err != nil {
		return err
	}
	return filepath.WalkDir(s.data, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return s.chown(path)
	})
}

// makeBackupDir creates the backup directory for the node's user. It leaves an existing directory
// alone, since that may hold other people's files.
func (s *setup) makeBackupDir() error {
	_, err := os.Stat(s.backupDir)
	if s.backupDir == "" || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return errors.Join(os.MkdirAll(filepath.Dir(s.backupDir), 0o755), os.Mkdir(s.backupDir, 0o700), s.chown(s.backupDir))
}

// chown makes the node's user the owner of one file.
func (s *setup) chown(path string) error {
	if s.owner == nil {
		return nil
	}
	uid, err := strconv.Atoi(s.owner.Uid)
	if err != nil {
		return fmt.Errorf("user %s: %w", s.owner.Username, err)
	}
	gid, err := strconv.Atoi(s.owner.Gid)
	if err != nil {
		return fmt.Errorf("user %s: %w", s.owner.Username, err)
	}
	return os.Lchown(path, uid, gid)
}
