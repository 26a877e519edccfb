//go:build cgo

package keystore

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/pkcs11"

	"cadastre/registry"
	"cadastre/test/await"
)

// fakeModule is a module with one token and one key, which is in reach or not.
type fakeModule struct {
	mu       sync.Mutex
	pin      string
	flags    uint  // of the token
	away     error // what a call of the device returns
	held     chan struct{}
	entered  chan struct{}
	sessions map[pkcs11.SessionHandle]bool
	public   *ecdsa.PublicKey

	next                                  pkcs11.SessionHandle
	isInitialised                         bool
	loads, initialised, finalised, logins int
	finalisedWithSessions                 bool
}

func newFakeModule(t *testing.T) *fakeModule {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return &fakeModule{pin: "4711", sessions: map[pkcs11.SessionHandle]bool{}, public: &key.PublicKey}
}

func (m *fakeModule) load(string) (module, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.loads++
	return m, nil
}

func (m *fakeModule) Initialize(...pkcs11.InitializeOption) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isInitialised {
		return pkcs11.Error(pkcs11.CKR_CRYPTOKI_ALREADY_INITIALIZED)
	}
	m.isInitialised = true
	m.initialised++
	return nil
}

func (m *fakeModule) Finalize() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.finalisedWithSessions = m.finalisedWithSessions || len(m.sessions) > 0
	m.isInitialised = false
	m.finalised++
	return nil
}

func (m *fakeModule) GetSlotList(bool) ([]uint, error) { return []uint{7}, nil }

func (m *fakeModule) GetTokenInfo(uint) (pkcs11.TokenInfo, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return pkcs11.TokenInfo{Label: "lab", Flags: m.flags}, nil
}

func (m *fakeModule) OpenSession(uint, uint) (pkcs11.SessionHandle, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.next++
	m.sessions[m.next] = true
	return m.next, nil
}

func (m *fakeModule) CloseSession(session pkcs11.SessionHandle) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.sessions, session)
	return nil
}

func (m *fakeModule) Login(_ pkcs11.SessionHandle, _ uint, pin string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.logins++
	if pin != m.pin {
		return pkcs11.Error(pkcs11.CKR_PIN_INCORRECT)
	}
	return nil
}

func (m *fakeModule) FindObjectsInit(pkcs11.SessionHandle, []*pkcs11.Attribute) error {
	m.mu.Lock()
	held, away := m.held, m.away
	m.mu.Unlock()
	if held != nil {
		m.entered <- struct{}{}
		<-held
	}
	return away
}

func (m *fakeModule) FindObjects(pkcs11.SessionHandle, int) ([]pkcs11.ObjectHandle, bool, error) {
	return []pkcs11.ObjectHandle{1}, false, nil
}
func (m *fakeModule) FindObjectsFinal(pkcs11.SessionHandle) error { return nil }

func (m *fakeModule) GetAttributeValue(pkcs11.SessionHandle, pkcs11.ObjectHandle, []*pkcs11.Attribute) ([]*pkcs11.Attribute, error) {
	point, err := m.public.Bytes()
	return []*pkcs11.Attribute{{Type: pkcs11.CKA_EC_POINT, Value: point}}, err
}

func (m *fakeModule) GenerateKeyPair(pkcs11.SessionHandle, []*pkcs11.Mechanism, []*pkcs11.Attribute, []*pkcs11.Attribute) (pkcs11.ObjectHandle, pkcs11.ObjectHandle, error) {
	return 1, 2, nil
}
func (m *fakeModule) DestroyObject(pkcs11.SessionHandle, pkcs11.ObjectHandle) error { return nil }
func (m *fakeModule) SignInit(pkcs11.SessionHandle, []*pkcs11.Mechanism, pkcs11.ObjectHandle) error {
	return nil
}
func (m *fakeModule) Sign(pkcs11.SessionHandle, []byte) ([]byte, error) { return make([]byte, 64), nil }

// key returns the zone key of the fake token.
func (m *fakeModule) key(t *testing.T) *registry.ZoneKey {
	t.Helper()
	point, err := m.public.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	return &registry.ZoneKey{TLD: "example", ID: "0a", Algorithm: 13, PublicKey: point[1:]}
}

func (m *fakeModule) counts() (loads, initialised, finalised, logins, sessions int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.loads, m.initialised, m.finalised, m.logins, len(m.sessions)
}

// pinConfig makes the configuration of a token with the PIN in its file.
func pinConfig(t *testing.T, pin string) TokenConfig {
	t.Helper()
	dir := t.TempDir()
	cfg := TokenConfig{Module: "fake.so", Label: "lab", PINFile: filepath.Join(dir, "pin"), RefusedFile: filepath.Join(dir, "refused")}
	writePIN(t, cfg, pin)
	return cfg
}

func writePIN(t *testing.T, cfg TokenConfig, pin string) {
	t.Helper()
	if err := os.WriteFile(cfg.PINFile, []byte(pin+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestRefusedPINIsTriedOnce: a PIN that the token refused is not given to it again, neither by this
// process nor by the next, until another one is in the file.
func TestRefusedPINIsTriedOnce(t *testing.T) {
	const wrongPIN = "not-the-PIN" // digits alone also occur in temporary paths, times and hashes
	m, cfg := newFakeModule(t), pinConfig(t, wrongPIN)
	var log strings.Builder
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	for start := range 2 {
		token, err := openToken(cfg, m.load, time.Second, 0)
		if err == nil || strings.Contains(err.Error(), wrongPIN) {
			t.Errorf("start %d: want an error without the PIN, got %v", start, err)
		}
		for range 3 {
			if token.Has(m.key(t)) {
				t.Error("a key of a token that refuses its PIN is there")
			}
		}
		if !token.State().IsBarred || token.State().IsReached {
			t.Errorf("start %d: %+v", start, token.State())
		}
	}
	if _, _, _, logins, sessions := m.counts(); logins != 1 || sessions != 0 {
		t.Errorf("%d logins with a PIN that was refused, want 1; %d sessions are open, want 0", logins, sessions)
	}
	if lines := strings.Count(log.String(), "no further login"); lines != 2 || strings.Contains(log.String(), wrongPIN) {
		t.Errorf("want one line for each start, without the PIN, got %s", log.String())
	}
	kept, err := os.ReadFile(cfg.RefusedFile)
	if err != nil || strings.Contains(string(kept), wrongPIN) {
		t.Errorf("kept: %s %v", kept, err)
	}
	writePIN(t, cfg, "4711")
	token, err := openToken(cfg, m.load, time.Second, 0)
	if err != nil || !token.Has(m.key(t)) || token.State() != (TokenState{IsReached: true}) {
		t.Errorf("with the right PIN: %v %+v", err, token.State())
	}
	if _, err := os.Stat(cfg.RefusedFile); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the refusal is still remembered: %v", err)
	}
}

// TestFinalTryIsLeftToPeople: where one more wrong PIN would lock the token, or it is locked, none
// is given to it.
func TestFinalTryIsLeftToPeople(t *testing.T) {
	for _, flag := range []uint{pkcs11.CKF_USER_PIN_FINAL_TRY, pkcs11.CKF_USER_PIN_LOCKED} {
		m, cfg := newFakeModule(t), pinConfig(t, "4711")
		m.flags = flag
		token, err := openToken(cfg, m.load, time.Second, 0)
		if _, _, _, logins, _ := m.counts(); err == nil || logins != 0 || !token.State().IsBarred {
			t.Errorf("flag %x: %v, %d logins, %+v", flag, err, logins, token.State())
		}
		m.mu.Lock()
		m.flags = 0 // somebody has logged in
		m.mu.Unlock()
		if !token.Has(m.key(t)) {
			t.Errorf("flag %x: the token is not used again after it was taken away", flag)
		}
	}
}

// TestLostLinkIsWoundUp: when the device was away, the sessions are closed and the module is
// finalised before it is initialised again, and it is loaded once only.
func TestLostLinkIsWoundUp(t *testing.T) {
	m := newFakeModule(t)
	token, err := openToken(pinConfig(t, "4711"), m.load, time.Second, 0)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := token.Signer(m.key(t))
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		m.mu.Lock()
		m.away = pkcs11.Error(pkcs11.CKR_DEVICE_REMOVED)
		m.mu.Unlock()
		if token.Has(&registry.ZoneKey{TLD: "example", ID: "0b", Algorithm: 13}) {
			t.Error("a key of a device that is away is there")
		}
		m.mu.Lock()
		m.away = nil
		m.mu.Unlock()
		if _, err := signer.Sign(nil, make([]byte, 32), nil); err != nil {
			t.Errorf("a signer that was got before the loss: %v", err)
		}
	}
	loads, initialised, finalised, _, sessions := m.counts()
	if loads != 1 || initialised != 4 || finalised != 3 || sessions != tokenSessions || m.finalisedWithSessions {
		t.Errorf("loaded %d times, initialised %d, finalised %d (with open sessions: %v), %d sessions are open; want 1, 4, 3, false, %d",
			loads, initialised, finalised, m.finalisedWithSessions, sessions, tokenSessions)
	}
	if err := token.Close(); err != nil {
		t.Error(err)
	}
	if _, _, finalised, _, sessions := m.counts(); finalised != 4 || sessions != 0 {
		t.Errorf("closed: finalised %d times, %d sessions", finalised, sessions)
	}
}

// TestModuleInUseIsNotFinalised: the module is left alone while a call into it has not returned.
func TestModuleInUseIsNotFinalised(t *testing.T) {
	synctest.Test(t, testModuleInUseIsNotFinalised) // so that only the call that hangs takes too long
}

func testModuleInUseIsNotFinalised(t *testing.T) {
	m := newFakeModule(t)
	token, err := openToken(pinConfig(t, "4711"), m.load, 50*time.Millisecond, 0)
	if err != nil {
		t.Fatal(err)
	}
	held := make(chan struct{})
	m.mu.Lock()
	m.held, m.entered = held, make(chan struct{}, 1)
	m.mu.Unlock()
	hanging := make(chan bool)
	go func() { hanging <- token.Has(m.key(t)) }()
	<-m.entered
	m.mu.Lock()
	m.held, m.away = nil, pkcs11.Error(pkcs11.CKR_DEVICE_ERROR)
	m.mu.Unlock()
	for range 3 {
		if token.Has(m.key(t)) {
			t.Error("a key of a device that is away is there")
		}
	}
	if _, _, finalised, _, _ := m.counts(); finalised != 0 {
		t.Error("the module was finalised during a call")
	}
	m.mu.Lock()
	m.away = nil
	m.mu.Unlock()
	if <-hanging {
		t.Error("a call that takes too long has an answer")
	}
	close(held)
	await.True(t, 10*time.Second, "the token is reached again", func() bool { return token.Has(m.key(t)) })
}

// TestBarePoint: a public key is the same whether a module wraps it into an OCTET STRING or not,
// also where its first bytes look like one (4 and the length of the rest).
func TestBarePoint(t *testing.T) {
	for algorithm, octets := range map[uint8]int{13: 65, 15: 32} {
		kind, err := kindOfKey(algorithm)
		if err != nil {
			t.Fatal(err)
		}
		bare := make([]byte, octets)
		bare[0], bare[1] = 4, byte(octets-2)
		for _, given := range [][]byte{bare, append([]byte{4, byte(octets)}, bare...)} {
			if point, err := kind.point(given); err != nil || string(point) != string(bare) {
				t.Errorf("algorithm %d, %d octets given: %x, %v", algorithm, len(given), point, err)
			}
		}
		for _, wrong := range [][]byte{nil, bare[1:], append([]byte{4, byte(octets - 1)}, bare[1:]...)} {
			if point, err := kind.point(wrong); err == nil {
				t.Errorf("algorithm %d: %d octets are taken for the point %x", algorithm, len(wrong), point)
			}
		}
	}
}
