package clustercmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/check"
)

// How often progress is shown on a terminal, and elsewhere, where every line stays.
const (
	checkProgressOnTerminal = 200 * time.Millisecond
	checkProgressInLogs     = 10 * time.Second
)

// checkPrinter prints problems as they are found, so that their number takes no memory.
type checkPrinter struct {
	app                  *cli.App
	isTerminal           bool
	shownAt              time.Time
	checked              string // what is checked; empty before the check has begun
	index                uint64
	problems, repairable uint64
	err                  error // the first of writing
}

func newCheckPrinter(a *cli.App) *checkPrinter {
	return &checkPrinter{app: a, isTerminal: a.NewProgressBar().Enabled, shownAt: time.Now()}
}

func (p *checkPrinter) print(format string, args ...any) {
	p.clearProgress()
	_, err := fmt.Fprintf(p.app.Stdout, format, args...)
	p.err = cmp.Or(p.err, err)
}

func (p *checkPrinter) encode(value any) []byte {
	data, err := json.Marshal(value)
	p.err = cmp.Or(p.err, err)
	return data
}

func (p *checkPrinter) begin(checked string, index uint64, level uint32) {
	p.checked, p.index = checked, index
	if p.app.JSON {
		p.print("{\n  \"checked\": %s,\n  \"applied_index\": %d,\n  \"feature_level\": %d,\n  \"problems\": [", p.encode(checked), index, level)
	}
}

func (p *checkPrinter) progress(part check.Part, rows uint64) {
	switch since := time.Since(p.shownAt); {
	case p.isTerminal && (since >= checkProgressOnTerminal || rows == 0):
		p.clearProgress()
		p.app.Printf("%s: %d rows read", part, rows)
	case since >= checkProgressInLogs:
		p.app.Printf("%s: %d rows read\n", part, rows)
	default:
		return
	}
	p.shownAt = time.Now()
}

func (p *checkPrinter) clearProgress() {
	if p.isTerminal {
		p.app.Printf("\r\x1b[K")
	}
}

func (p *checkPrinter) problem(problem check.Problem) {
	switch {
	case !p.app.JSON:
		p.print("%s\n  %s.\n", problem, problem.Fix)
	case p.problems == 0:
		p.print("\n    %s", p.encode(problem))
	default:
		p.print(",\n    %s", p.encode(problem))
	}
	if p.problems++; problem.IsRepairable {
		p.repairable++
	}
}

// end prints the summary of a check that ended with err, and returns the command's error.
func (p *checkPrinter) end(err error) error {
	switch {
	case p.app.JSON && p.checked != "":
		p.print("\n  ],\n  \"complete\": %t,\n  \"ok\": %t\n}\n", err == nil, err == nil && p.problems == 0)
	case err != nil:
		p.clearProgress()
	case p.problems == 0:
		p.print("Checked %s at index %d: no problems.\n", p.checked, p.index)
	default:
		p.print("Checked %s at index %d. Problems: %d, of which raising the feature level repairs %d.\n", p.checked, p.index, p.problems, p.repairable)
	}
	if err = cmp.Or(err, p.err); err == nil && p.problems > 0 {
		return &cli.ExitStatusError{Status: cli.ExitError}
	}
	return err
}
