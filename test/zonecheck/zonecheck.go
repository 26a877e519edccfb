// Package zonecheck transfers zones, and has a verifier of another project judge them.
package zonecheck

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

const (
	tool = "ldns-verify-zone"
	// timeout bounds a transfer's reads and a run of the tool, on a busy machine.
	timeout = 2 * time.Minute
)

// HasVerifier reports whether the verifier is installed, and logs a skip message if it is not.
func HasVerifier(t testing.TB) bool {
	t.Helper()
	_, err := exec.LookPath(tool)
	if err != nil {
		t.Logf("SKIPPED: %s is not installed (apt-get install ldnsutils)", tool)
	}
	return err == nil
}

// Transfer returns the answer to an AXFR or IXFR, without the SOA record that ends it.
func Transfer(address string, query *dns.Msg) (rrs []dns.RR, err error) {
	parts, err := (&dns.Transfer{DialTimeout: timeout, ReadTimeout: timeout}).In(query, address)
	if err != nil {
		return nil, fmt.Errorf("transfer %s: %w", query.Question[0].Name, err)
	}
	for part := range parts {
		rrs = append(rrs, part.RR...)
		if part.Error != nil {
			return nil, fmt.Errorf("transfer %s: %w", query.Question[0].Name, part.Error)
		}
	}
	return rrs[:max(1, len(rrs)-1)], nil
}

// File returns records as a zone file.
func File(rrs []dns.RR) string {
	var file strings.Builder
	for _, rr := range rrs {
		file.WriteString(rr.String() + "\n")
	}
	return file.String()
}

// Verify checks the signatures and the chain of denial of a zone file at a time.
func Verify(file string, at time.Time) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	command := exec.CommandContext(ctx, tool, "-V1", "-t", at.UTC().Format("20060102150405"))
	command.Stdin = strings.NewReader(file)
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s rejects the zone at %s: %w\n%.2000s", tool, at.UTC().Format(time.RFC3339), err, out)
	}
	return nil
}

// Status is a zone in the output of `cadastre zone status --json`.
type Status struct {
	TLD       string `json:"tld"`
	Serial    uint32 `json:"serial"`
	SignedAs  string `json:"signed_as"`
	HeldSince string `json:"held_since"`
	Waiting   uint64 `json:"waiting"`
}

// HasWholeChain reports whether the zone has a complete chain of denial. It is false for an
// unsigned zone, and while a chain is being built or taken down. The verifier rejects such zones.
func (s Status) HasWholeChain() bool {
	return s.SignedAs != "" && s.SignedAs != "in part" && !strings.ContainsAny(s.SignedAs, "+~") && !strings.Contains(s.SignedAs, "filled")
}
