package epp

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base32"
	"errors"
	"fmt"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	saltOctets = 16
	// roidEntropyOctets make 16 characters in base 32: 80 bits, so that a clash is not to be
	// expected among any number of objects.
	roidEntropyOctets = 10
)

func newSalt() ([]byte, error) {
	salt := make([]byte, saltOctets)
	if _, err := rand.Read(salt); err != nil {
		return nil, fmt.Errorf("draw a salt: %w", err)
	}
	return salt, nil
}

// newROID draws the unique part of an object identifier (RFC 5730 section 2.8): the letter
// of the kind of object and random characters.
func newROID(letter string) (string, error) {
	entropy := make([]byte, roidEntropyOctets)
	if _, err := rand.Read(entropy); err != nil {
		return "", fmt.Errorf("draw an object identifier: %w", err)
	}
	return letter + base32.StdEncoding.EncodeToString(entropy), nil
}

// newAuthInfo hashes authorisation information that is to be stored for the domain or, with "", for a contact. An empty
// password and <null/> unset it: nobody can present it then.
func (c *call) newAuthInfo(domain string, given *eppxml.AuthInfo) (*fsmpb.AuthInfo, error) {
	switch {
	case given == nil || given.Null:
		return &fsmpb.AuthInfo{}, nil
	case given.Ext != nil:
		return nil, refuse(registry.CodeUnimplementedOption, "authInfo", "", "the transfer code (authInfo) must be a password; use the pw element")
	case given.ROID != "":
		return nil, refuse(registry.CodeUnimplementedOption, "authInfo", "", "you cannot set the transfer code (authInfo) of another object; leave out the roid attribute")
	case given.Password == "":
		return &fsmpb.AuthInfo{}, nil
	}
	needed := c.authInfoCharacters(domain)
	salt, err := newSalt()
	if err != nil {
		return nil, err
	}
	weak := isWeakAuthInfo(given.Password, needed)
	if weak { // whether the TLD takes it all the same is decided where the command is applied
		c.weakAuthInfo = fmt.Sprintf("the authorisation information can be guessed; use at least %d random characters, or none until it is needed (RFC 9154 section 4.1)", needed)
	}
	return &fsmpb.AuthInfo{Salt: salt, Hash: orders.HashCode(salt, given.Password), Weak: weak, Expires: true}, nil
}

// authInfoCharacters is how long authorisation information has to be: the session decides, and the TLD may ask for more.
func (c *call) authInfoCharacters(domain string) int {
	needed := usualAuthInfoCharacters
	if c.services.hasExtension(eppxml.NSSecureAuthInfo) {
		needed = secureAuthInfoCharacters
	}
	if domain == "" {
		return max(needed, policy.AuthInfoCharacters(c.standing.TLDs...))
	}
	if tld, inside := c.standing.tldOf(registry.DomainName(domain)); inside {
		return max(needed, policy.AuthInfoCharacters(tld))
	}
	return needed
}

const (
	// secureAuthInfoCharacters is what a client gives that named the practice of RFC 9154 at login: 20 random printable
	// characters take 128 bits to guess (section 4.1).
	secureAuthInfoCharacters = 20
	// usualAuthInfoCharacters is the least that programs of registrars generate. Wrong attempts are counted, so that it
	// cannot be guessed at either.
	usualAuthInfoCharacters = 8
)

// isWeakAuthInfo estimates whether authorisation information can be guessed. It cannot see how a text was chosen, only that
// it is long enough and not a few keys pressed again and again: of 8 random digits fewer than three are different once in
// ten thousand times, of 20 fewer than five once in a million.
func isWeakAuthInfo(password string, needed int) bool {
	distinct := map[rune]bool{}
	count := 0
	for _, r := range password {
		count++
		distinct[r] = true
	}
	return count < needed || len(distinct) < min(max(3, needed/4), 5)
}

// matchesAuthInfo says in constant time whether the password is the stored one, unless that
// has expired. The empty password matches nothing.
func matchesAuthInfo(stored registry.AuthInfo, password string, now time.Time) bool {
	if !stored.IsSet(now) || password == "" {
		return false
	}
	return subtle.ConstantTimeCompare(orders.HashCode(stored.Salt, password), stored.Hash) == 1
}

// authTarget is an object whose authorisation information is presented.
type authTarget struct {
	object  registry.ROID
	sponsor registry.RegistrarID
	stored  registry.AuthInfo
}

// checkAuthInfo refuses authorisation information that a query gives and that is wrong, also
// by the sponsor. An empty password given by the sponsor asks whether none is set.
func (c *call) checkAuthInfo(tx *store.ReadTx, given *eppxml.AuthInfo, target *authTarget) error {
	switch {
	case given.Ext != nil:
		return refuse(registry.CodeUnimplementedOption, "authInfo", "", "the transfer code (authInfo) must be a password; use the pw element")
	case target.sponsor == c.registrar && given.Password == "" && !target.stored.IsSet(tx.ValidityTime()):
		return nil
	default:
		return c.present(tx, given, target)
	}
}

// present compares what the client presents with the information of the target. Wrong
// attempts at objects of others are counted once the command ends (countAttempt), and too
// many of them close the object. A trial counts nothing, so it must not compare either.
func (c *call) present(tx *store.ReadTx, given *eppxml.AuthInfo, target *authTarget) error {
	if c.server.isTrial {
		c.isCodeSkipped = true
		return nil
	}
	isOther := target.sponsor != c.registrar
	if isOther {
		if err := core.CheckAuthInfoAttempt(tx, c.registrar, target.object); err != nil {
			return err
		}
	}
	if matchesAuthInfo(target.stored, given.Password, tx.ValidityTime()) {
		return nil
	}
	if isOther && given.Password != "" {
		c.wrongAttempt = target.object
	}
	return refuse(registry.CodeInvalidAuthInfo, "authInfo", "", "the authorisation information is not that of the object")
}

// countAttempt has a wrong attempt of the command counted everywhere, before the client
// learns that it was wrong.
func (c *call) countAttempt(ctx context.Context) error {
	if c.wrongAttempt == "" {
		return nil
	}
	_, err := c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_AuthInfoFailure{AuthInfoFailure: &fsmpb.AuthInfoFailure{Roid: string(c.wrongAttempt)}}})
	if errors.Is(err, registry.CodeInvalidAuthInfo) || errors.Is(err, registry.CodeObjectDoesNotExist) {
		return nil // closed, or gone, meanwhile
	}
	return err
}
