package console_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/protocol/webauthncbor"

	"cadastre/internal/devcluster"
	"cadastre/registry"
)

// TestStoryPasskeysWithUnusualKeys adds passkeys that released versions accept and a browser's virtual
// authenticator never makes, and logs in with them. A version of the library that refuses one would
// shut out its owner.
func TestStoryPasskeysWithUnusualKeys(t *testing.T) {
	s := sample(t)
	elliptical, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	point, err := elliptical.PublicKey.Bytes()
	must(t, err)
	short, err := rsa.GenerateKey(rand.Reader, 1024)
	must(t, err)

	// The members of a COSE key (RFC 9053, RFC 8230).
	ec2, es256, p256 := member{1, 2}, member{3, -7}, member{-1, 1}
	x, y := member{-2, point[1:33]}, member{-3, point[33:]}
	shortRSA := []member{{1, 3}, {3, -257}, {-1, short.N.Bytes()}, {-2, []byte{1, 0, 1}}}

	for person, device := range map[string]authenticator{
		"sorted-key":   {elliptical, []member{ec2, es256, p256, x, y}},
		"unsorted-key": {elliptical, []member{y, x, p256, es256, ec2}},
		"short-rsa":    {short, shortRSA},
	} {
		t.Run(person, func(t *testing.T) {
			s.addPerson(t, person, "--role", "viewer")
			own := s.loggedIn(t, person).get("/me")
			own.submit("Add a passkey", "_passkey", device.create(t, own, person)).has("The passkey is added")

			visitor := s.newClient(t, devcluster.PortConsole)
			login := visitor.get("/login")
			login.submit("Log in with a passkey", "_passkey", device.sign(t, login, person))
			if !visitor.isLoggedIn() {
				t.Error("the passkey does not log in")
			}
		})
	}
}

// member is a key and a value of a CBOR map.
type member struct{ key, value any }

// encodeMap writes a small CBOR map with its members in the given order.
func encodeMap(t *testing.T, members ...member) []byte {
	const emptyMap = 0xa0
	encoded := []byte{emptyMap + byte(len(members))}
	for _, m := range members {
		for _, item := range []any{m.key, m.value} {
			data, err := webauthncbor.Marshal(item)
			must(t, err)
			encoded = append(encoded, data...)
		}
	}
	return encoded
}

// authenticator has one passkey, whose id is its owner's name.
type authenticator struct {
	private crypto.Signer
	public  []member
}

type base64URL = protocol.URLEncodedBase64

// create answers the page's request for a new passkey.
func (a authenticator) create(t *testing.T, p *page, person string) string {
	model := make([]byte, 16)
	credential := slices.Concat(model, []byte{0, byte(len(person))}, []byte(person), encodeMap(t, a.public...))
	data := append(beginAuthenticatorData(p, protocol.FlagAttestedCredentialData), credential...)
	attestation := encodeMap(t, member{"fmt", "none"}, member{"attStmt", struct{}{}}, member{"authData", data})
	return encodeAnswer(t, person, map[string]base64URL{
		"clientDataJSON": makeClientData(t, p, "Add a passkey", protocol.CreateCeremony), "attestationObject": attestation,
	})
}

// sign answers the challenge of the login page.
func (a authenticator) sign(t *testing.T, p *page, person string) string {
	data := beginAuthenticatorData(p, 0)
	clientData := makeClientData(t, p, "Log in with a passkey", protocol.AssertCeremony)
	clientSum := sha256.Sum256(clientData)
	sum := sha256.Sum256(slices.Concat(data, clientSum[:]))
	signature, err := a.private.Sign(rand.Reader, sum[:], crypto.SHA256)
	must(t, err)
	return encodeAnswer(t, person, map[string]base64URL{
		"clientDataJSON": clientData, "authenticatorData": data, "signature": signature, "userHandle": registry.LoginHandle("", person),
	})
}

// beginAuthenticatorData returns the hash of the site, the flags of a verified user, and a counter of 0.
func beginAuthenticatorData(p *page, flags protocol.AuthenticatorFlags) []byte {
	host := sha256.Sum256([]byte(p.URL.Hostname()))
	flags |= protocol.FlagUserPresent | protocol.FlagUserVerified
	return append(host[:], byte(flags), 0, 0, 0, 0)
}

func makeClientData(t *testing.T, p *page, button string, ceremony protocol.CeremonyType) []byte {
	var options struct{ Challenge string }
	must(t, json.Unmarshal([]byte(attribute(p.find("button", button), "data-passkey")), &options))
	return fmt.Appendf(nil, `{"type":%q,"challenge":%q,"origin":%q}`, ceremony, options.Challenge, p.client.origin)
}

func encodeAnswer(t *testing.T, person string, response map[string]base64URL) string {
	id := base64URL(person)
	answer, err := json.Marshal(map[string]any{"type": "public-key", "id": id, "rawId": id, "response": response})
	must(t, err)
	return string(answer)
}
