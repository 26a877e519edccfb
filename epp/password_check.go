package epp

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"cadastre/internal/argon2id"
	"cadastre/internal/shares"
)

const (
	// passwordCacheTime is for how long the result of a password's hash is cached, for clients that
	// log in for each command.
	passwordCacheTime = 5 * time.Minute
	// passwordCacheEntries limits the number of cached results, which take about 100 bytes each.
	// When the cache is full, an arbitrary entry is evicted.
	passwordCacheEntries = 10_000
)

// passwordDigest is the cache key for a password that a party presented for a stored hash. It is an
// HMAC, so it reveals nothing without this process's key.
type passwordDigest [sha256.Size]byte

// passwordChecks compares passwords, a few at a time, because each takes memory and a core.
type passwordChecks struct {
	semaphore *shares.Semaphore
	key       []byte

	mu    sync.Mutex // guards what follows
	known map[passwordDigest]passwordOutcome
}

type passwordOutcome struct {
	matches bool
	until   time.Time
}

func newPasswordChecks(atOnce int) (*passwordChecks, error) {
	key := make([]byte, sha256.Size)
	if _, err := rand.Read(key); err != nil {
		return nil, fmt.Errorf("draw a key: %w", err)
	}
	return &passwordChecks{semaphore: shares.NewSemaphore(atOnce), key: key, known: map[passwordDigest]passwordOutcome{}}, nil
}

// digest returns the cache key for a password. The key differs for each party, so that no party can
// learn from a quick answer which password another party has presented.
func (p *passwordChecks) digest(party, hash, password string) (d passwordDigest) {
	mac := hmac.New(sha256.New, p.key)
	_, _ = fmt.Fprintf(mac, "%d %s%d %s%s", len(party), party, len(hash), hash, password) // a hash never fails
	copy(d[:], mac.Sum(nil))
	return d
}

// verify reports whether the password matches the hash.
func (p *passwordChecks) verify(ctx context.Context, party, hash, password string) (matches bool, presented passwordDigest, err error) {
	presented = p.digest(party, hash, password)
	if outcome, known := p.outcome(presented, time.Now()); known {
		return outcome, presented, nil
	}
	if err := p.semaphore.Acquire(ctx, party); err != nil {
		return false, presented, fmt.Errorf("wait for a password check: %w", err)
	}
	defer p.semaphore.Release()
	// another session may have checked it during the wait
	if outcome, known := p.outcome(presented, time.Now()); known {
		return outcome, presented, nil
	}
	if matches, err = argon2id.Verify(hash, password); err != nil {
		return false, presented, fmt.Errorf("check the password: %w", err)
	}
	p.record(presented, matches, time.Now())
	return matches, presented, nil
}

// hash makes the hash of a new password.
func (p *passwordChecks) hash(ctx context.Context, party, password string) (string, error) {
	salt, err := newSalt()
	if err != nil {
		return "", err
	}
	if err := p.semaphore.Acquire(ctx, party); err != nil {
		return "", fmt.Errorf("wait for a password hash: %w", err)
	}
	defer p.semaphore.Release()
	return argon2id.Hash(password, salt), nil
}

func (p *passwordChecks) outcome(presented passwordDigest, now time.Time) (matches, known bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	outcome, found := p.known[presented]
	return outcome.matches, found && now.Before(outcome.until)
}

func (p *passwordChecks) record(presented passwordDigest, matches bool, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.known) >= passwordCacheEntries {
		evict(p.known, passwordCacheEntries, func(o passwordOutcome) bool { return !now.Before(o.until) })
	}
	p.known[presented] = passwordOutcome{matches: matches, until: now.Add(passwordCacheTime)}
}

// evictionSample bounds the entries of a full map that are looked at to make room.
const evictionSample = 50

// evict removes the expired entries from a sample of a full map, or one entry if none has expired.
func evict[K comparable, V any](entries map[K]V, limit int, isExpired func(V) bool) {
	var some K
	examined := 0
	for key, entry := range entries {
		some = key
		if isExpired(entry) {
			delete(entries, key)
		}
		if examined++; examined == evictionSample {
			break
		}
	}
	if len(entries) >= limit {
		delete(entries, some)
	}
}
