package console_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode"
)

// The letters that stand for a to z.
const cyrillic, hebrew = "абцдефгхийклмнопярстувшжъз", "אבצדעףגהיזכלמנופקרסתובשחיז"

// respell writes English in another alphabet, but for what is in braces. That makes a translation which
// stays complete as texts are added, and in which every Latin word shows what no catalogue reaches.
func respell(alphabet, text string) string {
	return regexp.MustCompile(`(?s)^Subject:|\{\{.*?\}\}|\{\w+\}|\\.|[A-Za-z]`).ReplaceAllStringFunc(text, func(found string) string {
		switch {
		case len(found) > 1:
			return found
		case found[0] < 'a':
			return string(unicode.ToUpper([]rune(alphabet)[found[0]-'A']))
		}
		return string([]rune(alphabet)[found[0]-'a'])
	})
}

func bg(english string) string { return respell(cyrillic, english) }

// translate adds a language to a directory of texts or of mail templates.
func translate(t *testing.T, dir, language, alphabet string) {
	files, err := filepath.Glob(filepath.Join(dir, "en", "*"))
	must(t, err)
	must(t, os.Mkdir(filepath.Join(dir, language), 0o700))
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(t, err)
		text := respell(alphabet, string(content))
		if filepath.Ext(file) == ".toml" {
			text = strings.Replace(string(content), "English", map[string]string{"bg": "Български", "he": "עברית"}[language], 1)
			text = regexp.MustCompile(`= ".*`).ReplaceAllStringFunc(text, func(value string) string { return respell(alphabet, value) })
		}
		must(t, os.WriteFile(filepath.Join(dir, language, filepath.Base(file)), []byte(text), 0o600))
	}
}

// nationalStory is the registry of .бг, in Bulgarian.
type nationalStory struct {
	*portalStory
	dir string
}

func (p *nationalStory) file(name, content string) string {
	must(p.t, os.WriteFile(filepath.Join(p.dir, name), []byte(content), 0o600))
	return filepath.Join(p.dir, name)
}

func (p *nationalStory) restartWith(change func(config string) string) {
	node := p.info.Nodes[0]
	config, err := os.ReadFile(node.Config)
	must(p.t, err)
	must(p.t, os.WriteFile(node.Config, []byte(change(string(config))), 0o600))
	must(p.t, p.KillNode(p.t.Context(), node.ID))
	must(p.t, p.StartNode(p.t.Context(), node.ID))
}

func newNationalStory(t *testing.T) *nationalStory {
	p := &nationalStory{newPortalStory(t), t.TempDir()}
	texts, templates := filepath.Join(p.dir, "texts"), filepath.Join(p.dir, "templates")
	p.run(t, "portal", "texts", texts)
	p.run(t, "mail", "templates", templates)
	translate(t, texts, "bg", cyrillic)
	translate(t, texts, "he", hebrew)
	translate(t, templates, "bg", cyrillic)
	wantMatch(t, p.run(t, "portal", "texts", "--check", texts), "bg is complete")
	p.restartWith(strings.NewReplacer(
		"[portal]\n", fmt.Sprintf("[portal]\ntext_dir = %q\nlanguage = 'bg'\ntime_zone = 'Europe/Sofia'\n", texts),
		"[mail]\n", fmt.Sprintf("[mail]\ntemplate_dir = %q\nlanguage = 'bg'\n", templates), "Example Registry", "Регистър").Replace)
	p.openPortal(t, "enabled = false")
	policy := p.run(t, "tld", "model", "country", "бг", "--server", "a.nic.invalid", "--server", "b.nic.invalid")
	for key, value := range map[string]string{
		"idn_tables": "['bg']", "registrant_countries": "['BG']", "auto_renew": "false", "expiry_grace_days": "30", "expiry_notices": "[30]",
		"complaint_uri": "'https://nic.invalid/'", "registrants": "['expiry']",
	} {
		policy = regexp.MustCompile(`(?m)^`+key+` = .*`).ReplaceAllString(policy, key+" = "+value)
	}
	p.run(t, "tld", "apply", "--yes", "-f", p.file("policy.toml", withTable(policy, "portal", "enabled = true\napplications = true\npayment = 'По банков път.'")))
	p.run(t, "registrar", "set", "nic", "--name", "Регистър", "--add-tld", "бг")
	p.call("Emulation.setUserAgentOverride", params{"userAgent": "test", "acceptLanguage": "bg"})
	return p
}

// requireNoEnglish allows codes in capitals, such as EUR, and the ids of contacts.
func (p *nationalStory) requireNoEnglish(what, text string) {
	p.t.Helper()
	text = regexp.MustCompile(`English|Deutsch|\bw[a-z0-9]{10}\b|https://\S+`).ReplaceAllString(text, "")
	if found := regexp.MustCompile(`\S*([a-z]|ICANN|XN--|UTC)\S*`).FindAllString(text, -1); found != nil {
		p.t.Errorf("%s shows %q:\n%s", what, found, text)
	}
}

// reads looks at all that a person or a screen reader gets of the page.
func (p *nationalStory) reads(name string, texts ...string) {
	p.t.Helper()
	p.has(texts...)
	p.requireNoEnglish(name, evaluate[string](p.browser, `[document.title, document.body.innerText,
		...[...document.querySelectorAll("input:not([type=hidden]), textarea, [aria-label]")].map(e => e.ariaLabel ?? e.value),
		...[...document.querySelectorAll("a[href*=icann]")].map(() => "ICANN")].join("\n")`))
	p.shoot("national-" + name)
}

// readsMail waits for a mail with the text, and returns its first link.
func (p *nationalStory) readsMail(text string) (link string) {
	p.t.Helper()
	eventually(p.t, "a mail with "+text, func() bool {
		p.inbox = append(p.inbox, p.relay.Take()...)
		for _, m := range p.inbox {
			if strings.HasPrefix(m.To[0], "1@") && strings.Contains(m.Body, text) {
				p.requireNoEnglish("a mail", m.Header["Subject"]+"\n"+m.Body)
				link = regexp.MustCompile(`https://\S+`).FindString(m.Body)
				return true
			}
		}
		return false
	})
	return link
}

// TestStoryNationalRegistry shows the public of a registry with its own alphabet no English word and no xn--.
func TestStoryNationalRegistry(t *testing.T) {
	t.Parallel()
	needPrograms(t, "pdftotext")
	p := newNationalStory(t)
	p.resize(800, 600)
	p.getsName()
	p.managesName()
	p.looksUp()
	p.getsInvoice(t)
	p.run(t, "clock", "set", "2028-03-01T00:00:00Z")
	p.readsMail(bg("Status: Active"))
	p.run(t, "clock", "set", "2028-04-12T00:00:00Z")
	p.readsMail("2028-04-15 12:41 EEST")
	p.open("/names?lang=bg")
	p.reads("expired", bg("Expired; unless it is renewed by 15 April 2028, 12:41")+" EEST")
	p.as(t, "support").get("/domains/xn--90at3a4b.xn--90ae").has("Expired; can be renewed until 15 Apr 2028")

	// A node without the site needs none of its files.
	p.restartWith(func(config string) string {
		return withTable(config, "portal", "name = 'Регистър'\nlogo = 'absent.svg'\ntext_dir = 'absent'\nlanguage = 'bg'")
	})
	p.open(p.rdapURL() + "lookup?name=хляб.бг")
	p.has("хляб.бг Status Expired")
}

func (p *nationalStory) rdapURL() string {
	return "https://" + strings.TrimSuffix(strings.TrimPrefix(p.info.Nodes[0].RDAP, "https://"), "/") + "/"
}

func (p *nationalStory) getsName() {
	p.open("/")
	p.enter("q", "я")
	p.reads("too-short", bg("It is too short"))
	p.enter("q", "сыр")
	p.reads("foreign-letter", bg("that is not allowed here"))
	p.enter("q", "хляб")
	p.reads("search", "хляб.бг "+bg("Available"))
	p.click(bg("Apply"))
	for name, value := range map[string]string{"person": "Пекарна", "street": "Липа 3", "voice": "+359 2 1234567", "email": "1@поща.тест"} {
		p.fill(name, value)
	}
	p.fill("country", "DE")
	p.enter("city", "София")
	p.reads("refused", bg("must be in: България"))
	p.fill("country", "BG")
	p.enter("city", "София")
	p.reads("applied")
	p.open(p.readsMail(bg("Somebody has applied")))
	p.reads("confirm", "България", "1@поща.тест")
	p.click(bg("Confirm the application"))
	p.reads("confirmed")
	p.readsMail(bg("We have your application"))
	p.run(p.t, "portal", "approve", p.waitingRequest(p.t))
	p.readsMail(bg("is now registered to you"))
}

func (p *nationalStory) managesName() {
	p.open("/login")
	p.enter("email", "1@поща.тест")
	p.open(p.readsMail("/enter?"))
	p.reads("enter")
	p.click(bg("Log in"))
	p.reads("names")
	p.click("хляб.бг")
	p.click(bg("Name servers"))
	p.fill("servers", "едно.хостинг.тест")
	p.click(bg("Save"))
	p.reads("one-server", bg("2 to 13 name servers"))
	p.fill("servers", "едно.хостинг.тест\nдве.хостинг.тест")
	p.click(bg("Save"))
	p.reads("name", "две.хостинг.тест")
	p.readsMail(bg("The name servers were changed"))
	for _, start := range []string{evaluate[string](p.browser, "location.pathname"), "/data"} {
		p.open(start)
		for _, path := range evaluate[[]string](p.browser, `[...document.querySelectorAll("header nav a[aria-current], .links a:not([href$=download])")].map(a => a.pathname)`) {
			p.open(path)
			p.reads(filepath.Base(path))
		}
	}
	p.open("/report")
	p.fill("category", "phishing")
	p.fill("details", "Измама.")
	p.reads("report")
	p.enter("name", "хляб.бг")
	p.reads("reported", "хляб.бг")
	p.open("/nothing")
	p.reads("not-found")
}

func (p *nationalStory) looksUp() {
	p.open("/?q=хляб")
	p.reads("taken", bg("It is registered already"))
	p.click("хляб.бг")
	p.reads("lookup", bg("16 March 2027, 11:41")+" EET", "България", bg("Report inaccurate data"))
	p.sees("lookup")
	p.click(bg("Terms of service"))
	p.reads("terms")
	p.open(p.rdapURL())
	p.enter("name", "мляко.бг")
	p.reads("rdap-absent", bg("is not registered here"))
	p.enter("name", "хляб.бг")
	p.reads("rdap-lookup", "едно.хостинг.тест")
	p.click("עברית")
	p.reads("right-to-left", "בולגריה")
	p.sees("right-to-left")
	if direction := evaluate[string](p.browser, "getComputedStyle(document.body).direction"); direction != "rtl" {
		p.t.Errorf("Hebrew runs %s", direction)
	}
}

func (p *nationalStory) getsInvoice(t *testing.T) {
	p.run(t, "billing", "settings", "-f", p.file("billing.toml", `language = 'bg'
text_dir = 'texts'
seller = {name = 'Регистър', street = ['Липа 1'], city = 'София', country = 'BG', tax_number = 'BG123456789', registration_number = '123456789'}
tax = {category = 'S', rate = '20'}`))
	p.run(t, "billing", "settings", "-f", p.file("billing.toml", p.run(t, "billing", "settings")))
	for _, id := range []string{"registrar-a", "registrar-b"} {
		p.run(t, "billing", "details", id, "--name", "Домейни", "--street", "Липа 2", "--city", "София", "--country", "BG")
	}
	p.run(t, "clock", "set", "2027-04-02T00:00:00Z")
	p.run(t, "billing", "close", "--month", "2027-03")
	p.run(t, "billing", "invoices", "--out", p.dir)
	text, err := exec.CommandContext(t.Context(), "pdftotext", filepath.Join(p.dir, "000001.pdf"), "-").Output()
	must(t, err)
	wantMatch(t, string(text), bg("Registration, 1 year"))
	p.requireNoEnglish("the invoice", regexp.MustCompile(`registrar-a|\.example|\.test`).ReplaceAllString(string(text), ""))
}
