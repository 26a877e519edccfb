package storage

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func openServed(t *testing.T, handler http.HandlerFunc) Storage {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	opened, err := Config{Destination: server.URL + "/backups?region=here", Login: "me:secret"}.OpenForRestore(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(opened.Close)
	return opened
}

// openServedAs opens a destination whose every host name leads to the handler.
func openServedAs(t *testing.T, destination string, handler http.HandlerFunc) Storage {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	opened, err := Config{Destination: destination, Login: "me:secret"}.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(opened.Close)
	transport := opened.(*bucket).transport
	transport.Proxy = nil
	transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
	}
	return opened
}

// Ceph's gateway names the tenant on each page of a listing.
func TestAListingWithATenantHasAllVersions(t *testing.T) {
	from := openServed(t, func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("versions") {
			_, _ = fmt.Fprint(w, "<ListBucketResult/>")
			return
		}
		rows := `<IsTruncated>true</IsTruncated><NextKeyMarker>c/a&amp;b</NextKeyMarker><NextVersionIdMarker>2</NextVersionIdMarker>
			<DeleteMarker><Key>c/a&amp;b</Key><VersionId>2</VersionId></DeleteMarker>`
		if r.URL.Query().Get("key-marker") == "c/a&b" && r.URL.Query().Get("version-id-marker") == "2" {
			rows = `<IsTruncated>false</IsTruncated><Version><Key>c/a&amp;b</Key><VersionId>1</VersionId><Size>5</Size><Type>Normal</Type></Version>`
		}
		_, _ = fmt.Fprintf(w, `<?xml version="1.0" encoding="UTF-8"?><ListVersionsResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
			<Tenant>registry</Tenant><Name>backups</Name>%s</ListVersionsResult>`, rows)
	})
	got, err := from.List(t.Context(), "c", AllVersions)
	if err != nil {
		t.Fatal(err)
	}
	want := []Object{{Name: "c/a&b", Version: "2", IsDeletion: true}, {Name: "c/a&b", Version: "1", Bytes: 5}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestNeitherAnErrorNorHalfAPageIsAListing(t *testing.T) {
	for _, page := range []string{"<Error><Code>InternalError</Code></Error>", "<ListVersionsResult><Name>backups</Name>", ""} {
		if kept, err := withKnownElements([]byte(page)); err == nil {
			t.Errorf("%q became %q", page, kept)
		}
	}
}

func TestAnErrorWithTheStatus200IsNoDeletion(t *testing.T) {
	from := openServed(t, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, "<Error><Code>AccessDenied</Code></Error>")
	})
	if err := from.Remove(t.Context(), Object{Name: "piece"}); err == nil {
		t.Error("the object counts as removed")
	}
}

func TestOnlyKnownOptionsFollowADestination(t *testing.T) {
	for options, isGood := range map[string]bool{
		"region=here": true, "bucket_in=host": true, "bucket_in=host&region=here": true,
		"bucket_in=path": false, "region=here&region=there": false, "region=here;hunter2": false, "secret=hunter2": false,
	} {
		_, err := KindOf("https://storage.test/backups?" + options)
		if (err == nil) != isGood || (err != nil && strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("%s: %v", options, err)
		}
	}
	if _, err := KindOf("https://192.0.2.1/backups?bucket_in=host"); err == nil {
		t.Error("a bucket is put before an IP address")
	}
}

func TestADownloadThatBreaksOffIsRepeated(t *testing.T) {
	for breaks, wantsContent := range map[int32]bool{downloadAttempts - 1: true, downloadAttempts: false} {
		t.Run(fmt.Sprint(breaks), func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int32
			from := openServed(t, func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Last-Modified", "Mon, 02 Jan 2006 15:04:05 GMT")
				w.Header().Set("Content-Length", "8")
				_, _ = fmt.Fprint(w, "half")
				if requests.Add(1) > breaks {
					_, _ = fmt.Fprint(w, "half")
				}
			})
			content, err := from.Get(t.Context(), Object{Name: "piece"})
			if (err == nil) != wantsContent || (err == nil && string(content) != "halfhalf") {
				t.Errorf("got %q, %v", content, err)
			}
		})
	}
}
