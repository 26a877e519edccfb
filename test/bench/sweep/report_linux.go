package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// The limits beyond which a feature is marked.
const (
	slowTime    = 100 * time.Millisecond
	heldUpTime  = 200 * time.Millisecond
	silentTime  = 2 * time.Second
	mostAddedMB = 64
	// An answer of more than longAnswerBytes is a download, and its size is its job.
	longAnswerBytes = 1 << 20
	// Growth is marked only from noticedGrowth on, since small times vary by more than any factor.
	noticedGrowth = 20 * time.Millisecond
	// A feature may grow by these multiples of the growth of the registry, or of its answer. Times on a
	// shared machine vary by a factor of two.
	registryMargin, answerMargin = 2, 3
)

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }

// mayReadAll reports whether the feature's job grows with the registry, whatever it prints: it
// searches, sorts, counts, sums up, or filters by what has no index.
func mayReadAll(f *figure) bool {
	const words = `search|sort|count|contains|statistics|revenue|report|statement|year|close|dry-run|equal|export|` +
		`(\?|&|--)(q|status|kind|type|actor|verification|expires|created|changed)`
	return f.isJob || regexp.MustCompile(words).MatchString(f.name)
}

// marks says what is wrong with a figure. smaller is that of the registry that is growth times
// smaller, or nil.
func marks(f, smaller *figure, growth float64) (marks []string) {
	isInteractive := !f.isJob && f.bytes <= longAnswerBytes
	switch {
	case isInteractive && f.total() > slowTime:
		marks = append(marks, "SLOW")
	case isInteractive && f.first > 2*slowTime:
		marks = append(marks, fmt.Sprintf("SLOW at first, %.0f ms", milliseconds(f.first)))
	}
	if smaller != nil && f.total()-smaller.total() > noticedGrowth {
		allowed := answerMargin * max(1, float64(f.bytes)/float64(max(smaller.bytes, 1)))
		if mayReadAll(f) {
			allowed = registryMargin * growth
		}
		if float64(f.total())/float64(max(smaller.total(), time.Millisecond)) > allowed {
			marks = append(marks, "GROWS")
		}
	}
	if f.heldUp > heldUpTime {
		marks = append(marks, fmt.Sprintf("HELD UP EPP for %.1f s", f.heldUp.Seconds()))
	}
	// On a busy machine a command is also silent while it waits for a processor.
	if silence := min(f.silence, f.total()); silence > silentTime {
		marks = append(marks, fmt.Sprintf("SILENT for %.0f s", silence.Seconds()))
	}
	if !f.isJob && f.addedMB > mostAddedMB {
		marks = append(marks, "MEMORY")
	}
	return marks
}

type row struct {
	figure
	smaller *figure
	marks   []string
}

// rowsOf returns what was timed at the last size: first the marked features, and the slowest first.
func rowsOf(all []*results) (rows []row) {
	small := all[0]
	large := all[len(all)-1]
	smaller := map[string]*figure{}
	for i, f := range small.figures {
		if small != large && f.err == nil {
			smaller[f.name] = &small.figures[i]
		}
	}
	for _, f := range large.figures {
		if f.err == nil {
			rows = append(rows, row{f, smaller[f.name], marks(&f, smaller[f.name], float64(large.names)/float64(small.names))})
		}
	}
	slices.SortStableFunc(rows, func(a, b row) int {
		return cmp.Or(cmp.Compare(min(len(b.marks), 1), min(len(a.marks), 1)), cmp.Compare(b.total(), a.total()))
	})
	return rows
}

// report returns the table of the marked features and of the worst others, and the lists of what was
// not timed. The error says how many features could not be timed.
func report(all []*results, worst int) (string, error) {
	var b strings.Builder
	large := all[len(all)-1]
	rows := rowsOf(all)
	var refused []string
	marked := 0
	smallerNames := ""
	if len(all) > 1 {
		smallerNames = fmt.Sprint(all[0].names)
	}
	fmt.Fprint(&b, "Processor time in ms at each size, the command's part of it, and the memory that the node added:\n\n")
	fmt.Fprintf(&b, "%9s %9d  command    MB  feature\n", smallerNames, large.names)
	for i, r := range rows {
		marked += min(len(r.marks), 1)
		if r.refusal != "" {
			refused = append(refused, r.name+": "+r.refusal)
		}
		if i >= marked+worst {
			continue
		}
		before := ""
		if r.smaller != nil {
			before = fmt.Sprintf("%.1f", milliseconds(r.smaller.total()))
		}
		fmt.Fprintf(&b, "%9s %9.1f %8.0f %5d  %s\n", before, milliseconds(r.total()), milliseconds(r.command), max(r.addedMB, 0),
			strings.Join(append([]string{r.name}, r.marks...), "  "))
	}
	var failed []string
	for _, size := range all {
		for _, f := range size.figures {
			if f.err != nil {
				failed = append(failed, fmt.Sprintf("%s, at %d names: %v", f.name, size.names, f.err))
			}
		}
	}
	list := func(heading string, lines []string) {
		if len(lines) > 0 {
			fmt.Fprintf(&b, "\n%s:\n  %s\n", heading, strings.Join(slices.Sorted(slices.Values(lines)), "\n  "))
		}
	}
	list("Timed only as a refusal, for want of the state or the values that they need", refused)
	list("Left out", large.leftOut)
	list("COULD NOT BE TIMED", failed)
	fmt.Fprintf(&b, "\n%d features were timed, and %d of them are marked.\n", len(rows), marked)
	switch {
	case len(failed) > 0:
		return b.String(), fmt.Errorf("%d features could not be timed: repair them, or give them a sample in test/bench/sweep", len(failed))
	case len(rows) == 0:
		return b.String(), errors.New("no feature matches -only")
	}
	return b.String(), nil
}
