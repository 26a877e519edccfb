package imports

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

var benchmarkNames = flag.Int("names", 300_000, "how many names the benchmark imports")

// BenchmarkWorkbookAgainstCSV imports the same names, each with a holder of its own, from both forms
// into new nodes. It compares the time and the peak memory of the command, which should be at most
// twice those with CSV.
func BenchmarkWorkbookAgainstCSV(b *testing.B) {
	program, err := devcluster.Build(b.Context(), b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	text, book, err := writeBothForms(b.TempDir(), *benchmarkNames)
	if err != nil {
		b.Fatal(err)
	}
	var ofText, ofBook cost
	b.Run("csv", func(b *testing.B) {
		for b.Loop() {
			ofText = measureImport(b, program, text)
		}
		ofText.report(b)
	})
	b.Run("workbook", func(b *testing.B) {
		for b.Loop() {
			ofBook = measureImport(b, program, book)
		}
		ofBook.report(b)
		if ofText.seconds > 0 {
			b.ReportMetric(ofBook.seconds/ofText.seconds, "time/csv")
			b.ReportMetric(ofBook.megabytes/ofText.megabytes, "memory/csv")
		}
	})
}

// cost is that of the command alone, without the node.
type cost struct{ seconds, processorSeconds, megabytes float64 }

func (c cost) report(b *testing.B) {
	b.ReportMetric(c.seconds*float64(time.Second), "ns/op")
	b.ReportMetric(c.processorSeconds, "cpu-s")
	b.ReportMetric(c.megabytes, "peak-MB")
}

func writeBothForms(dir string, names int) (text, book string, _ error) {
	text = filepath.Join(dir, "register.csv")
	f, err := os.Create(text)
	if err != nil {
		return "", "", err
	}
	w, err := newSheetWriter(dir)
	if err != nil {
		return "", "", errors.Join(err, f.Close())
	}
	lines := bufio.NewWriter(f)
	writeTo(lines, "%s\n", sheetHeadings)
	w.addHeadings(firstDay)
	for i := range names {
		name, holder, email := fmt.Sprintf("name%d.xx", i), fmt.Sprint("Person ", i), fmt.Sprintf("p%d@mail.test", i)
		expiry := firstDay.Truncate(day).AddDate(1, 0, i%365)
		writeTo(lines, "%s,registrar-a,%s,%s,%s,Oslo,NO\n", name, expiry.Format(time.DateOnly), holder, email)
		w.add(false, name, "registrar-a", expiry, holder, email, "Oslo", "NO")
	}
	book, err = w.save()
	return text, book, errors.Join(err, lines.Flush(), f.Close())
}

// measureImport relies on this process being the smaller one: Linux starts a child's peak at its parent's.
func measureImport(b *testing.B, program, file string) cost {
	cluster := devtest.Start(b, program, "--nodes", "1", "--clock", stamp(firstDay), "--tld", "xx")
	command := exec.Command(program, "import", "csv", "--domains", file, "--dev", cluster.Dir, "--json")
	command.Env = append(os.Environ(), "GOGC=100")
	began := time.Now()
	out, err := command.CombinedOutput()
	took := time.Since(began)
	if err != nil || !strings.Contains(string(out), fmt.Sprintf(`"created": %d`, *benchmarkNames)) {
		b.Fatalf("%v: %s", err, out)
	}
	state := command.ProcessState
	return cost{took.Seconds(), (state.UserTime() + state.SystemTime()).Seconds(), float64(state.SysUsage().(*syscall.Rusage).Maxrss) / 1000}
}
