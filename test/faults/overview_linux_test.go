package faults

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"
)

// TestStoryOverviewWithADistantNode reads the console's overview at a voter whose replica is 300 ms away.
func TestStoryOverviewWithADistantNode(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Config{
		Layout:       Layout{Voters: 1, Replicas: 1, Links: []Link{{A: "n1", B: "n2", RoundTrip: 300 * time.Millisecond}}},
		MoreSettings: "[console]\nlisten = \"IP:8443\"\ncert_listen = \"IP:8444\"\n",
	})
	cert, err := tls.LoadX509KeyPair(c.Info().Operator.Cert, c.Info().Operator.Key)
	must(t, err)
	authority, err := os.ReadFile(c.Info().CA)
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	browser := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{cert}}}}
	defer browser.CloseIdleConnections()
	awaitPage := func(what string, header http.Header, has, lacks string) {
		must(t, eventually(t.Context(), settleTimeout, what, func(ctx context.Context) error {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+net.JoinHostPort(c.Address("n1"), "8444")+"/overview", nil)
			must(t, err)
			request.Header = header
			response, err := browser.Do(request)
			if err != nil {
				return err
			}
			defer response.Body.Close()
			page, err := io.ReadAll(response.Body)
			if err == nil && (!strings.Contains(string(page), has) || strings.Contains(string(page), lacks)) {
				err = fmt.Errorf("the page is %s", page)
			}
			return err
		}))
	}
	const down, old = "Node n2 has not answered", "as of"
	person, script := http.Header{}, http.Header{"Console-Refresh": {"1"}}
	awaitPage("the page's refresh gets a new answer", script, "The registry works", old)
	awaitPage("a person gets the last answer at once, with its age", person, old, down)
	must(t, c.Kill("n2"))
	awaitPage("the node is named", script, down, "have not answered in time")
	must(t, c.StartNode("n2"))
	awaitPage("the node is back", script, "The registry works", down)
}
