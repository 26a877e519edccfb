package storage

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
)

// pagedBucket serves the bucket "backups" in pages of two objects, with one habit of other storages.
type pagedBucket struct {
	habit string

	mu       sync.Mutex
	keys     []string
	requests int
}

func newPagedBucket(habit string) *pagedBucket {
	return &pagedBucket{habit: habit, keys: []string{"c/1", "c/2", "c/3", "c/4", "c/5"}}
}

func (b *pagedBucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.requests++
	key, isInPath := strings.CutPrefix(r.URL.Path[1:], "backups/")
	query := r.URL.Query()
	wantsVersions := query.Has("versions")
	asksGoogle := r.Header.Get("x-amz-interop-list-objects-format") == "enabled"
	switch {
	case b.habit == "host only" && (isInPath || !strings.HasPrefix(r.Host, "backups.")), b.habit == "no right to versions" && wantsVersions:
		w.WriteHeader(http.StatusForbidden)
	case b.habit == "no versions" && wantsVersions:
		w.WriteHeader(http.StatusNotImplemented)
	case b.habit == "refuses versions" && wantsVersions, b.habit == "refuses unknown headers" && asksGoogle:
		w.WriteHeader(http.StatusBadRequest)
	case r.Method == http.MethodDelete:
		b.keys = slices.DeleteFunc(b.keys, func(other string) bool { return other == key })
		if b.habit != "deletes with 200" {
			w.WriteHeader(http.StatusNoContent)
		}
	case query.Has("location"):
		_, _ = fmt.Fprint(w, "<LocationConstraint/>")
	case !wantsVersions || b.habit == "plain for versions":
		_, _ = fmt.Fprint(w, b.page("ListBucketResult", "Contents", "NextContinuationToken", query.Get("continuation-token")))
	case b.habit == "google" && !asksGoogle:
		_, _ = fmt.Fprint(w, b.page("ListBucketResult", "Version", "NextMarker", query.Get("marker")))
	default:
		_, _ = fmt.Fprint(w, b.page("ListVersionsResult", "Version", "NextKeyMarker", query.Get("key-marker")))
	}
}

func (b *pagedBucket) page(root, item, marker, after string) string {
	isVersions := root == "ListVersionsResult"
	if b.habit == "always the first page" || (isVersions && b.habit == "always the first page of versions") {
		after = ""
	}
	keys := slices.DeleteFunc(slices.Clone(b.keys), func(key string) bool { return key <= after })
	if isVersions && b.habit == "cuts versions short" {
		keys = slices.DeleteFunc(keys, func(key string) bool { return key > "c/3" })
	}
	text := fmt.Sprintf("<%s><IsTruncated>%t</IsTruncated>", root, len(keys) > 2)
	if len(keys) > 2 && (!isVersions || b.habit != "no marker for versions") {
		text += fmt.Sprintf("<%[1]s>%[2]s</%[1]s>", marker, keys[1])
	}
	version := ""
	if isVersions {
		version = "<VersionId>v</VersionId>"
	}
	for _, key := range keys[:min(2, len(keys))] {
		text += fmt.Sprintf("<%[1]s><Key>%[2]s</Key>%[3]s</%[1]s>", item, key, version)
	}
	return text + "</" + root + ">"
}

func TestAllPagesAreListedAndRemovedWhateverTheHabit(t *testing.T) {
	for habit, want := range map[string]struct {
		versions int    // how many of the five objects come with their version
		reason   string // why the others do not
	}{
		"amazon":                            {versions: 5},
		"google":                            {versions: 5},
		"refuses unknown headers":           {versions: 5},
		"deletes with 200":                  {versions: 5},
		"host only":                         {versions: 5},
		"no versions":                       {},
		"refuses versions":                  {reason: "400"},
		"plain for versions":                {reason: "another kind"},
		"always the first page of versions": {reason: "no progress"},
		"no marker for versions":            {reason: "no progress"},
		"cuts versions short":               {versions: 3, reason: "leaves objects out"},
	} {
		t.Run(habit, func(t *testing.T) {
			served := newPagedBucket(habit)
			destination := "http://storage.test/backups"
			if habit == "host only" {
				destination += "?bucket_in=host"
			}
			from := openServedAs(t, destination, served.ServeHTTP)
			objects, err := from.List(t.Context(), "c", AllVersions)
			if err != nil || len(objects) != 5 {
				t.Fatalf("got %v, %v", objects, err)
			}
			for i, object := range objects {
				version, reason := "", want.reason
				if i < want.versions {
					version, reason = "v", ""
				}
				hasReason := strings.Contains(object.VersionsUnknown, reason) && (object.VersionsUnknown == "") == (reason == "")
				if object.Version != version || !hasReason {
					t.Errorf("got %+v, want the version %q and the reason %q", object, version, reason)
				}
				if err := from.Remove(t.Context(), object); err != nil {
					t.Error(err)
				}
			}
			left, err := from.List(t.Context(), "c", AllVersions)
			mayHideDeleted := habit == "refuses versions" || habit == "plain for versions" // the others fail only on a later page
			if len(left) > 0 || (err != nil) != mayHideDeleted || (err != nil && !strings.Contains(err.Error(), want.reason)) {
				t.Errorf("after the removals: %v, %v", left, err)
			}
		})
	}
}

func TestAListingWithoutProgressEndsAtOnce(t *testing.T) {
	served := newPagedBucket("always the first page")
	_, err := openServed(t, served.ServeHTTP).List(t.Context(), "c", AllVersions)
	served.mu.Lock()
	defer served.mu.Unlock()
	if !errors.Is(err, errNoProgress) || served.requests != 4 { // two for each kind of listing
		t.Errorf("after %d requests: %v", served.requests, err)
	}
}

func TestAMissingRightIsNotPassedOver(t *testing.T) {
	if objects, err := openServed(t, newPagedBucket("no right to versions").ServeHTTP).List(t.Context(), "c", AllVersions); err == nil {
		t.Errorf("got %v", objects)
	}
}
