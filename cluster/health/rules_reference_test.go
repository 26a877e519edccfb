package health

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/test/reference"
)

const rulesFile = "../../deploy/prometheus/cadastre.rules.yml"

var rewrite = flag.Bool("rewrite", false, "write the rules for Prometheus anew")

// TestRulesReference checks that the file for Prometheus has the alerts of metricRules.
func TestRulesReference(t *testing.T) {
	var text strings.Builder
	for _, rule := range metricRules {
		text.WriteString(formatAlert(&rule))
	}
	text.WriteString("      # ") // makes a comment of the section's end
	if err := reference.Section(rulesFile, "metric rules", text.String(), *rewrite); err != nil {
		t.Error(err)
	}
}

// TestPrometheusAddsSeriesWithDifferentLabels has Prometheus's own tool evaluate an alert whose
// two series exceed the limit only together.
func TestPrometheusAddsSeriesWithDifferentLabels(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("SKIPPED: promtool is not installed")
	}
	rules, err := filepath.Abs(rulesFile)
	if err != nil {
		t.Fatal(err)
	}
	test := fmt.Sprintf(`
rule_files: [%q]
tests:
- interval: 10m
  input_series:
  - {series: 'cadastre_dns_transfers_total{instance="n1",kind="failed"}', values: 0+1x6}
  - {series: 'cadastre_dns_transfers_refused_total{instance="n1",reason="too_many"}', values: 0+1x6}
  promql_expr_test:
  - expr: ALERTS
    eval_time: 1h
    exp_samples:
    - {labels: 'ALERTS{alertname="CadastreTransfersFail",alertstate="firing",instance="n1",severity="warning"}', value: 1}
`, rules)
	file := filepath.Join(t.TempDir(), "test.yml")
	if err := os.WriteFile(file, []byte(test), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("promtool", "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}

func formatAlert(r *metricRule) string {
	expression := formatExpression(r)
	finding := Finding{Urgency: r.urgency}
	lines := []string{"- alert: " + r.alert, "  expr: " + expression}
	// Prometheus measures every age by its own clock, so it need not wait after a jump of the registry's.
	if r.hold > 0 && r.measure != registryAge {
		lines = append(lines, "  for: "+formatDuration(r.hold))
	}
	lines = append(lines,
		"  labels: {severity: "+finding.Severity()+"}",
		"  annotations:",
		"    summary: "+quoteTemplate(formatSummary(r)),
		"    description: "+quoteTemplate(formatDescription(r)),
	)
	return "      " + strings.Join(lines, "\n      ") + "\n\n"
}

// formatExpression writes the rule's condition in PromQL.
func formatExpression(r *metricRule) string {
	measured := formatMeasure(r)
	value := measured
	if join := chooseJoin(r); join != "" {
		value = join + " (" + value + ")"
	}
	switch r.measure {
	case p99:
		value = "histogram_quantile(0.99, " + value + ")"
	case age, registryAge:
		value = "(time() - " + value + ")"
	}
	limit := strconv.FormatFloat(r.limit, 'f', -1, 64)
	fill := strings.NewReplacer("{rule}", value+" "+r.op+" "+limit, "{measure}", measured, "{limit}", limit)
	return fill.Replace(cmp.Or(r.expression, "{rule}"))
}

// formatMeasure adds up the measures of the rule's series.
func formatMeasure(r *metricRule) string {
	window := "[" + formatDuration(r.window) + "])"
	form := map[measure]string{
		current: "%s", increase: "increase(%s" + window, perSecond: "rate(%s" + window, changes: "changes(%s" + window,
		p99: "rate(%s_bucket" + window, age: "%s > 0", registryAge: "%s > 0",
	}[r.measure]
	var sum string
	for i, text := range r.series {
		series, isSubtracted := strings.CutPrefix(text, "-")
		switch {
		case isSubtracted:
			sum += " - " + formatMatching(r)
		case i > 0:
			sum += " + " + formatMatching(r)
		}
		sum += fmt.Sprintf(form, series)
	}
	return sum
}

// formatMatching lets Prometheus add series that were selected by different labels. It pairs only
// those whose other labels are equal.
func formatMatching(r *metricRule) string {
	var labels []string
	for _, text := range r.series {
		if label := parseSelector(text).label; label != "" {
			labels = append(labels, label)
		}
	}
	if len(labels) == 0 {
		return ""
	}
	return "ignoring (" + strings.Join(labels, ", ") + ") "
}

func chooseJoin(r *metricRule) string {
	if r.join != "" || r.about == "" {
		return r.join
	}
	return "max by (" + strings.Join(slices.Concat([]string{"job"}, r.by), ", ") + ")"
}

// formatDuration uses the largest unit of which d is a multiple.
func formatDuration(d time.Duration) string {
	switch {
	case d%day == 0:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	default:
		return fmt.Sprintf("%ds", d/time.Second)
	}
}

func formatSummary(r *metricRule) string {
	about := "cluster"
	if r.join == "" || strings.Contains(r.join, "instance") {
		about = "{instance}"
	}
	return cmp.Or(r.about, about) + ": " + r.text
}

// formatDescription makes sentences of the rule's advice.
func formatDescription(r *metricRule) string {
	advice := regexp.MustCompile(`cadastre [^,;]+`).ReplaceAllString(r.command, "`$0`")
	if strings.HasPrefix(advice, "`") {
		advice = "run " + advice
	}
	description := r.background + " " + strings.ToUpper(advice[:1]) + advice[1:] + "."
	if r.manual != "" {
		description += " See " + r.manual + "."
	}
	return strings.TrimSpace(description)
}

// quoteTemplate turns a text with {value} and {LABEL} into a template of Prometheus, as a string of YAML.
func quoteTemplate(text string) string {
	return strconv.Quote(regexp.MustCompile(`\{\w+\}`).ReplaceAllStringFunc(text, func(name string) string {
		if name == "{value}" {
			return `{{ $value | printf "%.0f" }}`
		}
		return "{{ $labels." + strings.Trim(name, "{}") + " }}"
	}))
}
