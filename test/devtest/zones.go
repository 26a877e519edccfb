package devtest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/zonecheck"
)

// verifyTimeout bounds the wait for a zone that verifies. Signatures may be due at the end of a test.
const verifyTimeout = 20 * time.Second

// LeaveZonesBroken declares that the test ends on purpose with a zone that does not verify.
func (c *Cluster) LeaveZonesBroken() { c.leavesZonesBroken = true }

// VerifyZones has an outside verifier check each signed zone that the nodes serve, at registry
// time. Start does this when the test ends, so only tests that run the nodes themselves need to
// call it.
func (c *Cluster) VerifyZones(binary string, info *devcluster.Info) {
	c.t.Helper()
	if c.leavesZonesBroken || c.t.Failed() {
		return
	}
	nodes := slices.DeleteFunc(slices.Clone(info.Nodes), func(n devcluster.Node) bool { return !listens(n.DNS) })
	if len(nodes) == 0 || 2*countVoters(nodes) <= countVoters(info.Nodes) || !zonecheck.HasVerifier(c.t) {
		return
	}
	await.NoError(c.t, verifyTimeout, "the zones verify when the test ends", func() error { return verifyZones(c.t, binary, info, nodes[0]) })
}

func listens(address string) bool {
	conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(context.Background(), "tcp", address)
	return err == nil && conn.Close() == nil
}

func countVoters(nodes []devcluster.Node) (count int) {
	for _, n := range nodes {
		if n.Role == "voter" {
			count++
		}
	}
	return count
}

func verifyZones(t testing.TB, binary string, info *devcluster.Info, n devcluster.Node) error {
	run := func(args ...string) (string, error) {
		ctx, cancel := context.WithTimeout(context.Background(), verifyTimeout)
		defer cancel()
		return Output(ctx, binary, append(args, "--addr", n.Admin, "--ca", info.CA, "--cert", info.Operator.Cert, "--key", info.Operator.Key)...)
	}
	now, err := run("clock", "get", "--json")
	if err != nil {
		t.Logf("the zones are not verified, since %s does not tell registry time: %v", n.ID, err)
		return nil
	}
	var clock struct{ Time time.Time }
	var zones []zonecheck.Status
	status, err := run("zone", "status", "--json")
	if err := cmp.Or(err, json.Unmarshal([]byte(now), &clock), json.Unmarshal([]byte(status), &zones)); err != nil {
		return err
	}
	for _, z := range zones {
		if !z.HasWholeChain() {
			continue
		}
		rrs, err := zonecheck.Transfer(n.DNS, new(dns.Msg).SetAxfr(z.TLD+"."))
		file := zonecheck.File(rrs)
		if err != nil { // the test may allow transfers only with a key of its own
			file, err = run("zone", "export", z.TLD)
		}
		if err == nil {
			err = zonecheck.Verify(file, clock.Time)
		}
		if err != nil {
			return fmt.Errorf("%s on %s: %w", z.TLD, n.ID, err)
		}
	}
	return nil
}
