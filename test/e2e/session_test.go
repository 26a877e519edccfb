package e2e

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// session runs command lines against a dev cluster, each with --json, and notes the keys that they
// print. A script has a command a line, with double quotes around an argument that has spaces.
// $NAME stands for a value, such as $dir for a temporary directory. A command must succeed, unless its
// line ends in one of these:
//
//	=> fails         it fails and prints a document all the same
//	=> waits         it prints nothing, because it waits for a second person
//	=> until TEXT    it is repeated until it prints the text
//	=> NAME PATH     it succeeds, and what it prints at a path such as keys.0.tag becomes $NAME
//
// A line "@NAME" calls the step of that name, and one that begins with # is a comment.
type session struct {
	t      *testing.T
	binary string
	c      *devtest.Cluster
	values map[string]string
	steps  map[string]func()
	// keys has a line for each key that a verb has printed.
	keys []string
}

func newSession(t *testing.T, binary string, c *devtest.Cluster) *session {
	return &session{t: t, binary: binary, c: c, values: map[string]string{"dir": t.TempDir(), "dev": c.Dir}}
}

// scriptLines returns the lines of a script that are neither empty nor comments.
func scriptLines(script string) (lines []string) {
	for line := range strings.Lines(script) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines
}

// splitLine returns the arguments of a line, and what stands behind its arrow.
func splitLine(t *testing.T, line string) (args []string, outcome string) {
	t.Helper()
	command, outcome, _ := strings.Cut(line, " => ")
	words := csv.NewReader(strings.NewReader(command))
	words.Comma = ' '
	args, err := words.Read()
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return args, outcome
}

// readScript reads a script of testdata that is followed by its files.
func readScript(t *testing.T, name string) *txtar.Archive {
	t.Helper()
	archive, err := txtar.ParseFile(filepath.Join("testdata", name))
	noError(t, err)
	return archive
}

func (s *session) expand(text string) string {
	return os.Expand(text, func(name string) string { return s.values[name] })
}

// write puts a file into $dir and returns its path.
func (s *session) write(name, content string) string {
	s.t.Helper()
	path := filepath.Join(s.values["dir"], name)
	noError(s.t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// play runs a script. Before each line, those of its files that the line names are written to $dir.
func (s *session) play(script *txtar.Archive) {
	s.t.Helper()
	for _, line := range scriptLines(string(script.Comment)) {
		for _, file := range script.Files {
			if strings.Contains(line, "$dir/"+file.Name) {
				s.write(file.Name, s.expand(string(file.Data)))
			}
		}
		if step, isStep := strings.CutPrefix(line, "@"); isStep {
			s.steps[step]()
		} else {
			s.run(line)
		}
	}
}

// run runs one line.
func (s *session) run(line string) {
	s.t.Helper()
	args, outcome := splitLine(s.t, s.expand(line))
	var r devcluster.Result
	try := func() { r = devtest.Run(s.t, s.binary, append(withCluster(args, s.c.Dir), "--json")...) }
	word, rest, _ := strings.Cut(outcome, " ")
	s.dryRunFirst(args, word)
	if try(); word == "until" {
		s.c.Eventually(time.Minute, line, func() error {
			if strings.Contains(r.Stdout, rest) {
				return nil
			}
			try()
			return errors.New(r.Stdout + r.Stderr)
		})
	}
	if (r.Code == cli.ExitOK) == (word == "fails" || word == "waits") || (r.Code == cli.ExitPending && r.Stdout == "") != (word == "waits") {
		s.t.Errorf("%s: exit status %d\n%s%s", line, r.Code, r.Stdout, r.Stderr)
		return
	}
	documents, err := decodeDocuments(r.Stdout)
	if word != "waits" && (err != nil || len(documents) == 0) {
		s.t.Errorf("%s prints no document: %v\n%s%s", line, err, r.Stdout, r.Stderr)
		return
	}
	verb := verbOf(args)
	for _, document := range documents {
		about := verb
		if verb == "events" { // whose members depend on their type
			about += " " + valueAt(s.t, document, "type")
		}
		for _, path := range jsonPaths(document, "") {
			s.keys = append(s.keys, about+" "+path)
		}
	}
	if rest != "" && word != "until" {
		s.values[word] = valueAt(s.t, documents[0], rest)
	}
}

// decodeDocuments reads JSON documents that follow one another. Numbers keep all their digits.
func decodeDocuments(text string) (documents []any, _ error) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	for {
		var document any
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return documents, nil
		} else if err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}
}

// withCluster says to verbs that talk to a cluster to which, unless the arguments name another way.
func withCluster(args []string, cluster string) []string {
	if verbOf(args) == "backup verify" && !slices.Contains(args, "--recover") { // it only reads a file
		return slices.Clone(args)
	}
	verb, _, err := rootcmd.New(&cli.App{}).Find(args)
	if err == nil && verb.Flag("dev") != nil && !slices.Contains(args, "--addr") && !slices.Contains(args, "--backup") {
		return append(slices.Clone(args), "--dev", cluster)
	}
	return slices.Clone(args)
}

// verbOf returns the words of a command line before its arguments.
func verbOf(args []string) string {
	found, _, err := rootcmd.New(&cli.App{}).Find(args)
	if err != nil {
		return strings.Join(args, " ")
	}
	return strings.TrimPrefix(found.CommandPath(), "cadastre ")
}

// valueAt returns the text at a path such as "keys.0.tag".
func valueAt(t *testing.T, document any, path string) string {
	t.Helper()
	value := document
	for key := range strings.SplitSeq(path, ".") {
		switch v := value.(type) {
		case map[string]any:
			value = v[key]
		case []any:
			if i, err := strconv.Atoi(key); err == nil && i < len(v) {
				value = v[i]
			} else {
				value = nil
			}
		}
	}
	if value == nil {
		t.Errorf("nothing at %s in %v", path, document)
	}
	return fmt.Sprint(value)
}
