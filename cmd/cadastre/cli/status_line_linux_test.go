package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStatusDisturbsNothing(t *testing.T) {
	const atWork = "|job is at work (5s)|"
	for name, c := range map[string]struct {
		run  func(a *App, draw func())
		want string
	}{
		"a result": {func(a *App, draw func()) {
			draw()
			_, _ = fmt.Fprintln(a.Stdout, "done")
			draw()
		}, atWork + "done " + atWork},
		"a question": {func(a *App, draw func()) {
			a.Printf("Sure? ")
			draw()
		}, "Sure?"},
		"input": {func(a *App, draw func()) {
			a.Printf("Password:")
			done := a.status.awaitInput()
			draw()
			done(true)
			draw()
		}, "Password:" + atWork},
		"a text": {func(a *App, draw func()) {
			a.SetStatus("one")
			draw()
			draw()
			a.Printf("note\n")
			draw()
			a.ClearStatus()
			draw()
		}, "|one (5s)|note |one (5s)|" + atWork},
		"a bar": {func(a *App, draw func()) {
			a.ShowBytes("got", 3<<20, 2<<20)
			draw()
		}, "|got [" + strings.Repeat("#", barWidth) + "] 100 % of 2 MiB (5s)|"},
		"a long text": {func(a *App, draw func()) {
			a.SetStatus(strings.Repeat("ö", 2*usualColumns))
			draw()
		}, "|" + strings.Repeat("ö", usualColumns-6) + " (5s)|"},
	} {
		got := atTerminal(t, func(a *App) error {
			began := time.Now().Add(time.Hour) // so that all output counts as long ago
			line := a.watchStreams("job", began)
			line.draw(began.Add(elapsedAfter / 2))
			c.run(a, func() { line.draw(line.began.Add(5 * time.Second)) })
			a.EndStatus()
			return nil
		})
		// atTerminal has made a space of each carriage return
		if got = strings.NewReplacer(" \x1b[K", "|", "\x1b[K", "|").Replace(got); got != strings.ReplaceAll(c.want, " |", "|") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestStatusLeavesTheTerminalToAPipeline(t *testing.T) {
	reader, pipe, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	defer pipe.Close()
	for place, connect := range map[string]func(*App){
		"alone": func(*App) {},
		"first": func(a *App) { a.Stdout = pipe },
		"last":  func(a *App) { a.Stdin = reader },
	} {
		atTerminal(t, func(a *App) error {
			connect(a)
			line := a.watchStreams("job", time.Now())
			if isShown := line.format(time.Minute, usualColumns) != ""; isShown != (place == "alone") {
				t.Errorf("%s: the running time is shown: %v", place, isShown)
			}
			a.SetStatus("one")
			if got := line.format(0, usualColumns); got != "one" {
				t.Errorf("%s: the status is %q", place, got)
			}
			return nil
		})
	}
}

func TestALogGetsOnlyWholeLinesOfProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		a := &App{Stderr: &log}
		a.BeginStatus("job")
		a.PrintStep("a step")
		a.ShowBytes("got", 1, 2)
		a.ShowRows("domains", 1)
		<-time.After(rowsLogStep)
		a.ShowRows("domains", 2)
		a.ShowRows("domains", 3)
		a.EndStatus()
		if got := log.String(); got != "domains: 2 rows read\n" {
			t.Errorf("got %q", got)
		}
	})
}
