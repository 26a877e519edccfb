package epp

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/registry"
)

const (
	// maxRecentRefusals is the size of the ring buffer of a registrar's refusals, which takes about
	// 50 KB. Each registrar has its own buffer, so that none pushes out the refusals of another.
	maxRecentRefusals = 200
	// maxStoredTextBytes bounds each text of a refusal; a domain name fits.
	maxStoredTextBytes = 256
	// maxRecentCertificates is the number of used certificates that are remembered for a registrar.
	// It is as many as a registrar can pin.
	maxRecentCertificates = 16
	// maxActivities limits the number of registrars whose activity is recorded. It is more than
	// ICANN has accredited.
	maxActivities = 5000
)

// Refusal is a command that was answered with an error. Beyond what the client was told, it
// holds only why a login failed.
type Refusal struct {
	At                   time.Time
	Code                 int
	Verb, Object, Reason string
	ClTRID, SvTRID       string
	// Sender is the client's IP address, or the name of the person who sent the command.
	Sender string
}

// UsedCertificate is a certificate with which a registrar has logged in.
type UsedCertificate struct {
	SHA256            []byte
	ExpiresAt, UsedAt time.Time
}

// Activity is a server's record of a registrar's activity since the server started.
type Activity struct {
	Sessions int
	Limits   Limits
	// Refused are the latest refusals, oldest first; RefusedToday counts all since midnight UTC by
	// result code.
	Refused      []Refusal
	RefusedToday map[int]uint64
	Certificates []UsedCertificate
}

type activity struct {
	ring         []Refusal
	oldest       int
	day          time.Time
	byCode       map[int]uint64
	certificates []UsedCertificate // the most recently used comes last
}

type activities struct {
	mu          sync.Mutex
	byRegistrar map[registry.RegistrarID]*activity // guarded by mu
}

// with calls fn, under the lock, with the activity of a registrar. It does nothing if the registrar
// has no record yet and maxActivities is reached.
func (all *activities) with(id registry.RegistrarID, now time.Time, fn func(*activity)) {
	all.mu.Lock()
	defer all.mu.Unlock()
	a := all.byRegistrar[id]
	if a == nil {
		if len(all.byRegistrar) == maxActivities {
			return
		}
		if all.byRegistrar == nil {
			all.byRegistrar = map[registry.RegistrarID]*activity{}
		}
		a = &activity{}
		all.byRegistrar[id] = a
	}
	if day := now.Truncate(24 * time.Hour); a.byCode == nil || day.After(a.day) {
		a.day = day
		a.byCode = map[int]uint64{}
	}
	fn(a)
}

func (a *activity) refused(r *Refusal) {
	a.byCode[r.Code]++
	if len(a.ring) < maxRecentRefusals {
		a.ring = append(a.ring, *r)
		return
	}
	a.ring[a.oldest], a.oldest = *r, (a.oldest+1)%maxRecentRefusals
}

func (a *activity) used(c UsedCertificate) {
	others := slices.DeleteFunc(a.certificates, func(old UsedCertificate) bool { return bytes.Equal(old.SHA256, c.SHA256) })
	a.certificates = append(others[max(0, len(others)+1-maxRecentCertificates):], c)
}

// Activity returns what the server remembers of a registrar.
func (s *Server) Activity(id registry.RegistrarID) Activity {
	out := Activity{Sessions: s.slots.sessionsOf(id), Limits: s.cfg.Limits}
	s.activities.with(id, s.cfg.Now(), func(a *activity) {
		out.Refused = slices.Concat(a.ring[a.oldest:], a.ring[:a.oldest])
		out.RefusedToday, out.Certificates = maps.Clone(a.byCode), slices.Clone(a.certificates)
	})
	return out
}

// recordActivity records successful logins and refused commands. Before a login, a refusal is
// attributed to the registrar of the client certificate, whomever the client claims to be.
func (s *session) recordActivity(c *call, verb eppxml.Verb, a *commandResult) {
	isRefused := a.code >= codeUnknownCommand
	if !isRefused && verb != eppxml.VerbLogin {
		return
	}
	id := cmp.Or(s.registrar, registry.RegistrarID(s.certRegistrar))
	if s.isRelayed {
		id = relayedSessions
	}
	now := s.server.cfg.Now()
	if !isRefused {
		s.server.activities.with(id, now, func(own *activity) { own.used(UsedCertificate{s.fingerprint, s.certNotAfter, now}) })
		return
	}
	r := &Refusal{
		At: now, Code: a.code, Verb: boundedCopy(string(verb)), Object: boundedCopy(c.object.Text), Reason: cmp.Or(a.denial, message(a.code)),
		ClTRID: boundedCopy(c.clTRID), SvTRID: a.svTRID, Sender: s.source.String(),
	}
	if len(a.extValues) > 0 {
		r.Reason = boundedCopy(a.extValues[0].Reason)
		if value := a.extValues[0].Value; value.Text != "" && value.Text != c.object.Text && isKeptValue(value) {
			r.Reason += ` ("` + boundedCopy(value.Text) + `")`
		}
	}
	if s.person != nil {
		r.Sender = s.person.Name
	}
	s.server.activities.with(id, now, func(own *activity) { own.refused(r) })
}

// isKeptValue reports whether the value at fault is kept with a refusal. Any element that is not
// listed may hold a secret or a holder's data.
func isKeptValue(v eppxml.Value) bool {
	switch v.Name {
	case "name", "addr":
		return v.NS == eppxml.NSDomain || v.NS == eppxml.NSHost
	case "registrant", "contact", "id", "parentId", "role", "status", "ns", "hostObj", "hostAttr", "hostAddr", "period", "curExpDate", "cc",
		"lang", "objURI", "extURI", "keyTag", "alg", "digestType", "flags", "protocol", "ttl", "table", "fee", "currency", "phase", "applicationID":
		return true
	default:
		return false
	}
}

// boundedCopy returns a copy of at most maxStoredTextBytes of the text. It copies because a
// substring of a frame would keep the whole frame in memory.
func boundedCopy(text string) string {
	return strings.Clone(strings.ToValidUTF8(text[:min(len(text), maxStoredTextBytes)], ""))
}
