package cli

import (
	"bytes"
	"errors"
	"os"

	"golang.org/x/term"
)

// errInterrupted ends the wait for what a person types.
var errInterrupted = errors.New("interrupted")

// EndTypingAt makes each read of a terminal end with errInterrupted once interrupted is closed. The
// program catches Ctrl-C, so the read would otherwise go on.
func (a *App) EndTypingAt(interrupted <-chan struct{}) {
	if a.IsInteractive() {
		a.interrupted = interrupted
		a.Stdin = &watchedInput{file: fileOf(a.Stdin), app: a}
	}
}

// untilInterrupted leaves read behind at an interruption, since nothing can end a read of a terminal.
func (a *App) untilInterrupted(read func() ([]byte, error)) ([]byte, error) {
	if a.interrupted == nil {
		return read()
	}
	var typed []byte
	ended := make(chan error, 1)
	go func() {
		var err error
		typed, err = read()
		ended <- err
	}()
	select {
	case err := <-ended:
		return typed, err
	case <-a.interrupted:
		return nil, errInterrupted
	}
}

// readUnseen reads a line from the terminal without showing it.
func (a *App) readUnseen() ([]byte, error) {
	fd := int(fileOf(a.Stdin).Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return nil, err
	}
	done := a.status.awaitInput()
	defer done(true)
	secret, err := a.untilInterrupted(func() ([]byte, error) { return term.ReadPassword(fd) })
	return secret, errors.Join(err, term.Restore(fd, before)) // a read that is left behind keeps the echo off
}

// watchedInput is standard input, if that is a terminal.
type watchedInput struct {
	file *os.File
	app  *App
}

func (w *watchedInput) Read(p []byte) (int, error) {
	done := w.app.status.awaitInput()
	buffer := make([]byte, len(p)) // a read that is left behind must not write to p
	got, err := w.app.untilInterrupted(func() ([]byte, error) {
		n, err := w.file.Read(buffer)
		return buffer[:n], err
	})
	done(bytes.HasSuffix(got, []byte("\n"))) // the terminal has echoed it
	return copy(p, got), err
}
