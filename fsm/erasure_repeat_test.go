package fsm_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/backup"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// erasureScenario is one way in which staff erase something.
type erasureScenario struct {
	kind registry.ErasureKind
	verb string
	// write stores the marker "secretword", and returns the body of the command that erases it.
	write func(w *world) (body string)
	// between is what has to happen after the backup, if anything.
	between func(w *world)
}

func erasureScenarios() []erasureScenario {
	return []erasureScenario{
		{kind: registry.ErasureOfContact, verb: "contact_erase", write: func(w *world) string {
			w.createNamedContact("reg-a", "leaving", "Ida Secretword", "")
			return `{"id": "leaving"}`
		}},
		{kind: registry.ErasureOfAbuseReport, verb: "abuse_report_erase", write: func(w *world) string {
			w.must(`system abuse_report_add {"name": "one.example", "category": "spam", "details": "I am Secretword", "reporter": "secretword@mail.test"}`)
			return fmt.Sprintf(`{"id": %q}`, w.abuseReports(false)[0].ID)
		}, between: func(w *world) {
			w.must(fmt.Sprintf(`operator! abuse_report_decide {"id": %q, "decision": "dismissed"}`, w.abuseReports(false)[0].ID))
		}},
		{kind: registry.ErasureOfPortalRequest, verb: "portal_decide", write: func(w *world) string {
			w.must(`operator registrar_create {"id": "nic", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true}`)
			w.must(`system portal_request {"id": "K7M2QX9ABC", "kind": "application", "language": "en", "name": "wish.example", "address": "secretword@mail.test",
				"holder": {"postal": {"type": "int", "name": "Secretword", "city": "Bern", "country_code": "CH"}}}`)
			return `{"id": "K7M2QX9ABC", "decision": "ERASE"}`
		}},
		{kind: registry.ErasureOfNote, verb: "text_erase", write: func(w *world) string {
			w.addNote("one.example", "Secretword is ill")
			return `{"subject": "one.example", "note": 1}`
		}},
		{kind: registry.ErasureOfReason, verb: "text_erase", write: func(w *world) string {
			result := w.because("Secretword is ill", "operator", "domain_server_update", `{"name": "one.example", "add_statuses": ["serverHold"]}`)
			w.readMessages()
			return w.reasonToErase(result)
		}},
		{kind: registry.ErasureOfPlanReason, verb: "text_erase", write: func(w *world) string {
			number := w.lockByPlan("Secretword is ill", "one.example")
			w.readMessages()
			return fmt.Sprintf(`{"subject": "plan %d", "is_plan": true}`, number)
		}},
	}
}

func TestRestoreRepeatsEveryErasure(t *testing.T) {
	const settings = `, "portal_enabled": true, "portal_applications": true, "portal_payment": "By bank transfer."`
	for _, scenario := range erasureScenarios() {
		t.Run(scenario.verb+" "+string(scenario.kind), func(t *testing.T) {
			lost, restored, older := verifyingWorld(t, settings), verifyingWorld(t, settings), verifyingWorld(t, settings)
			body := scenario.write(lost)
			scenario.write(restored)
			if scenario.between != nil {
				scenario.between(lost)
			}
			lost.must("operator! " + scenario.verb + " " + body)
			lost.tickAll()
			lost.requireNoRowWith("secretword")
			restored.requireRowWith("secretword")
			for _, w := range []*world{restored, older} { // the older backup does not have the data yet
				w.repeatErasuresOf(lost)
				w.requireNoRowWith("secretword")
				w.requireSound()
				if missing := backup.MissingErasures(w.erasures(), lost.savedErasures()); len(missing) > 0 {
					t.Errorf("the next restore would repeat %+v again", missing)
				}
			}
			if listed := lost.erasures(); len(listed) != 1 || listed[0].Kind != scenario.kind {
				t.Errorf("the list has %+v", listed)
			}
		})
	}
}

func (w *world) erasures() (all []registry.Erasure) {
	w.view(func(tx *store.ReadTx) { all = tx.Erasures() })
	return all
}

// savedErasures returns the erasures as a restore reads them from the list.
func (w *world) savedErasures() []registry.Erasure {
	w.t.Helper()
	path, err := backup.SaveErasureList(w.t.TempDir(), "one", w.erasures())
	if err != nil {
		w.t.Fatal(err)
	}
	listed, err := backup.ReadErasureList(path, "one")
	if err != nil {
		w.t.Fatal(err)
	}
	return listed
}

const howToAddAnErasure = "give it a row in recordErasers in package store, erase with EraseRecord, and add it to erasureScenarios"

// TestEveryErasureHasAScenario looks for erasures in the table of the store and in the language of the log.
func TestEveryErasureHasAScenario(t *testing.T) {
	scenarios := erasureScenarios()
	for _, kind := range store.RecordErasureKinds() {
		if !slices.ContainsFunc(scenarios, func(s erasureScenario) bool { return s.kind == kind }) {
			t.Errorf("erasureScenarios lacks the kind %q", kind)
		}
	}
	commands := (&fsmpb.Command{}).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range commands.Len() {
		verb := string(commands.Get(i).Name())
		if speaksOfErasing(commands.Get(i).Message()) && !slices.ContainsFunc(scenarios, func(s erasureScenario) bool { return s.verb == verb }) {
			t.Errorf("no test shows that a restore repeats %s: %s", verb, howToAddAnErasure)
		}
	}
}

// speaksOfErasing reports whether a command, one of its fields or one of their values is called "erase".
func speaksOfErasing(command protoreflect.MessageDescriptor) bool {
	names := string(command.Name())
	for i := range command.Fields().Len() {
		field := command.Fields().Get(i)
		names += " " + string(field.Name())
		for j := 0; field.Enum() != nil && j < field.Enum().Values().Len(); j++ {
			names += " " + string(field.Enum().Values().Get(j).Name())
		}
	}
	return strings.Contains(strings.ToLower(names), "erase")
}

// TestNoCommandErasesByItself finds an erasure of any name by its need to have the files scrubbed.
func TestNoCommandErasesByItself(t *testing.T) {
	allowed := []string{"erasure_repeat.go", "object_import_earlier.go"} // the import erases only its own entry of the log
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(source), ".NoteErased(") && !strings.HasSuffix(file, "_test.go") && !slices.Contains(allowed, file) {
			t.Errorf("%s erases something that a restore would bring back: %s", file, howToAddAnErasure)
		}
	}
}
