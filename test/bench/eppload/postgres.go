package eppload

import (
	"context"
	_ "embed" // for the schema
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"cadastre/test/bench/load"
)

//go:embed postgres_schema.sql
var postgresSchema string

const (
	postgresServers = 3
	// postgresTimeout is how long a server may take to start or to stop.
	postgresTimeout = 30 * time.Second
	// postgresSettings leave durability intact: a commit is on the disks of the primary and of one
	// standby. They keep all data in memory, keep checkpoints out of a run, and prevent a query
	// plan that was made for an empty table from scanning the whole table later.
	postgresSettings = `
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
ssl = on
ssl_ca_file = '%s'
ssl_cert_file = '%s'
ssl_key_file = '%s'
synchronous_standby_names = 'ANY 1 (*)'
shared_buffers = 512MB
max_wal_size = 8GB
wal_keep_size = 256MB
checkpoint_timeout = 1h
enable_seqscan = off
`
	postgresAccess = "hostssl all,replication all 127.0.0.1/32 trust clientcert=verify-ca\n"
)

// postgresCluster is a primary with two standbys, all on loopback.
type postgresCluster struct {
	bin, dir      string
	ca, cert, key string
	owner         *syscall.Credential // nil: the user of this process
	ports         []int               // the primary's comes first
	servers       []*exec.Cmd
	logs          [postgresServers]strings.Builder
}

// startPostgres starts a fresh PostgreSQL cluster, and calls use with two systems on it, one for
// each kind of load.
func startPostgres(ctx context.Context, o *options, use func(...system) error) (err error) {
	c := &postgresCluster{bin: o.postgres}
	if c.dir, err = os.MkdirTemp("", "postgres-bench-"); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer func() {
		stop()
		for i, server := range c.servers {
			_ = server.Wait() // reports that it was stopped
			if err != nil {
				err = fmt.Errorf("%w\n== PostgreSQL %d\n%s", err, i, c.logs[i].String())
			}
		}
		err = errors.Join(err, os.RemoveAll(c.dir))
	}()
	tls, err := makeCertificates(ctx, o.bin, c.dir)
	if err != nil {
		return err
	}
	c.ca, c.cert, c.key = certificateFiles(tls)
	if err := c.chooseOwner(); err != nil {
		return err
	}
	if c.ports, err = freePorts(postgresServers); err != nil {
		return err
	}
	for i := range c.ports {
		if err := c.startServer(ctx, i); err != nil {
			return err
		}
	}
	if err := c.await(ctx, 0, "SELECT count(*) = 2 FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE ssl AND sync_state = 'quorum'"); err != nil {
		return err
	}
	accounts := fmt.Sprintf("INSERT INTO accounts SELECT generate_series(0, %d), 1e15", maxPostgresSessions-1)
	if _, err := c.query(ctx, 0, postgresSchema+accounts); err != nil {
		return err
	}
	return use(&postgresLoad{c, systemPostgres, o.registrars}, &postgresLoad{c, systemPostgresUnshared, maxPostgresSessions})
}

// chooseOwner hands the directory to the user "nobody" if this process runs as root, because
// PostgreSQL refuses to run as root.
func (c *postgresCluster) chooseOwner() error {
	if os.Getuid() != 0 {
		return nil
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		return err
	}
	id, err := strconv.Atoi(nobody.Uid)
	if err != nil {
		return err
	}
	c.owner = &syscall.Credential{Uid: uint32(id), Gid: uint32(id)}
	return filepath.WalkDir(c.dir, func(path string, _ fs.DirEntry, err error) error { return errors.Join(err, os.Lchown(path, id, id)) })
}

// command prepares one of PostgreSQL's programs for one of the servers. The program inherits no
// environment variable that could point it to another server.
func (c *postgresCluster) command(ctx context.Context, server int, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(c.bin, name), args...)
	cmd.Dir = c.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: c.owner}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGQUIT) }
	cmd.WaitDelay = postgresTimeout
	cmd.Env = []string{"HOME=" + c.dir, "PGHOST=127.0.0.1", "PGPORT=" + strconv.Itoa(c.ports[server]), "PGUSER=postgres", "PGGSSENCMODE=disable",
		"PGSSLMODE=verify-ca", "PGSSLROOTCERT=" + c.ca, "PGSSLCERT=" + c.cert, "PGSSLKEY=" + c.key}
	return cmd
}

func (c *postgresCluster) run(ctx context.Context, server int, name string, args ...string) (string, error) {
	out, err := c.command(ctx, server, name, args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s of PostgreSQL: %w: %s", name, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (c *postgresCluster) query(ctx context.Context, server int, sql string) (string, error) {
	return c.run(ctx, server, "psql", "-XqAt", "-c", sql)
}

// await repeats the query until its answer is true, for at most postgresTimeout.
func (c *postgresCluster) await(ctx context.Context, server int, sql string) (err error) {
	for began := time.Now(); ctx.Err() == nil && time.Since(began) < postgresTimeout; load.Pause(ctx, 50*time.Millisecond) {
		var answer string
		if answer, err = c.query(ctx, server, sql); answer == "t" {
			return nil
		}
	}
	return errors.Join(fmt.Errorf("server %d of PostgreSQL is not ready: %s", server, sql), err)
}

func (c *postgresCluster) startServer(ctx context.Context, i int) (err error) {
	data := filepath.Join(c.dir, strconv.Itoa(i))
	if i > 0 {
		_, err = c.run(ctx, 0, "pg_basebackup", "-D", data, "--write-recovery-conf", "--checkpoint=fast", "--no-sync")
	} else if _, err = c.run(ctx, 0, "initdb", "-D", data, "--no-sync", "--no-locale", "-E", "UTF8", "-U", "postgres"); err == nil {
		err = errors.Join( // both files exist, and so keep their owner
			os.WriteFile(filepath.Join(data, "postgresql.auto.conf"), fmt.Appendf(nil, postgresSettings, c.ca, c.cert, c.key), 0o600),
			os.WriteFile(filepath.Join(data, "pg_hba.conf"), []byte(postgresAccess), 0o600))
	}
	if err != nil {
		return err
	}
	server := c.command(ctx, i, "postgres", "-D", data)
	server.Stderr = &c.logs[i]
	if err := server.Start(); err != nil {
		return fmt.Errorf("start PostgreSQL: %w", err)
	}
	c.servers = append(c.servers, server)
	return c.await(ctx, i, "SELECT true")
}
