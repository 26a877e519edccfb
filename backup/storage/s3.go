package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// s3Attempts is how often a request is tried, to get over brief failures. The caller deals with
// longer trouble.
const s3Attempts = 3

// bucket is a storage that speaks S3.
type bucket struct {
	client    *minio.Client
	transport *http.Transport
	filter    *listingFilter
	name      string
	prefix    string // empty, or with a slash at its end
}

// checkS3Options checks what follows the question mark in a destination.
func checkS3Options(address *url.URL) error {
	wrong := errors.New(`only region=NAME and bucket_in=host may follow the "?", with "&" between them`)
	options, err := url.ParseQuery(address.RawQuery)
	if err != nil {
		return wrong
	}
	for name, values := range options {
		isKnown := name == "region" || (name == "bucket_in" && values[0] == "host")
		if !isKnown || len(values) > 1 {
			return wrong
		}
	}
	if net.ParseIP(address.Hostname()) != nil && options.Has("bucket_in") {
		return errors.New("bucket_in=host needs the storage's host name, and not its IP address")
	}
	return nil
}

// openBucket returns the storage for an S3 bucket, without making a request. It gives the library
// one fixed login, so that the library asks neither the environment nor a metadata service for
// credentials.
func openBucket(address *url.URL, login string) (Storage, error) {
	keys := strings.Fields(login)
	if len(keys) == 1 {
		keys = strings.SplitN(keys[0], ":", 2)
	}
	if len(keys) != 2 || keys[0] == "" || keys[1] == "" {
		return nil, errors.New("the login for S3 must be one line: ACCESS-KEY:SECRET-KEY")
	}
	name, prefix, _ := strings.Cut(strings.Trim(address.Path, "/")+"/", "/")
	if err := s3utils.CheckValidBucketName(name); err != nil {
		return nil, fmt.Errorf("bucket %q: %w", name, err)
	}
	isSecure := address.Scheme == "https"
	transport, err := minio.DefaultTransport(isSecure)
	if err != nil {
		return nil, err
	}
	lookup := minio.BucketLookupAuto // in the path, except at Amazon, Google and Alibaba
	if address.Query().Has("bucket_in") {
		lookup = minio.BucketLookupDNS
	}
	filter := &listingFilter{next: transport}
	client, err := minio.New(address.Host, &minio.Options{
		Creds:        credentials.NewStaticV4(keys[0], keys[1], ""),
		Secure:       isSecure,
		Transport:    filter,
		BucketLookup: lookup,
		Region:       address.Query().Get("region"),
		MaxRetries:   s3Attempts,
	})
	if err != nil {
		return nil, err
	}
	return &bucket{client: client, transport: transport, filter: filter, name: name, prefix: prefix}, nil
}

func (b *bucket) Close() { b.transport.CloseIdleConnections() }

func (b *bucket) Put(ctx context.Context, name string, content []byte) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	// A bucket with Object Lock demands a checksum. An upload in parts could leave data that no listing shows.
	options := minio.PutObjectOptions{SendContentMd5: true, DisableMultipart: true, DisableContentSha256: true}
	_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(content), int64(len(content)), options)
	return err
}

func (b *bucket) Get(ctx context.Context, object Object) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	options := minio.GetObjectOptions{VersionID: object.Version}
	body, _, _, err := minio.Core{Client: b.client}.GetObject(ctx, b.name, b.prefix+object.Name, options)
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // only read
	return io.ReadAll(io.LimitReader(body, MaxObjectBytes))
}

func (b *bucket) Remove(ctx context.Context, object Object) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := b.client.RemoveObject(ctx, b.name, b.prefix+object.Name, minio.RemoveObjectOptions{VersionID: object.Version})
	answer := minio.ToErrorResponse(err)
	// The library takes only 204 for success. If an answer names no error, its status is the code.
	isDone := answer.StatusCode == http.StatusOK && strings.HasPrefix(answer.Code, "200")
	if isDone || answer.StatusCode == http.StatusNotFound {
		return nil
	}
	return err
}
