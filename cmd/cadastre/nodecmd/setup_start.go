package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// maxReadinessBytes limits how much of the answer of a node that is not ready is read.
const maxReadinessBytes = 4096

const firewallAdvice = "open 7946/tcp, 7947/tcp, 7948/tcp and 7948/udp between all nodes, " +
	"also in the provider's firewall"

// finishFromFile starts the node if start is set, and prints what is left to do.
func (s *setup) finishFromFile(ctx context.Context, start bool, result comparison) error {
	cfg, err := node.LoadConfig(s.path(setupConfigFile))
	if err != nil {
		return err
	}
	if s.file.IsRecovery || s.file.Edits != nil {
		s.warnIfUnfit(cfg)
	}
	text := s.describe(result)
	var records []string
	if start {
		if records, err = s.startNode(ctx, cfg); err != nil {
			return err
		}
		text += fmt.Sprintf("Node %s of cluster %s is running.\n", s.node, s.file.ClusterID)
	} else if s.join != nil {
		text += fmt.Sprintf("Node %s of cluster %s is set up. Start it:\n\n  %s\n%s", s.node, s.file.ClusterID, s.startCommand(), s.backupNote())
	}
	if len(records) > 0 {
		text += fmt.Sprintf("\nThe DS record of %s is:\n\n  %s\n\n\"cadastre key ds %[1]s\" says when the parent may publish it. If the TLD is signed elsewhere today,\n"+
			"move its keys instead: docs/migration/keys.md.\n", s.file.TLD, strings.Join(records, "\n  "))
	}
	if s.join != nil && cfg.Backup.Destination == "" { // each machine has a seal key of its own
		text += fmt.Sprintf("\nNo backup leaves this node. Set that up as docs/operators/backup.md explains, or copy these away, each to another place:\n\n  %s\n  %s\n  %s\n",
			cfg.Keys.SealFile, cfg.KeysDir(), s.backupDir)
	}
	return s.app.PrintVerbatim(map[string]any{
		"cluster_id": s.file.ClusterID, "node": s.node, "config": s.path(setupConfigFile), "differences": cli.NonNil(result.differences), "ds": cli.NonNil(records),
		"changed": cli.NonNil(result.changed), "needs_restart": cli.NonNil(result.needsRestart),
	}, strings.TrimSpace(text))
}

// startNode starts the unit and waits until the node is ready. For a new registry, it returns the DS records.
func (s *setup) startNode(ctx context.Context, cfg *node.Config) (records []string, err error) {
	if err = s.runCommand(ctx, startService); err == nil {
		waiting, cancel := context.WithTimeout(ctx, setupTimeout)
		defer cancel()
		if err := s.checkLinks(waiting, cfg); err != nil {
			return nil, err
		}
		err = retry(waiting, func() (err error) {
			if err = checkReady(waiting, cfg.Metrics.Listen); err == nil && s.file.isFounding() && !s.file.IsRecovery && s.file.IsSigned && len(cfg.DNS.Listen) > 0 {
				records, err = servedDS(waiting, cfg.DNS.Listen[0], s.file.TLD)
			}
			return err
		})
	}
	if err != nil {
		for _, reason := range node.Check(cfg).Errors {
			s.app.Printf("error: %s\n", reason)
		}
		return nil, fmt.Errorf("the node is set up, but not ready: %w; see \"journalctl -u cadastre\", then run the same command again%s",
			err, strings.TrimSuffix(s.backupNote(), "\n"))
	}
	return records, nil
}

func (s *setup) runCommand(ctx context.Context, line string) error {
	words := strings.Fields(line)
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	command.Stdout = s.app.Stderr
	command.Stderr = s.app.Stderr
	return command.Run()
}

// checkLinks fails if ports between the nodes are blocked. The node would otherwise just keep
// waiting for a leader.
func (s *setup) checkLinks(ctx context.Context, cfg *node.Config) error {
	self, err := node.DialSelf(cfg)
	if err != nil {
		return err
	}
	defer self.Close()
	problems, err := self.CheckLinks(ctx)
	if err != nil {
		s.app.Printf("Warning: the ports between the nodes were not tried: %s.\n", cli.UserError(err))
	}
	var blocked []string
	for _, problem := range problems {
		if problem.IsBlocked {
			blocked = append(blocked, problem.Text)
		} else {
			s.app.Printf("Warning: %s. If both run, %s.\n", problem.Text, firewallAdvice)
		}
	}
	if len(blocked) == 0 {
		return nil
	}
	return fmt.Errorf("the node runs, but %s; make sure that %s leads to this machine, %s, and run the same command again",
		strings.Join(blocked, "; "), s.address, firewallAdvice)
}

// checkReady asks the health check of the node, if it has one.
func checkReady(ctx context.Context, address string) error {
	if address == "" {
		return nil
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/readyz", http.NoBody)
	if err != nil {
		return err
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request) // never through a proxy
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	if response.StatusCode == http.StatusOK {
		return nil
	}
	reasons, err := io.ReadAll(io.LimitReader(response.Body, maxReadinessBytes))
	return errors.Join(errors.New(strings.TrimSpace(string(reasons))), err)
}

// servedDS returns the DS records for the key-signing keys that a name server has at the apex of a
// zone.
func servedDS(ctx context.Context, address, tld string) (records []string, err error) {
	if host, port, _ := net.SplitHostPort(address); host == "" {
		address = net.JoinHostPort("127.0.0.1", port)
	}
	answer, _, err := cli.ExchangeDNS(ctx, new(dns.Msg).SetQuestion(dns.Fqdn(tld), dns.TypeDNSKEY), address)
	if err != nil {
		return nil, err
	}
	for _, record := range answer.Answer {
		if key, isKey := record.(*dns.DNSKEY); isKey && key.Flags&dns.SEP != 0 {
			records = append(records, key.ToDS(dns.SHA256).String())
		}
	}
	if len(records) == 0 {
		return nil, errors.New("the zone is not signed yet")
	}
	return records, nil
}
