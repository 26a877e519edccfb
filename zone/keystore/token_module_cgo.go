//go:build cgo

package keystore

import (
	"fmt"

	"github.com/miekg/pkcs11"
)

// module is the part of a PKCS #11 library that this package uses.
type module interface {
	library
	sessions
	objects
	signing
}

// library is a module as a whole and the tokens in it.
type library interface {
	Initialize(options ...pkcs11.InitializeOption) error
	Finalize() error
	GetSlotList(tokenPresent bool) ([]uint, error)
	GetTokenInfo(slot uint) (pkcs11.TokenInfo, error)
}

type sessions interface {
	OpenSession(slot, flags uint) (pkcs11.SessionHandle, error)
	CloseSession(session pkcs11.SessionHandle) error
	Login(session pkcs11.SessionHandle, user uint, pin string) error
}

type objects interface {
	GenerateKeyPair(session pkcs11.SessionHandle, mechanism []*pkcs11.Mechanism, public, private []*pkcs11.Attribute) (pkcs11.ObjectHandle, pkcs11.ObjectHandle, error)
	DestroyObject(session pkcs11.SessionHandle, object pkcs11.ObjectHandle) error
	FindObjectsInit(session pkcs11.SessionHandle, template []*pkcs11.Attribute) error
	FindObjects(session pkcs11.SessionHandle, limit int) ([]pkcs11.ObjectHandle, bool, error)
	FindObjectsFinal(session pkcs11.SessionHandle) error
}

type signing interface {
	GetAttributeValue(session pkcs11.SessionHandle, object pkcs11.ObjectHandle, attributes []*pkcs11.Attribute) ([]*pkcs11.Attribute, error)
	SignInit(session pkcs11.SessionHandle, mechanism []*pkcs11.Mechanism, key pkcs11.ObjectHandle) error
	Sign(session pkcs11.SessionHandle, message []byte) ([]byte, error)
}

// loadModule loads a vendor's library. The library is never unloaded, because a call may still be
// under way in it, and it may have threads of its own.
func loadModule(path string) (module, error) {
	loaded := pkcs11.New(path)
	if loaded == nil {
		return nil, fmt.Errorf("the PKCS #11 module %s cannot be loaded", path)
	}
	return loaded, nil
}
