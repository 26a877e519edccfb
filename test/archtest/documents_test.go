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

// prose returns a page without its fenced blocks.
func prose(t *testing.T, page string) string {
	t.Helper()
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile("(?ms)^ *```.*?^ *```").ReplaceAllString(string(data), "")
}

// link leads from a page to a file of the repository, or to a section of one.
type link struct{ text, target, anchor string }

func linksOf(t *testing.T, page string) (links []link) {
	t.Helper()
	for _, found := range regexp.MustCompile(`\]\(([^)\s]+)\)`).FindAllStringSubmatch(prose(t, page), -1) {
		if strings.Contains(found[1], "://") {
			continue
		}
		file, anchor, _ := strings.Cut(found[1], "#")
		target := page
		if file != "" {
			target = filepath.Join(filepath.Dir(page), file)
		}
		links = append(links, link{found[1], target, anchor})
	}
	return links
}

// anchors are what links to the headings of a page end with, by the title of the heading.
func anchors(t *testing.T, page string) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(prose(t, page), -1) {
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

// TestContentsReachEveryPage checks that the manual's index links to every page, directly or
// through further indexes. A link from an ordinary page does not count.
func TestContentsReachEveryPage(t *testing.T) {
	docs := filepath.Join(repository, "docs")
	reached := map[string]bool{}
	var visit func(page string)
	visit = func(page string) {
		if _, err := os.Stat(page); err != nil || reached[page] { // TestLinksOfTheManual reports dead links
			return
		}
		reached[page] = true
		if strings.HasPrefix(page, docs) && filepath.Base(page) == "README.md" {
			for _, link := range linksOf(t, page) {
				visit(link.target)
			}
		}
	}
	visit(filepath.Join(docs, "README.md"))
	for _, page := range manualPages(t) {
		if !reached[page] {
			t.Errorf("neither docs/README.md nor an index below it lists %s", page)
		}
	}
}

// TestLinksOfTheManual: every link from a page to a file or section here leads to it.
func TestLinksOfTheManual(t *testing.T) {
	pages := manualPages(t)
	for _, name := range []string{"README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md", "test/README.md", "test/bench/README.md"} {
		pages = append(pages, filepath.Join(repository, name))
	}
	links, headings := 0, map[string]map[string]string{} // headings by page
	for _, page := range pages {
		for _, link := range linksOf(t, page) {
			links++
			if _, err := os.Stat(link.target); err != nil {
				t.Errorf("%s links to %s, which is not there", page, link.text)
				continue
			}
			if link.anchor == "" {
				continue
			}
			if headings[link.target] == nil {
				headings[link.target] = anchors(t, link.target)
			}
			if !slices.Contains(slices.Collect(maps.Values(headings[link.target])), link.anchor) {
				t.Errorf("%s links to %s, and %s has no such section", page, link.text, link.target)
			}
		}
	}
	if links < 50 {
		t.Errorf("only %d links were found", links)
	}
}

// TestManualDescribesThePresent: feature levels, and releases before the newest, belong in the
// upgrade guide and the changelog. The glossary and the generated references have to name them too.
// What the program prints may be quoted in a block or as code.
func TestManualDescribesThePresent(t *testing.T) {
	var releases []string // the newest first
	for _, found := range regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+)$`).FindAllStringSubmatch(prose(t, filepath.Join(repository, "CHANGELOG.md")), -1) {
		releases = append(releases, regexp.QuoteMeta(found[1]))
	}
	if len(releases) < 2 {
		t.Fatalf("the changelog has only the releases %q", releases)
	}
	oldRelease := regexp.MustCompile(`[^\w.](` + strings.Join(releases[1:], "|") + `)\.?[^\d.]`) // not a part of an IP address
	level := regexp.MustCompile(`(?i)\b(feature\s+level|level\s+\d)`)
	exempt := regexp.MustCompile(`docs/(operators/upgrade|reference/(older-releases|glossary|commands|metrics|node-settings|tld-policy))\.md$`)
	code := regexp.MustCompile("`[^`]*`")
	for _, page := range append(manualPages(t), filepath.Join(repository, "README.md")) {
		if exempt.MatchString(filepath.ToSlash(page)) {
			continue
		}
		text := code.ReplaceAllString(prose(t, page), "")
		for _, words := range append(level.FindAllStringSubmatch(text, -1), oldRelease.FindAllStringSubmatch(text, -1)...) {
			t.Errorf("%s says %q, which belongs in the upgrade guide or the changelog", page, words[1])
		}
	}
}

// TestMessagesNameSections: a message of the program or an alert that sends people to the manual
// names a page that exists. If it names a section, as in
// docs/operators/emergencies.md, "Lost quorum", the page has it.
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
			if _, err := os.Stat(filepath.Join(repository, page)); err != nil {
				t.Errorf("%s names %s, which is not there", place, page)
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
