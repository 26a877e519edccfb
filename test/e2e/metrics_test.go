package e2e

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/devtest"
)

// TestStoryMetricsOfSecondariesWithOneName: a node whose configuration gives two secondaries one
// name starts, and exports the metrics of both beside all others.
func TestStoryMetricsOfSecondariesWithOneName(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	node := c.Node("n1")
	c.KillNode("n1")
	config, err := os.ReadFile(node.Config)
	if err != nil {
		t.Fatal(err)
	}
	text := string(config)
	for port := 1; port <= 2; port++ { // where nobody listens
		text += fmt.Sprintf("\n[[dns.secondary]]\nname = \"lab\"\naddress = \"127.0.0.1:%d\"\n", port)
	}
	if err := os.WriteFile(node.Config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if r := devtest.Run(t, program(t), "dev", "--dir", c.Dir, "--start", "n1"); r.Code != cli.ExitOK {
		t.Fatalf("start n1: %s%s", r.Stdout, r.Stderr)
	}
	c.Eventually(30*time.Second, "the metrics of both secondaries", func() error {
		code, body := get(t, c.Node("n1").Metrics)
		if code != http.StatusOK || !strings.Contains(body, "\ncadastre_raft_term ") {
			return fmt.Errorf("/metrics: %d %.500s", code, body)
		}
		if n := strings.Count(body, "\ncadastre_dns_secondary_behind{"); n != 2 {
			return fmt.Errorf("%d secondaries, want 2", n)
		}
		return nil
	})
}

func fetch(t *testing.T, url string) string {
	t.Helper()
	client := http.Client{Timeout: 10 * time.Second}
	response, err := client.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
