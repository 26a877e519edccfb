package console_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/console"
)

// formsWithoutTrial are the routes whose previews cannot be tried, each with its reason.
func formsWithoutTrial() map[string]string {
	return map[string]string{
		"/cluster/leader":                   "Raft hands leadership over, outside the state machine",
		"/cluster/admit":                    "only the call can make a join token, and no rule refuses one",
		"/cluster/nodes/{node}/certificate": "the node judges the certificate, which is pasted below the preview",
		"/reports/{tld}/months/send":        "ICANN answers",
		"/test/afresh":                      "the test registry is another process",
		"/contacts/{name}/export":           "it only shows personal data, and puts that on record",
		"/portal-requests/{id}/show":        "it only shows personal data, and puts that on record",
	}
}

const withoutTrial = "This cannot be tried beforehand"

// checkTried fails for a preview that has no trial, unless its route is one of formsWithoutTrial.
// The client calls it for every page of every test.
func (p *page) checkTried() {
	if !strings.Contains(p.Text, withoutTrial) {
		return
	}
	listed := http.NewServeMux()
	for route := range formsWithoutTrial() {
		listed.Handle(route, http.NotFoundHandler())
	}
	if _, route := listed.Handler(&http.Request{URL: p.URL}); route == "" {
		p.client.t.Errorf("the preview at %s has no trial: give its plan Commands or Try, or list it in formsWithoutTrial", p.URL)
	}
}

// TestEveryFormHasATrialOrAReason reads the source, because some forms offer their button only in a
// rare state. A plan without Do executes its Commands, and those are always tried.
func TestEveryFormHasATrialOrAReason(t *testing.T) {
	untried := functionsWithUntriedPlans(t)
	for route := range formsWithoutTrial() {
		function := console.FunctionOfForm(route)
		if !untried[function] {
			t.Errorf("%s has a trial, or no form: take it out of formsWithoutTrial", route)
		}
		delete(untried, function)
	}
	for function := range untried {
		t.Errorf("%s gives a plan Do, but neither Commands nor Try: add one, or list its route in formsWithoutTrial", function)
	}
}

func functionsWithUntriedPlans(t *testing.T) map[string]bool {
	paths, err := filepath.Glob("*.go")
	must(t, err)
	untried := map[string]bool{}
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		must(t, err)
		for _, declaration := range file.Decls {
			function, isFunction := declaration.(*ast.FuncDecl)
			if set := fieldsSetIn(declaration); isFunction && set["Do"] && !set["Commands"] && !set["Try"] {
				untried[function.Name.Name] = true
			}
		}
	}
	return untried
}

func fieldsSetIn(code ast.Node) map[string]bool {
	set := map[string]bool{}
	for n := range ast.Preorder(code) {
		switch n := n.(type) {
		case *ast.KeyValueExpr:
			set[fmt.Sprint(n.Key)] = true
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				if field, isField := target.(*ast.SelectorExpr); isField {
					set[field.Sel.Name] = true
				}
			}
		}
	}
	return set
}

// refusesAt fails unless the page offers no confirmation, and marks just this field.
func (p *page) refusesAt(name string) *page {
	p.client.t.Helper()
	var marked []string
	for n := range p.root.Descendants() {
		if attribute(n, "aria-invalid") == "true" {
			marked = append(marked, attribute(n, "name"))
		}
	}
	if p.buttonNamed("_do") != nil || !slices.Equal(marked, []string{name}) {
		p.client.t.Errorf("%s marks %q, want %q and no button: %s", p.URL, marked, name, p.Text)
	}
	return p
}

func TestPreviewShowsARefusalAtItsField(t *testing.T) {
	s := sample(t)
	manager := s.as(t, "manager-a")
	manager.order("domain/renew", "name", "meadow.example", "years", "10").refusesAt("years")
	manager.order("domain/create", "name", "tried-1.example\ntried-2.example", "registrant", "holder-b").refusesAt("registrant").lacks("Bert Hidden")
	manager.order("domain/new", "name", "tried-1.example", "registrant", "holder-a", "ns", "ns1 ns2").refusesAt("ns")
	manager.get("/registrars/registrar-a/webhooks/new").submit(showChanges, "name", "shop", "url", "https://user:word@hooks.invalid/").refusesAt("url")
	s.as(t, "support").get("/abuse/new").submit(showChanges, "name", "tried-1.example", "details", "A false page").refusesAt("name")
}

func TestOrderOfSeveralCommandsIsTriedWholeAndLeavesNothing(t *testing.T) {
	s := sample(t)
	manager := s.as(t, "manager-a")
	preview := manager.order("domain/new", "name", "whole.example", "ns", "ns1.whole.invalid",
		"person", "Eva Lund", "city", "Ghent", "cc", "BE", "email", "eva@mail.invalid")
	preview.has("Register whole.example").lacks("untried")
	manager.get("/hosts/ns1.whole.invalid").is(http.StatusNotFound)
	manager.get("/domains/whole.example").is(http.StatusNotFound)
	preview.submit("Register").has("Registered whole.example")
}

func TestListLeavesOutWhatWouldBeRefused(t *testing.T) {
	s := sample(t)
	s.epp(t, "registrar-a", "create", "domain", "short-term.example")
	s.epp(t, "registrar-a", "create", "domain", "long-term.example", "--period", "10y")
	preview := s.as(t, "manager-a").order("domain/renew", "name", "short-term.example\nlong-term.example", "years", "1")
	preview.has("Renew 1 name for").lacks(`value="long-term.example"`)
	preview.submit("Renew").has("Renewed 1 of 2 names", "Left out. The registration")
}

func TestPreviewOfATransferIsTheSameForEveryCode(t *testing.T) {
	s := sample(t)
	const code = "Xk3!p9Qz-Lm27vB#r8Tw"
	s.epp(t, "registrar-a", "create", "domain", "guessed.example", "--auth", code)
	manager := s.as(t, "manager-b")
	previewWith := func(code string) string {
		return manager.get("/do/domain/transfer?preview=1&name=guessed.example&code=" + url.QueryEscape(code)).has("checked when you confirm").Text
	}
	if right, wrong := previewWith(code), previewWith("a wrong guess"); right != wrong {
		t.Errorf("the preview tells the right code from a wrong one:\n%s\n%s", right, wrong)
	}
}

func TestSpaceAroundAnEntryDoesNotSpoilTheConfirmation(t *testing.T) {
	preview := sample(t).as(t, "operator").get("/new/registrar").submit(showChanges, "id", "spaced", "name", "Spaced Ltd ", "currency", "EUR")
	preview.submit("Add", "reason", "new").has("Give this EPP password")
}

// BenchmarkPreview measures the processor time that a node spends on a preview with its trial and
// its page.
func BenchmarkPreview(b *testing.B) {
	s := newSite(b, 1)
	manager, support := s.as(b, "manager-a"), s.as(b, "support")
	var all []string
	for i := range 1000 {
		all = append(all, fmt.Sprintf("name-%d.example", i))
	}
	names := strings.Join(all, "\n")
	free := strings.ReplaceAll(names, "name-", "new-")
	manager.order("domain/create", "name", names, "registrant", "holder-a").submit("Register").has("Registered 1,000 of")
	for _, c := range []struct {
		name  string
		form  *page
		pairs []string
		limit time.Duration
	}{
		{"command", support.get("/abuse/new"), []string{"name", all[0], "details", "A false page"}, 20 * time.Millisecond},
		{"order", manager.get("/do/domain/renew"), []string{"name", all[0]}, 20 * time.Millisecond},
		{"order of 1000", manager.get("/do/domain/renew"), []string{"name", names}, 300 * time.Millisecond},
		{"registration of 1000", manager.get("/do/domain/create"), []string{"name", free, "registrant", "holder-a"}, 300 * time.Millisecond},
		{"transfer of 1000", support.get("/domains/transfer"), []string{"names", names, "to", "registrar-b"}, 300 * time.Millisecond},
	} {
		b.Run(c.name, func(b *testing.B) {
			before := processorTime(b, s.info.Nodes[0].PID)
			for b.Loop() {
				if preview := c.form.submit(showChanges, c.pairs...).lacks("untried"); preview.buttonNamed("_do") == nil {
					b.Fatal(preview.Text)
				}
			}
			each := (processorTime(b, s.info.Nodes[0].PID) - before) / time.Duration(b.N)
			b.ReportMetric(float64(each)/float64(time.Millisecond), "cpu-ms/op")
			if each > c.limit {
				b.Errorf("a preview takes %v of processor time, want at most %v", each, c.limit)
			}
		})
	}
}

// processorTime returns what a process has used so far. Linux counts it in hundredths of a second.
func processorTime(b *testing.B, pid int) (used time.Duration) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		b.Skip("this needs the /proc of Linux")
	}
	const userTime = 13
	for _, field := range strings.Fields(string(stat))[userTime : userTime+2] {
		ticks, err := strconv.Atoi(field)
		must(b, err)
		used += time.Duration(ticks) * 10 * time.Millisecond
	}
	return used
}
