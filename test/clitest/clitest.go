// Package clitest has the helpers that the tests of several groups of commands share.
package clitest

import (
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/miekg/dns"

	"cadastre/query/check"
)

// TempFile writes a file and returns its path.
func TempFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ServeDNS runs a name server on a free UDP port of loopback until the test ends. The function
// answer fills in the reply m for the type that is asked for.
func ServeDNS(t *testing.T, answer func(question uint16, m *dns.Msg)) (address string) {
	t.Helper()
	conn, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &dns.Server{PacketConn: conn, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
		m := new(dns.Msg)
		m.SetReply(q)
		answer(q.Question[0].Qtype, m)
		_ = w.WriteMsg(m) // the test sees that nothing came
	})}
	go func() { _ = server.ActivateAndServe() }() // ends with Shutdown
	t.Cleanup(func() { _ = conn.Close() })
	return conn.LocalAddr().String()
}

type checkDocument struct {
	Checked  string          `json:"checked"`
	Problems []check.Problem `json:"problems"`
	Complete bool            `json:"complete"`
	OK       bool            `json:"ok"`
}

// ParseCheck decodes the output of "cadastre check --json".
func ParseCheck(t *testing.T, text string) (document checkDocument) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &document); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return document
}
