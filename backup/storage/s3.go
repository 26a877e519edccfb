package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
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
	name      string
	prefix    string // empty, or with a slash at its end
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
	client, err := minio.New(address.Host, &minio.Options{
		Creds:      credentials.NewStaticV4(keys[0], keys[1], ""),
		Secure:     isSecure,
		Transport:  listingFilter{transport},
		Region:     address.Query().Get("region"),
		MaxRetries: s3Attempts,
	})
	if err != nil {
		return nil, err
	}
	return &bucket{client: client, transport: transport, name: name, prefix: prefix}, nil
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

func (b *bucket) List(ctx context.Context, dir string, scope Scope) ([]Object, error) {
	objects, err := b.list(ctx, dir, scope == AllVersions)
	if minio.ToErrorResponse(err).StatusCode == http.StatusNotImplemented { // some providers have no versions
		return b.list(ctx, dir, false)
	}
	return objects, err
}

func (b *bucket) list(ctx context.Context, dir string, withVersions bool) (objects []Object, _ error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	options := minio.ListObjectsOptions{Prefix: b.prefix + dir + "/", Recursive: true, WithVersions: withVersions}
	for found := range b.client.ListObjectsIter(ctx, b.name, options) {
		if found.Err != nil {
			return nil, found.Err
		}
		if len(objects) == maxListed {
			return nil, tooManyObjects(dir)
		}
		objects = append(objects, Object{
			Name: strings.TrimPrefix(found.Key, b.prefix), Bytes: found.Size, StoredAt: found.LastModified,
			Version: found.VersionID, IsDeletion: found.IsDeleteMarker,
		})
	}
	return objects, ctx.Err() // the library ends a cancelled listing without an error
}

func (b *bucket) Remove(ctx context.Context, object Object) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	err := b.client.RemoveObject(ctx, b.name, b.prefix+object.Name, minio.RemoveObjectOptions{VersionID: object.Version})
	if minio.ToErrorResponse(err).StatusCode == http.StatusNotFound {
		return nil
	}
	return err
}
