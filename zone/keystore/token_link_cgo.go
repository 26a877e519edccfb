//go:build cgo

package keystore

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/miekg/pkcs11"
)

// link is one login to a token, with its sessions. It lasts until the login is lost.
type link struct {
	module   module
	sessions chan pkcs11.SessionHandle // the sessions that are not in use
	lost     chan struct{}             // closed when no further call may begin

	mu sync.Mutex
	// private keys that were found, by id; a handle is valid only for this link
	private map[string]pkcs11.ObjectHandle
}

func newLink(m module) *link {
	return &link{module: m, sessions: make(chan pkcs11.SessionHandle, tokenSessions), lost: make(chan struct{}), private: make(map[string]pkcs11.ObjectHandle)}
}

func (l *link) isLost() bool {
	select {
	case <-l.lost:
		return true
	default:
		return false
	}
}

// privateKey returns the handle of a private key.
func (l *link) privateKey(session pkcs11.SessionHandle, id []byte) (pkcs11.ObjectHandle, error) {
	l.mu.Lock()
	handle, found := l.private[string(id)]
	l.mu.Unlock()
	if found {
		return handle, nil
	}
	handle, err := findOne(l.module, session, pkcs11.CKO_PRIVATE_KEY, id)
	if err != nil {
		return 0, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.private[string(id)] = handle
	return handle, nil
}

// forgetAll drops all cached handles of keys. It is called when one of the keys is gone.
func (l *link) forgetAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.private)
}

// linker makes links to a token. One goroutine at a time uses it.
type linker struct {
	cfg    TokenConfig
	load   func(path string) (module, error)
	module module // nil until it is loaded
	// isOwner is set if this linker initialised the module. If another user of the module in the
	// process did, that user also finalises it.
	isOwner bool
	refused *refusedPIN
	// last is the most recent link, until it is wound up. open is the number of its sessions.
	last *link
	open int
	// timeout bounds the wait for calls under way.
	timeout time.Duration
}

// link winds up the last link and makes a new one.
func (k *linker) link() (*link, error) {
	if err := k.windUp(); err != nil {
		return nil, err
	}
	pin, err := k.readPIN()
	if err != nil {
		return nil, err
	}
	if k.module == nil {
		if k.module, err = k.load(k.cfg.Module); err != nil {
			return nil, err
		}
	}
	err = k.module.Initialize()
	k.isOwner = k.isOwner || err == nil
	if err != nil && !errors.Is(err, pkcs11.Error(pkcs11.CKR_CRYPTOKI_ALREADY_INITIALIZED)) {
		return nil, fmt.Errorf("initialise the PKCS #11 module %s: %w", k.cfg.Module, err)
	}
	k.last = newLink(k.module)
	if err := k.logIn(pin); err != nil {
		close(k.last.lost)
		return nil, errors.Join(err, k.windUp())
	}
	return k.last, nil
}

// readPIN reads the PIN, which must not be the one that the token refused.
func (k *linker) readPIN() (string, error) {
	pin, err := readPIN(k.cfg.PINFile)
	if err != nil {
		return "", err
	}
	if k.refused == nil {
		if k.refused, err = readRefusedPIN(k.cfg.RefusedFile); err != nil {
			return "", err
		}
	}
	return pin, k.refused.check(pin, k.cfg.PINFile)
}

// logIn opens the sessions of the new link.
func (k *linker) logIn(pin string) error {
	slot, err := k.findSlot()
	if err != nil {
		return err
	}
	for range tokenSessions {
		session, err := k.module.OpenSession(slot, pkcs11.CKF_SERIAL_SESSION|pkcs11.CKF_RW_SESSION)
		if err != nil {
			return fmt.Errorf("open a session with the token %q: %w", k.cfg.Label, err)
		}
		k.open++
		k.last.sessions <- session
		if k.open > 1 {
			continue // one login counts for all sessions
		}
		err = k.module.Login(session, pkcs11.CKU_USER, pin)
		if isRefusal(err) {
			return errors.Join(&barredError{
				fmt.Sprintf("log in to the token %q: %s; the PIN in %s is not tried again until you change it", k.cfg.Label, err, k.cfg.PINFile),
			},
				k.refused.keep(pin))
		}
		if err != nil && !errors.Is(err, pkcs11.Error(pkcs11.CKR_USER_ALREADY_LOGGED_IN)) {
			return fmt.Errorf("log in to the token %q: %w", k.cfg.Label, err)
		}
	}
	return k.refused.forget()
}

// findSlot returns the slot of the token. It returns an error if the token is locked, or if one
// more wrong PIN would lock it.
func (k *linker) findSlot() (uint, error) {
	slots, err := k.module.GetSlotList(true)
	if err != nil {
		return 0, fmt.Errorf("list the tokens of %s: %w", k.cfg.Module, err)
	}
	for _, slot := range slots[:min(len(slots), maxTokenSlots)] {
		info, err := k.module.GetTokenInfo(slot)
		switch {
		case err != nil || info.Label != k.cfg.Label:
			continue
		case info.Flags&pkcs11.CKF_USER_PIN_LOCKED != 0:
			return 0, &barredError{fmt.Sprintf("the token %q is locked after too many wrong PINs: its security officer must set a new one", k.cfg.Label)}
		case info.Flags&pkcs11.CKF_USER_PIN_FINAL_TRY != 0:
			return 0, &barredError{
				fmt.Sprintf("one more wrong PIN would lock the token %q, so none is tried: log in once with the vendor's tool, which ends this state", k.cfg.Label),
			}
		}
		return slot, nil
	}
	return 0, fmt.Errorf("the PKCS #11 module %s has no token with the label %q", k.cfg.Module, k.cfg.Label)
}

// isRefusal reports whether err means that the token refused the PIN, and not that the token could
// not be asked.
func isRefusal(err error) bool {
	code := pkcs11.Error(0)
	return errors.As(err, &code) && slices.Contains([]uint{
		pkcs11.CKR_PIN_INCORRECT, pkcs11.CKR_PIN_INVALID, pkcs11.CKR_PIN_LEN_RANGE, pkcs11.CKR_PIN_EXPIRED, pkcs11.CKR_PIN_LOCKED,
	}, uint(code))
}

// windUp closes the sessions of the last link and finalises the module. Many modules never reach a
// device again unless they are finalised. windUp waits for the calls under way, because a module
// may be finalised only when there are none.
func (k *linker) windUp() error {
	timeout := time.NewTimer(k.timeout)
	defer timeout.Stop()
	for k.open > 0 {
		select {
		case session := <-k.last.sessions:
			_ = k.module.CloseSession(session) // it may have ended with the device
			k.open--
		case <-timeout.C:
			return fmt.Errorf("%d calls into the PKCS #11 module %s do not return: it can be initialised anew only after them, or by a restart of the node",
				k.open, k.cfg.Module)
		}
	}
	k.last = nil
	if k.isOwner {
		err := k.module.Finalize()
		// A module that cannot be finalised now may still accept new sessions.
		k.isOwner = err != nil && !errors.Is(err, pkcs11.Error(pkcs11.CKR_CRYPTOKI_NOT_INITIALIZED))
	}
	return nil
}
