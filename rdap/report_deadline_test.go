package rdap

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"
)

// timedWriter keeps the deadlines that are set for an answer.
type timedWriter struct {
	*httptest.ResponseRecorder
	write []time.Time
}

func (w *timedWriter) SetWriteDeadline(at time.Time) error {
	w.write = append(w.write, at)
	return nil
}

// TestReportsMayTakeLong: each piece of a report has the time that other answers have for all.
func TestReportsMayTakeLong(t *testing.T) {
	for _, encoding := range []string{"", "gzip"} {
		w := &timedWriter{ResponseRecorder: httptest.NewRecorder()}
		r := httptest.NewRequest(http.MethodGet, "/reports/domains.csv", nil)
		r.Header.Set("Accept-Encoding", encoding)
		out, start := newReport(w, r), time.Now()
		noise := make([]byte, reportBytes) // does not compress
		for i, x := 0, uint32(1); i < len(noise); i++ {
			x = x*1664525 + 1013904223
			noise[i] = byte(x >> 24)
		}
		for range 3 {
			if _, err := out.lines.Write(noise); err != nil {
				t.Fatal(err)
			}
		}
		if err := out.close(); err != nil {
			t.Fatal(err)
		}
		if len(w.write) < 3 || !slices.IsSortedFunc(w.write, time.Time.Compare) || w.write[0].Before(start.Add(writeTimeout)) {
			t.Errorf("%d deadlines were set for %d octets", len(w.write), w.Body.Len())
		}
	}
}
