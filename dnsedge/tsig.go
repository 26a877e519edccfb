package dnsedge

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

const (
	// tsigFudgeSeconds is how far clocks may differ (RFC 8945 section 10).
	tsigFudgeSeconds = 300
	// tsigRoom is what a TSIG record of ours takes at most: a key name of 255 octets, the algorithm and a MAC of 64.
	tsigRoom = 400
	// minTSIGSecretOctets is the shortest secret taken; RFC 8945 section 8 wants as much as the hash gives, SHA-256 32.
	minTSIGSecretOctets = 16
	// minMACOctets is the least that may be left of a truncated MAC, and half of it must be (RFC 8945 section 5.2.2.1).
	minMACOctets = 10
)

// TSIGKey is a secret shared with the other side of transfers (RFC 8945).
type TSIGKey struct {
	Name string // such as "transfer.example"
	// Algorithm is hmac-sha256, hmac-sha384 or hmac-sha512.
	Algorithm string
	Secret    []byte
}

// tsigKeys knows keys by canonical name.
type tsigKeys map[string]*tsigKey

type tsigKey struct {
	name, algorithm, secret string // as miekg/dns wants them: absolute names, base64
	mac                     func() hash.Hash
	macOctets               int
}

func newTSIGKeys(list []TSIGKey) (tsigKeys, error) {
	keys := make(tsigKeys, len(list))
	for _, k := range list {
		if _, valid := dns.IsDomainName(k.Name); !valid || k.Name == "" {
			return nil, fmt.Errorf("dns: TSIG key %q: the name is no domain name", k.Name)
		}
		algorithm := dns.CanonicalName(k.Algorithm)
		var digest func() hash.Hash
		switch algorithm {
		case dns.HmacSHA256:
			digest = sha256.New
		case dns.HmacSHA384:
			digest = sha512.New384
		case dns.HmacSHA512:
			digest = sha512.New
		default:
			return nil, fmt.Errorf("dns: TSIG key %q: algorithm %q is none of hmac-sha256, hmac-sha384 and hmac-sha512", k.Name, k.Algorithm)
		}
		if len(k.Secret) < minTSIGSecretOctets {
			return nil, fmt.Errorf("dns: TSIG key %q: the secret has %d bytes, want at least %d", k.Name, len(k.Secret), minTSIGSecretOctets)
		}
		name := dns.CanonicalName(k.Name)
		if keys[name] != nil {
			return nil, fmt.Errorf("dns: TSIG key %q is configured twice", k.Name)
		}
		keys[name] = &tsigKey{
			name: name, algorithm: algorithm, secret: base64.StdEncoding.EncodeToString(k.Secret),
			mac: func() hash.Hash { return hmac.New(digest, k.Secret) }, macOctets: digest().Size(),
		}
	}
	return keys, nil
}

// find returns the key of a name in any form, nil if there is none.
func (k tsigKeys) find(name string) *tsigKey { return k[dns.CanonicalName(name)] }

// tsigSession signs the messages that answer one signed query, each over the one before. Its zero value signs nothing.
type tsigSession struct {
	key     *tsigKey
	mac     string // of the message before
	started bool   // the first answer covers the whole TSIG, the following only its time
	// failure is the TSIG error (RFC 8945 section 3) for a query whose signature does not hold.
	failure uint16
	stub    *dns.TSIG // of the query
}

// errTSIGForm says that a query is to be refused as malformed for the sake of its TSIG.
var errTSIGForm = errors.New("the TSIG is not the last record, or its MAC has an impossible length")

// accept checks the signature of a query and takes the TSIG out of it. Without one the session signs nothing. The checks are in the
// order of RFC 8945 section 5.2: key, MAC, time, truncation.
func (k tsigKeys) accept(message []byte, m *dns.Msg) (*tsigSession, error) {
	t := m.IsTsig()
	if t != nil {
		m.Extra = m.Extra[:len(m.Extra)-1]
	}
	for _, section := range [][]dns.RR{m.Answer, m.Ns, m.Extra} {
		if slices.ContainsFunc(section, func(rr dns.RR) bool { return rr.Header().Rrtype == dns.TypeTSIG }) {
			return nil, errTSIGForm // section 5.1
		}
	}
	if t == nil {
		return &tsigSession{}, nil
	}
	s := &tsigSession{key: k.find(t.Hdr.Name), stub: t, mac: t.MAC}
	if s.key == nil || s.key.algorithm != dns.CanonicalName(t.Algorithm) {
		s.failure = dns.RcodeBadKey
		return s, nil
	}
	octets := len(t.MAC) / 2
	if octets > s.key.macOctets || octets < max(minMACOctets, s.key.macOctets/2) { // section 5.2.2.1
		return nil, errTSIGForm
	}
	err := dns.TsigVerifyWithProvider(message, s.key, "", false)
	switch {
	case errors.Is(err, dns.ErrTime):
		s.failure = dns.RcodeBadTime
	case err != nil:
		s.failure = dns.RcodeBadSig
	case octets < s.key.macOctets: // section 5.2.4: none of our keys is for truncated MACs
		s.failure = dns.RcodeBadTrunc
	}
	return s, nil
}

// Generate returns the MAC of what a TSIG signs.
func (k *tsigKey) Generate(signed []byte, _ *dns.TSIG) ([]byte, error) {
	mac := k.mac()
	_, _ = mac.Write(signed) // never fails
	return mac.Sum(nil), nil
}

// Verify checks the MAC of a TSIG as far as it goes.
func (k *tsigKey) Verify(signed []byte, t *dns.TSIG) error {
	want, _ := k.Generate(signed, t)
	got, err := hex.DecodeString(t.MAC)
	if err != nil || len(got) > len(want) || !hmac.Equal(want[:len(got)], got) {
		return dns.ErrSig
	}
	return nil
}

// keyName is the name of the key that holds for the query, "" if it is not signed.
func (s *tsigSession) keyName() string {
	if s.key == nil || s.failure != 0 {
		return ""
	}
	return s.key.name
}

// room is what a message must leave for the signature.
func (s *tsigSession) room() int {
	if s.stub == nil {
		return 0
	}
	return tsigRoom
}

// pack puts a message into wire form, signed as the query was.
func (s *tsigSession) pack(m *dns.Msg) ([]byte, error) {
	if s.stub == nil {
		return m.Pack()
	}
	t := &dns.TSIG{
		Hdr:       dns.RR_Header{Name: s.stub.Hdr.Name, Rrtype: dns.TypeTSIG, Class: dns.ClassANY},
		Algorithm: s.stub.Algorithm, TimeSigned: uint64(time.Now().Unix()), Fudge: tsigFudgeSeconds, OrigId: m.Id, Error: s.failure,
	}
	secret := ""
	if s.key != nil {
		secret = s.key.secret
	}
	if s.failure == dns.RcodeBadTime { // RFC 8945 section 5.2.3: the query's time and fudge, and our time in the other data
		t.OtherLen, t.OtherData = 6, fmt.Sprintf("%012x", t.TimeSigned)
		t.TimeSigned, t.Fudge = s.stub.TimeSigned, s.stub.Fudge
	}
	m.Extra = append(m.Extra, t)
	out, mac, err := dns.TsigGenerate(m, secret, s.mac, s.started)
	if err != nil {
		return nil, fmt.Errorf("sign a reply with TSIG key %q: %w", s.stub.Hdr.Name, err)
	}
	s.mac, s.started = mac, true
	return out, nil
}

// sign puts a query of ours into a form that dns.Client signs.
func (k *tsigKey) sign(m *dns.Msg, c *dns.Client) {
	if k == nil {
		return
	}
	m.SetTsig(k.name, k.algorithm, tsigFudgeSeconds, time.Now().Unix())
	c.TsigSecret = map[string]string{k.name: k.secret}
}

// display is a key name as people write it.
func display(keyName string) string { return strings.TrimSuffix(keyName, ".") }
