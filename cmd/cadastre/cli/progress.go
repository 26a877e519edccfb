package cli

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"cadastre/cluster/seed"
	"cadastre/registry"
)

// ProgressBar shows a person at a terminal how far some work has come. It prints nothing unless
// Enabled is true.
type ProgressBar struct {
	app     *App
	Enabled bool
	shown   int64 // percent
	dirty   bool  // the cursor is at the end of a bar
}

// Show shows how many of the total bytes are done.
func (b *ProgressBar) Show(what string, done, total int64) {
	b.Update(what, done, total, fmt.Sprintf("%d MiB", total>>20))
}

// ShowPlan shows how many objects of a plan have had their turn.
func (b *ProgressBar) ShowPlan(c registry.PlanCounts) {
	b.Update("Changing", int64(c.Total()-c.Waiting), int64(c.Total()), fmt.Sprint(c.Total(), " objects"))
}

// Update shows how much of the total is done. whole is the total as people read it, such as "12
// MiB".
func (b *ProgressBar) Update(what string, done, total int64, whole string) {
	const width = 40
	percent := done * 100 / max(total, 1)
	if !b.Enabled || percent == b.shown {
		return
	}
	b.shown = percent
	b.dirty = true
	full := int(percent * width / 100)
	b.app.Printf("\r%s [%s%s] %3d %% of %s", what, strings.Repeat("#", full), strings.Repeat(".", width-full), percent, whole)
}

// Println puts a line below the bar.
func (b *ProgressBar) Println(line string) {
	b.End()
	if b.Enabled {
		b.app.Printf("%s\n", line)
	}
}

// End moves the cursor below the bar, if one was drawn.
func (b *ProgressBar) End() {
	if b.dirty {
		b.app.Printf("\n")
		b.dirty = false
	}
}

// NewProgressBar returns a bar that is drawn only if standard error is a terminal.
func (a *App) NewProgressBar() *ProgressBar {
	return &ProgressBar{app: a, Enabled: isTerminal(a.Stderr), shown: -1}
}

// progressStep is how often a progress bar is drawn anew.
const progressStep = 200 * time.Millisecond

// SeedProgress returns a function that shows how much of a copied state has arrived. It returns nil
// unless standard error is a terminal.
func (a *App) SeedProgress() func(seed.Progress) {
	if !isTerminal(a.Stderr) {
		return nil
	}
	var mu sync.Mutex
	var shownAt time.Time
	return func(p seed.Progress) {
		mu.Lock()
		defer mu.Unlock()
		if done := p.FetchedBytes == p.TotalBytes; !done && time.Since(shownAt) < progressStep {
			return
		}
		shownAt = time.Now()
		a.Printf("\r%s", seedBar(p))
	}
}

// seedBar draws how far a pull is, on one line.
func seedBar(p seed.Progress) string {
	const width = 30
	filled := 0
	percent := int64(0)
	if p.TotalBytes > 0 {
		done := min(p.FetchedBytes, p.TotalBytes)
		filled = int(width * done / p.TotalBytes)
		percent = 100 * done / p.TotalBytes
	}
	return fmt.Sprintf("[%s%s] %3d%% %d of %d MiB from %s", strings.Repeat("#", filled), strings.Repeat(".", width-filled),
		percent, p.FetchedBytes>>20, p.TotalBytes>>20, p.Source)
}
