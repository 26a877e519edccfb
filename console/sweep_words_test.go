package console_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// engineersWords are what a clerk must not have to read.
var engineersWords = map[string]*regexp.Regexp{
	"a flag":         regexp.MustCompile(`(^|[\s("])--[a-z][a-z-]+`),
	"a command line": regexp.MustCompile(`\bcadastre [a-z]+`),
	"a ROID":         regexp.MustCompile(`\bROIDs?\b|\bRoid\b|\b\w+-(EXAMPLE|TEST|CADASTRE)\b`),
	"a field of the program": regexp.MustCompile(`\b[a-z]+(_[a-z]+)+[=:]|\b[a-z]+(_[a-z]+)*_(ms|minor|seconds)\b|` +
		`\b([A-Z][a-z]+)+(Ms|Minor|At)\b|\b[A-Z][a-z]+:[a-z\d"]`),
	"a raw timestamp":          regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d`),
	"the number of a standard": regexp.MustCompile(`\bRFC ?\d+`),
	"a path in a checkout":     regexp.MustCompile(`\bdocs/\w+`),
}

// readText returns the main part's text without what is there to be copied or typed: folded command
// lines, documents and the values of fields. It also leaves out an identifier that stands
// under its own name.
func readText(within *html.Node) string {
	var b strings.Builder
	for n := range within.ChildNodes() {
		label := attribute(n, "data-label")
		if n.Data == "dd" && n.PrevSibling != nil {
			label = textOf(n.PrevSibling)
		}
		switch {
		case n.Type == html.TextNode:
			b.WriteString(n.Data)
		case n.Data == "nav", n.Data == "textarea", n.Data == "pre", label == "Registry ID", label == "Application":
		default:
			b.WriteString(" " + readText(n))
		}
	}
	return b.String()
}

// clerk reads pages as somebody who is no engineer, and reports each fault once.
type clerk struct {
	t    *testing.T
	seen map[string]bool
}

func (c *clerk) isFirst(parts ...string) bool {
	key := strings.Join(parts, " ")
	defer func() { c.seen[key] = true }()
	return !c.seen[key]
}

func (c *clerk) read(v view, p *page) {
	// The reason that the dev cluster gives is a user's text, and the setting explains its own name.
	text := strings.NewReplacer("cadastre dev", "", "ROID suffix", "", "identifiers (ROIDs)", "").Replace(strings.Join(strings.Fields(readText(p.root)), " "))
	for what, pattern := range engineersWords {
		for _, at := range pattern.FindAllStringIndex(text, -1) {
			if c.isFirst(v.route, text[at[0]:at[1]]) {
				c.t.Errorf("%s reads %s at %s: %s", v.person, what, p.URL.RequestURI(), text[max(0, at[0]-70):min(len(text), at[1]+50)])
			}
		}
	}
	isOperators := strings.HasPrefix(v.route, "/cluster/") || strings.HasPrefix(v.route, "/login") // their steps are on a machine
	for _, pre := range elements(p.root, "pre") {
		if strings.HasPrefix(textOf(pre), "cadastre ") && pre.Parent.Data != "details" && !isOperators && c.isFirst(v.route, "pre") {
			c.t.Errorf("%s: a command line is not folded away: %s", p.URL.RequestURI(), textOf(pre))
		}
	}
	for _, cell := range elements(p.root, "td") {
		const mostChars = 300
		if len(textOf(cell)) > mostChars && len(elements(cell, "details")) == 0 && c.isFirst(v.route, "cell") {
			c.t.Errorf("%s: a cell has a long text: %s", p.URL.RequestURI(), textOf(cell))
		}
	}
}

// press presses each button of a page that changes nothing: those for ticked rows, with the first row
// ticked, and the one that shows a preview.
func (c *clerk) press(v view, p *page) {
	var tick []string
	if at := slices.IndexFunc(elements(p.root, "input"), func(n *html.Node) bool { return attribute(n, "name") == "key" }); at >= 0 {
		tick = []string{"key", attribute(elements(p.root, "input")[at], "value")}
	}
	for _, button := range elements(p.root, "button") {
		var next *page
		switch target := attribute(button, "formaction"); {
		case target != "" && tick != nil && c.isFirst(v.person, v.route, target):
			if next = p.press(button, tick...); !isConfirmable(next) && strings.Contains(next.Text, showChanges) {
				next = next.submit(showChanges)
			}
		case textOf(button) == showChanges && !isConfirmable(p) && c.isFirst(v.person, v.route, "preview"):
			next = p.press(button)
		default:
			continue
		}
		if next.Status == http.StatusForbidden || next.Status == http.StatusNotFound {
			c.t.Errorf("%s is led by %q at %s to: %s", v.person, textOf(button), p.URL.RequestURI(), next.Text)
		} else if !isConfirmable(next) && !explainsItself(next) {
			c.t.Errorf("%s comes by %q at %s to a dead end: %s", v.person, textOf(button), p.URL.RequestURI(), next.Text)
		}
		c.read(v, next)
	}
}

func isConfirmable(p *page) bool { return strings.Contains(p.Body, `name="_do"`) }

// explainsItself reports whether a form that cannot be confirmed says why, or is a page of another kind.
func explainsItself(p *page) bool {
	for n := range p.root.Descendants() {
		switch class := attribute(n, "class"); {
		case attribute(n, "role") == "alert" && !hasAttribute(n, "hidden"):
			return true
		case class == "preview":
			return textOf(n) != "What will change Nothing is done yet"
		}
	}
	return !strings.Contains(p.Body, `id="change"`)
}

// checkAsClerk reads every view, and follows its buttons to a form that can be confirmed or that
// explains itself.
func checkAsClerk(t *testing.T, views []view) {
	c := &clerk{t: t, seen: map[string]bool{}}
	for _, v := range views {
		c.read(v, v.page)
		if !isConfirmable(v.page) && !strings.Contains(v.Text, showChanges) && !explainsItself(v.page) {
			t.Errorf("%s comes to a dead end at %s: %s", v.person, v.URL.RequestURI(), v.Text)
		}
		c.press(v, v.page)
	}
}

func TestEngineersWordsAreRecognised(t *testing.T) {
	for what, text := range map[string]string{
		"a flag": "use --former", "a command line": "see: cadastre billing requests", "a ROID": "Registered as DC8_0-EXAMPLE",
		"a field of the program": "none → is_given=true", "a raw timestamp": "requested at 2027-01-05T22:22:01Z",
		"the number of a standard": "a hyphen (RFC 1123 section 2.1)", "a path in a checkout": "see docs/staff/console.md",
	} {
		if pattern := engineersWords[what]; !pattern.MatchString(text) || pattern.MatchString("Cadastre has xn--bcher-kva.example since 5 Jan 2027, 22:22.") {
			t.Errorf("%s is not told from ordinary words", what)
		}
	}
}
