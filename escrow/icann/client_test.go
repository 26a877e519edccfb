package icann

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const accepted = `<response xmlns="urn:ietf:params:xml:ns:iirdea-1.0"><result code="1000"><msg>Fine</msg></result></response>`

func TestPut(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "example"), []byte("\ufeffsesame\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		status       int
		answer, want string
	}{
		{200, accepted, "<nil>"},
		{200, `{"result": {"code": 1000}}`, "<nil>"},
		{200, strings.Replace(accepted, "1000", "2002", 1), "code 2002"},
		{400, strings.Replace(accepted, "1000", "2101", 1), "code 2101"},
		{200, "<html>Welcome</html>", "does not say"},
		{500, accepted, "status 500"},
		{307, "", "status 307"},
		{401, "", "password"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			user, password, _ := r.BasicAuth()
			got := strings.Join([]string{r.Method, r.URL.Path, user, password, r.Header.Get("Content-Type") + r.Header.Get("Accept")}, " ")
			if got != "PUT /report/registrar-transactions/example/2027-03 example_ry sesame text/csv" {
				t.Errorf("the request: %s", got)
			}
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.answer))
		}))
		client := &Client{URL: server.URL + "/", PasswordDir: dir}
		if err := client.Put(t.Context(), Transactions, "example", "2027-03", nil); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%d %s: %v", c.status, c.answer, err)
		}
		if err := client.Put(t.Context(), Transactions, "other", "2027-03", nil); !errors.Is(err, ErrNoPassword) {
			t.Errorf("without a password: %v", err)
		}
		server.Close()
	}
}

func TestCheckURL(t *testing.T) {
	for address, isGood := range map[string]bool{
		"https://icann.example": true, "http://127.0.0.1:8000": true, "http://icann.example": false, "https://a:b@icann.example": false, "icann.example": false,
	} {
		if err := CheckURL(address); (err == nil) != isGood {
			t.Errorf("%s: %v", address, err)
		}
	}
}
