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

// link is a time of being logged in to a token.
type link struct {
	module   module
	sessions chan pkcs11.SessionHandle // those not in use
	lost     chan struct{}             // closed when no call is to begin any more

	mu      sync.Mutex
	private map[string]pkcs11.ObjectHandle // private keys that were found, by id: handles end with the link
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

// forgetAll drops the handles of keys, one of which is gone.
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
	// isOwner is set if the module was initialised here, and not by another user of it in the
	// process, who also finalises it.
	isOwner bool
	refused *refusedPIN
	// last is the last link until it is wound up, open how many sessions it has.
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

// findSlot returns where the token is, if it can bear a login.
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

// isRefusal reports whether the token refused the PIN, rather than that it could not be asked.
func isRefusal(err error) bool {
	code := pkcs11.Error(0)
	return errors.As(err, &code) && slices.Contains([]uint{
		pkcs11.CKR_PIN_INCORRECT, pkcs11.CKR_PIN_INVALID, pkcs11.CKR_PIN_LEN_RANGE, pkcs11.CKR_PIN_EXPIRED, pkcs11.CKR_PIN_LOCKED,
	}, uint(code))
}

// windUp closes the sessions of the last link and finalises the module, without which many modules
// never reach a device again. It waits for the calls under way: the module may only be finalised
// when there are none.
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
		// One that cannot be finalised now may still take new sessions.
		k.isOwner = err != nil && !errors.Is(err, pkcs11.Error(pkcs11.CKR_CRYPTOKI_NOT_INITIALIZED))
	}
	return nil
}
