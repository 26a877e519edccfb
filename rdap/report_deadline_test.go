package rdap

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/gzhttp"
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
	w := &timedWriter{ResponseRecorder: httptest.NewRecorder()}
	start := time.Now()
	handler := gzhttp.GzipHandler(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		out := newReport(rw, r)
		for range 3 {
			if _, err := out.lines.Write(make([]byte, reportBytes)); err != nil {
				t.Fatal(err)
			}
		}
		if err := out.close(); err != nil {
			t.Fatal(err)
		}
	}))
	for _, encoding := range []string{"", "gzip"} {
		*w = timedWriter{ResponseRecorder: httptest.NewRecorder()}
		r := httptest.NewRequest(http.MethodGet, "/reports/domains.csv", nil)
		r.Header.Set("Accept-Encoding", encoding)
		handler(w, r)
		if got := w.Header().Get("Content-Encoding"); got != encoding {
			t.Errorf("the encoding is %q, want %q", got, encoding)
		}
		if len(w.write) < 3 || !slices.IsSortedFunc(w.write, time.Time.Compare) || w.write[0].Before(start.Add(writeTimeout)) {
			t.Errorf("%d deadlines were set for %d octets", len(w.write), w.Body.Len())
		}
	}
}
