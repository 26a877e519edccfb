package direct

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

const (
	// linksOfRound is the number of login links in one measurement. Three measurements stay within
	// what three nodes allow one visitor.
	linksOfRound = 9
	// linkPause spreads a round over ten seconds or more.
	linkPause = 1100 * time.Millisecond
)

// timeLinks asks for a round of login links, and appends to times how long each took from sending
// the form until the mail arrived.
func (b *bench) timeLinks(ctx context.Context, times *load.Samples) error {
	authority, err := os.ReadFile(b.info.CA)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}
	defer client.CloseIdleConnections()
	for range linksOfRound {
		load.Pause(ctx, linkPause)
		began := time.Now()
		if err := b.askForLink(ctx, client); err != nil {
			return err
		}
		err := load.Until(ctx, "no login link arrives", func() error {
			hasLink, err := b.takeMail()
			if err == nil && !hasLink {
				return os.ErrNotExist
			}
			return err
		})
		if err != nil {
			return err
		}
		*times = append(*times, time.Since(began))
	}
	return nil
}

func (b *bench) askForLink(ctx context.Context, client *http.Client) error {
	b.logins++
	form := url.Values{"email": {bulk.MailAddress(b.logins)}}
	site := b.info.Nodes[b.logins%len(b.info.Nodes)].Portal
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, site+"login", strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("the login form is answered with %s", response.Status)
	}
	return errors.Join(err, response.Body.Close())
}

// takeMail empties the cluster's mail directory, counts the requests, and reports whether there was a login link.
func (b *bench) takeMail() (hasLink bool, err error) {
	files, err := filepath.Glob(filepath.Join(b.c.Dir(), "mail", "*.eml"))
	for _, file := range files {
		mail, unread := os.ReadFile(file)
		if bytes.Contains(mail, []byte("Subject: Payment for")) {
			b.mailed++
		}
		hasLink = hasLink || bytes.Contains(mail, []byte("/enter?"))
		err = errors.Join(err, unread, os.Remove(file))
	}
	return hasLink, err
}
