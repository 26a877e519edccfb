package cli

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestActivityDisturbsNothing(t *testing.T) {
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
			a.Printf("%sPassword:", clearLine)
			done := a.activity.awaitInput()
			draw()
			done(true)
			draw()
		}, "|Password:" + atWork},
		"a bar": {func(a *App, draw func()) {
			a.Printf("\r[#.]")
			draw()
		}, "[#.]|[#.] (5s)|[#.]"},
	} {
		got := atTerminal(t, func(a *App) error {
			began := time.Now().Add(time.Hour) // so that all output counts as long ago
			act := a.watchStreams("job", began)
			act.draw(began.Add(activityAfter / 2))
			c.run(a, func() { act.draw(act.began.Add(5 * time.Second)) })
			a.HideActivity()
			return nil
		})
		// atTerminal has made a space of each carriage return
		if got = strings.NewReplacer(" \x1b[K", "|", "\x1b[K", "|").Replace(got); got != strings.ReplaceAll(c.want, " |", "|") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestActivityLeavesTheTerminalToAPipeline(t *testing.T) {
	t.Setenv("TERM", "xterm")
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
			a.ShowActivity("job")
			defer a.HideActivity()
			if isShown := a.activity != nil; isShown != (place == "alone") {
				t.Errorf("%s: the activity is shown: %v", place, isShown)
			}
			return nil
		})
	}
}
