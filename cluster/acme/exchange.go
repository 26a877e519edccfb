package acme

import (
	"net/http"
	"strconv"
	"time"
)

// maxRetryAfter bounds the wait that a CA can ask for. Let's Encrypt's longest limits last a week.
const maxRetryAfter = 7 * 24 * time.Hour

// exchange is an http.RoundTripper that watches the CA's responses during one attempt, to get the
// details that the ACME library does not pass on.
type exchange struct {
	next http.RoundTripper
	// newOrder is the URL at which orders are made. onOrder is called with the URL of each new
	// order.
	newOrder string
	onOrder  func(location string) error
	// retryAt is when the CA wants the next request, if its latest answer was a refusal that says so (RFC 8555 section 6.6).
	retryAt time.Time
}

// RoundTrip implements http.RoundTripper. The library sends one request at a time for one name.
func (e *exchange) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := e.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	e.retryAt = (time.Time{})
	if response.StatusCode >= http.StatusBadRequest {
		e.retryAt = retryTime(response.Header.Get("Retry-After"), time.Now().UTC())
	}
	if response.StatusCode == http.StatusCreated && request.URL.String() == e.newOrder {
		if err := e.onOrder(response.Header.Get("Location")); err != nil {
			_ = response.Body.Close() // only read
			return nil, err
		}
	}
	return response, nil
}

// retryTime reads a header Retry-After (RFC 9110 section 10.2.3). It returns the zero time for any other text.
func retryTime(header string, now time.Time) time.Time {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return now.Add(min(time.Duration(seconds)*time.Second, maxRetryAfter))
	}
	if at, err := http.ParseTime(header); err == nil {
		return now.Add(min(at.Sub(now), maxRetryAfter))
	}
	return time.Time{}
}
