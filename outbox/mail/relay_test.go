package mail

import (
	"bytes"
	"io"
	"mime"
	netmail "net/mail"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/test/smtptest"
)

func TestTLSAndLoginAtTheRelay(t *testing.T) {
	for name, c := range map[string]struct {
		option smtptest.Option
		change func(*Relay)
		want   string
	}{
		"implicit TLS":   {smtptest.ImplicitTLS, func(r *Relay) { r.HasImplicitTLS = true }, ""},
		"AUTH LOGIN":     {smtptest.LoginOnly, func(*Relay) {}, ""},
		"no STARTTLS":    {smtptest.NoTLS, func(*Relay) {}, "does not offer STARTTLS"},
		"unknown CA":     {"", func(r *Relay) { r.CAFile = "" }, "set mail.ca_file"},
		"local relay":    {smtptest.Local, func(r *Relay) { r.HasNoTLS, r.User, r.PasswordFile = true, "", "" }, ""},
		"missing login":  {"", func(r *Relay) { r.User, r.PasswordFile = "", "" }, "530"},
		"wrong password": {"", func(r *Relay) { r.User = "other" }, "535"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			relay := smtptest.Start(t, c.option)
			m := newMailer(relay, "n1", &bytes.Buffer{})
			c.change(m.Transport.(*Relay))
			_, err := m.Test(t.Context(), "ops@nic.example", "")
			if mails := relay.Take(); (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) || (err == nil) != (len(mails) == 1) {
				t.Errorf("got %v and %d mails, want %q", err, len(mails), c.want)
			}
		})
	}
}

func TestAnotherParserReadsWhatWasMeant(t *testing.T) {
	t.Parallel()
	relay := smtptest.Start(t)
	m := newMailer(relay, "n1", &bytes.Buffer{})
	s, err := m.Transport.open(t.Context(), m.From)
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	long, file := strings.Repeat("例え ", 30)+"end", bytes.Repeat([]byte{0, 255, '\n', '.'}, 100)
	body := ".\n.leading dot\n" + strings.Repeat("ж=", 800) + "\n"
	for subject, want := range map[string]string{long: long, "a\r\nBcc: x@y.test": "a Bcc: x@y.test", "=?utf-8?q?other?=": "=\u2060?utf-8?q?other?="} {
		err := s.send(&message{
			from: m.From, to: Mailbox{"Eve\r\nBcc: <x@y.test>", "eve@mail.test"}, id: "1", language: "en", subject: subject, body: body,
			attachments: []Attachment{{"Rechnung ü.pdf", "application/pdf", file}, {"a.xml", "application/xml", []byte("<a/>")}},
		})
		mails := relay.Take()
		if err != nil || len(mails) != 1 {
			t.Fatal(err, mails)
		}
		got := mails[0]
		if got.Header["Subject"] != want || got.Header["Bcc"] != "" || got.Header["To"] != `"Eve Bcc: <x@y.test>" <eve@mail.test>` || got.Body != body ||
			!bytes.Equal(got.Attachments["Rechnung ü.pdf"], file) || string(got.Attachments["a.xml"]) != "<a/>" {
			t.Errorf("for %q the relay has %+v", subject, got)
		}
		for line := range strings.SplitSeq(got.Raw, "\r\n") {
			if len(line) > 78 {
				t.Errorf("the line is too long: %s", line)
			}
		}
	}
}

func FuzzHeaders(f *testing.F) {
	f.Add("Jane\r\nBcc: x@y.test", "jane@mail.test")
	f.Add("Müller, \"J\" =?", "jürg@bücher.test")
	f.Add(`Müller \ Söhne`, "a@b.test")
	f.Add("", "a@b.test>\r\nRCPT TO:<c@d.test")
	f.Fuzz(func(t *testing.T, text, typed string) {
		address, err := registry.ParseMailAddress(typed)
		if err != nil {
			address = "a@b.test"
		}
		m := &message{from: Mailbox{Address: "n@nic.example"}, to: Mailbox{text, address}, id: "1", language: "en", subject: text, body: "body"}
		content, err := m.encode(false)
		if err != nil {
			t.Fatal(err)
		}
		parsed, err := netmail.ReadMessage(bytes.NewReader(content))
		if err != nil {
			t.Fatal(err)
		}
		to, err := parsed.Header.AddressList("To")
		subject, _ := new(mime.WordDecoder).DecodeHeader(parsed.Header.Get("Subject"))
		body, _ := io.ReadAll(parsed.Body)
		if err != nil || len(to) != 1 || to[0].Address != address || len(parsed.Header) != 10 || subject != headerText(text) || string(body) != "body" {
			t.Errorf("%v: %q %q", err, parsed.Header, body)
		}
	})
}

func TestEveryKindHasEachBuiltInLanguage(t *testing.T) {
	all, err := loadTemplates("")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range append(kinds(), kind{name: kindTest}, kind{name: kindFindings}, kind{name: footer}) {
		if all["en"][k.name] == nil || all["de"][k.name] == nil {
			t.Errorf("%s lacks a template", k.name)
		}
	}
}

func TestOperatorsTemplates(t *testing.T) {
	for _, c := range []struct{ file, content, want string }{
		{"fr/test.txt", "Subject: Essai\r\n\r\nVoilà {{.Node}}\r\n", "Voilà n1\r\n\r\n-- \r\nExample Registry"},
		{"fr/tset.txt", "Subject: a\n\nb", "fr/tset.txt is no template"},
		{"fr/expiry.txt", "Subject: a\n\n{{range .Items}}{{.Surname}}{{end}}", "Surname"},
		{"fr/test.txt", "Subject: a\nBcc: b\n\nc", "begins with one line"},
		{"it/test.txt", "Subject: a\n\nb", `no templates in the language`},
	} {
		dir, out := t.TempDir(), t.TempDir()
		_ = os.Mkdir(filepath.Join(dir, filepath.Dir(c.file)), 0o700)
		_ = os.WriteFile(filepath.Join(dir, c.file), []byte(c.content), 0o600)
		m := &Mailer{NodeID: "n1", Transport: Directory(out), From: Mailbox{"Example Registry", "n@nic.example"}, Language: "en", TemplateDir: dir}
		var got []byte
		if _, err := m.Test(t.Context(), "ops@nic.example", "fr"); err != nil {
			got = []byte(err.Error())
		} else if files, _ := filepath.Glob(filepath.Join(out, "*.eml")); len(files) == 1 {
			got, _ = os.ReadFile(files[0])
		}
		if !strings.Contains(string(got), c.want) {
			t.Errorf("%s: got %q, want %q", c.file, got, c.want)
		}
	}
}
