package node

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestHeartbeatPausesDuringTrouble(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		minute := func() int { return int(time.Since(start) / time.Minute) }
		ctx, cancel := context.WithTimeout(t.Context(), 22*time.Minute)
		defer cancel()
		var h heartbeat
		var calls []int
		h.run(ctx, func(context.Context) bool { return minute() < 8 || minute() > 17 }, func(context.Context) error {
			calls = append(calls, minute())
			return errors.New("no answer")
		})
		if want := []int{0, 5, 20}; !slices.Equal(calls, want) || h.problem() != "no answer" {
			t.Errorf("calls in the minutes %v, want %v; the problem is %q", calls, want, h.problem())
		}
	})
}

func TestHeartbeatErrorsKeepTheURLSecret(t *testing.T) {
	routes := http.NewServeMux()
	routes.HandleFunc("GET /secret", func(http.ResponseWriter, *http.Request) {})
	routes.Handle("/secret-moved", http.RedirectHandler("/secret", http.StatusFound))
	routes.HandleFunc("/secret-broken", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	monitor := httptest.NewServer(routes)
	defer monitor.Close()
	if err := callMonitor(t.Context(), monitor.URL+"/secret"); err != nil {
		t.Error(err)
	}
	for want, err := range map[string]error{
		"status 302":            callMonitor(t.Context(), monitor.URL+"/secret-moved"),
		"status 404":            callMonitor(t.Context(), monitor.URL+"/secret-mistyped"),
		"EOF":                   callMonitor(t.Context(), monitor.URL+"/secret-broken"),
		"monitor.heartbeat_url": (&MonitorConfig{HeartbeatURL: "monitor.example/secret"}).validate(),
	} {
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
