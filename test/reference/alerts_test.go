package reference

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestAlertsSayWhatToDo checks the description of each alert, since the manual has no page for them.
func TestAlertsSayWhatToDo(t *testing.T) {
	rules, err := os.ReadFile(repository + "deploy/prometheus/cadastre.rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	for _, alert := range strings.Split(string(rules), "- alert: ")[1:] {
		name, _, _ := strings.Cut(alert, "\n")
		description := ""
		if found := regexp.MustCompile(`(?m)\bdescription: (.*?)}?$`).FindStringSubmatch(alert); found != nil {
			description = found[1]
		}
		if unquoted, err := strconv.Unquote(description); err == nil {
			description = unquoted
		}
		if err := CheckSentences(description); err != nil {
			t.Errorf("the description of %s must say what to do: %v", name, err)
		}
	}
}
