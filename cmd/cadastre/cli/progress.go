package cli

import (
	"fmt"
	"strings"
	"time"

	"cadastre/cluster/seed"
	"cadastre/registry"
)

const (
	// barWidth leaves room for the words around a bar on a terminal of 80 columns.
	barWidth = 25
	// rowsLogStep is how often ShowRows prints where there is no status line, and every line stays.
	rowsLogStep = 10 * time.Second
)

// ShowBar sets the status to how much of the total is done. whole is the total as people read it,
// such as "12 MiB".
func (a *App) ShowBar(what string, done, total int64, whole string) {
	if !a.HasStatus() {
		return
	}
	percent := min(done, total) * 100 / max(total, 1)
	full := int(percent * barWidth / 100)
	a.SetStatus(fmt.Sprintf("%s [%s%s] %3d %% of %s", what, strings.Repeat("#", full), strings.Repeat(".", barWidth-full), percent, whole))
}

// ShowBytes shows how many of the total bytes are done.
func (a *App) ShowBytes(what string, done, total int64) {
	a.ShowBar(what, done, total, fmt.Sprintf("%d MiB", total>>20))
}

// ShowPlan shows how many objects of a plan have had their turn.
func (a *App) ShowPlan(c registry.PlanCounts) {
	a.ShowBar("Changing", int64(c.Total()-c.Waiting), int64(c.Total()), fmt.Sprint(c.Total(), " objects"))
}

// ShowSeed shows how much of a copied state has arrived, until all has.
func (a *App) ShowSeed(p seed.Progress) {
	if p.FetchedBytes >= p.TotalBytes {
		a.ClearStatus()
		return
	}
	a.ShowBar("copying", p.FetchedBytes, p.TotalBytes, fmt.Sprintf("%d MiB from %s", p.TotalBytes>>20, p.Source))
}

// ShowRows shows how far a walk over the whole state has come. That can take hours, so a log gets it too.
func (a *App) ShowRows(part string, rows uint64) {
	text := fmt.Sprintf("%s: %d rows read", part, rows)
	switch {
	case a.HasStatus():
		a.SetStatus(text)
	case a.rowsLoggedAt.IsZero():
		a.rowsLoggedAt = time.Now()
	case time.Since(a.rowsLoggedAt) >= rowsLogStep:
		a.Printf("%s\n", text)
		a.rowsLoggedAt = time.Now()
	}
}

// PrintStep tells a person at a terminal that the next step has begun. The line stays.
func (a *App) PrintStep(line string) {
	a.ClearStatus()
	if isTerminal(a.Stderr) {
		a.Printf("%s\n", line)
	}
}
