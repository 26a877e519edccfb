package epp

import (
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/fsmpb"
)

// registrarsPage returns the path of a page that registrars read. Each is one conversation.
func registrarsPage(name string) string { return "../docs/reference/epp-" + name + ".md" }

// TestRegistrarsDocument runs each conversation against a real server of its own: every command is sent
// in order, on one connection for each registrar, and every answer must be the one shown, with
// what is random masked. All frames, of both sides, must be valid against the schemas. What moves
// the clock in the document moves that of the test; what an operator does stands in comments.
// Together the documents must show every command and every extension on offer.
func TestRegistrarsDocument(t *testing.T) {
	frames, shown, around := &frameCollector{}, &exchanges{}, readEnvelope(t)
	for _, page := range []string{"conversation", "extensions", "registrant"} {
		t.Run(page, func(t *testing.T) {
			s := &script{t: t, h: newHarness(t, Limits{}, io.Discard), clients: map[string]*client{}, frames: frames}
			runDocument(t, s, registrarsPage(page), around, shown)
		})
	}
	t.Run("complete", func(t *testing.T) { shown.wantAll(t) })
	t.Run("schema", func(t *testing.T) { frames.validate(t) })
}

func runDocument(t *testing.T, s *script, path string, around *envelope, shown *exchanges) {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	block := regexp.MustCompile("(?s)```(xml [ab]|sh)\n(.*?)```(?:\n\n```xml answer\n(.*?)```)?|<!-- operator (.*?) -->")
	text := block.ReplaceAllStringFunc(string(data), func(found string) string {
		parts := block.FindStringSubmatch(found)
		kind, content, want, operator := parts[1], parts[2], parts[3], parts[4]
		switch {
		case operator != "":
			s.operatorSends(operator)
			return found
		case kind == "sh":
			s.advanceAsIn(content)
			return found
		}
		frame := around.put(s.withApplications(strings.TrimSpace(content)))
		answer := s.documentFrame(strings.TrimPrefix(kind, "xml "), frame)
		shown.add(t, frame, answer)
		if !strings.HasPrefix(content, "<?xml") {
			answer = around.strip(answer)
		}
		if showsPartsOf(strings.TrimSpace(want), answer) {
			return found
		}
		if !*update {
			t.Errorf("after\n%s\nthe document shows\n%s\nthe server says\n%s", content, want, answer)
		}
		found, _, _ = strings.Cut(found, "\n\n```xml answer\n")
		if answer == "" {
			return found
		}
		return found + "\n\n```xml answer\n" + answer + "\n```"
	})
	if *update && !t.Failed() {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// showsPartsOf says whether a document shows the answer, in which a line with … stands for one or more that it leaves out.
func showsPartsOf(shown, answer string) bool {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(shown), "…", `[^\n]+(\n[^\n]+)*?`)
	return regexp.MustCompile("^" + pattern + "$").MatchString(answer)
}

// An envelope is what the documents show once and leave out of the examples after it.
type envelope struct {
	before, after string   // an example stands between them
	namespaces    []string // declarations of prefixes
	sent          int
}

// readEnvelope finds the block that registrars read.
func readEnvelope(t *testing.T) *envelope {
	t.Helper()
	data, err := os.ReadFile(registrarsPage("conversation"))
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile("(?s)```xml envelope\n(.*?)\\[example\\](.*?)```").FindStringSubmatch(string(data))
	if found == nil {
		t.Fatalf("%s shows no envelope", registrarsPage("conversation"))
	}
	return &envelope{before: found[1], after: found[2], namespaces: regexp.MustCompile(` xmlns:\w+="[^"]+"`).FindAllString(found[1], -1)}
}

// put makes a whole frame of an example.
func (e *envelope) put(example string) string {
	if strings.HasPrefix(example, "<?xml") {
		return example
	}
	e.sent++
	return e.before + example + strings.Replace(e.after, "[number]", strconv.Itoa(e.sent), 1)
}

// strip leaves what an answer has beyond success: another result, data, extensions and the state of the message queue.
func (e *envelope) strip(answer string) string {
	_, answer, _ = strings.Cut(answer, "<response>\n")
	answer = answer[:strings.LastIndex(answer, "<trID>")]
	answer = strings.TrimPrefix(answer, "<result code=\"1000\">\n<msg>Command completed successfully</msg>\n</result>\n")
	for _, declaration := range e.namespaces {
		answer = strings.ReplaceAll(answer, declaration, "")
	}
	return strings.TrimSpace(answer)
}

// operatorSends applies a command that stands in the document or, if it is long, in a file.
func (s *script) operatorSends(text string) {
	s.t.Helper()
	if strings.HasSuffix(text, ".json") {
		data, err := os.ReadFile("testdata/operators/" + text)
		if err != nil {
			s.t.Fatal(err)
		}
		text = string(data)
	}
	var command fsmpb.Command
	if err := protojson.Unmarshal([]byte(s.withApplications(text)), &command); err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	s.h.registry.operator(s.t, &command)
}

// documentFrame sends a frame of the document on the registrar's connection.
func (s *script) documentFrame(who, frame string) string {
	s.t.Helper()
	id := map[string]string{"a": registrarA, "b": registrarB}[who]
	if id == "" {
		s.t.Fatalf("the document has a frame of %q", who)
	}
	c := s.clients[who]
	if c == nil {
		c = s.h.dial(s.t, id)
		s.clients[who] = c
	}
	s.frames.add(s.t.Name(), []byte(frame))
	return s.exchange(c, frame)
}

// advanceAsIn moves the clock as far as the commands of the document do.
func (s *script) advanceAsIn(commands string) {
	s.t.Helper()
	for _, found := range regexp.MustCompile(`clock .*advance (\d+)d`).FindAllStringSubmatch(commands, -1) {
		days, err := strconv.Atoi(found[1])
		if err != nil {
			s.t.Fatal(err)
		}
		s.h.registry.advance(s.t, time.Duration(days)*24*time.Hour)
	}
}
