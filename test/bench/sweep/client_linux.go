package sweep

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"cadastre/test/bench/load"
)

const (
	// keptBytes of an answer are read for links. The OpenAPI file fits.
	keptBytes = 4 << 20
	// maxRetryAfter is the longest that a rate limit is waited for.
	maxRetryAfter = time.Minute
)

// client is one person at one service. It keeps cookies, and follows no redirects.
type client struct {
	// name begins the names of the features.
	name, origin, token string
	http                *http.Client
}

type answer struct {
	status int
	header http.Header
	body   []byte
	bytes  int64
}

func (s *sweep) newClient(name, address string) (*client, error) {
	authority, caErr := os.ReadFile(s.info.CA)
	jar, jarErr := cookiejar.New(nil)
	base, err := url.Parse(address)
	if err := errors.Join(caErr, jarErr, err); err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	return &client{name: name, origin: "https://" + base.Host, http: &http.Client{
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}, Jar: jar,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}, nil
}

func (c *client) send(ctx context.Context, method, address string, form url.Values) (*answer, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.origin+address, strings.NewReader(form.Encode()))
	if err != nil {
		return nil, err
	}
	if method == http.MethodPost {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }() // only read
	body, err := io.ReadAll(io.LimitReader(response.Body, keptBytes))
	rest, restErr := io.Copy(io.Discard, response.Body)
	return &answer{status: response.StatusCode, header: response.Header, body: body, bytes: int64(len(body)) + rest}, errors.Join(err, restErr)
}

func (c *client) post(ctx context.Context, address string, form url.Values) error {
	a, err := c.send(ctx, http.MethodPost, address, form)
	if err == nil && a.status >= http.StatusBadRequest {
		path, _, _ := strings.Cut(address, "?") // a login link has its secret in the query
		return fmt.Errorf("%s: POST %s: status %d", c.name, path, a.status)
	}
	return err
}

// errNotThere is for an address that does not exist for this person, though it may for another.
var errNotThere = errors.New("not found or not allowed")

// timeGet times an address. The answer is nil if none came.
func (s *sweep) timeGet(ctx context.Context, c *client, feature, address string) (f figure, a *answer) {
	get := func(ctx context.Context, f *figure) (err error) {
		if a, err = c.send(ctx, http.MethodGet, address, nil); err != nil {
			return err
		}
		f.bytes = a.bytes
		f.isJob = a.header.Get("Content-Disposition") != ""
		switch status := fmt.Sprint("status ", a.status); a.status {
		case http.StatusOK, http.StatusSeeOther, http.StatusFound:
		case http.StatusBadRequest, http.StatusConflict, http.StatusGone, http.StatusUnprocessableEntity:
			f.refusal = status
		case http.StatusForbidden, http.StatusNotFound:
			return fmt.Errorf("%w: %s", errNotThere, status)
		default:
			return errors.New(status)
		}
		return nil
	}
	f = s.measure(ctx, feature, get)
	if a != nil && a.status == http.StatusTooManyRequests {
		seconds, _ := strconv.Atoi(a.header.Get("Retry-After")) // without a number, it is tried again at once
		load.Pause(ctx, min(mostRuns*time.Duration(seconds)*time.Second, maxRetryAfter))
		f = s.measure(ctx, feature, get)
	}
	return f, a
}

// logInToSite follows the link that the site mails to a customer.
func (s *sweep) logInToSite(ctx context.Context, customer string) (*client, error) {
	c, err := s.newClient("site", s.info.Nodes[0].Portal)
	if err != nil {
		return nil, err
	}
	address := customer + "@mail.test"
	if err := c.post(ctx, "/login", url.Values{"email": {address}}); err != nil {
		return nil, err
	}
	var link string
	err = load.Until(ctx, "no login link was mailed", func() (err error) {
		link, err = s.mailedLink(address)
		return err
	})
	if err != nil {
		return nil, err
	}
	return c, c.post(ctx, link, nil)
}

func (s *sweep) mailedLink(address string) (string, error) {
	files, err := filepath.Glob(filepath.Join(s.devDir(), "mail", "[^.]*.eml"))
	if err != nil {
		return "", err
	}
	link := regexp.MustCompile(`/enter\?\S+`)
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		if bytes.Contains(content, []byte("quoted-printable")) {
			content, _ = io.ReadAll(quotedprintable.NewReader(bytes.NewReader(content))) // the link comes before any attachment
		}
		if found := link.Find(content); found != nil && bytes.Contains(content, []byte(address)) {
			return string(found), nil
		}
	}
	return "", os.ErrNotExist
}

// logInToConsole follows the link of "cadastre console login" with these flags.
func (s *sweep) logInToConsole(ctx context.Context, name string, flags ...string) (*client, error) {
	c, err := s.newClient(name, s.info.Nodes[0].Console)
	if err != nil {
		return nil, err
	}
	out, err := s.ask(ctx, append([]string{"console", "login"}, flags...)...)
	if err != nil {
		return nil, err
	}
	return c, c.post(ctx, regexp.MustCompile(`/login/\S+`).FindString(out), nil)
}

func (s *sweep) logInToAPI(ctx context.Context, name string, flags ...string) (*client, error) {
	c, err := s.newClient(name, s.info.Nodes[0].API)
	if err != nil {
		return nil, err
	}
	out, err := s.ask(ctx, append([]string{"api", "token", "create"}, flags...)...)
	c.token, _, _ = strings.Cut(out, "\n")
	return c, err
}
