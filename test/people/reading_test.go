package people

import (
	"fmt"
	"html"
	"io"
	"io/fs"
	"maps"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/test/await"
)

const (
	public = "the public"
	// maxPages is how many pages one visitor of the site reads.
	maxPages = 25
)

func (s *story) readEverywhere() {
	s.readAsPublic()
	for _, who := range []string{registrarA, registrarB, staff} {
		s.readAPI(who)
	}
	s.readEPP()
	for _, line := range []string{"audit --limit 10000", "disclosure log", "disclosure request list --all", "mail list", "portal list --all", "abuse list", "case list --all", "contact erasures"} {
		s.judge(staff, line, s.MustCLI(append(strings.Fields(line), "--json")...))
	}
	s.readFiles()
}

func (s *story) readAsPublic() {
	rdap := &http.Client{Transport: &http.Transport{TLSClientConfig: s.anonymous}, Timeout: time.Minute}
	defer rdap.CloseIdleConnections()
	ask := func(path, question string) {
		s.judge(public, "RDAP "+path, s.answer(rdap.Get(strings.TrimSuffix(s.n1.RDAP, "/")+path)).body)
		conn, err := net.DialTimeout("tcp", s.n1.WHOIS, time.Minute)
		s.require(err)
		defer conn.Close()
		s.require(conn.SetDeadline(time.Now().Add(time.Minute)))
		_, err = fmt.Fprintf(conn, "%s\r\n", question)
		s.require(err)
		reply, err := io.ReadAll(conn)
		s.require(err)
		s.judge(public, "WHOIS "+question, string(reply))
	}
	for _, n := range s.names {
		ask("/domain/"+n.text, n.text)
		s.judge(public, "the lookup of "+n.text, s.newBrowser().open("/lookup?name="+n.text).body)
	}
	for _, c := range s.contacts {
		ask("/entity/"+c.id, "contact "+c.id)
	}
}

// readAPI asks for everything that staff can list, whoever reads.
func (s *story) readAPI(who string) {
	paths := strings.Fields("/events?limit=1000 /domains?limit=1000 /contacts?limit=1000 /bank-payments?all=true /mail/notices /erasures /invoices /payment-requests /work")
	for _, id := range []string{registrarA, registrarB, house} {
		paths = append(paths, "/registrars/"+id+"/messages?limit=1000", "/registrars/"+id+"/ledger?limit=1000")
	}
	for _, c := range s.contacts {
		paths = append(paths, "/contacts/"+c.id, "/contacts/"+c.id+"/history", "/payment-requests?contact="+c.id)
	}
	for _, n := range s.names {
		paths = append(paths, "/domains/"+n.text, "/domains/"+n.text+"/history")
	}
	for _, p := range s.people {
		paths = append(paths, "/search?q="+url.QueryEscape(p.fullName()))
	}
	for _, path := range []string{"/cases?all=true", "/abuse-reports", "/portal-requests?all=true"} {
		paths = append(paths, path)
		for _, item := range list[struct{ ID string }](s.node, path) {
			paths = append(paths, strings.TrimSuffix(path, "?all=true")+"/"+item.ID)
		}
	}
	for _, invoice := range list[struct{ Number string }](s.node, "/invoices") {
		paths = append(paths, "/registrars/house/invoices/"+invoice.Number, "/registrars/house/invoices/"+invoice.Number+"/ubl")
	}
	for _, path := range paths {
		a := s.call(who, "GET "+path, nil)
		if !slices.Contains([]int{http.StatusOK, http.StatusForbidden, http.StatusNotFound}, a.status) {
			s.t.Fatalf("%s reads %s: status %d: %s", who, path, a.status, a.body)
		}
		s.judge(who, path, a.body)
	}
}

func (s *story) readEPP() {
	info := s.Info()
	for _, r := range info.Registrars {
		config, err := eppclient.LoadTLS(info.CA, r.Cert, r.Key)
		s.require(err)
		client, err := eppclient.Dial(s.t.Context(), eppclient.Config{Address: s.n1.EPP, TLS: config, Timeout: time.Minute})
		s.require(err)
		s.require(client.Login(s.t.Context(), r.ID, r.Password))
		send := func(body eppxml.Body) string {
			frame, err := client.Exchange(s.t.Context(), eppxml.AppendCommand(nil, &eppxml.Command{Body: body, ClTRID: "story"}))
			s.require(err)
			s.judge(r.ID, fmt.Sprintf("EPP %T%[1]v", body), string(frame))
			return string(frame)
		}
		for _, c := range s.contacts {
			send(&eppxml.ContactInfo{ID: c.id})
		}
		for _, n := range s.names {
			send(&eppxml.DomainInfo{Name: n.text, Hosts: eppxml.HostsAll})
		}
		for head := regexp.MustCompile(`<msgQ [^>]*id="([^"]+)"`); s.counts["messages"] < 2000; s.counts["messages"]++ {
			found := head.FindStringSubmatch(send(&eppxml.Poll{Op: eppxml.PollRequest}))
			if found == nil {
				break
			}
			send(&eppxml.Poll{Op: eppxml.PollAck, MsgID: found[1]})
		}
		s.require(client.Close())
	}
}

// readFiles reads the exports, a deposit and the node's log.
func (s *story) readFiles() {
	plain, personal := s.t.TempDir(), s.t.TempDir()
	s.MustCLI("export", "--out", filepath.Join(plain, "tables"))
	s.MustCLI("export", "--out", filepath.Join(personal, "tables"), "--personal", "--reason", "an audit")
	s.MustCLI("escrow", "write", "example", "--out", personal, "--plain", "--all-registrars")
	for who, dir := range map[string]string{public: plain, staff: personal} {
		s.require(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				s.judge(who, "the file "+entry.Name(), s.read(path))
			}
			return err
		}))
	}
	s.judge(public, "the node's log", s.read(s.n1.Log))
}

// visitSite logs in with each address, follows the links, and asks for a stranger's data.
func (s *story) visitSite() {
	addresses, link := map[string]bool{}, regexp.MustCompile(`href="(/(?:names|data|payments)[^"#]*)`)
	for _, c := range s.liveContacts() {
		addresses[c.email] = true
	}
	for _, address := range slices.Sorted(maps.Keys(addresses)) {
		b := s.newBrowser()
		_, a := b.postAndConfirm("/login", url.Values{"email": {address}}, "/enter")
		s.hold(a.status == http.StatusSeeOther, "own", "%s cannot log in", address)
		paths := []string{"/data/" + pick(s, s.liveContacts()).id + "/download", "/data", "/payments", "/names"}
		for i := 0; i < min(len(paths), maxPages); i++ {
			page := b.open(paths[i]).body
			s.judge(address, "the page "+paths[i], page)
			for _, found := range link.FindAllStringSubmatch(page, -1) {
				if path := html.UnescapeString(found[1]); !slices.Contains(paths, path) && !strings.Contains(path, "lang=") {
					paths = append(paths, path)
				}
			}
		}
		s.judgeRights(b, address)
		s.counts["logins"]++
	}
}

// readMessages reads what was sent as mail and to the webhook. No erasure reaches that, so only see applies.
func (s *story) readMessages() {
	recipient := regexp.MustCompile(`(?m)^To:[^@]*?([\w.-]+@[\w.-]+)`)
	for file := range s.mail() {
		content := s.read(file)
		to := strings.ToLower(recipient.FindStringSubmatch(content)[1])
		s.holdNone(s.lacking(s.markersIn(content), s.known[to]), "see", "%s gets %q", to, regexp.MustCompile(`Subject: .*`).FindString(content))
		s.counts["mails"]++
	}
	s.must(registrarA, "POST /domains", object{"name": "last.example", "registrant": "agency"})
	var delivered []string
	await.True(s.t, 2*time.Minute, "the webhook has the last event", func() bool {
		delivered = nil
		for body := range s.deliveries.Range {
			delivered = append(delivered, body.(string))
		}
		return slices.ContainsFunc(delivered, func(body string) bool { return strings.Contains(body, "last.example") })
	})
	s.holdNone(s.lacking(s.markersIn(delivered), nil), "see", "the webhook gets")
	s.counts["deliveries"] = len(delivered)
}
