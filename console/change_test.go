package console_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
)

func TestChangeIsShownFirstAndDoneOnce(t *testing.T) {
	s := sample(t)
	keeper := s.as(t, "keeper")
	preview := keeper.get("/people").follow("Add a person").submit("Show what changes", "name", "once", "role", "support")
	preview.is(http.StatusOK).has("Roles none support", "cadastre person set --role support once")
	preview.submit("Give once").is(http.StatusUnprocessableEntity).has("Fill in “Why”")
	preview.submit("Give once", "reason", "new", "role", "keeper").is(http.StatusConflict).has("you have changed the entries", "Roles none keeper")
	values, _ := formValues(preview.find("button", "Give once").Parent.Parent)
	keeper.get("/people/set?preview=1&_do=1&reason=new&" + values.Encode()).has("Nothing is done yet")
	keeper.get("/people.csv").lacks("once")

	preview.submit("Give once", "reason", "new").has("The roles of once hold from now on.")
	s.run(t, "person", "remove", "once")
	preview.submit("Give once", "reason", "new").has("Nothing was done twice")
	keeper.get("/people.json").has(`{"name":"auditor","registrar":"","roles":"viewer"`, `{"name":"once","registrar":"","roles":""`)
}

func TestSecondEditorIsTold(t *testing.T) {
	s := sample(t)
	s.addPerson(t, "edited", "--role", "viewer")
	form := s.as(t, "keeper").get("/people/set?person=edited")
	preview := form.submit("Show what changes", "role", "finance")
	s.as(t, "operator").get("/people/set?person=edited").submit("Show what changes", "role", "policy").submit("Give", "reason", "first").is(http.StatusOK)
	form.submit("Show what changes", "role", "finance").is(http.StatusConflict)
	told := preview.submit("Give", "reason", "second").is(http.StatusConflict).has("Not changed", "Roles policy finance")
	told.submit("Give").has("edited the registry finance") // the reason was kept
}

func TestFileTravelsFromPreviewToChange(t *testing.T) {
	s := sample(t)
	s.addPerson(t, "uploaded", "--role", "billing", "--registrar", "registrar-a")
	s.run(t, "person", "remove", "uploaded", "--registrar", "registrar-a")
	cert, err := os.ReadFile(s.filesOf("uploaded").Certificate)
	must(t, err)
	form := s.as(t, "manager-a").get("/people/set")
	form.submit("Show what changes", "certificate", strings.Repeat("x", 4<<20+1)).has("at most 4 MiB")
	form.submit("Show what changes", "name", hostile, "role", "billing", "certificate", string(cert)).submit("Give").has(hostile).lacks(hostile)
	s.as(t, "uploaded").get("/me").has(hostile).lacks(hostile)
	s.as(t, "manager-a").get("/people.csv").has(`"'=1+1`).lacks("manager-b", "keeper")
}
