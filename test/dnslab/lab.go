// Package dnslab runs a test inside a network namespace with a small DNS of its own: NSD, Knot DNS
// and BIND on port 53 of addresses in 198.18.0.0/15, a signed root, a validating unbound, and a
// registry. The namespace has a loopback interface and nothing else, so no query can leave it.
//
// Start with lab.go.
package dnslab

import (
	"bytes"
	"flag"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/test/nameserver"
)

// outerVariable is the environment variable that tells the test inside the new network namespace
// from which namespace it was started.
const outerVariable = "CADASTRE_DNSLAB_OUTER"

// Lab is the network of one test. Its methods fail the test if they cannot do their work.
type Lab struct {
	// IgnoresDates makes the resolver accept signatures whatever their validity period, which a
	// registry with a manual clock needs.
	IgnoresDates bool

	t testing.TB
}

// Enter runs the calling top-level test or benchmark again in a new network namespace, takes over
// its result and returns nil. In that second run it returns the lab. So a test begins with
//
//	lab := dnslab.Enter(t)
//	if lab == nil {
//		return
//	}
//
// It skips the test without root, or if one of the further programs is missing.
func Enter(t testing.TB, programs ...string) *Lab {
	t.Helper()
	own, err := os.Readlink("/proc/self/ns/net")
	if err != nil || os.Geteuid() != 0 {
		t.Skip("SKIPPED: a network namespace needs Linux and root")
	}
	if outer := os.Getenv(outerVariable); outer != "" {
		if interfaces, err := net.Interfaces(); err != nil || outer == own || hasLiveInterface(interfaces) {
			t.Fatalf("%s is set, but this is not a new network namespace: %v, %v", outerVariable, interfaces, err)
		}
		l := &Lab{t: t}
		l.Run("", "ip", "link", "set", "lo", "up")
		l.Run("", "ip", "route", "add", "local", "198.18.0.0/15", "dev", "lo")
		return l
	}
	for _, program := range append([]string{"unshare", "ip"}, programs...) {
		if nameserver.Find(program) == "" {
			t.Skip("SKIPPED: " + program + " is not installed; .ci/install lists the packages")
		}
	}
	pattern := "^" + regexp.QuoteMeta(t.Name()) + "$"
	args := []string{"--net", os.Args[0], "-test.v", "-test.timeout=" + flag.Lookup("test.timeout").Value.String(), "-test.run=" + pattern}
	if _, isBenchmark := t.(*testing.B); isBenchmark {
		args = append(args, "-test.bench="+pattern, "-test.benchtime=1x")
	}
	flag.Visit(func(f *flag.Flag) {
		if !strings.HasPrefix(f.Name, "test.") || f.Name == "test.parallel" || f.Name == "test.short" {
			args = append(args, "-"+f.Name+"="+f.Value.String())
		}
	})
	command := exec.CommandContext(t.Context(), "unshare", args...)
	command.Env = append(os.Environ(), outerVariable+"="+own)
	out, err := command.CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte(t.Name())) {
		t.Fatalf("in the namespace: %v\n%s", err, out)
	}
	t.Logf("in the namespace:\n%s", out)
	return nil
}

func hasLiveInterface(interfaces []net.Interface) bool {
	for _, i := range interfaces {
		if i.Flags&net.FlagUp != 0 {
			return true
		}
	}
	return false
}

// Programs lists what Serve, NewKey and StartResolver need, for Enter.
func Programs() []string {
	return []string{"nsd", "knotd", "named", "unbound", "ldns-keygen", "ldns-signzone"}
}

// Run runs a program in a directory, which may be "", and returns its standard output.
func (l *Lab) Run(dir, program string, args ...string) string {
	l.t.Helper()
	var stderr bytes.Buffer
	command := exec.CommandContext(l.t.Context(), nameserver.Find(program), args...)
	command.Dir = dir
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		l.t.Fatalf("%s %s: %v\n%s%s", program, strings.Join(args, " "), err, out, &stderr)
	}
	return string(out)
}

func (l *Lab) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// Ask sends a query with the DNSSEC OK bit to a host and port. It asks for recursion only if the
// address is Resolver.
func Ask(address, name string, rrtype uint16) (*dns.Msg, error) {
	query := new(dns.Msg).SetQuestion(dns.Fqdn(name), rrtype).SetEdns0(4096, true)
	query.RecursionDesired = address == Resolver
	return dns.Exchange(query, address)
}
