package keystore

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"cadastre/internal/argon2id"
	"cadastre/internal/durable"
)

// refusedPIN remembers the PIN that a token refused last. Tokens lock out all their users after a
// few wrong PINs, so a refused PIN is not tried again, by this process or the next.
type refusedPIN struct {
	path string // the file that keeps a slow hash of the PIN; "" keeps it only in memory
	hash string // of the PIN, "" while none was refused
}

func readRefusedPIN(path string) (*refusedPIN, error) {
	r := &refusedPIN{path: path}
	if path == "" {
		return r, nil
	}
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read which PIN the token refused: %w", err)
	}
	r.hash = string(text)
	return r, nil
}

// check returns an error if the PIN is the one that was refused.
func (r *refusedPIN) check(pin, pinFile string) error {
	if r.hash == "" {
		return nil
	}
	same, err := argon2id.Verify(r.hash, pin)
	if err != nil {
		return fmt.Errorf("%s does not say which PIN the token refused: %w; delete it to have the PIN tried", r.path, err)
	}
	if same {
		return &barredError{fmt.Sprintf("the token refused the PIN in %s, which is not tried again: put the right one there, or delete %s if it is right by now",
			pinFile, r.path)}
	}
	return nil
}

// keep remembers the PIN as refused.
func (r *refusedPIN) keep(pin string) error {
	salt := make([]byte, argon2id.SaltBytes)
	_, _ = rand.Read(salt) // never fails: crypto/rand ends the process instead
	r.hash = argon2id.Hash(pin, salt)
	if r.path == "" {
		return nil
	}
	err := os.MkdirAll(filepath.Dir(r.path), 0o700)
	if err == nil {
		err = durable.WriteFile(r.path, []byte(r.hash), 0o600)
	}
	if err != nil {
		return fmt.Errorf("keep which PIN the token refused: %w", err)
	}
	return nil
}

// forget drops the refused PIN. It is called when the token has accepted a PIN.
func (r *refusedPIN) forget() error {
	if r.hash == "" {
		return nil
	}
	r.hash = ""
	if err := os.Remove(r.path); r.path != "" && err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("forget which PIN the token refused: %w", err)
	}
	return nil
}

// barredError gives the reason why no login is tried until an operator acts.
type barredError struct{ reason string }

func (e *barredError) Error() string { return e.reason }
