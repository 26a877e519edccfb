package storage

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
)

// maxPageBytes bounds one page of a listing. Its 1000 versions take less than 2 MiB.
const maxPageBytes = 64 << 20

// listingFilter takes out of each listing of versions the elements that the S3 library would refuse,
// such as Ceph's Tenant. A plain listing is no substitute, since it hides old versions with erased data.
type listingFilter struct{ next http.RoundTripper }

func (f listingFilter) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := f.next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK || !request.URL.Query().Has("versions") {
		return response, err
	}
	page, err := io.ReadAll(io.LimitReader(response.Body, maxPageBytes))
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, err
	}
	page, err = withKnownElements(page)
	if err != nil {
		return nil, fmt.Errorf("read the listing: %w", err)
	}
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
	kept := []byte("<ListVersionsResult>")
	for _, child := range listing.Children {
		if slices.Contains(known, child.XMLName.Local) {
			kept = fmt.Appendf(kept, "<%[1]s>%[2]s</%[1]s>", child.XMLName.Local, child.Content)
		}
	}
	return append(kept, "</ListVersionsResult>"...), nil
}
