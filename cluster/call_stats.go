package cluster

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"

	"cadastre/internal/buckets"
	"cadastre/internal/panics"
)

// maxGRPCCode is the highest code that gRPC defines; what is above counts as Unknown.
const maxGRPCCode = codes.Unauthenticated

// CallStats are the calls of one method that this node has answered.
type CallStats struct {
	// Service is "Peer" or "Admin", Method the name within it.
	Service, Method string
	// Codes counts the answers by gRPC code; those without answers are left out.
	Codes map[codes.Code]uint64
	// Seconds are the times from the call to its end.
	Seconds prometheus.Histogram
}

// NewCallSeconds returns an empty histogram for the durations of one method's calls.
func NewCallSeconds(service, method string) prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:        "cadastre_grpc_request_seconds",
		Help:        "Time from a call to its end; streams last as long as they are read.",
		ConstLabels: prometheus.Labels{"service": service, "method": method},
		Buckets:     buckets.Seconds(),
	})
}

// methodStats counts the calls of one method.
type methodStats struct {
	service, name string
	seconds       prometheus.Histogram

	mu    sync.Mutex
	codes [maxGRPCCode + 1]uint64
}

// callStats has a row for each method of the access table; the map does not change once it
// is made. What gRPC itself refuses, such as a method that does not exist, is not counted.
type callStats struct{ methods map[string]*methodStats }

func newCallStats(methods map[string]access) *callStats {
	s := &callStats{methods: make(map[string]*methodStats, len(methods))}
	for method := range methods {
		service, name, _ := strings.Cut(strings.TrimPrefix(method, "/"), "/") // as the generated code has it
		service = service[strings.LastIndexByte(service, '.')+1:]
		s.methods[method] = &methodStats{service: service, name: name, seconds: NewCallSeconds(service, name)}
	}
	return s
}

func (s *callStats) note(method string, code codes.Code, began time.Time) {
	m, ok := s.methods[method]
	if !ok {
		return
	}
	if code > maxGRPCCode {
		code = codes.Unknown
	}
	m.seconds.Observe(time.Since(began).Seconds())
	m.mu.Lock()
	defer m.mu.Unlock()
	m.codes[code]++
}

// Panics returns how many calls a fault of the program ended.
func (s *Server) Panics() uint64 { return s.panics.Count() }

// PanicGuard returns the guard whose catches Panics counts.
func (s *Server) PanicGuard() *panics.Guard { return s.panics }

// Calls returns what was called so far, by service and method.
func (s *Server) Calls() (list []CallStats) {
	for _, m := range s.calls.methods {
		out := CallStats{Service: m.service, Method: m.name, Codes: map[codes.Code]uint64{}, Seconds: m.seconds}
		m.mu.Lock()
		for code, answers := range m.codes {
			if answers > 0 {
				out.Codes[codes.Code(code)] = answers
			}
		}
		m.mu.Unlock()
		if len(out.Codes) > 0 {
			list = append(list, out)
		}
	}
	slices.SortFunc(list, func(a, b CallStats) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Method, b.Method))
	})
	return list
}
