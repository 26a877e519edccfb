package clustercmd

import (
	"cmp"
	"encoding/json"
	"fmt"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/check"
)

// checkPrinter prints problems as they are found, so that it need not keep them in memory.
type checkPrinter struct {
	app                  *cli.App
	checked              string // what is checked; empty before the check has begun
	index                uint64
	problems, repairable uint64
	err                  error // the first error from writing
}

func newCheckPrinter(a *cli.App) *checkPrinter {
	return &checkPrinter{app: a}
}

func (p *checkPrinter) print(format string, args ...any) {
	p.app.ClearStatus() // standard output may reach the terminal through a pipe
	_, err := fmt.Fprintf(p.app.Stdout, format, args...)
	p.err = cmp.Or(p.err, err)
}

func (p *checkPrinter) encode(value any) []byte {
	data, err := json.Marshal(value)
	p.err = cmp.Or(p.err, err)
	return data
}

func (p *checkPrinter) begin(checked string, index uint64, level uint32) {
	p.checked = checked
	p.index = index
	if p.app.JSON {
		p.print("{\n  \"checked\": %s,\n  \"applied_index\": %d,\n  \"feature_level\": %d,\n  \"problems\": [", p.encode(checked), index, level)
	}
}

func (p *checkPrinter) progress(part check.Part, rows uint64) { p.app.ShowRows(string(part), rows) }

func (p *checkPrinter) problem(problem check.Problem) {
	switch {
	case !p.app.JSON:
		p.print("%s\n  %s.\n", problem, problem.Fix)
	case p.problems == 0:
		p.print("\n    %s", p.encode(problem))
	default:
		p.print(",\n    %s", p.encode(problem))
	}
	p.problems++
	if problem.IsRepairable {
		p.repairable++
	}
}

// end prints the summary of a check that ended with err, and returns the command's error.
func (p *checkPrinter) end(err error) error {
	switch {
	case p.app.JSON && p.checked != "":
		p.print("\n  ],\n  \"complete\": %t,\n  \"ok\": %t\n}\n", err == nil, err == nil && p.problems == 0)
	case err != nil:
		p.app.ClearStatus()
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
