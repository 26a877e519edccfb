package api_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// example is a request of the manual with its answer.
type example struct {
	line, token, body, answer string
	headers                   []string
	status                    int
}

// examplesOfManual reads the blocks of the API's guide and reference, and creates the tokens that they use.
func (s *site) examplesOfManual() (examples []example) {
	page, err := os.ReadFile("../docs/api.md")
	must(s.t, err)
	further, err := os.ReadFile("../docs/reference/api.md")
	must(s.t, err)
	tokens := map[string]string{"Bearer $STAFF": s.as("operator").token, "Bearer $REGISTRAR": s.as("manager-a").token}
	for _, block := range regexp.MustCompile("(?s)```http\n(.*?)\n```").FindAllStringSubmatch(string(page)+string(further), -1) {
		parts := strings.Split(block[1], "\n\n")
		head := strings.Split(parts[0], "\n")
		e := example{line: head[0], body: strings.Join(parts[1:len(parts)-1], "")}
		for _, header := range head[1:] {
			if name, value, _ := strings.Cut(header, ": "); name == "Authorization" {
				e.token = tokens[value]
			} else {
				e.headers = append(e.headers, name, value)
			}
		}
		status, answer, _ := strings.Cut(parts[len(parts)-1], " ")
		e.status, err = strconv.Atoi(status)
		must(s.t, err)
		e.answer = answer
		examples = append(examples, e)
	}
	if len(examples) == 0 {
		s.t.Fatal("the manual has no examples")
	}
	return examples
}

func TestStoryAPIManual(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	for _, e := range s.examplesOfManual() {
		s.client(e.token).call(e.line, e.body, e.headers...).is(e.status, e.answer)
	}
}

// tool returns a program that `make api-tools` installs.
func tool(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join(cmp.Or(os.Getenv("CADASTRE_API_TOOLS"), "../bin/api-tools"), "bin", name))
	must(t, err)
	if _, err := os.Stat(path); err != nil {
		t.Skip("SKIPPED: make api-tools installs " + name)
	}
	return path
}

// arguments returns the operation of an example, and the arguments of its generated function.
func (d *description) arguments(t *testing.T, e *example) (operation any, arguments map[string]any) {
	method, path, _ := strings.Cut(e.line, " ")
	request, err := http.NewRequest(method, path, nil)
	must(t, err)
	_, pattern := d.mux.Handler(request)
	arguments, segments := map[string]any{}, strings.Split(request.URL.Path, "/")
	for i, segment := range strings.Split(pattern, "/") {
		if strings.HasPrefix(segment, "{") {
			arguments[strings.Trim(segment, "{}")] = segments[i]
		}
	}
	for name, values := range request.URL.Query() {
		arguments[name] = values[0]
	}
	for pair := range slices.Chunk(e.headers, 2) {
		arguments[strings.ToLower(strings.ReplaceAll(pair[0], "-", "_"))] = pair[1]
	}
	if e.body != "" {
		arguments["body"] = json.RawMessage(e.body)
	}
	return d.operations[pattern]["operationId"], arguments
}

func TestStoryAPIGeneratedClient(t *testing.T) {
	t.Parallel()
	generator, python, dir := tool(t, "openapi-python-client"), tool(t, "python"), t.TempDir()
	s := newSite(t, 1)
	must(t, os.WriteFile(filepath.Join(dir, "openapi.json"), s.client("").call("GET /v1/openapi.json", "").raw, 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "config.json"), []byte(`{"post_hooks": [], "content_type_overrides": {"application/pdf": "application/octet-stream", "application/xml": "application/octet-stream"}}`), 0o600))
	generate := exec.CommandContext(t.Context(), generator, "generate", "--path", "openapi.json", "--config", "config.json", "--meta", "none", "--fail-on-warning")
	generate.Dir = dir
	if output, err := generate.CombinedOutput(); err != nil {
		t.Fatalf("generate the client: %v\n%s", err, output)
	}
	examples := s.examplesOfManual()
	var calls []any
	for _, e := range examples {
		operation, arguments := s.description.arguments(t, &e)
		calls = append(calls, map[string]any{"operation": operation, "arguments": arguments, "token": e.token})
	}
	job, err := json.Marshal(map[string]any{"url": s.client("").url, "ca": s.info.CA, "examples": calls})
	must(t, err)
	script := exec.CommandContext(t.Context(), python, "testdata/run_examples.py")
	script.Env, script.Stdin, script.Stderr = append(os.Environ(), "PYTHONPATH="+dir), bytes.NewReader(job), t.Output()
	output, err := script.Output()
	must(t, err)
	var ran struct {
		Operations int
		Answers    []struct {
			Status int
			Body   map[string]any
		}
	}
	must(t, json.Unmarshal(output, &ran))
	if ran.Operations != len(s.description.operations) || len(ran.Answers) != len(examples) {
		t.Fatalf("the client has %d of %d operations, and ran %d of %d examples", ran.Operations, len(s.description.operations), len(ran.Answers), len(examples))
	}
	for i, e := range examples {
		got := &answer{Response: &http.Response{StatusCode: ran.Answers[i].Status}, t: t, request: e.line, body: ran.Answers[i].Body, raw: fmt.Append(nil, ran.Answers[i].Body)}
		got.is(e.status, e.answer)
	}
}

// TestStoryAPISchemathesis sends generated requests to a dev cluster of its own, as staff and for
// a registrar. It leaves out webhooks, whose generated addresses the cluster would connect to.
func TestStoryAPISchemathesis(t *testing.T) {
	t.Parallel()
	schemathesis, examples := tool(t, "schemathesis"), cmp.Or(os.Getenv("CADASTRE_API_EXAMPLES"), "5")
	s := newSite(t, 1)
	s.run("case open A-2027-1 --type abuse --name other.example --reason test")
	for person, audience := range map[string]string{"operator": "staff", "manager-a": "people with the role"} {
		c := s.as(person)
		args := []string{
			"run", c.url + "/v1/openapi.json", "--tls-verify", s.info.CA, "--header", "Authorization: Bearer " + c.token,
			"--checks", "not_a_server_error,status_code_conformance,content_type_conformance,response_headers_conformance,response_schema_conformance",
			"--phases", cmp.Or(os.Getenv("CADASTRE_API_PHASES"), "examples,fuzzing"), "--max-examples", examples, "--seed", "1", "--generation-database", "none",
			"--suppress-health-check", "all", "--no-color", "--request-timeout", "90",
		}
		// Schemathesis uses the ids that it finds in lists, so one run with all operations would end its own token.
		var runs [2][]string
		for pattern, operation := range s.description.operations {
			text, i := fmt.Sprint(operation["description"]), 0
			if pattern == "POST /v1/secrets/{id}/end" {
				i = 1
			}
			if _, who, _ := strings.Cut(text[max(0, strings.LastIndex(text, "For ")):], " "); strings.Contains(who, audience) && !strings.Contains(pattern, "/webhooks") {
				runs[i] = append(runs[i], "--include-name", pattern)
			}
		}
		for _, included := range slices.DeleteFunc(runs[:], func(included []string) bool { return included == nil }) {
			run := exec.CommandContext(t.Context(), schemathesis, slices.Concat(args, included)...)
			run.Dir, run.Env = t.TempDir(), append(os.Environ(), "NO_PROXY=*")
			output, err := run.CombinedOutput()
			if err != nil {
				t.Errorf("as %s: %v\n%s", person, err, output)
			}
			t.Logf("as %s: %s", person, output[max(0, bytes.LastIndex(output, []byte("API Operations:"))):])
		}
		c.call("GET /v1/me", "").is(200) // the token has worked throughout
	}
	if logs := s.Logs(); strings.Contains(logs, "level=ERROR") {
		t.Errorf("the node has logged errors:\n%s", logs)
	}
}
