package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"cadastre/internal/textfile"
)

// maxAnswerBytes bounds the line read as an answer.
const maxAnswerBytes = 1024

var errDeclined = errors.New("nothing was changed")

// IsInteractive reports whether a person at a terminal could answer a question.
func (a *App) IsInteractive() bool { return isTerminal(a.Stdin) }

// Confirm asks and returns an error unless the answer is yes. A dry run only shows the question.
func (a *App) Confirm(question string) error {
	if a.DryRun {
		a.Printf("It would ask: %s\n", question)
		return nil
	}
	a.Printf("%s [y/N] ", question)
	line, err := bufio.NewReader(io.LimitReader(a.Stdin, maxAnswerBytes)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("read the answer: %w", err)
	}
	switch strings.ToLower(strings.TrimSpace(line)) {
	case "y", "yes":
		return nil
	}
	return errDeclined
}

// EPP passwords have 6 to 16 characters (RFC 5730 section 4.1, pwType).
const (
	minPasswordChars = 6
	MaxPasswordChars = 16
)

// ReadPassword reads a password from the first line of a file, or asks for it.
func (a *App) ReadPassword(file string) (string, error) {
	if file != "" {
		text, err := textfile.ReadFile(file)
		if err != nil {
			return "", fmt.Errorf("read the password: %w", err)
		}
		line, _, _ := strings.Cut(text, "\n")
		return checkPassword(line)
	}
	a.Printf("Password: ")
	if a.IsInteractive() {
		secret, err := a.readUnseen()
		a.Printf("\n")
		if err != nil {
			return "", fmt.Errorf("read the password: %w", err)
		}
		return checkPassword(string(secret))
	}
	line, err := bufio.NewReader(io.LimitReader(a.Stdin, maxAnswerBytes)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("read the password: %w", err)
	}
	return checkPassword(strings.TrimRight(line, "\r\n"))
}

func checkPassword(password string) (string, error) {
	if n := len([]rune(password)); n < minPasswordChars || n > MaxPasswordChars {
		return "", fmt.Errorf("a password for EPP has %d to %d characters", minPasswordChars, MaxPasswordChars)
	}
	// In EPP a password is an XML Schema token, from which both sides strip such whitespace. Nobody
	// could log in with it.
	if isSpace := func(r rune) bool { return strings.ContainsRune(" \t\r\n", r) }; strings.Join(strings.FieldsFunc(password, isSpace), " ") != password {
		return "", errors.New("a password for EPP neither begins nor ends with whitespace, nor has two spaces in a row or a tab")
	}
	return password, nil
}
