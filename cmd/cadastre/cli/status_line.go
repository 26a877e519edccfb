package cli

import (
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
	// elapsedAfter is how long a command runs before it shows its running time.
	elapsedAfter = time.Second
	// statusStep is how often the status line is drawn, and for how long the command must have been
	// silent before.
	statusStep = 200 * time.Millisecond
	// usualColumns is the width of a terminal that tells none.
	usualColumns = 80
	clearLine    = "\r\x1b[K"
)

// statusLine is the last line of a terminal, with what a command is doing and for how long it has
// run. The command's streams pass through it, so that it can take the line away before any output,
// and show nothing while input is awaited.
type statusLine struct {
	screen *os.File
	// usual is shown while no text is set.
	usual string

	mu sync.Mutex
	// text is what the command has set, and drawn is what the screen has.
	text, drawn      string
	began, writtenAt time.Time
	reading          int
	// isMidLine is set while the command's own last line is unfinished.
	isMidLine, isOff bool
}

// BeginStatus gives the command a status line until EndStatus, if standard error is a terminal. In a
// pipeline the line shows only what the command sets, because the other programs may be using the
// terminal, as for a password.
func (a *App) BeginStatus(command string) {
	if !isTerminal(a.Stderr) || os.Getenv("TERM") == "dumb" {
		return
	}
	line := a.watchStreams(command, time.Now())
	go func() {
		ticker := time.NewTicker(statusStep)
		defer ticker.Stop()
		for now := range ticker.C {
			if !line.draw(now) {
				return
			}
		}
	}()
}

// EndStatus takes the status line away for good. A command that runs until it is interrupted calls it.
func (a *App) EndStatus() {
	if line := a.status; line != nil {
		line.mu.Lock()
		defer line.mu.Unlock()
		line.erase()
		line.isOff = true
	}
}

// HasStatus reports whether somebody sees what SetStatus sets.
func (a *App) HasStatus() bool { return a.status != nil }

// SetStatus says what the command is doing. It is cheap, and any goroutine may call it.
func (a *App) SetStatus(text string) {
	if line := a.status; line != nil {
		line.mu.Lock()
		defer line.mu.Unlock()
		line.text = text
		if text == "" {
			line.erase()
		}
	}
}

// ClearStatus takes back what SetStatus has set.
func (a *App) ClearStatus() { a.SetStatus("") }

func (a *App) watchStreams(command string, now time.Time) *statusLine {
	line := &statusLine{screen: fileOf(a.Stderr), began: now}
	if !isPipe(a.Stdin) && !isPipe(a.Stdout) {
		line.usual = command + " is at work"
	}
	a.status = line
	a.Stderr = &watchedOutput{file: line.screen, status: line}
	if isTerminal(a.Stdout) {
		a.Stdout = &watchedOutput{file: fileOf(a.Stdout), status: line}
	}
	return line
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

// draw shows the line if that disturbs nothing. It returns false once the line has ended.
func (l *statusLine) draw(now time.Time) (goesOn bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isOff || l.isMidLine || l.reading > 0 || now.Sub(l.writtenAt) < statusStep {
		return !l.isOff
	}
	fd := int(l.screen.Fd())
	if group, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP); err == nil && group != unix.Getpgrp() {
		return true // the command runs in the background
	}
	columns, _, _ := term.GetSize(fd)
	if next := l.format(now.Sub(l.began), cmp.Or(columns, usualColumns)); next != l.drawn {
		_, _ = io.WriteString(l.screen, clearLine+next) // nothing depends on it
		l.drawn = next
	}
	return true
}

// format cuts the text to fit, since a line that wraps could not be taken away again.
func (l *statusLine) format(elapsed time.Duration, columns int) string {
	text := l.text
	suffix := ""
	if elapsed >= elapsedAfter {
		text = cmp.Or(text, l.usual)
		suffix = fmt.Sprintf(" (%s)", elapsed.Truncate(time.Second))
	}
	room := columns - 1 - len(suffix)
	if text == "" || room <= 0 {
		return ""
	}
	return fmt.Sprintf("%.*s%s", room, Printable(text), suffix)
}

func (l *statusLine) erase() {
	if l.drawn != "" {
		_, _ = io.WriteString(l.screen, clearLine) // nothing depends on it
		l.drawn = ""
	}
}

// awaitInput keeps the terminal as it is until the returned function is called. l may be nil.
func (l *statusLine) awaitInput() (done func(hasEndedLine bool)) {
	if l == nil {
		return func(bool) {}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.erase()
	l.reading++
	asked := time.Now()
	return func(hasEndedLine bool) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.reading--
		if hasEndedLine {
			l.isMidLine = false
			l.began = l.began.Add(time.Since(asked)) // a person's time is not the command's
		}
	}
}

// watchedOutput is standard error, or standard output if that is a terminal.
type watchedOutput struct {
	file   *os.File
	status *statusLine
}

func (w *watchedOutput) Write(p []byte) (int, error) {
	line := w.status
	line.mu.Lock()
	defer line.mu.Unlock()
	line.erase()
	if len(p) > 0 {
		line.isMidLine = p[len(p)-1] != '\n'
	}
	line.writtenAt = time.Now()
	return w.file.Write(p)
}
