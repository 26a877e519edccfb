package console

import (
	"cmp"
	"encoding/json"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// numbers is a list of 1 to 4500 whose search stops once, behind 70.
func numbers() *list {
	return &list{Columns: []column{{Name: "n", Label: "N"}}, Each: func(after string, yield func(row) bool) error {
		n, err := strconv.Atoi(cmp.Or(after, "0"))
		for n++; n <= 4500 && yield(row{Cursor: strconv.Itoa(n), Cells: []cell{{Text: strconv.Itoa(n)}}}); n++ {
			if n == 70 {
				return &scanStop{Cursor: "70", Message: "Read 70."}
			}
		}
		return err
	}}
}

func TestListIsPagedAndExportedWhole(t *testing.T) {
	s, err := New(Config{})
	if err != nil {
		t.Fatal(err)
	}
	get := func(address, ending string, who *viewer) string {
		w := httptest.NewRecorder()
		v := &request{viewer: who, server: s, w: w, r: httptest.NewRequestWithContext(t.Context(), http.MethodGet, address, nil), ctx: t.Context()}
		if err := cmp.Or(v.readForm(0), v.serveList(numbers(), ending)); err != nil {
			t.Fatal(err)
		}
		return w.Body.String()
	}
	address := "/numbers?q=kept"
	for _, step := range [][2]string{{"1", "Next"}, {"51", "Continue"}, {"71", "Next"}, {"121", "Previous"}, {"71", "Previous"}, {"51", "Previous"}, {"1", "JSON"}} {
		body := get(address, "", nil)
		if first := regexp.MustCompile(`<td>(\d+)`).FindStringSubmatch(body)[1]; first != step[0] || !strings.Contains(address, "q=kept") {
			t.Fatalf("%s begins with %s, want %s", address, first, step[0])
		}
		address = html.UnescapeString(regexp.MustCompile(`href="([^"]*)"[^>]*>` + step[1]).FindStringSubmatch(body)[1])
	}
	var rows []struct{ N string }
	if err := json.Unmarshal([]byte(get(address, ".json", &viewer{})), &rows); err != nil || len(rows) != 4500 {
		t.Fatalf("%d rows: %v", len(rows), err)
	}
	for i, r := range rows {
		if r.N != strconv.Itoa(i+1) {
			t.Fatalf("row %d is %s", i+1, r.N)
		}
	}
}

func FuzzRedirectStaysHere(f *testing.F) {
	for _, seed := range []string{"/me?a=b", "//other.invalid", `/\other.invalid`, "/\t/other.invalid", "https://other.invalid", "/..//other.invalid", ""} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, next string) {
		w := httptest.NewRecorder()
		_ = (&request{w: w, r: &http.Request{URL: &url.URL{Path: "/login"}}}).redirect(next)
		asBrowsersRead := strings.NewReplacer("\t", "", "\n", "", "\r", "", `\`, "/").Replace(w.Header().Get("Location"))
		if !strings.HasPrefix(asBrowsersRead, "/") || strings.HasPrefix(asBrowsersRead, "//") {
			t.Errorf("%q leads to %q", next, asBrowsersRead)
		}
	})
}

func FuzzFormIsText(f *testing.F) {
	f.Add("a=%ff", "")
	f.Add("a=b", "--x\r\nContent-Disposition: form-data; name=\"a\"; filename=\"f\"\r\n\r\n\xff\r\n--x--\r\n")
	f.Fuzz(func(t *testing.T, query, body string) {
		v := &request{w: httptest.NewRecorder(), r: httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(body))}
		v.r.URL.RawQuery = query
		v.r.Header.Set("Content-Type", "multipart/form-data; boundary=x")
		if v.readForm(maxFormBytes) == nil && strings.ToValidUTF8(v.value("a"), "") != v.value("a") {
			t.Errorf("%q has come through", v.value("a"))
		}
	})
}
