// Package icann delivers reports to ICANN's interface for registries
// (draft-lozano-icann-registry-interfaces).
package icann

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/netip"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"cadastre/internal/textfile"
	"cadastre/registry"
)

const (
	// requestTimeout limits the time for sending a report and reading the answer. Both are small.
	requestTimeout = time.Minute
	// maxAnswerBytes is far more than a code with its message takes.
	maxAnswerBytes = 64 << 10
)

// Report is a kind of report, as the interface calls it.
type Report string

// The kinds of reports.
const (
	Escrow       Report = "registry-escrow-report"
	Transactions Report = "registrar-transactions"
	Activity     Report = "registry-functions-activity"
)

// ErrNoPassword means that there is no file with the password of a TLD.
var ErrNoPassword = errors.New("there is no password for ICANN")

// Client sends reports to ICANN's interface at URL.
type Client struct {
	URL string
	// PasswordDir has a file for each TLD, named as the TLD is. It is read for each report.
	PasswordDir string
}

// CheckURL returns an error unless passwords may be sent to the address: it must use TLS, or be a
// loopback address.
func CheckURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return errors.New("want an address such as https://ry-api.icann.org, without user or query")
	}
	ip, _ := netip.ParseAddr(u.Hostname()) // a host name gives the zero Addr, which is not loopback
	if u.Scheme != "https" && (u.Scheme != "http" || !ip.IsLoopback()) {
		return fmt.Errorf("%q would get passwords in the clear: want https, or http at a loopback address", address)
	}
	return nil
}

// Put delivers a report. id is the id of the deposit, or the month (2027-03). A report replaces an
// earlier one with the same id, so it is safe to repeat. If ICANN refuses the report with a code,
// the error is a *Refusal.
func (c *Client) Put(ctx context.Context, kind Report, tld registry.DomainName, id string, report []byte) error {
	password, err := c.password(tld)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	address := fmt.Sprintf("%s/report/%s/%s/%s", strings.TrimSuffix(c.URL, "/"), kind, tld, url.PathEscape(id))
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, address, bytes.NewReader(report))
	if err != nil {
		return fmt.Errorf("report to ICANN: %w", err)
	}
	request.Close = true // ICANN allows one connection, and the next report may come from another node
	request.SetBasicAuth(string(tld)+"_ry", password)
	request.Header.Set("Content-Type", "text/csv")
	if kind == Escrow {
		request.Header.Set("Content-Type", "text/xml")
	}
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return fmt.Errorf("report to ICANN: %w", err)
	}
	defer func() { _ = response.Body.Close() }() // only read
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes))
	if err != nil {
		return fmt.Errorf("read the answer of ICANN: %w", err)
	}
	return verdict(response.StatusCode, answer)
}

// HasPassword reports whether the TLD has a file with a password, and so reports to ICANN.
func (c *Client) HasPassword(tld registry.DomainName) bool {
	_, err := c.password(tld)
	return !errors.Is(err, ErrNoPassword)
}

func (c *Client) password(tld registry.DomainName) (string, error) {
	if _, err := registry.ParseDomainName(string(tld)); err != nil { // it becomes the name of a file
		return "", err
	}
	file := filepath.Join(c.PasswordDir, string(tld))
	text, err := textfile.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("%w: put that of .%s into %s", ErrNoPassword, tld, file)
	}
	if err != nil {
		return "", fmt.Errorf("read the password for ICANN: %w", err)
	}
	return strings.TrimSpace(text), nil
}
