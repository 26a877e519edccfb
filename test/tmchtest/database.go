package tmchtest

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/packet"

	"cadastre/escrow/sealed"
)

// Password is the password of every user.
const Password = "secret"

// UnknownRegistrar is an IANA ID whose lines the database rejects.
const UnknownRegistrar = 666

// The points at which a test can intervene with a Hook. "After" means that the database has acted,
// but has not answered yet.
const (
	BeforeList, BeforeUpload, AfterUpload, BeforeLog, AfterLog = "before list", "before upload", "after upload", "before log", "after log"
)

// Database is the clearinghouse's server. It fails the test if a report breaks RFC 9361, comes
// late, reports a registration twice, or differs from an earlier report with the same creation
// time.
type Database struct {
	URL string
	// Keys sign the lists.
	Keys sealed.Keys

	t   testing.TB
	now func() time.Time

	mu       sync.Mutex
	content  map[string]string
	hooks    map[string][]Hook
	files    []*report
	accepted map[string]string // name → kind and line
}

// Hook is called once at a point. It returns the HTTP status to answer with, or 0 to go on.
type Hook func(r *http.Request) int

type report struct {
	series, created string
	request         []byte
	log             string
	polls           int
}

// NewDatabase starts a database that reads the time from the function now.
func NewDatabase(t testing.TB, now func() time.Time) *Database {
	key := must(openpgp.NewEntity("Test clearinghouse", "", "lists@example.net", &packet.Config{Algorithm: packet.PubKeyAlgoEdDSA}))
	d := &Database{Keys: sealed.Keys{key}, t: t, now: now, content: map[string]string{}, hooks: map[string][]Hook{}, accepted: map[string]string{}}
	server := httptest.NewServer(d)
	t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	d.URL = server.URL
	return d
}

// Signature returns the OpenPGP signature of a list.
func (d *Database) Signature(list string) string {
	var signature strings.Builder
	must(0, sealed.Sign(&signature, strings.NewReader(list), d.Keys))
	return signature.String()
}

// Publish serves a list, such as /dnl/dnl-latest, with its signature.
func (d *Database) Publish(path, list string) {
	d.Serve(path+".csv", list)
	d.Serve(path+".sig", d.Signature(list))
}

// Serve serves one file. The file at /crl needs no login.
func (d *Database) Serve(path, content string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.content[path] = content
}

// At queues a hook for the next request that comes to a point.
func (d *Database) At(point string, hook Hook) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hooks[point] = append(d.hooks[point], hook)
}

// Accepted returns the kind and the line of each name that was reported.
func (d *Database) Accepted() map[string]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.accepted)
}

// Files returns how many different files have come.
func (d *Database) Files() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.files)
}

// fails runs the next hook of a point, and reports whether the hook has answered the request.
func (d *Database) fails(point string, w http.ResponseWriter, r *http.Request) bool {
	d.mu.Lock()
	hooks := d.hooks[point]
	d.hooks[point] = hooks[min(1, len(hooks)):]
	d.mu.Unlock()
	if len(hooks) == 0 {
		return false
	}
	status := hooks[0](r)
	if status != 0 {
		w.WriteHeader(status)
	}
	return status != 0
}

// ServeHTTP implements http.Handler.
func (d *Database) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	switch _, password, _ := r.BasicAuth(); {
	case err != nil:
	case (password == Password) == (r.URL.Path == "/crl"): // the CA's server must not get the login
		w.WriteHeader(http.StatusUnauthorized)
	case r.Method == http.MethodPost:
		if d.fails(BeforeUpload, w, r) {
			return
		}
		number := d.take(r, body)
		if !d.fails(AfterUpload, w, r) {
			w.Header().Set("Location", fmt.Sprintf("%s/log/%d", d.URL, number))
			w.WriteHeader(http.StatusAccepted)
		}
	case strings.HasPrefix(r.URL.Path, "/log/"):
		d.serveLog(w, r)
	case !d.fails(BeforeList, w, r):
		d.mu.Lock()
		content, found := d.content[r.URL.Path]
		d.mu.Unlock()
		if !found {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = io.WriteString(w, content)
	}
}

// serveLog serves the log of an uploaded file. At the first request, it answers that the log is not
// ready yet.
func (d *Database) serveLog(w http.ResponseWriter, r *http.Request) {
	if d.fails(BeforeLog, w, r) {
		return
	}
	d.mu.Lock()
	file := d.files[must(strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/log/")))]
	file.polls++
	isReady := file.polls > 1
	d.mu.Unlock()
	if !isReady {
		w.WriteHeader(http.StatusNoContent)
	} else if !d.fails(AfterLog, w, r) {
		_, _ = io.WriteString(w, file.log)
	}
}

// take checks an uploaded report, and returns the number under which its log is served.
func (d *Database) take(r *http.Request, body []byte) int {
	r.Body = io.NopCloser(bytes.NewReader(body))
	file, _, err := r.FormFile("file")
	if err != nil || !bytes.HasSuffix(body, []byte("--\r\n")) {
		d.t.Errorf("the upload is no form with a file: %v\n%s", err, body)
		return 0
	}
	reader := csv.NewReader(file)
	reader.FieldsPerRecord = -1
	rows := must(reader.ReadAll())
	series := strings.TrimPrefix(r.URL.Path, "/LORDN/")
	d.mu.Lock()
	defer d.mu.Unlock()
	for number, known := range d.files {
		switch {
		case known.series != series:
		case known.created == rows[0][1]:
			if !bytes.Equal(known.request, body) {
				d.t.Errorf("a retry differs:\n%s\nfrom\n%s", body, known.request)
			}
			return number
		case known.polls < 2:
			d.t.Errorf("a file of %s comes before the log of the last was fetched", series)
		}
	}
	d.files = append(d.files, &report{series: series, created: rows[0][1], request: body, log: d.judge(series, rows)})
	return len(d.files) - 1
}

// judge checks the lines of a report, and returns the log with the result of each line.
func (d *Database) judge(series string, rows [][]string) string {
	const at = `\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\dZ`
	tld, kind, _ := strings.Cut(series, "/")
	header := "SMD-id,registrar-id,registration-datetime"
	syntax := `\d+-\d+,[1-9]\d*,` + at
	if strings.HasPrefix(kind, "claims") {
		header = "notice-id,registrar-id,registration-datetime,ack-datetime"
		syntax = `([0-9a-f]{8}\d{19},[1-9]\d*,` + at + "," + at + `|recent-dnl-insertion,[1-9]\d*,` + at + ",recent-dnl-insertion)"
	}
	isLine := regexp.MustCompile(`^\w+-\w+,[a-z0-9-]+\.` + tld + "," + syntax + "(," + at + ")?$").MatchString
	lines := rows[2:]
	created, err := time.Parse(time.RFC3339, rows[0][1])
	if err != nil || created.After(d.now()) || strings.Join(rows[0], ",") != fmt.Sprintf("1,%s,%d", rows[0][1], len(lines)) || len(lines) == 0 ||
		strings.Join(rows[1], ",") != "roid,domain-name,"+header+",application-datetime" {
		d.t.Errorf("a file of %s begins with %q", series, rows[:2])
	}
	isAtFault := func(line []string) bool { return line[3] == strconv.Itoa(UnknownRegistrar) }
	status := "accepted"
	results := ""
	if slices.ContainsFunc(lines, isAtFault) {
		status = "rejected"
	}
	for _, line := range lines {
		registered, _ := time.Parse(time.RFC3339, line[4])
		text := strings.Join(line, ",")
		code := 2000
		switch {
		case !isLine(text) || registered.After(created) || d.accepted[line[1]] != "":
			d.t.Errorf("the line %s is wrong, or was reported before as %q", text, d.accepted[line[1]])
		case d.now().Sub(registered) > 26*time.Hour:
			d.t.Errorf("the line %s comes at %s", text, d.now())
		case isAtFault(line):
			code = 4602
		case status == "rejected":
			code = 2001
		default:
			d.accepted[line[1]] = kind + " " + text
			if strings.HasPrefix(line[1], "warned") {
				code = 3617
			}
		}
		results += fmt.Sprintf("%s,%d\r\n", line[0], code)
	}
	return fmt.Sprintf("1,%s,%s,bG9n,%s,no-warnings,%d\r\nroid,result-code\r\n%s", Time(d.now()), rows[0][1], status, len(lines), results)
}
