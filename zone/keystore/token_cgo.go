//go:build cgo

package keystore

import (
	"crypto"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/miekg/pkcs11"

	"cadastre/registry"
	"cadastre/zone/dnssec"
)

const (
	// tokenSessions is how many calls of the token are under way at a time: modules serve a few in parallel.
	tokenSessions = 4
	// tokenTimeout bounds a call: making an RSA key takes a slow module seconds.
	tokenTimeout = 20 * time.Second
	// tokenRetry spaces attempts to reach a token that was lost.
	tokenRetry = 5 * time.Second
	// maxTokenSlots and maxTokenObjects bound what is listed.
	maxTokenSlots   = 64
	maxTokenObjects = 4
)

// Token is a token behind PKCS #11, in which keys are made and which they never leave. It may be used by several
// goroutines, and by several voters at a time.
type Token struct {
	cfg    TokenConfig
	linker linker // for the attempt under way
	retry  time.Duration

	mu      sync.Mutex
	link    *link                   // nil: out of reach
	linking chan struct{}           // closed at the end of the attempt to reach it; nil: none is under way
	lastTry time.Time               // of reaching it
	lastErr error                   // what came of that
	signers map[string]*tokenSigner // found keys, by id
	gone    map[string]struct{}     // keys known to be deleted, by id
}

// HasTokens says whether this program can use tokens.
const HasTokens = true

// OpenToken logs in to a token. One that is out of reach now is an error; later it is looked for again and again.
func OpenToken(cfg TokenConfig) (*Token, error) {
	return openToken(cfg, loadModule, tokenTimeout, tokenRetry)
}

func openToken(cfg TokenConfig, load func(path string) (module, error), timeout, retry time.Duration) (*Token, error) {
	t := &Token{
		cfg: cfg, linker: linker{cfg: cfg, load: load, timeout: timeout}, retry: retry,
		signers: make(map[string]*tokenSigner), gone: make(map[string]struct{}),
	}
	_, err := t.connect()
	return t, err
}

// connect returns the link to the token, made anew if need be.
func (t *Token) connect() (*link, error) {
	t.mu.Lock()
	if t.link != nil {
		defer t.mu.Unlock()
		return t.link, nil
	}
	if t.linking == nil {
		if time.Since(t.lastTry) < t.retry {
			defer t.mu.Unlock()
			return nil, t.lastErr
		}
		t.linking = make(chan struct{})
		go t.relink(t.linking)
	}
	linking := t.linking
	t.mu.Unlock()
	timeout := time.NewTimer(t.linker.timeout)
	defer timeout.Stop()
	select {
	case <-linking:
	case <-timeout.C:
		return nil, fmt.Errorf("reach the token %q: no answer within %s", t.cfg.Label, t.linker.timeout)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.link, t.lastErr
}

// relink makes one attempt to reach the token.
func (t *Token) relink(done chan struct{}) {
	made, err := t.linker.link()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.noteBar(err)
	t.link, t.lastErr, t.lastTry, t.linking = made, err, time.Now(), nil
	close(done)
}

// noteBar tells the operator once that nothing is tried any more until he acts.
func (t *Token) noteBar(err error) {
	if barred, ok := errors.AsType[*barredError](err); ok && t.cfg.Logger != nil && !isBarred(t.lastErr) {
		t.cfg.Logger.Error("no further login to the HSM is tried until an operator acts", "token", t.cfg.Label, "error", barred)
	}
}

func isBarred(err error) bool {
	_, barred := errors.AsType[*barredError](err)
	return barred
}

// State says how the node stands with the token.
func (t *Token) State() TokenState {
	t.mu.Lock()
	defer t.mu.Unlock()
	return TokenState{IsReached: t.link != nil, IsBarred: t.link == nil && isBarred(t.lastErr)}
}

// Close ends the use of the token.
func (t *Token) Close() error {
	t.mu.Lock()
	if t.link == nil {
		defer t.mu.Unlock()
		return nil
	}
	t.drop(t.link, errors.New("it was closed"))
	closing := make(chan struct{})
	t.linking = closing
	t.mu.Unlock()
	err := t.linker.windUp()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastTry, t.linking = time.Now(), nil
	close(closing)
	return err
}

// drop forgets a link that does not work. The caller holds the lock.
func (t *Token) drop(l *link, cause error) {
	if t.link == l {
		t.link, t.lastErr = nil, fmt.Errorf("the link to the token %q was lost: %w", t.cfg.Label, cause)
		close(l.lost)
		clear(t.signers)
	}
}

// judge draws the conclusions from the error of a call.
func (t *Token) judge(l *link, err error) {
	code := pkcs11.Error(0)
	if !errors.As(err, &code) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case isLost(code):
		t.drop(l, err)
	case code == pkcs11.CKR_OBJECT_HANDLE_INVALID || code == pkcs11.CKR_KEY_HANDLE_INVALID: // another voter deleted the key
		l.forgetAll()
		clear(t.signers)
	}
}

// session waits for a link and a session of it that is not in use.
func (t *Token) session(timeout <-chan time.Time) (*link, pkcs11.SessionHandle, error) {
	for {
		l, err := t.connect()
		if err != nil {
			return nil, 0, err
		}
		select {
		case session := <-l.sessions:
			if !l.isLost() {
				return l, session, nil
			}
			l.sessions <- session
		case <-l.lost:
		case <-timeout:
			return nil, 0, fmt.Errorf("no answer within %s", t.linker.timeout)
		}
	}
}

// do calls fn with a session. A module whose device is away may hang for good, and a call into it cannot be ended: it
// keeps its session, so that there are never more such calls than sessions, and the caller goes on with an error.
func (t *Token) do(what string, fn func(l *link, session pkcs11.SessionHandle) error) error {
	timeout := time.NewTimer(t.linker.timeout)
	defer timeout.Stop()
	l, session, err := t.session(timeout.C)
	if err != nil {
		return fmt.Errorf("%s in the token %q: %w", what, t.cfg.Label, err)
	}
	done := make(chan error, 1)
	go func() {
		err := fn(l, session)
		t.judge(l, err) // before the session is free, so that no other call begins with one that is over
		l.sessions <- session
		done <- err
	}()
	select {
	case err = <-done:
	case <-timeout.C:
		err = fmt.Errorf("no answer within %s", t.linker.timeout)
	}
	if err != nil {
		return fmt.Errorf("%s in the token %q: %w", what, t.cfg.Label, err)
	}
	return nil
}

// isLost says whether an error means that the session is over.
func isLost(code pkcs11.Error) bool {
	switch uint(code) {
	case pkcs11.CKR_SESSION_HANDLE_INVALID, pkcs11.CKR_SESSION_CLOSED, pkcs11.CKR_DEVICE_REMOVED, pkcs11.CKR_DEVICE_ERROR, pkcs11.CKR_TOKEN_NOT_PRESENT,
		pkcs11.CKR_TOKEN_NOT_RECOGNIZED, pkcs11.CKR_USER_NOT_LOGGED_IN, pkcs11.CKR_CRYPTOKI_NOT_INITIALIZED, pkcs11.CKR_GENERAL_ERROR:
		return true
	default:
		return false
	}
}

// Generate makes a key in the token.
func (t *Token) Generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error) {
	for range dnssec.TagAttempts {
		k, err := t.generate(tld, role, algorithm)
		if err != nil || k.Tag != 0 {
			return k, err
		}
		if err := t.Delete(k); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("make a key of algorithm %d for %s: %w", algorithm, tld, dnssec.ErrZeroTag)
}

func (t *Token) generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error) {
	id := make([]byte, 16)
	_, _ = rand.Read(id) // never fails: crypto/rand ends the process instead
	kind, err := kindOfKey(algorithm)
	if err != nil {
		return nil, err
	}
	k := &registry.ZoneKey{TLD: tld, ID: hex.EncodeToString(id), Role: role, Algorithm: algorithm, State: registry.KeyStandby}
	err = t.do("make a key", func(l *link, session pkcs11.SessionHandle) error {
		public, private := kind.templates(id, t.label(k))
		handle, _, err := l.module.GenerateKeyPair(session, []*pkcs11.Mechanism{pkcs11.NewMechanism(kind.generate, nil)}, public, private)
		if err != nil {
			return err
		}
		made, err := kind.public(l.module, session, handle)
		if err != nil {
			return err
		}
		k.PublicKey, err = publicOctets(made)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("make a key of algorithm %d for %s: %w", algorithm, tld, err)
	}
	k.Tag = registry.KeyTag(k.Flags(), algorithm, k.PublicKey)
	return k, nil
}

// Signer returns what signs with a key of the token.
func (t *Token) Signer(k *registry.ZoneKey) (crypto.Signer, error) {
	t.mu.Lock()
	signer := t.signers[k.ID]
	t.mu.Unlock()
	if signer != nil {
		return signer, nil
	}
	id, err := tokenID(k.ID)
	if err != nil {
		return nil, err
	}
	kind, err := kindOfKey(k.Algorithm)
	if err != nil {
		return nil, err
	}
	signer = &tokenSigner{token: t, kind: kind, id: id}
	var found *link
	err = t.do("look for key "+k.ID, func(l *link, session pkcs11.SessionHandle) error {
		if _, err := l.privateKey(session, id); err != nil {
			return err
		}
		public, err := findOne(l.module, session, pkcs11.CKO_PUBLIC_KEY, id)
		if err != nil {
			return err
		}
		found = l
		signer.public, err = kind.public(l.module, session, public)
		return err
	})
	if err == nil {
		err = samePublic(k, signer.public)
	}
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.link == found {
		t.signers[k.ID] = signer
	}
	return signer, nil
}

// Has says whether the token has the key and is in reach.
func (t *Token) Has(k *registry.ZoneKey) bool {
	_, err := t.Signer(k)
	return err == nil
}

// Delete destroys a key in the token, for all voters.
func (t *Token) Delete(k *registry.ZoneKey) error {
	t.mu.Lock()
	_, gone := t.gone[k.ID]
	delete(t.signers, k.ID)
	t.mu.Unlock()
	if gone {
		return nil
	}
	id, err := tokenID(k.ID)
	if err != nil {
		return err
	}
	err = t.do("delete key "+k.ID, func(l *link, session pkcs11.SessionHandle) error {
		l.forgetAll()
		for _, class := range []uint{pkcs11.CKO_PRIVATE_KEY, pkcs11.CKO_PUBLIC_KEY} {
			handles, err := find(l.module, session, class, id)
			if err != nil {
				return err
			}
			for _, handle := range handles {
				// Another voter may have been quicker.
				if err := l.module.DestroyObject(session, handle); err != nil && !errors.Is(err, pkcs11.Error(pkcs11.CKR_OBJECT_HANDLE_INVALID)) {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.gone[k.ID] = struct{}{}
	return nil
}

func findOne(m module, session pkcs11.SessionHandle, class uint, id []byte) (pkcs11.ObjectHandle, error) {
	handles, err := find(m, session, class, id)
	if err != nil {
		return 0, err
	}
	if len(handles) != 1 {
		return 0, fmt.Errorf("there are %d objects of the key, not 1", len(handles))
	}
	return handles[0], nil
}

func find(m module, session pkcs11.SessionHandle, class uint, id []byte) ([]pkcs11.ObjectHandle, error) {
	err := m.FindObjectsInit(session, []*pkcs11.Attribute{pkcs11.NewAttribute(pkcs11.CKA_CLASS, class), pkcs11.NewAttribute(pkcs11.CKA_ID, id)})
	if err != nil {
		return nil, err
	}
	handles, _, err := m.FindObjects(session, maxTokenObjects)
	return handles, errors.Join(err, m.FindObjectsFinal(session))
}
