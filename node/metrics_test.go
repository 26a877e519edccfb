package node

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/dnsedge"
)

// TestSecondaryLabels: a name that no other secondary of the zone has stays as it is, and none is
// there twice.
func TestSecondaryLabels(t *testing.T) {
	a, b := netip.MustParseAddrPort("192.0.2.1:53"), netip.MustParseAddrPort("192.0.2.2:53")
	got := secondaryLabels([]dnsedge.SecondaryStatus{
		{Name: "lab", Address: a, Zone: "example"}, {Name: "lab", Address: b, Zone: "example"}, {Name: "lab", Address: b, Zone: "example"},
		{Name: "lab", Address: a, Zone: "test"}, {Name: "other", Address: a, Zone: "example"},
	})
	want := []string{"lab 192.0.2.1:53", "lab 192.0.2.2:53", "lab 192.0.2.2:53 2", "lab", "other"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// twins is a collector that gives one series twice.
type twins struct{ desc *prometheus.Desc }

func (c twins) Describe(out chan<- *prometheus.Desc) { out <- c.desc }

func (c twins) Collect(out chan<- prometheus.Metric) {
	for range 2 {
		out <- prometheus.MustNewConstMetric(c.desc, prometheus.GaugeValue, 1)
	}
}

// TestBadCollectorHidesNoOther: neither a series that is there twice nor a panic takes the other
// metrics away, or the process.
func TestBadCollectorHidesNoOther(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	broken := newNodeCollector(&node{logger: logger}) // a node without any of its parts: most of the collection panics
	handler := metricsHandler(logger, broken, twins{prometheus.NewDesc("twins", "", nil, nil)})
	for range 2 { // an error counts from the next answer on
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/metrics", nil))
		body := answer.Body.String()
		if answer.Code != http.StatusOK || !strings.Contains(body, "\ngo_goroutines ") || !strings.Contains(body, "\ncadastre_metrics_failed{part=\"raft\"} 1\n") {
			t.Errorf("%d %.1000s", answer.Code, body)
		}
	}
}
