package race

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

const (
	// deleteTime is the time allowed for deleting the names and reading the drop list.
	deleteTime = 4 * time.Second
	// fillSessions is the number of sessions that register and delete the names.
	fillSessions = 16
)

// prepare creates the registrars, logs them in, and arranges for all names to become free at the
// same instant, a few seconds later.
func (r *race) prepare(ctx context.Context, rate int) error {
	if err := r.addRacers(ctx, rate); err != nil {
		return err
	}
	// Without name servers the names are in no zone, as after a real redemption period.
	err := r.forAllNames(ctx, func(name string) eppxml.Body { return &eppxml.DomainCreate{Name: name, AuthInfo: &eppxml.AuthInfo{}} }, func() error {
		return r.setPolicy(ctx, map[string]any{"add_grace_days": 0})
	})
	if err != nil {
		return err
	}
	err = r.forAllNames(ctx, func(name string) eppxml.Body { return &eppxml.DomainDelete{Name: name} }, func() error {
		r.freeAt = time.Now().Add(deleteTime + restTime).Truncate(time.Second).Add(time.Second)
		const day = 24 * 3600 // midnight is given as the end of the day
		return r.setPolicy(ctx, map[string]any{"drop_list": true, "redemption_days": 0, "pending_delete_days": 0, "purge_time_seconds": (r.freeAt.Unix()-1)%day + 1})
	})
	if err == nil {
		err = r.checkDropList(ctx)
	}
	if err == nil && time.Until(r.freeAt) < restTime {
		err = fmt.Errorf("deleting the names took more than %v: use fewer", deleteTime)
	}
	return err
}

// addRacers creates the competing registrars. Every second one spreads its sessions over all nodes.
// The others use one node each, and take the nodes in turn.
func (r *race) addRacers(ctx context.Context, rate int) error {
	leader, err := load.Leader(ctx, r.cluster)
	if err != nil {
		return err
	}
	nodes := slices.Clone(r.info.Nodes)
	at := slices.IndexFunc(nodes, func(n devcluster.Node) bool { return n.ID == leader })
	nodes[0], nodes[at] = nodes[at], nodes[0]
	var logins errgroup.Group
	for n := range registrars {
		one := &racer{place: "all"}
		used := nodes
		if n%2 == 1 {
			at := n / 2 % len(nodes)
			used = nodes[at : at+1]
			one.place = "follower"
			if at == 0 {
				one.place = "leader"
			}
		}
		r.racers = append(r.racers, one)
		logins.Go(func() (err error) {
			one.account, err = load.AddRegistrar(ctx, r.cluster, r.info, fmt.Sprint("racer-", n), "--deposit", "1000000.00", "--transform-rate", fmt.Sprint(rate))
			for i := 0; err == nil && i < sessionsEach; i++ {
				one.sessions = append(one.sessions, load.NewSession(r.info, one.account, used[(n+i)%len(used)].EPP))
				err = one.sessions[i].Connect(ctx)
			}
			return err
		})
	}
	return logins.Wait()
}

// forAllNames logs in the registrar that holds the names before the race, calls the function first,
// and then sends a command for each name.
func (r *race) forAllNames(ctx context.Context, command func(name string) eppxml.Body, first func() error) error {
	sessions := make([]*load.Session, fillSessions)
	for i := range sessions {
		sessions[i] = load.NewSession(r.info, r.info.Registrars[0], r.info.Nodes[0].EPP)
		defer sessions[i].Close()
		if err := sessions[i].Connect(ctx); err != nil {
			return err
		}
	}
	if err := first(); err != nil {
		return err
	}
	var group errgroup.Group
	for i, session := range sessions {
		group.Go(func() (err error) {
			for at := i; err == nil && at < len(r.names); at += len(sessions) {
				err = do(ctx, session, command(r.names[at]))
			}
			return err
		})
	}
	return group.Wait()
}

func (r *race) setPolicy(ctx context.Context, settings map[string]any) error {
	dir := r.cluster.Dir()
	document, err := r.cluster.Run(ctx, "tld", "show", r.info.TLDs[0], "--dev", dir)
	if err != nil {
		return err
	}
	for key, value := range settings {
		document = regexp.MustCompile(`(?m)^`+key+` = .*$`).ReplaceAllString(document, fmt.Sprint(key, " = ", value))
	}
	file := filepath.Join(dir, "race.toml")
	if err := os.WriteFile(file, []byte(document), 0o600); err != nil {
		return err
	}
	_, err = r.cluster.Run(ctx, "tld", "apply", "-f", file, "--yes", "--dev", dir)
	return err
}

// checkDropList requires that the public list has every name, for the planned instant.
func (r *race) checkDropList(ctx context.Context) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, r.info.Nodes[0].RDAP+"drops/"+r.info.TLDs[0]+".json", nil)
	if err != nil {
		return err
	}
	// The nodes of a dev cluster make their own certificates for RDAP.
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	var list struct {
		Names []struct {
			Name   string    `json:"name"`
			FreeAt time.Time `json:"free_at"`
		} `json:"names"`
	}
	if err := json.NewDecoder(response.Body).Decode(&list); err != nil {
		return fmt.Errorf("read the drop list: %w", err)
	}
	if len(list.Names) != len(r.names) {
		return fmt.Errorf("the drop list has %d names, not %d (%s)", len(list.Names), len(r.names), response.Status)
	}
	for _, row := range list.Names {
		if !row.FreeAt.Equal(r.freeAt) {
			return fmt.Errorf("the drop list has %s for %v, not %v", row.Name, row.FreeAt, r.freeAt)
		}
	}
	return nil
}
