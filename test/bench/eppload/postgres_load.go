package eppload

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"cadastre/test/bench/load"
)

const (
	// systemPostgres has as many accounts as Cadastre has registrars. A balance stays locked until
	// a standby has the commit, so the sessions that share an account take turns. In
	// systemPostgresUnshared, each session has an account of its own, and none waits for a lock.
	systemPostgres         = "postgres"
	systemPostgresUnshared = "postgres-unshared"
	// maxPostgresSessions is the largest number of sessions with which PostgreSQL is measured. More
	// callers would share a connection pool.
	maxPostgresSessions = 64
	postgresScript      = "\\set account :client_id % :accounts\nSELECT create_domain(:account);\n"
)

// errTooManyCallers makes a system sit out a turn.
var errTooManyCallers = errors.New("the system is not measured with so many callers")

// postgresLoad has pgbench create domains.
type postgresLoad struct {
	*postgresCluster
	system   string
	accounts int
}

func (l *postgresLoad) measureWrites(ctx context.Context, n int, o *options) (r result, err error) {
	if n > maxPostgresSessions {
		return r, errTooManyCallers
	}
	command := l.command(ctx, 0, "pgbench", "--no-vacuum", "--protocol=prepared", "--file=-", "--log", "--progress=1",
		fmt.Sprint("--client=", n), fmt.Sprint("--define=accounts=", l.accounts), fmt.Sprintf("--time=%.0f", (o.measured+postgresTimeout).Seconds()))
	command.Stdin = strings.NewReader(postgresScript)
	stderr, err := command.StderrPipe()
	if err != nil {
		return r, err
	}
	if err := command.Start(); err != nil {
		return r, err
	}
	messages := bufio.NewReader(stderr)
	w := &window{load: []int{command.Process.Pid}}
	first, err := messages.ReadString('\n') // the first report of progress: all sessions are at work
	if err == nil {
		w.nodes, err = l.processes(ctx)
	}
	err = errors.Join(err, w.begin())
	began := time.Now()
	load.Pause(ctx, o.measured)
	ended := time.Now()
	// pgbench ends as if its time were up
	err = errors.Join(err, w.end(), command.Process.Signal(syscall.SIGALRM))
	rest, readErr := io.ReadAll(messages)
	if err := errors.Join(err, readErr, command.Wait()); err != nil {
		return r, fmt.Errorf("pgbench: %w: %s%s", err, first, rest)
	}
	samples, err := readLatencies(filepath.Join(l.dir, fmt.Sprint("pgbench_log.", command.Process.Pid)), began, ended)
	if err != nil {
		return r, err
	}
	r = result{
		System: l.system, Operation: "create", Concurrency: n, PerSecond: float64(len(samples)) / ended.Sub(began).Seconds(),
		P50Micros: micros(samples.Quantile(0.5)), P99Micros: micros(samples.Quantile(0.99)),
	}
	w.fill(&r, len(samples))
	// What the standbys have left to do must not fall into another system's turn.
	return r, l.await(ctx, 0, "SELECT count(*) = 2 FROM pg_stat_replication WHERE replay_lsn = flush_lsn AND flush_lsn = sent_lsn")
}

// processes returns the ids of the processes of all servers, except those that do not last for a
// whole turn.
func (l *postgresLoad) processes(ctx context.Context) (pids []int, err error) {
	for server := range l.servers {
		out, err := l.query(ctx, server, "SELECT pid FROM pg_stat_activity WHERE application_name <> 'psql' AND backend_type <> 'autovacuum worker'")
		if err != nil {
			return nil, err
		}
		for field := range strings.FieldsSeq(out) {
			pid, err := strconv.Atoi(field)
			if err != nil {
				return nil, err
			}
			pids = append(pids, pid)
		}
	}
	return pids, nil
}

// readLatencies reads a log of pgbench, and returns the latencies of the transactions that ended
// between from and until.
func readLatencies(path string, from, until time.Time) (samples load.Samples, err error) {
	log, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(log)) {
		var client, number, tookMicros, script, atSeconds, atMicros int64
		if _, err := fmt.Sscan(line, &client, &number, &tookMicros, &script, &atSeconds, &atMicros); err != nil {
			return nil, fmt.Errorf("line %q in the log of pgbench: %w", line, err)
		}
		if at := time.Unix(atSeconds, atMicros*1000); at.After(from) && at.Before(until) {
			samples = append(samples, time.Duration(tookMicros)*time.Microsecond)
		}
	}
	return samples, nil
}
