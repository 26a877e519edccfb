package identity

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// maxSeenClients bounds the clients that a node remembers: more than a registry has registrars,
	// operators and requesters.
	maxSeenClients = 4096
	// inUseFor is how long after its last connection a certificate still counts as in use beside a
	// newer one. Other machines of its holder may still have it.
	inUseFor = 24 * time.Hour
)

// seenClients remembers who connected with which certificate.
type seenClients struct {
	mu   sync.Mutex
	last map[[sha256.Size]byte]SeenCertificate
}

// SeenCertificate is a certificate with which a client has connected.
type SeenCertificate struct {
	Kind              Kind
	Name              string
	SHA256            [sha256.Size]byte
	IssuedAt, Expires time.Time
	// Last is the time of its latest connection.
	Last time.Time
	// authority is the key identifier of its issuer, as the certificate has it.
	authority string
}

func (s *seenClients) record(id Identity, leaf *x509.Certificate, now time.Time) {
	if id.Kind == KindNode { // Nodes report their own certificates to the cluster.
		return
	}
	seen := SeenCertificate{
		Kind: id.Kind, Name: id.Name, SHA256: sha256.Sum256(leaf.Raw), IssuedAt: IssuedAt(leaf), Expires: leaf.NotAfter,
		Last: now, authority: string(leaf.AuthorityKeyId),
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last == nil {
		s.last = map[[sha256.Size]byte]SeenCertificate{}
	}
	if _, known := s.last[seen.SHA256]; !known && len(s.last) >= maxSeenClients {
		oldest := seen
		for _, other := range s.last {
			if other.Last.Before(oldest.Last) {
				oldest = other
			}
		}
		delete(s.last, oldest.SHA256)
	}
	s.last[seen.SHA256] = seen
}

// SeenCertificates is a list that is sorted by owner. The certificates of one owner begin with the
// one that was used last.
type SeenCertificates []SeenCertificate

// SeenCertificates returns the certificates of all clients, other than nodes, that have connected
// since the process started.
func (c *Credentials) SeenCertificates() SeenCertificates {
	c.seen.mu.Lock()
	defer c.seen.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.seen.last), func(a, b SeenCertificate) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), b.Last.Compare(a.Last))
	})
}

func haveSameOwner(a, b SeenCertificate) bool { return a.Kind == b.Kind && a.Name == b.Name }

// LatestFrom returns, for each client, the certificate from the given CA that the client has used
// last.
func (all SeenCertificates) LatestFrom(authority *x509.Certificate) SeenCertificates {
	issued := slices.DeleteFunc(slices.Clone(all), func(c SeenCertificate) bool { return c.authority != string(authority.SubjectKeyId) })
	return slices.CompactFunc(issued, haveSameOwner)
}

// Expiries returns, for each client, the certificate whose expiry matters. If the client has
// certificates in use, that is the first of them to expire. Otherwise it is the certificate that
// the client last presented.
func (all SeenCertificates) Expiries(now time.Time) (list SeenCertificates) {
	isInUse := func(c SeenCertificate) bool { return c.Expires.After(now) && now.Sub(c.Last) < inUseFor }
	for _, c := range all {
		last := len(list) - 1
		switch {
		case last < 0 || !haveSameOwner(list[last], c):
			list = append(list, c)
		case isInUse(c) && (!isInUse(list[last]) || c.Expires.Before(list[last].Expires)):
			list[last] = c
		}
	}
	return list
}
