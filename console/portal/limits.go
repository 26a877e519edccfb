package portal

import (
	"math"
	"net/http"
	"strconv"

	"cadastre/internal/webserver"
)

// limit identifies a rate limit. Each node counts for itself, and a client is one IPv4 address or
// one IPv6 /64. The wider network that contains a client may do eight times as much.
type limit uint8

const (
	limitChanges limit = iota
	limitPages
	limitSearches
	limitLookups
	limitLogins
	limitLinks
	limitApplications
	limitDownloads
	// limitDocuments allows a PDF for each request on the page of payments.
	limitDocuments
	limitCopies
	limitReports
	// limitAttempts bounds the applications and reports together with those that are refused.
	limitAttempts
)

// limits gives two numbers for each limit: how many requests a client may make at once, and how
// many per hour after that.
var limits = map[limit][2]float64{
	limitChanges:      {30, 120},
	limitPages:        {120, 7200},
	limitSearches:     {30, 300},
	limitLookups:      {30, 300},
	limitLogins:       {10, 20},
	limitLinks:        {20, 60},
	limitApplications: {10, 10},
	limitDownloads:    {5, 20},
	limitDocuments:    {200, 120},
	limitCopies:       {20, 120},
	limitReports:      {5, 5},
	limitAttempts:     {60, 120},
}

// allow counts the request against a limit.
func (v *visit) allow(l limit) error {
	isAllowed, wait := v.server.limiters[l].Allow(webserver.ClientAddr(v.r.RemoteAddr), 1, v.now)
	if isAllowed {
		return nil
	}
	v.w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(wait.Seconds()))))
	return &failure{Status: http.StatusTooManyRequests, Text: v.text("error.too_many"), isRateLimit: true}
}

// forgivesMistakes reports whether the limit is so tight that only accepted forms count against it.
func (l limit) forgivesMistakes() bool { return l == limitApplications || l == limitReports }

// allowRequest counts a request against the loose limits, beyond which no page is made for it.
func (v *visit) allowRequest(rt *route) error {
	err := v.allow(limitPages)
	if err == nil && v.r.Method == http.MethodPost && rt.Limit.forgivesMistakes() {
		return v.allow(limitAttempts)
	}
	return err
}

// withinLimit carries out a form if the limit allows it.
func (v *visit) withinLimit(l limit, submit func() error) error {
	if err := v.allow(l); err != nil {
		return err
	}
	err := submit()
	if l.forgivesMistakes() && err != nil && !isOutcomeUnknown(err) {
		v.server.limiters[l].Allow(webserver.ClientAddr(v.r.RemoteAddr), -1, v.now) // a negative cost gives back what was taken
	}
	return err
}
