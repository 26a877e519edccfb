package console_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"io"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"cadastre/internal/devcluster"
)

// client is a browser without scripts.
type client struct {
	t      testing.TB
	site   *site
	http   *http.Client
	origin string
	header http.Header
}

// as returns a client that shows the person's certificate to the first node.
func (s *site) as(t testing.TB, person string) *client {
	t.Helper()
	cert, err := tls.LoadX509KeyPair(s.filesOf(person).Certificate, s.filesOf(person).Key)
	must(t, err)
	return s.newClient(t, devcluster.PortConsoleCert, cert)
}

func (s *site) newClient(t testing.TB, service int, certs ...tls.Certificate) *client {
	t.Helper()
	authority, err := os.ReadFile(s.info.CA)
	must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	jar, err := cookiejar.New(nil)
	must(t, err)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: certs}}
	t.Cleanup(transport.CloseIdleConnections)
	return &client{t: t, site: s, origin: s.origin(0, service), header: http.Header{}, http: &http.Client{Transport: transport, Jar: jar, Timeout: waitTimeout}}
}

// page is an answer, after redirects.
type page struct {
	client *client
	Status int
	Header http.Header
	URL    *url.URL
	// Body is as it came; Text is what people read in the main part, with single spaces.
	Body, Text string
	root       *html.Node
}

// get returns a page once the zone has what it is about.
func (c *client) get(address string) (p *page) {
	c.t.Helper()
	eventually(c.t, address+" is published", func() bool {
		p = c.send(http.MethodGet, address, "", nil)
		return !strings.Contains(p.Text, "is not published yet, which takes")
	})
	return p
}

func (c *client) post(address string, form url.Values) *page {
	c.t.Helper()
	return c.send(http.MethodPost, address, "application/x-www-form-urlencoded", strings.NewReader(form.Encode()))
}

func (c *client) send(method, address, contentType string, body io.Reader) *page {
	c.t.Helper()
	if strings.HasPrefix(address, "/") {
		address = c.origin + address
	}
	request, err := http.NewRequestWithContext(c.t.Context(), method, address, body)
	must(c.t, err)
	request.Header = c.header.Clone()
	request.Header.Set("Content-Type", contentType)
	response, err := c.http.Do(request)
	must(c.t, err)
	defer func() { _ = response.Body.Close() }()
	content, err := io.ReadAll(response.Body)
	must(c.t, err)
	p := &page{client: c, Status: response.StatusCode, Header: response.Header, URL: response.Request.URL, Body: string(content), Text: string(content), root: &html.Node{}}
	if strings.HasPrefix(p.Header.Get("Content-Type"), "text/html") {
		p.root, err = html.Parse(bytes.NewReader(content))
		must(c.t, err)
	}
	for _, main := range elements(p.root, "main") {
		p.Text = textOf(main)
	}
	if p.Status == http.StatusInternalServerError {
		if c.site.Cluster != nil {
			c.t.Log(c.site.Logs())
		}
		c.t.Fatalf("%s %s: %s", method, address, p.Text)
	}
	p.checkTried()
	return p
}

// is fails unless the answer has the status.
func (p *page) is(status int) *page {
	p.client.t.Helper()
	if p.Status != status {
		p.client.t.Fatalf("%s: status %d, want %d: %s", p.URL, p.Status, status, p.Text)
	}
	return p
}

// has fails unless people read all the texts.
func (p *page) has(texts ...string) *page {
	p.client.t.Helper()
	for _, text := range texts {
		if !strings.Contains(p.Text, text) {
			p.client.t.Errorf("%s lacks %q: %s", p.URL, text, p.Text)
		}
	}
	return p
}

// lacks fails if one of the texts is anywhere in the answer as it came.
func (p *page) lacks(texts ...string) *page {
	p.client.t.Helper()
	for _, text := range texts {
		if strings.Contains(p.Body, text) {
			p.client.t.Errorf("%s has %q: %s", p.URL, text, p.Text)
		}
	}
	return p
}

// find returns the first element that has the text or, failing that, begins with it.
func (p *page) find(tag, text string) *html.Node {
	p.client.t.Helper()
	for _, matches := range []func(string, string) bool{strings.EqualFold, strings.HasPrefix} {
		for _, n := range elements(p.root, tag) {
			if matches(textOf(n), text) {
				return n
			}
		}
	}
	p.client.t.Fatalf("%s has no <%s> %q: %s", p.URL, tag, text, p.Text)
	return nil
}

func (p *page) resolve(reference string) *url.URL {
	address, err := p.URL.Parse(reference)
	must(p.client.t, err)
	return address
}

// follow opens the link that begins with the text.
func (p *page) follow(text string) *page {
	p.client.t.Helper()
	return p.client.get(p.resolve(attribute(p.find("a", text), "href")).String())
}

// submit fills in pairs of name and value, where that of a file is its content, and presses the
// button that begins with the text.
func (p *page) submit(button string, pairs ...string) *page {
	p.client.t.Helper()
	return p.press(p.find("button", button), pairs...)
}

func (p *page) press(button *html.Node, pairs ...string) *page {
	p.client.t.Helper()
	form := button
	for form.Data != "form" {
		form = form.Parent
	}
	values, files := formValues(form)
	typed := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		typed.Add(pair[0], pair[1])
	}
	maps.Copy(values, typed)
	if name := attribute(button, "name"); name != "" {
		values.Add(name, attribute(button, "value"))
	}
	action := p.resolve(attribute(form, "action"))
	if hasAttribute(button, "formaction") {
		action = p.resolve(attribute(button, "formaction"))
	}
	switch {
	case attribute(form, "method") != "post":
		action.RawQuery = values.Encode()
		return p.client.get(action.String())
	case len(files) == 0:
		return p.client.post(action.String(), values)
	}
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	for name := range values {
		for _, value := range values[name] {
			if !slices.Contains(files, name) {
				must(p.client.t, parts.WriteField(name, value))
				continue
			}
			file, err := parts.CreateFormFile(name, "upload")
			must(p.client.t, err)
			_, _ = io.WriteString(file, value)
		}
	}
	must(p.client.t, parts.Close())
	return p.client.send(http.MethodPost, action.String(), parts.FormDataContentType(), &body)
}

// formValues returns what a form sends as it stands, and the names of its fields for files.
func formValues(form *html.Node) (values url.Values, files []string) {
	values = url.Values{}
	for n := range form.Descendants() {
		name, kind := attribute(n, "name"), attribute(n, "type")
		switch {
		case name == "", (kind == "checkbox" || kind == "radio") && !hasAttribute(n, "checked"):
		case kind == "file":
			files = append(files, name)
		case n.Data == "textarea" && n.FirstChild != nil:
			values.Add(name, strings.ReplaceAll(n.FirstChild.Data, "\n", "\r\n"))
		case n.Data == "input", n.Data == "textarea":
			values.Add(name, attribute(n, "value"))
		case n.Data == "select":
			for i, option := range elements(n, "option") {
				if i == 0 || hasAttribute(option, "selected") {
					values.Set(name, attribute(option, "value"))
				}
			}
		}
	}
	return values, files
}

func elements(within *html.Node, tag string) (found []*html.Node) {
	for n := range within.Descendants() {
		if n.Type == html.ElementNode && n.Data == tag {
			found = append(found, n)
		}
	}
	return found
}

func hasAttribute(n *html.Node, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

func textOf(within *html.Node) string {
	var b strings.Builder
	for n := range within.Descendants() {
		if n.Type == html.TextNode {
			b.WriteString(n.Data)
		} else if !slices.Contains([]string{"a", "b", "span", "code", "small"}, n.Data) {
			b.WriteByte(' ')
		}
	}
	return strings.Join(strings.Fields(b.String()), " ")
}
