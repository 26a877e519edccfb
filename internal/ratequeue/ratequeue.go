// Package ratequeue limits request rates. It delays the requests of a client that exceeds its rate,
// and refuses them only if the delay would be long.
package ratequeue

import (
	"cmp"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// BurstSeconds is how long a client that has been idle may go at twice the rate.
	BurstSeconds = 2
	// MaxWait is the longest delay of a request. A request that would have to wait longer is
	// refused. Clients that are only a little too fast are slowed down without getting an error.
	MaxWait = 2 * time.Second
)

// Queues holds a token bucket for each key that it has seen, so the caller bounds the keys. The
// zero value is ready for use.
type Queues[K comparable] struct {
	// Burst is the length of time whose tokens can be saved up and spent at once; 0 means
	// BurstSeconds.
	Burst time.Duration

	mu      sync.Mutex
	buckets map[K]*rate.Limiter // guarded by mu
	latest  time.Time           // guarded by mu
}

// Take spends a token and returns how long to wait for it, or false if that would be longer than
// MaxWait: then nothing is spent.
func (q *Queues[K]) Take(now time.Time, key K, perSecond uint32) (time.Duration, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	// Callers read the clock before they get the lock, and a limiter that is set back in time
	// would credit the same interval twice.
	if now.Before(q.latest) {
		now = q.latest
	}
	q.latest = now
	limit := rate.Limit(perSecond)
	burst := max(1, int(time.Duration(perSecond)*cmp.Or(q.Burst, BurstSeconds*time.Second)/time.Second))
	bucket := q.buckets[key]
	if bucket == nil {
		if q.buckets == nil {
			q.buckets = map[K]*rate.Limiter{}
		}
		bucket = rate.NewLimiter(limit, burst)
		q.buckets[key] = bucket
	} else if bucket.Limit() != limit { // an operator has changed the rate
		bucket.SetLimitAt(now, limit)
		bucket.SetBurstAt(now, burst)
	}
	reservation := bucket.ReserveN(now, 1)
	wait := reservation.DelayFrom(now)
	if wait > MaxWait {
		reservation.CancelAt(now)
		return 0, false
	}
	return wait, true
}
