package reference

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

const repository = "../../"

var rewrite = flag.Bool("rewrite", false, "write the references of alerts, limits and lifetimes anew")

// TestAlertsReference checks that the reference has every alert, and that each says what to do.
func TestAlertsReference(t *testing.T) {
	rules, err := os.ReadFile(repository + "deploy/prometheus/cadastre.rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	placeholders := strings.NewReplacer("{{ $labels.instance }}", "NODE", "{{ $value }}", "N", "{{ $value | humanizeDuration }}", "DURATION")
	text := ""
	for _, alert := range strings.Split(string(rules), "- alert: ")[1:] {
		name, _, _ := strings.Cut(alert, "\n")
		field := func(key string) string {
			found := regexp.MustCompile(`(?m)\b` + key + `: (.*?)}?$`).FindStringSubmatch(alert)
			if found == nil {
				return ""
			}
			if unquoted, err := strconv.Unquote(found[1]); err == nil {
				return unquoted
			}
			return found[1]
		}
		if err := CheckSentences(field("description")); err != nil {
			t.Errorf("the description of %s must say what to do: %v", name, err)
		}
		summary := regexp.MustCompile(`{{ \$labels\.(\w+) }}`).ReplaceAllStringFunc(placeholders.Replace(field("summary")), func(label string) string {
			return strings.ToUpper(strings.TrimSuffix(strings.TrimPrefix(label, "{{ $labels."), " }}"))
		})
		when := ""
		if field("for") != "" {
			when = " after " + field("for")
		}
		advice := regexp.MustCompile(`docs/([\w/-]+\.md)`).ReplaceAllString(Markdown(field("description")), "[$1](../$1)")
		text += fmt.Sprintf("\n## %s\n\n**%s**%s: %s.\n\n%s\n\n    %s\n", name, field("severity"), when, summary, advice, field("expr"))
	}
	if err := Section(repository+"docs/reference/alerts.md", "alerts", text+"\n", *rewrite); err != nil {
		t.Error(err)
	}
}
