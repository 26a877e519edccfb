package eppcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/test/clitest"
)

// register is an EPP server with domains that expire, which can lose answers and send clients away.
type register struct {
	expires map[string]time.Time
	// trouble is what happens to the next commands but for infos, the first first: "" nothing, "2400", "lost" an answer.
	trouble  []string
	logins   int
	renewals int
}

type registerSession struct{ *register }

func (s registerSession) Close() error { return nil }

func (s registerSession) Exchange(_ context.Context, frame []byte) ([]byte, error) {
	command := string(frame)
	name := textWithin(command, "<domain:name>", "</domain:name>")
	if strings.Contains(command, "<info>") {
		if at, found := s.expires[name]; found {
			return answer(1000, `<resData><domain:infData xmlns:domain="`+eppxml.NSDomain+`"><domain:name>`+name+`</domain:name><domain:roid>D1-EX</domain:roid><domain:exDate>`+at.Format(time.RFC3339)+`</domain:exDate></domain:infData></resData>`), nil
		}
		return answer(2303, ""), nil
	}
	trouble := ""
	if len(s.trouble) > 0 {
		trouble, s.trouble = s.trouble[0], s.trouble[1:]
	}
	if trouble == "2400" {
		return answer(2400, ""), nil
	}
	out := answer(2303, "")
	if at, found := s.expires[name]; found && strings.Contains(command, "<renew>") {
		out = answer(2306, "")
		if at.Format(time.DateOnly) == textWithin(command, "<domain:curExpDate>", "</domain:curExpDate>") {
			s.expires[name] = at.AddDate(1, 0, 0)
			s.renewals++
			out = answer(1000, "")
		}
	}
	if trouble == "lost" {
		return nil, errors.New("connection reset")
	}
	return out, nil
}

func textWithin(text, begin, end string) string {
	_, rest, _ := strings.Cut(text, begin)
	found, _, _ := strings.Cut(rest, end)
	return found
}

func answer(code int, data string) []byte {
	return fmt.Appendf(nil, `<?xml version="1.0" encoding="UTF-8"?><epp xmlns="%s"><response><result code="%d"><msg>Message %[2]d</msg></result>%s<trID><svTRID>S-1</svTRID></trID></response></epp>`, eppxml.NSEPP, code, data)
}

// renewMany renews the domains, as a start of the program does, and returns the file of results.
func (r *register) renewMany(t *testing.T, path string, items []manyItem) (string, error) {
	t.Helper()
	results, err := readManyResults(path, "renewed")
	if err != nil {
		t.Fatal(err)
	}
	if err := results.open(items); err != nil {
		t.Fatal(err)
	}
	s := &manySender{app: &cli.App{Stderr: io.Discard}, results: results, command: manyCommand{verb: "renew", done: "renewed", body: func(name string, expires time.Time) eppxml.Body {
		return &eppxml.DomainRenew{Name: name, CurExpDate: expires}
	}}}
	s.login = func(context.Context) (eppSession, error) { r.logins++; return registerSession{r}, nil }
	s.wait = func(context.Context, time.Duration) error { return nil }
	open := slices.DeleteFunc(slices.Clone(items), func(i manyItem) bool { return results.isDone(i.name) })
	err = errors.Join(s.sendAll(t.Context(), open), results.close(items))
	content, readErr := os.ReadFile(path)
	if readErr != nil {
		t.Fatal(readErr)
	}
	return string(content), err
}

func newRegister(names ...string) (*register, []manyItem) {
	r, items := &register{expires: map[string]time.Time{}}, []manyItem{}
	for i, name := range names {
		r.expires[name] = time.Date(2027, 6, 1+i, 12, 0, 0, 0, time.UTC)
		items = append(items, manyItem{name: name})
	}
	return r, items
}

// TestManyRenewalsOnce: neither an answer that is lost nor a server that is away nor another start
// renews a domain twice.
func TestManyRenewalsOnce(t *testing.T) {
	r, items := newRegister("a.example", "b.example", "c.example")
	items = append(items, manyItem{name: "gone.example"})
	r.trouble = []string{"", "lost", "2400", "2400"}
	path := filepath.Join(t.TempDir(), "results.csv")
	want := "name,code,message\na.example,1000,renewed: Message 1000\nb.example,1000,renewed: an earlier start did it\nc.example,1000,renewed: Message 1000\ngone.example,2303,Message 2303\n"
	got, err := r.renewMany(t, path, items)
	if err != nil || got != want {
		t.Errorf("the results are %v\n%s", err, got)
	}
	if r.logins != 4 || r.renewals != 3 {
		t.Errorf("there were %d logins and %d renewals", r.logins, r.renewals)
	}
	if got, err := r.renewMany(t, path, items); err != nil || got != want || r.renewals != 3 {
		t.Errorf("started again, there are %d renewals and %v\n%s", r.renewals, err, got)
	}
}

// TestManyRenewalsAfterAKill: the file is as a killed program leaves it, once before and once after
// the server had the command.
func TestManyRenewalsAfterAKill(t *testing.T) {
	r, items := newRegister("a.example", "b.example")
	path := clitest.TempFile(t, "results.csv", "name,code,message\na.example,,sent expires_at 2027-06-01\nb.example,,sent expires_at 2027-06-02\nb.exam")
	r.expires["b.example"] = r.expires["b.example"].AddDate(1, 0, 0)
	got, err := r.renewMany(t, path, items)
	if want := "name,code,message\na.example,1000,renewed: Message 1000\nb.example,1000,renewed: an earlier start did it\n"; err != nil || got != want || r.renewals != 1 {
		t.Errorf("there are %d renewals and %v\n%s", r.renewals, err, got)
	}
}

// TestFilesOfResults: what is no file of results, or of another command, is not written over.
func TestFilesOfResults(t *testing.T) {
	for content, want := range map[string]string{
		"my notes\n": "no file of results", "name,code,message\na.example,1000,deleted: done\n": "another command",
		"name,code,message\na.example\n": "wrong number of fields",
	} {
		if _, err := readManyResults(clitest.TempFile(t, "x.csv", content), "renewed"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", content, err)
		}
	}
}

func TestFilesOfManyDomains(t *testing.T) {
	a := &cli.App{Stderr: &strings.Builder{}}
	for content, want := range map[string]string{
		"a.example\nb.example\n":   "a.example b.example",
		"name\na.example\n":        "a.example",
		"# mine\nbücher.example\n": "xn--bcher-kva.example",
		"\ufeffname;sponsor;expires_at\r\na.example;x;2027-06-01\r\n": "a.example/2027-06-01",
		"name,sponsor,statuses,created_at,updated_at,expires_at,free_at,registrant,name_servers\na.example,acme,ok,2026-06-01T12:00:00Z,,2027-06-01T12:00:00Z,,,\n": "a.example/2027-06-01",
	} {
		items, err := readManyFile(a, clitest.TempFile(t, "names", content))
		var got []string
		for _, i := range items {
			if !i.expires.IsZero() {
				i.name += "/" + i.expires.Format(time.DateOnly)
			}
			got = append(got, i.name)
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: %q, %v", content, got, err)
		}
	}
	for content, want := range map[string]string{"": "names no domain", "a.example,2028-03-01\na.example,2029-03-01\n": "line 2", "a..b\n": "line 1"} {
		if _, err := readManyFile(a, clitest.TempFile(t, "names", content)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", content, err)
		}
	}
}
