package identity

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"slices"
	"sync"
	"time"
)

const (
	// maxSeenClients bounds the clients that a node remembers: more than a registry has registrars,
	// operators and requesters.
	maxSeenClients = 4096
	// inUseFor is how long a certificate counts as in use beside a newer one: other machines of its
	// holder may still have it.
	inUseFor = 24 * time.Hour
)

// seenClients remembers who connected with which certificate.
type seenClients struct {
	mu   sync.Mutex
	last map[seenClient]time.Time
}

type seenClient struct {
	kind      Kind
	name      string
	authority string // its key identifier, as the client's certificate has it
	expires   int64  // Unix time
}

func (s *seenClients) record(id Identity, leaf *x509.Certificate, now time.Time) {
	client := seenClient{kind: id.Kind, name: id.Name, authority: string(leaf.AuthorityKeyId), expires: leaf.NotAfter.Unix()}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last == nil {
		s.last = map[seenClient]time.Time{}
	}
	if _, known := s.last[client]; !known && len(s.last) >= maxSeenClients {
		oldest, at := client, now
		for other, seen := range s.last {
			if seen.Before(at) {
				oldest, at = other, seen
			}
		}
		delete(s.last, oldest)
	}
	s.last[client] = now
}

// SeenClient is a client and the time of its latest connection.
type SeenClient struct {
	Kind Kind
	Name string
	Last time.Time
}

// OldClients lists the clients that came with a certificate of another authority than the first of
// those trusted, which is the one that issues. Nodes are not among them: the cluster knows of its
// nodes by their own word.
func (c *Credentials) OldClients() (list []SeenClient) {
	trusted, _ := c.Authorities()
	if len(trusted) < 2 {
		return nil
	}
	s := &c.seen
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, old := range trusted[1:] {
		for client, at := range s.last {
			if client.kind != KindNode && client.authority == string(old.SubjectKeyId) && !bytes.Equal(old.SubjectKeyId, trusted[0].SubjectKeyId) {
				list = append(list, SeenClient{Kind: client.kind, Name: client.name, Last: at})
			}
		}
	}
	slices.SortFunc(list, func(a, b SeenClient) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), b.Last.Compare(a.Last))
	})
	return slices.CompactFunc(list, func(a, b SeenClient) bool { return a.Kind == b.Kind && a.Name == b.Name }) // it may have several certificates
}

// ClientExpiry is a client and the expiry time of its certificate.
type ClientExpiry struct {
	Kind    Kind
	Name    string
	Expires time.Time
}

// ClientExpiries returns, for each client that is not a node, the expiry time of the certificate
// that it uses: of several in use the first to expire, otherwise the one that it last presented.
func (c *Credentials) ClientExpiries(now time.Time) (list []ClientExpiry) {
	type client struct {
		kind Kind
		name string
	}
	type used struct{ expires, at time.Time }
	best := map[client]used{}
	s := &c.seen
	s.mu.Lock()
	defer s.mu.Unlock()
	for certificate, at := range s.last {
		if certificate.kind == KindNode {
			continue
		}
		holder, other := client{certificate.kind, certificate.name}, used{time.Unix(certificate.expires, 0), at}
		present, known := best[holder]
		isInUse := func(u used) bool { return u.expires.After(now) && now.Sub(u.at) < inUseFor }
		switch {
		case !known, isInUse(other) && !isInUse(present), isInUse(other) && other.expires.Before(present.expires),
			!isInUse(other) && !isInUse(present) && other.at.After(present.at):
			best[holder] = other
		}
	}
	for holder, certificate := range best {
		list = append(list, ClientExpiry{Kind: holder.kind, Name: holder.name, Expires: certificate.expires})
	}
	slices.SortFunc(list, func(a, b ClientExpiry) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return list
}
