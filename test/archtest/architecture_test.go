package archtest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func readPage(t *testing.T, name string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func exists(path ...string) bool {
	_, err := os.Stat(filepath.Join(repository, filepath.Join(path...)))
	return err == nil
}

// TestTreeOfTheArchitecture checks that the tree in ARCHITECTURE.md has only directories that
// exist, and every package of the program down to the second level.
func TestTreeOfTheArchitecture(t *testing.T) {
	tree := strings.Split(readPage(t, "ARCHITECTURE.md"), "```")[1]
	var listed []string
	parent := ""
	for _, line := range regexp.MustCompile(`(?m)^( *)(\S+)/ `).FindAllStringSubmatch(tree, -1) {
		dir := parent + "/" + line[2]
		if line[1] == "" {
			parent, dir = line[2], line[2]
		}
		if listed = append(listed, dir); !exists(dir) {
			t.Errorf("ARCHITECTURE.md shows the directory %s, which is not there", dir)
		}
	}
	for _, s := range sources(t) {
		isHelper := within(s.pkg, "internal") || within(s.pkg, "test")
		isDeep := strings.Count(strings.TrimPrefix(s.pkg, "cmd/"), "/") > 1
		if !s.test && !isHelper && !isDeep && !slices.Contains(listed, s.pkg) {
			t.Errorf("the tree in ARCHITECTURE.md lacks %s", s.pkg)
			listed = append(listed, s.pkg)
		}
	}
	var order []string
	for _, layer := range slices.Backward(layers) {
		order = append(order, strings.Join(layer, ", "))
	}
	if want := strings.Join(order, " > "); !strings.Contains(readPage(t, "ARCHITECTURE.md"), want) {
		t.Errorf("ARCHITECTURE.md does not give the order %s", want)
	}
}

// TestFilesOfTheArchitecture checks the paths in the pages for developers, and the functions on the
// path of a create.
func TestFilesOfTheArchitecture(t *testing.T) {
	for _, page := range []string{"ARCHITECTURE.md", "CONTRIBUTING.md", "test/README.md"} {
		paths := regexp.MustCompile("`(\\w+/[\\w./-]*)`").FindAllStringSubmatch(readPage(t, page), -1)
		for _, path := range paths {
			if !exists(path[1]) {
				t.Errorf("%s names %s, which is not there", page, path[1])
			}
		}
		if len(paths) < 20 {
			t.Errorf("only %d paths were found in %s", len(paths), page)
		}
	}
	step := regexp.MustCompile("(?m)^\\| \\d+ \\| `([^`]+)` \\| `(?:\\w+\\.)?(\\w+)` \\|")
	steps := step.FindAllStringSubmatch(readPage(t, "ARCHITECTURE.md"), -1)
	for _, at := range steps {
		if !regexp.MustCompile(`(?m)^func (\([^)]*\) )?` + at[2] + `\(`).MatchString(readPage(t, at[1])) {
			t.Errorf("ARCHITECTURE.md names the function %s in %s, which is not there", at[2], at[1])
		}
	}
	if len(steps) < 12 {
		t.Errorf("only %d steps of a create were found", len(steps))
	}
}

// TestPackagesSayWhereToStart checks that the comment of a package with more than a few files names
// one to start with.
func TestPackagesSayWhereToStart(t *testing.T) {
	const fewFiles = 3
	files, comments := map[string]int{}, map[string]string{}
	for _, s := range sources(t) {
		if !s.test && !s.made {
			files[s.pkg]++
			comments[s.pkg] += s.file.Doc.Text()
		}
	}
	for pkg, comment := range comments {
		start := regexp.MustCompile(`Start with (\S+\.go)`).FindStringSubmatch(comment)
		if start == nil && files[pkg] > fewFiles {
			t.Errorf(`the comment of package %s lacks "Start with FILE.go"`, pkg)
		}
		if start != nil && !exists(pkg, start[1]) {
			t.Errorf("package %s says to start with %s, which is not there", pkg, start[1])
		}
	}
}
