// Package storage keeps small objects in an S3 bucket, on an SFTP server or in a directory.
//
// Start with storage.go.
package storage

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"time"
)

const (
	// MaxObjectBytes bounds an object, so that it fits into memory and into one request.
	MaxObjectBytes = 9 << 20
	// requestTimeout is long enough to send the largest object over a link of 130 kbit/s.
	requestTimeout = 10 * time.Minute
	// answerTimeout bounds connecting and logging in.
	answerTimeout = 30 * time.Second
	// maxListed bounds a listing. Five voters have about 45,000 objects after two weeks.
	maxListed = 1_000_000
)

// Config names a storage and how to log in to it. Recovery files have it, so its JSON is a released format.
type Config struct {
	// Destination is https://HOST/BUCKET/PREFIX, sftp://USER@HOST/DIRECTORY or an absolute path.
	Destination string `json:"destination"`
	// Login is ACCESS-KEY:SECRET-KEY for S3, and a private SSH key for SFTP.
	Login   string `json:"login,omitempty"`
	HostKey string `json:"host_key,omitempty"`
}

// Object is one version of what is stored under a name.
type Object struct {
	// Name has slashes, and is relative to the destination.
	Name  string
	Bytes int64
	// StoredAt is by the storage's own clock.
	StoredAt time.Time
	// Version is "" in a storage without versions. A deletion is a version that only hides earlier ones.
	Version    string
	IsDeletion bool
	// VersionsUnknown says why a listing of all versions has only the present one, although the
	// storage may keep others. It is "" if the listing has them all.
	VersionsUnknown string
}

// Scope says which versions a listing has.
type Scope int

// The scopes. Some servers take much longer to list all versions than only the present ones.
const (
	PresentVersions Scope = iota
	AllVersions
)

// Storage is an open storage. It serves one call at a time.
type Storage interface {
	// Put stores all of the content or nothing under that name.
	Put(ctx context.Context, name string, content []byte) error
	Get(ctx context.Context, object Object) ([]byte, error)
	// List returns the objects in a directory and in those directly below it.
	List(ctx context.Context, dir string, scope Scope) ([]Object, error)
	// Remove removes a version for good. It is no error if the version is gone already.
	Remove(ctx context.Context, object Object) error
	Close()
}

// Kind is a kind of storage.
type Kind int

// The kinds.
const (
	Directory Kind = iota + 1
	SFTP
	S3
)

// KindOf checks the form of a destination, and returns its kind.
func KindOf(destination string) (Kind, error) {
	kind, _, err := parse(destination)
	return kind, err
}

// Host returns the host in a destination, or "" if it has none.
func Host(destination string) string {
	_, address, err := parse(destination)
	if err != nil || address == nil {
		return ""
	}
	return address.Hostname()
}

// parse returns the kind of a destination and, unless it is a directory, its URL. Its errors never
// quote the destination, into which somebody may have put a password.
func parse(destination string) (Kind, *url.URL, error) {
	if filepath.IsAbs(destination) {
		return Directory, nil, nil
	}
	wrong := errors.New("write https://HOST/BUCKET/PREFIX for S3, sftp://USER@HOST/DIRECTORY, or an absolute path, " +
		"each without a password")
	u, err := url.Parse(destination)
	if err != nil || u.Hostname() == "" || u.Path == "" || u.Fragment != "" {
		return 0, nil, wrong
	}
	_, hasPassword := u.User.Password()
	if u.Scheme == "sftp" && u.User.Username() != "" && !hasPassword && u.RawQuery == "" {
		return SFTP, u, nil
	}
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	if isHTTP && u.User == nil && strings.Trim(u.Path, "/") != "" {
		if err := checkS3Options(u); err != nil {
			return 0, nil, err
		}
		return S3, u, nil
	}
	return 0, nil, wrong
}

// Check finds those mistakes in the configuration that can be found without a connection.
func (c Config) Check() error {
	kind, address, err := parse(c.Destination)
	switch kind {
	case S3:
		_, err = openBucket(address, c.Login)
	case SFTP:
		_, _, err = c.sshKeys()
	}
	return err
}

// Open connects to the storage. Its bucket or directory must exist.
func (c Config) Open(ctx context.Context) (Storage, error) {
	kind, address, err := parse(c.Destination)
	switch kind {
	case S3:
		return openBucket(address, c.Login)
	case SFTP:
		return c.openSFTP(ctx, address)
	case Directory:
		return openTree(ctx, localFiles{}, c.Destination)
	}
	return nil, err
}

func tooManyObjects(dir string) error {
	return fmt.Errorf("%s has more than %d objects: remove those that no node has sent", dir, maxListed)
}
