package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

const (
	// activityAfter is how long a command runs before it shows that it is at work. From then on it
	// does so whenever it has been silent for activityStep.
	activityAfter, activityStep = time.Second, 500 * time.Millisecond
	// usualColumns is the width of a terminal that tells none.
	usualColumns = 80
	// maxLineBytes bounds what is kept of an unfinished line.
	maxLineBytes = 1024
	clearLine    = "\r\x1b[K"
)

// activity shows the running time of a silent command on the last line of a terminal, by itself or
// behind a progress bar. All streams of the command pass through it, so that it can take that
// away before any output, and show nothing while input is awaited.
type activity struct {
	screen  *os.File
	command string
	began   time.Time

	mu sync.Mutex
	// line is the command's unfinished line. isBar is set if that began with a carriage return.
	line           []byte
	isBar          bool
	usedAt         time.Time
	reading        int
	isDrawn, isOff bool
}

// ShowActivity makes the command show that it is still at work, if standard error is a terminal,
// until HideActivity is called. In a pipeline it shows nothing, because the other programs may be
// using the terminal, as for a password.
func (a *App) ShowActivity(command string) {
	if !isTerminal(a.Stderr) || os.Getenv("TERM") == "dumb" || isPipe(a.Stdin) || isPipe(a.Stdout) {
		return
	}
	act := a.watchStreams(command, time.Now())
	go func() {
		ticker := time.NewTicker(activityStep)
		defer ticker.Stop()
		for now := range ticker.C {
			if !act.draw(now) {
				return
			}
		}
	}()
}

// HideActivity ends what ShowActivity began. A command that runs until it is interrupted calls it.
func (a *App) HideActivity() {
	if a.activity != nil {
		a.activity.end()
	}
}

func (a *App) watchStreams(command string, now time.Time) *activity {
	act := &activity{screen: fileOf(a.Stderr), command: command, began: now}
	a.activity = act
	a.Stderr = &watchedOutput{file: act.screen, activity: act}
	if in := fileOf(a.Stdin); in != nil {
		a.Stdin = &watchedInput{file: in, app: a}
	}
	if isTerminal(a.Stdout) {
		a.Stdout = &watchedOutput{file: fileOf(a.Stdout), activity: act}
	}
	return act
}

// fileOf returns the file behind one of the App's streams, nil if it is none.
func fileOf(stream any) *os.File {
	switch s := stream.(type) {
	case *watchedOutput:
		return s.file
	case *watchedInput:
		return s.file
	default:
		file, _ := stream.(*os.File)
		return file
	}
}

func isTerminal(stream any) bool {
	file := fileOf(stream)
	return file != nil && term.IsTerminal(int(file.Fd()))
}

func isPipe(stream any) bool {
	file := fileOf(stream)
	if file == nil {
		return false
	}
	info, err := file.Stat()
	return err != nil || info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
}

// draw shows the running time if that disturbs nothing. It returns false once the activity has ended.
func (act *activity) draw(now time.Time) (goesOn bool) {
	act.mu.Lock()
	defer act.mu.Unlock()
	isSilent := now.Sub(act.began) >= activityAfter && now.Sub(act.usedAt) >= activityStep
	if act.isOff || !isSilent || act.reading > 0 || (len(act.line) > 0 && !act.isBar) {
		return !act.isOff
	}
	fd := int(act.screen.Fd())
	if group, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP); err == nil && group != unix.Getpgrp() {
		return true // the command runs in the background
	}
	columns, _, _ := term.GetSize(fd)
	text := []rune(cmp.Or(string(act.line), act.command+" is at work"))
	elapsed := fmt.Sprintf(" (%s)", now.Sub(act.began).Truncate(time.Second))
	// A line that wraps could not be taken away again.
	if room := cmp.Or(columns, usualColumns) - 1 - len(elapsed); room > 0 && len(act.line) <= room+len(elapsed) {
		_, _ = io.WriteString(act.screen, clearLine+string(text[:min(len(text), room)])+elapsed) // nothing depends on it
		act.isDrawn = true
	}
	return true
}

// erase leaves the line as the command wrote it.
func (act *activity) erase() {
	if act.isDrawn {
		_, _ = io.WriteString(act.screen, clearLine+string(act.line)) // nothing depends on it
		act.isDrawn = false
	}
}

func (act *activity) end() {
	act.mu.Lock()
	defer act.mu.Unlock()
	act.erase()
	act.isOff = true
}

// awaitInput keeps the terminal as it is until the returned function is called. act may be nil.
func (act *activity) awaitInput() (done func(hasEndedLine bool)) {
	if act == nil {
		return func(bool) {}
	}
	act.mu.Lock()
	defer act.mu.Unlock()
	act.erase()
	act.reading++
	asked := time.Now()
	return func(hasEndedLine bool) {
		act.mu.Lock()
		defer act.mu.Unlock()
		act.reading--
		if hasEndedLine {
			act.line = nil
			act.isBar = false
			act.began = act.began.Add(time.Since(asked)) // a person's time is not the command's
		}
	}
}

// watchedOutput is standard error, or standard output if that is a terminal.
type watchedOutput struct {
	file     *os.File
	activity *activity
}

func (w *watchedOutput) Write(p []byte) (int, error) {
	act := w.activity
	act.mu.Lock()
	defer act.mu.Unlock()
	act.erase()
	rest := p
	if end := bytes.LastIndexAny(p, "\r\n"); end >= 0 {
		act.line = act.line[:0]
		act.isBar = p[end] == '\r'
		rest = bytes.TrimPrefix(p[end+1:], []byte(clearLine[1:]))
	}
	act.line = append(act.line, rest[:min(len(rest), maxLineBytes-len(act.line))]...)
	act.usedAt = time.Now()
	return w.file.Write(p)
}
