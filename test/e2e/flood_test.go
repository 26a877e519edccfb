package e2e

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"mime/quotedprintable"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/test/await"
	"cadastre/test/devtest"
)

const floodCustomer, floodBuyer = "jane@mail.test", "buyer@mail.test"

// flood is a dev cluster with the site, on which the house registrar has Jane's two names.
type flood struct {
	t        *testing.T
	c        *devtest.Cluster
	site, ca string
	// mails has the mail to Jane and the buyer that is not taken yet, and isRead the names of all files that were read.
	mails  []string
	isRead map[string]bool
}

// visitor returns a browser. Eight of them share a network, which is as many as its limits allow.
func (f *flood) visitor(n int) *webVisitor {
	return newWebVisitor(f.t, f.site, f.ca, fmt.Sprintf("127.1.%d.%d", n/8, n%8+1))
}

func (f *flood) program(person ...string) *webVisitor {
	token := strings.TrimSpace(f.c.MustCLI(append([]string{"api", "token", "create", "--person"}, person...)...))
	v := newWebVisitor(f.t, f.c.Node("n1").API+"v1", f.ca, "127.0.0.1")
	v.header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	return v
}

// order repeats a request to the API for as long as it is above a rate.
func (f *flood) order(v *webVisitor, method, path, body string) (answer string) {
	f.t.Helper()
	await.True(f.t, time.Minute, path, func() bool {
		answer = v.send(method, path, body)
		return !strings.HasPrefix(answer, "429")
	})
	if !strings.HasPrefix(answer, "20") {
		f.t.Fatalf("%s %s: %s", method, path, answer)
	}
	return answer
}

func (f *flood) contact(v *webVisitor, id string) {
	f.t.Helper()
	f.order(v, http.MethodPost, "/contacts", fmt.Sprintf(`{"id": %q, "email": %q, "postal": [{"name": "Jane", "city": "Bern", "country": "CH"}]}`, id, floodCustomer))
}

// mail waits for a mail to Jane or the buyer that matches, and returns the match.
func (f *flood) mail(to, pattern string) (match string) {
	f.t.Helper()
	wanted := regexp.MustCompile(pattern)
	await.True(f.t, 2*time.Minute, "a mail to "+to+" with "+pattern, func() bool {
		files, _ := filepath.Glob(filepath.Join(f.c.Dir, "mail", "*.eml")) // the pattern is valid
		for _, file := range files {
			if !f.isRead[file] {
				f.isRead[file] = true
				f.read(file)
			}
		}
		for i, text := range f.mails {
			if match = wanted.FindString(text); match != "" && strings.Contains(text, "<"+to+">") {
				f.mails[i] = ""
				return true
			}
		}
		return false
	})
	return match
}

func (f *flood) read(file string) {
	content, _ := os.ReadFile(file)
	if bytes.Contains(content, []byte("quoted-printable")) {
		content, _ = io.ReadAll(quotedprintable.NewReader(bytes.NewReader(content)))
	}
	if bytes.Contains(content, []byte("@mail.test>")) {
		f.mails = append(f.mails, string(content))
	}
}

func holderForm(more ...string) []string {
	return append([]string{"kind", "person", "person", "Nora New", "street", "Lane 2", "city", "Bergen", "country", "NO"}, more...)
}

// byVisitors has visitors, each within the limits, fill the room of Jane's and the buyer's
// addresses, and then that for all applications.
func (f *flood) byVisitors() {
	var wishes atomic.Int64 // an equal form would count as the earlier one, sent again
	apply := func(v *webVisitor, address string) bool {
		name := fmt.Sprintf("free-%d.example", wishes.Add(1))
		return strings.HasPrefix(v.post("/apply", holderForm("name", name, "years", "1", "email", address)...), "200")
	}
	var taken atomic.Int64
	var visitors errgroup.Group
	visitors.SetLimit(24)
	for n := range 504 {
		v := f.visitor(n)
		visitors.Go(func() error {
			defer v.client.CloseIdleConnections()
			for i := range 10 {
				if apply(v, cmp.Or(map[int]string{0: floodCustomer, 1: floodBuyer}[n], fmt.Sprintf("n%d-%d@flood.test", n, i))) {
					taken.Add(1)
				}
			}
			if n < 8 {
				for range 5 {
					v.post("/report", "name", "shop.example", "category", "spam", "details", "x")
					v.post("/login", "email", floodCustomer)
				}
			}
			return nil
		})
	}
	noError(f.t, visitors.Wait())
	if taken.Load() != 5000 || apply(f.visitor(600), "late@flood.test") {
		f.t.Fatalf("the visitors have made %d applications, and were to fill the room for 5000", taken.Load())
	}
}

// byRegistrar has a rival keep more contacts with Jane's address than the site lists, all of which sort
// before hers, and cause more mail to her than she gets of one kind in a day.
func (f *flood) byRegistrar(rival *webVisitor) {
	for n := range 1010 {
		f.contact(rival, fmt.Sprintf("a-%04d", n))
	}
	for n := range 12 {
		f.c.MustCLI("registrar", "invite", "registrar-b", fmt.Sprint("guest-", n), "--role", "technical", "--email", floodCustomer)
	}
}

// TestStoryCustomerDuringAFlood lets anonymous visitors and one registrar fill what they can. A
// customer still logs in, is warned of a transfer and hands over a name, and staff then clear up.
func TestStoryCustomerDuringAFlood(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	f := &flood{t: t, c: c, site: c.Node("n1").Portal, ca: c.Info().CA, isRead: map[string]bool{}}
	openSite(t, c)
	staff, rival := f.program("operator"), f.program("manager-b", "--registrar", "registrar-b")
	f.contact(staff, "web-jane")
	for _, name := range []string{"shop.example", "blog.example"} {
		f.order(staff, http.MethodPost, "/domains", fmt.Sprintf(`{"name": %q, "registrant": "web-jane"}`, name))
	}
	f.byRegistrar(rival)
	f.byVisitors()

	jane := f.visitor(608)
	requireLines(t, "the login", jane.post("/login", "email", floodCustomer), "200 OK")
	link := f.mail(floodCustomer, `/enter\?\S+`)
	f.order(rival, http.MethodDelete, "/contacts/a-0000", "")
	requireLines(t, "the link", jane.post(link), "303")
	f.order(rival, http.MethodPatch, "/contacts/a-0001", `{"email": "other@flood.test"}`)
	requireLines(t, "her names", jane.get("/names"), "200 OK", "shop.example", "blog.example")

	code := regexp.MustCompile(`"code": ?("[^"]+")`).FindStringSubmatch(f.order(staff, http.MethodPost, "/domains/blog.example/transfer-code", ""))[1]
	f.order(rival, http.MethodPost, "/domains/blog.example/transfer", `{"code": `+code+`}`)
	f.mail(floodCustomer, `(?i)Subject:.*(transfer.*blog\.example|blog\.example.*transfer)`)

	requireLines(t, "the offer", jane.post("/names/shop.example/handover", "email", floodBuyer), "303")
	requireLines(t, "the acceptance", f.visitor(616).post(f.mail(floodBuyer, `/accept\?\S+`), holderForm()...), "200 OK")
	requireLines(t, "her former name", jane.get("/names/shop.example"), "404")
	requireLines(t, "her request for erasure", jane.post("/data/web-jane/erasure"), "303")

	dismiss := func(verb, list, want string) {
		file := filepath.Join(t.TempDir(), "flood.csv")
		noError(t, os.WriteFile(file, regexp.MustCompile(`(?m)^.*,(erasure|handover),.*\n`).ReplaceAll([]byte(list), nil), 0o600))
		requireLines(t, verb, c.MustCLI(verb, "dismiss", "--file", file, "--reason", "a flood"), want)
	}
	dismiss("abuse", c.MustCLI("abuse", "list", "--csv"), "Dismissed 20 of 20")
	dismiss("portal", c.MustCLI("portal", "list", "--all", "--csv"), "Dismissed 5000 of 5000")
	requireLines(t, "an application", f.visitor(600).post("/apply", holderForm("name", "free.example", "years", "1", "email", "late@flood.test")...), "200 OK")
	c.MustCLI("check")
}
