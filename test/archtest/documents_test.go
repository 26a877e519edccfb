package archtest_test

import (
	"go/ast"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

const repository = "../.."

// anchors are what links to the headings of a page end with, by the title of the heading.
func anchors(t *testing.T, page string) map[string]string {
	t.Helper()
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{}
	code := regexp.MustCompile("(?ms)^```.*?^```")
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(code.ReplaceAllString(string(data), ""), -1) {
		all[heading[1]] = strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case r == '-' || r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r):
				return unicode.ToLower(r)
			default:
				return -1
			}
		}, heading[1])
	}
	return all
}

// movedPage is what the pages say that are kept only because released messages name them.
const movedPage = "This page has moved."

// manualPages returns the paths of all pages under docs.
func manualPages(t *testing.T) (pages []string) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(repository, "docs"), func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			pages = append(pages, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// TestContentsListEveryPage checks that the manual's contents link to every page, except for those
// that only say where a page has moved.
func TestContentsListEveryPage(t *testing.T) {
	docs := filepath.Join(repository, "docs")
	contents, err := os.ReadFile(filepath.Join(docs, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range manualPages(t) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimPrefix(filepath.ToSlash(page), filepath.ToSlash(docs)+"/")
		if name != "README.md" && !strings.Contains(string(text), movedPage) && !strings.Contains(string(contents), "]("+name+")") {
			t.Errorf("docs/README.md does not list %s", name)
		}
	}
}

// TestLinksOfTheManual: every link from a page to a file or section here leads to it.
func TestLinksOfTheManual(t *testing.T) {
	pages := manualPages(t)
	for _, name := range []string{"README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md"} {
		pages = append(pages, filepath.Join(repository, name))
	}
	links, headings := 0, map[string]map[string]string{} // headings by page
	for _, page := range pages {
		data, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, link := range regexp.MustCompile(`\]\(([^)\s]+)\)`).FindAllStringSubmatch(string(data), -1) {
			if strings.Contains(link[1], "://") {
				continue
			}
			links++
			file, anchor, _ := strings.Cut(link[1], "#")
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s, which is not there", page, link[1])
				continue
			}
			if anchor == "" {
				continue
			}
			if headings[target] == nil {
				headings[target] = anchors(t, target)
			}
			if !slices.Contains(slices.Collect(maps.Values(headings[target])), anchor) {
				t.Errorf("%s links to %s, and %s has no such section", page, link[1], target)
			}
		}
	}
	if links < 50 {
		t.Errorf("only %d links were found", links)
	}
}

// TestMessagesNameSections: a message of the program or an alert that sends people to the manual
// names a page that exists and has not moved. If it names a section, as in
// docs/operators/recovery.md, "Lost quorum", the page has it.
func TestMessagesNameSections(t *testing.T) {
	messages := map[string]string{} // by place
	for _, s := range sources(t) {
		if s.test || s.made {
			continue
		}
		ast.Inspect(s.file, func(n ast.Node) bool {
			if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				if text, err := strconv.Unquote(literal.Value); err == nil {
					messages[s.path+":"+strconv.Itoa(s.fset.Position(literal.Pos()).Line)] = text
				}
			}
			return true
		})
	}
	alerts, err := os.ReadFile(filepath.Join(repository, "deploy", "prometheus", "cadastre.rules.yml"))
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(string(alerts), "\n") {
		messages["cadastre.rules.yml:"+strconv.Itoa(i+1)] = strings.ReplaceAll(line, `\"`, `"`)
	}
	named := 0
	for place, text := range messages {
		for _, found := range regexp.MustCompile(`docs/[\w/-]+\.md(?:, "([^"]+)")?`).FindAllStringSubmatch(text, -1) {
			named++
			page, _, _ := strings.Cut(found[0], ",")
			if content, err := os.ReadFile(filepath.Join(repository, page)); err != nil || strings.Contains(string(content), movedPage) {
				t.Errorf("%s names %s, which has moved or is not there", place, page)
				continue
			}
			if _, has := anchors(t, filepath.Join(repository, page))[found[1]]; !has && found[1] != "" {
				t.Errorf("%s names %s, and there is no such section", place, found[0])
			}
		}
	}
	if named < 5 {
		t.Errorf("only %d messages name a section", named)
	}
}
