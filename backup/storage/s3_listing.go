package storage

import (
	"bytes"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
)

// maxPageBytes bounds one page of a listing. Its 1000 versions take less than 2 MiB.
const maxPageBytes = 64 << 20

// listingFault is the error of a listing that the storage answers, but in a way that is of no use.
type listingFault string

func (f listingFault) Error() string { return string(f) }

const (
	errNoProgress listingFault = "the listing makes no progress, since the storage does not turn to the next page"
	errOtherKind  listingFault = "the storage answers the request for versions with a listing of another kind"
)

// List gives all versions as far as the storage shows them. Storages differ most in the listing of
// versions, and some even leave objects out without an error. So the plain listing adds what it lacks.
func (b *bucket) List(ctx context.Context, dir string, scope Scope) ([]Object, error) {
	// The plain listing comes first, so that an object that arrives meanwhile does not seem left out.
	present, presentErr := b.list(ctx, dir, minio.ListObjectsOptions{})
	if _, isUnanswered := errors.AsType[net.Error](presentErr); isUnanswered || scope == PresentVersions {
		return present, presentErr
	}
	versions, err := b.listVersions(ctx, dir)
	_, isFaulty := errors.AsType[listingFault](err)
	switch status := minio.ToErrorResponse(err).StatusCode; {
	case err == nil:
		return withMissing(versions, present, "the listing of versions leaves objects out"), nil
	case status == http.StatusNotImplemented: // the storage keeps no versions
		return present, presentErr
	case isFaulty, status == http.StatusBadRequest, status == http.StatusMethodNotAllowed:
		if presentErr == nil && len(present) == 0 { // it would pass for a storage that never had a copy
			return nil, fmt.Errorf("it shows no objects, and deleted ones cannot be searched for: %w", err)
		}
		return withMissing(nil, present, err.Error()), presentErr
	default:
		return nil, err
	}
}

// withMissing adds to versions those present objects of which it has none, each with the reason.
func withMissing(versions, present []Object, reason string) []Object {
	isListed := map[string]bool{}
	for _, version := range versions {
		isListed[version.Name] = true
	}
	for _, object := range present {
		if !isListed[object.Name] {
			object.VersionsUnknown = reason
			versions = append(versions, object)
		}
	}
	return versions
}

func (b *bucket) listVersions(ctx context.Context, dir string) ([]Object, error) {
	options := minio.ListObjectsOptions{WithVersions: true}
	versions, err := b.list(ctx, dir, options)
	if !errors.Is(err, errOtherKind) {
		return versions, err
	}
	// Google Cloud Storage has a format of its own, unless this header asks for Amazon's. The first
	// request goes without it, since other storages may refuse a header that they do not know.
	options.Set("x-amz-interop-list-objects-format", "enabled")
	return b.list(ctx, dir, options)
}

func (b *bucket) list(ctx context.Context, dir string, options minio.ListObjectsOptions) (objects []Object, _ error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	b.filter.end = end
	b.filter.answered = map[string]bool{}
	options.Prefix = b.prefix + dir + "/"
	options.Recursive = true
	for found := range b.client.ListObjectsIter(ctx, b.name, options) {
		if found.Err != nil {
			return nil, cmp.Or(context.Cause(ctx), found.Err)
		}
		if len(objects) == maxListed {
			return nil, tooManyObjects(dir)
		}
		objects = append(objects, Object{
			Name: strings.TrimPrefix(found.Key, b.prefix), Bytes: found.Size, StoredAt: found.LastModified,
			Version: found.VersionID, IsDeletion: found.IsDeleteMarker,
		})
	}
	if ctx.Err() != nil { // the library ends a cancelled listing without an error
		return nil, context.Cause(ctx)
	}
	return objects, nil
}

// listingFilter stands between the S3 library and the storage. It ends a listing in which the library
// would ask for the same page for ever. From each page of versions it takes out the elements that the
// library would refuse, such as Ceph's Tenant.
type listingFilter struct {
	next http.RoundTripper
	// end ends the present listing. The library would repeat a request that merely fails.
	end context.CancelCauseFunc
	// answered has the queries of the pages that the present listing has got.
	answered map[string]bool
}

func (f *listingFilter) RoundTrip(request *http.Request) (*http.Response, error) {
	query := request.URL.Query()
	if !query.Has("prefix") { // it is no listing
		return f.next.RoundTrip(request)
	}
	if f.answered[request.URL.RawQuery] {
		f.end(errNoProgress)
		return nil, errNoProgress
	}
	response, err := f.next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK {
		return response, err
	}
	page, err := io.ReadAll(io.LimitReader(response.Body, maxPageBytes))
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, err
	}
	if query.Has("versions") {
		page, err = withKnownElements(page)
	}
	if errors.Is(err, errOtherKind) {
		f.end(err)
	}
	if err != nil {
		return nil, fmt.Errorf("read the listing: %w", err)
	}
	f.answered[request.URL.RawQuery] = true
	response.Body = io.NopCloser(bytes.NewReader(page))
	response.ContentLength = int64(len(page))
	return response, nil
}

// withKnownElements keeps those children of the root that the library reads, as they are written.
func withKnownElements(page []byte) ([]byte, error) {
	known := []string{
		"Name", "Prefix", "Delimiter", "EncodingType", "KeyMarker", "NextKeyMarker", "VersionIdMarker", "NextVersionIdMarker",
		"IsTruncated", "MaxKeys", "CommonPrefixes", "DeleteMarker", "Version",
	}
	var listing struct {
		XMLName  xml.Name
		Children []struct {
			XMLName xml.Name
			Content []byte `xml:",innerxml"`
		} `xml:",any"`
	}
	if err := xml.Unmarshal(page, &listing); err != nil {
		return nil, err
	}
	if listing.XMLName.Local == "Error" { // it would pass for an empty listing
		return nil, errors.New("the server has answered with an error")
	}
	if listing.XMLName.Local == "ListBucketResult" { // a plain listing, or Google's listing of versions
		return nil, errOtherKind
	}
	kept := []byte("<ListVersionsResult>")
	for _, child := range listing.Children {
		if slices.Contains(known, child.XMLName.Local) {
			kept = fmt.Appendf(kept, "<%[1]s>%[2]s</%[1]s>", child.XMLName.Local, child.Content)
		}
	}
	return append(kept, "</ListVersionsResult>"...), nil
}
